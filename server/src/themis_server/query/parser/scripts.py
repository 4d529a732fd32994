"""Parses a script: queries, definitions and assertions, separated by semicolons."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from themis_server.query.errors import Number, QueryError
from themis_server.query.parser.expressions import expression
from themis_server.query.parser.operations import declared_collections, definitions, query, subquery
from themis_server.query.parser.token_stream import TokenStream
from themis_server.query.parser.tokens import Tokens
from themis_server.query.tree import Call, Definitions, Query, Return, Script

STATEMENTS_MAX: Final = 1000


def script(tokens: Tokens) -> Script:
    """Parse a whole script."""
    statements: list[Query | Definitions | Call] = []
    hidden = 0
    for own in _split(tokens):
        if len(statements) == STATEMENTS_MAX:
            detail = f"the script has more than {STATEMENTS_MAX:,} statements; repeat one with FOR over an array"
            raise QueryError(Number.RESOURCE_LIMIT, detail, own.offsets[0])
        reader = TokenStream(own, expression, subquery)
        reader.hidden = hidden
        statements.append(_statement(reader))
        hidden = reader.hidden
    if not statements:
        raise QueryError(Number.EMPTY, "the script is empty", 0)
    for statement in statements[:-1]:
        if isinstance(statement, Query) and isinstance(last := statement.operations[-1], Return):
            detail = "only the last statement of a script returns rows; name these with LET rows = (... RETURN ...)"
            raise QueryError(Number.PARSE, detail, last.at)
    return Script(tuple(statements))


def _split(tokens: Tokens) -> Iterator[Tokens]:
    """Yield the tokens of each statement that is not empty."""
    kinds, values, offsets = tokens
    start = 0
    for end, kind in enumerate(kinds):
        if kind in (";", "end"):
            if end > start:
                yield Tokens([*kinds[start:end], "end"], [*values[start:end], ""], offsets[start : end + 1])
            start = end + 1


def _statement(reader: TokenStream) -> Query | Definitions | Call:
    at = reader.at
    if reader.at_keyword("ASSERT"):
        if not isinstance(assertion := expression(reader), Call):
            raise QueryError(Number.PARSE, 'an assertion has the form ASSERT(condition, "message")', at)
        reader.expect("end", '";"')
        return assertion
    declared, lets = declared_collections(reader), definitions(reader)
    if declared and (reader.kind == "end" or reader.at_keyword("ASSERT")):
        detail = "only a statement that returns or writes may begin with WITH; remove WITH, since none needs it"
        raise QueryError(Number.PARSE, detail, at)
    if reader.kind == "end":
        return Definitions(lets, at=at)
    reader.index = 0  # they begin a query, and are local to it
    return query(reader)
