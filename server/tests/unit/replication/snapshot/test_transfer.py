"""Snapshot transfers over a fake RPC layer that fails on demand: tasks, threads and deadlines."""

from __future__ import annotations

import asyncio
import threading
from collections.abc import AsyncIterator, Callable
from typing import Literal
from unittest.mock import Mock

import pytest

from server.tests.memory_engine import MemoryEngine
from server.tests.unit.replication.snapshot.states import (
    GROUP,
    INDEX,
    MEMBERS,
    announcement,
    content,
    fill,
    raft_snapshot,
)
from themis_server.admission import controller
from themis_server.clock import SystemClock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.peer.errors import PeerFailed, PeerLost, PeerRefused, PeerUnreachable
from themis_server.peer.identity import Identity, PeerAddress
from themis_server.replication.log import HardState
from themis_server.replication.ports import SnapshotManager, SnapshotOffer
from themis_server.replication.snapshot import source
from themis_server.replication.snapshot.manifest import decode_manifest
from themis_server.replication.snapshot.source import WINDOW_MAX
from themis_server.replication.snapshot.staging import PendingSnapshot
from themis_server.replication.snapshot.transfer import SnapshotTransfers, TransferLimits
from themis_server.storage import keys

FAST = TransferLimits(chunk_bytes=400, bytes_per_s=1 << 30, stall_s=5, linger_s=0.1, idle_s=5)


class Node:
    """A node with its transfers, and what they reported to its driver."""

    def __init__(self, raft_id: int, wires: Wires, limits: TransferLimits = FAST) -> None:
        self.raft_id = raft_id
        self.log, self.state = MemoryEngine(), MemoryEngine()
        self.sent: list[tuple[int, int, bool]] = []
        self.released: list[tuple[int, bytes]] = []
        self.arrived: list[tuple[int, int, bytes, PendingSnapshot]] = []
        self.transfers = SnapshotTransfers(
            self.log,
            self.state,
            wires,
            wires.address,
            SystemClock(),
            limits,
            name_prefix=f"{raft_id:x}-0",
            sent=lambda *ended: self.sent.append(ended),
            released=lambda *gone: self.released.append(gone),
            deliver=lambda *arrived: self.arrived.append(arrived),
        )
        self.transfers.start()
        wires.made.append(self)

    def provide(self, group: int = GROUP, to: int = 2) -> SnapshotOffer:
        provided = self.transfers.request(group, to, 1, MEMBERS)
        assert provided is not None
        return provided

    def send(self, group: int = GROUP, to: int = 2) -> SnapshotOffer:
        """Do what the driver does, on another thread as it does."""
        provided = self.provide(group, to)
        message = announcement(decode_manifest(provided.manifest))
        driver = threading.Thread(target=self.transfers.outgoing, args=(group, to, message, provided.manifest))
        driver.start()
        driver.join()
        return provided


class Wires:
    """`PeerCalls` between the nodes of a test."""

    def __init__(self) -> None:
        self.nodes: dict[int, Node] = {}
        self.made: list[Node] = []
        self.failing: Callable[[str], PeerFailed | PeerRefused | None] = lambda _: None
        self.calls: list[str] = []
        self.held = asyncio.Event()
        self.held.set()
        self.holds = "snap."
        self.under_way = 0

    def address(self, raft_id: int) -> PeerAddress | None:
        return PeerAddress(f"node-{raft_id}", raft_id, "127.0.0.1", 1) if raft_id in self.nodes else None

    async def call(
        self,
        to: PeerAddress,
        method: str,
        payload: bytes,
        *,
        timeout_s: float,
        lane: Literal["calls", "bulk"] = "calls",
    ) -> bytes:
        assert lane == "bulk"
        self.calls.append(method)
        self.under_way += 1
        try:
            if method.startswith(self.holds):
                await self.held.wait()
            failure = self.failing(method)
            if isinstance(failure, PeerUnreachable):
                raise failure
            sender = Identity("themis", "node-1", 1, "0" * 32, 1, "0")
            answer = await self.nodes[to.raft_id].transfers.handlers()[method](sender, payload)
            if failure is not None:
                raise failure
            return answer
        finally:
            self.under_way -= 1


@pytest.fixture
async def wires() -> AsyncIterator[Wires]:
    made = Wires()
    for raft_id in (1, 2):
        made.nodes[raft_id] = Node(raft_id, made)
    fill(made.nodes[1].state)
    yield made
    for node in made.made:
        await node.transfers.close()
        assert node.state.views_held == 0


async def until(condition: Callable[[], object]) -> None:
    async with asyncio.timeout(10):
        while not condition():
            await asyncio.sleep(0.005)


