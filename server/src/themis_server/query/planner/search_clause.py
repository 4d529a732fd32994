"""Translates a full-text SEARCH clause into an equivalent FILTER condition.

    a.body == "fox"                        "fox" IN WORDS(a.body, analyzer)
    a.body IN TOKENS(@text, "text_en")     TOKENS(@text, "text_en") ANY IN WORDS(a.body, analyzer)
    STARTS_WITH(a.body, "fo")              WORDS(a.body, analyzer)[? FILTER STARTS_WITH(CURRENT, "fo")]

The query terms are recorded for the scorers, BM25 and TFIDF.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Final, NamedTuple

import msgspec

from themis_server.indexes.fulltext.analyzers import ANALYZERS, IDENTITY
from themis_server.query.errors import Number, QueryError, UnsupportedError
from themis_server.query.functions.fulltext import check_analyzer
from themis_server.query.planner.constants import ConstantFolder
from themis_server.query.planner.steps import Parameter, Variable
from themis_server.query.store import Collection
from themis_server.query.tree import (
    Array,
    Attribute,
    Binary,
    Call,
    Current,
    Index,
    Literal,
    Match,
    Node,
    Quantified,
    Unary,
)

_SCORERS: Final = ("BM25", "TFIDF")
_MIRRORED: Final = {"==": "==", "!=": "!=", "<": ">", "<=": ">=", ">": "<", ">=": "<="}
_TERM_PREDICATES: Final = ("STARTS_WITH", "LIKE", "IN_RANGE")
"""Predicates that apply to each term of a string."""
_UNSUPPORTED: Final = ("NGRAM_MATCH", "MINHASH_MATCH", "OFFSET_INFO")
_TYPES: Final = {"string": "IS_STRING", "numeric": "IS_NUMBER", "bool": "IS_BOOL", "nested": "IS_ARRAY"}


class _Context(NamedTuple):
    """The context of a subexpression, set by the enclosing ANALYZER, BOOST and NOT."""

    variable: Variable
    collection: Collection
    analyzer: str = IDENTITY
    boost: Node = Literal(value=1)
    counts: bool = True
    """Whether its terms contribute to the score; they do not under a NOT."""


class SearchTranslator:
    """Translates the SEARCH clauses of a query and its calls to scorers."""

    def __init__(self, resolve: Callable[[Node], Node], constant: ConstantFolder) -> None:
        """`resolve` resolves the names in an expression."""
        self._resolve = resolve
        self._constant = constant
        self._query_terms: dict[int, list[Node]] = {}
        """For the documents of a variable, what is looked for in them (see `functions.fulltext.ScoredField`)."""

    def filter(self, condition: Node, variable: Variable, collection: Collection) -> Node:
        """Translate the SEARCH condition of a loop variable into a filter condition."""
        self._query_terms[variable.id] = []
        return self._condition(condition, _Context(variable, collection))

    def score(self, call: Call) -> Call | None:
        """Rewrite a call to a scorer so that it carries the query terms; None for any other call."""
        if call.name not in _SCORERS:
            return None
        document = self._resolve(call.arguments[0])
        if not isinstance(document, Variable) or document.id not in self._query_terms:
            raise QueryError(
                Number.FUNCTION_ARGUMENT_TYPE_MISMATCH,
                f"{call.name} requires the variable of a FOR with a SEARCH clause",
                call.at,
            )
        sought = Array(items=tuple(self._query_terms[document.id]), at=document.at)
        return Call(name=call.name, arguments=(sought, *map(self._resolve, call.arguments[1:])), at=call.at)

    def _condition(self, node: Node, context: _Context) -> Node:
        match node:
            case Call("ANALYZER", (inner, name)):
                analyzer = check_analyzer(self._constant(name))
                return self._condition(inner, context._replace(analyzer=analyzer))
            case Call("BOOST", (inner, factor)):
                boost = Binary(operator="*", left=context.boost, right=self._resolve(factor), at=factor.at)
                return self._condition(inner, context._replace(boost=boost))
            case Call("MIN_MATCH", (*conditions, count)):
                parts = [self._condition(condition_node, context) for condition_node in conditions]
                return Call(name=node.name, arguments=(*parts, self._resolve(count)), at=node.at)
            case Unary("!", operand):
                return msgspec.structs.replace(node, operand=self._condition(operand, context._replace(counts=False)))
            case Binary("&&" | "||", left, right):
                return msgspec.structs.replace(
                    node, left=self._condition(left, context), right=self._condition(right, context)
                )
            case Binary() | Quantified():
                return self._comparison(node, context)
            case Call("LEVENSHTEIN_MATCH", (text, term, distance)):
                terms, query_terms = self._terms(self._resolve(text), context), self._resolve(term)
                between = Call(name="LEVENSHTEIN_DISTANCE", arguments=(Current(), query_terms), at=node.at)
                near = Binary(operator="<=", left=between, right=self._resolve(distance), at=node.at)
                return Match(of=terms, where=near, at=node.at)
            case Call(name) if name in _UNSUPPORTED or name == "LEVENSHTEIN_MATCH":
                raise UnsupportedError(f"{name} with these arguments is not supported", node.at)
            case Call():
                return self._call(node, context)
        return self._resolve(node)

    def _comparison(self, node: Binary | Quantified, context: _Context) -> Node:
        left, right = self._resolve(node.left), self._resolve(node.right)
        operator = node.operator
        if isinstance(node, Quantified):
            if operator in ("==", "IN") and _is_attribute(right, context.variable):
                self._record_terms(right, left, context._replace(counts=context.counts and node.quantifier != "NONE"))
                terms = self._terms(right, context)
                count = None if node.count is None else self._resolve(node.count)
                return msgspec.structs.replace(node, operator="IN", left=left, right=terms, count=count)
            return self._resolve(node)
        if _is_attribute(right, context.variable) and operator in _MIRRORED:
            left, right, operator = right, left, _MIRRORED[operator]  # type: ignore[assignment]
        if not _is_attribute(left, context.variable):
            return self._resolve(node)
        terms = self._terms(left, context)
        if operator in ("==", "!="):
            self._record_terms(left, right, context._replace(counts=context.counts and operator == "=="))
            return Binary(operator="IN" if operator == "==" else "NOT IN", left=right, right=terms, at=node.at)
        if operator in ("IN", "NOT IN"):
            self._record_terms(left, right, context._replace(counts=context.counts and operator == "IN"))
            return Quantified(
                quantifier="ANY" if operator == "IN" else "NONE", count=None, operator="IN", left=right, right=terms,
                at=node.at,
            )  # fmt: skip
        if operator in ("<", "<=", ">", ">=", "LIKE", "NOT LIKE"):
            passes = Binary(operator=operator.removeprefix("NOT "), left=Current(), right=right, at=node.at)  # type: ignore[arg-type]
            quantifier = "NONE" if operator == "NOT LIKE" else "ANY"
            return Match(of=terms, quantifier=quantifier, where=passes, at=node.at)  # type: ignore[arg-type]
        return self._resolve(node)

    def _call(self, node: Call, context: _Context) -> Node:
        if not node.arguments:
            return self._resolve(node)
        text = self._resolve(node.arguments[0])
        if not _is_attribute(text, context.variable):
            return self._resolve(node)
        rest = tuple(map(self._resolve, node.arguments[1:]))
        match node.name:
            case "PHRASE":
                named = self._analyzer_of_phrase(node, rest, context)
                parts, name = (rest, context.analyzer) if named is None else (rest[:-1], named)
                analyzer = Literal(value=name, at=node.at)
                terms = Call(name="WORDS", arguments=(Array(items=parts), analyzer, Literal(value=False)), at=node.at)
                self._record_terms(text, terms, context._replace(analyzer=name))
                return Call(name=node.name, arguments=(text, *parts, analyzer), at=node.at)
            case "EXISTS":
                return self._exists(node, text, rest)
            case name if name in _TERM_PREDICATES:
                passes = Call(name=name, arguments=(Current(), *rest), at=node.at)
                return Match(of=self._terms(text, context), where=self._check_call(passes), at=node.at)
        return self._resolve(node)

    def _analyzer_of_phrase(self, call: Call, parts: tuple[Node, ...], context: _Context) -> str | None:
        """Return the analyzer given as PHRASE's last argument, directly after a string; None if there is none."""
        if len(parts) < 2 or _is_number(parts[-2]) or _is_number(parts[-1]):
            return None
        if context.analyzer == IDENTITY or _is_string(parts[-1]):
            return check_analyzer(self._constant(call.arguments[-1]))
        # Inside ANALYZER(), a trailing parameter may also be more phrase terms.
        value = self._constant(call.arguments[-1]) if isinstance(parts[-1], Parameter) else None
        return str(value) if value in ANALYZERS else None

    def _check_call(self, call: Call) -> Node:
        """Check a call whose arguments are resolved already."""
        plain = Call(name=call.name, arguments=tuple([Literal(value=None) for _ in call.arguments]), at=call.at)
        self._resolve(plain)
        return call

    def _exists(self, node: Call, text: Node, rest: tuple[Node, ...]) -> Node:
        if not rest:
            return Binary(operator="!=", left=text, right=Literal(value=None), at=node.at)
        kind = getattr(rest[0], "value", None)
        if kind not in _TYPES:
            raise QueryError(Number.BAD_PARAMETER, f"EXISTS: the type must be one of {', '.join(_TYPES)}", node.at)
        return Call(name=_TYPES[str(kind)], arguments=(text,), at=node.at)

    def _terms(self, text: Node, context: _Context) -> Call:
        return Call(name="WORDS", arguments=(text, Literal(value=context.analyzer)), at=text.at)

    def _record_terms(self, text: Node, query_terms: Node, context: _Context) -> None:
        if not context.counts:
            return
        path = Array(items=tuple([Literal(value=name) for name in _path(text)]))
        known: tuple[Node, ...] = (Literal(value=context.collection.name), path, Literal(value=context.analyzer))
        self._query_terms[context.variable.id].append(
            Array(items=(*known, self._terms(text, context), query_terms, context.boost))
        )


def _is_attribute(node: Node, variable: Variable) -> bool:
    """Whether an expression is an attribute path of the given variable."""
    while isinstance(node, Attribute) or (isinstance(node, Index) and _is_string(node.key)):
        node = node.of
        if isinstance(node, Variable):
            return node.id == variable.id
    return False


def _is_string(node: Node) -> bool:
    return isinstance(node, Literal) and isinstance(node.value, str)


def _path(node: Node) -> list[str]:
    """Return the attribute path of an expression."""
    names: list[str] = []
    while isinstance(node, Attribute | Index):
        names.append(node.name if isinstance(node, Attribute) else str(getattr(node.key, "value", "")))
        node = node.of
    return names[::-1]


def _is_number(node: Node) -> bool:
    if isinstance(node, Parameter):
        return node.kind == "int"
    return isinstance(node, Literal) and isinstance(node.value, int)
