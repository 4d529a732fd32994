"""Column serialization, concatenation and type coercion, including mixed-type fields."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Final

import msgspec
import numpy as np
from numpy.typing import NDArray

from themis_server.timeseries.points import Column


class Kind:
    """The value type of a column. Plain ints rather than an enum, for speed. Stored on disk: never renumber."""

    FLOAT: Final = 0
    INTEGER: Final = 1
    BOOLEAN: Final = 2
    TEXT: Final = 3


DTYPES: Final[dict[int, str]] = {Kind.FLOAT: "<f8", Kind.INTEGER: "<i8", Kind.BOOLEAN: "?", Kind.TEXT: "O"}
KINDS_BY_TYPE: Final[dict[type, int]] = {float: Kind.FLOAT, int: Kind.INTEGER, bool: Kind.BOOLEAN, str: Kind.TEXT}
_KINDS: Final = {"f": Kind.FLOAT, "i": Kind.INTEGER, "b": Kind.BOOLEAN, "O": Kind.TEXT}

_encode_texts: Final = msgspec.msgpack.Encoder().encode
_decode_texts: Final = msgspec.msgpack.Decoder(list[str]).decode


def kind_of(values: NDArray[Any]) -> int:
    """Return the type of an array's values."""
    return _KINDS[values.dtype.kind]


def string_array(values: Sequence[str]) -> NDArray[Any]:
    """Return strings as an object array."""
    found = np.empty(len(values), dtype=object)
    found[:] = values
    return found


def encode_values(values: NDArray[Any]) -> bytes:
    """Serialize values."""
    if values.dtype.kind == "O":
        return _encode_texts(values.tolist())
    return values.astype(DTYPES[kind_of(values)], copy=False).tobytes()


def decode_values(kind: int, raw: bytes) -> NDArray[Any]:
    """The inverse of `encode_values`."""
    return string_array(_decode_texts(raw)) if kind == Kind.TEXT else np.frombuffer(raw, DTYPES[kind])


def encode_presence(present: NDArray[np.bool_] | None) -> bytes:
    """Encode a presence mask as a bitmap; empty if every point has the field."""
    return b"" if present is None or present.all() else np.packbits(present).tobytes()


def decode_presence(bits: bytes, count: int) -> NDArray[np.bool_] | None:
    """The inverse of `encode_presence`, for `count` points."""
    return np.unpackbits(np.frombuffer(bits, np.uint8), count=count).astype(bool) if bits else None


def common_kind(kinds: set[int]) -> int:
    """Return the type that can hold all of `kinds`: float for numbers, otherwise object."""
    if len(kinds) == 1:
        return next(iter(kinds))
    return Kind.FLOAT if kinds == {Kind.FLOAT, Kind.INTEGER} else Kind.TEXT


def cast_values(values: NDArray[Any], kind: int) -> NDArray[Any]:
    """Cast values to a type returned by `common_kind`."""
    if kind_of(values) == kind:
        return values
    return values.astype(DTYPES[kind])


def kinds_of(values: NDArray[Any]) -> NDArray[np.uint8]:
    """Return the type of each value of an object column."""
    return np.array([KINDS_BY_TYPE[type(value)] for value in values.tolist()], np.uint8)


def narrow_column(column: Column) -> Column:
    """Convert an object column to numbers or booleans if it has only those, e.g. after a string was overwritten."""
    if column.values.dtype.kind != "O":
        return column
    kinds = kinds_in(column)
    return column if common_kind(kinds) == Kind.TEXT else select_kinds(column, kinds)


def numeric(column: Column) -> Column | None:
    """Return the numbers of a column, with gaps for strings and booleans; None if it has no numbers."""
    if column.values.dtype.kind != "O":
        return None if column.values.dtype.kind == "b" else column
    kinds = kinds_in(column) & {Kind.FLOAT, Kind.INTEGER}
    return select_kinds(column, kinds) if kinds else None


def by_kind(column: Column) -> list[Column]:
    """Split a column into one column per type, as rows store them."""
    if column.values.dtype.kind != "O":
        return [column]
    return [select_kinds(column, {kind}) for kind in sorted(kinds_in(column))]


def kinds_in(column: Column) -> set[int]:
    """Return the types of the values that an object column has."""
    stored = column.values if column.present is None else column.values[column.present]
    return {KINDS_BY_TYPE[item] for item in set(map(type, stored.tolist()))}


def select_kinds(column: Column, kinds: set[int]) -> Column:
    """Return the values of an object column that have one of `kinds`, with gaps for the others."""
    present = np.isin(kinds_of(column.values), list(kinds))
    if column.present is not None:
        present &= column.present
    values = blank(common_kind(kinds), len(present))
    values[present] = column.values[present]
    return Column(values, None if present.all() else present)


def concat_columns(columns: Sequence[Column | None], counts: Sequence[int]) -> Column:
    """Concatenate columns of one field; None stands for `counts` points without it."""
    dense = [column.values for column in columns if column is not None and column.present is None]
    if len(dense) == len(columns) and len({item.dtype for item in dense}) == 1:
        return Column(np.concatenate(dense))
    kind = common_kind({kind_of(column.values) for column in columns if column is not None})
    values: list[NDArray[Any]] = []
    present: list[NDArray[np.bool_]] = []
    for column, count in zip(columns, counts, strict=True):
        values.append(blank(kind, count) if column is None else cast_values(column.values, kind))
        if column is None or column.present is not None:
            present.append(np.zeros(count, bool) if column is None or column.present is None else column.present)
        else:
            present.append(np.ones(count, bool))
    mask = np.concatenate(present)
    return Column(np.concatenate(values), None if mask.all() else mask)


def take_rows(column: Column, rows: slice | NDArray[Any]) -> Column:
    """Select rows of a column."""
    present = None if column.present is None else column.present[rows]
    return Column(column.values[rows], None if present is None or present.all() else present)


def blank(kind: int, count: int) -> NDArray[Any]:
    """Return placeholder values for absent points."""
    return string_array([""] * count) if kind == Kind.TEXT else np.zeros(count, DTYPES[kind])
