"""Makes lists and structs of the arrays and objects that a schema describes. DuckDB's JSON would round decimals."""

from __future__ import annotations

from itertools import chain
from typing import Any, Final, TypeAlias

import msgspec
import numpy as np
import pyarrow as pa
import pyarrow.compute as pc

from themis_server.schema.table_types import JSON, NUMBER, list_of, parts_of
from themis_server.worker.tables import column_types
from themis_server.worker.tables.cells import as_texts
from themis_server.worker.tables.column_types import Array, Integers, Values

_NULL: Final = b"null"
_VECTOR_BYTES_MIN: Final[Any] = 1024
_DOUBLE: Final = r"\s*-?(?:0\.0*\d{1,17}|\d(?:\.\d{1,16})?|\d\d(?:\.\d{1,15})?)(?:[eE][-+]?\d\d?)?\s*"
_LONG_FRACTION: Final = rf"\.\d{{{column_types.SHORT_SCALE_MAX}}}0*[1-9]\d*[,\]]"
_ONLY_DOUBLES: Final[Any] = "[5e-324]"
"""Stands for a vector. No decimal holds it."""
_arrays: Final = msgspec.json.Decoder(list[list[msgspec.Raw]]).decode
_objects: Final = msgspec.json.Decoder(list[dict[str, msgspec.Raw]]).decode


def values_of(texts: Array, declared: str) -> AnyValues:
    """Classify some JSON texts of an attribute, with all that its declared type describes within them."""
    return NestedValues(texts, declared) if parts_of(declared) else Values(texts)


def _are_vectors(texts: Array) -> Array:
    """Find the long arrays of doubles. To classify each of their numbers would take ten times as long."""
    is_long = pc.greater(pc.binary_length(texts), _VECTOR_BYTES_MIN)
    if not pc.any(is_long).as_py():
        return is_long
    are_doubles = pc.match_substring_regex(texts, rf"^\[{_DOUBLE}(?:,{_DOUBLE})*\]$")
    return pc.and_(pc.and_(is_long, are_doubles), pc.match_substring_regex(texts, _LONG_FRACTION))


class NestedValues:
    """Some JSON texts that should be all arrays or all objects."""

    def __init__(self, texts: Array, declared: str, *, skips_vectors: bool = True) -> None:
        self._whole, self._is_list = Values(texts), declared.endswith("[]")
        self._with_vectors: tuple[Array, str] | None = None
        if skips_vectors and declared == list_of(NUMBER) and pc.any(is_vector := _are_vectors(texts)).as_py():
            self._with_vectors, texts = (texts, declared), pc.if_else(is_vector, _ONLY_DOUBLES, texts)
        parts, encoded = parts_of(declared), texts.cast(pa.binary()).to_pylist()
        opening, empty = (b"[", b"[]") if self._is_list else (b"{", b"{}")
        self._is_described = np.array([one.startswith(opening) for one in encoded], bool)
        joined = b"[%b]" % b",".join([one if one.startswith(opening) else empty for one in encoded])
        if self._is_list:
            arrays = _arrays(joined)
            self._offsets = np.cumsum([0, *map(len, arrays)])
            members = [[*chain.from_iterable(arrays), _NULL]]  # so that it is not empty
        else:
            objects, names = _objects(joined), {name for name, _ in parts}
            self._is_described &= np.array(list(map(names.issuperset, objects)), bool)
            members = [[one.get(name, _NULL) for one in objects] for name, _ in parts]
        self._parts = [values_of(as_texts(one), kind) for one, (_, kind) in zip(members, parts, strict=True)]
        self._inner = {
            one + shift: (part, one)
            for part, shift in zip(self._parts, column_types.shifts_of(declared), strict=True)
            for one in part.classes
            if column_types.has_values([one])
        }
        self._own = np.where(self._is_described, column_types.DESCRIBED, self._whole.each_class())
        self.classes: list[int] = [*np.flatnonzero(np.bincount(self._own)).tolist(), *self._inner]

    def positions_of(self, value_class: int) -> Integers:
        """Return where the values are that have a class, or hold one that has."""
        if value_class not in self._inner:
            return np.flatnonzero(self._own == value_class)
        part, inner = self._inner[value_class]
        found = part.positions_of(inner)
        return np.unique(np.searchsorted(self._offsets, found, "right") - 1) if self._is_list else found

    def convert(self, sql_type: str) -> Array:
        """Return them in a type that `holds` them."""
        if sql_type == column_types.DOUBLES or not (types := parts_of(sql_type)):
            return self._whole.convert(JSON)
        if self._with_vectors is not None:
            return NestedValues(*self._with_vectors, skips_vectors=False).convert(sql_type)
        parts = [part.convert(kind) for part, (_, kind) in zip(self._parts, types, strict=True)]
        stored, is_null = column_types.stored_as(sql_type), pa.array(~self._is_described)
        if self._is_list:
            return pa.ListArray.from_arrays(pa.array(self._offsets, pa.int32()), parts[0], type=stored, mask=is_null)
        return pa.StructArray.from_arrays(parts, fields=list(stored), mask=is_null)


AnyValues: TypeAlias = Values | NestedValues
