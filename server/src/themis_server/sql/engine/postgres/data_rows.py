"""Makes DataRow messages of encoded values in Arrow, a chunk at a time and without a Python object for each row."""

from __future__ import annotations

import sys
from array import array
from functools import cache, lru_cache
from typing import Any, Final, TypeAlias

import duckdb
import pyarrow as pa
import pyarrow.compute as pc

from themis_server.sql.engine.results import CHUNK_ROWS, EncodedRows, within_frame
from themis_server.sql.messages import Batch, Column

_Datum: TypeAlias = Any
"""An array or a scalar. Arrow's functions take both at once, which their stubs cannot express."""

_LENGTH_BYTES: Final = 4
_NULL: Final = b"\xff" * _LENGTH_BYTES
_OFFSETS: Final = pa.py_buffer(array("i", range(0, _LENGTH_BYTES * (CHUNK_ROWS + 1), _LENGTH_BYTES)))
_SKIP_NULLS: Final = pc.JoinOptions("replace")


class DataRows:
    """The rows that are still to be sent, of a relation whose columns are blobs. A connection would not stream them."""

    def __init__(self, relation: duckdb.DuckDBPyRelation, columns: tuple[Column, ...]) -> None:
        self._columns = columns
        self._reader = relation.to_arrow_reader(CHUNK_ROWS)
        self._next = next(self._reader, None)

    def take(self, rows_max: int, bytes_max: int) -> Batch:
        """Return up to `rows_max` rows; fewer if they reach `bytes_max`."""
        parts, rows, size = [], 0, 0
        while (chunk := self._next) is not None and rows < rows_max and size < bytes_max:
            count = min(rows_max - rows, len(chunk))
            while count > 1 and chunk.slice(0, count).nbytes > bytes_max:
                count //= 2
            parts.append(_messages(chunk.slice(0, count)))
            rows, size = rows + count, size + len(parts[-1])
            self._next = chunk.slice(count) if count < len(chunk) else next(self._reader, None)
        return Batch(self._columns, within_frame(b"".join(parts)), rows, self._next is None)


class FewRows(EncodedRows):
    """The same, of a connection. A row costs more here, but DuckDB binds a relation anew for each step."""

    def _read(self) -> list[bytes]:
        return list(map(_message, self._connection.fetchmany(CHUNK_ROWS)))


def _message(row: tuple[bytes | None, ...]) -> bytes:
    cells = [_NULL if one is None else len(one).to_bytes(_LENGTH_BYTES) + one for one in row]
    body = len(row).to_bytes(2) + b"".join(cells)
    return b"D" + (len(body) + _LENGTH_BYTES).to_bytes(_LENGTH_BYTES) + body


def _messages(chunk: _Datum) -> memoryview:
    nothing, fields = _blob(b""), [_blob(chunk.num_columns.to_bytes(2))]
    for values in chunk.columns:
        lengths = pc.binary_length(values)
        fields += [_big_endian(pc.coalesce(lengths, _integer(-1)) if values.null_count else lengths), values]
    bodies = pc.binary_join_element_wise(*fields, nothing, options=_SKIP_NULLS)
    lengths = _big_endian(pc.add(pc.binary_length(bodies), _integer(_LENGTH_BYTES)))
    messages = pc.binary_join_element_wise(_blob(b"D"), lengths, bodies, nothing)
    _, offsets, data = messages.buffers()
    return memoryview(data)[: memoryview(offsets).cast("i")[len(messages)]]


def _big_endian(integers: _Datum) -> _Datum:
    numbers = array("i")
    numbers.frombytes(integers.buffers()[1].slice(_LENGTH_BYTES * integers.offset, _LENGTH_BYTES * len(integers)))
    if sys.byteorder == "little":
        numbers.byteswap()
    return pa.Array.from_buffers(pa.binary(), len(numbers), [None, _OFFSETS, pa.py_buffer(numbers)])


@lru_cache(16)
def _blob(value: bytes) -> _Datum:
    """Arrow's first scalar imports pandas if it can, so the fork server must make none."""
    return pa.scalar(value, pa.binary())


@cache
def _integer(value: int) -> _Datum:
    return pa.scalar(value, pa.int32())
