"""Strong reads as queries make them: of all replicas of a node behind one barrier, and of leaders by their claims."""

from __future__ import annotations

import asyncio
from random import Random
from typing import TYPE_CHECKING, Final

from robustness.simulation.invariants import require
from themis_server.replication.views import GroupView
from themis_server.shard.consistency.barriers import Failures
from themis_server.shard.consistency.leadership import current_terms, is_confirmed, leader_claim
from themis_server.shard.consistency.read_guard import is_state_intact
from themis_server.storage.keys import METADATA_GROUP

if TYPE_CHECKING:
    from robustness.simulation.process import Process
    from robustness.simulation.world import World

_GAP_US: Final = 60_000
_FOLLOW_UPS: Final = 6


class QueryWorkload:
    """Begins a query at a random node now and then, for as long as there are faults."""

    def __init__(self, world: World, random: Random) -> None:
        self._world = world
        self._random = random

    def begin(self) -> None:
        """Begin one, and schedule the next."""
        world = self._world
        if processes := [node.process for node in world.nodes.values() if node.process is not None]:
            floors = self._floors()
            self._read_leaders(processes, floors)
            process = self._random.choice(processes)
            process.loop.call_soon(self._read_replicas, process, floors)
        if world.now_us < world.plan.fault_us:
            world.after(int(self._random.expovariate(1 / _GAP_US)), self.begin)

    def read_rival_leaders(self) -> None:
        """Keep reading at all leaders of a group that has several, which clients rarely hit in time."""
        world, floors = self._world, self._floors()
        hosts = [(node.process, node.process.driver.views) for node in world.nodes.values() if node.process is not None]
        for group in sorted(floors.keys() - {METADATA_GROUP}):  # which would take all reads to the Raft thread
            leaders = [(process, views[group]) for process, views in hosts if group in views and views[group].is_leader]
            for process, view in leaders if len(leaders) > 1 else ():
                process.loop.call_soon(self._read, process, {group: view}, floors)
        if world.now_us < world.plan.fault_us:
            world.after(_GAP_US, self.read_rival_leaders)

    def _floors(self) -> dict[int, int]:
        return {group: chronicle.floor for group, chronicle in self._world.checks.chronicles.items()}

    def _follow_up(
        self, process: Process, barrier: asyncio.Future[Failures], floors: dict[int, int], turn: int
    ) -> None:
        """Begin another query if a write is acknowledged while a barrier is in flight, which must not cover it."""
        world = self._world
        if barrier.done() or turn == _FOLLOW_UPS or world.nodes[process.id].process is not process:
            return
        if (later := self._floors()) != floors:
            process.loop.call_soon(self._read_replicas, process, later, _FOLLOW_UPS)
        world.after(world.plan.weather.latency_us << turn, self._follow_up, process, barrier, later, turn + 1)

    def _read_leaders(self, processes: list[Process], floors: dict[int, int]) -> None:
        """Calls have connections of their own, so they may reach nodes that Raft's messages do not."""
        terms = {process.id: current_terms(process.replicas) for process in processes}
        for process in processes:
            for group, view in process.driver.views.items():
                claim = leader_claim(view)
                if claim is not None and is_confirmed(group, claim, terms):
                    _check(f"the claim of n{process.id} in g{group}", view.applied, floors[group])

    def _read_replicas(self, process: Process, floors: dict[int, int], turn: int = 0) -> None:
        self._follow_up(process, self._read(process, process.driver.views, floors), floors, turn)

    def _read(self, process: Process, views: dict[int, GroupView], floors: dict[int, int]) -> asyncio.Future[Failures]:
        def read(barrier: asyncio.Future[Failures]) -> None:
            for group, view in views.items():
                if group not in barrier.result() and is_state_intact(view, view.installs):
                    self._world.after(0, self._answer, process.id, group, view.applied, floors[group])

        barrier = process.pending.barrier.join(list(views))
        barrier.add_done_callback(read)
        return barrier

    def _answer(self, node: int, group: int, index: int, floor: int) -> None:
        _check(f"a query at n{node} in g{group}", index, floor)
        self._world.checks.chronicles[group].promise(self._world.now_us, index)


def _check(what: str, index: int, floor: int) -> None:
    require(index >= floor, "strong reads are linearizable", lambda: f"{what}: entry {index}, promised was {floor}")
