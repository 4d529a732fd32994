"""An index build as a job. It fills the claims and copies, and waits for the shards' entries or the nodes' files.

The job of a legacy index builds its successor.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Iterator, Mapping, Sequence
from itertools import islice
from typing import Final, Protocol

from themis_server.clock import Clock
from themis_server.derived.search_indexes import BuildStatus
from themis_server.errors import ThemisServerError, not_ready
from themis_server.gateway import features
from themis_server.gateway.facade import Gateway
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.jobs.execution import Execution
from themis_server.jobs.ownership import Affinity
from themis_server.jobs.record import Job, JobAction, job_conflict, job_id
from themis_server.jobs.resumer import JobCanceledError, JobFailedError, Resumer
from themis_server.maintenance.new_indexes import NewIndexes
from themis_server.maintenance.routed_indexes import builder
from themis_server.maintenance.routed_indexes.targets import handle_of
from themis_server.maintenance.vector_check import check_vectors
from themis_server.metadata.catalog import running_jobs
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Collection
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.ddl import indexes, key_index
from themis_server.metadata.ddl.foreign_key_changes import check_index_drop
from themis_server.shard.background.index_build import IndexBuilder

_PARALLEL_MAX: Final = 4
"""A step mostly waits for round trips and commits, which concurrent steps share."""
_UPGRADES_MAX: Final = 8
"""So many legacy indexes are upgraded at a time. Each takes twice its space and its writes meanwhile."""
_MEASURE_EVERY_S: Final = 1.0
_IS_FIRST: Final = "is_first"


class SearchBuilds(Protocol):
    """The builds of vector and full-text indexes (`coordinator.endpoints.search_index_status`)."""

    def unfinished(self) -> list[tuple[int, int]]:
        """Return the collection id and the number of each index that this node is building."""
        ...

    def is_built_here(self, collection: int, index: IndexRecord) -> bool:
        """Whether this node has the files of an index, or needs none."""
        ...

    def obey(self, is_paused: Callable[[int, int], bool]) -> None:
        """Have this node's builds ask whether they are paused."""
        ...

    async def of(self, collection: int, records: Sequence[IndexRecord]) -> dict[int, BuildStatus]:
        """Return, by index number, the status on the slowest node."""
        ...


