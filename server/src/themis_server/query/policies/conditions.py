"""The conditions of a policy: the language of index expressions, on `doc` (or `OLD` and `NEW`) and `@auth`."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import lru_cache
from typing import Any, Final, NamedTuple
from typing import Literal as OneOf

from themis_server.indexes.secondary.entries import FIELD_BYTES_MAX, KEY, value_at
from themis_server.query.documents.decoding import SYSTEM_ATTRIBUTES
from themis_server.query.errors import text_position
from themis_server.query.indexing.evaluation import Evaluator
from themis_server.query.indexing.expressions import InvalidExpression, in_subset, parse_syntax
from themis_server.query.policies.three_valued import compile_condition
from themis_server.query.tree import Array, Attribute, Binary, Bind, Index, Literal, Name, Node, Ternary, Unary
from themis_server.query.values.casts import to_bool
from themis_server.query.walk import children, map_children, nodes
from themis_server.security.restrictions import Policy
from themis_server.storage.references import EDGE_ENDPOINTS

Clause = OneOf["where", "check"]

DOCUMENT: Final = "doc"
OLD: Final = "OLD"
NEW: Final = "NEW"
_AUTH: Final = "auth"
_QUOTED_AUTH: Final = re.compile(r"@auth(\.\w+)+")
_DOCUMENTS: Final = {"where": (DOCUMENT,), "check": (OLD, NEW)}


class InvalidPolicy(ValueError):
    """A policy cannot be set. The message names the clause and the position."""


class Condition(NamedTuple):
    """A valid `where` or `check`."""

    tree: Node
    """Its names are `doc`, `OLD` and `NEW`, each with an `Attribute`, and the keys of `attributes`."""
    fields: tuple[str, ...]
    """The top-level attributes that it reads of documents, `_key` included."""
    attributes: dict[str, tuple[str, ...]]
    """The paths that it reads of `@auth`, by names such as `@auth.tenant`."""
    evaluate: Evaluator
    """For a caller who has all the attributes; see `evaluator_without`."""


def validate_policy(policy: Policy) -> None:
    """Raise `InvalidPolicy` unless the conditions are valid and cheap, and the fields can be hidden."""
    conditions_of(policy)
    for name in policy.hide:
        if name in SYSTEM_ATTRIBUTES or name in EDGE_ENDPOINTS:
            raise InvalidPolicy(f"hide: {name} identifies a document and cannot be hidden; hide the row with `where`")


def conditions_of(policy: Policy) -> list[tuple[Clause, Condition]]:
    """Parse the conditions that a policy has; raises `InvalidPolicy`."""
    texts: dict[Clause, str] = {"where": policy.where, "check": policy.check}
    return [(clause, parse_condition(text, clause)) for clause, text in texts.items() if text]


@lru_cache(4096)
def parse_condition(text: str, clause: Clause) -> Condition:
    """Parse a condition; raises `InvalidPolicy`."""
    if (size := len(text.encode("utf-8", "replace"))) > FIELD_BYTES_MAX:
        raise InvalidPolicy(f"{clause} has {size} bytes, and the limit is {FIELD_BYTES_MAX}; shorten it")
    names = _Names(clause)
    try:
        tree = in_subset(names.resolved(parse_syntax(text)), text, "a policy")
    except InvalidExpression as error:
        line, column = text_position(text, error.at)
        raise InvalidPolicy(f"{clause}, line {line}, column {column}: {error}") from None
    return Condition(tree, tuple(names.fields), names.attributes, compile_condition(tree))


def document_paths(node: Node) -> Iterator[tuple[str, ...]]:
    """Yield the paths that the tree of a condition reads of `doc`, `OLD` and `NEW`."""
    path, base = tuple[str, ...](), node
    while isinstance(base, Attribute):
        path, base = (base.name, *path), base.of
    if path and isinstance(base, Name) and base.name in (DOCUMENT, OLD, NEW):
        yield path
    else:
        for child in children(base):
            yield from document_paths(child)


def missing_attributes(condition: Condition, clause: Clause, auth: dict[str, Any]) -> list[str]:
    """Describe what a condition reads of `@auth`, but is missing or null there."""
    missing = [name for name, path in condition.attributes.items() if value_at(auth, path) is None]
    effect = (
        "only what its other comparisons do" if evaluator_without(condition.tree, frozenset(missing)) else "nothing"
    )
    return [f"the user has no {name}, so `{clause}` admits {effect}" for name in missing]


def evaluator_without(tree: Node, missing: frozenset[str]) -> Evaluator | None:
    """Compile a condition for a caller who lacks some attributes; None if it then admits nothing.

    As with NULL in SQL, what reads one is unknown, and the result is true only if it is so whatever that might be.
    """
    known = _decided(tree, missing, unknown=False)
    return None if _is_literal(known, value=False) else compile_condition(known)


def _decided(node: Node, missing: frozenset[str], *, unknown: bool) -> Node:
    """Replace each unknown test with the value that works against the caller, which each negation reverses."""

    def is_known(part: Node) -> bool:
        return not any([isinstance(one, Name) and one.name in missing for one in nodes(part)])

    if is_known(node):
        return node
    match node:
        case Unary("!", operand):
            inner = _decided(operand, missing, unknown=not unknown)
            return Literal(not to_bool(inner.value)) if isinstance(inner, Literal) else Unary("!", inner)
        case Binary("&&" | "||" as operator, left, right):
            left, right = _decided(left, missing, unknown=unknown), _decided(right, missing, unknown=unknown)
            deciding = operator == "||"
            if _is_literal(left, value=not deciding):
                return right
            if _is_literal(left, value=deciding) or (not deciding and _is_literal(right, value=False)):
                return Literal(deciding)
            return Binary(operator, left, right)
        case Ternary(condition, Node() as then, otherwise) if is_known(condition):
            return Ternary(condition, *[_decided(one, missing, unknown=unknown) for one in (then, otherwise)])
        case Binary("IN" | "NOT IN" as operator, value, Array(items)) if is_known(value):
            if unknown == (operator == "NOT IN"):  # only a match among the known items decides
                return Binary(operator, value, Array(tuple(filter(is_known, items))))
    return Literal(unknown)


def _is_literal(node: Node, *, value: bool) -> bool:
    return isinstance(node, Literal) and node.value is value


class _Names:
    """Checks and collects what a condition refers to."""

    def __init__(self, clause: Clause) -> None:
        self._clause = clause
        self._documents = _DOCUMENTS[clause]
        self.fields: dict[str, None] = {}
        self.attributes: dict[str, tuple[str, ...]] = {}

    def resolved(self, node: Node) -> Node:
        if path := _auth_path(node):
            name = "@auth" + "".join([f".{step}" if step.isidentifier() else f"[{step!r}]" for step in path])
            self.attributes[name] = path
            return Name(name, at=node.at)
        match node:
            case Attribute(Name(name) as of, field) | Index(Name(name) as of, Literal(str() as field)) if (
                name in self._documents
            ):
                self._add_field(field, of.at)
                return Attribute(of, field, at=node.at)
            case Binary("==" | "!=", Name(document), Literal(None)) if document in self._documents:
                return node
            case Name(document) if document in self._documents:
                raise InvalidExpression(f"a policy reads single attributes, as in {document}.tenant", node.at)
            case Name(name) if name == _AUTH:
                raise InvalidExpression("the caller's attributes begin with @; write one as @auth.tenant", node.at)
            case Literal(str() as text) if _QUOTED_AUTH.fullmatch(text):
                raise InvalidExpression(f"in quotes, {text} is only a text; remove them", node.at)
            case Name(name):
                known = ", ".join(self._documents)
                example = f"{self._documents[-1]}.{'tenant' if name in (DOCUMENT, OLD, NEW) else name}"
                raise InvalidExpression(f"{self._clause} knows {known} and @auth, not {name}; write {example}", node.at)
            case Bind(name):
                raise InvalidExpression(f"@{name} is no attribute of the caller; write one as @auth.tenant", node.at)
        return map_children(node, self.resolved)

    def _add_field(self, field: str, at: int) -> None:
        # A reference has several spellings, so a comparison of its text could be evaded.
        if field != KEY and (field in SYSTEM_ATTRIBUTES or field in EDGE_ENDPOINTS):
            raise InvalidExpression(f"a policy cannot use {field}; use _key, or an attribute such as tenant", at)
        self.fields[field] = None


def _auth_path(node: Node) -> tuple[str, ...] | None:
    """Return the names that follow `@auth`; None if the node is not such a path."""
    match node:
        case Bind(name) if name == _AUTH:
            return ()
        case Attribute(of, str() as name) | Index(of, Literal(str() as name)):
            return None if (path := _auth_path(of)) is None else (*path, name)
    return None
