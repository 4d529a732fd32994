"""Runs a mover for each move whose source shard this node leads, and performs the mover's effects."""

from __future__ import annotations

import asyncio
import math
from collections.abc import Awaitable, Callable
from contextlib import closing, suppress
from functools import partial
from typing import Final, NamedTuple

from themis_server.clock import Clock
from themis_server.errors import ThemisServerError
from themis_server.gateway.shards.operations import Shards
from themis_server.maintenance.moves import mover
from themis_server.maintenance.moves.effects import (
    AwaitFreeze,
    AwaitSend,
    AwaitStandby,
    ChangeTopology,
    Effect,
    Ingest,
    Interrupted,
    PrepareRun,
    ProduceRun,
    ReadSource,
    Rest,
    RunSize,
    Salvage,
    Send,
    StartSend,
    StepSize,
)
from themis_server.maintenance.moves.workers import MoveWorkers
from themis_server.metadata.topology.model import Move, Pace, Topology, shard_id
from themis_server.observability.confidential import describe_error
from themis_server.observability.log import get_logger
from themis_server.shard.consistency.read_guard import is_state_intact
from themis_server.shard.replica import Replica
from themis_server.statemachine.commands.moves import AdoptRanges, Freeze, MoveResult, Phase, ReportMove, Unfreeze
from themis_server.storage.engine import ReadView
from themis_server.storage.errors import EngineError

_POLL_S: Final = 0.05
"""How soon a new leader of a source shard takes over. A cutover may be waiting for it."""
_RETRY_MAX_S: Final = 2.0
_DRAIN_S: Final = 0.1
"""How long the first attempt at a cutover waits for locks; each later one waits longer."""
_DRAIN_MAX_S: Final = 1.0
_URGENT_TIMEOUT_S: Final = 1.0
_STEP: Final = StepSize(1000, 512 << 10, RunSize(64_000, 64 << 20, large_move_rows=64_000), pages=4)
_THROTTLED_STEP: Final = StepSize(400, 256 << 10, RunSize(32_000, 32 << 20, large_move_rows=32_000))
"""Such a command blocks the Raft thread for about three milliseconds."""
_RUN_BURST_S: Final = 4
"""A run holds at most so many seconds of the rate limit; a command holds one."""
_RUN_PAUSE_MAX_S: Final = 8.0
"""A run takes seconds, so the usual pause would not keep a move to its share."""
_THROTTLED_BELOW: Final = 0.5
_STATUS_TIMEOUT_S: Final = 2.0
_log = get_logger(__name__)
_warnings = _log.limited(burst=3, interval_s=60.0)

ChangeFunction = Callable[[Callable[[Topology], Topology]], Awaitable[Topology]]
"""Applies a transition to the stored topology (see `metadata.topology.manager`)."""


class MoveProgress(NamedTuple):
    """How far a move is."""

    phase: str
    """starting, copying, verifying, cutover or purging."""
    copied_bytes: int
    copied_rows: int
    backlog: int
    """How many changes the target has yet to receive."""


class _Superseded(Exception):
    """The move has changed, or this node no longer leads its source."""


