"""Segments: the immutable parts of a vector or full-text index, in memory or in a file that processes map.

An index is a list of segments, oldest first. Each has rows, one for each entity, and the keys that it deletes from
older segments. An update is a deletion and a new row. A `SegmentFormat` decides what a row holds.

    the format's sections
    keys        the storage keys of the rows, sorted
    rows        4 bytes each: the row of each key
    positions   4 bytes each: the position of each row's key
    digests     16 bytes each: a hash of the indexed attributes of each row, to recognize writes that change none
    deleted     storage keys, sorted
    footer      the offset and size of each section as MessagePack, then the size of that in 8 bytes
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from hashlib import sha256
from itertools import accumulate, pairwise
from pathlib import Path
from typing import Any, BinaryIO, Final, Generic, NamedTuple, Protocol, TypeVar

import msgspec
import numpy as np
import numpy.typing as npt

from themis_server.indexes.derived_files import Buffer, DerivedFiles
from themis_server.indexes.paths import PathReader
from themis_server.storage import keys as layout
from themis_server.storage.pages import Pair

T = TypeVar("T")
Keys = npt.NDArray[np.bytes_]
Rows = npt.NDArray[np.integer[Any]]
RowMask = npt.NDArray[np.bool_]

KEY_BYTES: Final = len(layout.entity_prefix(0, 0)) + 16
_KEY: Final = np.dtype(f"S{KEY_BYTES}")
NO_KEYS: Final[Keys] = np.empty(0, _KEY)
_DIGEST_BYTES: Final = 16
_DIGEST: Final = np.dtype(f"S{_DIGEST_BYTES}")
_CHUNK_ROWS: Final = 1 << 16
_ALIGNMENT: Final = 64
_LENGTH_BYTES: Final = 8
_MERGE_RATIO: Final = 2
"""A segment is merged with the newer ones once they are this many times as large: tiers grow threefold."""
_DELETED_SHARE_MAX: Final = 0.25
"""All segments are merged when the newer ones delete more than this share of the rows of the oldest."""


class SectionWriter(Protocol):
    """Where a format puts a new segment. Both methods raise `OSError`."""

    def add(self, chunks: Iterable[Buffer]) -> None:
        """Append a section."""
        ...

    def spool(self, chunks: Iterable[Buffer]) -> Buffer:
        """Store intermediate data that may not fit in memory, and return it."""
        ...


class SegmentFormat(Protocol[T]):
    """The contents of the segments of one index.

    `build` and `merge` may reorder the rows. They then return the input position of each row, and otherwise None.
    """

    @property
    def attributes(self) -> Sequence[str]:
        """The names of the distinct paths on which a row depends."""
        ...

    def build(self, pages: Iterable[Sequence[bytes]], out: SectionWriter) -> Rows | None:
        """Write one row for each stored entity; there may be none."""
        ...

    def merge(self, parts: Sequence[tuple[T, Rows]], out: SectionWriter) -> Rows | None:
        """Write some rows, given in ascending order, of each of several segments."""
        ...

    def open(self, sections: Sequence[Buffer]) -> T:
        """Return the contents of a segment, without copying the sections."""
        ...


class Segment(Generic[T]):
    """An open segment."""

    def __init__(self, form: SegmentFormat[T], sections: Sequence[Buffer]) -> None:
        *own, keys, rows, positions, digests, deleted = sections
        self.content = form.open(own)
        self.keys: Keys = np.frombuffer(keys, _KEY)
        self.rows: Rows = np.frombuffer(rows, np.uint32)
        """The row of each of `keys`."""
        self._positions = np.frombuffer(positions, np.uint32)
        self.digests: Keys = np.frombuffer(digests, _DIGEST)
        self.deleted: Keys = np.frombuffer(deleted, _KEY)

    def __len__(self) -> int:
        return len(self.keys)

    def keys_at(self, rows: Rows) -> Keys:
        """Return the keys of some rows."""
        return self.keys[self._positions[rows]]

    def least(self, rows: Rows, count: int) -> Rows:
        """Return the positions in `rows` of the `count` with the least keys."""
        return self._positions.take(rows).argpartition(count)[:count] if count < len(rows) else np.arange(len(rows))

    def rows_of(self, wanted: Keys) -> Rows:
        """Return the rows of those keys that it has."""
        return self.locate(wanted)[1]

    def locate(self, wanted: Keys) -> tuple[Rows, Rows]:
        """Return the positions in `wanted` of the keys that it has, and their rows."""
        found, at = _locate(self.keys, wanted)
        return found, self.rows[at]

    def span_of(self, shard: int, collection: int) -> slice:
        """Return where the entities of a shard are in `keys`."""
        return slice(*self.keys.searchsorted(np.array(layout.entity_range(shard, collection), _KEY)).tolist())


def _locate(keys: Keys, wanted: Keys) -> tuple[Rows, Rows]:
    """Return the positions in `wanted` and in the sorted `keys` of those that both have."""
    at = keys[:-1].searchsorted(wanted)
    found = (keys[at] == wanted).nonzero()[0] if len(keys) else at[:0]
    return found, at[found]


class Part(NamedTuple, Generic[T]):
    """A segment as a search sees it."""

    segment: Segment[T]
    live: RowMask | None = None
    """Which rows count; None: all. Never modified."""

    def live_rows(self) -> Rows:
        """Return the rows that count, in ascending order."""
        return np.arange(len(self.segment)) if self.live is None else np.flatnonzero(self.live)

    def without(self, rows: Rows) -> Part[T]:
        """Return the part with some rows deleted."""
        if not len(rows):
            return self
        live = np.ones(len(self.segment), np.bool_) if self.live is None else self.live.copy()
        live[rows] = False
        return Part(self.segment, live)


def key_array(joined: Buffer) -> Keys:
    """Return concatenated storage keys as an array."""
    return np.frombuffer(joined, _KEY)


def key_list(keys: Keys) -> list[bytes]:
    """Return storage keys as a list. numpy's own conversion drops trailing zeros."""
    joined = keys.tobytes()
    return [joined[at : at + KEY_BYTES] for at in range(0, len(joined), KEY_BYTES)]


