"""What expiry takes for the time after a start, when the wall clock has moved far since the node last ran."""

from types import SimpleNamespace

import pytest

from themis_server.clock import ManualClock
from themis_server.node.background.clock_keeper import METHOD, ClockKeeper
from themis_server.statemachine import version

DAY_MS = 86_400_000
YEAR_MS = 365 * DAY_MS


class Machine:
    """A node's clock and disk, which outlast its process."""

    def __init__(self, *peers):
        self.clock, self.saved, self.peers = ManualClock(), {}, peers

    async def start(self, ahead_ms=0, versions=()):
        self.set_ahead(ahead_ms)
        disk = SimpleNamespace(load=self.saved.get, save=self.saved.__setitem__)
        nodes = [SimpleNamespace(node_id=str(number)) for number in range(len(self.peers))]
        topology = SimpleNamespace(current=SimpleNamespace(nodes=nodes))
        self.keeper = ClockKeeper("me", self.clock, disk, versions, topology, self)
        await self.keeper.run_once()
        return self

    def set_ahead(self, ahead_ms):
        self.clock.set_unix_ms(self.clock.unix_ms() + ahead_ms)

    async def read_each(self, nodes, method, payload, decode):
        return {
            node.node_id: decode(await peer.keeper.handlers()[METHOD](None, payload))
            for node, peer in zip(nodes, self.peers, strict=True)
        }

    async def lag_after(self, seconds):
        for machine in (self, *self.peers):
            machine.clock.advance(seconds)
        await self.keeper.run_once()
        return self.clock.unix_ms() - self.keeper.retention_clock.unix_ms()


async def test_a_start_with_a_clock_a_year_ahead_expires_nothing_early_however_often_it_is_repeated():
    machine = await Machine().start()
    for ahead_ms in (YEAR_MS, 0, 0):
        await machine.start(ahead_ms)
        assert await machine.lag_after(3000) == YEAR_MS
    machine.set_ahead(-YEAR_MS)
    assert await machine.lag_after(1) == 0
    machine.set_ahead(YEAR_MS)
    assert await machine.lag_after(4000) > YEAR_MS - DAY_MS, "the end of the grace period confirms no later jump"


@pytest.mark.parametrize(("off_ms", "grace_s"), [(7 * DAY_MS, 75), (YEAR_MS, 3154), (50 * YEAR_MS, 3600)])
async def test_a_gap_counts_once_nobody_has_corrected_the_clock(off_ms, grace_s):
    machine = await (await Machine().start()).start(off_ms)
    assert await machine.lag_after(grace_s - 1) == off_ms
    assert await machine.lag_after(1) == 0


@pytest.mark.parametrize("off_ms", [120_000, -YEAR_MS])
async def test_a_short_gap_and_a_slow_clock_delay_nothing(off_ms):
    machine = await (await Machine().start()).start(off_ms)
    assert await machine.lag_after(0) == 0
    machine.set_ahead(max(-off_ms, 0))
    assert await machine.lag_after(0) == 0


async def test_without_a_saved_time_the_last_write_tells_it():
    machine = Machine()
    await machine.start(YEAR_MS, [0, version.from_unix_ms(machine.clock.unix_ms())])
    assert await machine.lag_after(60) == YEAR_MS


async def test_a_peer_that_has_kept_running_confirms_a_gap_at_once():
    peer = await Machine().start()
    machine = await Machine(peer).start()
    peer.clock.advance(7 * 86_400)
    await machine.start(7 * DAY_MS)
    assert await machine.lag_after(0) == 0


@pytest.mark.parametrize("is_new", [False, True])
async def test_a_peer_that_has_kept_running_overrules_any_number_of_wrong_clocks(is_new):
    right, wrong = await Machine().start(), await (await Machine().start()).start(YEAR_MS)
    machine = Machine(right, wrong)
    if not is_new:
        await machine.start()
    await machine.start(YEAR_MS)
    assert await machine.lag_after(86_400) == YEAR_MS


async def test_after_an_outage_of_all_nodes_most_clocks_decide():
    peers = [await Machine().start() for _ in range(2)]
    machine = await Machine(*peers).start()
    for peer in peers:
        await peer.start(7 * DAY_MS)
    await machine.start(YEAR_MS)
    assert await machine.lag_after(4000) == YEAR_MS - 7 * DAY_MS
