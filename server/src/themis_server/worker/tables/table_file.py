"""A Parquet file with some rows of a table.

Its schema must be known before its first row. So the types are guessed from the first chunk, and if a later value does
not fit, the pass only goes on to classify all values, and another one writes them.
"""

from __future__ import annotations

import errno
import os
import shutil
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence, Set
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any, Final, TypeAlias

import msgspec
import numpy as np
import pyarrow as pa
import pyarrow.compute as pc
import pyarrow.parquet as pq

from themis_server.indexes.derived_files import DerivedFiles
from themis_server.indexes.segments import KEY_BYTES, Keys, key_array
from themis_server.schema.table_types import ANY, parts_of
from themis_server.worker.tables import column_types
from themis_server.worker.tables.chunks import KEY, NAME, TIME, Chunk, Documents
from themis_server.worker.tables.column_types import Array, Integers
from themis_server.worker.tables.nested_values import AnyValues, values_of

COLUMNS_MAX: Final = 500
"""Of attributes. With more, only the common ones are columns: `SELECT *` takes DuckDB 0.3 MiB for each."""
ROW: Final = "row"
"""The column of a file that lists rows of another."""

_COMMON_SHARE: Final = 100
"""An attribute is common if one in this many rows has it."""
_WITNESSES: Final = 4
_GROUP_ROWS: Final = 122_880
_GROUP_BYTES_MAX: Final = 32 << 20
_GROUP_MEMORY_SHARE: Final = 8
_BATCH_ROWS: Final = 16_384
_VECTOR_ROWS: Final = 2048
_VECTOR_BYTES: Final = 3 << 20
"""DuckDB reads up to `_VECTOR_ROWS` of a row group at once, and a result copies them several times."""
_DICTIONARY_BYTES: Final = 128 << 10
_SUMMARY: Final = b"themis"

Classes: TypeAlias = dict[str, set[int]]
"""The classes of the values of each attribute."""
Layout: TypeAlias = dict[str, str]
"""The type of each attribute that is a column."""


class Summary(msgspec.Struct):
    """What a file has. It is stored in the footer."""

    layout: Layout = {}
    """In the order of the file's columns."""
    chosen: frozenset[str] | None = None
    """The attributes that may be columns, if there are too many."""
    witnesses: dict[str, dict[int, list[int]]] = {}
    """For each attribute and each class of its values, the first rows that have one."""
    rows: int = 0
    named_rows: int = 0
    """How many have a name as their key, and not their uuid."""
    first_keys: list[bytes] = []
    """Of each row group."""
    nested: dict[str, str] = {}
    """The declared lists and structs, for which alone the classes of their attributes hold."""

    def classes(self, removed: frozenset[int] = frozenset()) -> Classes:
        """Return those that are sure to remain when some rows are removed."""
        found = {
            name: {one for one, rows in by_class.items() if not removed.issuperset(rows)}
            for name, by_class in self.witnesses.items()
        }
        return {name: classes for name, classes in found.items() if classes}

    def agrees_with(self, layout: Layout) -> bool:
        """Whether its values have the types of a table."""
        classes = self.classes()
        return all(
            [layout.get(name) == self.layout[name] for name in classes if column_types.has_values(classes[name])]
        )


def column_name(position: int) -> str:
    """Return what a file calls the attribute at a position of its layout."""
    return f"c{position}"


def keys_of(column: Array) -> Keys:
    """Return a column of storage keys, without a copy."""
    return np.frombuffer(column.buffers()[1], f"S{KEY_BYTES}", len(column), column.offset * KEY_BYTES)


def layout_of(declared: Mapping[str, str], chosen: Set[str] | None, *parts: Classes) -> Layout:
    """Return the columns of a table whose parts have values of some classes."""
    names = {name for part in parts for name in part if chosen is None or name in chosen}
    return {
        name: column_types.type_of({one for part in parts for one in part.get(name, ())}, declared.get(name, ANY))
        for name in [*declared, *sorted(names - declared.keys())]
    }


def common_attributes(rows: int, counts: Mapping[str, int]) -> list[str]:
    """Return those that are columns if there are too many, given how many rows have each."""
    ranked = sorted(counts, key=lambda name: (-counts[name], name))[:COLUMNS_MAX]
    return [name for name in ranked if counts[name] * _COMMON_SHARE >= rows]


