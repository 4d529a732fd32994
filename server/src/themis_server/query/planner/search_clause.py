"""Translates a full-text SEARCH clause into an equivalent FILTER condition.

    a.body == "fox"                        "fox" IN WORDS(a.body, analyzer)
    a.body IN TOKENS(@text, "text_en")     TOKENS(@text, "text_en") ANY IN WORDS(a.body, analyzer)
    STARTS_WITH(a.body, "fo")              WORDS(a.body, analyzer)[? FILTER STARTS_WITH(CURRENT, "fo")]

Analyzers apply to strings only: a number, a Boolean or null is compared as it is. The query terms are recorded
for the scorers, BM25 and TFIDF.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any, Final, NamedTuple
from typing import Literal as OneOf

import msgspec

from themis_server.indexes.fulltext.analyzers import ANALYZERS, IDENTITY
from themis_server.query.errors import Number, QueryError, UnsupportedError
from themis_server.query.functions.fulltext import check_analyzer
from themis_server.query.planner.analysis import used_variables
from themis_server.query.planner.constants import ConstantFolder
from themis_server.query.planner.document_paths import path_of, stored_path_name
from themis_server.query.planner.steps import Parameter, Variable
from themis_server.query.store import Collection
from themis_server.query.tree import (
    MIRRORED,
    Array,
    Binary,
    Bind,
    Call,
    Current,
    Expansion,
    Index,
    Literal,
    Match,
    Member,
    Node,
    Object,
    Quantified,
    Unary,
)
from themis_server.query.walk import map_children

_SCORERS: Final = ("BM25", "TFIDF")
_TERM_PREDICATES: Final = ("STARTS_WITH", "LIKE", "IN_RANGE")
"""Predicates that apply to each term of a string."""
_COMPARISONS: Final = frozenset({*MIRRORED, "IN", "NOT IN", "LIKE", "NOT LIKE"})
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
        """For the documents of a variable, what is looked for in them (see `fulltext.scores.relevance`)."""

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
                text, rest = self._operand(text, context), (self._resolve(term), self._resolve(distance))
                self._record_pattern("FUZZY", text, rest, context)
                near = Call(name="LEVENSHTEIN_MATCH", arguments=(Current(), *rest), at=node.at)
                return Match(of=self._terms(text, context), where=near, at=node.at)
            case Call("MATCH_TEXT"):
                return self._search_box(node, context)
            case Call(name) if name in _UNSUPPORTED or name == "LEVENSHTEIN_MATCH":
                raise UnsupportedError(f"{name} with these arguments is not supported", node.at)
            case Call():
                return self._call(node, context)
        return self._resolve(node)

    def _search_box(self, node: Call, context: _Context) -> Node:
        self._check_call(node)
        first, *rest = node.arguments
        fields = [self._operand(one, context) for one in (first.items if isinstance(first, Array) else [first])]
        if not all(stored_path_name(field, context.variable) is not None for field in fields):
            name = context.variable.name
            raise QueryError(
                Number.BAD_PARAMETER,
                f"in a SEARCH, MATCH_TEXT needs paths such as [{name}.title, {name}.comments[*].text]; "
                "match system attributes and other expressions in a FILTER",
                first.at,
            )
        text, options = [*map(self._resolve, rest), Literal(value=None)][:2]
        if context.analyzer != IDENTITY:
            default = Object(members=(Member(key=Literal(value="analyzer"), value=Literal(value=context.analyzer)),))
            given = Call(name="NOT_NULL", arguments=(options, Object(members=())))
            options = Call(name="MERGE", arguments=(default, given), at=node.at)
        self._record("TEXT", fields, (text, options), context)
        return Call(name=node.name, arguments=(Array(items=tuple(fields)), text, options), at=node.at)

    def _comparison(self, node: Binary | Quantified, context: _Context) -> Node:
        left, right = self._operand(node.left, context), self._operand(node.right, context)
        operator = node.operator
        if isinstance(node, Quantified):
            if operator in ("==", "IN") and _is_searchable(right, context.variable, None):
                counts = context.counts and node.quantifier != "NONE"
                terms = self._sought(right, left, context._replace(counts=counts))
                count = None if node.count is None else self._resolve(node.count)
                return msgspec.structs.replace(node, operator="IN", left=left, right=terms, count=count)
            return self._unanalyzed(node, (left, right), context)
        if _is_searchable(right, context.variable, left) and operator in MIRRORED:
            left, right, operator = right, left, MIRRORED[operator]  # type: ignore[assignment]
        if operator not in _COMPARISONS:
            return self._resolve(node)
        if not _is_searchable(left, context.variable, right if operator in MIRRORED else None):
            return self._unanalyzed(node, (left, right), context)
        if operator in ("==", "!="):
            terms = self._sought(left, right, context._replace(counts=context.counts and operator == "=="))
            return Binary(operator="IN" if operator == "==" else "NOT IN", left=right, right=terms, at=node.at)
        if operator in ("IN", "NOT IN"):
            terms = self._sought(left, right, context._replace(counts=context.counts and operator == "IN"))
            return Quantified(
                quantifier="ANY" if operator == "IN" else "NONE", count=None, operator="IN", left=right, right=terms,
                at=node.at,
            )  # fmt: skip
        terms = self._terms(left, context, None if "LIKE" in operator else right)
        passes = Binary(operator=operator.removeprefix("NOT "), left=Current(), right=right, at=node.at)  # type: ignore[arg-type]
        return Match(of=terms, quantifier="NONE" if operator == "NOT LIKE" else "ANY", where=passes, at=node.at)

    def _call(self, node: Call, context: _Context) -> Node:
        if not node.arguments or node.name not in ("PHRASE", "EXISTS", *_TERM_PREDICATES):
            return self._resolve(node)
        text = self._operand(node.arguments[0], context)
        rest = tuple(map(self._resolve, node.arguments[1:]))
        if path_of(text, context.variable) is None:
            is_analyzed = node.name == "PHRASE" and len(rest) > 1 and getattr(rest[-1], "value", None) in ANALYZERS
            return self._resolve(node) if is_analyzed else self._unanalyzed(node, (text, *rest[:1]), context)
        if node.name == "PHRASE":
            named = self._analyzer_of_phrase(node, rest, context)
            parts, name = (rest, context.analyzer) if named is None else (rest[:-1], named)
            analyzer = Literal(value=name, at=node.at)
            terms = Call(name="WORDS", arguments=(Array(items=parts), analyzer, Literal(value=False)), at=node.at)
            self._record_terms(text, terms, context._replace(analyzer=name))
            return Call(name=node.name, arguments=(text, *parts, analyzer), at=node.at)
        if node.name == "EXISTS":
            if not isinstance(text, Expansion):
                return self._exists(node, text, rest)
            values = self._terms(text, context._replace(analyzer=IDENTITY))
            return Match(of=values, where=self._exists(node, Current(), rest), at=node.at)
        passes = self._check_call(Call(name=node.name, arguments=(Current(), *rest), at=node.at))
        if node.name == "STARTS_WITH":
            self._record_pattern("PREFIX", text, rest[:1], context)
        bound = rest[0] if node.name == "IN_RANGE" else None
        return Match(of=self._terms(text, context, bound), where=passes, at=node.at)

    def _operand(self, node: Node, context: _Context) -> Node:
        """Resolve an operand. If it is a path with bind parameters for names or positions, embed those."""

        def with_keys(one: Node, value_of: Callable[[Parameter], Any]) -> Node:
            match one := map_children(one, lambda child: with_keys(child, value_of)):
                case Index(_, Parameter(_, "str" | "int") as key):
                    return msgspec.structs.replace(one, key=Literal(value=value_of(key), at=key.at))
                case Index(_, Unary("-", Literal(int() as position))):
                    return msgspec.structs.replace(one, key=Literal(value=-position))
            return one

        resolved = self._resolve(node)
        if path_of(with_keys(resolved, lambda _: 0), context.variable) is None:
            return resolved
        return with_keys(resolved, lambda key: self._constant(Bind(name=key.name, at=key.at)))

    def _unanalyzed(self, node: Node, operands: tuple[Node, ...], context: _Context) -> Node:
        """Resolve a condition as in a FILTER, but refuse one that seems to be meant for the terms of a text."""
        own = [one for one in operands if context.variable.id in used_variables(one)]
        others = [one for one in operands if context.variable.id not in used_variables(one)]
        is_array = (
            isinstance(node, Binary)
            and node.operator in ("==", "LIKE")
            and any(isinstance(one, Expansion) for one in own)
        )
        if (
            own
            and any(_kind(one) != "scalar" for one in others)
            and (context.analyzer != IDENTITY or (is_array and not any(map(_is_array, others))))
        ):
            raise QueryError(
                Number.BAD_PARAMETER,
                f"SEARCH cannot apply the analyzer {context.analyzer} to this operand; "
                f"search a path such as {context.variable.name}.comments[*].text with ==, IN or PHRASE, "
                "or move the condition to a FILTER",
                node.at,
            )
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

    def _terms(self, text: Node, context: _Context, compared: Node | None = None) -> Call:
        """Return the terms of an operand, as far as they can equal a value that it is `compared` with."""
        kind = "string" if compared is None or context.analyzer == IDENTITY else _kind(compared)
        analyzer = Literal(value=IDENTITY if kind == "scalar" else context.analyzer)
        with_scalars = (Literal(value=True), Literal(value=True)) if kind is None else ()
        return Call(name="WORDS", arguments=(text, analyzer, *with_scalars), at=text.at)

    def _sought(self, text: Node, query_terms: Node, context: _Context) -> Call:
        """Record the terms that are sought in an operand, and return those that it has."""
        self._record_terms(text, query_terms, context)
        return self._terms(text, context, query_terms)

    def _record_terms(self, text: Node, query_terms: Node, context: _Context) -> None:
        path = path_of(text, context.variable)
        assert path is not None
        # The whole value at an array position is compared, and not scored.
        if context.analyzer != IDENTITY or not any(isinstance(step, int) for step in path):
            self._record("SCORED", [text], (Literal(value=context.analyzer), query_terms), context)

    def _record_pattern(self, kind: str, text: Node, arguments: Sequence[Node], context: _Context) -> None:
        if context.analyzer != IDENTITY:
            self._record(kind, [text], (Literal(value=context.analyzer), *arguments), context)

    def _record(self, kind: str, fields: Sequence[Node], arguments: Sequence[Node], context: _Context) -> None:
        """Record a clause for the scorers. Only stored strings are terms, and have statistics."""
        names = [stored_path_name(field, context.variable) for field in fields]
        if context.counts and None not in names:
            clause = Array(items=(Literal(value=kind), Array(items=tuple(map(Literal, names))), *arguments))
            items = Literal(value=context.collection.name), clause, context.boost, Array(items=tuple(fields))
            self._query_terms[context.variable.id].append(Array(items=items))


def _is_searchable(node: Node, variable: Variable, compared: Node | None) -> bool:
    """Whether an operand is a path of a variable. A part of an array may also be `compared` with a whole array."""
    path = path_of(node, variable)
    if path is None:
        return False
    return compared is None or not _is_array(compared) or all(isinstance(step, str) for step in path)


def _is_array(node: Node) -> bool:
    return isinstance(node, Array) or (isinstance(node, Parameter) and node.kind == "list")


def _kind(node: Node) -> OneOf["string", "scalar"] | None:
    """Return what a value or all its elements are: strings, or else numbers, Booleans and null; None if unknown."""
    match node:
        case Literal(str()) | Parameter(_, "str") | Call("TOKENS"):
            return "string"
        case Literal() | Unary() | Parameter(_, "int" | "float" | "bool" | "NoneType") | Binary(".."):
            return "scalar"
        case Array(items) if len(kinds := set(map(_kind, items))) == 1:
            return kinds.pop()
    return None


def _is_string(node: Node) -> bool:
    return isinstance(node, Literal) and isinstance(node.value, str)


def _is_number(node: Node) -> bool:
    if isinstance(node, Parameter):
        return node.kind == "int"
    return isinstance(node, Literal) and isinstance(node.value, int)
