"""Derives what conditions imply about some fields of a document, in disjunctive normal form.

The result may admit more documents than the conditions, but never fewer: what is not understood counts as true. Forms
that are equivalent even in their warnings have been reduced to one before (see `simplification`).
"""

from __future__ import annotations

import itertools
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from typing import Final, NamedTuple

from themis_server.indexes.fulltext.analyzers import IDENTITY
from themis_server.indexes.secondary.entries import Field
from themis_server.query.comparisons.arithmetic_bounds import OPERATIONS_MAX
from themis_server.query.comparisons.intervals import BY_TIME, INTERVALS_MAX
from themis_server.query.optimizer.index_fields import array_field_of, attribute_path, field_of
from themis_server.query.optimizer.predicates import (
    NULL,
    binary,
    bound_to,
    call,
    items_of,
    joined,
    negated,
    operands,
    substituted,
)
from themis_server.query.optimizer.scans import Steps, following_conditions
from themis_server.query.planner.analysis import conjuncts, is_infallible, is_pure, used_variables
from themis_server.query.planner.conversions import split_conversion, unconverted
from themis_server.query.planner.steps import (
    Block,
    Filter,
    Parameter,
    Result,
    Speculative,
    Spellings,
    Subplan,
    Unnest,
    Variable,
)
from themis_server.query.tree import (
    MIRRORED,
    Array,
    Attribute,
    Binary,
    Call,
    Current,
    Element,
    Expansion,
    Index,
    Literal,
    Match,
    Node,
    Quantified,
    Ternary,
    Unary,
)
from themis_server.query.values.canonical import Conversion
from themis_server.query.values.order import compare
from themis_server.query.walk import nodes

DISJUNCTS_MAX: Final = 64
"""The most that multiplying disjunctions may give."""
_OPERANDS_MAX: Final = 256
_SIMILAR_TERMS_MAX: Final = 16
KEY: Final = Field(("_key",))
ID: Final = Field(("_id",))
REFERENCE: Final = Field(("_id", "reference"))
"""Stands for `_id` in canonical form, as it is compared with other spellings."""
UUID: Final = Field(("_key", "uuid"))
"""Stands for `_key` in canonical form."""
KEY_FIELDS: Final = frozenset({KEY, ID, REFERENCE, UUID})

_STEPS_MAX: Final = 5000
"""Splitting nested cases takes exponential time. After this many steps, the rest is not analyzed."""
_ZERO: Final = Literal(value=0)
_EMPTY: Final = Literal(value="")
FALSY: Final = Array(items=(NULL, Literal(value=False), _ZERO, _EMPTY))
_SIGNS: Final = {"==": (0,), "!=": (-1, 1), "<": (-1,), "<=": (-1, 0), ">": (1,), ">=": (0, 1)}
_PATTERNS: Final = ("STARTS_WITH", "PREFIX", "LIKE", "ILIKE", "=~")
_TYPES: Final[dict[str, dict[str, Node]]] = {
    "IS_BOOL": {">": NULL, "<=": Literal(value=True)},
    "IS_NUMBER": {">": Literal(value=True), "<": _EMPTY},
    "IS_STRING": {">=": _EMPTY, "<": Array(items=())},
}


class Term(NamedTuple):
    """`field operator value`, with `==`, `IN` or the operator of a `Restriction`.

    Without a field, `value` is a condition that does not depend on the document.
    """

    field: Field | None
    operator: str
    value: Node
    warns: bool = False
    element: int = 0
    """Terms on an array field hold for the same element only if they have the same number."""


Conjunction = tuple[Term, ...]
Disjunction = list[Conjunction]


def scan_conditions(steps: Steps, at: int) -> list[Node]:
    """Return the conjuncts of the filters directly after a scan."""
    return [part for condition in following_conditions(steps, at) for part in conjuncts(condition)]


def is_independent(node: Node, document: Variable) -> bool:
    """Whether a value can be computed before the scan, on any node."""
    return (
        document.id not in used_variables(node)
        and is_pure(node)
        and not any(isinstance(one, Subplan) for one in nodes(node))
    )


