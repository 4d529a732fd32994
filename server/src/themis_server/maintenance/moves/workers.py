"""Runs the tasks of a node's moves in its bulk workers, and has shards ingest their runs.

Commands can do all of this work too, so a failure only makes the caller send those for a while.
"""

from __future__ import annotations

import asyncio
import math
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import partial
from itertools import count
from typing import Final, NamedTuple, TypeAlias, TypeVar

from themis_server.clock import Clock
from themis_server.errors import ThemisServerError
from themis_server.maintenance.moves import tasks
from themis_server.observability.confidential import describe_error
from themis_server.observability.log import get_logger
from themis_server.shard.consistency.read_guard import is_state_intact
from themis_server.shard.ingestion.service import IngestionService
from themis_server.shard.replica import Replica
from themis_server.statemachine import move_rows
from themis_server.statemachine.ingest_commands import OpenIngest
from themis_server.statemachine.move_commands import ChecksumKeys, MoveRecord, MoveResult, Phase, Tally
from themis_server.storage.engine import EngineError, ReadView, ViewLost
from themis_server.storage.pages import PagedReader
from themis_server.storage.runs.store import RunStore

T = TypeVar("T")

_TALLY_BYTES: Final = 32 << 20
_log = get_logger(__name__)
_warnings = _log.limited(burst=3, interval_s=60.0)

_Tallying: TypeAlias = asyncio.Task[tuple[dict[int, Tally], bytes] | None]


class WorkerLimits(NamedTuple):
    """When workers are used."""

    tally_keys_min: int = 1001
    """Up to one step of commands is cheaper to tally without a worker."""
    backoff_s: float = 2.0
    """For how long they are not used after a failure."""


LIMITS: Final = WorkerLimits()


class MoveWorkers:
    """Writes the sorted runs of moves in bulk workers, and has shards ingest them. Event loop only."""

    def __init__(
        self,
        ingestion: IngestionService,
        take_view: Callable[[], ReadView],
        clock: Clock,
        limits: WorkerLimits = LIMITS,
    ) -> None:
        self._ingestion = ingestion
        self._take_view = take_view
        self._now_s = clock.monotonic_s
        self._limits = limits
        self._retry_s = -math.inf
        self._numbers = count()
        self._names: dict[int, str] = {}
        self._stages: dict[int, tuple[object, float]] = {}
        """By shard: the stage of its move, and since when it is known. Any view of a stage serves all of its tasks."""
        self._tallying: dict[int, tuple[tuple[MoveRecord, Sequence[bytes]], _Tallying]] = {}

    async def produce(self, source: Replica, task: Callable[[str, PagedReader, RunStore], T]) -> T | None:
        """Return the result of a task that writes the one run of a source; None if it failed."""
        try:
            self._ingestion.require_room()
        except ThemisServerError as error:
            self._back_off(error)
        self.discard(source)
        name = self._names[source.group] = f"tmp-move-{next(self._numbers)}"
        return await self._run(source, partial(task, name))

    async def ingest(self, source: Replica, group: int, request: OpenIngest) -> bool:
        """Have a shard ingest that run. After False it may yet do so, unless a command has taken the same step."""
        name = self._names[source.group]
        try:
            is_ingested = await self._ingestion.ingest(group, name, request)
        except ThemisServerError as error:
            self._back_off(error)
            return False
        purpose = type(request.purpose).__name__
        _log.debug("move.run", group=group, purpose=purpose, rows=request.run.rows, ingested=is_ingested)
        with suppress(EngineError):  # `discard` tries again, but a large file would block the event loop
            await self._ingestion.tasks.run(partial(tasks.remove_run, name), size_bytes=0)
        return is_ingested

    def discard(self, source: Replica) -> None:
        """Remove that run, if there is one."""
        if (name := self._names.pop(source.group, None)) is not None:
            try:
                self._ingestion.runs.remove(name)
            except EngineError as error:  # a restart removes it
                self._back_off(error)

    async def tally_copy(self, target: Replica, command: ChecksumKeys, wait_s: float) -> MoveResult | None:
        """Answer a command without the log; None if it must be proposed.

        The answer always has a cursor, so that a last command goes through the log and confirms the record. If the
        worker needs more than `wait_s`, that cursor is the first key, and the repeated command gets the result.
        """
        if len(command.keys) < self._limits.tally_keys_min or not target.view.is_leader:
            return None
        record, group = self._record(target), target.group
        if (record.id, record.phase) != (command.move, Phase.IMPORTING):
            return None
        position, task = self._tallying.get(group, (None, None))
        if task is None or position != (record, command.keys):  # a late duplicate may list other keys
            work = partial(tasks.tally_copy, group, record, command.keys, _TALLY_BYTES)
            task = asyncio.create_task(self._run(target, work), name="move-tally")
            self._tallying[group] = (record, command.keys), task
        await asyncio.wait([task], timeout=wait_s)
        found = task.result() if task.done() and not task.cancelled() else ({}, command.keys[0])
        return None if found is None else MoveResult(record, True, tallies=found[0], cursor=found[1])

    def close(self) -> None:
        """Stop the work for which nobody waits."""
        while self._tallying:
            self._tallying.popitem()[1][1].cancel()

    async def _run(self, replica: Replica, task: Callable[[PagedReader, RunStore], T]) -> T | None:
        if self._now_s() < self._retry_s:
            return None
        view, installs = replica.view, replica.view.installs
        try:
            record = self._record(replica)
            stage = (replica, installs, record.id, record.phase, record.step)
            if replica.group not in self._stages or self._stages[replica.group][0] != stage:
                self._stages[replica.group] = stage, time.monotonic()  # a clock that workers share
            result = await self._ingestion.tasks.run(partial(tasks.on_state, task, self._stages[replica.group][1]))
            if not is_state_intact(view, installs):
                raise ViewLost("the state of the local replica was replaced")
        except EngineError as error:
            self._back_off(error)
            return None
        return result

    def _record(self, replica: Replica) -> MoveRecord:
        view = self._take_view()
        try:
            return move_rows.load_record(view, replica.group)
        finally:
            view.release()

    def _back_off(self, error: Exception) -> None:
        _warnings.warning("move.worker.failed", why=describe_error(error))
        self._retry_s = self._now_s() + self._limits.backoff_s
