"""Export writers. JSON formats are streamed; tabular formats are spooled until all columns are known.

Each writer returns messages that describe what `themis import` will not restore from its file.
"""

from __future__ import annotations

import io
from collections import defaultdict
from collections.abc import Callable, Container, Iterable, Iterator
from itertools import repeat
from tempfile import TemporaryFile
from typing import Any, BinaryIO, Final, NamedTuple
from unicodedata import is_normalized

import msgspec

from themis._codec.arrow_fields import JSON, NULLS, flags_of
from themis._codec.exact_float import ExactFloat, parse_float
from themis_cli import exact_json
from themis_cli.files import dates, extended_json
from themis_cli.files.cells import PLAIN_TEXT, classify_cell
from themis_cli.files.column_types import ColumnType
from themis_cli.files.delimited import parse_separator
from themis_cli.files.errors import FileError, import_optional
from themis_cli.files.reader import KEY, batched, is_object
from themis_cli.files.spreadsheetml import COLUMNS_MAX, JSON_FORMAT, ROWS_MAX, escape_xstring
from themis_cli.files.typed_csv import Dialect
from themis_cli.files.workbook import CREATOR

__all__ = ["WRITERS", "WriteOptions"]

_SCALAR_COLUMN: Final = "value"
"""The column name for rows that are not objects."""
_SHEET_CHARS_MAX: Final = 32_767
_SHEET_INTEGER_MAX: Final = 1 << 53
_GROUP_ROWS: Final = 50_000
_BATCH_BYTES: Final = 1 << 17
_BATCH_CELLS: Final = 1 << 16
_NAMES_SHOWN: Final = 5
_KINDS: Final[dict[type, str]] = {type(None): "", bool: "boolean", int: "number", float: "number", ExactFloat: "number"}
_encode: Final = exact_json.encode
_decode: Final = msgspec.json.Decoder(float_hook=parse_float).decode


class WriteOptions(NamedTuple):
    """Options for tabular output: cell separator, decimal mark and encoding (which decides on a byte-order mark)."""

    separator: str = ","
    decimal: str = "."
    encoding: str = "utf-8"
    temporary_file: Callable[[], BinaryIO] = TemporaryFile
    """Creates the file that holds the rows until all columns are known."""
    restored_nulls: Container[str] = ()
    """The columns whose nulls an import restores from the sidecar file. Read after the last row."""
    columns: Iterable[str] = ()
    """The columns that are written even if no row has them. Read after the last row."""