class IndexBuildResumer(Resumer):
    """`remove_dropped` removes the data of collection ids that the catalog has dropped. Event loop only."""

    kind = "index_build"
    affinity = Affinity.CONTROLLER
    paced_as = "index_build"
    restarts_after_pause = True

    def __init__(
        self,
        gateway: Gateway,
        local: IndexBuilder,
        searches: SearchBuilds,
        remove_dropped: Callable[[Sequence[int]], Awaitable[None]],
        clock: Clock,
    ) -> None:
        self._catalog = catalog = gateway.catalog_sync.catalog
        self._scanner = gateway.scanner
        self._registry = gateway.jobs
        self._local = local
        self._searches = searches
        self._remove_dropped = remove_dropped
        self._now_s = clock.monotonic_s
        self._gateway = gateway
        self._stepping, self._polling = asyncio.Semaphore(_PARALLEL_MAX), asyncio.Semaphore(_PARALLEL_MAX)
        self._catalog_lock = asyncio.Lock()
        self._unbuilt: dict[int, list[Job]] = {}
        """By collection, the jobs for unfinished claims, copies and checks, and the successors of an implicit index."""
        self._legacy: dict[int, Job] = {}
        """By collection, the job for the next index to upgrade."""
        self._new = NewIndexes(catalog, self._is_built_here, clock)
        self._changed = set(catalog.by_id)
        self._checks_days = False
        """Whether all nodes know `Index.checks_days`, as of the last discovery."""
        catalog.subscribers.append(self._changed)
        local.is_paused = self.is_paused
        searches.obey(self.is_paused)

    def is_paused(self, collection_id: int, number: int) -> bool:
        """Whether the build of an index is paused, or the schema change that stages it."""
        successor = indexes.record_of(self._catalog, collection_id).successor
        if successor is not None and successor.number == number:
            number = successor.predecessor
        if (change := self._catalog.schema_changes.building.get(collection_id)) and not self._index(
            collection_id, number
        ):
            return self._registry.is_paused(change)
        return self._registry.is_paused(job_id(self.kind, collection_id, number))

    def discover(self) -> Iterator[Job]:
        """Yield the builds that the catalog has as unfinished, and those that run on this node."""
        self._new.refresh()
        if not self._checks_days and self._can_check_days():
            self._checks_days = True
            self._changed.update(self._catalog.indexes)
        while self._changed:
            self._unbuilt.pop(collection_id := self._changed.pop(), None)
            collection = self._catalog.by_id.get(collection_id)
            if collection is not None and (legacy := self._next_to_upgrade(collection)) is not None:
                self._legacy[collection_id] = self._job(collection, legacy)
            else:
                self._legacy.pop(collection_id, None)
            if collection is not None:
                self._new.observe(collection)
                routed = [index for index in (*collection.unique, *collection.global_indexes) if not index.is_staged]
                unbuilt = [index for index in routed if not index.is_built]
                if unbuilt := [*unbuilt, *self._successors(collection), *_unchecked(collection)]:
                    self._unbuilt[collection_id] = [self._job(collection, index) for index in unbuilt]
        for jobs in self._unbuilt.values():
            yield from jobs
        if self._legacy:
            yield from islice(self._legacy.values(), _UPGRADES_MAX)
        for collection_id, number in (*self._local.unfinished(), *self._searches.unfinished()):
            if (found := self._index(collection_id, number)) is not None and not _has_failed(found[1]):
                yield self._job(*found)

    async def resume(self, execution: Execution) -> None:
        """Take steps until the index is ready."""
        if self._find(execution.job) is None:
            await self._catalog.confirm_all()
        measured_s = self._now_s()
        builds: dict[int, builder.RoutedIndexBuild] = {}
        while (found := self._find(execution.job)) is not None:
            collection, index = found
            if (failure := index.failure or (index.violation if index.is_built else None)) is not None:
                raise JobFailedError(failure.detail)
            if index in _unchecked(collection):
                checked = await check_vectors(self._gateway, collection, index, execution)
                async with self._catalog_lock:
                    await indexes.advance(self._catalog, collection, index, checked)
                continue
            if index == self._next_to_upgrade(collection):
                if (successor := await self._successor(collection, index)) is None:
                    continue
                index = successor
            if index.is_built:
                async with self._polling:
                    if await self._measure(execution, collection, index) == 1:
                        if index.is_staged:
                            await self._finish_upgrade(collection, index)
                            continue
                        await self._drop_implicit(collection, index)
                        return
                    await execution.sleep(_MEASURE_EVERY_S)
                continue
            async with self._stepping:
                await execution.sleep(0)  # the wait for its turn was no work, and it may have been paused
                for hidden_id in index.hidden_ids:
                    if hidden_id not in builds:
                        builds[hidden_id] = builder.RoutedIndexBuild(
                            self._gateway, collection.id, hidden_id, self._catalog_lock, execution.checkpoint
                        )
                    if dropped := await builds[hidden_id].step():
                        await self._remove_dropped(dropped)
                if self._now_s() >= measured_s + _MEASURE_EVERY_S and self._find(execution.job) == found:
                    await self._measure(execution, collection, index)
                    measured_s = self._now_s()
                await execution.checkpoint()
        raise JobCanceledError("the index was dropped, or its collection was dropped, truncated or converted")

    def _next_to_upgrade(self, collection: Collection) -> IndexRecord | None:
        if collection.record.staged_for:
            return None
        record = indexes.record_of(self._catalog, collection.id)
        return indexes.next_to_upgrade(record, checks_days=self._can_check_days())

    def _can_check_days(self) -> bool:
        return features.is_enabled(features.Feature.CHECKED_DAYS, self._gateway.routing.topology.current)

    async def _successor(self, collection: Collection, legacy: IndexRecord) -> IndexRecord | None:
        """Return the index that is being built in place of a legacy one; None if the catalog has to be read again."""
        successor = indexes.record_of(self._catalog, collection.id).successor
        if successor is None or successor.predecessor != legacy.number:
            async with self._catalog_lock:
                await indexes.begin_upgrade(self._catalog, collection, legacy, checks_days=self._can_check_days())
            return None
        if successor.failure is not None:
            await self._finish_upgrade(collection, successor)
            raise JobFailedError(
                f"{legacy.name} stays in force in the format of an earlier release: {successor.failure.detail}"
            )
        return successor

    async def _finish_upgrade(self, collection: Collection, successor: IndexRecord) -> None:
        async with self._catalog_lock:
            await self._remove_dropped(await indexes.finish_upgrade(self._catalog, collection, successor))

    def _successors(self, collection: Collection) -> list[IndexRecord]:
        if collection.record.staged_for:  # a restore or a conversion expects the indexes that it has created
            return []
        return key_index.successors(indexes.record_of(self._catalog, collection.id))

    async def _drop_implicit(self, collection: Collection, ready: IndexRecord) -> None:
        """Drop the index of the primary key if a ready one serves the same queries."""
        implicit = key_index.implicit_index(indexes.record_of(self._catalog, collection.id))
        if implicit is not None and ready in self._successors(collection):
            await indexes.drop(self._catalog, collection, implicit.name, NO_EXTRAS)

    def can_pause(self, job: Job) -> bool:
        """Whether it is a build of its own. Writers wait for one after a recovery, or within a conversion."""
        found = self._find(job)
        return found is not None and not (_is_part_of_other_work(*found) or found[1].failure)

    def blocks_writes(self, job: Job) -> bool:
        """Whether a foreign key needs the index: no parent can be deleted until it is built."""
        found = self._find(job)
        if found is not None and found[0].successor and found[1] == self._next_to_upgrade(found[0]):
            return False
        keys = self._catalog.foreign_keys.by_child.get(job.collection_id, ())
        return any([key.index == job.payload["index"] for key in keys])

    def can_cancel(self, job: Job) -> bool:
        """Whether it is the build that the creation of its index began."""
        return (found := self._find(job)) is None or (
            not (_is_part_of_other_work(*found) or found[1].is_implicit) and bool(job.payload.get(_IS_FIRST))
        )

    async def steer(self, job: Job, action: JobAction) -> None:
        """Cancel a build by dropping its index."""
        if action != "cancel" or (found := self._find(job)) is None:
            return
        collection, index = found
        if _is_part_of_other_work(collection, index):
            raise job_conflict(f"the job {job.id} is part of a restore, a conversion or a recovery; wait for it")
        if index.is_implicit:
            raise job_conflict(
                f"cannot cancel the job {job.id}: its index serves the primary key; "
                "pause the job, or set the schema with primary_key_index false"
            )
        if not self.can_cancel(job):
            raise job_conflict(
                f"cannot cancel the job {job.id}: it rebuilds the existing index {index.name}; "
                "pause the job, or drop the index"
            )
        if await self._is_ready(collection, index):
            raise job_conflict(f"it is too late to cancel the job {job.id}; drop the index {index.name} instead")
        if (found := self._find(job)) is None:
            return
        try:
            running_jobs.require_allowed(self._catalog, "alter", [collection])
            unused = check_index_drop(self._catalog, *found)
        except ThemisServerError as error:
            raise job_conflict(error.detail) from error
        await self._remove_dropped(await indexes.drop(self._catalog, found[0], index.name, unused))

    async def progress(self, handle: CollectionHandle, index: IndexRecord, entries: float) -> float:
        """Return the built fraction of an index, given that of its local entries: 1 only if it is ready."""
        return min(entries, await builder.progress(self._gateway, handle.collection, index))

    def _is_built_here(self, collection_id: int, index: IndexRecord) -> bool:
        if index.is_search:
            return index.is_checked and self._searches.is_built_here(collection_id, index)
        return index.is_built and self._local.is_built_here(collection_id, index.number)

    async def _is_ready(self, collection: Collection, index: IndexRecord) -> bool:
        if index.is_search:
            return index.is_checked and (await self._searches.of(collection.id, [index]))[index.number].progress == 1
        return index.is_built and (await self._scanner.index_progress(handle_of(collection))).get(index.number) == 1

    async def _measure(self, execution: Execution, collection: Collection, index: IndexRecord) -> float:
        handle = handle_of(collection)
        entries: Mapping[int, float] = {}
        if index.is_search:
            fraction, problem = (await self._searches.of(collection.id, [index]))[index.number]
            if problem:  # that node keeps trying
                raise not_ready(f"cannot build the index: {problem}")
        else:
            entries = await self._scanner.index_progress(handle)
            fraction = await self.progress(handle, index, entries[index.number])
        # Counted once, or the writes of clients would pass for progress.
        total = execution.job.total or sum((await self._scanner.count(handle))[0].values())
        execution.report(int(fraction * total), total, "building" if fraction else "waiting for the shards")
        if not fraction and any([0 < other < 1 for other in entries.values()]):  # a shard builds one index at a time
            await execution.await_other_jobs(0)
        return fraction

    def _job(self, collection: Collection, index: IndexRecord) -> Job:
        return Job(
            job_id(self.kind, collection.id, index.number),
            self.kind,
            index.name,
            collection.namespace,
            collection.name,
            collection.id,
            unit="documents",
            payload={"index": index.number, _IS_FIRST: int(self._new.is_first_build(collection.id, index.number))},
        )

    def _find(self, job: Job) -> tuple[Collection, IndexRecord] | None:
        return self._index(job.collection_id, int(job.payload["index"]))

    def _index(self, collection_id: int, number: int) -> tuple[Collection, IndexRecord] | None:
        if (collection := self._catalog.by_id.get(collection_id)) is None:
            return None
        defined = indexes.indexes_of(self._catalog, collection)
        return next(((collection, index) for index in defined if number in (index.number, index.predecessor)), None)


def _unchecked(collection: Collection) -> list[IndexRecord]:
    if collection.record.staged_for:  # it may still be loading
        return []
    return [index for index in collection.search_indexes if not index.is_checked]


def _has_failed(index: IndexRecord) -> bool:
    return index.failure is not None or (index.is_search and index.violation is not None)


def _is_part_of_other_work(collection: Collection, index: IndexRecord) -> bool:
    """Whether a restore, a conversion or a recovery builds an index."""
    return bool(collection.record.staged_for or index.recovery)
