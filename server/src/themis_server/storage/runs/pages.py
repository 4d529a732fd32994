"""A page is a MessagePack array of [key, value] rows in key order. It is stored and sent without being decoded."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterator, Sequence
from itertools import accumulate
from operator import itemgetter, lt
from typing import Final

import msgspec
import xxhash

from themis_server.storage.errors import CorruptRun
from themis_server.storage.pages import Row

key_of: Final = itemgetter(0)
_value_of: Final = itemgetter(1)
_SHORT_ARRAY: Final = 0x90
_LONG_ARRAY_HEADER_BYTES: Final = {b"\xdc": 3, b"\xdd": 5}
_decoder = msgspec.msgpack.Decoder(list[Row])


class RunInfo(msgspec.Struct, array_like=True, frozen=True):
    """Identifies the rows of a run, however they are divided into pages."""

    rows: int
    size_bytes: int
    """Of the encoded rows."""
    digest: bytes
    """Their XXH3-128."""


class RunDigest:
    """Computes a `RunInfo` from undecoded pages."""

    def __init__(self) -> None:
        self._hash = xxhash.xxh3_128()
        self._rows = 0
        self._size_bytes = 0

    def add(self, page: bytes) -> None:
        """Add the next page; raises `CorruptRun` if it is none."""
        if header_bytes := _LONG_ARRAY_HEADER_BYTES.get(page[:1]):
            self._rows += int.from_bytes(page[1:header_bytes])
        elif page and _SHORT_ARRAY < page[0] < _SHORT_ARRAY + 16:
            header_bytes = 1
            self._rows += page[0] - _SHORT_ARRAY
        else:
            raise CorruptRun("a page of a run is not an array of rows")
        self._hash.update(memoryview(page)[header_bytes:])
        self._size_bytes += len(page) - header_bytes

    def info(self) -> RunInfo:
        """Describe the pages so far."""
        return RunInfo(self._rows, self._size_bytes, self._hash.digest())


class Paginator:
    """Regroups batches of rows. A page ends with the row that brings it to a size."""

    def __init__(self, page_bytes: int, row_bytes: int = 0) -> None:
        """`row_bytes` is charged for each row, beside its key and value."""
        self._page_bytes = page_bytes
        self._row_bytes = row_bytes
        self._rows: list[Row] = []
        self._size_bytes = 0

    def add(self, rows: Sequence[Row]) -> Iterator[list[Row]]:
        """Yield the pages that these rows complete."""
        sizes = [len(key) + len(value or b"") + self._row_bytes for key, value in rows]
        ends = list(accumulate(sizes, initial=self._size_bytes))
        start = paged_bytes = 0
        while (end := bisect_left(ends, paged_bytes + self._page_bytes)) < len(ends):
            page, self._rows = [*self._rows, *rows[start:end]], []
            start, paged_bytes = end, ends[end]
            yield page
        self._rows += rows[start:]
        self._size_bytes = ends[-1] - paged_bytes

    def flush(self) -> list[list[Row]]:
        """Return the incomplete page, if there is one."""
        page, self._rows, self._size_bytes = self._rows, [], 0
        return [page] if page else []


def encode_page(rows: Sequence[Row]) -> bytes:
    """Encode rows."""
    return msgspec.msgpack.encode(rows)


def decode_page(page: bytes) -> list[Row]:
    """Return the rows of a page; raises `CorruptRun`."""
    try:
        return _decoder.decode(page)
    except msgspec.MsgspecError as error:
        raise CorruptRun(f"a page of a run cannot be decoded: {error}") from error


def ascends(rows: Sequence[Row], after: bytes | None = None) -> bool:
    """Whether each key is greater than the one before it, and than `after`."""
    keys = [*([] if after is None else [after]), *map(key_of, rows)]
    return all(map(lt, keys, keys[1:]))


def size_of(rows: Sequence[Row]) -> int:
    """Return the bytes of the keys and values."""
    return sum(map(len, map(key_of, rows))) + sum(map(len, filter(None, map(_value_of, rows))))
