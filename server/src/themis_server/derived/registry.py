"""Which columns there are of collections that are scanned again and again, and what was written since they were made.

    a long scan of some attributes    it is noted, and writes to the collection are watched from then on
    the next one of the same          the worker makes a file of columns, and answers from it
    from then on                      a worker reads the file, and anew what was written since

Files of an earlier run are handed in by `lasting`.
"""

from __future__ import annotations

import asyncio
import secrets
from collections import OrderedDict
from collections.abc import Iterable, Mapping, Set
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final, NamedTuple, Protocol

from themis_server.derived import manifest
from themis_server.observability.log import get_logger
from themis_server.storage import keys
from themis_server.storage.watch import WriteWatch
from themis_server.worker.messages import NOT_WRITTEN, ColumnsFound

_NAMES_MAX: Final = 32
_COLLECTIONS_MAX: Final = 64
_CHANGED_SHARE: Final = 100
"""When one of so many rows has changed, a file is made anew."""
_CHANGED_MIN: Final = 1000
_log = get_logger(__name__).limited()

Shards = tuple[tuple[int, int], ...]
"""Numbers of shards, with how often their states were replaced."""
Place = tuple[int, tuple[int, ...], tuple[str, ...]]
"""A collection, the shards that a query reads of it (in a cluster those are all, or what one node leads), and what the
file is for, if each has one of its own."""
Marks = Mapping[Place, tuple[WriteWatch, int]]
"""To their watches, and marks of those."""


class Watched(Protocol):
    """A store that tells of writes (see `storage.rocks.RocksEngine`)."""

    def watch(self, watch: WriteWatch) -> None:
        """Tell a watch of every write from now on."""
        ...

    def unwatch(self, watch: WriteWatch) -> None:
        """Tell it no more."""
        ...


class File(NamedTuple):
    """A file that is whole, and what it is of."""

    path: Path
    collection: int
    shards: Shards
    names: tuple[str, ...]
    rows: int
    size: int


@dataclass
class _Known:
    """What is known of a collection."""

    shards: Shards
    watch: WriteWatch
    names: OrderedDict[str, None] = field(default_factory=OrderedDict)
    """The attributes that were asked for, the latest last."""
    path: Path | None = None
    """The file, which has the columns `has`, and everything that was written before `mark` but `earlier`."""
    has: frozenset[str] = frozenset()
    mark: int = 0
    earlier: Set[bytes] = frozenset()
    """Keys that were written after the file was made, and before the watch began."""
    checked: asyncio.Event | None = None
    """Is there as long as a file of an earlier run must not be used."""
    rows: int = 0
    size: int = 0
    makes: Path | None = None
    """The file that a worker is making."""
    is_hopeless: bool = False
    """Whether columns would be no gain."""

    def changed(self) -> set[bytes]:
        """Return the keys that were written since the file was made."""
        found = self.watch.since(self.mark)
        found.update(self.earlier)
        return found


