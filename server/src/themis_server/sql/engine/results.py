"""Reads the result of a statement in batches, and encodes them."""

from __future__ import annotations

import io
from bisect import bisect_left
from collections.abc import Set
from itertools import accumulate, chain, compress
from typing import Final, NamedTuple, TypeAlias

import duckdb
import msgspec
import pyarrow as pa
import pyarrow.ipc
from duckdb.sqltypes import DuckDBPyType

from themis_server.schema.sql_names import identifier
from themis_server.sql.engine.json_rows import row_expressions, with_long_texts
from themis_server.sql.messages import FRAME_BYTES_MAX, Batch, Column, Format, SqlError

CHUNK_ROWS: Final = 2048
_FRAME_OVERHEAD: Final = 1 << 20
_AS_FLOAT: Final = {b"themis.frame_type": b"float64"}
"""Marks a decimal that nobody has declared. Data frames compute faster with floats."""
_NOT_IN_ARROW: Final = ("uhugeint", "bignum", "bit", "time with time zone", "variant")
"""DuckDB would drop an offset, overflow, or send its internal form. They come as text."""


class RowEncoding(NamedTuple):
    """How DuckDB itself encodes the rows of a relation."""

    format: Format
    columns: tuple[Column, ...]
    expression: str
    """It makes one blob of each row; in JSON, perhaps with a list of its long texts."""


def row_encoding(relation: duckdb.DuckDBPyRelation, format: Format) -> RowEncoding:
    """Return the encoding for any format but Arrow."""
    names = _distinct(relation.columns)
    return RowEncoding(format, _columns(names, relation), row_expressions(names, relation.types))


class EncodedRows:
    """The rows that are still to be sent, of a connection that selects the expression of their encoding."""

    def __init__(self, connection: duckdb.DuckDBPyConnection, encoding: RowEncoding) -> None:
        self._connection, self._encoding = connection, encoding
        self._next = self._read()

    def take(self, rows_max: int, bytes_max: int) -> Batch:
        """Return up to `rows_max` rows, which end with the one that reaches `bytes_max`."""
        rows, size = list[bytes](), 0
        while self._next and len(rows) < rows_max and size < bytes_max:
            ends = list(accumulate(map(len, self._next[: rows_max - len(rows)])))
            count = min(bisect_left(ends, bytes_max - size) + 1, len(ends))
            rows += self._next[:count]
            size += ends[count - 1]
            self._next = self._next[count:] or self._read()
        data, columns = within_frame(b"".join(rows)), self._encoding.columns
        if self._encoding.format == "json":
            data = data[:-1]
            if any("JSON" in column.type for column in columns):
                _require_json(data)
        return Batch(columns, data, len(rows), not self._next)

    def _read(self) -> list[bytes]:
        rows = self._connection.fetchmany(CHUNK_ROWS)
        cells = list(chain.from_iterable(rows))
        if len(cells) == len(rows):
            return cells
        encoded, long_texts = cells[::2], cells[1::2]
        for at in compress(range(len(rows)), long_texts):
            encoded[at] = with_long_texts(encoded[at], long_texts[at])
            long_texts[at].clear()
        return encoded


class ArrowRows:
    """The rows that are still to be sent, as the parts of an IPC stream."""

    def __init__(self, relation: duckdb.DuckDBPyRelation, floats: Set[int] = frozenset()) -> None:
        """The fields at the positions `floats` get `_AS_FLOAT`."""
        names = _distinct(relation.columns)
        self._columns = _columns(names, relation)
        values = [f"#{at}::VARCHAR" if _arrow_lacks(kind) else f"#{at}" for at, kind in enumerate(relation.types, 1)]
        if names != relation.columns or any(map(_arrow_lacks, relation.types)):
            named = [f"{value} AS {identifier(name)}" for value, name in zip(values, names, strict=True)]
            relation = relation.project(", ".join(named))
        self._sink = io.BytesIO()
        self._reader = relation.to_arrow_reader(CHUNK_ROWS)
        fields = [one.with_metadata(_AS_FLOAT) if at in floats else one for at, one in enumerate(self._reader.schema)]
        self._writer = pa.ipc.new_stream(self._sink, pa.schema(fields))
        self._next = next(self._reader, None)

    def take(self, rows_max: int, bytes_max: int) -> Batch:
        """Return up to `rows_max` rows; fewer if they reach `bytes_max`."""
        rows = 0
        while (chunk := self._next) is not None and rows < rows_max and (not rows or self._sink.tell() < bytes_max):
            count = min(rows_max - rows, len(chunk))
            while count > 1 and chunk.slice(0, count).nbytes > bytes_max:
                count //= 2
            self._writer.write_batch(chunk.slice(0, count))
            rows += count
            self._next = chunk.slice(count) if count < len(chunk) else next(self._reader, None)
        if self._next is None:
            self._writer.close()
        data = self._sink.getvalue()
        self._sink.seek(0)
        self._sink.truncate()
        return Batch(self._columns, within_frame(data), rows, self._next is None)


Result: TypeAlias = EncodedRows | ArrowRows


def _columns(names: list[str], relation: duckdb.DuckDBPyRelation) -> tuple[Column, ...]:
    return tuple([Column(name, str(kind)) for name, kind in zip(names, relation.types, strict=True)])


def _arrow_lacks(kind: DuckDBPyType) -> bool:
    if kind.id in ("list", "array", "map", "struct", "tuple", "union"):
        return any([isinstance(one, DuckDBPyType) and _arrow_lacks(one) for _, one in kind.children])
    return kind.id in _NOT_IN_ARROW


def within_frame(data: bytes) -> bytes:
    """Return the rows of a batch, unless they are too large for a message. Raises `SqlError`."""
    if len(data) > (limit := FRAME_BYTES_MAX - _FRAME_OVERHEAD):
        raise SqlError("limit", f"a row of the result exceeds {limit >> 20} MiB; select smaller values")
    return data


def _distinct(names: list[str]) -> list[str]:
    """Rename each repeated name, `id` to `id_1`, so that an object loses no column."""
    taken, distinct = set(names), dict[str, None]()
    for name in names:
        free, number = name, 0
        while free in distinct or (number and free in taken):
            number += 1
            free = f"{name}_{number}"
        distinct[free] = None
    return list(distinct)


def _require_json(rows: bytes) -> None:
    try:
        msgspec.json.decode(b"[%s]" % rows, type=msgspec.Raw)
    except msgspec.DecodeError:  # DuckDB's type admits more than the standard
        raise SqlError(
            "failed", "a value of the type JSON holds NaN, Infinity or a stray comma; cast it to text"
        ) from None