def without_surplus(terms: Iterable[Term]) -> Conjunction:
    """Keep only the first few terms with the same field and operator, since each is copied into every disjunct."""
    counts, kept = Counter[tuple[Field | None, str]](), []
    for term in terms:
        counts[term[:2]] += 1
        if term.field is None or counts[term[:2]] <= _SIMILAR_TERMS_MAX:
            kept.append(term)
    return tuple(kept)


def _for_any(element: Variable, array: Node, terms: Conjunction) -> Iterator[Term]:
    """Generalize terms that hold for some element of a known array: `field == element` becomes `field IN array`."""
    for term in terms:
        if element.id not in used_variables(term.value):
            yield term
        elif isinstance(one := term.value, Spellings) and not one.is_list and is_infallible(one):
            values = Expansion(array, returns=substituted(one.value, element, Current()))
            yield term._replace(value=Spellings(values, True, one.reference))
        elif term.operator == "==" and is_infallible(term.value):
            yield term._replace(
                operator="IN", value=Expansion(array, returns=substituted(term.value, element, Current()))
            )


class PredicateAnalyzer:
    """Derives terms on the given fields of one document."""

    def __init__(self, document: Variable, fields: Collection[Field], *, has_subqueries: bool = False) -> None:
        """`has_subqueries`: whether the values of terms may have subqueries."""
        self._has_subqueries = has_subqueries
        self._document = document
        self._fields = fields
        self._has_expressions = any(field.expression for field in fields)
        self._arrays: dict[int, Node] = {}
        """The array of each variable that stands for one of its elements. Their ids are negative."""
        self._element_ids = itertools.count(-1, -1)
        self._steps = 0
        self.is_exact = True
        """Whether all results so far are equivalent to their conditions."""

    def implied_by(self, conditions: Iterable[Node]) -> Disjunction:
        """Return what holds for a document that passes all conditions."""
        return self._all([self._truth(one) for one in conditions if self._uses_document(one)])

    def _truth(self, node: Node) -> Disjunction:
        if self._is_independent(node):
            return self._precondition(node)
        if self._steps > _STEPS_MAX:
            return self._unknown()
        match node:
            case Binary("&&"):
                return self._all(map(self._truth, operands(node, "&&")))
            case Binary("||"):
                return self._any(map(self._truth, operands(node, "||")))
            case Speculative(condition):
                return self._lossy(self._truth(condition))
            case Ternary():
                return self._cases(node, self._truth)
            case _ if self._field(node) is not None:
                return self._compare(node, "NOT IN", FALSY)
            case Unary("!", Call("IN_RANGE", (value, low, high, *includes))):
                return self._outside(value, low, high, includes)
            case Unary("!", Call("HAS", (of, Literal(str() as name)))):
                return self._lossy(self._compare(Attribute(of, name), "==", NULL))
            case Unary("!", operand):
                return self._compare(operand, "IN", FALSY)
            case Binary(operator, left, right):
                return self._relate(left, operator, right, warns=True)
            case Quantified():
                return self._quantified(node)
            case Match(of, "ANY" | "AT LEAST" | "RANGE", low, _, Node() as where):
                return self._at_least(low, self._exists(of, lambda one: self._truth(bound_to(where, Current, one))))
            case Call():
                return self._call(node)
        return self._unknown()

    def _call(self, node: Call) -> Disjunction:
        match node.name, node.arguments:
            case "IN_RANGE", (value, low, high, has_low, has_high):
                return self._all([self._bound(value, ">", low, has_low), self._bound(value, "<", high, has_high)])
            case "STARTS_WITH", (text, prefix, *count):
                return self._at_least(count[0] if count else None, self._relate(text, "STARTS_WITH", prefix))
            case "LIKE", (text, pattern, _):
                return self._relate(text, "ILIKE", pattern)
            case "POSITION", (array, value) | (array, value, Literal(False)):
                return self._lossy(self._relate(value, "IN", array))
            case "LENGTH" | "FIRST", (array,):
                return self._nonempty(array)
            case name, (value,) if name in _TYPES:
                return self._all([self._compare(value, *bound) for bound in _TYPES[name].items()])
        return self._unknown()

    def _outside(self, subject: Node, low: Node, high: Node, includes: Iterable[Node]) -> Disjunction:
        is_closed = all([isinstance(one, Literal) and one.value is True for one in includes])
        if is_closed and self._field(subject) not in (None, *KEY_FIELDS) and self._is_independent(Array((low, high))):
            return self._compare(subject, "OUTSIDE", Array((low, high)))
        return self._lossy(self._any([self._relate(subject, "<=", low), self._relate(subject, ">=", high)]))

    def _bound(self, subject: Node, operator: str, value: Node, includes: Node) -> Disjunction:
        if isinstance(includes, Literal) and isinstance(includes.value, bool):
            return self._relate(subject, operator + "=" * includes.value, value, warns=True)
        return self._lossy(self._relate(subject, operator + "=", value, warns=True))

    # Comparisons

    def _relate(self, left: Node, operator: str, right: Node, *, warns: bool = False) -> Disjunction:
        """Analyze a binary operator, whichever side has the document."""
        if attribute_path(left, self._document) and self._field(left) is None:
            return self._unknown()  # most conditions are on other fields, and the right side may be a long list
        if self._is_independent(right) and (operator in MIRRORED or operator in ("IN", "NOT IN", *_PATTERNS)):
            return self._compare(left, operator, right, warns=warns)
        if self._is_independent(left) and operator in MIRRORED:
            return self._compare(right, MIRRORED[operator], left, warns=warns)
        if self._is_independent(left) and operator == "IN":
            return self._exists(right, lambda one: self._compare(one, "==", left))
        return self._unknown()

    def _compare(self, subject: Node, operator: str, value: Node, *, warns: bool = False) -> Disjunction:
        """Analyze the comparison of an expression with a value that is known before the scan."""
        if (field := self._field(subject)) is not None:
            is_long = operator == "NOT IN" and not 0 < len(items_of(value) or ()) <= INTERVALS_MAX
            found: Disjunction = [(Term(field, operator, value, warns, min(0, *used_variables(subject))),)]
            return self._lossy(found) if operator in _PATTERNS or is_long else found
        if self._is_independent(subject):
            return self._unknown() if operator in _PATTERNS else self._precondition(binary(subject, operator, value))
        self._steps += 1

        def compare_case(one: Node) -> Disjunction:
            return self._compare(one, operator, value, warns=warns)

        match subject:
            case Ternary():
                return self._cases(subject, compare_case)
            case Binary("||", first, default):
                return self._cases(Ternary(first, None, default), compare_case)
            case Call("NOT_NULL", (first, default)):
                return self._cases(Ternary(binary(first, "!=", NULL), first, default), compare_case)
            case Binary("+" | "-" | "*" | "/") | Unary("-") if operator[0] in "<>" or (
                operator == "==" and not used_variables(value)  # a join is left to a hash table
            ):
                return self._lossy(self._compare_arithmetic(subject, operator, value))
            case Array() if items := items_of(subject):
                return self._compare_row(items, operator, value)
            case Call("LENGTH", (array,)) if operator in MIRRORED:
                return self._any([self._compare(_ZERO, operator, value), self._nonempty(array)])
            case Call("FIRST", (array,)) | Index(Expansion() | Subplan() as array) if operator in MIRRORED:
                return self._any([self._compare(NULL, operator, value), self._nonempty(array)])
            case Expansion() | Subplan() if operator in MIRRORED:
                return self._any([self._compare(Array(()), operator, value), self._nonempty(subject)])
            case Call("LEFT" | "SUBSTRING") if operator == "IN" and (items := items_of(value)):
                return self._any([self._compare(subject, "==", item) for item in items])
            case Call("POSITION", (array, one, Literal(True))) if operator in MIRRORED:
                absent = [self._compare(result, operator, value) for result in (NULL, Literal(value=-1))]
                return self._lossy(self._any([*absent, self._relate(one, "IN", array)]))
            case Call("TO_STRING", (text,)) if operator == "STARTS_WITH":
                return self._any([self._precondition(call("IS_ARRAY", value)), self._compare(text, "PREFIX", value)])
            case Call("TO_STRING", (text,)) if operator in _PATTERNS:
                return self._compare(text, operator, value)
            case Call("TO_TIME", (time,)) if operator in ("==", "IN"):
                times = Array((value,)) if operator == "==" else Expansion(value)
                return self._compare(time, "IN", call("TIME_SPELLINGS", times))
            case Call("TO_TIME", (time,)) if operator in ("<", "<=", ">", ">=") and self._field(time):
                return self._compare(time, f"{operator} {BY_TIME}", value)
            case Call("CANONICAL") if operator in ("==", "IN"):
                return self._compare_reference(subject, value, is_list=operator == "IN")
            case Call("TO_KEY", (referring,)) if operator == "==":
                return self._compare(referring, "IN", call("KEY_SPELLINGS", value))
            case Call("TO_KEY", (referring,)) if operator == "IN":
                keys = Expansion(value, returns=call("KEY_SPELLINGS", Current()))
                return self._lossy(self._compare(referring, "IN", call("FLATTEN", keys)))
            case Call() if operator == "==":
                return self._lossy(self._call_equals(subject, value))
        return self._unknown()

    def _compare_reference(self, subject: Node, value: Node, *, is_list: bool) -> Disjunction:
        """Analyze an equality of canonical keys, which holds if the stored value is one of a few spellings."""
        match split_conversion(subject):
            case stored, (Conversion((), kind, collection) as reference,) if kind == "part" or (
                kind == "key" and collection
            ):
                return self._compare(stored, "IN", Spellings(unconverted(value), is_list, reference))
        return self._unknown()

    def _compare_arithmetic(self, subject: Node, operator: str, value: Node) -> Disjunction:
        """Analyze the comparison of a linear function of a field, which is inverted once its operands are known."""
        operations: list[Node] = []
        for _ in range(OPERATIONS_MAX):
            match subject:
                case Unary("-", inner):
                    operation: tuple[Node, Node] = Literal("from"), _ZERO
                case Binary("+" | "-" | "*" | "/" as name, inner, operand) if self._is_independent(operand):
                    operation = Literal(name), operand
                case Binary("+" | "-" | "*" as name, operand, inner) if self._is_independent(operand):
                    operation = Literal("from" if name == "-" else name), operand
                case _:
                    break
            operations.append(Array(operation))
            if self._field(subject := inner) is not None:
                return self._compare(subject, "ARITHMETIC", Array((Literal(operator), value, *operations)))
        return self._unknown()

    def _call_equals(self, subject: Call, value: Node) -> Disjunction:
        match subject.name, subject.arguments:
            case "LEFT" | "TO_STRING", (text, *_):
                return self._compare(text, "PREFIX", value)
            case "REFERENCE", (text,) if self._field(text) and isinstance(value, Call) and value.name == "REFERENCE":
                return self._compare(text, "REFERENCE", value.arguments[0])
            case "SUBSTRING", (text, offset, *_):
                return self._any([self._relate(offset, "!=", _ZERO), self._compare(text, "PREFIX", value)])
            case ("FIND_FIRST", (text, prefix)) | ("CONTAINS", (text, prefix, Literal(True))):
                return self._any([self._compare(value, "!=", _ZERO), self._relate(text, "PREFIX", prefix)])
        return self._truth(subject) if isinstance(value, Literal) and value.value is True else self._unknown()

    def _compare_row(self, items: Sequence[Node], operator: str, value: Node) -> Disjunction:
        """Analyze a comparison of arrays, which is lexicographic: `[a, b] > [x, y]` is `a > x || a == x && b > y`."""
        self.is_exact = False
        positions = [Literal(value=at) for at in range(len(items))]
        if operator == "IN":
            if (rows := items_of(value)) and len(rows) <= DISJUNCTS_MAX:
                return self._any([self._compare_row(items, "==", row) for row in rows])
            columns = [Expansion(of=value, each=Index(Element(), at)) for at in positions]
            return self._all([self._compare(item, "IN", one) for item, one in zip(items, columns, strict=True)])
        given = items_of(value)
        pairs = list(itertools.zip_longest(items, given or [Index(value, at) for at in positions], fillvalue=NULL))
        equal = [self._compare(item, "==", one) for item, one in pairs]
        if operator == "==":
            return self._all(equal)
        if operator[0] not in "<>" or len(pairs) > DISJUNCTS_MAX:
            return self._unknown()
        # An array of unknown length may have further elements, which make it greater.
        operators = [operator[0]] * (len(pairs) - 1) + ["<=" if given is None and operator == "<" else operator]
        found = [self._all([*equal[:at], self._compare(one, operators[at], to)]) for at, (one, to) in enumerate(pairs)]
        if not (isinstance(value, Array) or (isinstance(value, Parameter) and value.kind == "list")):
            found.append(self._precondition(negated(call("IS_ARRAY", value))))
        return self._any(found)

    def _cases(self, node: Ternary, analyze: Callable[[Node], Disjunction]) -> Disjunction:
        self._steps += len(list(nodes(node.condition)))
        if self._steps > _STEPS_MAX:
            return self._unknown()
        cases = (node.condition, node.then or node.condition), (negated(node.condition), node.otherwise)
        return self._any([self._all([self._truth(condition), analyze(value)]) for condition, value in cases])

    # Arrays

    def _quantified(self, node: Quantified) -> Disjunction:
        left, operator, right = node.left, node.operator, node.right
        if node.quantifier == "NONE":
            return self._unknown()
        if node.quantifier == "ALL":
            is_empty = self._precondition(binary(call("LENGTH", left), "==", _ZERO))
            return self._lossy(self._any([is_empty, self._relate(Index(left, _ZERO), operator, right)]))
        if operator == "IN" and self._is_independent(left):
            left, right = right, left
        return self._at_least(
            node.count, self._exists(left, lambda one: self._relate(one, operator, right, warns=True))
        )

    def _at_least(self, count: Node | None, one: Disjunction) -> Disjunction:
        """Return what a number of matches implies, given what one match does."""
        if count is None:
            return one
        number = count if isinstance(count, Literal) and type(count.value) is int else call("TO_NUMBER", count)
        return self._lossy(self._any([self._precondition(binary(number, "<", Literal(value=1))), one]))

    def _nonempty(self, array: Node) -> Disjunction:
        self.is_exact = False
        match array:
            case Call("INTERSECTION", (left, right, *_)):
                return self._quantified(Quantified("ANY", None, "IN", left, right))
            case Expansion() | Subplan():
                return self._exists(array, lambda _: [()])
        return self._unknown()

    def _exists(self, array: Node, analyze: Callable[[Node], Disjunction]) -> Disjunction:
        """Return what follows if some element of an array satisfies a condition, which `analyze` applies to one."""
        match array:
            case Array() if items := items_of(array):
                self._steps += len(items)
                return self._any(map(analyze, items)) if self._steps <= _STEPS_MAX else self._unknown()
            case Binary("||", of, Array(())) | Ternary(of, None, Array(())) | Call("NOT_NULL", (of, Array(()))):
                return self._exists(of, analyze)
            case Call("TO_TIME", (times,)):
                return self._exists(times, lambda one: analyze(call("TO_TIME", one)))
            case Call("WORDS", (of, Literal(analyzer))) if analyzer == IDENTITY:  # the value itself, unless an array
                arrays = [] if self._field(of) in (KEY, ID) else self._relate(of, ">=", Array(()))
                return self._lossy(self._any([analyze(of), arrays]))
            case Expansion(of, 1, where, None, None, returns, each):

                def expanded(one: Node) -> Disjunction:
                    value = bound_to(each or Element(), Element, bound_to(returns or Current(), Current, one))
                    passes = [] if where is None else [self._truth(bound_to(where, Current, one))]
                    return self._all([*passes, analyze(value)])

                return self._exists(of, expanded)
            case Subplan(Block((Unnest(variable, source), *steps, Result(value)))):
                conditions = [step.condition for step in steps if isinstance(step, Filter)]
                if len(conditions) < len(steps):
                    return self._unknown()

                def selected(one: Node) -> Disjunction:
                    passes = self._truth(substituted(joined("&&", conditions), variable, one))
                    return self._all([passes, analyze(substituted(value, variable, one))])

                return self._lossy(self._exists(source, selected))
        element = Variable(id=next(self._element_ids), name="")
        if self._is_independent(array):
            return self._lossy([tuple(_for_any(element, array, terms)) for terms in analyze(element)])
        self._arrays[element.id] = array
        found = analyze(element)
        return found if all(any(term.element == element.id for term in one) for one in found) else self._lossy(found)

    # Operands

    def _field(self, node: Node) -> Field | None:
        root = node
        while isinstance(root, Attribute):
            root = root.of
        if isinstance(root, Variable) and root.id in self._arrays:
            each = None if node is root else substituted(node, root, Element())
            field = array_field_of(Expansion(of=self._arrays[root.id], each=each), self._document)
        elif isinstance(node, Call) and node.name == "REFERENCE" and self._is_id(node.arguments[0]):
            field = REFERENCE
        elif isinstance(node, Call) and node.name == "CANONICAL":
            field = self._canonical_field(node)
        elif not (self._has_expressions or isinstance(node, Attribute | Call)):
            return None  # naming an expression is costly
        else:
            field = ID if self._is_id(node) else field_of(node, self._document)
        return field if field is not None and field in self._fields else None

    def _canonical_field(self, node: Node) -> Field | None:
        operand, form = split_conversion(node)
        match attribute_path(operand, self._document), form:
            case ("_key",), (Conversion((), "key"),):
                return UUID
            case ("_id",), (Conversion((), "id"),):
                return REFERENCE
        return None

    def _is_id(self, node: Node) -> bool:
        return attribute_path(node, self._document) == ID.names

    def _uses_document(self, node: Node) -> bool:
        variables = (one.id for one in nodes(node) if isinstance(one, Variable))
        return any(one == self._document.id or one in self._arrays for one in variables)

    def _is_independent(self, node: Node) -> bool:
        if self._uses_document(node):
            return False
        return is_pure(node) if self._has_subqueries else is_independent(node, self._document)

    def _precondition(self, node: Node) -> Disjunction:
        """Analyze a condition that may be decided before the scan."""
        match node:
            case Literal(bool() as holds):
                return [()] if holds else []
            case Binary(operator, Literal(left), Literal(right)) if operator in _SIGNS:
                return [()] if compare(left, right) in _SIGNS[operator] else []
            case Binary(operator, Array(()), Array(())) if operator in _SIGNS:
                return [()] if 0 in _SIGNS[operator] else []
        is_safe = self._is_independent(node) and is_infallible(node)
        return self._lossy([(Term(None, "", node),)]) if is_safe else self._unknown()

    # Disjunctive normal form

    def _unknown(self) -> Disjunction:
        return self._lossy([()])

    def _lossy(self, found: Disjunction) -> Disjunction:
        self.is_exact = False
        return found

    def _all(self, parts: Iterable[Disjunction]) -> Disjunction:
        factors, size = list[Disjunction](), 1
        for part in parts:
            if size * len(part) > max(DISJUNCTS_MAX, size, len(part)):
                self.is_exact = False
            else:
                factors.append(part)
                size *= len(part)
        found: Disjunction = [()]
        for is_single, group in itertools.groupby(factors if size else [[]], lambda part: len(part) == 1):
            for part in [self._merged(group)] if is_single else group:
                found = [one + other for one in found for other in part]
        return found

    def _merged(self, parts: Iterable[Disjunction]) -> Disjunction:
        terms = [term for (only,) in parts for term in only]
        kept = without_surplus(terms)
        return [kept] if len(kept) == len(terms) else self._lossy([kept])

    def _any(self, parts: Iterable[Disjunction]) -> Disjunction:
        found: Disjunction = []
        equalities: dict[Field | None, list[Term]] = {}
        for one in [one for part in parts for one in part]:
            if len(one) == 1 and one[0].operator == "==":
                equalities.setdefault(one[0].field, []).append(one[0])
            else:
                found.append(one)
        for first, *others in equalities.values():
            values = Array(items=tuple([term.value for term in (first, *others)]))
            found.append((first._replace(operator="IN", value=values) if others else first,))
        return self._unknown() if () in found or len(found) > _OPERANDS_MAX else found
