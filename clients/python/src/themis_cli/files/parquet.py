"""Reads Parquet files with pyarrow."""

from __future__ import annotations

import shutil
import struct
from collections import Counter
from collections.abc import Generator, Iterator
from contextlib import contextmanager
from itertools import islice
from typing import Any, Final

import msgspec

from themis._codec.arrow_fields import JSON, flags_of
from themis_cli.files.arrow import read_batch
from themis_cli.files.errors import FileError, import_optional
from themis_cli.files.import_options import ImportOptions, find_column
from themis_cli.files.reader import CHUNK_ROWS, ColumnPreview, RowChunk, is_list, is_object
from themis_cli.files.source import InputFile

__all__ = ["ParquetReader"]

_EXAMPLES: Final = 3
_MAGIC: Final = b"PAR1"


class ParquetReader:
    """A `RowReader` for Parquet files."""

    def __init__(self, source: InputFile, options: ImportOptions) -> None:
        self._pyarrow = import_optional("pyarrow", "parquet", f"{source.name} is a Parquet file, which")
        self._reader = import_optional("pyarrow.parquet", "parquet", "Parquet")
        self._source, self.description = source, "Parquet"
        self.notes: list[str] = []
        self._reported: set[str] = set()
        with self._open("us") as file:
            self.count: int | None = file.metadata.num_rows
            fields = list(file.schema_arrow)
            self._has_int96 = any(column.physical_type == "INT96" for column in file.schema)
            self._intervals = [column.path for column in file.schema if column.converted_type == "INTERVAL"]
        names = [field.name for field in fields]
        if duplicates := [name for name, count in Counter(names).items() if count > 1]:
            raise FileError(f"{source.name} has two columns named {duplicates[0]}: rename one")
        as_text = {find_column(name, names) for name, type_ in options.types.items() if type_ == "text"}
        self._as_text = [field.name for field in fields if field.name in as_text and self._is_number(field.type)]
        self.notes += [note for field in fields if (note := _extension_type_note(field))]
        first = next(self.chunks(), RowChunk([], [], [])).documents
        self.columns = [
            ColumnPreview(field.name, self._type(field), list(islice(_examples(first, field.name), _EXAMPLES)))
            for field in fields
        ]

    def chunks(self) -> Iterator[RowChunk]:
        """See `RowReader`."""
        at = 1
        for documents in self._documents():
            yield RowChunk(list(range(at, at + len(documents))), documents, [])
            at += len(documents)

    def _documents(self) -> Iterator[list[dict[str, Any]]]:
        coarse = self._batches("us")
        if not self._has_int96:
            yield from coarse
            return
        # INT96 has nanosecond precision and an unlimited range. Arrow reads only one of the two and overflows silently.
        for wide, exact in zip(coarse, self._batches("ns"), strict=True):
            yield _merge_precisions(wide, exact)

    def _batches(self, int96_unit: str) -> Iterator[list[dict[str, Any]]]:
        with self._open(int96_unit) as file:
            for batch in file.iter_batches(CHUNK_ROWS):
                converted = batch
                for name in self._as_text:
                    index = batch.schema.get_field_index(name)
                    converted = converted.set_column(index, name, batch.column(index).cast(self._pyarrow.string()))
                for name in set(self._intervals).intersection(batch.schema.names):
                    durations = self._pyarrow.array(
                        map(_duration, batch.column(name).to_pylist()), self._pyarrow.string()
                    )
                    converted = converted.set_column(batch.schema.get_field_index(name), name, durations)
                yield read_batch(self._pyarrow, converted, self._report)

    @contextmanager
    def _open(self, int96_unit: str) -> Generator[Any]:
        try:
            with (
                self._seekable() as data,
                self._reader.ParquetFile(data, coerce_int96_timestamp_unit=int96_unit) as file,
            ):
                yield file
        except MemoryError:
            raise
        except (self._pyarrow.ArrowException, OSError, UnicodeDecodeError, msgspec.DecodeError) as error:
            raise FileError(f"{self._source.name} is not a readable Parquet file: {error}") from None

    @contextmanager
    def _seekable(self) -> Generator[Any]:
        """Yield a seekable file. Parquet is read from the end, so a compressed file is decompressed first."""
        with self._source.open_stored() as file:
            is_compressed = file.read(len(_MAGIC)) != _MAGIC
        if not is_compressed:
            with self._source.random_access() as data:
                yield data
            return
        with self._source.open() as stream, self._source.temporary_file() as unpacked:
            shutil.copyfileobj(stream, unpacked)
            yield unpacked

    def _is_number(self, type_: Any) -> bool:
        types = self._pyarrow.types
        return bool(types.is_decimal(type_) or types.is_integer(type_) or types.is_floating(type_))

    def _type(self, field: Any) -> str:
        return "string" if field.name in self._as_text else JSON if JSON in flags_of(field) else str(field.type)

    def _report(self, kind: str, message: str) -> None:
        if kind not in self._reported:
            self._reported.add(kind)
            self.notes.append(message)


def _extension_type_note(field: Any) -> str:
    """Return a note if the column has an extension type that only its writer understands; else empty."""
    metadata: dict[bytes, bytes] = field.metadata or {}
    stated = metadata.get(b"ARROW:extension:name", b"").decode(errors="replace")
    name = getattr(field.type, "extension_name", stated)
    if not name or name in ("arrow.uuid", "arrow.json", "arrow.bool8"):
        return ""
    return f"{field.name}: values of type {name} are stored as the file encodes them"


def _duration(interval: bytes | None) -> str | None:
    """An INTERVAL in ISO 8601."""
    if interval is None:
        return None
    months, days, milliseconds = struct.unpack("<3I", interval)
    return f"P{months}M{days}DT{milliseconds // 1000}.{milliseconds % 1000:03}S"


def _merge_precisions(wide: Any, exact: Any) -> Any:
    """Merge two readings of the same values, using nanoseconds wherever they agree with the microsecond reading."""
    if wide == exact:
        return wide
    if is_list(wide):
        return [_merge_precisions(one, other) for one, other in zip(wide, exact, strict=True)]
    if is_object(wide):
        return dict(zip(wide, _merge_precisions(list(wide.values()), list(exact.values())), strict=True))
    return exact if wide.partition("T")[0] == exact.partition("T")[0] else wide


def _examples(documents: list[dict[str, Any]], name: str) -> Iterator[tuple[str, Any]]:
    return ((str(document[name]), document[name]) for document in documents if name in document)
