"""When a node of a primary site may serve."""

from __future__ import annotations

from collections.abc import Iterable

from server.tests.unit.metadata.topology.test_sites import two_sites
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.topology import sites, transitions
from themis_server.metadata.topology.model import CurrentTopology, Node
from themis_server.node.standby.primary_guard import PrimaryGuard

EAST, WEST = ("n001", "n002", "n003"), ("n101", "n102", "n103")


class Sites:
    """The guards of the running nodes. It is also their clock, their network and their metadata group."""

    def __init__(self) -> None:
        self.view = CurrentTopology(two_sites(3, 3).topology)
        self.guards: dict[str, PrimaryGuard] = {}
        self.now_s = 0.0
        self.has_quorum = True

    def start(self, *names: str) -> None:
        self.guards |= {name: PrimaryGuard(name, self.view, self, self, self._linearize) for name in names}

    def stop(self, *names: str) -> None:
        self.guards = {name: guard for name, guard in self.guards.items() if name not in names}

    async def serving(self, seconds: int = 2) -> set[str]:
        for _ in range(seconds):
            self.now_s += 1
            for guard in self.guards.values():
                await guard.check()
        return {name for name, guard in self.guards.items() if name in EAST and guard.refusal() is None}

    def monotonic_s(self) -> float:
        return self.now_s

    async def read_each(self, nodes: Iterable[Node], *_: object) -> dict[str, bytes | None]:
        guards = {one.node_id: self.guards.get(one.node_id) for one in nodes}
        return {name: guard and await guard.handle(None, b"") for name, guard in guards.items()}

    async def _linearize(self) -> None:
        if not self.has_quorum:
            raise ThemisServerError(ErrorCode.METADATA_UNAVAILABLE, "no quorum")


async def running() -> Sites:
    world = Sites()
    world.start(*EAST, *WEST)
    assert await world.serving() == set(EAST)
    return world


async def test_a_site_that_starts_needs_half_of_the_standby_and_none_that_is_being_promoted() -> None:
    world = Sites()
    world.start(*EAST, *WEST[:2])
    world.guards["n102"].is_promoting = True
    assert await world.serving(30) == set()
    world.start(WEST[2])
    assert await world.serving() == set(EAST)


async def test_a_running_site_outlives_its_standby_and_restarts_one_node_at_a_time() -> None:
    world = await running()
    world.stop(*WEST)
    for name in EAST:
        world.start(name)
        assert await world.serving(20) == set(EAST)


async def test_nodes_without_a_quorum_cannot_keep_each_other_confirmed() -> None:
    world = await running()
    world.stop(*WEST, "n003")
    world.has_quorum = False
    assert await world.serving(12) == set()
    world.start("n003")
    world.has_quorum = True
    assert await world.serving(12) == set()


async def test_a_site_that_was_frozen_stops_at_once() -> None:
    world = await running()
    world.stop(*WEST)
    world.now_s += 60
    assert await world.serving(0) == set()
    assert await world.serving(5) == set()


async def test_removing_the_standby_ends_the_wait() -> None:
    world = Sites()
    world.start(*EAST)
    for name in WEST:
        assert await world.serving() == set()
        world.view.update(transitions.remove(world.view.current, name, force=True))
    assert await world.serving() == set(EAST)


async def test_a_switch_interrupts_neither_site() -> None:
    world = await running()
    world.view.update(sites.set_primary(world.view.current, "west"))
    for _ in range(15):
        await world.serving(1)
        assert [guard.refusal() for guard in world.guards.values()] == [None] * 6
