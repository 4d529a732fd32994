"""Which columns there are of collections that are scanned again and again, and what was written since they were made.

    a long scan of some attributes    it is noted, and writes to the collection are watched from then on
    the next one of the same          the worker makes a file of columns, and answers from it
    from then on                      a worker reads the file, and anew what was written since

Files of an earlier run are handed in by `lasting`.
"""

from __future__ import annotations

import asyncio
import secrets
from collections.abc import Iterable, Mapping, Set
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final, NamedTuple, Protocol

from themis_server.derived import manifest
from themis_server.lru import LruCache
from themis_server.observability.log import get_logger
from themis_server.storage import keys
from themis_server.storage.watch import WriteWatch
from themis_server.worker.messages import NOT_WRITTEN, DerivedFileInfo

_NAMES_MAX: Final = 32
_COLLECTIONS_MAX: Final = 64
_CHANGED_SHARE: Final = 100
"""When one of so many rows has changed, a file is made anew."""
_CHANGED_MIN: Final = 1000
_log = get_logger(__name__).limited()

ShardInstalls = tuple[tuple[int, int], ...]
"""Numbers of shards, with how often their states were replaced."""
FileKey = tuple[int, tuple[int, ...], tuple[str, ...]]
"""A collection, the shards that a query reads of it (in a cluster those are all, or what one node leads), and what the
file is for, if each has one of its own."""
WatchMarks = Mapping[FileKey, tuple[WriteWatch, int]]
"""To their watches, and marks of those."""


class WatchableEngine(Protocol):
    """A store that tells of writes (see `storage.rocks.RocksEngine`)."""

    def watch(self, watch: WriteWatch) -> None:
        """Tell a watch of every write from now on."""
        ...

    def unwatch(self, watch: WriteWatch) -> None:
        """Tell it no more."""
        ...


class DerivedFile(NamedTuple):
    """A file that is whole, and what it is of."""

    path: Path
    collection: int
    shards: ShardInstalls
    names: tuple[str, ...]
    rows: int
    size: int


@dataclass
class _Entry:
    """What is known of a collection."""

    shards: ShardInstalls
    watch: WriteWatch
    requested: LruCache[str, None] = field(default_factory=lambda: LruCache(_NAMES_MAX))
    """The attributes that were asked for, the latest last."""
    path: Path | None = None
    """The file, which has the columns `has`, and everything that was written before `mark` but `earlier`."""
    attributes: frozenset[str] = frozenset()
    mark: int = 0
    recovered_keys: Set[bytes] = frozenset()
    """Keys that were written after the file was made, and before the watch began."""
    recovery: asyncio.Event | None = None
    """Is there as long as a file of an earlier run must not be used."""
    rows: int = 0
    size: int = 0
    building: Path | None = None
    """The file that a worker is making."""
    is_unsuitable: bool = False
    """Whether columns would be no gain."""

    def changed_keys(self) -> set[bytes]:
        """Return the keys that were written since the file was made."""
        found = self.watch.since(self.mark)
        found.update(self.recovered_keys)
        return found


