"""Lets a statement bind although its tables have no values yet that would tell their columns and types."""

from __future__ import annotations

import re
from collections import defaultdict, deque
from collections.abc import Callable, Iterator, Sequence
from itertools import pairwise, product
from typing import Final, NamedTuple, TypeAlias

from themis_server.schema.sql_names import folded, identifier
from themis_server.schema.table_types import NULLS, TIMESTAMPTZ, VARCHAR, list_of
from themis_server.sql.engine.exact.trees import Node, Trees, arguments_of, function_of, inner_first, too_complex
from themis_server.sql.messages import TableDescription

Path: TypeAlias = tuple[str, ...]
"""A table, a column of nulls, and perhaps a member of that."""
Guesses: TypeAlias = dict[Path, str]

GUESSES_MAX: Final = 500
"""Each costs the binding of the statement."""
_LIST: Final = list_of(NULLS)
_TYPES: Final = (TIMESTAMPTZ, _LIST, "DATE", "INTEGER", VARCHAR, "TIME", "INTERVAL")
"""Most functions take a null as it is, but not those of times, and not `unnest` in FROM."""
_MISSING: Final = re.compile(
    r"(?:Referenced (?:column|table)|does not have a column named|^[Cc]olumn)"
    r' "(.+?)"(?: not found|$| does not| must| in)',
    re.MULTILINE,
)


class BindError(NamedTuple):
    """Why a statement does not bind, and the names in the expression that fails."""

    message: str
    names: frozenset[bytes]
    has_position: bool

    def may_concern(self, path: Path) -> bool:
        """Whether the type of a column or member can be its cause."""
        return not _MISSING.search(self.message) and (not self.has_position or folded(path[-1]) in self.names)


def bind_error(plan: Node, tree: Node) -> BindError:
    """Return the error that the plan of a tree has."""
    failing = [one for one in inner_first(tree) if str(one.get("query_location")) == plan.get("position")]
    names = [name for node in failing for one in inner_first(node) for name in one.get("column_names", ())]
    return BindError(plan["error_message"].partition("\n")[0], frozenset(map(folded, names)), "position" in plan)


def guess(
    tables: Sequence[TableDescription],
    nodes: Sequence[Node],
    error_of: Callable[[Guesses], BindError | None],
) -> Guesses:
    """Return the columns with which the statement of some nodes binds, or comes furthest.

    The search follows a change at once if the error leaves its column. Others wait, since they may need a second one.
    """
    lists = _lists(nodes)
    furthest: Guesses = {one: _LIST for one in _null_columns(tables) if folded(one[1]) in lists}
    if (first := error_of(furthest)) is None:
        return furthest
    pending, seen, attempts = deque([(furthest, first)]), {first}, 0
    while pending:
        guesses, error = pending.popleft()
        for path, changed in _changes(tables, nodes, guesses, error):
            if (attempts := attempts + 1) > GUESSES_MAX:
                raise too_complex(f"over {GUESSES_MAX} attempts find no types for the columns that have no values")
            if (found := error_of(changed)) is None:
                return changed
            if found in seen:
                continue
            if _MISSING.search(error.message) or not found.may_concern(path):
                seen.add(found)
                pending.extendleft([(guesses, error), (changed, found)])
                furthest = changed
                break
            if error.may_concern(path):
                seen.add(found)
                pending.append((changed, found))
    return furthest


def _lists(nodes: Sequence[Node]) -> set[bytes]:
    """Return the names to which a lambda is applied. Their errors have no position that could lead the search."""
    calls = [arguments_of(one) for one in nodes if function_of(one)]
    firsts = [one[0] for one in calls if len(one) > 1 and one[1].get("syntax_type") == "LAMBDA_KEYWORD"]
    return {folded(one["column_names"][-1]) for one in firsts if "column_names" in one}


def _null_columns(tables: Sequence[TableDescription]) -> list[Path]:
    return [(table.name, one.name) for table in tables for one in table.columns if one.type == NULLS]


def _changes(
    tables: Sequence[TableDescription], nodes: Sequence[Node], guesses: Guesses, error: BindError
) -> Iterator[tuple[Path, Guesses]]:
    """Yield what gets a type, and the guesses with it."""
    if missing := _MISSING.search(error.message):
        empty = [(one.name, missing[1]) for one in tables if not one.has_rows and not _has(one, missing[1])]
        kind = _LIST if folded(missing[1]) in _lists(nodes) else NULLS
        yield from [(one, guesses | {one: kind}) for one in empty if one not in guesses]
        return
    if error.has_position and not error.names:
        return
    references = [one["column_names"] for one in nodes if "column_names" in one]
    columns = dict.fromkeys([*_null_columns(tables), *[one[:2] for one in guesses]])
    named = {path: paths for one in columns for paths in [_paths(one, references)] for path in paths}
    # An expression that names none may have one under an alias.
    suspects = [one for one in named if folded(one[-1]) in error.names] or list(named)
    for kind, path in product(_TYPES, suspects):
        if guesses.get(path) != kind:
            yield path, dict.fromkeys(named[path], NULLS) | guesses | {path: kind}


def _paths(column: Path, references: Sequence[Sequence[str]]) -> list[Path]:
    """Return the members of a column that a statement names, or else the column if it names that."""
    own, names = folded(column[1]), [one for reference in references for one in reference]
    members = {folded(last): last for one in references for of, last in pairwise(one[-2:]) if folded(of) == own}
    if members and own != folded(column[0]):
        return [(*column, one) for one in members.values()]
    return [column] if own in map(folded, names) else []


def _column_types(table: str, guesses: Guesses) -> dict[str, str]:
    own = {path[1:]: kind for path, kind in guesses.items() if path[0] == table}
    members = defaultdict[str, list[str]](list)
    for (column, *member), kind in own.items():
        members[column] += [f"{identifier(one)} {kind}" for one in member]
    return {name: f"STRUCT({', '.join(parts)})" if parts else own[name,] for name, parts in members.items()}


def _has(table: TableDescription, name: str) -> bool:
    return folded(name) in [folded(one.name) for one in table.columns]


def apply(trees: Trees, tree: Node, tables: Sequence[TableDescription], guesses: Guesses) -> None:
    """Replace each table by a query that has the guessed columns."""
    by_name = {folded(one.name): one for one in tables}
    for node in inner_first(tree) if guesses else ():
        if node["type"] != "BASE_TABLE" or (table := by_name.get(folded(node["table_name"]))) is None:
            continue
        own = {name: f"NULL::{kind} AS {identifier(name)}" for name, kind in _column_types(table.name, guesses).items()}
        if own:
            typed = ", ".join([one for name, one in own.items() if _has(table, name)])
            items = [f"* REPLACE ({typed})" if typed else "*", *[own[name] for name in own if not _has(table, name)]]
            query = trees.select(f"FROM (SELECT {', '.join(items)} FROM t)")["from_table"]
            query["subquery"]["node"]["from_table"] = node | {"alias": "", "column_name_alias": []}
            query |= {"alias": node["alias"] or node["table_name"], "column_name_alias": node["column_name_alias"]}
            node.clear()
            node.update(query)
