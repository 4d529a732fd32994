"""Parses queries and subqueries as sequences of operations (FOR, LET, FILTER, ...)."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Final

from themis_server.query.errors import Number, QueryError
from themis_server.query.parser.clauses import assignments, limits, options
from themis_server.query.parser.destructuring import PATTERNS, target
from themis_server.query.parser.expressions import expression
from themis_server.query.parser.graph import algorithm_loop, at_algorithm, graph_loop
from themis_server.query.parser.keywords import DIRECTIONS
from themis_server.query.parser.names import collection, variable
from themis_server.query.parser.syntax_errors import FOLLOWING_KEYWORDS
from themis_server.query.parser.token_stream import TokenStream
from themis_server.query.tree import (
    Algorithm,
    Assign,
    Bind,
    BindCollection,
    Collect,
    Expression,
    Filter,
    For,
    Insert,
    Let,
    Limit,
    Name,
    Operation,
    Paths,
    Query,
    Remove,
    Return,
    Sort,
    SortKey,
    Subquery,
    Traverse,
    Update,
    Upsert,
    Window,
)

_LOOPS: Final = (For, Traverse, Paths, Algorithm)
_MODIFICATIONS: Final = (Insert, Update, Remove, Upsert)


def query(reader: TokenStream) -> Query:
    """Parse a whole query."""
    at = reader.at
    collections = declared_collections(reader)
    operations = _operations(reader, ("end",))
    last = operations[-1]
    if (
        isinstance(last, Return)
        and last.distinct
        and not any(isinstance(operation, _LOOPS) for operation in operations)
    ):
        raise QueryError(Number.PARSE, "RETURN DISTINCT requires a FOR: without one there is only one row", last.at)
    return Query(operations=operations, collections=collections, at=at)


def declared_collections(reader: TokenStream) -> tuple[Name | BindCollection, ...]:
    """Parse the WITH that may begin a query."""
    collections: list[Name | BindCollection] = []
    if reader.accept("WITH"):
        collections.append(collection(reader))
        while reader.accept(","):
            collections.append(collection(reader))
    return tuple(collections)


def subquery(reader: TokenStream) -> Subquery:
    """Parse a subquery up to the following parenthesis or comma."""
    reader.enter_nested()
    at = reader.at
    operations = _operations(reader, (")", ","))
    reader.nesting -= 1
    return Subquery(query=Query(operations=operations, at=at), at=at)


def _operations(reader: TokenStream, ends: tuple[str, ...]) -> tuple[Operation, ...]:
    found: list[Operation] = []
    while reader.kind in _OPERATIONS:
        found += _OPERATIONS[reader.kind](reader)
        if isinstance(found[-1], Return):
            break
    returns = bool(found) and isinstance(found[-1], Return)
    if reader.kind not in (*ends, "end"):
        end = "the end of the query" if "end" in ends else '")"'
        raise reader.unexpected(end if returns else "an operation such as FILTER or RETURN", FOLLOWING_KEYWORDS)
    if not returns and not (found and isinstance(found[-1], _MODIFICATIONS)):
        detail = "RETURN is missing: a query must end with RETURN or a data modification such as INSERT"
        raise QueryError(Number.PARSE, detail, reader.at)
    return tuple(found)


def _for(reader: TokenStream) -> list[Operation]:
    at = reader.advance()
    is_pattern = reader.kind in PATTERNS
    name, parts = target(reader)
    names = [name]
    while not is_pattern and reader.accept(","):
        names.append(variable(reader))
    reader.expect("IN", "IN and a collection or array")
    is_algorithm = at_algorithm(reader)
    source = None if is_algorithm or reader.kind in DIRECTIONS else expression(reader)
    if source is None or reader.kind in DIRECTIONS:
        if is_pattern:
            raise QueryError(Number.PARSE, "a graph FOR cannot use a destructuring pattern: use LET instead", at)
        return [
            algorithm_loop(reader, tuple(names), at) if is_algorithm else graph_loop(reader, tuple(names), source, at)
        ]
    if len(names) > 1:
        detail = "only a graph FOR takes several variables, and it needs a direction: OUTBOUND, INBOUND or ANY"
        raise QueryError(Number.PARSE, detail, reader.at)
    search = expression(reader) if reader.accept_keyword("SEARCH") else None
    return [For(variable=names[0], source=source, search=search, options=options(reader), at=at), *parts]


def definitions(reader: TokenStream) -> tuple[Let, ...]:
    """Parse any number of LET operations."""
    found: list[Let] = []
    while reader.kind == "LET":
        found += _let(reader)
    return tuple(found)


def _let(reader: TokenStream) -> list[Let]:
    at = reader.advance()
    found: list[Let] = []
    while True:
        name, parts = target(reader)
        reader.expect("=", '"=" and a value')
        found += [Let(variable=name, value=expression(reader), at=at), *parts]
        if not reader.accept(","):
            return found
        at = reader.at


def _filter(reader: TokenStream) -> list[Operation]:
    at = reader.advance()
    return [Filter(condition=expression(reader), at=at)]


def _sort(reader: TokenStream) -> list[Operation]:
    at = reader.advance()
    keys: list[SortKey] = []
    while True:
        value = expression(reader)
        keys.append(SortKey(value=value, descending=_descending(reader), at=value.at))
        if not reader.accept(","):
            return [Sort(keys=tuple(keys), at=at)]


def _descending(reader: TokenStream) -> bool | Bind:
    if reader.kind == "bind":
        return Bind(name=str(reader.values[reader.index]), at=reader.advance())
    if reader.accept("DESC"):
        return True
    reader.accept("ASC")
    return False


def _limit(reader: TokenStream) -> list[Operation]:
    at = reader.advance()
    offset, count = limits(reader)
    return [Limit(offset=offset, count=count, at=at)]


def _collect(reader: TokenStream) -> list[Operation]:
    at = reader.advance()
    groups: tuple[Assign, ...] = ()
    aggregates: tuple[Assign, ...] = ()
    if reader.kind not in ("AGGREGATE", "WITH"):
        groups = assignments(reader)
    if reader.accept("WITH"):
        if not reader.accept_keyword("COUNT"):
            raise reader.unexpected("COUNT", ("COUNT",))
        reader.expect("INTO", "INTO and a variable for the count")
        return [Collect(groups=groups, counted=variable(reader), options=options(reader), at=at)]
    if reader.accept("AGGREGATE"):
        aggregates = assignments(reader)
    into = projection = keep = None
    if reader.accept("INTO"):
        into = variable(reader)
        if reader.accept("="):
            projection = expression(reader)
        elif reader.accept_keyword("KEEP"):
            keep = _keep(reader)
    return [
        Collect(
            groups=groups, aggregates=aggregates, into=into, projection=projection, keep=keep,
            options=options(reader), at=at,
        )
    ]  # fmt: skip


def _keep(reader: TokenStream) -> tuple[Name, ...]:
    names: list[Name] = []
    while True:
        at = reader.at
        names.append(Name(name=variable(reader), at=at))
        if not reader.accept(","):
            return tuple(names)


def _window(reader: TokenStream) -> list[Operation]:
    at = reader.advance()
    bounds, of = expression(reader), None
    if reader.accept("WITH"):
        of, bounds = bounds, expression(reader)
    reader.expect("AGGREGATE", "AGGREGATE and the values to compute")
    return [Window(of=of, bounds=bounds, aggregates=assignments(reader), at=at)]


def _return(reader: TokenStream) -> list[Operation]:
    at = reader.advance()
    distinct = reader.accept("DISTINCT")
    return [Return(value=expression(reader), distinct=distinct, at=at)]


def _insert(reader: TokenStream) -> list[Operation]:
    """Parse `INSERT document INTO collection`."""
    at = reader.advance()
    document = expression(reader, before_in=True)
    return [Insert(document=document, collection=_into(reader), options=options(reader), at=at)]


def _update(reader: TokenStream) -> list[Operation]:
    """Parse `UPDATE key WITH document IN collection` or `UPDATE document IN collection`, and REPLACE likewise."""
    replaces = reader.kind == "REPLACE"
    at = reader.advance()
    key: Expression | None = None
    document = expression(reader, before_in=True)
    if reader.accept("WITH"):
        key, document = document, expression(reader, before_in=True)
    return [
        Update(key=key, document=document, collection=_into(reader), replaces=replaces, options=options(reader), at=at)
    ]


def _remove(reader: TokenStream) -> list[Operation]:
    """Parse `REMOVE key IN collection`."""
    at = reader.advance()
    key = expression(reader, before_in=True)
    return [Remove(key=key, collection=_into(reader), options=options(reader), at=at)]


def _upsert(reader: TokenStream) -> list[Operation]:
    """Parse `UPSERT example INSERT document UPDATE document IN collection`, which may also FILTER or REPLACE."""
    at = reader.advance()
    example = where = None
    if reader.accept("FILTER"):
        reader.current_scopes += 1
        where = expression(reader)
        reader.current_scopes -= 1
    else:
        example = expression(reader)
    reader.expect("INSERT", "INSERT and the document to insert")
    inserted = expression(reader)
    replaces = reader.accept("REPLACE")
    if not replaces:
        reader.expect("UPDATE", "UPDATE or REPLACE and the change to an existing document")
    updated = expression(reader, before_in=True)
    return [
        Upsert(
            example=example, where=where, insert=inserted, update=updated, collection=_into(reader), replaces=replaces,
            options=options(reader), at=at,
        )
    ]  # fmt: skip


def _into(reader: TokenStream) -> Name | BindCollection:
    if not reader.accept("INTO"):
        reader.expect("IN", "INTO or IN, and a collection")
    return collection(reader)


_OPERATIONS: Final[dict[str, Callable[[TokenStream], Sequence[Operation]]]] = {
    "FOR": _for,
    "LET": _let,
    "FILTER": _filter,
    "SORT": _sort,
    "LIMIT": _limit,
    "COLLECT": _collect,
    "WINDOW": _window,
    "RETURN": _return,
    "INSERT": _insert,
    "UPDATE": _update,
    "REPLACE": _update,
    "REMOVE": _remove,
    "UPSERT": _upsert,
}
"""Parsers by an operation's first keyword. One operation may yield several nodes: see destructuring.py."""
