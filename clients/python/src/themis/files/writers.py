"""Rows into files: JSON as they come; tables once it is known which columns there are.

Each writer returns what `themis import` will not get back from its file, as sentences.
"""

from __future__ import annotations

import io
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from tempfile import TemporaryFile
from typing import Any, BinaryIO, Final, NamedTuple
from unicodedata import is_normalized

import msgspec

from themis.files import dates, extended_json
from themis.files.column_types import JSON, NULLS, ColumnType, flags_of
from themis.files.delimited import separator_of
from themis.files.looks import look
from themis.files.piece import KEY, chunks, is_object
from themis.files.spreadsheetml import COLUMNS_MAX, ROWS_MAX, escaped
from themis.files.trouble import Unreadable, needed
from themis.files.typed_csv import Dialect
from themis.files.workbook import CREATOR, JSON_FORMAT

__all__ = ["WRITERS", "Manner"]

_NO_OBJECT: Final = "value"
"""The column of rows that are no objects."""
_SHEET_CHARS_MAX: Final = 32_767
_SHEET_INTEGER_MAX: Final = 1 << 53
_GROUP_ROWS: Final = 50_000
_NAMES_SHOWN: Final = 5
_KINDS: Final[dict[type, str]] = {type(None): "", bool: "boolean", int: "number", float: "number"}
_encode: Final = msgspec.json.Encoder().encode


class Manner(NamedTuple):
    """How a table is written: what parts cells, the decimal mark, and what begins the file."""

    separator: str = ","
    decimal: str = "."
    encoding: str = "utf-8"


class _Kept:
    """Rows that wait in a file until the last one has told which columns there are.

    Attributes:
        names: The columns; that of keys comes first.
        with_nulls: Those in which null is a value.
    """

    def __init__(self, rows: Iterable[Any]) -> None:
        self._file = TemporaryFile()  # noqa: SIM115 (it is closed with this)
        names: dict[str, None] = {}
        self.with_nulls: dict[str, None] = {}
        self.count = 0
        for row in rows:
            record = row if is_object(row) else {_NO_OBJECT: row}
            names.update(dict.fromkeys(record))
            if None in record.values():
                self.with_nulls.update({name: None for name, value in record.items() if value is None})
            self._file.write(_encode(record) + b"\n")
            self.count += 1
        self.names = sorted(names, key=lambda name: name != KEY)

    def __enter__(self) -> _Kept:
        return self

    def __exit__(self, *_: object) -> None:
        self._file.close()

    def records(self) -> Iterator[dict[str, Any]]:
        self._file.seek(0)
        return (msgspec.json.decode(line) for line in self._file)


def _json(rows: Iterable[Any], write: Callable[[bytes], object]) -> list[str]:
    converted: dict[str, None] = {}
    for row in rows:
        text = _encode(row)
        if b'"$' in text and is_object(row) and extended_json.applies_to(row):
            converted.update({name: None for name, value in row.items() if extended_json.plain(value) != value})
        write(text)
    return _loss(converted, 'objects such as {"$date": ...} are imported as MongoDB\'s types, unless rows have a _key')


def _lines(rows: Iterable[Any], out: BinaryIO, manner: Manner) -> list[str]:
    return _json(rows, lambda text: out.write(text + b"\n"))


def _array(rows: Iterable[Any], out: BinaryIO, manner: Manner) -> list[str]:
    before = b"[\n"

    def write(text: bytes) -> None:
        nonlocal before
        out.write(before + text)
        before = b",\n"

    losses = _json(rows, write)
    out.write(b"[]\n" if before == b"[\n" else b"\n]\n")
    return losses


def _csv(rows: Iterable[Any], out: BinaryIO, manner: Manner) -> list[str]:
    separator = separator_of(manner.separator)
    kinds: defaultdict[str, set[str]] = defaultdict(set)
    with _Kept(rows) as kept:
        # In a single column nothing else tells these characters from a separator.
        dialect = Dialect(separator, manner.decimal, also_quoted=",;|\t" if len(kept.names) == 1 else "")
        typed = dialect.keeps_types(kept.names)
        text = io.TextIOWrapper(out, manner.encoding, newline="", write_through=True)
        if kept.names:
            text.write(dialect.header(kept.names))
        for record in kept.records():
            text.write(dialect.row(map(record.get, kept.names), typed=typed))
            for name, value in () if typed else record.items():
                kinds[name].add(_untyped_kind(value))
        text.detach()
    unsure = [name for name, found in kinds.items() if name != KEY and _is_unsure(name, found - {""})]
    return _lost_nulls(kept.with_nulls) + _loss(
        unsure,
        "values may be imported with another type or spelling: CSV keeps them only if rows have a _key, and the "
        "separator is not the decimal mark",
    )


