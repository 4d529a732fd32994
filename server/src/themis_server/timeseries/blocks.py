"""Points of one series, compressed: what rows become when they have been there for a while.

    format:1=1  block (MessagePack)

Numbers are compressed by pcodec, at about 1.5 bytes a point for readings at regular times. What it makes of the same
points may differ between its versions, so a block is made once, by the node that leads, and copied by the others.
"""

from __future__ import annotations

import zlib
from collections.abc import Callable
from functools import lru_cache
from typing import Any, Final

import msgspec
import numpy as np
from numpy.typing import NDArray
from pcodec import ChunkConfig, standalone  # type: ignore[import-untyped]

from themis_server.timeseries.columns import (
    DTYPES,
    Kind,
    bits_of,
    blank,
    bytes_of,
    kind_of,
    kinds_in,
    kinds_of,
    narrowed,
    present_of,
    texts,
    values_of,
)
from themis_server.timeseries.points import Column, Points
from themis_server.timeseries.rows import StoredColumn, UnreadablePoints

_FORMAT: Final = b"\x01"
_CONFIG: Final = ChunkConfig()
_PARSERS: Final[dict[int, Callable[[str], Any]]] = {
    Kind.FLOAT: float,
    Kind.INTEGER: int,
    Kind.BOOLEAN: lambda text: text == "true",
    Kind.TEXT: str,
}


class Block(msgspec.Struct, array_like=True, frozen=True, gc=False, omit_defaults=True):
    """Compressed columns. Of a field that some points lack, only the values that there are."""

    count: int
    times: bytes
    columns: tuple[StoredColumn, ...]
    mixed: dict[str, bytes] = {}
    """For each field with values of several types, the type of each value (a byte, compressed). The values themselves
    are stored as texts, which is how release 0.3 reads them."""


_encode: Final = msgspec.msgpack.Encoder().encode
_decode: Final = msgspec.msgpack.Decoder(Block).decode


def packed(points: Points) -> bytes:
    """Return the bytes of a block of points."""
    columns, mixed = [], {}
    for name, field in points.fields.items():
        column = narrowed(field)
        there = column.values if column.present is None else column.values[column.present]
        if there.dtype.kind == "O" and len(kinds_in(column)) > 1:
            mixed[name] = zlib.compress(kinds_of(there).tobytes())
            there = texts([str(value).lower() if isinstance(value, bool) else str(value) for value in there.tolist()])
        columns.append(StoredColumn(name, kind_of(there), _compressed(there), bits_of(column.present)))
    return _FORMAT + _encode(Block(len(points.times), _compressed(points.times), tuple(columns), mixed))


def count_of(raw: bytes) -> int:
    """Return how many points a block has; raises `UnreadablePoints`."""
    return _read(raw).count


def unpacked(raw: bytes) -> Points:
    """Return the points of a block; raises `UnreadablePoints`."""
    block = _read(raw)
    try:
        times = _times(block.times)
        fields = {column.name: _column(column, block.count, block.mixed.get(column.name)) for column in block.columns}
    except (msgspec.MsgspecError, zlib.error, KeyError, RuntimeError, ValueError) as error:
        raise UnreadablePoints(f"a block of points does not decode: {error}") from error
    return Points(times, fields)


def _read(raw: bytes) -> Block:
    if raw[:1] != _FORMAT:
        raise UnreadablePoints(f"a block of points has format {raw[:1].hex() or 'none'}, which is not known here")
    try:
        return _decode(memoryview(raw)[1:])
    except (msgspec.MsgspecError, UnicodeDecodeError) as error:
        raise UnreadablePoints(f"a block of points does not decode: {error}") from error


@lru_cache(maxsize=256)
def _times(raw: bytes) -> NDArray[np.int64]:
    """Return times: many series are measured at the same, which are compressed alike."""
    times = _expanded(Kind.INTEGER, raw)
    times.flags.writeable = False
    return times


def _column(column: StoredColumn, count: int, kinds: bytes | None) -> Column:
    there = _expanded(column.kind, column.values)
    if kinds is not None:
        there = texts([_PARSERS[kind](text) for kind, text in zip(zlib.decompress(kinds), there, strict=True)])
    present = present_of(column.present, count)
    if present is None:
        return Column(there)
    values = blank(column.kind, count)
    values[present] = there
    return Column(values, present)


def _compressed(values: NDArray[Any]) -> bytes:
    if values.dtype.kind in "if":
        return bytes(standalone.simple_compress(np.ascontiguousarray(values), _CONFIG))
    return zlib.compress(bytes_of(values))


def _expanded(kind: int, raw: bytes) -> NDArray[Any]:
    if kind in (Kind.BOOLEAN, Kind.TEXT):
        return values_of(kind, zlib.decompress(raw))
    found = standalone.simple_decompress(raw)
    return np.empty(0, DTYPES[kind]) if found is None else np.asarray(found)
