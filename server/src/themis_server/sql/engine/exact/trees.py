"""DuckDB's syntax trees, as JSON. A node changes in place, so that whatever refers to it has the new one."""

from __future__ import annotations

import re
import secrets
from collections.abc import Callable, Iterator, Sequence
from functools import lru_cache
from typing import Any, Final, NamedTuple, TypeAlias

import duckdb
import msgspec

from themis_server.sql.messages import SqlError

Node: TypeAlias = dict[str, Any]

REPEATED_BYTES_MAX: Final = 128 << 10
"""Of the tree of an operand that a rule repeats. Nested ones would otherwise grow exponentially."""
STRING: Final = "string"
"""The type of a constant or parameter that takes the type of its place."""

_TEMPLATES_MAX: Final = 1024
_JSON_DEPTH_MAX: Final = 256
_LEVELS_PER_NODE: Final = 8
_CUT: Final = ("FUNCTION", "OPERATOR", "CAST", "CASE", "COMPARISON", "CONJUNCTION", "SUBQUERY")
_PART: Final = f"part_{secrets.token_hex(4)}_"
_PARTS: Final = re.compile(rf"{_PART}(\d+)")
_SCHEMAS: Final = ("main", "system", "pg_catalog")
_PLACEHOLDER: Final = re.compile(r"x(\d)")


class Operand(NamedTuple):
    """An expression, with its type as a plan has it; empty while that is unknown."""

    node: Node
    type: Node
    constant: str | None = None
    """The text of a literal, or of a parameter that is a string."""

    @property
    def kind(self) -> str:
        """The name of its type, without details."""
        return str(self.type.get("id", ""))


class Site(NamedTuple):
    """Some operands, and the rule that changes them or their expression. It returns that one's type, if it knows it."""

    rule: Callable[[Trees, Node, Sequence[Operand]], Node | None]
    operands: Sequence[Node]


class Trees:
    """Converts between texts and trees."""

    def __init__(self, connection: duckdb.DuckDBPyConnection) -> None:
        self._connection = connection
        self._template = lru_cache(_TEMPLATES_MAX)(self.serialized)
        self.edits = 0
        """Counts the calls of `replace`."""

    def serialized(self, text: str) -> str:
        """Return the tree of a valid statement, as JSON."""
        return str(self._connection.execute("SELECT json_serialize_sql($1)", [text]).fetchall()[0][0])

    def text_of(self, tree: Node) -> str:
        """Return the statement of a tree."""
        encoded, parts = msgspec.json.encode(tree), list[Node]()
        if encoded.count(b'"class"') * _LEVELS_PER_NODE > _JSON_DEPTH_MAX:
            parts = self._cut(tree := msgspec.json.decode(encoded))
        texts = [self._deserialized(self._statement_of(one)).removeprefix("SELECT ") for one in parts]

        def whole(text: str) -> str:
            return _PARTS.sub(lambda found: whole(texts[int(found[1])]), text)

        return whole(self._deserialized(tree))

    def _deserialized(self, tree: Node) -> str:
        encoded = msgspec.json.encode(tree).decode()
        return str(self._connection.execute("SELECT json_deserialize_sql($1)", [encoded]).fetchall()[0][0])

    def _cut(self, tree: Node) -> list[Node]:
        """Replace the expressions that lie too deep for DuckDB's reader by names, and return them."""
        parts, pending = list[Node](), list[tuple[Any, int]]([(tree, 0)])
        while pending:
            value, depth = pending.pop()
            if depth > _JSON_DEPTH_MAX // 2 and isinstance(value, dict) and value.get("class") in _CUT:
                parts.append(value | {"alias": ""})
                self.replace(value, f"{_PART}{len(parts) - 1}")
                value, depth = parts[-1], 0
            inner = value.values() if isinstance(value, dict) else value
            pending += [(one, depth + 1) for one in inner if one and isinstance(one, dict | list)]
        return parts

    def _statement_of(self, expression: Node) -> Node:
        return {"error": False, "statements": [{"node": self.select("SELECT 1") | {"select_list": [expression]}}]}

    def select(self, text: str) -> Node:
        """Return the query of a short statement that recurs."""
        found: Node = msgspec.json.decode(self._template(text))["statements"][0]["node"]
        return found

    def name_of(self, expression: Node) -> str:
        """Return the name that an expression gives its column."""
        if expression["class"] == "COLUMN_REF":
            return str(expression["column_names"][-1])
        return self.text_of(self._statement_of(expression)).removeprefix("SELECT ")

    def take_receiver(self, call: Node) -> Node | None:
        """Turn `x.f(y)` into `f(x, y)`, and return x."""
        *names, function = call["qualified_name"]["path"]
        if not names or names[-1].lower() in _SCHEMAS:
            return None
        receiver: Node = self.select("SELECT x")["select_list"][0] | {"column_names": names}
        arguments = [{"name": "", "expression": receiver}, *call["arguments"]]
        call.update(schema="", catalog="", qualified_name={"path": [function]}, arguments=arguments)
        return receiver

    def replace(self, node: Node, template: str, *operands: Node) -> None:
        """Make a node an expression in which x0, x1 and so on are some operands; by default, its former self."""
        (made,) = self.select(f"SELECT {template}")["select_list"]
        alias, operands = node["alias"], operands or (node | {"alias": ""},)
        used = set[int]()
        for holder, key, one in list(_children(root := [made])):
            if found := _PLACEHOLDER.fullmatch(one.get("column_names", [""])[0]):
                holder[key] = operands[at := int(found[1])]
                if at in used and len(msgspec.json.encode(operands[at])) > REPEATED_BYTES_MAX:
                    raise too_complex(f"the syntax tree of an operand exceeds {REPEATED_BYTES_MAX >> 10} KiB")
                used.add(at)
        self.edits += 1
        node.clear()
        node.update(root[0], alias=alias)


def too_complex(problem: str) -> SqlError:
    """Return the error for a statement past a limit."""
    return SqlError("limit", f"the statement is too complex: {problem}; compute parts of it in a WITH")


def _children(value: Any) -> Iterator[tuple[Any, Any, Node]]:
    """Yield each object within a value, after what holds it and its key there."""
    pending = [value]
    while pending:
        holder = pending.pop()
        for key, one in holder.items() if isinstance(holder, dict) else enumerate(holder):
            if isinstance(one, dict):
                yield holder, key, one
            if one and isinstance(one, dict | list):
                pending.append(one)


def inner_first(tree: Node) -> list[Node]:
    """Return the nodes of a tree, each after those within it."""
    return [one for _, _, one in _children([tree]) if isinstance(one.get("type"), str)][::-1]


def function_of(node: Node) -> str:
    """Return the name of the function or operator that a node calls, if any."""
    return str(node.get("function_name", "")).lower()


def arguments_of(node: Node) -> list[Node]:
    """Return the arguments of a call."""
    return [one["expression"] for one in node.get("arguments", ())]


def compared_by(node: Node) -> list[Node]:
    """Return the operands of a comparison, also of BETWEEN and of IN with a list."""
    if not node["type"].startswith("COMPARE_"):
        return []
    return node.get("children") or [node[side] for side in ("left", "right", "input", "lower", "upper") if side in node]
