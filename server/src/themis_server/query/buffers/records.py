"""A list of records, of which all but the last are packed into blocks that spill."""

from __future__ import annotations

from array import array
from bisect import bisect_right
from collections.abc import Callable
from typing import Final, Generic, TypeVar

import msgspec
from cachetools import LRUCache

from themis_server.query.spill.file import SpillFile
from themis_server.query.spill.space import SpillSpace

T = TypeVar("T")

_BLOCK_BYTES: Final = 16 << 10
_RECORD_BYTES: Final = 64
_CACHED_BLOCKS: Final = 8
_MEMORY_SHARE: Final = 16
"""Blocks stay in memory up to one part in so many of the query's limit."""

_encode_block: Final = msgspec.msgpack.Encoder().encode


class Records(Generic[T]):
    """An append-only list."""

    def __init__(self, spill: SpillSpace | None, decode_block: Callable[[bytes | memoryview], list[T]]) -> None:
        self._decode_block = decode_block
        self._spill = spill
        self._held: list[bytes] = []
        self._size = 0
        self._file: SpillFile | None = None
        self._starts = array("i", [0])
        self._tail: list[T] = []
        self._tail_bytes = 0
        self._cache: LRUCache[int, list[T]] = LRUCache(_CACHED_BLOCKS)

    def append(self, record: T, size: int) -> None:
        """Add a record that holds `size` bytes."""
        self._tail.append(record)
        self._tail_bytes += _RECORD_BYTES + size
        if self._tail_bytes < _BLOCK_BYTES:
            return
        block = _encode_block(self._tail)
        self._starts.append(self._starts[-1] + len(self._tail))
        self._tail, self._tail_bytes = [], 0
        self._size += len(block)
        if self._spill is None or self._size * _MEMORY_SHARE <= self._spill.memory_bytes_max:
            self._held.append(block)
            return
        if self._file is None:
            self._file = SpillFile(self._spill)
        self._file.append(block)

    def __getitem__(self, number: int) -> T:
        at = bisect_right(self._starts, number) - 1
        block = self._tail if at == len(self._starts) - 1 else self._cache.get(at)
        if block is None:
            held, file = self._held, self._file
            block = self._decode_block(held[at] if file is None or at < len(held) else file.read(at - len(held)))
            self._cache[at] = block
        return block[number - self._starts[at]]
