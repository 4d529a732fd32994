"""Which format a file has, by its content and, where that leaves it open, by its name."""

from __future__ import annotations

import re
from typing import Final

from themis.files.delimited import Delimited, separator_of
from themis.files.encoding import encoding_of, pieces
from themis.files.json_values import JsonRows
from themis.files.opening import Input
from themis.files.parquet import Parquet
from themis.files.piece import Rows
from themis.files.table import Table
from themis.files.trouble import Ask, Unreadable
from themis.files.typed_csv import typed_csv
from themis.files.wishes import Wishes, column_called
from themis.files.workbook import workbook

__all__ = ["FORMATS", "understood"]

FORMATS: Final = ("csv", "json")

_CLASSES: Final[dict[str, tuple[type, ...]]] = {
    "text": (str,),
    "date": (str,),
    "number": (int, float),
    "fraction": (int, float),
    "boolean": (bool,),
    "json": (list, dict),
}
_JSON_NAME: Final = re.compile(r"\.(?:json|jsonl|ndjson|geojson)(?:\.\w+)?", re.IGNORECASE)
_JSON_BEGINNING: Final = re.compile(r"""\s*(?:\{\s*["}]|\[\s*[\[{\]])""")


def understood(source: Input, wishes: Wishes, ask: Ask) -> Rows:
    """What a file has, ready to be loaded; raises Unclear and Unreadable."""
    rows = _rows(source, wishes, ask)
    if isinstance(rows, JsonRows | Parquet):
        _check_options(rows, source.name, wishes)
    if rows.count == 0 and not isinstance(rows, Table):
        raise Unreadable(f"{source.name} has no rows")
    return rows


def _check_options(rows: Rows, name: str, wishes: Wishes) -> None:
    """Refuse what would change the values of a table, and cannot change those of a file that states their types."""
    members = {member.name: member for member in rows.members}
    for column, type_ in wishes.types.items():
        for written, value in members[column_called(column, list(members))].examples:
            if value is not None and type(value) not in _CLASSES[type_]:
                raise Unreadable(f"{name} states its types, and {column} has {written[:40]}, which is no {type_}")
    if wishes.last_row is not None:
        raise Unreadable(f"{name} is no table of cells: it has no last row to end at")
    if any(wishes.null or ()) or wishes.dates is not None:
        rows.notes.append("its texts are stored as they are: options for dates and missing values apply to tables")


def _rows(source: Input, wishes: Wishes, ask: Ask) -> Rows:
    with source.open() as stream:
        beginning = stream.read(4)
    if beginning == b"PAR1":
        return Parquet(source, wishes)
    if beginning == b"PK\x03\x04":
        return workbook(source, wishes, ask)
    is_utf_8 = (wishes.encoding or "utf8").lower().replace("-", "").startswith("utf8")
    if wishes.format != "json" and is_utf_8 and not wishes.overrides_types:
        exported = typed_csv(source, None if wishes.separator is None else separator_of(wishes.separator))
        if exported is not None:
            return exported
    encoding = encoding_of(source, wishes.encoding, ask)
    form = wishes.format
    if form is None:
        is_json = _JSON_NAME.search(source.name) is not None
        if not is_json:
            is_json = _JSON_BEGINNING.match(next(pieces(source, encoding), "")) is not None
        form = "json" if is_json else "csv"
    rows: Rows
    if form == "json":
        rows = JsonRows(source, encoding, wishes, ask)
    else:
        rows = Table(Delimited(source, encoding, wishes, ask), source.name, wishes, ask)
    if encoding.words:
        rows.notes.append(
            f"{source.name} is not UTF-8. As {encoding.name} it has words such as {', '.join(encoding.words)}; "
            "--encoding names another"
        )
    return rows
