"""The vector and full-text indexes of a node: which ones exist, and which one serves a search.

An index is *declared* by `create_index`, or *implicit*: created by the first search that needs it. Either covers all
shards of its collection of which the node has a replica, so it does not depend on who leads them.
"""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence, Set
from pathlib import Path
from typing import Any, Final, NamedTuple

from themis_server import __version__
from themis_server.derived import manifest
from themis_server.derived.recovery import FORMAT
from themis_server.derived.registry import ShardInstalls, WatchableReader
from themis_server.derived.search_index import IndexKey, IndexServices, Schedule, SearchIndex
from themis_server.derived.segment_jobs import JobRunner, LocalShards, ShardsUnreadableError
from themis_server.indexes.derived_files import DerivedFiles
from themis_server.indexes.formats import IndexKind
from themis_server.storage.pages import KeyReader
from themis_server.storage.placement import slot_of
from themis_server.worker.protocol.messages import FindSearchIndex, IndexState
from themis_server.worker.search.segment_reader import CurrentParts

IMPLICIT_MAX: Final = 64
"""For each kind; one more deletes the least recently used."""
IMPLICIT_COLOCATED_MAX: Final = 1024
"""A separate limit for colocated collections, because a node serves many tenants."""
_NAMES_MAX: Final = 32
"""An implicit index grows to at most this many fields."""
_IDLE_S: Final = 3600.0
"""The size limit deletes only implicit indexes that have been idle this long, so none is built again and again."""

IndexMarks = Mapping[SearchIndex, int]
"""The log position of each index before a query took its snapshot."""


class KindSettings(NamedTuple):
    """The settings for one kind of index."""

    bytes_max: int
    """The size above which idle implicit indexes are deleted; 0 disables the kind."""
    made_by: str = ""
    """Identifies other software that determines the contents of a file."""
    combines_fields: bool = False
    """Whether one implicit index takes all the fields that are searched in a collection."""


class BuildStatus(NamedTuple):
    """How far a node has built a declared index."""

    progress: float
    error: str = ""


