"""Exports the result of a SQL statement, whose columns and types are known even without rows."""

from __future__ import annotations

import io
from collections.abc import Generator, Iterator, Sequence
from decimal import Decimal
from typing import Any, BinaryIO, Final

from themis import ThemisClient
from themis._codec.arrow_fields import JSON, NULLS, metadata_of
from themis._flows.row_stream import RowStream
from themis._flows.sql import ArrowReader, SqlReader
from themis_cli import exact_json
from themis_cli.files.errors import FileError, import_optional

__all__ = ["read_rows", "write_parquet"]

_GROUP_ROWS: Final = 50_000
_GROUP_BYTES: Final = 64 << 20


def read_rows(client: ThemisClient, text: str, names: list[str]) -> Generator[Any]:
    """Yield the rows, and then add the names of the columns to `names`."""
    reader, stream = _start(exact_json.exact_client(client), SqlReader, text)
    with stream:
        yield from stream
    names += [column.name for column in reader.columns]


def write_parquet(client: ThemisClient, text: str, out: BinaryIO) -> None:
    """Write the result with the types of its columns."""
    pyarrow = import_optional("pyarrow", "parquet", "Writing Parquet")
    parquet = import_optional("pyarrow.parquet", "parquet", "Writing Parquet")
    reader, parts = _start(client, ArrowReader, text)
    with parts:
        batches = pyarrow.ipc.open_stream(io.BufferedReader(_JoinedParts(parts)))
        fields = [
            _field(pyarrow, field, column.type) for field, column in zip(batches.schema, reader.columns, strict=True)
        ]
        with parquet.ParquetWriter(out, schema := pyarrow.schema(fields)) as writer:
            for group in _row_groups(batches):
                columns = pyarrow.Table.from_batches(group).columns
                arrays = [_durations(one) if pyarrow.types.is_interval(one.type) else one for one in columns]
                writer.write_table(pyarrow.table(arrays, schema=schema))


def _start(client: ThemisClient, kind: type[SqlReader], text: str) -> tuple[SqlReader, RowStream]:
    core, run = client._core, client._run  # pyright: ignore[reportPrivateUsage]
    reader = kind(core, text, None)
    return reader, RowStream(core, run, reader)


class _JoinedParts(io.RawIOBase):
    """The parts of a stream, as one file."""

    def __init__(self, parts: Iterator[bytes]) -> None:
        self._parts, self._part = filter(None, parts), io.BytesIO()

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        if count := self._part.readinto(buffer):
            return count
        self._part = io.BytesIO(next(self._parts, b""))
        return self._part.readinto(buffer)


def _field(pyarrow: Any, field: Any, sql_type: str) -> Any:
    """Return a field that Parquet can hold, with the flags by which an import restores its nulls and JSON."""
    kind = pyarrow.string() if sql_type == "INTERVAL" else field.type
    if not _fits_parquet(pyarrow.types, kind):
        raise FileError(f"Parquet has no type for {field.name}, a {sql_type}: cast it to JSON")
    return pyarrow.field(field.name, kind, metadata=metadata_of(JSON if sql_type == "JSON" else NULLS))


def _fits_parquet(types: Any, kind: Any) -> bool:
    inner = [kind.field(at).type for at in range(kind.num_fields)]
    return not (types.is_interval(kind) or types.is_union(kind)) and all(_fits_parquet(types, one) for one in inner)


def _row_groups(batches: Iterator[Any]) -> Iterator[Sequence[Any]]:
    group, rows, size = list[Any](), 0, 0
    for batch in batches:
        group.append(batch)
        rows, size = rows + len(batch), size + batch.nbytes
        if rows >= _GROUP_ROWS or size >= _GROUP_BYTES:
            yield group
            group, rows, size = [], 0, 0
    if group:
        yield group


def _durations(intervals: Any) -> list[str | None]:
    """Return intervals in ISO 8601, since pyarrow cannot write them."""
    return [
        one and f"P{one.months}M{one.days}DT{Decimal(one.nanoseconds).scaleb(-9).normalize():f}S"
        for one in intervals.to_pylist()
    ]