def split_rows(segments: Sequence[Segment[T]], rows: Rows) -> list[tuple[Segment[T], Rows]]:
    """Return each segment that has some ascending rows, numbered through all segments, with its own numbers of them."""
    if len(segments) == 1:
        return [(segments[0], rows)]
    firsts = list(accumulate(map(len, segments), initial=0))
    spans = zip(segments, firsts, pairwise(rows.searchsorted(firsts).tolist()), strict=False)
    return [(segment, rows[start:end] - first) for segment, first, (start, end) in spans if start < end]


def keys_of(segments: Sequence[Segment[T]], rows: Rows) -> Keys:
    """Return the storage key of each of some ascending rows, which are numbered through consecutive segments."""
    found = [segment.keys_at(own) for segment, own in split_rows(segments, rows)]
    return found[0] if len(found) == 1 else np.concatenate([NO_KEYS, *found])


def sorted_keys(segments: Sequence[Segment[T]], rows: Rows) -> Keys:
    """Like `keys_of`, for rows in any order, and sorted."""
    keys = keys_of(segments, np.sort(rows))
    keys.sort(kind="stable")
    return keys


def first_rows(segments: Sequence[Segment[T]], rows: Rows, count: int) -> Rows:
    """Return those `count` of some ascending rows that have the least keys."""
    firsts, start = [], 0
    for segment, own in split_rows(segments, rows):
        firsts.append(start + segment.least(own, count))
        start += len(own)
    rows = rows[np.sort(np.concatenate(firsts))]
    return rows if len(rows) <= count else rows[keys_of(segments, rows).argsort()[:count]]


def delete(parts: Iterable[Part[T]], keys: Keys) -> list[Part[T]]:
    """Return the parts without the rows of some keys."""
    return [part.without(part.segment.rows_of(keys)) for part in parts] if len(keys) else list(parts)


def stack(segments: Iterable[Segment[T]], among: Keys | None = None) -> list[Part[T]]:
    """Return consecutive segments, each without the rows that a later one deletes; or only those `among` some keys."""
    parts: list[Part[T]] = []
    for segment in segments:
        deleted = segment.deleted if among is None else among[_locate(segment.deleted, among)[0]]
        parts = [*delete(parts, deleted), Part(segment)]
    return parts


def outdated(form: SegmentFormat[T], parts: Sequence[Part[T]], keys: Keys, pages: Iterable[Sequence[Pair]]) -> Keys:
    """Return those of some sorted keys that have no live row for what is stored now, which `pages` has."""
    is_outdated = np.ones(len(keys), np.bool_)
    for page in pages:
        stored = key_array(b"".join([key for key, _ in page]))
        digests = np.frombuffer(_digests(form, [entity for _, entity in page]), _DIGEST)
        for segment, live in parts:
            found, rows = segment.locate(stored)
            if len(found):
                is_same = segment.digests[rows] == digests[found]
                current = found[is_same if live is None else is_same & live[rows]]
                is_outdated[keys.searchsorted(stored[current])] = False
    return keys[is_outdated]


def _digests(form: SegmentFormat[T], entities: Sequence[bytes]) -> bytes:
    columns = PathReader(form.attributes).columns(entities)
    return b"".join([sha256(b"\0".join(texts)).digest()[:_DIGEST_BYTES] for texts in zip(*columns, strict=True)])


