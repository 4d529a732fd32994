"""Which format a file has, by its content and, where that leaves it open, by its name."""

from __future__ import annotations

import re
from typing import Final

from themis.files.delimited import Delimited
from themis.files.encoding import encoding_of, pieces
from themis.files.json_values import JsonRows
from themis.files.opening import Input
from themis.files.parquet import Parquet
from themis.files.piece import Rows
from themis.files.table import Table
from themis.files.trouble import Ask
from themis.files.wishes import Wishes
from themis.files.workbook import Workbook

__all__ = ["FORMATS", "understood"]

FORMATS: Final = ("csv", "json")

_JSON_NAME: Final = re.compile(r"\.(?:json|jsonl|ndjson|geojson)(?:\.\w+)?", re.IGNORECASE)
_JSON_BEGINNING: Final = re.compile(r"""\s*(?:\{\s*["}]|\[\s*[\[{\]])""")


def understood(source: Input, wishes: Wishes, ask: Ask) -> Rows:
    """What a file has, ready to be loaded; raises Unclear and Unreadable."""
    with source.open() as stream:
        beginning = stream.read(4)
    if beginning == b"PAR1":
        return Parquet(source)
    if beginning == b"PK\x03\x04":
        return Table(Workbook(source, wishes, ask), source.name, wishes, ask)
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
        rows = Table(Delimited(source, encoding, wishes), source.name, wishes, ask)
    if encoding.words:
        rows.notes.append(
            f"{source.name} is not UTF-8. As {encoding.name} it has words such as {', '.join(encoding.words)}; "
            "--encoding names another"
        )
    return rows
