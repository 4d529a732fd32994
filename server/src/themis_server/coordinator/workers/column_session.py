"""The node's side of one query's use of column files."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from typing import Any

from themis_server.derived.registry import DerivedFileRegistry, ShardInstalls, WatchMarks
from themis_server.worker.protocol.column_messages import (
    DerivedFileInfo,
    FindColumns,
    FindTableFile,
    ReportColumnsBuilt,
    ReportScan,
    WatchCollections,
)


class ColumnSession:
    """Serves a worker's requests about column files, and tracks its build. Event loop only."""

    def __init__(
        self,
        registry: DerivedFileRegistry,
        shards: Callable[[], ShardInstalls],
        *,
        may_build: bool,
        is_fragment: bool = False,
    ) -> None:
        """`shards` are those of the snapshot. `may_build`: whether a build may cost more than a scan."""
        self._registry = registry
        self._shards = shards
        self._may_build = may_build or is_fragment
        self._is_fragment = is_fragment
        self.marks: WatchMarks = {}
        """The positions of the write watches before the snapshot was opened."""
        self.wants_build = False
        """Whether it repeated a scan for which there is no file yet."""
        self.gave_up = False
        """Whether an eager build turned out to cost more than a scan."""
        self._unwatched: list[tuple[int, tuple[str, ...]]] = []
        self._searches: list[ReportScan] = []
        self._build: DerivedFileInfo | None = None
        self._kill_worker: Callable[[], None] | None = None
        self._is_waiting = False
        self._has_snapshot = False
        self._is_closed = False

    @property
    def is_building(self) -> bool:
        """Whether the query builds a file, or waits for one."""
        return self._build is not None or self._is_waiting

    async def watch(self, request: WatchCollections) -> None:
        """Note which collections to watch. If the snapshot is open already, only later queries gain from that."""
        names = request.table_names or [()] * len(request.collections)
        self._unwatched = list(zip(request.collections, names, strict=True))
        if self._has_snapshot:
            await self._start_watches()

    async def prepare_snapshot(self) -> None:
        """Take the marks. Call it once the shards are known, and before the snapshot's sequence number is."""
        await self._start_watches()
        self.marks, self._has_snapshot = self._registry.marks(), True

    async def _start_watches(self) -> None:
        while self._searches:
            search = self._searches.pop()
            self._registry.record_search(search.collection, search.names, self._shards(), is_fragment=self._is_fragment)
        while self._unwatched:
            collection, names = self._unwatched.pop()
            await self._registry.watch_if_large(collection, self._shards(), names)

    async def record_scan(self, request: ReportScan) -> None:
        """Record a long scan, or a search."""
        if not request.is_search:
            self._registry.record_scan(request.collection, request.names, self._shards())
            return
        self._searches.append(request)
        if self._has_snapshot:
            await self._start_watches()

    async def find(self, request: FindColumns) -> DerivedFileInfo | None:
        """Return a file to read or to build; None: scan the collection."""
        registry, shards = self._registry, self._shards()
        await registry.wait_for_recovery(request.collection, shards)
        if request.reads_all:
            self._is_waiting = True
            await registry.wait_for_build(request.collection, request.names, shards)
            self._is_waiting = False
        if self._is_closed:
            return None
        is_eager = request.reads_all and not request.is_search
        found = registry.find(request.collection, request.names, shards, self.marks, is_eager=is_eager)
        if found is not None and found.build_attributes:
            is_quick = request.is_search and (request.reads_all or registry.is_small(request.collection, shards))
            if not (found.base_path or found.is_eager or is_quick or self._may_build):
                registry.postpone_build(found.path)
                self.wants_build = True
                return None
            self._build = found
        return found

    async def find_table(self, request: FindTableFile) -> DerivedFileInfo | None:
        """Return a table file to read or to build; None if there can be none for the worker's snapshot."""
        registry, shards = self._registry, self._shards()
        if request.shards != [shard for shard, _ in shards]:
            return None
        await registry.wait_for_recovery(request.collection, shards, request.names)
        self._is_waiting = True
        await registry.wait_for_build(request.collection, request.names, shards)
        self._is_waiting = False
        if self._is_closed:
            return None
        found = registry.find_table(
            request.collection, request.names, shards, self.marks, is_outdated=request.is_outdated
        )
        if found is not None and found.build_attributes:
            self._build = found
        return found

    async def finish_build(self, request: ReportColumnsBuilt) -> None:
        """Register the outcome of the worker's build."""
        self.gave_up |= self._build is not None and self._build.is_eager and not request.size
        self._build = None
        if self._kill_worker is not None:
            self._kill_worker()
        self._registry.finish_build(request.path, request.names, self.marks, request.rows, request.size)

    def detach_build(self, kill_worker: Callable[[], None], worker_exit: asyncio.Future[Any]) -> bool:
        """Let the worker finish its build after the query, and kill it then. False if it has none, or may not."""
        if self._build is None or not self._registry.detach_build(self._build.path):
            return False
        self._kill_worker = kill_worker
        worker_exit.add_done_callback(lambda _: self._abort_build())
        return True

    def close(self) -> None:
        """End with the query, and abort a build that is not detached."""
        self._is_closed = True
        if self._kill_worker is None:
            self._abort_build()

    def _abort_build(self) -> None:
        if self._build is not None:
            self._registry.abort_build(self._build.path)
            self._build = None
