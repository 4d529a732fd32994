"""Parquet files."""

from __future__ import annotations

import shutil
import struct
from collections import Counter
from collections.abc import Generator, Iterator
from contextlib import contextmanager
from itertools import islice
from tempfile import TemporaryFile
from typing import Any, Final

import msgspec

from themis.files.arrow import documents_of
from themis.files.column_types import JSON, flags_of
from themis.files.opening import Input
from themis.files.piece import ROWS, Member, Piece, is_list, is_object
from themis.files.trouble import Unreadable, needed
from themis.files.wishes import Wishes, column_called

__all__ = ["Parquet"]

_EXAMPLES: Final = 3
_MAGIC: Final = b"PAR1"


class Parquet:
    """A Parquet file, understood: see `Rows`."""

    def __init__(self, source: Input, wishes: Wishes) -> None:
        self._pyarrow = needed("pyarrow", "parquet", f"{source.name} is a Parquet file, which")
        self._reader = needed("pyarrow.parquet", "parquet", "Parquet")
        self._source, self.about = source, "Parquet"
        self.notes: list[str] = []
        self._reported: set[str] = set()
        with self._opened("us") as file:
            self.count: int | None = file.metadata.num_rows
            fields = list(file.schema_arrow)
            self._has_int96 = any(column.physical_type == "INT96" for column in file.schema)
            self._intervals = [column.path for column in file.schema if column.converted_type == "INTERVAL"]
        names = [field.name for field in fields]
        if twice := [name for name, count in Counter(names).items() if count > 1]:
            raise Unreadable(f"{source.name} has two columns called {twice[0]}: rename one")
        as_text = {column_called(name, names) for name, type_ in wishes.types.items() if type_ == "text"}
        self._as_text = [field.name for field in fields if field.name in as_text and self._is_number(field.type)]
        self.notes += [note for field in fields if (note := _opaque(field))]
        first = next(self.pieces(), Piece([], [], [])).documents
        self.members = [
            Member(field.name, self._type(field), list(islice(_examples(first, field.name), _EXAMPLES)))
            for field in fields
        ]

    def pieces(self) -> Iterator[Piece]:
        """See `Rows`."""
        at = 1
        for documents in self._documents():
            yield Piece(list(range(at, at + len(documents))), documents, [])
            at += len(documents)

    def _documents(self) -> Iterator[list[dict[str, Any]]]:
        coarse = self._batches("us")
        if not self._has_int96:
            yield from coarse
            return
        # INT96 has nanoseconds and all years; Arrow reads either, and wraps around silently.
        for wide, exact in zip(coarse, self._batches("ns"), strict=True):
            yield _finest(wide, exact)

    def _batches(self, int96_unit: str) -> Iterator[list[dict[str, Any]]]:
        with self._opened(int96_unit) as file:
            for batch in file.iter_batches(ROWS):
                converted = batch
                for name in self._as_text:
                    place = batch.schema.get_field_index(name)
                    converted = converted.set_column(place, name, batch.column(place).cast(self._pyarrow.string()))
                for name in set(self._intervals).intersection(batch.schema.names):
                    durations = self._pyarrow.array(
                        map(_duration, batch.column(name).to_pylist()), self._pyarrow.string()
                    )
                    converted = converted.set_column(batch.schema.get_field_index(name), name, durations)
                yield documents_of(self._pyarrow, converted, self._report)

    @contextmanager
    def _opened(self, int96_unit: str) -> Generator[Any]:
        try:
            with (
                self._seekable() as data,
                self._reader.ParquetFile(data, coerce_int96_timestamp_unit=int96_unit) as file,
            ):
                yield file
        except MemoryError:
            raise
        except (self._pyarrow.ArrowException, OSError, UnicodeDecodeError, msgspec.DecodeError) as error:
            raise Unreadable(f"{self._source.name} is no Parquet file that can be read: {error}") from None

    @contextmanager
    def _seekable(self) -> Generator[Any]:
        """The file; Parquet is read from its end, so a compressed one is unpacked first."""
        with self._source.path.open("rb") as file:
            is_compressed = file.read(len(_MAGIC)) != _MAGIC
        if not is_compressed:
            yield self._source.path
            return
        with self._source.open() as stream, TemporaryFile() as unpacked:
            shutil.copyfileobj(stream, unpacked)
            yield unpacked

    def _is_number(self, type_: Any) -> bool:
        types = self._pyarrow.types
        return bool(types.is_decimal(type_) or types.is_integer(type_) or types.is_floating(type_))

    def _type(self, field: Any) -> str:
        return "string" if field.name in self._as_text else JSON if JSON in flags_of(field) else str(field.type)

    def _report(self, kind: str, sentence: str) -> None:
        if kind not in self._reported:
            self._reported.add(kind)
            self.notes.append(f"{sentence} (--type COLUMN=text)" if kind.endswith("rounded") else sentence)


def _opaque(field: Any) -> str:
    """A note on a column whose type means something to the library that wrote it alone; else empty."""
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


def _finest(wide: Any, exact: Any) -> Any:
    """Of two readings of the same values, the one in nanoseconds wherever it agrees with that in microseconds."""
    if wide == exact:
        return wide
    if is_list(wide):
        return [_finest(one, other) for one, other in zip(wide, exact, strict=True)]
    if is_object(wide):
        return dict(zip(wide, _finest(list(wide.values()), list(exact.values())), strict=True))
    return exact if wide.partition("T")[0] == exact.partition("T")[0] else wide


def _examples(documents: list[dict[str, Any]], name: str) -> Iterator[tuple[str, Any]]:
    return ((str(document[name]), document[name]) for document in documents if name in document)
