"""Splits shell input into statements and decides when interactive input is complete.

In a file, a query ends at `;` or at the end of the file. At a prompt, Enter also ends it once it has a final `RETURN`
and no open bracket, string or comment, so short queries run at once and long ones can span lines. A query that ends in
a write could still get a `RETURN`, so it needs a `;` or an empty line, which end any input. A dot command ends with its
line, unless it takes a query. So do BEGIN, COMMIT and ROLLBACK.

A statement is SQL if no AQL starts like it. It then has SQL's strings and comments, and needs a `;` or an empty line.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Final, NamedTuple

__all__ = ["Token", "changes_data", "is_complete", "is_sql", "split", "tokenize"]

# Possessive quantifiers keep matching linear in the input length.
_TOKEN: Final = re.compile(
    r"""
      (?P<comment> //[^\n]*+(?P<line>) | /\* (?: .*?(?P<block>\*/) | .* ) )
    | (?P<text> (?: "[^"\\]*+(?:\\.[^"\\]*+)* | '[^'\\]*+(?:\\.[^'\\]*+)*
                  | `[^`\\]*+(?:\\.[^`\\]*+)* | ´[^´\\]*+(?:\\.[^´\\]*+)* ) (?P<quote>["'`´])? )
    | (?P<bind> @@?\w++ )
    | (?P<word> [A-Za-z_$]\w*+ )
    | (?P<number> \d[\w.]*+ )
    | (?P<space> \s++ )
    | (?P<sign> . )
    """,
    re.VERBOSE | re.DOTALL,
)
_SQL_TOKEN: Final = re.compile(
    r"""
      (?P<comment> --[^\n]*+(?P<line>) | /\* (?: .*?(?P<block>\*/) | .* ) )
    | (?P<text> (?: [eE]'[^'\\]*+(?:\\.[^'\\]*+)* | '[^']*+ | "[^"]*+
                  | (?P<tag>\$(?:[A-Za-z_]\w*+)?\$) (?:(?!(?P=tag)).)*+ ) (?P<quote>["']|(?P=tag))? )
    | (?P<bind> \$\w++ )
    | (?P<word> [^\W\d][\w$]*+ )
    | (?P<number> \d[\w.]*+ )
    | (?P<space> \s++ )
    | (?P<sign> . )
    """,
    re.VERBOSE | re.DOTALL,
)
_SQL_START: Final = re.compile(
    r"""
    (?: [\s(]++ | --[^\n]*+ | (?>/\*.*?\*/) )*+
    (?: explain \s+ (?: analyze \s+ )? )?
    (?: select | from | values | table | describe | summarize | show | pivot | unpivot | insert\s+into
      | delete | create | alter | drop | truncate | update \s+ \w+ \s+ set
      | with \s+ (?: recursive \s+ (?!for\b)\w+ | (?:\w++|"[^"]*+") \s* (?:\([^)]*+\)\s*)? as ) ) \b
    """,
    re.VERBOSE | re.DOTALL | re.IGNORECASE,
)
_ENDS: Final = {"comment": ("line", "block"), "text": ("quote",)}
_SEPARATORS: Final = re.compile(r"(?:[\s;]++|(?://|--)[^\n]*+|/\*(?:.*?\*/|.*))*+", re.DOTALL)
_WITH_A_QUERY: Final = re.compile(r"\.(?:explain|profile)\b")
_CONTROL_LINE: Final = re.compile(
    r"(?:begin|commit|rollback)(?: +transaction)?(?: +read +only| +script)?[ \t\r]*\n(?!\s*read\b)", re.IGNORECASE
)
_OPERATIONS: Final = frozenset(
    (
        "FOR", "FILTER", "LET", "SORT", "LIMIT", "COLLECT", "WINDOW", "RETURN", "INSERT", "UPDATE", "REPLACE", "REMOVE",
        "UPSERT", "WITH",
    )
)  # fmt: skip
_WRITE_OPERATIONS: Final = frozenset(("INSERT", "UPDATE", "REPLACE", "REMOVE", "UPSERT"))
# Tokens that cannot end an expression.
_CONTINUATION_WORDS: Final = frozenset(("RETURN", "DISTINCT", "NOT", "AND", "OR", "IN", "LIKE", "ALL", "ANY", "NONE"))
_CONTINUATION_SIGNS: Final = frozenset("+-*/%=!<>&|?:,.~")


class Token(NamedTuple):
    """A lexical token.

    Attributes:
        kind: comment, text (strings and backtick names), bind, word, number, space or sign.
        text: The source text.
        at: The start offset.
        is_open: Whether it is an unterminated string or comment.
    """

    kind: str
    text: str
    at: int
    is_open: bool


def is_sql(text: str, at: int = 0) -> bool:
    """Whether the statement at an offset is SQL."""
    return _SQL_START.match(text, at) is not None


def tokenize(text: str, at: int = 0) -> Iterator[Token]:
    """Tokenize the text from offset `at`, in the language of the statement that starts there."""
    for found in (_SQL_TOKEN if is_sql(text, at) else _TOKEN).finditer(text, at):
        kind = found.lastgroup or ""
        is_open = kind in _ENDS and all(found[end] is None for end in _ENDS[kind])
        yield Token(kind, found[0], found.start(), is_open)


def split(text: str) -> list[str]:
    """Split text into queries and commands, dropping the separators and comments between them."""
    found: list[str] = []
    end = 0
    while True:
        at = _SEPARATORS.match(text, end).end()  # type: ignore[union-attr]
        if at == len(text):
            return found
        if (text[at] == "." and not _WITH_A_QUERY.match(text, at)) or _CONTROL_LINE.match(text, at):
            line_end = text.find("\n", at)
            end = len(text) if line_end < 0 else line_end
        else:
            end = next((token.at for token in tokenize(text, at) if token.text == ";"), len(text))
        found.append(text[at:end].rstrip("; \t\r\n"))


def changes_data(query: str) -> bool:
    """Whether a query may write."""
    return not is_sql(query) and any(
        token.kind == "word" and token.text.upper() in _WRITE_OPERATIONS for token in tokenize(query)
    )


def is_complete(text: str) -> bool:
    """Whether the input is ready to run or needs another line."""
    text = text.lstrip()
    query = _WITH_A_QUERY.match(text)
    if not text or text.rstrip(" \t").endswith("\n") or (text[0] == "." and not query):
        return True
    depth, operation, last = 0, "", None
    for token in tokenize(text, query.end() if query else 0):
        if token.is_open:
            return False
        if token.kind in ("comment", "space"):
            continue
        if token.kind == "sign":
            depth += (token.text in "([{") - (token.text in ")]}")
        elif token.kind == "word" and depth == 0 and (last is None or last.text != "."):
            operation = token.text.upper() if token.text.upper() in _OPERATIONS else operation
        last = token
    if is_sql(text):
        return last is not None and last.text == ";"
    if last is None or last.text == ";" or (not operation and depth <= 0):
        return True
    continues = last.text in _CONTINUATION_SIGNS or last.text.upper() in _CONTINUATION_WORDS
    return depth <= 0 and operation == "RETURN" and not continues
