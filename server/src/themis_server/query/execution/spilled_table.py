"""The build side of a hash join that has outgrown memory: small blocks on disk, ordered by hash.

The entities of a key are packed into bytes, which take a fraction of their memory. There are three ways to probe:

    the packed table fits in memory   it is loaded
    many rows, all of them needed     a Grace join: their keys are partitioned, and each partition is loaded once
    otherwise                         a probe reads the block of its key

The Grace join writes the matches of each partition in the order of its keys. Reading the probe rows again, and for each
the next match of its partition, restores their order without a sort.
"""

from __future__ import annotations

import marshal
import pickle
from array import array
from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, islice
from typing import Any, Final

from themis_server.query.buffers.rows import Row
from themis_server.query.spill.rows import PartitionedFile, RowFile
from themis_server.query.spill.space import MemoryWatch, SpillSpace

Entry = tuple[int, Any, bytes]
"""The hash of a key, the key, and packed entities that have it."""
_Match = bytes | tuple[Any]
"""All packed entities of a key; or the key, if they are too many to hold or copy."""

_MARSHAL_VERSION: Final = 2
"""Most entities are built-in values that share nothing, which marshal packs several times faster than pickle."""
_SLICE_ENTITIES: Final = 32
_MATCH_BYTES_MAX: Final = 1024
_BLOCK_BYTES: Final = 512
"""A single probe decodes a whole block."""
_MEMORY_PER_BLOCK: Final = 256
"""A block takes 16 bytes of memory, so there is at most one for this many bytes of the memory limit."""
_MEMORY_PER_PARTITION: Final = 64 << 10
"""Likewise for partitions, each of which holds a block of matches."""
_MEMORY_PER_ROW: Final = 64
"""Likewise for the probe rows of one pass over the table."""
_ENTRY_BYTES: Final = 150
"""The memory of a loaded entry beyond its size on disk."""
_LOADED_SHARE: Final = 3
_PARTITION_SHARE: Final = 32
"""The table is loaded if it fits one of so many parts of the memory limit; a partition takes one of so many."""
_STREAM_BLOCK_BYTES: Final = range(2 << 10, 16 << 10)
_CHUNK_ROWS: Final = 32_768


def entries_of(keys: Sequence[Any], buckets: Sequence[list[Any]]) -> Iterable[Entry]:
    """Pack the entities of each key; those of a frequent one in slices."""
    if max(map(len, buckets)) > _SLICE_ENTITIES:
        starts = [(at, start) for at, one in enumerate(buckets) for start in range(0, len(one), _SLICE_ENTITIES)]
        keys = [keys[at] for at, _ in starts]
        buckets = [buckets[at][start : start + _SLICE_ENTITIES] for at, start in starts]
    return zip(map(hash, keys), keys, map(_pack, buckets), strict=True)