class DerivedFileRegistry:
    """The columns of this node. Belongs to the event loop."""

    def __init__(self, state: WatchableEngine, folder: Path, bytes_max: int, *, are_apart: bool = False) -> None:
        """Begin without any; `bytes_max` is for all files together. `are_apart`: no file has several attributes."""
        self._file_per_attribute = are_apart
        self._state = state
        self.folder = folder
        self._bytes_max = bytes_max
        self._entries = LruCache[FileKey, _Entry](_COLLECTIONS_MAX, on_evict=lambda _, entry: self._release(entry))
        self._is_closing = False
        self.updated = asyncio.Event()
        """Set when a file was made, and when the node stops."""

    def marks(self) -> WatchMarks:
        """Return where the watches are: for a query that is about to look at the data."""
        watches = {place: known.watch for place, known in self._entries.items()}
        return {place: (watch, mark) for place, watch in watches.items() if (mark := watch.mark()) is not None}

    def record_scan(self, collection: int, names: Iterable[str], shards: ShardInstalls) -> None:
        """Take note of a long scan of some attributes."""
        if not self._bytes_max:
            return
        place = self._key(collection, names, shards)
        self._request(self._get_valid(place, shards) or self._add(place, shards), names)

    async def wait_for_recovery(self, collection: int, names: Iterable[str], shards: ShardInstalls) -> None:
        """Wait until it is known whether a file of an earlier run can be used: that is sooner than to make one."""
        known = self._entries.peek(self._key(collection, names, shards))
        if known is not None and known.recovery is not None:
            await known.recovery.wait()

    def find(
        self, collection: int, names: Iterable[str], shards: ShardInstalls, marks: WatchMarks
    ) -> DerivedFileInfo | None:
        """Return a file with some columns, and what was written since; or one to be made; None: scan the collection.

        Args:
            collection: its number.
            names: the attributes.
            shards: what the query reads.
            marks: those from before it looked at the data.
        """
        place = self._key(collection, names, shards)
        known = self._get_valid(place, shards)
        watch, mark = marks.get(place, (None, 0))
        if known is None or known.is_unsuitable or known.recovery is not None or watch is not known.watch:
            return None
        was_wanted = all([name in known.requested for name in names])
        self._request(known, names)
        self._entries.get(place)  # marks it as recently used
        changed = known.changed_keys()
        is_old = len(changed) > max(known.rows // _CHANGED_SHARE, _CHANGED_MIN)
        if known.path is not None and known.attributes.issuperset(names) and (not is_old or known.building is not None):
            return DerivedFileInfo(str(known.path), changed=list(changed))
        if known.building is not None or not was_wanted or mark < known.mark:  # what is before that mark is forgotten
            return None
        try:
            self.folder.mkdir(parents=True, exist_ok=True)
        except OSError as error:  # as on a full disk: the collection is scanned
            _log.warning("query.files.unavailable", why=str(error))
            return None
        known.building = self.folder / f"{collection}-{secrets.token_hex(8)}"
        makes = tuple(known.requested)
        if known.path is None or not known.attributes.issuperset(makes):
            return DerivedFileInfo(str(known.building), build_attributes=makes)
        return DerivedFileInfo(str(known.building), list(changed), makes, str(known.path))

    def finish_build(self, path: str, names: Iterable[str], marks: WatchMarks, rows: int, size: int) -> None:
        """Take a file that was made from what a query looked at; with no size there is none, as it would be no gain."""
        place, known = self._find_build(path)
        if known is None:
            Path(path).unlink(missing_ok=True)
            return
        if size == NOT_WRITTEN:  # frees the space of the partial file; a later query tries again
            self._remove(place)
            return
        if not size:
            self._state.unwatch(known.watch)
            known.is_unsuitable, known.building = True, None
            return
        if known.path is not None:
            manifest.remove(known.path)
        known.path, known.building, known.recovered_keys = known.building, None, frozenset()
        known.attributes, known.mark, known.rows, known.size = frozenset(names), marks[place][1], rows, size
        known.watch.trim(known.mark)
        self._enforce_size_limit()
        self.updated.set()

    def postpone_build(self, path: str) -> None:
        """Take note that a file is not made now."""
        _, known = self._find_build(path)
        if known is not None:
            known.building = None

    def abort_build(self, path: str) -> None:
        """Take note that whoever was to make a file has ended."""
        place, known = self._find_build(path)
        if known is not None and not self._is_closing:  # then the old file is for the next run
            self._remove(place)

    # From one run to the next

    def begin_recovery(self, file: DerivedFile) -> WriteWatch:
        """Watch writes for a file of an earlier run; it is not handed out before it has `caught_up`."""
        place = self._key(file.collection, file.names, file.shards)
        if place in self._entries:
            self._remove(place)
        known = self._add(place, file.shards)
        known.path, known.attributes, known.rows, known.size = file.path, frozenset(file.names), file.rows, file.size
        known.recovery = asyncio.Event()
        self._request(known, file.names)
        self._enforce_size_limit()
        return known.watch

    def finish_recovery(self, path: Path, earlier: Set[bytes]) -> None:
        """Hand out such a file from now on: it lacks these keys, and those that were watched."""
        for known in self._entries.values():
            if known.path == path and known.recovery is not None:
                known.recovery.set()
                known.recovered_keys, known.recovery = earlier, None

    def abort_recovery(self, path: Path) -> None:
        """Do without such a file. The watch stays, so a query that has waited can make another."""
        self.finish_recovery(path, frozenset())
        for known in self._entries.values():
            if known.path == path:
                known.path, known.attributes, known.rows, known.size = None, frozenset(), 0, 0

    def has(self, path: Path) -> bool:
        """Whether a file is still kept."""
        return any(known.path == path for known in self._entries.values())

    def files(self) -> list[DerivedFile]:
        """Return the files that are in use, and remove those that never will be again, as of dropped collections."""
        for place, known in list(self._entries.items()):
            self._get_valid(place, known.shards)
        return [
            DerivedFile(known.path, place[0], known.shards, tuple(sorted(known.attributes)), known.rows, known.size)
            for place, known in self._entries.items()
            if known.path is not None
        ]

    def changed_keys(self, path: Path) -> set[bytes] | None:
        """Return the keys that were written since a file was made; None if they are not known."""
        for known in self._entries.values():
            if known.path == path and known.recovery is None and not known.is_unsuitable:
                found = known.changed_keys()
                return None if known.watch.is_lost else found
        return None

    def close(self) -> None:
        """Take note that the node stops."""
        self._is_closing = True
        self.updated.set()

    def _add(self, place: FileKey, shards: ShardInstalls) -> _Entry:
        known = _Entry(shards, WriteWatch([keys.entity_prefix(shard, place[0]) for shard, _ in shards]))
        self._state.watch(known.watch)
        self._entries.put(place, known)
        return known

    def _enforce_size_limit(self) -> None:
        while self._entries and sum([one.size for one in self._entries.values()]) > self._bytes_max:
            self._remove(next(iter(self._entries)))

    def _find_build(self, path: str) -> tuple[FileKey, _Entry | None]:
        for place, known in self._entries.items():
            if known.building == Path(path):
                return place, known
        return (0, (), ()), None

    def _get_valid(self, place: FileKey, shards: ShardInstalls) -> _Entry | None:
        known = self._entries.peek(place)
        if known is not None and (known.watch.is_lost or known.shards != shards):
            self._remove(place)
            return None
        return known

    def _request(self, known: _Entry, names: Iterable[str]) -> None:
        for name in names:
            known.requested.put(name, None)

    def _remove(self, place: FileKey) -> None:
        known = self._entries.pop(place)
        if known is not None:
            self._release(known)

    def _release(self, known: _Entry) -> None:
        self._state.unwatch(known.watch)
        if known.recovery is not None:
            known.recovery.set()
        for path in (known.path, known.building):
            if path is not None:
                manifest.remove(path)

    def _key(self, collection: int, names: Iterable[str], shards: ShardInstalls) -> FileKey:
        return collection, tuple([shard for shard, _ in shards]), tuple(names) if self._file_per_attribute else ()
