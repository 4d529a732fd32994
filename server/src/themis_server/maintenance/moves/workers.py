"""Runs the tasks of a node's moves in its bulk workers, and has shards ingest their runs.

Commands can do all of this work too, so a failure only makes the caller send those for a while.
"""

from __future__ import annotations

import asyncio
import math
import time
from contextlib import suppress
from functools import partial
from itertools import count
from typing import Final, NamedTuple

from themis_server.clock import Clock
from themis_server.errors import ThemisServerError
from themis_server.maintenance.moves import tasks
from themis_server.maintenance.moves.effects import ProduceRun
from themis_server.observability.confidential import describe_error
from themis_server.observability.log import get_logger
from themis_server.shard.consistency.read_guard import is_state_intact
from themis_server.shard.ingestion.service import IngestionService
from themis_server.shard.replica import Replica
from themis_server.statemachine.commands.ingestion import OpenIngest
from themis_server.storage.errors import EngineError, ViewLost

_BACKOFF_S: Final = 2.0
_log = get_logger(__name__)
_warnings = _log.limited(burst=3, interval_s=60.0)


class _Production(NamedTuple):
    """A run that a worker writes, or has written."""

    order: ProduceRun
    name: str
    result: asyncio.Task[object]


class MoveWorkers:
    """Writes the sorted runs of moves in bulk workers, and has shards ingest them. Event loop only.

    A source has at most two runs: the current one, and the next. Workers rest for `backoff_s` after a failure.
    """

    def __init__(self, ingestion: IngestionService, clock: Clock, backoff_s: float = _BACKOFF_S) -> None:
        self._ingestion = ingestion
        self._now_s = clock.monotonic_s
        self._backoff_s = backoff_s
        self._retry_s = -math.inf
        self._numbers = count()
        self._current: dict[int, _Production] = {}
        self._next: dict[int, _Production] = {}
        self._stages: dict[int, tuple[object, float]] = {}
        """By shard: the stage of its move, and since when it is known. Any view of a stage serves all of its tasks."""

    async def produce(self, source: Replica, order: ProduceRun) -> object:
        """Return the result of the task that writes the current run of a source; None if it failed."""
        self._drop(self._current.pop(source.group, None))
        self.prepare(source, order)
        current = self._current[source.group] = self._next.pop(source.group)
        return await current.result

    def prepare(self, source: Replica, order: ProduceRun) -> None:
        """Begin to write the next run of a source, unless that has been done."""
        if (prepared := self._next.get(source.group)) is None or prepared.order != order:
            self._drop(prepared)
            name = f"tmp-move-{next(self._numbers)}"
            self._next[source.group] = _Production(order, name, self._ingestion.spawn(self._write(source, order, name)))

    async def ingest(self, source: Replica, group: int, request: OpenIngest) -> bool:
        """Have a shard ingest the current run. After False it may yet do so, unless a command takes the same step."""
        name = self._current[source.group].name
        try:
            is_ingested = await self._ingestion.ingest(group, name, request)
        except ThemisServerError as error:
            self._back_off(error)
            return False
        purpose = type(request.purpose).__name__
        _log.debug("move.run", group=group, purpose=purpose, rows=request.run.rows, ingested=is_ingested)
        with suppress(EngineError):  # `_drop` tries again, but a large file would block the event loop
            await self._ingestion.tasks.run(partial(tasks.remove_run, name), size_bytes=0)
        return is_ingested

    def discard(self, source: Replica) -> None:
        """Remove the runs of a source."""
        self._drop(self._current.pop(source.group, None))
        self._drop(self._next.pop(source.group, None))

    def _drop(self, run: _Production | None) -> None:
        if run is None:
            return
        if run.result.cancel():  # its worker may still finish the file
            run.result.add_done_callback(lambda _: self._drop(run))
            return
        try:
            self._ingestion.runs.remove(run.name)
        except EngineError as error:  # a restart removes it
            self._back_off(error)

    async def _write(self, source: Replica, order: ProduceRun, name: str) -> object:
        if self._now_s() < self._retry_s:
            return None
        view, installs = source.view, source.view.installs
        stage = (source, installs, order.segment.move, order.task)
        if source.group not in self._stages or self._stages[source.group][0] != stage:
            self._stages[source.group] = stage, time.monotonic()  # a clock that workers share
        task = partial(tasks.on_state, partial(order.task, order.segment, name), self._stages[source.group][1])
        try:
            self._ingestion.require_room()
            result = await self._ingestion.tasks.run(task)
            if not is_state_intact(view, installs):
                raise ViewLost("the state of the local replica was replaced")
        except (EngineError, ThemisServerError) as error:
            self._stages.pop(source.group, None)  # the next task gets a new view
            self._back_off(error)
            return None
        return result

    def _back_off(self, error: Exception) -> None:
        _warnings.warning("move.worker.failed", why=describe_error(error))
        self._retry_s = self._now_s() + self._backoff_s
