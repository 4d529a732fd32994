"""Detects the format of a file, by content and then by name, and opens the matching reader."""

from __future__ import annotations

import re
from typing import Final

from themis._codec.exact_float import ExactFloat
from themis_cli.files.delimited import DelimitedSheet, parse_separator
from themis_cli.files.encoding import detect_encoding, read_text_chunks
from themis_cli.files.errors import AmbiguityResolver, FileError, NoRowsError
from themis_cli.files.import_options import ImportOptions, find_column
from themis_cli.files.json_values import JsonReader
from themis_cli.files.parquet import ParquetReader
from themis_cli.files.reader import RowReader
from themis_cli.files.source import InputFile
from themis_cli.files.table import TableReader
from themis_cli.files.typed_csv import open_typed_csv
from themis_cli.files.workbook import open_workbook

__all__ = ["FORMATS", "open_reader"]

FORMATS: Final = ("csv", "json")

_CLASSES: Final[dict[str, tuple[type, ...]]] = {
    "text": (str,),
    "date": (str,),
    "number": (int, float, ExactFloat),
    "fraction": (int, float, ExactFloat),
    "boolean": (bool,),
    "json": (list, dict),
}
_JSON_NAME: Final = re.compile(r"\.(?:json|jsonl|ndjson|geojson)(?:\.\w+)?", re.IGNORECASE)
_JSON_BEGINNING: Final = re.compile(r"""\s*(?:\{\s*["}]|\[\s*[\[{\]])""")


def open_reader(source: InputFile, options: ImportOptions, resolve: AmbiguityResolver) -> RowReader:
    """Analyze a file and return its reader. Raises AmbiguousInputError and FileError."""
    rows = _select_reader(source, options, resolve)
    if isinstance(rows, JsonReader | ParquetReader):
        _check_options(rows, source.name, options)
    if rows.count == 0 and not isinstance(rows, TableReader):
        raise NoRowsError(f"{source.name} has no rows")
    return rows


def _check_options(rows: RowReader, name: str, options: ImportOptions) -> None:
    """Reject options that would change the values of an untyped table but cannot apply to a typed format."""
    members = {member.name: member for member in rows.columns}
    for column, type_ in options.types.items():
        for written, value in members[find_column(column, list(members))].examples:
            if value is not None and type(value) not in _CLASSES[type_]:
                raise FileError(f"{name} is a typed format, and {column} has {written[:40]}, which is not {type_}")
    if options.last_row is not None:
        raise FileError(f"{name} is not a table of cells, so a last row cannot be set")
    if any(options.null or ()) or options.dates is not None:
        rows.notes.append("the date and missing-value options apply only to tables")


def _select_reader(source: InputFile, options: ImportOptions, resolve: AmbiguityResolver) -> RowReader:
    with source.open() as stream:
        beginning = stream.read(4)
    if beginning == b"PAR1":
        return ParquetReader(source, options)
    if beginning == b"PK\x03\x04":
        return open_workbook(source, options, resolve)
    is_utf_8 = (options.encoding or "utf8").lower().replace("-", "").startswith("utf8")
    if options.format != "json" and is_utf_8 and not options.overrides_types:
        exported = open_typed_csv(source, None if options.separator is None else parse_separator(options.separator))
        if exported is not None:
            return exported
    encoding = detect_encoding(source, options.encoding, resolve)
    file_format = options.format
    if file_format is None:
        is_json = _JSON_NAME.search(source.name) is not None
        if not is_json:
            is_json = _JSON_BEGINNING.match(next(read_text_chunks(source, encoding), "")) is not None
        file_format = "json" if is_json else "csv"
    rows: RowReader
    if file_format == "json":
        rows = JsonReader(source, encoding, options, resolve)
    else:
        rows = TableReader(DelimitedSheet(source, encoding, options, resolve), source.name, options, resolve)
    if encoding.words:
        rows.notes.append(
            f"{source.name} is not UTF-8. Read as {encoding.name}, it has words such as {', '.join(encoding.words)}; "
            "use --encoding to override"
        )
    return rows