class MoveService:
    """The range moves of one node. Event loop only."""

    def __init__(
        self,
        shards: Shards,
        change: ChangeFunction,
        take_view: Callable[[], ReadView],
        clock: Clock,
        workers: MoveWorkers,
    ) -> None:
        self.workers = workers
        self.shards = shards
        self.change = change
        self.take_view = take_view
        self.now_s = clock.monotonic_s
        self.on_cutover: Callable[[float], None] = lambda held_s: None
        """Called with the time for which each attempt at a cutover held back writes."""
        self.salvage: Callable[[Move, ReadView], Awaitable[None]] | None = None
        """See `salvage`. Without it, a move whose target has lost its copy does not end."""

    async def run(self) -> None:
        """Drive moves until canceled."""
        topology, running = self.shards.routing.topology, dict[int, asyncio.Task[None]]()
        async with asyncio.TaskGroup() as tasks:
            while True:
                # By source: a mover can outlast its move, and would discard the run of the next one.
                running = {source: task for source, task in running.items() if not task.done()}
                active = [move for move in topology.current.moves if move.is_active]
                for move in active:
                    if move.source not in running and self.led_source(move) is not None:
                        running[move.source] = tasks.create_task(self._drive(move.id), name=f"move-{move.id}")
                with suppress(TimeoutError):
                    async with asyncio.timeout(_POLL_S if active else None):
                        await topology.newer(topology.epoch)

    def led_source(self, move: Move) -> Replica | None:
        """Return the local replica of a move's source, if it leads."""
        replica = self.shards.routing.replicas.by_group.get(move.source)
        return replica if replica is not None and replica.view.is_leader else None

    def pace(self, sent_bytes: int, pace: Pace, share: float) -> tuple[float, StepSize]:
        """Return how many seconds the rate limit allots to what was sent, and the size of the next step."""
        size = _THROTTLED_STEP if share < _THROTTLED_BELOW else _STEP
        if not pace.bytes_per_s:
            return 0.0, size
        run = size.run and size.run._replace(size_bytes=min(size.run.size_bytes, _RUN_BURST_S * pace.bytes_per_s))
        if run is not None and run.size_bytes < run.bytes_min:
            run = None
        return sent_bytes / pace.bytes_per_s, StepSize(size.rows, min(size.size_bytes, pace.bytes_per_s), run)

    async def _drive(self, move_id: int) -> None:
        topology, retry_s = self.shards.routing.topology, _POLL_S
        while (move := topology.current.move(move_id)) is not None and move.is_active:
            if (source := self.led_source(move)) is None:
                return
            try:
                await _Run(self, move, source).to_end()
                retry_s = _POLL_S
            except _Superseded:
                continue
            except (Interrupted, EngineError) as why:
                _warnings.warning("move.delayed", move=move_id, source=source.shard_id, why=str(why))
                retry_s = min(2 * retry_s, _RETRY_MAX_S)
            if (move := topology.current.move(move_id)) is not None and move.is_active:
                is_holding = move.state == "committed" or source.view.move_phase in (Phase.DRAINING, Phase.FROZEN)
                await asyncio.sleep(_POLL_S if is_holding else retry_s)

    async def progress(self, move: Move) -> MoveProgress:
        """Ask the shards of a move how far it is; raises `ThemisServerError` if one is unavailable."""
        ask = partial(self.shards.move, command=ReportMove(move.id), timeout_s=_STATUS_TIMEOUT_S)
        source, target = [result.record for result in await asyncio.gather(ask(move.source), ask(move.target))]
        if not source.id == target.id == move.id:
            return MoveProgress("starting", 0, 0, 0)
        if move.state != "copying":
            return MoveProgress("purging", target.size_bytes, target.rows, 0)
        phase = "copying" if target.cursor is not None else "cutover" if source.is_verified else "verifying"
        return MoveProgress(phase, target.size_bytes, target.rows, max(source.logged - target.logged, 0))