def present_in(segments: Iterable[Segment[T]], keys: Keys) -> Keys:
    """Return those keys that any of the segments has, sorted."""
    return np.unique(np.concatenate([NO_KEYS, *[segment.keys_at(segment.rows_of(keys)) for segment in segments]]))


def merge_start(sizes: Sequence[tuple[int, int]]) -> int | None:
    """Return from where on segments should be merged, given the rows and deletions of each; None if no merge is due."""
    start, newer, deleted = None, 0, 0
    for at in reversed(range(len(sizes))):
        rows, deletions = sizes[at]
        size = max(rows + deletions, 1)
        if newer >= _MERGE_RATIO * size or (not at and deleted > _DELETED_SHARE_MAX * rows):
            start = at
        newer, deleted = newer + size, deleted + deletions
    return start


def build(form: SegmentFormat[T], pages: Iterable[Sequence[Pair]], deleted: Keys, out: SectionWriter) -> None:
    """Write a segment from pages of (storage key, stored entity)."""
    keys, digests = bytearray(), bytearray()

    def entities() -> Iterator[list[bytes]]:
        for page in pages:
            keys.extend(b"".join([key for key, _ in page]))
            stored = [entity for _, entity in page]
            digests.extend(_digests(form, stored))
            yield stored

    order = form.build(entities(), out)
    _add_keys(key_array(memoryview(keys)), np.frombuffer(digests, _DIGEST), order, deleted, out)


def merge(form: SegmentFormat[T], parts: Sequence[Part[T]], deleted: Keys, out: SectionWriter) -> None:
    """Write a segment from the live rows of others."""
    kept = [(part.segment, part.live_rows()) for part in parts]
    order = form.merge([(segment.content, rows) for segment, rows in kept], out)
    keys = np.concatenate([segment.keys_at(rows) for segment, rows in kept])
    _add_keys(keys, np.concatenate([segment.digests[rows] for segment, rows in kept]), order, deleted, out)


def _add_keys(keys: Keys, digests: Keys, order: Rows | None, deleted: Keys, out: SectionWriter) -> None:
    by_row = keys if order is None else keys[order]
    rows = by_row.argsort(kind="stable").astype(np.uint32)
    positions = np.empty_like(rows)
    positions[rows] = np.arange(len(rows))
    out.add(by_row[rows[at : at + _CHUNK_ROWS]].tobytes() for at in range(0, len(rows), _CHUNK_ROWS))
    for section in (rows, positions, digests if order is None else digests[order], deleted):
        out.add([section.tobytes()])


class MemoryWriter:
    """A `SectionWriter` for a segment in memory."""

    def __init__(self) -> None:
        self.sections: list[Buffer] = []

    def add(self, chunks: Iterable[Buffer]) -> None:
        """Append a section."""
        self.sections.append(b"".join(chunks))

    def spool(self, chunks: Iterable[Buffer]) -> Buffer:
        """Join the chunks."""
        return b"".join(chunks)


class FileWriter:
    """A `SectionWriter` for a segment file."""

    def __init__(self, file: BinaryIO, files: DerivedFiles, folder: Path) -> None:
        """`files` and `folder` take the spooled data."""
        self._file = file
        self._files = files
        self._folder = folder
        self._sections: list[tuple[int, int]] = []

    def add(self, chunks: Iterable[Buffer]) -> None:
        """Append a section."""
        self._file.write(bytes(-self._file.tell() % _ALIGNMENT))
        start = self._file.tell()
        self._file.writelines(chunks)
        self._sections.append((start, self._file.tell() - start))

    def spool(self, chunks: Iterable[Buffer]) -> Buffer:
        """Store the chunks outside the heap."""
        return self._files.spool(chunks, self._folder)

    def finish(self) -> tuple[int, int]:
        """Write the footer, and return the numbers of rows and of deleted keys."""
        footer = msgspec.msgpack.encode(self._sections)
        self._file.write(footer + len(footer).to_bytes(_LENGTH_BYTES))
        *_, keys, _rows, _positions, _digests, deleted = [size for _, size in self._sections]
        return keys // KEY_BYTES, deleted // KEY_BYTES


def open_file(form: SegmentFormat[T], files: DerivedFiles, path: Path) -> Segment[T]:
    """Memory-map a segment file; raises `OSError`."""
    content = memoryview(files.map(path))
    footer = content[-_LENGTH_BYTES - int.from_bytes(content[-_LENGTH_BYTES:]) : -_LENGTH_BYTES]
    sections = msgspec.msgpack.decode(footer, type=list[tuple[int, int]])
    return Segment(form, [content[start : start + size] for start, size in sections])
