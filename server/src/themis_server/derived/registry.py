"""Tracks a node's column files, and the keys written since each was built.

    a long scan of some attributes    is recorded, and writes to the collection are tracked from then on
    the next such scan                the worker builds a file and reads from it
    later scans                       a worker reads the file, and the changed keys from storage

`recovery` adds the files of an earlier run.
"""

from __future__ import annotations

import asyncio
import secrets
from collections.abc import Iterable, Mapping, Set
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final, NamedTuple, Protocol

from themis_server.derived import manifest
from themis_server.indexes.derived_files import DerivedFiles
from themis_server.lru import LruCache
from themis_server.observability.log import get_logger
from themis_server.storage import keys
from themis_server.storage.engine import Reader
from themis_server.storage.watch import WriteWatch
from themis_server.worker.messages import NOT_WRITTEN, DerivedFileInfo

_NAMES_MAX: Final = 32
_COLLECTIONS_MAX: Final = 64
_CHANGED_SHARE: Final = 100
"""A file is rebuilt when more than one in this many rows has changed."""
_CHANGED_MIN: Final = 1000
_log = get_logger(__name__).limited()

ShardInstalls = tuple[tuple[int, int], ...]
"""Shard numbers, each with how often its state was replaced."""
FileKey = tuple[int, tuple[int, ...]]
"""The collection, and the shards that a query reads: all, or those that one node leads."""
WatchMarks = Mapping[FileKey, tuple[WriteWatch, int]]
"""The watch of each file, and its position when a query took its snapshot."""


class WatchableEngine(Protocol):
    """A storage engine that reports writes (`storage.rocks.RocksEngine`)."""

    def watch(self, watch: WriteWatch) -> None:
        """Report every later write to a watch."""
        ...

    def unwatch(self, watch: WriteWatch) -> None:
        """Stop reporting to a watch."""
        ...


class WatchableReader(WatchableEngine, Reader, Protocol):
    """The node's storage."""


class DerivedFile(NamedTuple):
    """A completely built file."""

    path: Path
    collection: int
    shards: ShardInstalls
    names: tuple[str, ...]
    rows: int
    size: int


@dataclass
class _Entry:
    """The state of one `FileKey`."""

    shards: ShardInstalls
    watch: WriteWatch
    requested: LruCache[str, None] = field(default_factory=lambda: LruCache(_NAMES_MAX))
    """The attributes that queries have requested, most recent last."""
    path: Path | None = None
    """The file. It has `attributes`, and every write before `mark` except `recovered_keys`."""
    attributes: frozenset[str] = frozenset()
    mark: int = 0
    recovered_keys: Set[bytes] = frozenset()
    """Keys written after the file was built and before the watch started."""
    recovery: asyncio.Event | None = None
    """Present while a file of an earlier run is being verified and must not be used."""
    rows: int = 0
    size: int = 0
    building: Path | None = None
    """The file that a worker is building."""
    is_unsuitable: bool = False
    """Whether a build found that a file would not help."""

    def changed_keys(self) -> set[bytes]:
        """Return the keys written since the file was built."""
        found = self.watch.since(self.mark)
        found.update(self.recovered_keys)
        return found