class _RowSpool:
    """Rows spooled to a temporary file, so that all columns are known before writing starts.

    Attributes:
        names: The columns, with the key column first.
        with_nulls: The columns that contain an explicit null which no sidecar file restores.
    """

    def __init__(self, rows: Iterable[Any], options: WriteOptions) -> None:
        self._file = options.temporary_file()
        names: dict[str, None] = {}
        self.with_nulls: dict[str, None] = {}
        self.count = 0
        for row in rows:
            record = row if is_object(row) else {_SCALAR_COLUMN: row}
            if not record.keys() <= names.keys():
                names |= dict.fromkeys(record)
            line = _encode(record)
            if line.find(b":null") >= 0:
                self.with_nulls.update({name: None for name, value in record.items() if value is None})
            self._file.write(line + b"\n")
            self.count += 1
        self.with_nulls = {name: None for name in self.with_nulls if name not in options.restored_nulls}
        self.names = sorted(names | dict.fromkeys(options.columns), key=lambda name: name != KEY)

    def __enter__(self) -> _RowSpool:
        return self

    def __exit__(self, *_: object) -> None:
        self._file.close()

    def records(self, decode: Callable[[bytes], Any] = _decode) -> Iterator[dict[str, Any]]:
        self._file.seek(0)
        return map(decode, self._file)

    def batches(self, decode: Callable[[bytes], Any]) -> Iterator[list[dict[str, Any]]]:
        """Yield the records in lists that are small, even with a cell for each missing attribute."""
        self._file.seek(0)
        while lines := self._file.readlines(_BATCH_BYTES):
            yield from batched(decode(b"[%b]" % b",".join(lines)), _BATCH_CELLS // (len(self.names) + 1) + 1)


def _write_json(rows: Iterable[Any], write: Callable[[bytes], object]) -> list[str]:
    converted: dict[str, None] = {}
    for row in rows:
        text = _encode(row)
        if b'"$' in text and is_object(row) and extended_json.applies_to(row):
            converted.update({name: None for name, value in row.items() if extended_json.to_plain_json(value) != value})
        write(text)
    return _loss(converted, 'objects such as {"$date": ...} are imported as MongoDB\'s types, unless rows have a _key')


def _write_jsonl(rows: Iterable[Any], out: BinaryIO, options: WriteOptions) -> list[str]:
    return _write_json(rows, lambda text: out.write(text + b"\n"))


def _write_json_array(rows: Iterable[Any], out: BinaryIO, options: WriteOptions) -> list[str]:
    before = b"[\n"

    def write(text: bytes) -> None:
        nonlocal before
        out.write(before + text)
        before = b",\n"

    losses = _write_json(rows, write)
    out.write(b"[]\n" if before == b"[\n" else b"\n]\n")
    return losses


def _write_csv(rows: Iterable[Any], out: BinaryIO, options: WriteOptions) -> list[str]:
    separator = parse_separator(options.separator)
    kinds: defaultdict[str, set[str]] = defaultdict(set)
    with _RowSpool(rows, options) as spool:
        # In a single-column file, only quotes distinguish these characters from a separator.
        dialect = Dialect(separator, options.decimal, also_quoted=",;|\t" if len(spool.names) == 1 else "")
        typed = dialect.keeps_types(spool.names)
        text = io.TextIOWrapper(out, options.encoding, newline="", write_through=True)
        if spool.names:
            text.write(dialect.header(spool.names))
        for records in spool.batches(exact_json.decode):
            columns = [list(map(dict[str, Any].get, records, repeat(name))) for name in spool.names]
            text.write(dialect.lines(columns or [[None] * len(records)], typed=typed))
            for name, values in () if typed else zip(spool.names, columns, strict=True):
                kinds[name] |= _untyped_kinds(values)
        text.detach()
    lossy = [name for name, found in kinds.items() if name != KEY and _is_lossy(name, found - {""})]
    return _lost_nulls(spool.with_nulls) + _loss(
        lossy,
        "values may be imported with another type or spelling: CSV preserves them only if rows have a _key and the "
        "separator differs from the decimal mark",
    )


def _is_lossy(name: str, kinds: set[str]) -> bool:
    """Whether an untyped column may be imported with a different type or name."""
    is_plain_name = bool(name) and name == " ".join(name.split()) and is_normalized("NFC", name)
    return "lookalike" in kinds or len(kinds) > 1 or not is_plain_name


def _untyped_kinds(values: list[Any]) -> set[str]:
    """Classify the values of a column for untyped CSV."""
    types = set(map(type, values))
    strings = {value for value in values if type(value) is str} if str in types else set[str]()
    plain = set(filter(PLAIN_TEXT.fullmatch, filter(str.isascii, strings)))
    kinds = {_KINDS.get(type_, "json") for type_ in types - {str}}
    return kinds.union(map(_string_kind, strings - plain), ["text"] if plain else [])


def _string_kind(value: str) -> str:
    """A `lookalike` is a string that would be imported as something else."""
    if value != value.strip().strip("\0"):
        return "lookalike"
    kind = classify_cell(value).kind
    if kind == "date" and dates.is_iso(value):
        return "time" if "T" in value else "date"
    return "text" if kind in ("text", "code", "empty") else "lookalike"


def _write_workbook(rows: Iterable[Any], out: BinaryIO, options: WriteOptions) -> list[str]:
    openpyxl = import_optional("openpyxl", "xlsx", "Writing workbooks")
    cell_of = import_optional("openpyxl.cell", "xlsx", "Writing workbooks").WriteOnlyCell

    def cell(value: Any) -> Any:
        if value is None or isinstance(value, bool) or (isinstance(value, int) and abs(value) <= _SHEET_INTEGER_MAX):
            return value
        result = cell_of(sheet, repr(value) if isinstance(value, float) else _cell_text(value))
        # Set the type explicitly: openpyxl would treat "=..." as a formula and round a float to 16 digits.
        result.data_type = "n" if isinstance(value, float) else "s"
        if type(value) not in (str, float):
            result.number_format = JSON_FORMAT
        return result

    with _RowSpool(rows, options) as spool:
        _check_sheet(spool)
        book = openpyxl.Workbook(write_only=True)
        book.properties.creator = CREATOR
        sheet = book.create_sheet("Data")
        sheet.append([cell(name) for name in spool.names])
        for record in spool.records():
            sheet.append([cell(record.get(name)) for name in spool.names])
    book.save(out)
    return _lost_nulls(spool.with_nulls)


def _cell_text(value: Any) -> str:
    return escape_xstring(value if isinstance(value, str) else _encode(value).decode())


def _check_sheet(spool: _RowSpool) -> None:
    """Check the size limits of a sheet before writing starts."""
    for count, limit, what in ((spool.count + 1, ROWS_MAX, "rows"), (len(spool.names), COLUMNS_MAX, "columns")):
        if count > limit:
            raise FileError(f"A sheet holds at most {limit:,} {what}, but there are {count:,}: use CSV or JSON")
    for record in spool.records():
        for name, value in record.items():
            if max(len(_cell_text(name)), len(_cell_text(value))) > _SHEET_CHARS_MAX:
                raise FileError(
                    f"A cell holds at most {_SHEET_CHARS_MAX:,} characters, but {name[:40]} has more: use CSV or JSON"
                )


def _write_parquet(rows: Iterable[Any], out: BinaryIO, options: WriteOptions) -> list[str]:
    pyarrow = import_optional("pyarrow", "parquet", "Writing Parquet")
    parquet = import_optional("pyarrow.parquet", "parquet", "Writing Parquet")
    with _RowSpool(rows, options) as spool:
        types = {name: ColumnType() for name in spool.names}
        for record in spool.records():
            for name, value in record.items():
                types[name].add(value)
        fields = [type_.field(pyarrow, name, spool.count) for name, type_ in types.items()]
        schema = pyarrow.schema(fields)
        with parquet.ParquetWriter(out, schema) as writer:
            for records in batched(spool.records(), _GROUP_ROWS):
                arrays = [pyarrow.array(_column(field, types[field.name], records), field.type) for field in fields]
                writer.write_table(pyarrow.table(arrays, schema=schema))
    exact = {field.name for field in fields if {JSON, NULLS}.intersection(flags_of(field))}
    return _lost_nulls([name for name in spool.with_nulls if name not in exact])


def _column(field: Any, type_: ColumnType, records: list[dict[str, Any]]) -> list[Any]:
    name = field.name
    if JSON in flags_of(field):
        return [_encode(record[name]).decode() if name in record else None for record in records]
    return [type_.cast(record.get(name)) for record in records]


def _lost_nulls(names: Iterable[str]) -> list[str]:
    return _loss(names, "null is written like a missing attribute, and imported as one; JSON Lines keep the difference")


def _loss(names: Iterable[str], what: str) -> list[str]:
    found = list(names)
    more = f" and {len(found) - _NAMES_SHOWN:,} more" if len(found) > _NAMES_SHOWN else ""
    return [f"{', '.join(found[:_NAMES_SHOWN])}{more}: {what}"] if found else []


WRITERS: Final[dict[str, Callable[[Iterable[Any], BinaryIO, WriteOptions], list[str]]]] = {
    "jsonl": _write_jsonl,
    "json": _write_json_array,
    "csv": _write_csv,
    "tsv": lambda rows, out, manner: _write_csv(rows, out, manner._replace(separator="\t")),
    "xlsx": _write_workbook,
    "parquet": _write_parquet,
}
"""The writer for each export format."""
