"""Renders the reference of the functions and operators of the PostgreSQL port, from its table of signatures."""

from __future__ import annotations

from collections import defaultdict

from themis_server.sql.engine.postgres.values.table import ROWS

_HEAD = """\
# Functions of the PostgreSQL port

<!-- Rendered by tools/postgres_functions.py; change it there. -->

The [PostgreSQL port](../develop/postgres-protocol.md) has these functions and operators, beside those of the catalog.
Each gives the answer that [PostgreSQL 15's manual](https://www.postgresql.org/docs/15/functions.html) describes, or an
error. `T` stands for any one type. `strftime`, `strptime`, `to_seconds`, `json_type` and `list_*` are DuckDB's.

These arguments are limited, and an error names the remedy:

- A time zone is `UTC`, an interval, or a name such as `Europe/London`. Abbreviations such as `BST` are refused.
- The unit of `extract` and `date_trunc`, and the format of `to_char` for a time, must be constants or parameters.
- `to_date`, `to_timestamp` and `to_number` read only text that follows its format closely.
- A regular expression has no back references and no lookarounds.
"""
_SECTIONS = {
    "": "Functions",
    "setof": "Functions that return rows",
    "aggregate": "Aggregates",
    "ordered": "Aggregates with WITHIN GROUP",
    "window": "Window functions",
    "operator": "Operators",
}
_SHOWN = {"same": "numeric", "whole": "numeric", "wide": "numeric", "scalar": "any"}


def render() -> str:
    """Return the page."""
    overloads: dict[str, dict[str, list[str]]] = {kind: defaultdict(list) for kind in _SECTIONS}
    for row in ROWS:
        arguments = ", ".join(_SHOWN.get(one, one) for one in row.arguments)
        kind = row.kind if row.name.isidentifier() else "operator"
        overloads[kind][row.name].append(f"({arguments}) → {_SHOWN.get(row.result, row.result)}")
    lines = [_HEAD]
    for kind, title in _SECTIONS.items():
        names = defaultdict(list)  # of functions that have the same overloads
        for name, listed in sorted(overloads[kind].items()):
            names["; ".join(listed)].append(f"`{name}`")
        lines += [f"## {title}\n", *[f"- {', '.join(same)}: `{listed}`" for listed, same in names.items()], ""]
    return "\n".join(lines)
