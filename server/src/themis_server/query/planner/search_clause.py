"""SEARCH: conditions on the words of texts become those of a filter.

    a.body == "fox"                        "fox" IN WORDS(a.body, analyzer)
    a.body IN TOKENS(@text, "text_en")     TOKENS(@text, "text_en") ANY IN WORDS(a.body, analyzer)
    STARTS_WITH(a.body, "fo")              WORDS(a.body, analyzer)[? FILTER STARTS_WITH(CURRENT, "fo")]

What the filter looks for is noted, for BM25 and TFIDF.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Final, NamedTuple

import msgspec

from themis_server.indexes.fulltext.analyzers import ANALYZERS, IDENTITY
from themis_server.query.errors import Number, QueryError, UnsupportedError
from themis_server.query.functions.fulltext import check_analyzer
from themis_server.query.planner.options import constant_of
from themis_server.query.planner.parameters import Parameters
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
_TESTS: Final = ("STARTS_WITH", "LIKE", "IN_RANGE")
"""Functions of one word of a text."""
_LATER: Final = ("NGRAM_MATCH", "MINHASH_MATCH", "OFFSET_INFO")
_TYPES: Final = {"string": "IS_STRING", "numeric": "IS_NUMBER", "bool": "IS_BOOL", "nested": "IS_ARRAY"}


class _Around(NamedTuple):
    """What holds for a part of a condition."""

    variable: Variable
    collection: Collection
    analyzer: str = IDENTITY
    boost: Node = Literal(value=1)
    counts: bool = True
    """Whether what is looked for here counts for the score: it does not under a NOT."""


class Searches:
    """The searches of a query."""

    def __init__(self, resolve: Callable[[Node], Node], parameters: Parameters) -> None:
        """Prepare; `resolve` finds the names in an expression."""
        self._resolve = resolve
        self._parameters = parameters
        self._sought: dict[int, list[Node]] = {}
        """For the documents of a variable, what is looked for in them (see `functions.words.ScoredField`)."""

    def filter(self, condition: Node, variable: Variable, collection: Collection) -> Node:
        """Return the condition of a SEARCH in the documents of a variable as that of a filter."""
        self._sought[variable.id] = []
        return self._condition(condition, _Around(variable, collection))

    def score(self, call: Call) -> Call | None:
        """Return a call of a function that scores a document, with all that it needs to know; None for any other."""
        if call.name not in _SCORERS:
            return None
        document = self._resolve(call.arguments[0])
        if not isinstance(document, Variable) or document.id not in self._sought:
            raise QueryError(
                Number.FUNCTION_ARGUMENT_TYPE_MISMATCH,
                f"{call.name} needs the variable of a FOR with a SEARCH behind it",
                call.at,
            )
        sought = Array(items=tuple(self._sought[document.id]), at=document.at)
        return Call(name=call.name, arguments=(sought, *map(self._resolve, call.arguments[1:])), at=call.at)

    def _condition(self, node: Node, around: _Around) -> Node:
        match node:
            case Call("ANALYZER", (inner, name)):
                analyzer = check_analyzer(constant_of(name, self._parameters))
                return self._condition(inner, around._replace(analyzer=analyzer))
            case Call("BOOST", (inner, factor)):
                boost = Binary(operator="*", left=around.boost, right=self._resolve(factor), at=factor.at)
                return self._condition(inner, around._replace(boost=boost))
            case Call("MIN_MATCH", (*conditions, count)):
                parts = [self._condition(one, around) for one in conditions]
                return Call(name=node.name, arguments=(*parts, self._resolve(count)), at=node.at)
            case Unary("!", operand):
                return msgspec.structs.replace(node, operand=self._condition(operand, around._replace(counts=False)))
            case Binary("&&" | "||", left, right):
                return msgspec.structs.replace(
                    node, left=self._condition(left, around), right=self._condition(right, around)
                )
            case Binary() | Quantified():
                return self._comparison(node, around)
            case Call("LEVENSHTEIN_MATCH", (text, word, distance)):
                words, wanted = self._words(self._resolve(text), around), self._resolve(word)
                between = Call(name="LEVENSHTEIN_DISTANCE", arguments=(Current(), wanted), at=node.at)
                near = Binary(operator="<=", left=between, right=self._resolve(distance), at=node.at)
                return Match(of=words, where=near, at=node.at)
            case Call(name) if name in _LATER or name == "LEVENSHTEIN_MATCH":
                raise UnsupportedError(f"{name} with these arguments is not supported", node.at)
            case Call():
                return self._call(node, around)
        return self._resolve(node)

    def _comparison(self, node: Binary | Quantified, around: _Around) -> Node:
        left, right = self._resolve(node.left), self._resolve(node.right)
        operator = node.operator
        if isinstance(node, Quantified):
            if operator in ("==", "IN") and _is_attribute(right, around.variable):
                self._note(right, left, around._replace(counts=around.counts and node.quantifier != "NONE"))
                words = self._words(right, around)
                count = None if node.count is None else self._resolve(node.count)
                return msgspec.structs.replace(node, operator="IN", left=left, right=words, count=count)
            return self._resolve(node)
        if _is_attribute(right, around.variable) and operator in _MIRRORED:
            left, right, operator = right, left, _MIRRORED[operator]  # type: ignore[assignment]
        if not _is_attribute(left, around.variable):
            return self._resolve(node)
        words = self._words(left, around)
        if operator in ("==", "!="):
            self._note(left, right, around._replace(counts=around.counts and operator == "=="))
            return Binary(operator="IN" if operator == "==" else "NOT IN", left=right, right=words, at=node.at)
        if operator in ("IN", "NOT IN"):
            self._note(left, right, around._replace(counts=around.counts and operator == "IN"))
            return Quantified(
                quantifier="ANY" if operator == "IN" else "NONE", count=None, operator="IN", left=right, right=words,
                at=node.at,
            )  # fmt: skip
        if operator in ("<", "<=", ">", ">=", "LIKE", "NOT LIKE"):
            passes = Binary(operator=operator.removeprefix("NOT "), left=Current(), right=right, at=node.at)  # type: ignore[arg-type]
            quantifier = "NONE" if operator == "NOT LIKE" else "ANY"
            return Match(of=words, quantifier=quantifier, where=passes, at=node.at)  # type: ignore[arg-type]
        return self._resolve(node)

    def _call(self, node: Call, around: _Around) -> Node:
        if not node.arguments:
            return self._resolve(node)
        text = self._resolve(node.arguments[0])
        if not _is_attribute(text, around.variable):
            return self._resolve(node)
        rest = tuple(map(self._resolve, node.arguments[1:]))
        match node.name:
            case "PHRASE":
                named = self._analyzer_of_phrase(node, rest, around)
                parts, name = (rest, around.analyzer) if named is None else (rest[:-1], named)
                analyzer = Literal(value=name, at=node.at)
                words = Call(name="WORDS", arguments=(Array(items=parts), analyzer, Literal(value=False)), at=node.at)
                self._note(text, words, around._replace(analyzer=name))
                return Call(name=node.name, arguments=(text, *parts, analyzer), at=node.at)
            case "EXISTS":
                return self._exists(node, text, rest)
            case name if name in _TESTS:
                passes = Call(name=name, arguments=(Current(), *rest), at=node.at)
                return Match(of=self._words(text, around), where=self._resolve_tested(passes), at=node.at)
        return self._resolve(node)

    def _analyzer_of_phrase(self, call: Call, parts: tuple[Node, ...], around: _Around) -> str | None:
        """Return the analyzer that the resolved parts of a phrase end with, right behind a text; None if none does."""
        if len(parts) < 2 or _is_number(parts[-2]) or _is_number(parts[-1]):
            return None
        if around.analyzer == IDENTITY or _is_text(parts[-1]):
            return check_analyzer(constant_of(call.arguments[-1], self._parameters))
        # Inside ANALYZER() a parameter may as well be more words.
        value = constant_of(call.arguments[-1], self._parameters) if isinstance(parts[-1], Parameter) else None
        return str(value) if value in ANALYZERS else None

    def _resolve_tested(self, call: Call) -> Node:
        """Check a call whose arguments are resolved already."""
        plain = Call(name=call.name, arguments=tuple([Literal(value=None) for _ in call.arguments]), at=call.at)
        self._resolve(plain)
        return call

    def _exists(self, node: Call, text: Node, rest: tuple[Node, ...]) -> Node:
        if not rest:
            return Binary(operator="!=", left=text, right=Literal(value=None), at=node.at)
        kind = getattr(rest[0], "value", None)
        if kind not in _TYPES:
            raise QueryError(Number.BAD_PARAMETER, f"EXISTS: the type is one of {', '.join(_TYPES)}", node.at)
        return Call(name=_TYPES[str(kind)], arguments=(text,), at=node.at)

    def _words(self, text: Node, around: _Around) -> Call:
        return Call(name="WORDS", arguments=(text, Literal(value=around.analyzer)), at=text.at)

    def _note(self, text: Node, wanted: Node, around: _Around) -> None:
        if not around.counts:
            return
        path = Array(items=tuple([Literal(value=name) for name in _path(text)]))
        known: tuple[Node, ...] = (Literal(value=around.collection.name), path, Literal(value=around.analyzer))
        self._sought[around.variable.id].append(Array(items=(*known, self._words(text, around), wanted, around.boost)))


def _is_attribute(node: Node, variable: Variable) -> bool:
    """Whether an expression is an attribute of the document at hand."""
    while isinstance(node, Attribute) or (isinstance(node, Index) and _is_text(node.key)):
        node = node.of
        if isinstance(node, Variable):
            return node.id == variable.id
    return False


def _is_text(node: Node) -> bool:
    return isinstance(node, Literal) and isinstance(node.value, str)


def _path(node: Node) -> list[str]:
    """Return the names that lead from a document to an attribute."""
    names: list[str] = []
    while isinstance(node, Attribute | Index):
        names.append(node.name if isinstance(node, Attribute) else str(getattr(node.key, "value", "")))
        node = node.of
    return names[::-1]


def _is_number(node: Node) -> bool:
    if isinstance(node, Parameter):
        return node.kind == "int"
    return isinstance(node, Literal) and isinstance(node.value, int)
