"""Stores rows in a spill file, as blocks of about equal size.

Blocks are pickled, which keeps every value exactly, including raw JSON and accumulators. Only the process that wrote a
file can read it.
"""

from __future__ import annotations

import pickle
from array import array
from collections.abc import Iterable, Iterator
from itertools import chain, islice
from typing import Any, Final

from themis_server.query.spill.file import SpillFile
from themis_server.query.spill.space import SpillSpace

_OVERSIZE: Final = 3
"""A block that comes out this many times too large is split."""


class RowFile:
    """A spill file whose blocks are lists of rows."""

    def __init__(self, space: SpillSpace, block_bytes: int) -> None:
        self._file = SpillFile(space)
        self._block_bytes = block_bytes
        self._block_rows = 1
        self.block_bytes_max = block_bytes
        """An upper bound on the size of its blocks. A block has at least one row, however large."""
        self.size = 0
        """The size of all blocks, in bytes."""

    def __len__(self) -> int:
        return len(self._file)

    def write(self, rows: Iterable[Any]) -> range:
        """Append rows, and return the numbers of their blocks."""
        first = len(self._file)
        for _ in self.write_blocks(rows):
            pass
        return range(first, len(self._file))

    def write_blocks(self, rows: Iterable[Any]) -> Iterator[list[Any]]:
        """Append rows, and yield those of each block once it is written."""
        source = iter(rows)
        while block := list(islice(source, self._block_rows)):
            yield from self._write_block(block)

    def _write_block(self, rows: list[Any]) -> Iterator[list[Any]]:
        data = pickle.dumps(rows, pickle.HIGHEST_PROTOCOL)
        fitting = max(len(rows) * self._block_bytes // len(data), 1)
        self._block_rows = min(fitting, 2 * self._block_rows)
        if len(rows) > 1 and len(data) > _OVERSIZE * self._block_bytes:
            del data
            for start in range(0, len(rows), fitting):
                yield from self._write_block(rows[start : start + fitting])
        else:
            self._file.append(data)
            self.size += len(data)
            self.block_bytes_max = max(self.block_bytes_max, len(data))
            yield rows

    def read(self, number: int) -> list[Any]:
        """Return the rows of a block."""
        rows: list[Any] = pickle.loads(self._file.read(number))
        return rows

    def rows(self, numbers: Iterable[int]) -> Iterator[Any]:
        """Return the rows of some blocks, reading one at a time."""
        return chain.from_iterable(map(self.read, numbers))


class PartitionedFile:
    """Several sequences of rows in one file. The caller appends to `buffers`, and calls `flush` now and then."""

    def __init__(self, space: SpillSpace, block_bytes: int, partitions: int) -> None:
        self._file = RowFile(space, block_bytes)
        self._blocks = [array("q") for _ in range(partitions)]
        self.buffers: list[list[Any]] = [[] for _ in range(partitions)]

    def flush(self) -> None:
        """Write and empty the buffers."""
        for numbers, rows in zip(self._blocks, self.buffers, strict=True):
            numbers.extend(self._file.write(rows))
            rows.clear()

    def has_rows(self, partition: int) -> bool:
        """Whether any rows of a partition were written."""
        return bool(self._blocks[partition])

    def read(self, partition: int) -> Iterator[Any]:
        """Return the written rows of a partition, in order."""
        return self._file.rows(self._blocks[partition])