class DerivedFileRegistry:
    """Decides which file a query reads or builds, and evicts the least recently used. Event loop only."""

    def __init__(self, state: WatchableEngine, derived_files: DerivedFiles, folder: Path, bytes_max: int) -> None:
        """`bytes_max` limits the total size of the files."""
        self._state = state
        self.derived_files = derived_files
        self.folder = folder
        self._bytes_max = bytes_max
        self._entries = LruCache[FileKey, _Entry](_COLLECTIONS_MAX, on_evict=lambda _, entry: self._release(entry))
        self._is_closing = False
        self.updated = asyncio.Event()
        """Set when a file has been built, and at shutdown."""

    def marks(self) -> WatchMarks:
        """Return the current position of every watch. A query calls this before it takes its snapshot."""
        watches = {key: entry.watch for key, entry in self._entries.items()}
        return {key: (watch, mark) for key, watch in watches.items() if (mark := watch.mark()) is not None}

    def record_scan(self, collection: int, names: Iterable[str], shards: ShardInstalls) -> None:
        """Record a long scan of some attributes."""
        if not self._bytes_max:
            return
        key = self._key(collection, shards)
        self._request(self._get_valid(key, shards) or self._add(key, shards), names)

    async def wait_for_recovery(self, collection: int, shards: ShardInstalls) -> None:
        """Wait until a file of an earlier run is verified or discarded, which is faster than a rebuild."""
        entry = self._entries.peek(self._key(collection, shards))
        if entry is not None and entry.recovery is not None:
            await entry.recovery.wait()

    def find(
        self, collection: int, names: Iterable[str], shards: ShardInstalls, marks: WatchMarks
    ) -> DerivedFileInfo | None:
        """Return a file with the keys written since, or a file to build; None: scan the collection.

        Args:
            collection: the id of the collection.
            names: the attributes.
            shards: the shards that the query reads.
            marks: the result of `marks` before the query's snapshot.
        """
        key = self._key(collection, shards)
        entry = self._get_valid(key, shards)
        watch, mark = marks.get(key, (None, 0))
        if entry is None or entry.is_unsuitable or entry.recovery is not None or watch is not entry.watch:
            return None
        was_requested = all([name in entry.requested for name in names])
        self._request(entry, names)
        self._entries.get(key)  # marks it as recently used
        changed = entry.changed_keys()
        is_stale = len(changed) > max(entry.rows // _CHANGED_SHARE, _CHANGED_MIN)
        if (
            entry.path is not None
            and entry.attributes.issuperset(names)
            and (not is_stale or entry.building is not None)
        ):
            return DerivedFileInfo(str(entry.path), changed=list(changed))
        if (
            entry.building is not None or not was_requested or mark < entry.mark
        ):  # the watch has dropped the keys before its mark
            return None
        try:
            self.folder.mkdir(parents=True, exist_ok=True)
        except OSError as error:  # as on a full disk: the collection is scanned
            _log.warning("query.files.unavailable", why=str(error))
            return None
        entry.building = self.folder / f"{collection}-{secrets.token_hex(8)}"
        attributes = tuple(entry.requested)
        if entry.path is None or not entry.attributes.issuperset(attributes):
            return DerivedFileInfo(str(entry.building), build_attributes=attributes)
        return DerivedFileInfo(str(entry.building), list(changed), attributes, str(entry.path))

    def finish_build(self, path: str, names: Iterable[str], marks: WatchMarks, rows: int, size: int) -> None:
        """Register a file built from a query's snapshot; size 0 means that a file would not help."""
        key, entry = self._find_build(path)
        if entry is None:
            Path(path).unlink(missing_ok=True)
            return
        if size == NOT_WRITTEN:  # frees the space of the partial file; a later query tries again
            self._remove(key)
            return
        if not size:
            self._state.unwatch(entry.watch)
            entry.is_unsuitable, entry.building = True, None
            return
        if entry.path is not None:
            manifest.remove(entry.path)
        entry.path, entry.building, entry.recovered_keys = entry.building, None, frozenset()
        entry.attributes, entry.mark, entry.rows, entry.size = frozenset(names), marks[key][1], rows, size
        entry.watch.trim(entry.mark)
        self._enforce_size_limit()
        self.updated.set()

    def postpone_build(self, path: str) -> None:
        """Cancel a build that has not started; a later query may do it."""
        _, entry = self._find_build(path)
        if entry is not None:
            entry.building = None

    def abort_build(self, path: str) -> None:
        """Clean up after a query that ended during a build."""
        key, entry = self._find_build(path)
        if entry is not None and not self._is_closing:  # at shutdown the old file stays for the next run
            self._remove(key)

    # Recovery

    def begin_recovery(self, file: DerivedFile) -> WriteWatch:
        """Track writes for a file of an earlier run. Queries do not get it before `finish_recovery`."""
        key = self._key(file.collection, file.shards)
        if key in self._entries:
            self._remove(key)
        entry = self._add(key, file.shards)
        entry.path, entry.attributes, entry.rows, entry.size = file.path, frozenset(file.names), file.rows, file.size
        entry.recovery = asyncio.Event()
        self._request(entry, file.names)
        self._enforce_size_limit()
        return entry.watch

    def finish_recovery(self, path: Path, missed_keys: Set[bytes]) -> None:
        """Make a recovered file available; `missed_keys` were written before its watch started."""
        for entry in self._entries.values():
            if entry.path == path and entry.recovery is not None:
                entry.recovery.set()
                entry.recovered_keys, entry.recovery = missed_keys, None

    def abort_recovery(self, path: Path) -> None:
        """Drop a file that could not be recovered. The watch stays, so that a waiting query can build a new one."""
        self.finish_recovery(path, frozenset())
        for entry in self._entries.values():
            if entry.path == path:
                entry.path, entry.attributes, entry.rows, entry.size = None, frozenset(), 0, 0

    def has(self, path: Path) -> bool:
        """Whether a file is still registered."""
        return any(entry.path == path for entry in self._entries.values())

    def files(self) -> list[DerivedFile]:
        """Return the files in use, after deleting obsolete ones such as those of dropped collections."""
        for key, entry in list(self._entries.items()):
            self._get_valid(key, entry.shards)
        return [
            DerivedFile(entry.path, key[0], entry.shards, tuple(sorted(entry.attributes)), entry.rows, entry.size)
            for key, entry in self._entries.items()
            if entry.path is not None
        ]

    def changed_keys(self, path: Path) -> set[bytes] | None:
        """Return the keys written since a file was built; None if they are unknown."""
        for entry in self._entries.values():
            if entry.path == path and entry.recovery is None and not entry.is_unsuitable:
                found = entry.changed_keys()
                return None if entry.watch.is_lost else found
        return None

    def close(self) -> None:
        """Signal that the node is shutting down."""
        self._is_closing = True
        self.updated.set()

    def _add(self, key: FileKey, shards: ShardInstalls) -> _Entry:
        entry = _Entry(shards, WriteWatch([keys.entity_prefix(shard, key[0]) for shard, _ in shards]))
        self._state.watch(entry.watch)
        self._entries.put(key, entry)
        return entry

    def _enforce_size_limit(self) -> None:
        while self._entries and sum([entry.size for entry in self._entries.values()]) > self._bytes_max:
            self._remove(next(iter(self._entries)))

    def _find_build(self, path: str) -> tuple[FileKey, _Entry | None]:
        for key, entry in self._entries.items():
            if entry.building == Path(path):
                return key, entry
        return (0, ()), None

    def _get_valid(self, key: FileKey, shards: ShardInstalls) -> _Entry | None:
        entry = self._entries.peek(key)
        if entry is not None and (entry.watch.is_lost or entry.shards != shards):
            self._remove(key)
            return None
        return entry

    def _request(self, entry: _Entry, names: Iterable[str]) -> None:
        for name in names:
            entry.requested.put(name, None)

    def _remove(self, key: FileKey) -> None:
        entry = self._entries.pop(key)
        if entry is not None:
            self._release(entry)

    def _release(self, entry: _Entry) -> None:
        self._state.unwatch(entry.watch)
        if entry.recovery is not None:
            entry.recovery.set()
        for path in (entry.path, entry.building):
            if path is not None:
                manifest.remove(path)

    def _key(self, collection: int, shards: ShardInstalls) -> FileKey:
        return collection, tuple([shard for shard, _ in shards])
