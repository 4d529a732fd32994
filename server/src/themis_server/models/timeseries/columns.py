"""Columns as bytes, and columns of one field that are of several types."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Final

import msgspec
import numpy as np
from numpy.typing import NDArray

from themis_server.models.timeseries.points import Column


class Kind:
    """Of what type the values of a column are; plain numbers, as each point needs one. Stored: never renumber."""

    FLOAT: Final = 0
    INTEGER: Final = 1
    BOOLEAN: Final = 2
    TEXT: Final = 3


DTYPES: Final[dict[int, str]] = {Kind.FLOAT: "<f8", Kind.INTEGER: "<i8", Kind.BOOLEAN: "?", Kind.TEXT: "O"}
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
    """Return as what values of several types can stand in one column: numbers as floats, anything else as texts."""
    if len(kinds) == 1:
        return next(iter(kinds))
    return Kind.FLOAT if kinds == {Kind.FLOAT, Kind.INTEGER} else Kind.TEXT


def turned(values: NDArray[Any], kind: int) -> NDArray[Any]:
    """Return values as those of another type that `alike` has named."""
    if kind_of(values) == kind:
        return values
    if kind == Kind.FLOAT:
        return values.astype(np.float64)
    is_boolean = values.dtype.kind == "b"
    return texts([str(value).lower() if is_boolean else str(value) for value in values.tolist()])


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


def blank(kind: int, count: int) -> NDArray[Any]:
    """Return values that say nothing."""
    return texts([""] * count) if kind == Kind.TEXT else np.zeros(count, DTYPES[kind])