class SearchIndexes:
    """Creates, finds and deletes search indexes. Event loop only."""

    def __init__(
        self,
        state: WatchableReader,
        local: LocalShards,
        jobs: JobRunner,
        files: DerivedFiles,
        data: Path,
        kinds: Mapping[IndexKind, KindSettings],
        declared: Callable[[], Set[IndexKey]],
        schedule: Schedule | None = None,
    ) -> None:
        """Start recovering the indexes of an earlier run.

        Args:
            state: the node's storage.
            local: its replicas.
            jobs: writes segments.
            files: reads them, and writes manifests.
            data: the data directory, in which each kind has a directory.
            kinds: the settings of each kind.
            declared: returns the indexes in the catalog.
            schedule: when indexes are flushed and checkpointed.
        """
        self._local = local
        self._kinds = kinds
        self._declared = declared
        self._schedule = schedule or Schedule()
        self._services = {
            kind: IndexServices(
                state, local, jobs, files, data / kind, f"{FORMAT} {__version__} {one.made_by}", self._schedule
            )
            for kind, one in kinds.items()
        }
        self._indexes: dict[IndexKey, SearchIndex] = {}
        self._by_collection: dict[int, list[SearchIndex]] = {}
        self._removals: set[asyncio.Task[None]] = set()
        self._is_closing = False
        self.is_paused: Callable[[IndexKey], bool] = lambda _: False
        """A paused build is discarded, so that it holds no worker, and searches scan instead of waiting for it."""
        for kind, services in self._services.items():
            for path, saved in manifest.scan_indexes(files, services.folder, services.form).items():
                key, shards = IndexKey(kind, saved.collection, saved.names), local.generations(saved.collection)
                has_same_shards = {position.shard for position in saved.positions} == shards.keys()
                if has_same_shards and kinds[kind].bytes_max and key not in self._indexes:
                    self._add(SearchIndex(key, shards, services, (path, saved)))
                else:
                    manifest.remove_index(path)
        self._task = asyncio.create_task(self._run(), name="search-indexes")

    async def close(self) -> None:
        """Stop all jobs, and write the last checkpoints."""
        self._is_closing = True
        self._task.cancel()
        indexes, self._indexes = self._indexes.values(), {}
        self._by_collection.clear()
        await asyncio.gather(*[index.close(keep_files=True) for index in indexes], *self._removals)

    # Searches

    async def watch(self, kind: IndexKind, collection: int, names: Sequence[str]) -> None:
        """Make sure that an index with these fields exists, and that later `marks` include it."""
        if (index := self._find_or_create(kind, collection, names)) is not None:
            await index.mark()

    def marks(self) -> IndexMarks:
        """Return the log position of every index. A query calls this before it takes its snapshot."""
        return {index: mark for index in self._indexes.values() if (mark := index.watch.mark()) is not None}

    async def find(self, request: FindSearchIndex, shards: ShardInstalls, marks: IndexMarks) -> IndexState | None:
        """Return an index for a query's snapshot of `shards`, waiting for its build; None: scan the collection."""
        index = (self._find_or_create if request.may_build else self._find)(
            request.kind, request.collection, request.names
        )
        if index is None or index not in marks or not index.shards.items() >= set(shards):
            return None
        if not request.may_build and not (index.segments and index.is_intact()):
            return None
        await index.wait_until_usable(marks[index])
        return index.state(marks[index], request.cursors)

    def read_now(
        self, kind: IndexKind, collection: int, names: Sequence[str], shards: ShardInstalls, view: KeyReader
    ) -> CurrentParts[Any] | None:
        """Return an index for a search on the event loop; None if a worker must search. Raises `OSError`."""
        index = self._find(kind, collection, names)
        if index is None or not index.shards.items() >= set(shards):
            return None
        return index.read_now(frozenset([shard for shard, _ in shards]), view)

    def _find(self, kind: IndexKind, collection: int, names: Sequence[str]) -> SearchIndex | None:
        found = [index for index in self._of(kind, collection) if set(index.key.names).issuperset(names)]
        return max(found, key=lambda index: (bool(index.segments), index.is_declared), default=None)

    def _of(self, kind: IndexKind, collection: int) -> list[SearchIndex]:
        return [index for index in self._by_collection.get(collection, ()) if index.key.kind == kind]

    def _find_or_create(self, kind: IndexKind, collection: int, names: Sequence[str]) -> SearchIndex | None:
        self._remove_broken(self._of(kind, collection))
        if (index := self._find(kind, collection, names)) is not None:
            return index
        self._create_declared()
        if (index := self._find(kind, collection, names)) is not None:
            return index
        wanted = set(names)
        if self._kinds[kind].combines_fields:
            combined = wanted.union(*[one.key.names for one in self._of(kind, collection) if not one.is_declared])
            wanted = combined if len(combined) <= _NAMES_MAX else wanted
        index = self._create(IndexKey(kind, collection, tuple(sorted(wanted))))
        self._evict(kind)
        return index

    # Declared indexes

    def status(self, key: IndexKey) -> BuildStatus:
        """Return how far a declared index is built here."""
        if not self._kinds[key.kind].bytes_max:
            return BuildStatus(0.0, f"query.{key.kind}_bytes_max is 0, which disables such indexes")
        self._reconcile()
        index = self._indexes.get(key)
        if index is None:
            return BuildStatus(0.0 if self._local.generations(key.collection) else 1.0)
        has_failed = not (index.segments or index.error is None or isinstance(index.error, ShardsUnreadableError))
        return BuildStatus(index.progress(), str(index.error) if has_failed else "")

    def is_built(self, key: IndexKey) -> bool:
        """Whether this node has the files of an index, or needs none."""
        index = self._indexes.get(key)
        return not self._local.generations(key.collection) if index is None else bool(index.segments)

    def unfinished(self) -> list[IndexKey]:
        """Return the declared indexes that are being built here."""
        return [key for key, index in self._indexes.items() if index.is_declared and index.is_building]

    def _create_declared(self) -> None:
        declared = self._declared()
        for key in [key for key, index in self._indexes.items() if index.is_declared and key not in declared]:
            self._remove(key)
        for key in declared:
            if (index := self._indexes.get(key) or self._create(key)) is not None:
                index.is_declared = True

    # Housekeeping

    async def _run(self) -> None:
        while True:
            await asyncio.sleep(self._schedule.poll_s)
            self._reconcile()

    def _reconcile(self) -> None:
        self._remove_broken(list(self._indexes.values()))
        for key in filter(self.is_paused, self.unfinished()):
            self._remove(key)
        self._create_declared()
        for kind in self._kinds:
            self._evict(kind)

    def _remove_broken(self, indexes: Iterable[SearchIndex]) -> None:
        for index in indexes:
            if not index.is_intact():
                self._remove(index.key)

    def _evict(self, kind: IndexKind) -> None:
        """Delete the implicit indexes that another one has replaced, or that exceed a limit."""
        indexes = sorted([one for key, one in self._indexes.items() if key.kind == kind], key=lambda one: one.used_s)
        size = sum([file.size for index in indexes for file in index.segments])
        implicit = [index for index in indexes if not index.is_declared]
        counts = Counter([slot_of(index.key.collection) is None for index in implicit])
        idle_since_s = asyncio.get_running_loop().time() - _IDLE_S
        for index in implicit:
            is_hashed = slot_of(index.key.collection) is None
            is_surplus = counts[is_hashed] > (IMPLICIT_MAX if is_hashed else IMPLICIT_COLOCATED_MAX)
            is_idle = index.used_s < idle_since_s and index is not indexes[-1]
            is_replaced = self._kinds[kind].combines_fields and any(
                other.segments and set(other.key.names) > set(index.key.names)
                for other in self._of(kind, index.key.collection)
            )
            if is_replaced or is_surplus or (is_idle and size > self._kinds[kind].bytes_max):
                size -= sum([file.size for file in index.segments])
                counts[is_hashed] -= 1
                self._remove(index.key)

    def _create(self, key: IndexKey) -> SearchIndex | None:
        shards = self._local.generations(key.collection)
        if self._is_closing or not self._kinds[key.kind].bytes_max or not shards or self.is_paused(key):
            return None
        return self._add(SearchIndex(key, shards, self._services[key.kind]))

    def _add(self, index: SearchIndex) -> SearchIndex:
        self._indexes[index.key] = index
        self._by_collection.setdefault(index.key.collection, []).append(index)
        return index

    def _remove(self, key: IndexKey) -> None:
        index = self._indexes.pop(key)
        if others := [one for one in self._by_collection.pop(key.collection) if one is not index]:
            self._by_collection[key.collection] = others
        task = asyncio.create_task(index.close(keep_files=False), name="search-index-removal")
        self._removals.add(task)
        task.add_done_callback(self._removals.discard)