async def test_a_snapshot_goes_from_one_node_to_the_other_and_is_installed(wires: Wires) -> None:
    here, there = wires.nodes[1], wires.nodes[2]
    fill(there.state, mark="old", index=3)

    provided = here.send()
    await until(lambda: here.sent)

    assert here.sent == [(GROUP, 2, True)]
    ((group, sender, message, staged),) = there.arrived
    assert (group, sender, message) == (GROUP, 1, announcement(staged.manifest))
    assert (provided.index, provided.conf_state) == (INDEX, MEMBERS)
    for _ in there.transfers.install(GROUP, staged, raft_snapshot(staged.manifest), HardState(2, 1, INDEX)):
        pass
    assert content(there.state) == content(here.state)
    assert there.state.bulk_loads() == {}
    counts = here.transfers.counts, there.transfers.counts
    assert (counts[0].sent, counts[0].failed, counts[1].received, counts[1].installed) == (1, 0, 1, 1)
    assert counts[1].received_bytes == staged.totals.size_bytes


async def test_it_implements_the_snapshot_manager_interface(wires: Wires) -> None:
    transfers: SnapshotManager = wires.nodes[1].transfers

    assert transfers.request(99, 2, 1, MEMBERS) is None


@pytest.mark.medium
@pytest.mark.parametrize("failure", [PeerUnreachable("gone"), PeerLost("lost"), PeerRefused("internal", "?", {})])
async def test_it_goes_on_after_breaks(wires: Wires, failure: PeerFailed | PeerRefused) -> None:
    here, there = wires.nodes[1], wires.nodes[2]
    wires.failing = lambda _: failure if len(wires.calls) in (1, 4, 9) else None

    here.send()
    await until(lambda: here.sent)

    assert here.sent == [(GROUP, 2, True)]
    assert len(there.arrived) == 1


@pytest.mark.medium
async def test_a_node_that_stays_away_is_given_up(wires: Wires) -> None:
    here = wires.nodes[1] = Node(1, wires, TransferLimits(chunk_bytes=400, stall_s=0.3, linger_s=60))
    fill(here.state)
    wires.failing = lambda _: PeerUnreachable("it is off")

    provided = here.send()
    await until(lambda: here.sent)

    assert here.sent == [(GROUP, 2, False)]
    assert here.released == []  # the state may yet be asked for
    assert here.provide() == provided


@pytest.mark.medium
async def test_a_node_whose_place_is_not_known_is_given_up_too(wires: Wires) -> None:
    here = wires.nodes[1] = Node(1, wires, TransferLimits(stall_s=0.2))
    fill(here.state)

    here.send(to=77)
    await until(lambda: here.sent)

    assert here.sent == [(GROUP, 77, False)]


@pytest.mark.medium
async def test_an_idle_pin_is_released_and_reported(wires: Wires) -> None:
    here = wires.nodes[1]

    provided = here.send()
    await until(lambda: here.released)

    assert here.sent == [(GROUP, 2, True)]
    assert here.released == [(GROUP, provided.manifest)]
    assert here.state.views_held == 0


@pytest.mark.medium
async def test_a_requested_but_unsent_pin_is_released_too(wires: Wires) -> None:
    here = wires.nodes[1]

    provided = here.provide()
    await until(lambda: here.released)

    assert here.released == [(GROUP, provided.manifest)]
    assert here.state.views_held == 0


async def test_a_message_about_a_state_that_is_gone_is_answered_at_once(wires: Wires) -> None:
    here = wires.nodes[1]

    here.transfers.outgoing(GROUP, 2, b"message", b"an old manifest")

    assert here.sent == [(GROUP, 2, False)]
    assert here.released == [(GROUP, b"an old manifest")]


async def test_a_store_that_is_opened_again_ends_a_transfer_and_the_next_has_a_state_of_its_own(wires: Wires) -> None:
    """After a reopen on a full disk, Raft's retries must not be offered the lost view."""
    here = wires.nodes[1] = Node(1, wires, TransferLimits(chunk_bytes=400, linger_s=60))
    fill(here.state)
    wires.held.clear()
    lost = here.send()
    await until(lambda: wires.calls)

    here.state.reopen()
    wires.held.set()
    await until(lambda: here.sent)
    assert here.sent == [(GROUP, 2, False)]
    assert (GROUP, lost.manifest) in here.released
    here.send()
    await until(lambda: here.sent[1:])

    assert here.sent[1:] == [(GROUP, 2, True)]


@pytest.mark.medium
async def test_a_second_message_for_a_replica_takes_the_place_of_the_first(wires: Wires) -> None:
    here, there = wires.nodes[1], wires.nodes[2]
    wires.held.clear()
    here.send()
    await until(lambda: wires.calls)
    here.send()
    here.send()

    wires.held.set()
    await until(lambda: here.sent)
    await until(lambda: here.released)

    assert here.sent == [(GROUP, 2, True)]
    assert len(there.arrived) == 1
    assert here.state.views_held == 0


async def test_no_more_are_sent_at_once_than_may_be(wires: Wires) -> None:
    here = wires.nodes[1] = Node(1, wires, TransferLimits(chunk_bytes=400, snapshots_max=2))
    for group in (1, 2):
        fill(here.state, group)
    wires.nodes[3] = Node(3, wires)
    wires.held.clear()

    for group in (1, 2):
        for to in (2, 3):
            here.send(group, to)
    await until(lambda: len(wires.calls) == 2)
    await asyncio.sleep(0.02)
    assert (here.transfers.outgoing_count, len(wires.calls)) == (4, 2)
    wires.held.set()
    await until(lambda: len(here.sent) == 4)

    assert sorted(here.sent) == [(1, 2, True), (1, 3, True), (2, 2, True), (2, 3, True)]


