"""Makes the columns of a table of points. Their types are given, so they do not depend on which points are read."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from itertools import chain
from typing import Any, Final, TypeAlias

import msgspec
import numpy as np
import pyarrow as pa

from themis_server.schema.table_types import JSON
from themis_server.timeseries import field_types
from themis_server.timeseries.columns import DTYPES, Kind, decode_presence, decode_values
from themis_server.timeseries.field_types import EXACT_INTEGERS, PointTypes
from themis_server.timeseries.points import Column
from themis_server.timeseries.rows import SeriesArrays
from themis_server.worker.protocol.table_messages import FIELD, TAG
from themis_server.worker.tables import column_types
from themis_server.worker.tables.cells import split_sparse
from themis_server.worker.tables.chunks import REST, TIME
from themis_server.worker.tables.column_types import Array, Values
from themis_server.worker.tables.table_file import COLUMNS_MAX, Classes, Layout, Summary, common_attributes, layout_of

Page: TypeAlias = Sequence[SeriesArrays]
_Pieces: TypeAlias = list[tuple[int, Column]]
"""The values of a field in a page, each with its first row."""

_KINDS: Final = {"BOOLEAN": Kind.BOOLEAN, "BIGINT": Kind.INTEGER, "DOUBLE": Kind.FLOAT, "VARCHAR": Kind.TEXT}
_TIME_BYTES: Final = 8
_encode: Final = msgspec.json.Encoder().encode
_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode


class TypeOutgrown(Exception):
    """A value does not fit its column: it was written after the types were found."""


def point_layout(types: PointTypes, tags: Iterable[Sequence[bytes]], scan: Callable[[], Iterable[Page]]) -> Summary:
    """Return the columns, given pages with the tags of all series. With too many, it must `scan` all points."""
    classes: Classes = {}
    for page in tags:
        for name, cells in split_sparse([b"[%b]" % b",".join(page)], None).items():
            classes.setdefault(TAG + name, set()).update(Values(cells.texts).classes)
    layout = {FIELD + name: str(one) for name, one in types.fields} | layout_of({}, None, classes)
    if len(layout) <= COLUMNS_MAX:
        return Summary(layout)
    rows, counts = 0, Counter[str]()
    for series in chain.from_iterable(scan()):
        rows += (count := len(series.times) // _TIME_BYTES)
        names = [TAG + name for name in _members(series.tags)] + [FIELD + one.name for one in series.columns]
        counts.update(dict.fromkeys(names, count))
    chosen = frozenset(common_attributes(rows, counts))
    return Summary({name: one for name, one in layout.items() if name in chosen}, chosen)


def fixed_columns(*, has_rest: bool) -> Mapping[str, pa.DataType]:
    """Return the columns of a file before those of its layout."""
    return {TIME: pa.int64()} | ({REST: pa.string()} if has_rest else {})


def point_columns(page: Page, layout: Layout, *, has_nanoseconds: bool, has_rest: bool) -> list[Array]:
    """Return the `fixed_columns` of some points, and those of a layout. Raises `TypeOutgrown`."""
    times = np.frombuffer(b"".join([series.times for series in page]), "<i8")
    if not has_nanoseconds and field_types.are_fine(times).any():
        raise TypeOutgrown
    counts = [len(series.times) // _TIME_BYTES for series in page]
    fields, start = dict[str, _Pieces](), 0
    for series, count in zip(page, counts, strict=True):
        for one in series.columns:
            column = Column(decode_values(one.kind, one.values), decode_presence(one.present, count))
            fields.setdefault(one.name, []).append((start, column))
        start += count
    owners = pa.array(np.repeat(np.arange(len(page)), counts))
    tags = split_sparse([b"[%b]" % b",".join([series.tags for series in page])], None)
    columns: list[Array] = [pa.array(times), *([_rest(page, counts, fields, layout)] if has_rest else [])]
    for attribute, sql_type in layout.items():
        prefix, name = attribute[: len(TAG)], attribute[len(TAG) :]
        if prefix == FIELD and name in fields:
            columns.append(_field(fields[name], sql_type, len(times)))
        elif prefix == TAG and name in tags:
            values = Values(tags[name].texts)
            if not column_types.holds(sql_type, values.classes):
                raise TypeOutgrown
            columns.append(tags[name].spread(values.convert(sql_type), len(page)).take(owners))
        else:
            columns.append(pa.nulls(len(times), column_types.stored_as(sql_type)))
    return columns


def _field(pieces: _Pieces, sql_type: str, size: int) -> Array:
    if sql_type == JSON:
        texts = [None if one is None else _encode(one) for one in _as_objects(pieces, size)]
        return pa.array(texts, pa.string())
    values, is_present = np.zeros(size, DTYPES[_KINDS[sql_type]]), np.zeros(size, bool)
    for start, column in pieces:
        if not field_types.holds(sql_type, column):
            raise TypeOutgrown
        rows, where = slice(start, start + len(column.values)), True if column.present is None else column.present
        np.copyto(values[rows], column.values, where=where)
        is_present[rows] |= where
    if values.dtype.kind == "f":
        is_present &= ~np.isnan(values)
    return pa.array(values, column_types.stored_as(sql_type), mask=None if is_present.all() else ~is_present)


def _as_objects(pieces: _Pieces, size: int) -> list[Any]:
    """Return the values as JSON has them. Whether 2 is read as 2.0 depends on its neighbors, so both become 2."""
    found: list[Any] = [None] * size
    for start, column in pieces:
        rows = np.arange(len(column.values)) if column.present is None else np.flatnonzero(column.present)
        for row, value in zip((rows + start).tolist(), column.values[rows].tolist(), strict=True):
            if not isinstance(value, float):
                found[row] = value
            elif math.isinf(value):
                found[row] = "Infinity" if value > 0 else "-Infinity"
            elif not math.isnan(value):
                found[row] = int(value) if value.is_integer() and abs(value) <= EXACT_INTEGERS else value
    return found


def _rest(page: Page, counts: Sequence[int], fields: Mapping[str, _Pieces], layout: Layout) -> Array:
    others: list[dict[str, Any]] = [{} for _ in range(sum(counts))]
    for name in sorted([name for name in fields if FIELD + name not in layout]):
        for start, column in fields[name]:
            for row, value in enumerate(_as_objects([(0, column)], len(column.values)), start):
                if value is not None:
                    others[row][name] = value
    tags = [{name: one for name, one in _members(series.tags).items() if TAG + name not in layout} for series in page]
    owners = np.repeat(np.arange(len(page)), counts).tolist()
    rest = [{"tags": tags[owner], "fields": own} for owner, own in zip(owners, others, strict=True)]
    return pa.array([_encode(one) if any(one.values()) else None for one in rest], pa.string())