class SpilledTable:
    """A hash table on disk."""

    def __init__(self, space: SpillSpace, entries: Iterable[Entry], size: int) -> None:
        """Write entries, which are ordered by hash and take about `size` bytes."""
        self._space = space
        self._file = RowFile(space, max(_BLOCK_BYTES, size * _MEMORY_PER_BLOCK // space.memory_bytes_max))
        self._last_hashes = array("q")
        count = 0
        for block in self._file.write_blocks(_coalesced(entries)):
            self._last_hashes.append(hash(block[-1][0]))
            count += len(block)
        self._loaded_bytes = self._file.size + count * _ENTRY_BYTES
        self._loaded = self._load_all() if self._loaded_bytes * _LOADED_SHARE <= space.memory_bytes_max else None

    def get(self, key: Any, default: tuple[()]) -> Iterable[Any]:
        """Return the entities with a key, in scan order, like `dict.get`."""
        if self._loaded is None:
            return self._read(key)
        match = self._loaded.get(key)
        if match is None:
            return default
        return _unpack(match) if isinstance(match, bytes) else self._read(key)

    def _read(self, key: Any) -> Iterable[Any]:
        code = hash(key)
        numbers = self._blocks(code, code)
        if len(numbers) == 1:
            return self._read_block(numbers[0], key)
        return chain.from_iterable(self._read_block(number, key) for number in numbers)

    def _read_block(self, number: int, key: Any) -> list[Any]:
        found = []
        for other, packed in self._file.read(number):
            if other == key:
                found += _unpack(packed)
        return found

    def _blocks(self, low: int, high: int) -> range:
        """Return the blocks that may have hashes from `low` to `high`."""
        hashes = self._last_hashes
        first = last = bisect_left(hashes, low)
        if first < len(hashes) and hashes[first] <= high:
            last = bisect_right(hashes, high, first)
        return range(first, min(last + 1, len(hashes)))

    def _load(self, numbers: Iterable[int], matches: dict[Any, _Match]) -> dict[Any, _Match]:
        for key, packed in chain.from_iterable(map(self._file.read, numbers)):
            matches[key] = (key,) if key in matches or len(packed) > _MATCH_BYTES_MAX else packed
        return matches

    def _load_all(self) -> dict[Any, _Match] | None:
        """Return the whole table; None if other operators leave no room for it."""
        matches: dict[Any, _Match] = {}
        watch = MemoryWatch(self._space)
        for number in range(len(self._last_hashes)):
            self._load((number,), matches)
            if len(matches) >= watch.check_at and watch.is_full(len(matches)):
                return None
        return matches

    def join(self, rows: Iterator[tuple[Any, Row]]) -> Iterator[tuple[Iterable[Any], Row]]:
        """Map each (key, row) to (entities, row), in order. Rows without a match may be omitted."""
        get, memory = self.get, self._space.memory_bytes_max
        partitions = self._loaded_bytes * _PARTITION_SHARE // memory + 1
        is_partitioned = self._loaded is None and partitions * _MEMORY_PER_PARTITION <= memory
        # Fewer probes than blocks cost less than a pass over the table.
        for key, row in islice(rows, len(self._last_hashes)) if is_partitioned else rows:
            yield get(key, ()), row
        for first in rows:
            yield from self._grace_join(chain([first], islice(rows, memory // _MEMORY_PER_ROW)), partitions)

    def _grace_join(self, rows: Iterator[tuple[Any, Row]], partitions: int) -> Iterator[tuple[Iterable[Any], Row]]:
        space, hashes = self._space, self._last_hashes
        # The greatest hash of each partition.
        bounds = sorted({*hashes[:: -(len(hashes) // partitions + 1)]})
        size = space.memory_bytes_max // (_PARTITION_SHARE * len(bounds))
        size = min(max(size, _STREAM_BLOCK_BYTES.start), _STREAM_BLOCK_BYTES.stop)
        probes, matches = RowFile(space, _STREAM_BLOCK_BYTES.stop), RowFile(space, size)
        keys = PartitionedFile(space, size, len(bounds))
        self._partition(rows, bounds, probes, keys)
        streams = []
        for at, high in enumerate(bounds):
            low = bounds[at - 1] + 1 if at else -(1 << 63)
            table = self._load(self._blocks(low, high) if keys.has_rows(at) else (), {})
            written = matches.write(map(table.get, keys.read(at)))
            streams.append(matches.rows(written))
            del table
        del keys
        for at, row in probes.rows(range(len(probes))):
            if (match := next(streams[at])) is not None:
                yield _unpack(match) if match.__class__ is bytes else self._read(match[0]), row

    def _partition(
        self, rows: Iterator[tuple[Any, Row]], bounds: Sequence[int], probes: RowFile, keys: PartitionedFile
    ) -> None:
        """Write each row with its partition to `probes`, and its key to `keys`."""
        held, watch, end = keys.buffers, MemoryWatch(self._space), len(bounds)

        def numbered() -> Iterator[tuple[int, Row]]:
            count = 0
            for key, row in rows:
                if (at := bisect_left(bounds, hash(key))) == end:
                    continue
                held[at].append(key)
                yield at, row
                count += 1
                if count >= watch.check_at and (watch.is_full(count) or count >= _CHUNK_ROWS):
                    keys.flush()
                    watch.restart()
                    count = 0

        probes.write(numbered())
        keys.flush()


def _coalesced(entries: Iterable[Entry]) -> Iterator[tuple[Any, bytes]]:
    """Join the small pieces that one key has in several runs."""
    last, size = None, 0
    pieces: list[bytes] = []
    for _, key, packed in entries:
        if pieces and (key != last or size > _MATCH_BYTES_MAX):
            yield last, pieces[0] if len(pieces) == 1 else _joined(pieces)
            pieces, size = [], 0
        pieces.append(packed)
        last, size = key, size + len(packed)
    if pieces:
        yield last, _joined(pieces)


def _joined(pieces: list[bytes]) -> bytes:
    return _pack([*chain.from_iterable(map(_unpack, pieces))])


def _pack(entities: list[Any]) -> bytes:
    try:
        return marshal.dumps(entities, _MARSHAL_VERSION)
    except ValueError:  # an `ExactFloat` is not built in
        return marshal.dumps(pickle.dumps(entities, pickle.HIGHEST_PROTOCOL), _MARSHAL_VERSION)


def _unpack(packed: bytes) -> list[Any]:
    found = marshal.loads(packed)
    entities: list[Any] = pickle.loads(found) if found.__class__ is bytes else found
    return entities