async def test_a_window_of_chunks_is_in_flight_and_transfers_to_one_node_share_it(wires: Wires) -> None:
    here = wires.nodes[1]
    fill(here.state, 1)
    wires.holds = "snap.chunk"

    for groups in ([GROUP], [GROUP, 1]):
        wires.held.clear()
        here.sent.clear()
        for group in groups:
            here.send(group)
        await until(lambda: wires.under_way >= WINDOW_MAX)
        await asyncio.sleep(0.02)
        assert wires.under_way == WINDOW_MAX
        wires.held.set()
        await until(lambda groups=groups: len(here.sent) == len(groups))
        assert all(ok for *_, ok in here.sent)


async def test_another_attempt_does_not_read_again_what_has_arrived(
    wires: Wires, monkeypatch: pytest.MonkeyPatch
) -> None:
    here = wires.nodes[1] = Node(1, wires, TransferLimits(chunk_bytes=400, stall_s=0.05))
    fill(here.state)
    monkeypatch.setattr(source, "export_page", export := Mock(wraps=source.export_page))
    wires.failing = lambda _: PeerUnreachable("it is off") if len(wires.calls) > 8 else None
    here.send()
    await until(lambda: here.sent)

    wires.failing = lambda _: None
    here.send()
    await until(lambda: here.sent[1:])

    assert here.sent == [(GROUP, 2, False), (GROUP, 2, True)]
    firsts = [call.args[0] for call in export.call_args_list].count(keys.group_ranges(GROUP))
    assert firsts == 1


@pytest.mark.medium
async def test_busy_nodes_slow_a_transfer_but_cannot_stop_it(wires: Wires, monkeypatch: pytest.MonkeyPatch) -> None:
    here = wires.nodes[1] = Node(1, wires, TransferLimits(chunk_bytes=400, bytes_per_s=200_000))
    fill(here.state)
    admission = here.transfers.admission
    monkeypatch.setattr(controller, "BURST_S", 0.0)
    monkeypatch.setattr(admission, "share_with", share_with := Mock(return_value=1e-9))

    here.send()
    await until(lambda: here.sent)

    assert here.sent == [(GROUP, 2, True)]
    share_with.assert_called_with(["node-2"])
    assert admission.paused_s["snapshot"] > 4 * here.transfers.counts.sent_bytes / 200_000


async def test_the_rate_is_enforced(wires: Wires) -> None:
    here = wires.nodes[1] = Node(1, wires, TransferLimits(chunk_bytes=400, bytes_per_s=20_000))
    fill(here.state)
    clock = SystemClock()
    started_s = clock.monotonic_s()

    here.send()
    await until(lambda: here.sent)

    size_bytes = here.transfers.counts.sent_bytes
    assert size_bytes > 4000
    assert clock.monotonic_s() - started_s >= size_bytes / 20_000 - 0.06


async def test_what_raft_has_no_use_for_is_removed(wires: Wires) -> None:
    here, there = wires.nodes[1], wires.nodes[2]
    here.send()
    await until(lambda: there.arrived)

    there.transfers.discard(there.arrived[0][3])

    await until(lambda: there.state.bulk_loads() == {})


async def test_a_group_that_leaves_takes_its_pins_and_what_comes_for_it(wires: Wires) -> None:
    here = wires.nodes[1]
    provided = here.provide()

    for _ in here.transfers.destroy(GROUP, HardState(2, 1, INDEX)):
        pass

    assert here.released == [(GROUP, provided.manifest)]
    assert content(here.state) == {}
    assert here.state.views_held == 0


async def test_what_does_not_decode_is_the_callers_fault(wires: Wires) -> None:
    handlers = wires.nodes[2].transfers.handlers()
    sender = Identity("themis", "node-1", 1, "0" * 32, 1, "0")

    for method in ("snap.begin", "snap.chunk", "snap.end"):
        with pytest.raises(ThemisServerError) as raised:
            await handlers[method](sender, b"\xc1")
        assert raised.value.code is ErrorCode.INVALID_BODY


async def test_a_node_that_stops_in_the_middle_leaves_nothing_behind(wires: Wires) -> None:
    here, there = wires.nodes[1], wires.nodes[2]
    wires.failing = lambda method: PeerUnreachable("slow") if len(wires.calls) > 4 else None
    here.send()
    await until(lambda: len(wires.calls) > 4)

    await here.transfers.close()
    await there.transfers.close()

    assert here.sent == [(GROUP, 2, False)]
    assert here.state.views_held == 0
    assert there.state.bulk_loads() == {}
    assert here.transfers.request(GROUP, 2, 1, MEMBERS) is None
    here.transfers.outgoing(GROUP, 2, b"late", b"late")
    assert here.sent[1:] == [(GROUP, 2, False)]
