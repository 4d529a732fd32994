"""Lets a statement bind although its tables have no values yet that would tell their columns and types."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from typing import Final, TypeAlias

from themis_server.schema.sql_names import folded, identifier
from themis_server.schema.table_types import NULLS, TIMESTAMPTZ, VARCHAR, list_of
from themis_server.sql.engine.exact.trees import Node, Trees, inner_first, too_complex
from themis_server.sql.messages import TableDescription

Guesses: TypeAlias = dict[tuple[str, str], str]
"""The type of each column of nulls, by its table and its name."""

GUESSES_MAX: Final = 500
"""Each costs the binding of the statement."""
_TYPES: Final = (TIMESTAMPTZ, list_of(NULLS), VARCHAR)
"""Most functions take a null as it is, but not those of times, and not `unnest` in FROM."""
_MISSING: Final = re.compile(
    r"(?:Referenced (?:column|table)|does not have a column named|^[Cc]olumn)"
    r' "(.+?)"(?: not found|$| does not| must| in)',
    re.MULTILINE,
)


def guess(tables: Sequence[TableDescription], names: Sequence[str], error_of: Callable[[Guesses], str]) -> Guesses:
    """Return the columns with which a statement binds, or comes furthest. It has some `names` of columns."""
    guesses: Guesses = {}
    seen, attempts = {error := error_of(guesses)}, 0
    while error:
        for change in _changes(tables, set(map(folded, names)), guesses, error):
            if (attempts := attempts + 1) > GUESSES_MAX:
                raise too_complex(f"over {GUESSES_MAX} attempts find no types for the columns that have no values")
            if (found := error_of(guesses | change)) not in seen and _is_progress(error, found):
                guesses, error = guesses | change, found
                seen.add(error)
                break
        else:
            break
    return guesses


def _changes(tables: Sequence[TableDescription], names: set[bytes], guesses: Guesses, error: str) -> Iterator[Guesses]:
    if missing := _MISSING.search(error):
        empty = [(one.name, missing[1]) for one in tables if not one.has_rows and not _has(one, missing[1])]
        yield from [{one: NULLS} for one in empty if one not in guesses]
        return
    nulls = [(table.name, one.name) for table in tables for one in table.columns if one.type == NULLS]
    untyped = [one for one in dict.fromkeys([*nulls, *guesses]) if guesses.get(one, NULLS) == NULLS]
    yield from [{one: kind} for kind in _TYPES for one in untyped if folded(one[1]) in names]


def _is_progress(before: str, after: str) -> bool:
    """A wrong type causes other errors than those that nulls cause."""
    return not after or any([_MISSING.search(before), _MISSING.search(after), NULLS in after])


def _has(table: TableDescription, name: str) -> bool:
    return folded(name) in [folded(one.name) for one in table.columns]


def apply(trees: Trees, tree: Node, tables: Sequence[TableDescription], guesses: Guesses) -> None:
    """Replace each table by a query that has the guessed columns."""
    by_name = {folded(one.name): one for one in tables}
    for node in inner_first(tree) if guesses else ():
        if node["type"] != "BASE_TABLE" or (table := by_name.get(folded(node["table_name"]))) is None:
            continue
        own = {name: f"NULL::{kind} AS {identifier(name)}" for (of, name), kind in guesses.items() if of == table.name}
        if own:
            typed = ", ".join([one for name, one in own.items() if _has(table, name)])
            items = [f"* REPLACE ({typed})" if typed else "*", *[own[name] for name in own if not _has(table, name)]]
            query = trees.select(f"FROM (SELECT {', '.join(items)} FROM t)")["from_table"]
            query["subquery"]["node"]["from_table"] = node | {"alias": "", "column_name_alias": []}
            query |= {"alias": node["alias"] or node["table_name"], "column_name_alias": node["column_name_alias"]}
            node.clear()
            node.update(query)
