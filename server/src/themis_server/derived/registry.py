"""Tracks a node's column files, and the keys written since each was built.

    a long scan of some attributes    is recorded, and writes to the collection are tracked from then on
    the next such scan                the worker builds a file and reads from it
    later scans                       a worker reads the file, and the changed keys from storage

A query that reads all of a large collection builds the file eagerly, in place of its first scan. That costs about as
much as the scan while the dictionaries are small, so an eager build gives up early on one that is not.

A table file is what SQL reads. It has all attributes, and the first statement builds it. Restricted callers
have separate table files, which those with the same restriction share.

`recovery` adds the files of an earlier run.
"""

from __future__ import annotations

import asyncio
import secrets
import shutil
from collections import OrderedDict
from collections.abc import Container, Iterable, Mapping, Sequence, Set
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final, NamedTuple, Protocol

from cachetools import FIFOCache, LRUCache
from msgspec.structs import replace

from themis_server.derived import manifest
from themis_server.indexes.derived_files import DerivedFiles
from themis_server.observability.log import get_logger
from themis_server.statemachine.contents import collection_stats
from themis_server.statemachine.history import erasure
from themis_server.storage import keys
from themis_server.storage.engine import Reader
from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.watch import KEYS_MAX, WriteWatch
from themis_server.worker.protocol.column_messages import ALL_ATTRIBUTES, NOT_WRITTEN, DerivedFileInfo

_NAMES_MAX: Final = 32
_COLLECTIONS_MAX: Final = 64
_RESTRICTED_MAX: Final = 32
"""The table files of restrictions, of which there can be one for each end user, displace only each other."""
_CHANGED_SHARE: Final = 100
"""A file is rebuilt when more than one in this many rows has changed."""
_CHANGED_MIN: Final = 1000
_LOGGED_MAX: Final = KEYS_MAX // 4
"""It is also rebuilt after this many writes, well before its watch overflows."""
_RETAINED_KEYS: Final = 1000
"""The watch keeps this many writes from before a file, for queries with a slightly older snapshot."""
_VALUES_MAX: Final = 1_000_000
_EAGER_ROWS_MIN: Final = 100_000
_EAGER_ROWS_PER_VALUE: Final = 50
_SEARCHED_ROWS_MIN: Final = 1000
"""A search in a smaller collection reads its documents instead of a file."""
_TABLE_ROWS_MIN: Final = 1000
"""A smaller table is built anew after each write."""
_TABLE_CHANGED_SHARE: Final = 25
_TABLE_LOGGED_MAX: Final = KEYS_MAX // 2
"""As for column files, but later: a table file is rebuilt from the documents."""
_DETACHED_MAX: Final = 2
_DISK_MARGIN: Final = 2
"""Builds leave this many times the disk's reserve free."""
_POLL_S: Final = 0.001
_POLLS_MAX: Final = 200
_log = get_logger(__name__).limited()

ShardInstalls = tuple[tuple[int, int], ...]
"""Shard numbers, each with how often its state was replaced."""
FileKey = tuple[int, tuple[int, ...], tuple[str, ...]]
"""The collection; the shards that a query reads: all, or those that one node leads; the names of a table file."""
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
    erasures: bytes = b""


class _ExceededLimit(NamedTuple):
    """A limit on distinct values that an attribute exceeded, and how many rows there were."""

    values_max: int
    rows: int


@dataclass
class _ColumnBuild:
    """A file that a worker is building."""

    path: Path
    attributes: frozenset[str]
    values_max: int
    ended: asyncio.Event = field(default_factory=asyncio.Event)