class _Run:
    """One run of the mover, and the storage view that it reads."""

    def __init__(self, service: MoveService, move: Move, source: Replica) -> None:
        self._service = service
        self._move = move
        self._source = source
        self._view: ReadView | None = None
        self._pacer = service.shards.routing.pacer("move", (move.source, move.target))
        self._share = 1.0
        self._limited_s = service.now_s()
        """When the rate limit last let it go on."""
        self._sending: asyncio.Task[MoveResult | None] | None = None
        self._frozen_s: float | None = None
        self._has_produced = False
        """Whether the step since the last rest was a run."""

    async def to_end(self) -> None:
        result: object = None
        try:
            with closing(mover.advance(self._move)) as steps, suppress(StopIteration):
                while True:
                    result = await self._perform(steps.send(result))
        finally:
            self._release_view()
            self._service.workers.discard(self._source)
            if self._sending is not None:
                self._sending.cancel()

    async def _perform(self, effect: Effect) -> object:
        match effect:
            case Send():
                return await self._send(effect)
            case StartSend():
                self._sending = asyncio.create_task(self._send(Send(*effect)))
                # A throttled move must not work during its pauses.
                return await self._sending if self._share < _THROTTLED_BELOW else None
            case AwaitSend():
                assert self._sending is not None
                return await self._sending
            case ChangeTopology():
                return await self._change(effect)
            case ReadSource():
                return self._read_source()
            case ProduceRun():
                self._has_produced = True
                return await self._service.workers.produce(self._source, effect)
            case PrepareRun():
                if self._share >= _THROTTLED_BELOW:
                    self._service.workers.prepare(self._source, effect.order)
                return None
            case Ingest():
                return await self._service.workers.ingest(self._source, *effect)
            case AwaitFreeze():
                if any([one.is_large for one in self._source.view.intents]):
                    return False  # other transactions would be held up in vain
                drain_s = min(_DRAIN_S * self._move.attempt, _DRAIN_MAX_S)
                return await self._source.await_phase_change(Phase.DRAINING, drain_s)
            case AwaitStandby():
                await self._await_standby()
                return None
            case Rest():
                return await self._rest(effect)
            case Salvage():
                await self._salvage()
                return None

    async def _await_standby(self) -> None:
        self._release_view()
        while True:
            try:
                return await self._service.shards.standby.barrier()
            except ThemisServerError as error:
                _warnings.warning("move.delayed", move=self._move.id, source=self._source.shard_id, why=error.detail)
            await asyncio.sleep(_POLL_S)
            self._current_pace(Rest())

    async def _salvage(self) -> None:
        loss = f"{shard_id(self._move.target)} has lost its copy"
        if self._service.salvage is None:
            raise Interrupted(loss)
        try:
            await self._service.salvage(self._move, self._read_source())
        except (ThemisServerError, ValueError) as error:
            await asyncio.sleep(_RETRY_MAX_S)
            raise Interrupted(f"{loss}, which cannot be written again yet: {describe_error(error)}") from None

    async def _send(self, effect: Send) -> MoveResult | None:
        service, (group, command, is_urgent) = self._service, effect
        if isinstance(command, Freeze):
            self._frozen_s = service.now_s()
        try:
            result = await service.shards.move(group, command, _URGENT_TIMEOUT_S if is_urgent else math.inf)
        except ThemisServerError as error:
            _warnings.warning("move.step.failed", move=self._move.id, shard=shard_id(group), why=error.detail)
            return None
        if isinstance(command, AdoptRanges | Unfreeze) and self._frozen_s is not None:
            held_s, self._frozen_s = service.now_s() - self._frozen_s, None
            service.on_cutover(held_s)
            is_committed = isinstance(command, AdoptRanges)
            _log.info("move.cutover", move=self._move.id, committed=is_committed, held_ms=round(held_s * 1000, 1))
        return result

    async def _change(self, effect: ChangeTopology) -> Topology | None:
        try:
            topology = await self._service.change(effect.transition)
        except ThemisServerError as error:
            _warnings.warning("move.step.failed", move=self._move.id, shard="metadata", why=error.detail)
            return None
        self._move = topology.move(self._move.id) or self._move
        return topology

    def _read_source(self) -> ReadView:
        self._release_view()
        installs = self._source.view.installs
        self._view = self._service.take_view()
        if not is_state_intact(self._source.view, installs):
            raise Interrupted("the state of the local replica is being replaced")
        return self._view

    def _release_view(self) -> None:
        if self._view is not None:
            self._view.release()
            self._view = None

    async def _rest(self, work: Rest) -> StepSize:
        service, pace = self._service, self._current_pace(work)
        was_run, self._has_produced = self._has_produced, False
        if pace.gradual and was_run:
            await self._pacer.pause(at_most_s=_RUN_PAUSE_MAX_S)
            pace = self._current_pace(work)
        elif pace.gradual:
            await self._pacer.pause()
        else:
            await self._pacer.give_way()
        self._share = self._pacer.share() if pace.gradual else 1.0
        while True:
            allotted_s, size = service.pace(work.sent_bytes, pace, self._share)
            if (left_s := self._limited_s + allotted_s - service.now_s()) > 0:
                await asyncio.sleep(min(left_s, _RETRY_MAX_S))
            if left_s <= _RETRY_MAX_S:
                break
            pace = self._current_pace(work)
        if allotted_s or work.sent_bytes:
            self._limited_s = max(self._limited_s + allotted_s, service.now_s())
        self._pacer.resume()
        return size

    def _current_pace(self, work: Rest) -> Pace:
        service = self._service
        move = service.shards.routing.topology.current.move(self._move.id)
        if move is None or move.state != self._move.state or service.led_source(move) is not self._source:
            raise _Superseded
        if move.state == "copying" and move.pace.paused:
            raise _Superseded
        return Pace(gradual=False) if work.is_behind else move.pace
