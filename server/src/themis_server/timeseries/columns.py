"""Columns as bytes, and columns of one field that are of several types."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Final

import msgspec
import numpy as np
from numpy.typing import NDArray

from themis_server.timeseries.points import Column


class Kind:
    """Of what type the values of a column are; plain numbers, as each point needs one. Stored: never renumber."""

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
    """Return of what type values are."""
    return _KINDS[values.dtype.kind]


def texts(values: Sequence[str]) -> NDArray[Any]:
    """Return texts as an array."""
    found = np.empty(len(values), dtype=object)
    found[:] = values
    return found


def bytes_of(values: NDArray[Any]) -> bytes:
    """Return values as bytes."""
    if values.dtype.kind == "O":
        return _encode_texts(values.tolist())
    return values.astype(DTYPES[kind_of(values)], copy=False).tobytes()


def values_of(kind: int, raw: bytes) -> NDArray[Any]:
    """Return the values that `bytes_of` has made bytes of."""
    return texts(_decode_texts(raw)) if kind == Kind.TEXT else np.frombuffer(raw, DTYPES[kind])


def bits_of(present: NDArray[np.bool_] | None) -> bytes:
    """Return which points have a field, as bits; empty if all have it."""
    return b"" if present is None or present.all() else np.packbits(present).tobytes()


def present_of(bits: bytes, count: int) -> NDArray[np.bool_] | None:
    """Return what `bits_of` was given, for so many points."""
    return np.unpackbits(np.frombuffer(bits, np.uint8), count=count).astype(bool) if bits else None


def alike(kinds: set[int]) -> int:
    """Return as what values of several types can stand in one column: numbers as floats, anything else as objects."""
    if len(kinds) == 1:
        return next(iter(kinds))
    return Kind.FLOAT if kinds == {Kind.FLOAT, Kind.INTEGER} else Kind.TEXT


def turned(values: NDArray[Any], kind: int) -> NDArray[Any]:
    """Return values as those of another type that `alike` has named."""
    if kind_of(values) == kind:
        return values
    return values.astype(DTYPES[kind])


def kinds_of(values: NDArray[Any]) -> NDArray[np.uint8]:
    """Return the type of each value of an object column."""
    return np.array([KINDS_BY_TYPE[type(value)] for value in values.tolist()], np.uint8)


def narrowed(column: Column) -> Column:
    """Return an object column as numbers or booleans if that is all it has, as when a stray text was overwritten."""
    if column.values.dtype.kind != "O":
        return column
    kinds = kinds_in(column)
    return column if alike(kinds) == Kind.TEXT else selected(column, kinds)


def numeric(column: Column) -> Column | None:
    """Return the numbers of a column, with gaps for its texts and booleans; None if it has no numbers."""
    if column.values.dtype.kind != "O":
        return None if column.values.dtype.kind == "b" else column
    kinds = kinds_in(column) & {Kind.FLOAT, Kind.INTEGER}
    return selected(column, kinds) if kinds else None


def by_kind(column: Column) -> list[Column]:
    """Return a column as columns of one type each, as rows are stored."""
    if column.values.dtype.kind != "O":
        return [column]
    return [selected(column, {kind}) for kind in sorted(kinds_in(column))]


def kinds_in(column: Column) -> set[int]:
    """Return the types of the values that an object column has."""
    there = column.values if column.present is None else column.values[column.present]
    return {KINDS_BY_TYPE[one] for one in set(map(type, there.tolist()))}


def selected(column: Column, kinds: set[int]) -> Column:
    """Return the values of an object column that are of some types, with gaps for the others."""
    present = np.isin(kinds_of(column.values), list(kinds))
    if column.present is not None:
        present &= column.present
    values = blank(alike(kinds), len(present))
    values[present] = column.values[present]
    return Column(values, None if present.all() else present)


def joined(columns: Sequence[Column | None], counts: Sequence[int]) -> Column:
    """Put columns of one field behind each other; None stands for `counts` points without it."""
    whole = [column.values for column in columns if column is not None and column.present is None]
    if len(whole) == len(columns) and len({one.dtype for one in whole}) == 1:
        return Column(np.concatenate(whole))
    kind = alike({kind_of(column.values) for column in columns if column is not None})
    values: list[NDArray[Any]] = []
    present: list[NDArray[np.bool_]] = []
    for column, count in zip(columns, counts, strict=True):
        values.append(blank(kind, count) if column is None else turned(column.values, kind))
        if column is None or column.present is not None:
            present.append(np.zeros(count, bool) if column is None or column.present is None else column.present)
        else:
            present.append(np.ones(count, bool))
    has = np.concatenate(present)
    return Column(np.concatenate(values), None if has.all() else has)


def rows_of(column: Column, rows: slice | NDArray[Any]) -> Column:
    """Return some rows of a column."""
    present = None if column.present is None else column.present[rows]
    return Column(column.values[rows], None if present is None or present.all() else present)


def blank(kind: int, count: int) -> NDArray[Any]:
    """Return values that say nothing."""
    return texts([""] * count) if kind == Kind.TEXT else np.zeros(count, DTYPES[kind])
