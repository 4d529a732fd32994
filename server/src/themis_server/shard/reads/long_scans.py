"""Keeps the scans that would cross a long run of tombstones off the event loop (see docs/internals/space.md)."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterator, Sequence
from itertools import chain, islice
from typing import TypeVar

from themis_server.storage.engine import BatchReader, Reader, ReadView, multi_get_in_order, require_short_scan

T = TypeVar("T")


async def run_scan(reader: BatchReader, start: bytes, end: bytes, scan: Callable[[], T]) -> T:
    """Call a function that scans part of a range: at once, or in a thread if the range has a run of tombstones."""
    return await asyncio.to_thread(scan) if reader.has_tombstone_run(start, end) else scan()


class ViewReader:
    """The `BatchReader` over a view. For the event loop, `runs_of` is the view whose runs it refuses to cross."""

    def __init__(self, reader: Reader, runs_of: ReadView | None = None) -> None:
        self._reader = reader
        self._runs_of = runs_of

    def get(self, key: bytes) -> bytes | None:
        """Return the value at `key`, or None."""
        return self._reader.get(key)

    def scan(self, start: bytes, end: bytes, limit: int | None = None) -> Iterator[tuple[bytes, bytes]]:
        """Yield pairs with start <= key < end in key order, at most `limit` of them."""
        return self._reader.scan(start, end, limit)

    def multi_get(self, keys: list[bytes]) -> list[bytes | None]:
        """Return the values at `keys`, in that order; None where there is none."""
        return multi_get_in_order(self._reader, keys)

    def keys_within(self, ranges: Sequence[tuple[bytes, bytes]], limit: int) -> list[bytes]:
        """Return at most `limit` keys from `ranges`, range by range; raises `TooManyTombstones`."""
        if ranges:  # a seek may cross the tombstones between two ranges
            require_short_scan(self, min(ranges)[0], max(ranges)[1])
        pairs = chain.from_iterable(self._reader.scan(start, end, limit) for start, end in ranges)
        return [key for key, _ in islice(pairs, limit)]

    def has_tombstone_run(self, start: bytes, end: bytes) -> bool:
        """Whether a range has a run that this reader refuses to cross."""
        return self._runs_of is not None and self._runs_of.short_scan_end(start, end) < end
