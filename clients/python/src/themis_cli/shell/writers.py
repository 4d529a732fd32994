"""Machine-readable output of the shell: JSON Lines, a JSON array, or CSV."""

from __future__ import annotations

import csv
from collections.abc import Callable, Iterable
from tempfile import TemporaryFile
from typing import Any, Final, TextIO, TypeGuard

import msgspec

from themis_cli import exact_json
from themis_cli.formulas import escape_formula
from themis_cli.terminal.text import escape_controls

__all__ = ["WRITERS", "as_json", "is_object"]

_SCALAR_COLUMN: Final = "value"
"""The column name for rows that are not objects."""

_format = msgspec.json.format


def is_object(value: object) -> TypeGuard[dict[str, Any]]:
    """Whether a row, or a part of one, is an object."""
    return isinstance(value, dict)


def as_json(value: Any) -> str:
    """A value as JSON, on one line."""
    return escape_controls(_format(exact_json.encode(value), indent=0).decode())


def _write_jsonl(rows: Iterable[Any], out: TextIO) -> None:
    for row in rows:
        out.write(as_json(row) + "\n")


def _write_json_array(rows: Iterable[Any], out: TextIO) -> None:
    before = "[\n"
    for row in rows:
        out.write(before + as_json(row))
        before = ",\n"
    out.write("[]\n" if before == "[\n" else "\n]\n")


def _write_csv(rows: Iterable[Any], out: TextIO) -> None:
    """Write CSV. Rows are spooled to a file because the columns are known only after the last row."""
    columns: dict[str, None] = {}
    with TemporaryFile() as spool:
        for row in rows:
            record = row if is_object(row) else {_SCALAR_COLUMN: row}
            columns.update(dict.fromkeys(record))
            spool.write(exact_json.encode(record) + b"\n")
        spool.seek(0)
        writer = csv.writer(_Lines(out))
        shown: Callable[[str], str] = escape_controls if out.isatty() else str
        if columns:
            writer.writerow([shown(escape_formula(name)) for name in columns])
        for line in spool:
            record = exact_json.decode(line)
            writer.writerow([shown(_cell(record.get(name))) for name in columns])


class _Lines:
    """Converts CRLF to the platform's line ending. With another terminator, `csv` would not quote a lone CR."""

    def __init__(self, out: TextIO) -> None:
        self._out = out

    def write(self, row: str) -> None:
        self._out.write(row.removesuffix("\r\n") + "\n")


def _cell(value: Any) -> str:
    if value is None:
        return ""
    return escape_formula(value) if isinstance(value, str) else as_json(value)


WRITERS: Final[dict[str, Callable[[Iterable[Any], TextIO], None]]] = {
    "json": _write_json_array,
    "jsonl": _write_jsonl,
    "csv": _write_csv,
}
"""The writer for each output format."""
