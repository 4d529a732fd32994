"""Parses a statement with PostgreSQL's grammar, and admits it if it is a SELECT of known nodes within the limits."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from typing import Any, Final, NamedTuple

import pgparse

from themis_server.sql.engine.postgres.compiler.grammar import FIELDS, REMEDIES, UNTAGGED, WRITES
from themis_server.sql.engine.postgres.values import Refused
from themis_server.sql.engine.recursion import deep_recursion
from themis_server.sql.messages import READ_ONLY
from themis_server.sql.postgres.tokens import tokens_of

CHAIN_MAX: Final = 2000
"""The depth of the tree, and so the terms of a sum or the parts of a UNION. AND, OR and IN have flat lists."""
OPERATORS_MAX: Final = 20_000
"""Between two commas. The parser recurses without a check, and overflows its stack some way beyond."""

_POSTFIX_WORDS: Final = frozenset(["is", "isnull", "notnull", "collate", "at", "in", "operator", "any", "all", "some"])
_JOINING_WORDS: Final = frozenset(["union", "intersect", "except", "join"])
_NEWER_NUMBER: Final = re.compile(rb"[-\s(]*+(?:0[xXoObB]|[0-9.]*+(?:[eE][+-]?[0-9]*+)?_)")
_LARGE: Final = "54001"


class Declared(NamedTuple):
    """What only the description of a result shows of a type: that a text is a varchar, or a precision."""

    name: str
    modifier: int = -1


class Node:
    """A node of the syntax tree, whose fields are attributes. One that is absent is an empty tuple.

    A list of the tree is a list, a name is a string, and a constant's field holds its value.
    """

    start: int | None = None
    """The offset of its first token that the parser has located."""

    # What the compiler notes
    declared: Declared | None = None
    column_name = ""
    """Of a subquery."""
    passes_rows = False
    """Whether it is a subquery in FROM, whose columns can be rows."""
    is_filter = False
    """Whether it is a condition of which NULL and false have the same effect."""

    def __init__(self, tag: str, fields: dict[str, Any]) -> None:
        self.__dict__ = fields
        self.tag = tag

    def __getattr__(self, name: str) -> Any:
        return ()

    @property
    def position(self) -> int | None:
        """Its offset in the bytes of the text: that of an operator, or else its `start`."""
        location: int = self.__dict__.get("location", -1)
        return self.start if location < 0 else location

    def children(self) -> list[Node]:
        """Return the nodes directly within it."""
        found, pending = [], [*vars(self).values()][::-1]
        while pending:
            if isinstance(value := pending.pop(), Node):
                found.append(value)
            elif isinstance(value, list):
                pending += value[::-1]
        return found


class Parsed(NamedTuple):
    """An admitted statement."""

    query: Node
    nodes: tuple[Node, ...]
    """All of its tree, inner ones first."""
    size: int
    """Of its text."""

    def tagged(self, tag: str) -> list[Node]:
        """Return the nodes of one kind."""
        return [one for one in self.nodes if one.tag == tag]


def parse(text: str) -> Parsed:
    """Raises `Refused`, with a position in bytes."""
    if "\0" in text:  # the parser would stop there
        raise Refused("a statement cannot have a NUL character", "22021")
    if len(text) > OPERATORS_MAX:
        _require_few_operators(text)
    with bounded_depth():
        try:
            statements = pgparse.parse(text)
        except pgparse.PGQueryError as error:
            raise _syntax_error(text, error.message, error.position) from None
        except UnicodeError:
            raise Refused("the statement has an escape that is not valid UTF-8", "22021") from None
        if len(statements) != 1:
            raise Refused(f"the text has {len(statements)} statements; send one at a time", "42601")
        ((tag, fields),) = statements[0]["stmt"].items()
        if tag != "SelectStmt":
            raise Refused(REMEDIES[tag]) if tag in REMEDIES else Refused(READ_ONLY, "25006")
        reader = _Reader(text.encode())
        return Parsed(reader.node(tag, fields, 0), tuple(reader.nodes), len(text))


@contextmanager
def bounded_depth() -> Iterator[None]:
    """Let Python descend a tree of `CHAIN_MAX` levels, and refuse a deeper one."""
    try:
        with deep_recursion():
            yield
    except RecursionError:
        raise _too_deep() from None


def unqualified(names: Sequence[str], noun: str) -> str:
    """Return the name of a function, an operator or a type, all of which are in the catalog's schemas."""
    *schema, name = names
    if schema not in ([], ["pg_catalog"], ["information_schema"]):
        state = "3F000" if schema != ["public"] else "42704" if noun == "type" else "42883"
        raise Refused(f"{noun} {'.'.join(names)} does not exist", state)
    return name


