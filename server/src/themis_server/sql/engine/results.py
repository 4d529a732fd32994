"""Reads the result of a statement in batches, and encodes them."""

from __future__ import annotations

import io
from typing import Final

import duckdb
import msgspec
import pyarrow as pa
import pyarrow.ipc

from themis_server.sql.engine.json_rows import row_expression
from themis_server.sql.messages import FRAME_BYTES_MAX, Batch, Column, Format, SqlError

_CHUNK_ROWS: Final = 8192
_FRAME_OVERHEAD: Final = 1 << 20


class Result:
    """The rows that are still to be sent."""

    def __init__(self, relation: duckdb.DuckDBPyRelation, encoding: Format) -> None:
        types = relation.types
        names = _distinct(relation.columns) if encoding == "json" else relation.columns
        self._columns = tuple([Column(name, str(kind)) for name, kind in zip(names, types, strict=True)])
        self._sink = io.BytesIO()
        self._writer: pa.ipc.RecordBatchStreamWriter | None = None
        if encoding == "json":
            relation = relation.project(f"concat({row_expression(names, types)}, ',')")
        self._reader = relation.to_arrow_reader(_CHUNK_ROWS)
        if encoding == "arrow":
            self._writer = pa.ipc.new_stream(self._sink, self._reader.schema)
        self._next = next(self._reader, None)

    def take(self, rows_max: int, bytes_max: int) -> Batch:
        """Return up to `rows_max` rows; fewer if they reach `bytes_max`."""
        rows = 0
        while (chunk := self._next) is not None and rows < rows_max and (not rows or self._sink.tell() < bytes_max):
            count = min(rows_max - rows, len(chunk))
            while count > 1 and chunk.slice(0, count).nbytes > bytes_max:
                count //= 2
            self._write(chunk.slice(0, count))
            rows += count
            self._next = chunk.slice(count) if count < len(chunk) else next(self._reader, None)
        if self._next is None and self._writer is not None:
            self._writer.close()
        data = self._sink.getvalue()
        self._sink.seek(0)
        self._sink.truncate()
        if len(data) > (limit := FRAME_BYTES_MAX - _FRAME_OVERHEAD):
            raise SqlError("limit", f"a row of the result exceeds {limit >> 20} MiB; select smaller values")
        if self._writer is None:
            data = data[:-1]
            if any("JSON" in column.type for column in self._columns):
                _require_json(data)
        return Batch(self._columns, data, rows, self._next is None)

    def _write(self, chunk: pa.RecordBatch) -> None:
        if self._writer is not None:
            self._writer.write_batch(chunk)
        else:
            self._sink.write(concatenated(chunk.column(0)))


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


def concatenated(strings: pa.Array[pa.Scalar[pa.DataType]]) -> memoryview:
    """Return the bytes of all values of an array of strings or blobs without nulls."""
    _, offsets, data = strings.buffers()
    assert offsets is not None
    assert data is not None
    bounds = memoryview(offsets).cast("B").cast("i")
    return memoryview(data)[bounds[strings.offset] : bounds[strings.offset + len(strings)]]
