"""One run of a downsampling rule: finds the windows that have gained points, and recomputes them step by step.

A step is pending in the stored progress until it is written, and writing a window twice does no harm. A run writes
only while no other run has changed that progress. A run that finds a step pending recomputes it once more later,
because a write that the earlier run had already sent may overtake its own.
"""

from __future__ import annotations

import dataclasses
from contextlib import suppress
from typing import Any, Final, NamedTuple

import msgspec
from msgspec.structs import replace

from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.bindings import Bindings
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.resolution.resolver import Action, QualifiedName
from themis_server.gateway.series.changes import changed_times
from themis_server.gateway.series.downsampling import Downsampler, window_size_of
from themis_server.gateway.series.writer import BeyondRetention, PointWriter
from themis_server.gateway.shards.operations import Shards
from themis_server.jobs.execution import Execution
from themis_server.jobs.record import TEXT_CHARS_MAX
from themis_server.jobs.resumer import JobFailedError, JobInterruptedError
from themis_server.maintenance.downsampling import rules
from themis_server.maintenance.downsampling.progress import Progress, load_progress, progress_key
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.records import DownsamplingRule
from themis_server.metadata.stores.protocol import MetadataStore, Put
from themis_server.security.rights import SYSTEM
from themis_server.timeseries.grids import InvalidWindow, Step, window_end, window_start
from themis_server.timeseries.ranges import Ranges, covering
from themis_server.timeseries.rows import DAY_NS

STEP_NS: Final = 7 * DAY_NS
DOUBT_MS: Final = 60_000
"""Longer than a write is under way."""


class RunServices(NamedTuple):
    """What runs use of their node."""

    gateway: Gateway
    shards: Shards
    store: MetadataStore
    downsampler: Downsampler
    writer: PointWriter
    clock: Clock


class RuleRun:
    """One attempt. Event loop only."""

    def __init__(self, services: RunServices, execution: Execution, target: Collection, rule: DownsamplingRule) -> None:
        self._services = services
        self._catalog = services.gateway.catalog_sync.catalog
        self._execution = execution
        self._target = target
        self._rule = rule
        self._request = rules.request_of(target.namespace, rule)
        self._began_ms = services.clock.unix_ms()
        self._progress = Progress(rule.created_ms)
        self._revision = 0
        # Bound names never create a dropped target again, and never reach the next collection of that name.
        self._bindings = Bindings({(target.namespace, target.name): target.id}, writes_in_parts=True)
        self._context = replace(BACKGROUND, bindings=self._bindings)

    async def run(self) -> None:
        """Bring the target up to date, or store why that has failed.

        Raises:
            JobFailedError: only a change of the catalog can help.
            ThemisServerError: another attempt may help.
        """
        self._progress, self._revision = await load_progress(self._services.store, self._target)
        try:
            await self._update()
        except InvalidWindow as error:
            await self._save(error=str(error))
            raise JobFailedError(str(error)) from None
        except JobFailedError as error:
            await self._save(error=str(error))
            raise
        except ThemisServerError as error:
            await self._save(error=error.detail[:TEXT_CHARS_MAX])
            raise

    async def _update(self) -> None:
        source, every = await self._source()
        if self._progress.source_id != source.id:  # it is new, truncated or restored
            self._progress = Progress(self._rule.created_ms, source.id, recovery=self._rule.recovery)
        await self._plan(source, every)
        while pending := self._progress.pending:
            start, end = _first_step(pending, every)
            await self._recompute(start, end)
            await self._save(pending=covering([(max(first, end), last) for first, last in pending if last > end]))
        problem = rules.retention_problem(source, self._rule, every)
        await self._save(complete_ms=self._began_ms, error=problem)
        if problem:
            raise JobFailedError(problem)

    async def _source(self) -> tuple[Collection, Step]:
        namespace, into = self._target.namespace, self._target.name
        try:  # a rename or a restore can break a rule too
            every = window_size_of(self._request, into)
            rules.sources_of(self._catalog, namespace, into, self._rule)
        except ThemisServerError as error:
            is_missing = error.code == ErrorCode.COLLECTION_NOT_FOUND
            remedy = "create it again, or drop the rule" if is_missing else "drop the rule, and create another"
            raise JobFailedError(f"{error.detail}; {remedy}") from None
        name = QualifiedName(namespace, self._rule.source)
        return (await self._services.gateway.resolver.resolve(self._context, name, Action.READ)).collection, every

    async def _plan(self, source: Collection, every: Step) -> None:
        """Add the windows with new points to the pending ones."""
        old = self._progress
        changed, positions = await changed_times(
            self._services.shards, source, old.positions, self._execution.checkpoint
        )
        due, doubtful = (old.doubtful, ()) if self._began_ms >= old.doubtful_until_ms else ((), old.doubtful)
        until_ms = old.doubtful_until_ms
        if old.pending:
            doubtful = covering([*doubtful, _first_step(old.pending, every)])
            until_ms = self._services.clock.unix_ms() + DOUBT_MS
        kept_from = self._services.writer.retained_from(self._target)
        windows = [
            (window_start(every, max(start, kept_from)), window_end(every, end - 1))
            for start, end in changed
            if end > kept_from
        ]
        pending = covering([*old.pending, *due, *windows])
        planned = replace(old, positions=positions, pending=pending, doubtful=doubtful, doubtful_until_ms=until_ms)
        self._progress = planned
        if pending:
            await self._save()

    async def _recompute(self, start: int, end: int) -> None:
        services, target, execution = self._services, self._target, self._execution
        request = dataclasses.replace(self._request, start=start, end=end)
        async for portion in services.downsampler.portions(self._context, request, target.name):
            await self._require_current()
            context = replace(services.gateway.context(principal=SYSTEM), bindings=self._bindings)
            with suppress(BeyondRetention):  # the target would delete those windows anyway
                await services.writer.append(context, target.namespace, target.name, portion.series)
            await execution.checkpoint(execution.job.done + portion.points)
        await execution.checkpoint()

    async def _require_current(self) -> None:
        """End the attempt if another node has taken over, or if the rule has changed."""
        stored = await self._services.store.get(progress_key(self._target))
        target = self._catalog.by_id.get(self._target.id)
        is_own = stored is not None and stored.revision == self._revision
        if not is_own or target is None or target.record.downsampling != self._rule:
            raise JobInterruptedError

    async def _save(self, **changes: Any) -> None:
        key, progress = progress_key(self._target), replace(self._progress, began_ms=self._began_ms, **changes)
        put = Put(key, msgspec.json.encode(progress))
        if (revision := await self._services.store.transaction({key: self._revision}, [put])) is None:
            raise JobInterruptedError
        self._progress, self._revision = progress, revision


def _first_step(pending: Ranges, every: Step) -> tuple[int, int]:
    start, end = pending[0]
    return start, end if end - start <= STEP_NS else min(end, window_end(every, start + STEP_NS - 1))