class ColumnsKept:
    """The columns of this node. Belongs to the event loop."""

    def __init__(self, state: Watched, folder: Path, bytes_max: int, *, are_apart: bool = False) -> None:
        """Begin without any; `bytes_max` is for all files together. `are_apart`: no file has several attributes."""
        self._are_apart = are_apart
        self._state = state
        self.folder = folder
        self._bytes_max = bytes_max
        self._known: OrderedDict[Place, _Known] = OrderedDict()
        self._is_closing = False
        self.has_news = asyncio.Event()
        """Set when a file was made, and when the node stops."""

    def marks(self) -> Marks:
        """Return where the watches are: for a query that is about to look at the data."""
        watches = {place: known.watch for place, known in self._known.items()}
        return {place: (watch, mark) for place, watch in watches.items() if (mark := watch.mark()) is not None}

    def scanned(self, collection: int, names: Iterable[str], shards: Shards) -> None:
        """Take note of a long scan of some attributes."""
        if not self._bytes_max:
            return
        place = self._place(collection, names, shards)
        self._want(self._valid(place, shards) or self._begin(place, shards), names)

    async def checked(self, collection: int, names: Iterable[str], shards: Shards) -> None:
        """Wait until it is known whether a file of an earlier run can be used: that is sooner than to make one."""
        known = self._known.get(self._place(collection, names, shards))
        if known is not None and known.checked is not None:
            await known.checked.wait()

    def find(self, collection: int, names: Iterable[str], shards: Shards, marks: Marks) -> ColumnsFound | None:
        """Return a file with some columns, and what was written since; or one to be made; None: scan the collection.

        Args:
            collection: its number.
            names: the attributes.
            shards: what the query reads.
            marks: those from before it looked at the data.
        """
        place = self._place(collection, names, shards)
        known = self._valid(place, shards)
        watch, mark = marks.get(place, (None, 0))
        if known is None or known.is_hopeless or known.checked is not None or watch is not known.watch:
            return None
        was_wanted = known.names.keys() >= set(names)
        self._want(known, names)
        self._known.move_to_end(place)
        changed = known.changed()
        is_old = len(changed) > max(known.rows // _CHANGED_SHARE, _CHANGED_MIN)
        if known.path is not None and known.has.issuperset(names) and (not is_old or known.makes is not None):
            return ColumnsFound(str(known.path), changed=list(changed))
        if known.makes is not None or not was_wanted or mark < known.mark:  # what is before that mark is forgotten
            return None
        try:
            self.folder.mkdir(parents=True, exist_ok=True)
        except OSError as error:  # as on a full disk: the collection is scanned
            _log.warning("query.files.unavailable", why=str(error))
            return None
        known.makes = self.folder / f"{collection}-{secrets.token_hex(8)}"
        makes = tuple(known.names)
        if known.path is None or not known.has.issuperset(makes):
            return ColumnsFound(str(known.makes), makes=makes)
        return ColumnsFound(str(known.makes), list(changed), makes, str(known.path))

    def made(self, path: str, names: Iterable[str], marks: Marks, rows: int, size: int) -> None:
        """Take a file that was made from what a query looked at; with no size there is none, as it would be no gain."""
        place, known = self._making(path)
        if known is None:
            Path(path).unlink(missing_ok=True)
            return
        if size == NOT_WRITTEN:  # frees the space of the partial file; a later query tries again
            self._forget(place)
            return
        if not size:
            self._state.unwatch(known.watch)
            known.is_hopeless, known.makes = True, None
            return
        if known.path is not None:
            manifest.remove(known.path)
        known.path, known.makes, known.earlier = known.makes, None, frozenset()
        known.has, known.mark, known.rows, known.size = frozenset(names), marks[place][1], rows, size
        known.watch.trim(known.mark)
        self._make_room()
        self.has_news.set()

    def postponed(self, path: str) -> None:
        """Take note that a file is not made now."""
        _, known = self._making(path)
        if known is not None:
            known.makes = None

    def given_up(self, path: str) -> None:
        """Take note that whoever was to make a file has ended."""
        place, known = self._making(path)
        if known is not None and not self._is_closing:  # then the old file is for the next run
            self._forget(place)

    # From one run to the next

    def take_up(self, file: File) -> WriteWatch:
        """Watch writes for a file of an earlier run; it is not handed out before it has `caught_up`."""
        place = self._place(file.collection, file.names, file.shards)
        if place in self._known:
            self._forget(place)
        known = self._begin(place, file.shards)
        known.path, known.has, known.rows, known.size = file.path, frozenset(file.names), file.rows, file.size
        known.checked = asyncio.Event()
        self._want(known, file.names)
        self._make_room()
        return known.watch

    def caught_up(self, path: Path, earlier: Set[bytes]) -> None:
        """Hand out such a file from now on: it lacks these keys, and those that were watched."""
        for known in self._known.values():
            if known.path == path and known.checked is not None:
                known.checked.set()
                known.earlier, known.checked = earlier, None

    def set_aside(self, path: Path) -> None:
        """Do without such a file. The watch stays, so a query that has waited can make another."""
        self.caught_up(path, frozenset())
        for known in self._known.values():
            if known.path == path:
                known.path, known.has, known.rows, known.size = None, frozenset(), 0, 0

    def has(self, path: Path) -> bool:
        """Whether a file is still kept."""
        return any(known.path == path for known in self._known.values())

    def files(self) -> list[File]:
        """Return the files that are in use, and remove those that never will be again, as of dropped collections."""
        for place, known in list(self._known.items()):
            self._valid(place, known.shards)
        return [
            File(known.path, place[0], known.shards, tuple(sorted(known.has)), known.rows, known.size)
            for place, known in self._known.items()
            if known.path is not None
        ]

    def changed(self, path: Path) -> set[bytes] | None:
        """Return the keys that were written since a file was made; None if they are not known."""
        for known in self._known.values():
            if known.path == path and known.checked is None and not known.is_hopeless:
                found = known.changed()
                return None if known.watch.is_lost else found
        return None

    def close(self) -> None:
        """Take note that the node stops."""
        self._is_closing = True
        self.has_news.set()

    def _begin(self, place: Place, shards: Shards) -> _Known:
        known = self._known[place] = _Known(
            shards, WriteWatch([keys.entity_prefix(shard, place[0]) for shard, _ in shards])
        )
        self._state.watch(known.watch)
        if len(self._known) > _COLLECTIONS_MAX:
            self._forget(next(iter(self._known)))
        return known

    def _make_room(self) -> None:
        while self._known and sum([one.size for one in self._known.values()]) > self._bytes_max:
            self._forget(next(iter(self._known)))

    def _making(self, path: str) -> tuple[Place, _Known | None]:
        for place, known in self._known.items():
            if known.makes == Path(path):
                return place, known
        return (0, (), ()), None

    def _valid(self, place: Place, shards: Shards) -> _Known | None:
        known = self._known.get(place)
        if known is not None and (known.watch.is_lost or known.shards != shards):
            self._forget(place)
            return None
        return known

    def _want(self, known: _Known, names: Iterable[str]) -> None:
        for name in names:
            known.names[name] = None
            known.names.move_to_end(name)
        while len(known.names) > _NAMES_MAX:
            known.names.popitem(last=False)

    def _forget(self, place: Place) -> None:
        known = self._known.pop(place)
        self._state.unwatch(known.watch)
        if known.checked is not None:
            known.checked.set()
        for path in (known.path, known.makes):
            if path is not None:
                manifest.remove(path)

    def _place(self, collection: int, names: Iterable[str], shards: Shards) -> Place:
        return collection, tuple([shard for shard, _ in shards]), tuple(names) if self._are_apart else ()
