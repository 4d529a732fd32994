"""The compressed block format, into which compaction rewrites the points of one series.

    format:1=1  block (MessagePack)

Numbers are compressed with pcodec, to about 1.5 bytes per point for regular readings. Its output may differ between
versions, so the leader builds each block once and the followers copy it.

From release 0.8 on, a large block ends with a summary. Earlier releases ignore it, and their blocks have none.
"""

from __future__ import annotations

import zlib
from collections.abc import Callable, Collection
from functools import lru_cache
from typing import Any, Final

import msgspec
import numpy as np
from numpy.typing import NDArray
from pcodec import ChunkConfig, standalone  # type: ignore[import-untyped]

from themis_server.timeseries.columns import (
    DTYPES,
    Kind,
    blank,
    decode_presence,
    decode_values,
    encode_presence,
    encode_values,
    kind_of,
    kinds_in,
    kinds_of,
    narrow_column,
    string_array,
)
from themis_server.timeseries.points import Column, Points
from themis_server.timeseries.rows import CorruptPoints, StoredColumn
from themis_server.timeseries.summaries import FieldSummary, Summary, summarize

_FORMAT: Final = b"\x01"
SUMMARIZED_POINTS_MIN: Final = 256
"""A summary takes about 80 bytes for each field, which would inflate smaller blocks."""
_VALUE_BYTES: Final = 8
_INFLATION_MAX: Final = 1032
"""Of zlib."""
_CONFIG: Final = ChunkConfig()
_PARSERS: Final[dict[int, Callable[[str], Any]]] = {
    Kind.FLOAT: float,
    Kind.INTEGER: int,
    Kind.BOOLEAN: lambda text: text == "true",
    Kind.TEXT: str,
}


class Block(msgspec.Struct, array_like=True, frozen=True, gc=False, omit_defaults=True):
    """Compressed columns. A sparse field stores only the values that are present."""

    count: int
    times: bytes
    columns: tuple[StoredColumn, ...]
    mixed: dict[str, bytes] = {}
    """For each mixed-type field, the type of each value (one byte, compressed). The values are stored as strings, which
    is how release 0.3 reads them.
    """
    summary: tuple[int, int, tuple[FieldSummary | None, ...]] | None = None
    """The first and the last time, and what `summarize` makes of each column."""


_encode: Final = msgspec.msgpack.Encoder().encode
_decode: Final = msgspec.msgpack.Decoder(Block).decode


def encode_block(points: Points) -> bytes:
    """Encode points as a block."""
    columns, mixed, times = [], {}, points.times
    narrowed = {name: narrow_column(field) for name, field in points.fields.items()}
    for name, column in narrowed.items():
        stored = column.values if column.present is None else column.values[column.present]
        if stored.dtype.kind == "O" and len(kinds_in(column)) > 1:
            mixed[name] = zlib.compress(kinds_of(stored).tobytes())
            stored = string_array(
                [str(value).lower() if isinstance(value, bool) else str(value) for value in stored.tolist()]
            )
        columns.append(StoredColumn(name, kind_of(stored), _compress(stored), encode_presence(column.present)))
    summary = None
    if len(times) >= SUMMARIZED_POINTS_MIN:
        summary = times.item(0), times.item(-1), tuple([summarize(times, column) for column in narrowed.values()])
    return _FORMAT + _encode(Block(len(times), _compress(times), tuple(columns), mixed, summary))


def point_count(raw: bytes) -> int:
    """Return the number of points in a block; raises `CorruptPoints`."""
    return _read(raw).count


def block_fields(raw: bytes) -> list[str]:
    """Return the names of a block's fields, without decompressing it; raises `CorruptPoints`."""
    return [column.name for column in _read(raw).columns]


def block_span(raw: bytes) -> tuple[int, int]:
    """Return the first and the last time of a block; raises `CorruptPoints`."""
    try:
        times = _times(_read(raw).times)
    except (RuntimeError, ValueError) as error:
        raise CorruptPoints(f"a block of points does not decode: {error}") from error
    return times.item(0), times.item(-1)


def block_summary(raw: bytes, names: Collection[str] = ()) -> Summary | None:
    """Return the summary of what `decode_block` would; None if a field has none. Raises `CorruptPoints`."""
    block = _read(raw)
    if block.summary is None:
        return None
    first, last, summaries = block.summary
    fields = {}
    for column, summary in zip(block.columns, summaries, strict=True):
        if not names or column.name in names:
            if summary is None:
                return None
            fields[column.name] = summary
    return Summary(first, last, fields)


def decoded_size(raw: bytes, names: Collection[str] = ()) -> tuple[int, int]:
    """Return the number of fields that `decode_block` would return, and about the most bytes."""
    block = _read(raw)
    columns = [column for column in block.columns if not names or column.name in names]
    texts = sum([len(column.values) for column in columns if column.kind == Kind.TEXT])
    return len(columns), block.count * (len(columns) + 1) * _VALUE_BYTES + texts * _INFLATION_MAX


def decode_block(raw: bytes, names: Collection[str] = ()) -> Points:
    """Decode a block, with only the fields that have some `names` if any are given; raises `CorruptPoints`."""
    block = _read(raw)
    columns = [column for column in block.columns if not names or column.name in names]
    try:
        times = _times(block.times)
        fields = {column.name: _column(column, block.count, block.mixed.get(column.name)) for column in columns}
    except (msgspec.MsgspecError, zlib.error, KeyError, RuntimeError, ValueError) as error:
        raise CorruptPoints(f"a block of points does not decode: {error}") from error
    return Points(times, fields)


def _read(raw: bytes) -> Block:
    if raw[:1] != _FORMAT:
        raise CorruptPoints(f"a block of points has the unknown format {raw[:1].hex() or 'none'}")
    try:
        return _decode(memoryview(raw)[1:])
    except (msgspec.MsgspecError, UnicodeDecodeError) as error:
        raise CorruptPoints(f"a block of points does not decode: {error}") from error


@lru_cache(maxsize=256)
def _times(raw: bytes) -> NDArray[np.int64]:
    """Decompress timestamps. Cached, because many series share the same ones."""
    times = _decompress(Kind.INTEGER, raw)
    times.flags.writeable = False
    return times


def _column(column: StoredColumn, count: int, kinds: bytes | None) -> Column:
    stored = _decompress(column.kind, column.values)
    if kinds is not None:
        stored = string_array([_PARSERS[kind](text) for kind, text in zip(zlib.decompress(kinds), stored, strict=True)])
    present = decode_presence(column.present, count)
    if present is None:
        return Column(stored)
    values = blank(column.kind, count)
    values[present] = stored
    return Column(values, present)


def _compress(values: NDArray[Any]) -> bytes:
    if values.dtype.kind in "if":
        return bytes(standalone.simple_compress(np.ascontiguousarray(values), _CONFIG))
    return zlib.compress(encode_values(values))


def _decompress(kind: int, raw: bytes) -> NDArray[Any]:
    if kind in (Kind.BOOLEAN, Kind.TEXT):
        return decode_values(kind, zlib.decompress(raw))
    found = standalone.simple_decompress(raw)
    return np.empty(0, DTYPES[kind]) if found is None else np.asarray(found)
