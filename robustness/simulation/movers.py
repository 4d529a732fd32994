"""The server's movers in a simulated process, with faults between them and the shards and the metadata.

rivals           a follower of the source runs a mover too, as a deposed leader would
slow_movers      a mover pauses before or after any step
lost_steps       a command or a change of the topology is executed, and the mover is told that the outcome is unknown
late_steps       a change of the topology happens after its mover gave up on it; an earlier command arrives again
locked_cutovers  a mover waits with its freeze until a transaction has an intent in the source
cancels          the operator cancels, pauses and resumes moves (`moving.py`)

Their sorted runs also meet the faults of `ingesting.py`.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import suppress
from random import Random
from typing import TYPE_CHECKING, Final, TypeVar

from themis_server.errors import ThemisServerError, outcome_unknown
from themis_server.gateway.routing.dispatcher import Dispatcher
from themis_server.gateway.routing.replica_selection import Routing
from themis_server.gateway.shards.operations import Shards
from themis_server.maintenance.moves.effects import RunSize, StepSize
from themis_server.maintenance.moves.service import MoveService
from themis_server.maintenance.moves.workers import MoveWorkers
from themis_server.metadata.topology.model import Move, Pace, Topology
from themis_server.shard.replica import Replica
from themis_server.statemachine.commands.ingestion import OpenIngest
from themis_server.statemachine.commands.moves import Freeze, MoveCommand, MoveResult

if TYPE_CHECKING:
    from robustness.simulation.process import Process

T = TypeVar("T")

_STEPS: Final = (StepSize(3, 200), StepSize(20, 2000), StepSize(100, 1 << 20), StepSize(100, 1 << 20))
"""Small, so that even these shards take several steps."""
_RUNS: Final = (None, RunSize(1, 200, rows_min=1), *[RunSize(100, 1 << 20, rows_min=1)] * 3)
_WORKER_BACKOFF_S: Final = 0.01
_RESTS_S: Final = (0.0, 0.0, 0.002, 0.01)
_DELAYS_S: Final = (0.005, 0.02, 0.1, 0.4)
_RIVAL_TURN_US: Final = 200_000
_RIVALS: Final = 0.15
_STALLS: Final = 0.03
_LOST_COMMANDS: Final = 0.03
_LOST_CHANGES: Final = 0.15
_LATE_CHANGES: Final = 0.2
_DUPLICATES: Final = 0.3
_LOCKED_CUTOVERS: Final = 0.9
_LOCK_WAIT_S: Final = 0.3
_FAULTY_RUNS: Final = 0.3
_RECENT: Final = 12
_TIMEOUT_S: Final = 1.0


class FaultyMovers(MoveService):
    """The move service of one process."""

    def __init__(self, process: Process, routing: Routing, dispatcher: Dispatcher) -> None:
        node = process.node
        self._process = process
        self._world = process.world
        self._random = Random(f"{process.world.plan.seed} movers {node.id} {node.lives}")
        self._shards = Shards(routing, dispatcher, node.clock)
        shards = _RedirectedShards(routing, dispatcher, node.clock)
        shards.send = self._send
        workers = _FaultyWorkers(process, self._random)
        super().__init__(shards, self._change, node.state.snapshot, node.clock, workers)

    def pace(self, sent_bytes: int, pace: Pace, share: float) -> tuple[float, StepSize]:
        """Return a random rest and step size."""
        return self._random.choice(_RESTS_S), self._random.choice(_STEPS)._replace(run=self._random.choice(_RUNS))

    def led_source(self, move: Move) -> Replica | None:
        """Return the local replica of a move's source if it leads, or if it is its turn to be a rival."""
        world = self._world
        turn = f"{world.plan.seed} rival {self._process.id} {world.now_us // _RIVAL_TURN_US}"
        if self._has("rivals") and Random(turn).random() < _RIVALS:
            return self._process.replicas.get(move.source)
        return super().led_source(move)

    async def _send(self, group: int, command: MoveCommand, timeout_s: float) -> MoveResult:
        sent = self._world.moving.sent
        if sent and self._strikes("late_steps", _DUPLICATES):
            with suppress(ThemisServerError):  # nobody waits for the answer to a duplicate
                await self._shards.move(*self._random.choice(sent[-_RECENT:]), _TIMEOUT_S)
        source = self._process.replicas.get(group)
        if isinstance(command, Freeze) and source is not None and self._strikes("locked_cutovers", _LOCKED_CUTOVERS):
            await source.applied.watch(lambda: bool(source.view.intents), _LOCK_WAIT_S)
        sent.append((group, command))
        self._world.note(self._process.id, "move", f"g{group}", type(command).__name__, command.move)
        return await self._step(lambda: self._shards.move(group, command, timeout_s), _LOST_COMMANDS)

    async def _change(self, transition: Callable[[Topology], Topology]) -> Topology:
        async def change() -> Topology:
            topology = await self._process.agent.keeper.change(transition)
            self._world.moving.learn(topology)
            return topology

        async def change_late() -> None:
            await asyncio.sleep(self._random.choice(_DELAYS_S) * self._random.random())
            with suppress(ThemisServerError):  # the mover has given up on it
                await change()

        if self._strikes("late_steps", _LATE_CHANGES):
            self._process.loop.create_task(change_late())
            raise outcome_unknown("the change is delayed")
        return await self._step(change, _LOST_CHANGES)

    async def _step(self, step: Callable[[], Awaitable[T]], lost: float) -> T:
        await self._stall()
        result = await step()
        await self._stall()
        if self._strikes("lost_steps", lost):
            raise outcome_unknown("the answer was lost")
        return result

    async def _stall(self) -> None:
        if self._strikes("slow_movers", _STALLS):
            await asyncio.sleep(self._random.choice(_DELAYS_S))

    def _has(self, fault: str) -> bool:
        return fault in self._world.plan.move_faults and not self._world.faults.over

    def _strikes(self, fault: str, probability: float) -> bool:
        if not self._has(fault) or self._random.random() >= probability:
            return False
        self._world.faults.count += 1
        self._world.note(self._process.id, "fault", fault)
        return True


class _FaultyWorkers(MoveWorkers):
    """Counts the runs of moves, delays them, and lets nodes crash while they ingest them."""

    def __init__(self, process: Process, random: Random) -> None:
        super().__init__(process.ingestion, process.node.clock, _WORKER_BACKOFF_S)
        self._world = process.world
        self._random = random

    async def ingest(self, source: Replica, group: int, request: OpenIngest) -> bool:
        """Have a shard ingest a run."""
        world, random = self._world, self._random
        faults = () if world.faults.over else world.plan.move_faults
        if "slow_movers" in faults and random.random() < _FAULTY_RUNS:
            await asyncio.sleep(random.choice(_DELAYS_S))
        world.ingesting.maybe_crash([node for node in world.nodes.values() if node.up])
        is_ingested = await super().ingest(source, group, request)
        world.ingesting.counts[type(request.purpose).__name__] += is_ingested
        return is_ingested and not ("lost_steps" in faults and random.random() < _FAULTY_RUNS)


class _RedirectedShards(Shards):
    """Gives the commands of moves to `send`."""

    send: Callable[[int, MoveCommand, float], Awaitable[MoveResult]]

    async def move(self, group: int, command: MoveCommand, timeout_s: float) -> MoveResult:
        """Send a command of a move."""
        return await self.send(group, command, timeout_s)