class _WrongGuess(Exception):
    """A pass has found another layout, or None if there are too many attributes."""

    def __init__(self, layout: Layout | None) -> None:
        super().__init__()
        self.layout = layout


class TableWriter:
    """Writes the files of one table. Methods raise `OSError`."""

    def __init__(
        self, files: DerivedFiles, declared: Mapping[str, str], memory_bytes_max: int, free_bytes_min: int
    ) -> None:
        self._files = files
        self._declared = declared
        self._nested = {name: kind for name, kind in declared.items() if parts_of(kind)}
        self._group_bytes = min(memory_bytes_max // _GROUP_MEMORY_SHARE, _GROUP_BYTES_MAX)
        self._free_bytes_min = free_bytes_min

    def write(self, path: Path, source: Documents, others: Classes, chosen: frozenset[str] | None = None) -> Summary:
        """Write rows, in the types that also hold the classes of the table's `others`."""
        layout = None
        while True:
            try:
                return self._write_once(path, source, others, Summary(chosen=chosen, nested=self._nested), layout)
            except _WrongGuess as wrong:
                layout = wrong.layout
            if layout is None:
                chosen = frozenset([*self._declared, *common_attributes(*source.count_attributes())])

    def write_columns(
        self, path: Path, fixed: Mapping[str, pa.DataType], summary: Summary, batches: Iterable[list[Array]]
    ) -> None:
        """Write rows that have the layout of a summary already, and count them there."""
        with self._groups(path, fixed, summary.layout, summary) as groups:
            for columns in batches:
                groups.add(columns)
                summary.rows += len(columns[0])

    def write_rows(self, path: Path, rows: Integers) -> None:
        """Write a list of row numbers."""
        with self._parquet(path, pa.schema({ROW: pa.int64()})) as writer:
            writer.write_table(pa.table({ROW: pa.array(rows, pa.int64())}))

    def _write_once(
        self, path: Path, source: Documents, others: Classes, summary: Summary, layout: Layout | None
    ) -> Summary:
        fixed, fits = source.schema(has_rest=summary.chosen is not None), True

        def found_layout() -> Layout:
            return layout_of(self._declared, summary.chosen, others, summary.classes())

        with ExitStack() as stack:
            groups = None
            for chunk in source.chunks(summary.chosen):
                if summary.chosen is None and len(summary.witnesses.keys() | chunk.cells.keys()) > COLUMNS_MAX:
                    raise _WrongGuess(None)
                values = {name: values_of(one.texts, self._nested.get(name, ANY)) for name, one in chunk.cells.items()}
                _record(summary, chunk, values)
                layout = found_layout() if layout is None else layout
                fits = fits and all(
                    [name in layout and column_types.holds(layout[name], one.classes) for name, one in values.items()]
                )
                if fits:
                    groups = groups or stack.enter_context(self._groups(path, fixed, layout, summary))
                    groups.add(_columns(chunk, fixed, layout, values))
            summary.layout = found_layout()
            if layout is not None and layout != summary.layout:
                raise _WrongGuess(summary.layout)
            if groups is None:
                stack.enter_context(self._groups(path, fixed, summary.layout, summary))
        return summary

    @contextmanager
    def _groups(
        self, path: Path, fixed: Mapping[str, pa.DataType], layout: Layout, summary: Summary
    ) -> Iterator[_RowGroups]:
        typed = {column_name(at): column_types.stored_as(one) for at, one in enumerate(layout.values())}
        with self._parquet(path, schema := pa.schema({**fixed, **typed})) as writer:

            def write_group(rows: pa.Table) -> None:
                if KEY in fixed:
                    summary.first_keys.append(rows[KEY][0].as_py())
                    summary.named_rows += int(np.count_nonzero(pc.binary_length(rows[NAME])))
                writer.write_table(rows, len(rows))
                self._require_room(path)

            yield (groups := _RowGroups(schema, write_group, self._group_bytes))
            groups.flush()
            writer.add_key_value_metadata({_SUMMARY: msgspec.json.encode(summary)})  # type: ignore[dict-item]

    @contextmanager
    def _parquet(self, path: Path, schema: pa.Schema) -> Iterator[pq.ParquetWriter]:
        self._require_room(path)
        attributes: Any = [name for name in schema.names if name != KEY]
        repeating: Any = [name for name in attributes if name not in (NAME, TIME, ROW)]
        with (
            self._files.create(path) as stream,
            pq.ParquetWriter(
                stream,
                schema,
                compression="lz4",
                use_dictionary=repeating,
                write_statistics=attributes,
                dictionary_pagesize_limit=_DICTIONARY_BYTES,
                store_schema=False,
                store_decimal_as_integer=True,
            ) as writer,
        ):
            yield writer

    def _require_room(self, path: Path) -> None:
        if shutil.disk_usage(path.parent).free < self._free_bytes_min:
            raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))


