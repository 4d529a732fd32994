"""Builds errors for unexpected tokens: what was expected, what was found, and a hint for SQL or JavaScript habits."""

from __future__ import annotations

from collections.abc import Sequence
from difflib import get_close_matches
from typing import Final

from themis_server.query.errors import Number, QueryError
from themis_server.query.parser.keywords import CONTEXT_WORDS, DIRECTIONS, OPERATIONS, RESERVED_WORDS
from themis_server.query.parser.lexer_errors import EXCERPT_MAX, truncate

FOLLOWING_KEYWORDS: Final = (
    *OPERATIONS,
    *DIRECTIONS,
    *CONTEXT_WORDS,
    "AGGREGATE",
    "AND",
    "ASC",
    "DESC",
    "INTO",
    "LIKE",
    "OR",
    "WITH",
)
"""Keywords that may follow an operation; candidates for "did you mean"."""

_JOIN: Final = "write a join as nested FOR loops with a FILTER that connects them"
_CHOICE: Final = "use condition ? value : otherwise"

_KEYWORD_HINTS: Final = {
    "SELECT": "run SQL with sql or POST /query/sql; in AQL, write FOR doc IN users FILTER doc.age > 18 RETURN doc.name",
    "FROM": "use IN: FOR doc IN users, REMOVE doc IN users",
    "OF": "use IN: FOR doc IN users",
    "WHERE": "use FILTER for conditions",
    "ON": "use FILTER for conditions",
    "HAVING": "use FILTER, which may also follow COLLECT",
    "ORDER": "use SORT doc.name DESC",
    "GROUP": "use COLLECT city = doc.city",
    "BY": "SORT and COLLECT are written without BY",
    "JOIN": _JOIN,
    "INNER": _JOIN,
    "LEFT": "write a left join as LET found = (FOR ... FILTER ... RETURN ...)",
    "OFFSET": "LIMIT takes the offset first: LIMIT offset, count",
    "SKIP": "LIMIT takes the offset first: LIMIT offset, count",
    "TOP": "use LIMIT count",
    "IS": "compare with null like any other value: doc.name == null",
    "BETWEEN": "use doc.age >= 18 AND doc.age <= 65",
    "ILIKE": "use LIKE(doc.name, pattern, true) to ignore case",
    "AS": "the name comes before its value: LET name = value, or {name: value}",
    "CASE": _CHOICE,
    "IF": _CHOICE,
    "WHEN": _CHOICE,
    "THEN": _CHOICE,
    "ELSE": _CHOICE,
    "UNION": "use UNION(first, second) to combine arrays",
    "EXISTS": "use LENGTH(FOR ... LIMIT 1 RETURN 1) > 0",
    "SET": "give the changes as an object: UPDATE doc WITH {name: value} IN users",
    "VALUES": "give the document as an object: INSERT {name: value} INTO users",
    "DELETE": "use REMOVE doc IN users",
    "CREATE": "AQL cannot create collections or indexes; use the HTTP API or an SDK",
    "DROP": "AQL cannot drop collections or indexes; use the HTTP API or an SDK",
    "TRUNCATE": "use FOR doc IN users REMOVE doc IN users",
    "MATCH": "use a traversal: FOR vertex, edge IN 1..3 OUTBOUND start edges",
    "ASCENDING": "use ASC",
    "DESCENDING": "use DESC",
    "KEEP": "KEEP must follow COLLECT ... INTO groups, and cannot be used with groups = value",
    "OPTIONS": "OPTIONS must come at the end of FOR, COLLECT or a data modification",
    "PRUNE": "PRUNE must follow the edge collections of a traversal, before OPTIONS",
    "SEARCH": "SEARCH must directly follow FOR doc IN view",
}
"""Hints for words that are not AQL or are misplaced."""

_SYMBOL_HINTS: Final = {
    ("", "="): "use == to compare; = is assignment",
    ("==", "="): "there is no ===; == already compares types",
    ("!=", "="): "there is no !==; != already compares types",
    ("<", ">"): "use != for inequality",
    ("name", "=="): "use = to assign; == compares",
    ("?", "?"): "use NOT_NULL(a, b) for the first non-null value",
    ("?", "."): "use doc.name; a missing attribute is null",
    ("", "?"): "bind parameters are written @name",
    ("", ":"): "bind parameters are written @name",
    ("(", "*"): "count rows with COLLECT WITH COUNT INTO n, or LENGTH(users)",
    ("*", "*"): "use POW(base, exponent)",
    ("RETURN", "*"): "return the FOR variable to get whole documents: RETURN doc",
    ("", "-"): "comments start with //",
    ("name", "-"): "quote a name with a hyphen in backticks: `my-users`",
    ("text", "."): "use + to concatenate strings",
    ("INSERT", "INTO"): "the document comes first: INSERT {name: 'Ada'} INTO users",
}
"""Hints by the preceding token ("" for any) and the unexpected one."""