def is_star(node: Node) -> bool:
    """Whether a node is * or table.*."""
    return node.tag == "ColumnRef" and isinstance(node.fields[-1], Node)


def _too_deep() -> Refused:
    remedy = "split it with parentheses or subqueries"
    return Refused(f"the statement chains or nests more than {CHAIN_MAX} operators or queries; {remedy}", _LARGE)


def _require_few_operators(text: str) -> None:
    """Bound the depth of the tree by the tokens that can add a level to it."""
    joined, counts, deepest = 0, [0], [0]  # for each open parenthesis: of its present item, and of the earlier ones
    for token in tokens_of(text):
        if token.text in "([":
            counts.append(0)
            deepest.append(0)
        elif token.text in ")]" and len(counts) > 1:
            counts[-1] = max(counts.pop(), deepest.pop(), counts[-1])
        elif token.text == ",":
            deepest[-1], counts[-1] = max(deepest[-1], counts[-1]), 0
        elif token.kind == "symbol" or token.key in _POSTFIX_WORDS:
            counts[-1] += token.text != "."
        elif token.key in _JOINING_WORDS:
            joined += 1
        if joined + counts[-1] > OPERATORS_MAX:
            raise Refused(f"an expression has more than {OPERATORS_MAX} operators; use IN or a list of VALUES", _LARGE)


def _syntax_error(text: str, message: str, character: int) -> Refused:
    position = len(text[: character - 1].encode()) if character else None
    if message.startswith("memory exhausted"):  # of the parser's own stack
        return _too_deep()
    return Refused(message[:200], "22021" if message.startswith("invalid byte") else "42601", position)


class _Reader:
    """Makes nodes of the parser's dictionaries."""

    def __init__(self, text: bytes) -> None:
        self._text = text
        self._position = 0
        """The last that it has seen, for the nodes without one."""
        self._start: int | None = None
        """The least position within the node that it is reading."""
        self.nodes: list[Node] = []

    def node(self, tag: str, fields: dict[str, Any], depth: int) -> Node:
        if depth > CHAIN_MAX + 10:  # a chain of the stated length still has a statement around it
            raise _too_deep()
        outer, self._start = self._start, None
        if (location := fields.get("location", -1)) >= 0:
            self._position = self._start = location
        if tag not in FIELDS:
            raise self._unknown(tag)
        if not fields.keys() <= FIELDS[tag]:
            raise self._unknown(min(fields.keys() - FIELDS[tag]))
        if tag == "A_Const":
            self._read_constant(fields)
        else:
            for name, value in fields.items():
                if (inner := UNTAGGED.get((tag, name))) is not None:
                    fields[name] = self.node(inner, value, depth + 1)
                elif isinstance(value, dict | list):
                    fields[name] = self._value(value, depth + 1)
        self.nodes.append(node := Node(tag, fields))
        node.start = start = self._start
        self._start = outer if start is None else start if outer is None else min(outer, start)
        return node

    def _value(self, value: dict[str, Any] | list[Any], depth: int) -> Any:
        if isinstance(value, list):
            return [self._value(one, depth) for one in value]
        if not value:
            return None
        ((tag, fields),) = value.items()
        if tag == "String":
            return fields.get("sval", "")
        return self._value(fields.get("items", []), depth) if tag == "List" else self.node(tag, fields, depth)

    def _read_constant(self, fields: dict[str, Any]) -> None:
        """Give a constant one field, `value`. The parser leaves out a value that is zero, empty or false."""
        fields["value"] = None
        for name, default in (("ival", 0), ("fval", ""), ("sval", ""), ("boolval", False)):
            if name in fields:
                fields["value"], fields[name] = fields[name].get(name, default), True
        is_number = "ival" in fields or "fval" in fields
        if is_number and fields.get("location", -1) >= 0 and _NEWER_NUMBER.match(self._text, self._position):
            raise Refused("write a number in decimal digits, without underscores", "42601", self._position)

    def _unknown(self, name: str) -> Refused:
        if name in WRITES:
            return Refused(READ_ONLY, "25006", self._position)
        remedy = f"the syntax here ({name}) is not supported; write it with the functions that the manual lists"
        return Refused(REMEDIES.get(name, remedy), position=self._position)