class _RowGroups:
    """Collects chunks until they make a row group."""

    def __init__(self, schema: pa.Schema, write: Callable[[pa.Table], None], bytes_max: int) -> None:
        self._schema, self._write, self._bytes_max = schema, write, bytes_max
        self._batches: list[pa.RecordBatch] = []
        self._rows = self._bytes = 0

    def add(self, columns: list[Array]) -> None:
        self._batches.append(batch := pa.RecordBatch.from_arrays(columns, schema=self._schema))
        self._rows += len(batch)
        self._bytes += batch.nbytes
        vector_bytes = self._bytes * _VECTOR_ROWS // max(self._rows, _VECTOR_ROWS)
        if self._rows >= _GROUP_ROWS or self._bytes >= self._bytes_max or vector_bytes >= _VECTOR_BYTES:
            self.flush()

    def flush(self) -> None:
        if self._batches:
            self._write(pa.Table.from_batches(self._batches))
        self._batches, self._rows, self._bytes = [], 0, 0


def _record(summary: Summary, chunk: Chunk, values: Mapping[str, AnyValues]) -> None:
    for name, found in values.items():
        by_class = summary.witnesses.setdefault(name, {})
        for one in found.classes:
            if wanted := _WITNESSES - len(rows := by_class.setdefault(one, [])):
                rows += (chunk.cells[name].rows[found.positions_of(one)[:wanted]] + summary.rows).tolist()
    summary.rows += chunk.size


def _columns(chunk: Chunk, fixed: Mapping[str, Any], layout: Layout, values: Mapping[str, AnyValues]) -> list[Array]:
    columns = [chunk.fixed[name] for name in fixed]
    for name, sql_type in layout.items():
        if name in values:
            columns.append(chunk.cells[name].spread(values[name].convert(sql_type), chunk.size))
        else:
            columns.append(pa.nulls(chunk.size, column_types.stored_as(sql_type)))
    return columns


class TableFile:
    """A file whose rows are in the order of their storage keys. Raises `OSError`, also if it is damaged."""

    def __init__(self, files: DerivedFiles, path: Path) -> None:
        self.path = path
        with _as_os_error():
            self._file = pq.ParquetFile(pa.BufferReader(pa.py_buffer(files.map(path))))
            self.summary = msgspec.json.decode((self._file.metadata.metadata or {})[_SUMMARY], type=Summary)

    @property
    def fixed_columns(self) -> dict[str, pa.DataType]:
        """Those that are no attributes."""
        fields = list(self._file.schema_arrow)
        return {one.name: one.type for one in fields[: len(fields) - len(self.summary.layout)]}

    def batches(self) -> Iterator[Any]:
        """Yield all rows. A batch is within a row group, which bounds its size."""
        with _as_os_error():
            for group in range(self._file.num_row_groups):
                yield from self._file.iter_batches(_BATCH_ROWS, [group], use_threads=False)

    def rows_of(self, keys: Sequence[bytes]) -> Integers:
        """Return the rows that have some keys, which are sorted."""
        wanted, found, first_row = key_array(b"".join(keys)), [np.empty(0, np.int64)], 0
        starts = np.searchsorted(wanted, key_array(b"".join(self.summary.first_keys)))
        for group, some in enumerate(np.split(wanted, starts)[1:]):
            if len(some):
                with _as_os_error():
                    column: Array = self._file.read_row_group(group, [KEY], use_threads=False)[KEY].combine_chunks()
                stored = keys_of(column)
                at = np.minimum(np.searchsorted(stored, some), len(stored) - 1)
                found.append(first_row + at[stored[at] == some])
            first_row += self._file.metadata.row_group(group).num_rows
        return np.concatenate(found)


@contextmanager
def _as_os_error() -> Iterator[None]:
    try:
        yield
    except (ValueError, KeyError) as error:
        raise OSError(errno.EBADMSG, "the table file is damaged") from error
