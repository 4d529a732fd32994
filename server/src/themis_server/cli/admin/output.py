"""Output formats of `themis-admin`: tables, JSON and YAML."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Mapping, Sequence
from typing import Any, Literal, NamedTuple, TypeAlias

from themis_server.cli.output import format_table

__all__ = ["Column", "Format", "format_duration", "printable", "render", "table"]

Format: TypeAlias = Literal["table", "wide", "json", "yaml"]


class Column(NamedTuple):
    """A table column: its header and cell getter. `wide` columns are shown only with `-o wide`."""

    header: str
    cell: Callable[[Mapping[str, Any]], object]
    wide: bool = False


def render(document: Any, form: Format, draw: Callable[[bool], str]) -> str:
    """Format a document; `draw(wide)` produces the table form."""
    if form == "json":
        text = json.dumps(document, indent=2, ensure_ascii=False)
        return re.sub(r"[^\n -~]", lambda c: c[0] if c[0].isprintable() else json.dumps(c[0])[1:-1], text) + "\n"
    if form == "yaml":
        import yaml  # slow to import

        return yaml.safe_dump(document, sort_keys=False, allow_unicode=True)
    return draw(form == "wide").rstrip() + "\n"


def table(rows: Sequence[Mapping[str, Any]], columns: Sequence[Column], *, wide: bool) -> str:
    """Format rows as a table with aligned columns."""
    shown = [column for column in columns if wide or not column.wide]
    cells = [[printable(_text(column.cell(row))) for column in shown] for row in rows]
    return format_table([column.header for column in shown], cells)


def printable(text: str) -> str:
    """Escape what a terminal would obey instead of showing: control codes, line breaks and changes of direction."""
    return "".join([c if c.isprintable() else c.encode("unicode_escape").decode() for c in text])


def format_duration(seconds: int) -> str:
    """Round a time to its largest unit."""
    for unit, length_s in (("days", 86_400), ("hours", 3600), ("minutes", 60)):
        if seconds >= 2 * length_s:
            return f"{round(seconds / length_s)} {unit}"
    return "1 second" if seconds <= 1 else f"{seconds} seconds"


def _text(value: object) -> str:
    if value is None or value == "":
        return "-"
    if isinstance(value, bool):
        return "yes" if value else "no"
    if isinstance(value, list | tuple):
        return ", ".join(map(str, value)) or "-"
    return str(value)