def _is_unsure(name: str, kinds: set[str]) -> bool:
    """Whether a column without types may be imported as another."""
    is_plain_name = bool(name) and name == " ".join(name.split()) and is_normalized("NFC", name)
    return "lookalike" in kinds or len(kinds) > 1 or not is_plain_name


def _untyped_kind(value: object) -> str:
    """What a value is among cells without types; a `lookalike` is a text that is read as something else."""
    if not isinstance(value, str):
        return _KINDS.get(type(value), "json")
    if value != value.strip().strip("\0") or not is_normalized("NFC", value):
        return "lookalike"
    kind = look(value).kind
    if kind == "date" and dates.is_iso(value):
        return "time" if "T" in value else "date"
    return "text" if kind in ("text", "code", "empty") else "lookalike"


def _workbook(rows: Iterable[Any], out: BinaryIO, manner: Manner) -> list[str]:
    openpyxl = needed("openpyxl", "xlsx", "Writing workbooks")
    cell_of = needed("openpyxl.cell", "xlsx", "Writing workbooks").WriteOnlyCell

    def cell(value: Any) -> Any:
        if value is None or isinstance(value, bool) or (isinstance(value, int) and abs(value) <= _SHEET_INTEGER_MAX):
            return value
        made = cell_of(sheet, repr(value) if isinstance(value, float) else _cell_text(value))
        # Whatever a text begins with; and openpyxl would round a float to 16 digits.
        made.data_type = "n" if isinstance(value, float) else "s"
        if not isinstance(value, str | float):
            made.number_format = JSON_FORMAT
        return made

    with _Kept(rows) as kept:
        _check_sheet(kept)
        book = openpyxl.Workbook(write_only=True)
        book.properties.creator = CREATOR
        sheet = book.create_sheet("Data")
        sheet.append([cell(name) for name in kept.names])
        for record in kept.records():
            sheet.append([cell(record.get(name)) for name in kept.names])
    book.save(out)
    return _lost_nulls(kept.with_nulls)


def _cell_text(value: Any) -> str:
    return escaped(value if isinstance(value, str) else _encode(value).decode())


def _check_sheet(kept: _Kept) -> None:
    """Refuse what no sheet can hold, before a workbook is begun."""
    for count, most, what in ((kept.count + 1, ROWS_MAX, "rows"), (len(kept.names), COLUMNS_MAX, "columns")):
        if count > most:
            raise Unreadable(f"A sheet has {most:,} {what} at most, and there are {count:,}: take CSV or JSON")
    for record in kept.records():
        for name, value in record.items():
            if max(len(_cell_text(name)), len(_cell_text(value))) > _SHEET_CHARS_MAX:
                raise Unreadable(
                    f"A cell has {_SHEET_CHARS_MAX:,} characters at most, and {name[:40]} has more: take CSV or JSON"
                )


def _parquet(rows: Iterable[Any], out: BinaryIO, manner: Manner) -> list[str]:
    pyarrow = needed("pyarrow", "parquet", "Writing Parquet")
    parquet = needed("pyarrow.parquet", "parquet", "Writing Parquet")
    with _Kept(rows) as kept:
        types = {name: ColumnType() for name in kept.names}
        for record in kept.records():
            for name, value in record.items():
                types[name].add(value)
        fields = [type_.field(pyarrow, name, kept.count) for name, type_ in types.items()]
        schema = pyarrow.schema(fields)
        with parquet.ParquetWriter(out, schema) as writer:
            for records in chunks(kept.records(), _GROUP_ROWS):
                arrays = [pyarrow.array(_column(field, records), field.type) for field in fields]
                writer.write_table(pyarrow.table(arrays, schema=schema))
    exact = {field.name for field in fields if {JSON, NULLS}.intersection(flags_of(field))}
    return _lost_nulls([name for name in kept.with_nulls if name not in exact])


def _column(field: Any, records: list[dict[str, Any]]) -> list[Any]:
    name = field.name
    if JSON in flags_of(field):
        return [_encode(record[name]).decode() if name in record else None for record in records]
    return [record.get(name) for record in records]


def _lost_nulls(names: Iterable[str]) -> list[str]:
    return _loss(names, "null is written like a missing attribute, and imported as one; JSON Lines keep the difference")


def _loss(names: Iterable[str], what: str) -> list[str]:
    found = list(names)
    more = f" and {len(found) - _NAMES_SHOWN:,} more" if len(found) > _NAMES_SHOWN else ""
    return [f"{', '.join(found[:_NAMES_SHOWN])}{more}: {what}"] if found else []


WRITERS: Final[dict[str, Callable[[Iterable[Any], BinaryIO, Manner], list[str]]]] = {
    "jsonl": _lines,
    "json": _array,
    "csv": _csv,
    "tsv": lambda rows, out, manner: _csv(rows, out, manner._replace(separator="\t")),
    "xlsx": _workbook,
    "parquet": _parquet,
}
"""Formats, and what writes rows in them."""