_COMMA_HINTS: Final = {
    "RETURN": "RETURN takes one value: combine several as [a, b] or {a, b}",
    "FILTER": "combine conditions with AND",
    "FOR": "each source needs its own FOR",
    "LIMIT": "LIMIT takes at most an offset and a count",
    "(": "write a list of values in square brackets: [1, 2]",
}
"""Hints for an unexpected comma, by the enclosing operation or bracket."""


def unexpected(
    kinds: Sequence[str],
    values: Sequence[str | int | float],
    offsets: Sequence[int],
    index: int,
    expected: str,
    candidates: Sequence[str] = (),
) -> QueryError:
    """Return the error for an unexpected token.

    Args:
        kinds, values, offsets: the tokens of the query.
        index: the unexpected token.
        expected: what was expected instead.
        candidates: keywords of which the token may be a misspelling.
    """
    detail = f"expected {expected}, found {_describe(kinds[index], values[index])}"
    hint = _hint(kinds, values, offsets, index, candidates)
    return QueryError(Number.PARSE, f"{detail}: {hint}" if hint else detail, offsets[index])


def unexpected_as_name(kind: str, value: str | int | float, at: int, expected: str) -> QueryError:
    """Return the error for a token that is not a name, with a hint on quoting reserved words."""
    detail = f"expected {expected}, found {_describe(kind, value)}"
    if kind == "text":
        detail += ": write names without quotes, or in backticks"
    elif str(value).upper() in RESERVED_WORDS and not (kind in OPERATIONS and value == kind):
        detail += f", which is a reserved word: quote it in backticks to use it as a name, `{value}`"
    return QueryError(Number.PARSE, detail, at)


def _describe(kind: str, value: str | int | float) -> str:
    if kind == "end":
        return "the end of the query"
    excerpt = truncate(str(value))
    if kind == "text":
        return f"the string {excerpt!r}"
    return {"bind": f"@{excerpt}", "collection": f"@@{excerpt}", "quoted": f"`{excerpt}`"}.get(kind, f'"{excerpt}"')


def _hint(
    kinds: Sequence[str],
    values: Sequence[str | int | float],
    offsets: Sequence[int],
    index: int,
    candidates: Sequence[str],
) -> str | None:
    kind = kinds[index]
    before, word_before = (kinds[index - 1], str(values[index - 1])) if index else ("", "")
    if kind == "name":
        word = str(values[index]).upper()
        if kinds[index + 1] == "=" and candidates:
            return "use LET to assign a variable"
        return _KEYWORD_HINTS.get(word) or _spelling_hint(word, candidates) or _KEYWORD_HINTS.get(word_before.upper())
    if kind == ",":
        return _COMMA_HINTS.get(_enclosing(kinds, index))
    if kind in OPERATIONS:
        if candidates:
            return "RETURN must come last" if _enclosing(kinds, index) == "RETURN" else None
        if before == "=" and kind in ("INSERT", "UPDATE", "REPLACE", "REMOVE", "UPSERT"):
            returned = "OLD" if kind == "REMOVE" else "NEW"
            return f"a write is a value only as a subquery, as in FIRST({kind} ... RETURN {returned})"
        return "a subquery must be in parentheses" if kind in ("FOR", "LET") else None
    if kind == "number" and before == "name" and offsets[index] == offsets[index - 1] + len(word_before):
        return "access array elements with array[0]"
    return _SYMBOL_HINTS.get((before, kind)) or _SYMBOL_HINTS.get(("", kind))


def _spelling_hint(word: str, candidates: Sequence[str]) -> str | None:
    close = get_close_matches(word, candidates, n=1, cutoff=0.7) if len(word) < EXCERPT_MAX else []
    return f"did you mean {close[0]}?" if close else None


def _enclosing(kinds: Sequence[str], index: int) -> str:
    """Return the innermost operation or opening bracket that encloses a token."""
    closed = 0
    for kind in reversed(kinds[:index]):
        if kind in (")", "]", "}"):
            closed += 1
        elif kind in ("(", "[", "{"):
            if not closed:
                return kind
            closed -= 1
        elif not closed and kind in OPERATIONS:
            return kind
    return ""
