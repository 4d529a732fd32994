"""Builds the columns of a data frame.

Rows are converted to Arrow columns one response at a time, and pandas and Polars read those. A column whose values have
no common type, such as numbers and strings, holds the JSON of each. One of ISO 8601 strings holds dates or times.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from decimal import Decimal
from importlib import import_module
from itertools import chain
from typing import TYPE_CHECKING, Any, Final, Literal, NamedTuple, TypeAlias, cast

import msgspec

from themis._codec.arrow_fields import JSON, metadata_of
from themis._codec.exact_float import ExactFloat
from themis._codec.json_codec import encode_json
from themis._codec.time_columns import as_times
from themis.errors import EncodingError

if TYPE_CHECKING:
    import pandas
    import polars
    import pyarrow

__all__ = ["VALUE", "FrameBuilder", "Library", "load"]

Library: TypeAlias = Literal["pyarrow", "pandas", "polars"]

_EXTRAS: Final[dict[Library, str]] = {"pyarrow": "arrow", "pandas": "pandas", "polars": "polars"}
VALUE: Final = "value"
"""The column name for rows that are not objects."""
_IDENTIFIERS: Final = frozenset({"_key", "_id", "_rev", "_from", "_to"})
_AS_JSON: Final = metadata_of(JSON)
_decode: Final = msgspec.json.Decoder().decode


def load(library: Library) -> Any:
    """Import an optional dependency. The ImportError says how to install it."""
    try:
        return import_module(library)
    except ImportError as error:
        raise ImportError(f"this needs {library}: pip install 'themis-python[{_EXTRAS[library]}]'") from error


def _has_coerced_boolean(pyarrow: Any, type_: Any, values: list[Any]) -> bool:
    """Whether Arrow has made 1.0 or 0.0 of a boolean, as it does among floats, at any depth."""
    if pyarrow.types.is_floating(type_):
        return bool in set(map(type, values))
    if pyarrow.types.is_list(type_):
        return _has_coerced_boolean(pyarrow, type_.value_type, list(chain.from_iterable(filter(None, values))))
    return pyarrow.types.is_struct(type_) and any(
        _has_coerced_boolean(pyarrow, field.type, [value.get(field.name) for value in values if value])
        for field in type_
    )


class _Chunk(NamedTuple):
    """Values of a column."""

    array: Any
    is_json: bool = False
    unrounded: list[Any] | None = None
    """The values, if the doubles of the array round some."""

    def values(self) -> Iterator[Any]:
        """The values as Python objects."""
        values = self.unrounded or self.array.to_pylist()
        return (None if text is None else _decode(text) for text in values) if self.is_json else iter(values)


def _as_decimals(chunks: Sequence[_Chunk]) -> list[Decimal | None] | None:
    """Return a column of numbers as decimals if doubles would make different ones equal, as the times of points."""
    values = [value for chunk in chunks for value in chunk.values()]
    numbers = [value for value in values if value is not None]
    if not {int, float, ExactFloat}.issuperset(map(type, numbers)) or len(set(map(float, numbers))) == len(
        set(numbers)
    ):
        return None
    return [None if value is None else Decimal(str(value)) for value in values]


class FrameBuilder:
    """Accumulates batches of rows as Arrow columns.

    Args:
        for_pandas: Whether objects and arrays will become Python values. They are held as JSON until then, because
            an Arrow struct would gain the attributes of all other objects in its column.
    """

    def __init__(self, *, for_pandas: bool = False) -> None:
        self._pyarrow = load("pyarrow")
        self._for_pandas = for_pandas
        self._parts: list[tuple[int, dict[str, _Chunk]]] = []
        self._has_objects: bool | None = None

    def add(self, rows: Sequence[Any]) -> None:
        """Append rows. Raises EncodingError if objects and non-objects are mixed."""
        objects = self._objects(rows)
        names = dict.fromkeys(chain.from_iterable(objects))
        self._parts.append((len(rows), {name: self._chunk([row.get(name) for row in objects]) for name in names}))

    def declare(self, names: Iterable[str]) -> None:
        """Add columns without rows, and so without a type."""
        self._parts.append((0, {name: _Chunk(self._pyarrow.nulls(0)) for name in names}))

    def __len__(self) -> int:
        return sum(count for count, _ in self._parts)

    def table(self) -> pyarrow.Table:
        """Return the rows as an Arrow table."""
        fields: list[Any] = []
        arrays: list[Any] = []
        for name, (array, is_json, _) in self._columns():
            fields.append(self._pyarrow.field(name, array.type, metadata=_AS_JSON if is_json else None))
            arrays.append(array)
        return cast("pyarrow.Table", self._pyarrow.table(arrays, schema=self._pyarrow.schema(fields)))

    def to_pandas(self) -> pandas.DataFrame:
        """Return the rows as a pandas DataFrame."""
        library = load("pandas")
        columns = {name: self._series(library, column) for name, column in self._columns()}
        return cast("pandas.DataFrame", library.DataFrame(columns, copy=True))

    def to_polars(self) -> polars.DataFrame:
        """Return the rows as a Polars DataFrame."""
        return cast("polars.DataFrame", load("polars").from_arrow(self.table()))

    def _objects(self, rows: Sequence[Any]) -> Sequence[dict[str, Any]]:
        """Return the rows as objects. A null row has no attributes and is compatible with either kind."""
        kinds = {type(row) is dict for row in rows if row is not None}
        if self._has_objects is None and kinds:
            self._has_objects = True in kinds
        if kinds - {self._has_objects}:
            raise EncodingError("cannot build columns: some rows are objects and some are not")
        if self._has_objects is False:
            return [{VALUE: row} for row in rows]
        return rows if None not in rows else [row or {} for row in rows]

    def _columns(self) -> Iterator[tuple[str, _Chunk]]:
        """Yield the columns in order of first appearance, with nulls for batches that lack them."""
        for name in dict.fromkeys(chain.from_iterable(part for _, part in self._parts)):
            column = self._joined([part.get(name) or _Chunk(self._pyarrow.nulls(count)) for count, part in self._parts])
            if self._pyarrow.types.is_string(column.array.type) and not (column.is_json or name in _IDENTIFIERS):
                column = _Chunk(as_times(self._pyarrow, column.array))
            yield name, column

    def _joined(self, chunks: list[_Chunk]) -> _Chunk:
        """The values of a column as one array, of a type that all of them have."""
        if any(chunk.unrounded for chunk in chunks) and (decimals := _as_decimals(chunks)) is not None:
            chunks = [self._chunk(decimals)]
        null = self._pyarrow.null()
        kinds = {(chunk.array.type, chunk.is_json) for chunk in chunks if chunk.array.type != null}
        if len(kinds) <= 1:
            ((type_, is_json),) = kinds or ((null, False),)
            return _Chunk(self._pyarrow.chunked_array([chunk.array.cast(type_) for chunk in chunks], type_), is_json)
        joined = self._chunk([value for chunk in chunks for value in chunk.values()])
        return _Chunk(self._pyarrow.chunked_array([joined.array]), joined.is_json)

    def _chunk(self, values: list[Any]) -> _Chunk:
        try:
            array = self._pyarrow.array(values)
        except (self._pyarrow.ArrowException, OverflowError):  # no type holds them all
            array = None
        if array is not None and _has_coerced_boolean(self._pyarrow, array.type, values):
            array = None
        if array is not None and not (self._for_pandas and self._pyarrow.types.is_nested(array.type)):
            is_rounded = self._pyarrow.types.is_floating(array.type) and ExactFloat in map(type, values)
            return _Chunk(array, unrounded=values if is_rounded else None)
        texts = [None if value is None else encode_json(value).decode() for value in values]
        return _Chunk(self._pyarrow.array(texts, self._pyarrow.string()), is_json=True)

    def _series(self, library: Any, chunk: _Chunk) -> Any:
        array, is_json, _ = chunk
        types = self._pyarrow.types
        if is_json:
            return library.Series(list(chunk.values()), dtype=object)
        if array.null_count and types.is_integer(array.type):
            # As floats, which pandas makes of them otherwise, they lose digits beyond 2^53.
            return array.to_pandas(types_mapper={array.type: library.Int64Dtype()}.get)
        if array.null_count and types.is_boolean(array.type):
            return array.to_pandas(types_mapper={array.type: library.BooleanDtype()}.get)
        if types.is_date(array.type):  # as datetime64, they would be written back as times
            return array.to_pandas(types_mapper=library.ArrowDtype)
        return array.to_pandas()