@dataclass
class _Entry:
    """The state of one `FileKey`."""

    shards: ShardInstalls
    watch: WriteWatch
    erasures: bytes
    """The `erasure.marks` before any of its files was begun."""
    requested: LRUCache[str, None] = field(default_factory=lambda: LRUCache(_NAMES_MAX))
    """The attributes that queries have requested."""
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
    building: _ColumnBuild | None = None

    @property
    def is_empty(self) -> bool:
        """Whether it neither has a file nor gets one."""
        return self.path is None and self.building is None

    def end_build(self) -> None:
        """Wake the queries that wait for the build, if any."""
        if self.building is not None:
            self.building.ended.set()
            self.building = None

    def prepare_first_build(self, mark: int) -> None:
        """Make room in the log for the writes during a build, unless there is a file that needs it."""
        if self.path is None:
            self.mark = mark
            self.watch.trim(mark - _RETAINED_KEYS)

    def changed_keys(self) -> set[bytes]:
        """Return the keys written since the file was built."""
        found = self.watch.since(self.mark)
        found.update(self.recovered_keys)
        return found


def _is_restricted(key: FileKey) -> bool:
    return len(key[2]) > len(ALL_ATTRIBUTES)


class DerivedFileRegistry:
    """Decides which file a query reads or builds, and evicts the least recently used. Event loop only."""

    def __init__(
        self, state: WatchableReader, derived_files: DerivedFiles, folder: Path, bytes_max: int, reserve_bytes: int = 0
    ) -> None:
        """`bytes_max` limits the total size of the files. `reserve_bytes` is the disk's reserve."""
        self._state = state
        self.derived_files = derived_files
        self.folder = folder
        self.bytes_max = bytes_max
        self._other_bytes = 0
        self._entries = OrderedDict[FileKey, _Entry]()
        """Least recently used first. Only `find`, `find_table` and `touch` count as a use."""
        self.reserve_bytes = reserve_bytes
        self._exceeded = FIFOCache[tuple[FileKey, str], _ExceededLimit](_COLLECTIONS_MAX * _NAMES_MAX)
        self._detached: set[str] = set()
        """The builds whose queries have ended."""
        self._is_closing = False
        self.updated = asyncio.Event()
        """Set when a file has been built, and at shutdown."""

    def marks(self) -> WatchMarks:
        """Return the current position of every watch. A query calls this before it takes its snapshot."""
        watches = {key: entry.watch for key, entry in self._entries.items()}
        return {key: (watch, mark) for key, watch in watches.items() if (mark := watch.mark()) is not None}

    def set_aside(self, size: int) -> None:
        """Leave this much of the budget to other files in the folder."""
        self._other_bytes = size
        self._enforce_size_limit()

    async def watch_if_large(self, collection: int, shards: ShardInstalls, table_names: Sequence[str] = ()) -> None:
        """Track the writes to a large collection, so that a query with later `marks` can build a file eagerly."""
        key = self._key(collection, shards, table_names)
        if (
            not (_TABLE_ROWS_MIN if table_names else _EAGER_ROWS_MIN)
            <= self._count(key)
            <= self.bytes_max // UUID_BYTES
        ):
            return
        entry = self._get_valid(key, shards) or self._add(key, shards)
        for _ in range(_POLLS_MAX):
            if entry.watch.mark() is not None:
                break
            await asyncio.sleep(_POLL_S)  # a write that started before the watch is still in progress

    def record_scan(self, collection: int, names: Sequence[str], shards: ShardInstalls) -> None:
        """Record a long scan of some attributes."""
        key = self._key(collection, shards)
        # While shards split or move, a query may find none of them readable.
        if shards and self.bytes_max and self._may_fit(key, names, _VALUES_MAX):
            self._request(self._get_valid(key, shards) or self._add(key, shards), names)

    def record_search(
        self, collection: int, names: Sequence[str], shards: ShardInstalls, *, is_fragment: bool = False
    ) -> None:
        """Record that a search filters or groups by some attributes.

        A fragment asks for a file at any size: it may have few rows of a large collection, and facets need all files.
        """
        if is_fragment or self._count(self._key(collection, shards)) >= _SEARCHED_ROWS_MIN:
            self.record_scan(collection, names, shards)

    def is_small(self, collection: int, shards: ShardInstalls) -> bool:
        """Whether a build is so quick that a search waits for it."""
        return self._count(self._key(collection, shards)) < _EAGER_ROWS_MIN

    async def wait_for_build(self, collection: int, names: Sequence[str], shards: ShardInstalls) -> None:
        """Wait for a build that is under way, if it adds the missing attributes."""
        entry = self._entries.get(self._key(collection, shards, names))
        if entry is None or entry.building is None or entry.attributes.issuperset(names):
            return
        if entry.building.attributes.issuperset(names):
            await entry.building.ended.wait()

    async def wait_for_recovery(self, collection: int, shards: ShardInstalls, names: Sequence[str] = ()) -> None:
        """Wait until a file of an earlier run is verified or discarded, which is faster than a rebuild."""
        entry = self._entries.get(self._key(collection, shards, names))
        if entry is not None and entry.recovery is not None:
            await entry.recovery.wait()

    def find(
        self, collection: int, names: Sequence[str], shards: ShardInstalls, marks: WatchMarks, *, is_eager: bool = False
    ) -> DerivedFileInfo | None:
        """Return a file with the keys written since, or a file to build; None: scan the collection.

        Args:
            collection: the id of the collection.
            names: the attributes.
            shards: the shards that the query reads.
            marks: the result of `marks` before the query's snapshot.
            is_eager: whether the query reads all rows anyway.
        """
        key = self._key(collection, shards)
        if (found := self._logged(key, shards, marks)) is None or not self._may_fit(key, names, _VALUES_MAX):
            return None
        entry, mark, logged = found
        was_requested = all([name in entry.requested for name in names])
        self._request(entry, names)
        self._entries.move_to_end(key)
        may_build = entry.building is None and mark >= entry.mark
        if entry.path is not None and entry.attributes.issuperset(names):
            changed = list({*logged, *entry.recovered_keys})
            is_stale = len(changed) > max(entry.rows // _CHANGED_SHARE, _CHANGED_MIN) or len(logged) > _LOGGED_MAX
            if may_build and is_stale and (merge := self._begin_build(key, entry, entry.attributes, _VALUES_MAX)):
                return replace(merge, changed=changed, base_path=str(entry.path))
            return DerivedFileInfo(str(entry.path), changed)
        if not may_build:
            return None
        entry.prepare_first_build(mark)
        if is_eager and (rows := self._count(key)) >= _EAGER_ROWS_MIN:
            attributes = {name for name in entry.attributes if name in entry.requested}.union(names)
            if build := self._begin_build(key, entry, attributes, min(rows // _EAGER_ROWS_PER_VALUE, _VALUES_MAX)):
                return replace(build, is_eager=True)
        return self._begin_build(key, entry, {*entry.requested, *names}, _VALUES_MAX) if was_requested else None

    def find_table(
        self,
        collection: int,
        names: Sequence[str],
        shards: ShardInstalls,
        marks: WatchMarks,
        *,
        is_outdated: bool = False,
    ) -> DerivedFileInfo | None:
        """Like `find`, for a table file. One that `is_outdated` is of no more use, and is built again."""
        key = self._key(collection, shards, names)
        if (found := self._logged(key, shards, marks)) is None:
            return None
        entry, mark, logged = found
        self._entries.move_to_end(key)
        changed = list({*logged, *entry.recovered_keys})
        is_stale = (
            len(changed) > max(entry.rows // _TABLE_CHANGED_SHARE, _CHANGED_MIN) or len(logged) > _TABLE_LOGGED_MAX
        )
        if (entry.path is None or is_outdated or is_stale) and entry.building is None and mark >= entry.mark:
            entry.prepare_first_build(mark)
            if build := self._begin_build(key, entry, set(names), _VALUES_MAX):
                return build
        return None if entry.path is None or is_outdated else DerivedFileInfo(str(entry.path), changed)

    def _logged(self, key: FileKey, shards: ShardInstalls, marks: WatchMarks) -> tuple[_Entry, int, list[bytes]] | None:
        """Return an entry, a query's mark, and the keys in which the file and the query's snapshot may differ."""
        entry = self._get_valid(key, shards)
        watch, mark = marks.get(key, (None, 0))
        if entry is None or entry.recovery is not None or watch is not entry.watch:
            return None
        # If the file is newer than the snapshot, the writes in between are read from the snapshot too.
        logged = entry.watch.between(min(mark, entry.mark), None)
        return None if logged is None else (entry, mark, logged)

    def touch(self, paths: Container[str]) -> None:
        """Record a use of some files."""
        for key in [key for key, entry in self._entries.items() if str(entry.path) in paths]:
            self._entries.move_to_end(key)

    def new_path(self, collection: int) -> Path:
        """Return the name for a file in the folder; raises `OSError`. Without a manifest, a restart deletes it."""
        self.folder.mkdir(parents=True, exist_ok=True)
        return self.folder / f"{collection}-{secrets.token_hex(8)}"

    def _begin_build(self, key: FileKey, entry: _Entry, names: Set[str], values_max: int) -> DerivedFileInfo | None:
        """Return a file to build; None if it is known not to fit."""
        size_min = self._count(key) * (UUID_BYTES + len(names))
        if size_min > self.bytes_max or not self._may_fit(key, names, values_max):
            return None
        try:
            path = self.new_path(key[0])
            if shutil.disk_usage(self.folder).free - size_min < _DISK_MARGIN * self.reserve_bytes:
                return None
        except OSError as error:  # as on a full disk: the collection is scanned
            _log.warning("query.files.unavailable", why=str(error))
            return None
        entry.building = _ColumnBuild(path, frozenset(names), values_max)
        return DerivedFileInfo(str(path), build_attributes=tuple(sorted(names)), values_max=values_max)

    def _may_fit(self, key: FileKey, names: Iterable[str], values_max: int) -> bool:
        """Whether no attribute has exceeded about such a limit. That counts until half of the rows are gone."""
        known = filter(None, [self._exceeded.get((key, name)) for name in names])
        return all(values_max >= 2 * limit.values_max or 2 * self._count(key) < limit.rows for limit in known)

    def _count(self, key: FileKey) -> int:
        collection, shards, _ = key
        return sum([collection_stats.decode(self._state.get(keys.count(one, collection))).entities for one in shards])

    def finish_build(self, path: str, names: Iterable[str], marks: WatchMarks, rows: int, size: int) -> None:
        """Register a file built from a query's snapshot; size 0 means that `names` have too many values."""
        self._detached.discard(path)
        key, entry = self._find_build(path)
        # A later query tries again. A file above the budget would first evict all others.
        if entry is None or entry.building is None or size == NOT_WRITTEN or size > self.bytes_max:
            self.abort_build(path)
            return
        values_max = entry.building.values_max
        entry.end_build()
        if not size:
            for name in names:
                self._exceeded[key, name] = _ExceededLimit(values_max, self._count(key))
                if not self._may_fit(key, [name], _VALUES_MAX):
                    entry.requested.pop(name, None)
            if not entry.requested:
                self._remove(key)
            return
        if entry.path is not None:
            manifest.remove(entry.path)
        entry.path, entry.recovered_keys = Path(path), frozenset()
        entry.attributes, entry.mark, entry.rows, entry.size = frozenset(names), marks[key][1], rows, size
        entry.watch.trim(entry.mark - _RETAINED_KEYS)
        self._enforce_size_limit()
        self.updated.set()

    def postpone_build(self, path: str) -> None:
        """Cancel a build that has not started; a later query may do it."""
        _, entry = self._find_build(path)
        if entry is not None:
            entry.end_build()

    def detach_build(self, path: str) -> bool:
        """Return whether a build may outlive its query. Few may, since they occupy no query slot."""
        if len(self._detached) >= _DETACHED_MAX or self._find_build(path)[1] is None:
            return False
        self._detached.add(path)
        return True

    def abort_build(self, path: str) -> None:
        """Clean up after a build that has failed, or ended with its query."""
        self._detached.discard(path)
        manifest.remove(Path(path))
        key, entry = self._find_build(path)
        if entry is not None and entry.building is not None:
            # After a failed merge the old file is too stale to keep, except at shutdown, for the next run.
            keeps_file = self._is_closing or (entry.path is not None and entry.building.attributes != entry.attributes)
            entry.end_build()
            if not keeps_file:
                self._remove(key)

    # Recovery

    def begin_recovery(self, file: DerivedFile) -> WriteWatch:
        """Track writes for a file of an earlier run. Queries do not get it before `finish_recovery`."""
        key = self._key(file.collection, file.shards, file.names)
        if key in self._entries:
            self._remove(key)
        entry = self._add(key, file.shards)
        entry.path, entry.attributes, entry.rows, entry.size = file.path, frozenset(file.names), file.rows, file.size
        entry.erasures, entry.recovery = file.erasures, asyncio.Event()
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
        """Return the files in use, after deleting obsolete ones such as those that may have an erased document."""
        for key, entry in list(self._entries.items()):
            if entry.watch.is_lost or entry.erasures != erasure.marks(self._state, key[1], key[0]):
                self._remove(key)
        return [
            DerivedFile(
                entry.path,
                key[0],
                entry.shards,
                tuple(sorted(entry.attributes)),
                entry.rows,
                entry.size,
                entry.erasures,
            )
            for key, entry in self._entries.items()
            if entry.path is not None
        ]

    def changed_keys(self, path: Path) -> set[bytes] | None:
        """Return the keys written since a file was built; None if they are unknown."""
        for entry in self._entries.values():
            if entry.path == path and entry.recovery is None:
                found = entry.changed_keys()
                return None if entry.watch.is_lost else found
        return None

    def close(self) -> None:
        """Signal that the node is shutting down."""
        self._is_closing = True
        self.updated.set()

    def _add(self, key: FileKey, shards: ShardInstalls) -> _Entry:
        watch = WriteWatch([keys.entity_prefix(shard, key[0]) for shard, _ in shards])
        entry = _Entry(shards, watch, erasure.marks(self._state, key[1], key[0]))
        self._state.watch(entry.watch)
        self._entries[key] = entry
        rivals = [one for one in self._entries if _is_restricted(one) == _is_restricted(key)]
        if len(rivals) > (_RESTRICTED_MAX if _is_restricted(key) else _COLLECTIONS_MAX):
            # A restriction whose few rows are found by an index never gets a file.
            unused = [one for one in rivals[: len(rivals) // 2] if _is_restricted(one) and self._entries[one].is_empty]
            self._remove((unused or rivals)[0])
        return entry

    def _enforce_size_limit(self) -> None:
        room = self.bytes_max - self._other_bytes
        while self._entries and sum([entry.size for entry in self._entries.values()]) > room:
            self._remove(next(iter(self._entries)))

    def _find_build(self, path: str) -> tuple[FileKey, _Entry | None]:
        for key, entry in self._entries.items():
            if entry.building is not None and entry.building.path == Path(path):
                return key, entry
        return (0, (), ()), None

    def _get_valid(self, key: FileKey, shards: ShardInstalls) -> _Entry | None:
        entry = self._entries.get(key)
        if entry is not None and (entry.watch.is_lost or entry.shards != shards):
            self._remove(key)
            return None
        return entry

    def _request(self, entry: _Entry, names: Iterable[str]) -> None:
        for name in names:
            entry.requested[name] = None

    def _remove(self, key: FileKey) -> None:
        entry = self._entries.pop(key, None)
        if entry is None:
            return
        self._state.unwatch(entry.watch)
        if entry.recovery is not None:
            entry.recovery.set()
        entry.end_build()  # its query still reads the file, which is deleted when it is reported
        if entry.path is not None:
            manifest.remove(entry.path)

    def _key(self, collection: int, shards: ShardInstalls, names: Sequence[str] = ()) -> FileKey:
        table_names = tuple(sorted(names)) if ALL_ATTRIBUTES[0] in names else ()
        return collection, tuple([shard for shard, _ in shards]), table_names
