"""Proves that some conditions on a document imply another: they cannot hold together with its negation.

What is not understood counts as possible, so a proof may be missed but is never wrong. One that depends on bind
parameters becomes a guard of the cached plan.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from math import inf
from typing import Any, Final

from themis_server.query.indexing.evaluation import evaluator_of
from themis_server.query.indexing.expressions import field_text, parse_expression, paths_in
from themis_server.query.optimizer.index_fields import expression_text
from themis_server.query.optimizer.predicates import NEGATED, NULL, binary, operands
from themis_server.query.optimizer.satisfiability import TRUE, Atom, Formula, Junction, is_satisfiable
from themis_server.query.optimizer.simplification import Constants
from themis_server.query.planner.analysis import used_variables
from themis_server.query.planner.conversions import FormLiteral, converted, unconverted
from themis_server.query.planner.steps import Parameter, Variable
from themis_server.query.tree import MIRRORED, Array, Attribute, Binary, Call, Literal, Node, Ternary, Unary
from themis_server.query.values.casts import to_bool
from themis_server.query.walk import nodes

_FALSY: Final = [None, False, 0, ""]
_TYPES: Final[dict[str, Any]] = {
    "IS_NULL": None, "IS_BOOL": False, "IS_NUMBER": 0, "IS_STRING": "", "IS_ARRAY": [], "IS_OBJECT": {},
}  # fmt: skip
_NEGATIVE: Final = ("!=", ">", ">=", "NOT IN")
_FALSE: Final = Junction(False, ())


def implies(premises: Sequence[Node], conclusion: Node, document: Variable, constants: Constants) -> bool:
    """Whether a document for which all premises are true makes the conclusion true."""
    literals = [one for one in nodes(conclusion) if isinstance(one, Literal) and one.value.__class__ in (str, int)]
    translator = _Translator(document, constants, literals)
    formulas = [*[translator.formula(one, True) for one in premises], translator.formula(conclusion, False)]
    refutes = _Refutation((*translator.axioms(), *formulas), repr(translator.known), translator.known)
    if not translator.unknown:
        return refutes([])
    return bool(constants.decide(Array(tuple(translator.unknown[::-1])), refutes))


@dataclass(frozen=True)
class _Refutation:
    """Tests formulas with the values of their remaining operands. Equal instances are one guard."""

    formulas: tuple[Formula, ...]
    known_text: str
    """Compared in place of the values, because `True == 1`."""
    known: list[Any] = field(compare=False)

    def __call__(self, values: list[Any]) -> bool:
        return not is_satisfiable(self.formulas, self.known + values)


class _Translator:
    """Turns conditions into formulas that they imply."""

    def __init__(self, document: Variable, constants: Constants, literals: Sequence[Node]) -> None:
        """`literals` are the stored values that a comparison of references is tested with."""
        self._literals = literals
        self._document = document
        self._constants = constants
        self._subjects: dict[str, None] = {}
        self.known: list[Any] = []
        self.unknown: list[Node] = []
        """The operands that depend on parameters. Their positions count from the end."""

    def formula(self, node: Node, holds: bool) -> Formula:
        """Return what follows if a condition has a truth value."""
        if not self._reads(node):
            return _FALSE if self._constants.decide(node, to_bool) is (not holds) else TRUE
        match node:
            case Binary("&&" | "||" as operator):
                parts = [self.formula(one, holds) for one in operands(node, operator)]
                return Junction(holds is (operator == "&&"), tuple(parts))
            case Unary("!", operand):
                return self.formula(operand, not holds)
            case Binary(operator, left, right) if operator in _NEGATIVE:
                return self.formula(binary(left, NEGATED[operator], right), not holds)
            case Binary("==" | "<" | "<=" | "IN") if not self._reads(node.right):
                return self._comparison(node, holds)
            case Binary(operator, left, right) if operator in MIRRORED and not self._reads(left):
                return self.formula(binary(right, MIRRORED[operator], left), holds)
            case Call(name, (value,)) if name in _TYPES:
                return self._atom(value, "IS", self._constant(_TYPES[name]), holds)
            case Call("IN_RANGE", (value, low, high, Literal(bool() as has_low), Literal(bool() as has_high))):
                above, below = binary(value, ">" + "=" * has_low, low), binary(value, "<" + "=" * has_high, high)
                return self.formula(binary(above, "&&", below), holds)
        return _all(self._atom(node, "IN", self._constant(_FALSY), not holds), self._consequence(node, holds))

    def _comparison(self, node: Binary, holds: bool) -> Formula:
        subject, operator, value = node.left, node.operator, node.right
        match subject:
            case Call("CANONICAL", (stored, FormLiteral(form=form))):
                # Only null has null as its canonical form.
                tests: list[tuple[Node, Node]] = [(NULL, binary(NULL, operator, unconverted(value)))]
                tests += [(one, binary(converted(one, form), operator, value)) for one in self._literals]
                return _all(
                    *[
                        _any(self.formula(binary(stored, "==", one), False), self.formula(test, holds))
                        for one, test in tests
                    ]
                )
            case Call("TO_TIME", (time,)):  # only null stays null
                is_null = (
                    _FALSE if operator == "<=" and not holds else self.formula(binary(NULL, operator, value), holds)
                )
                return _any(self.formula(binary(time, "==", NULL), False), is_null)
            case Call("NOT_NULL", (Attribute() as first, default)):
                cases = binary(first, operator, value), binary(default, operator, value)
                return self._consequence(Ternary(binary(first, "!=", NULL), *cases), holds)
        if (operand := self._operand(value)) is not None:
            return self._atom(subject, operator, operand, holds)
        is_greater = operator == "<=" and not holds
        return self._atom(subject, "==", self._constant(None), False) if is_greater else TRUE

    def _consequence(self, node: Node, holds: bool) -> Formula:
        """Return what follows for the operands of a condition that is no comparison with a constant."""
        match node:
            case Ternary(Attribute() | Binary(_, Attribute(), Literal()) as test, Node() as then, otherwise):
                cases = [(True, then), (False, otherwise)]
                return _any(*[_all(self.formula(test, case), self.formula(value, holds)) for case, value in cases])
            case Binary("IN", _, array) if holds:
                return self._atom(array, "IS", self._constant([]), True)
            case Call("STARTS_WITH", (text, _)) if holds:
                return self._atom(text, "IS", self._constant(""), True)
            case Binary("LIKE", text, pattern) if not self._reads(pattern):
                if_null = self.formula(binary(NULL, "LIKE", pattern), holds)
                return _any(self.formula(binary(text, "==", NULL), False), if_null)
            case Call("HAS", (of, key)) if not holds and (name := self._constants.decide(key, _string)):
                return self.formula(binary(Attribute(of, name), "==", NULL), True)
        return TRUE

    def axioms(self) -> list[Formula]:
        """Relate expressions to their attributes: `LOWER(a)` is `""` if `a` is null."""
        found = []
        for subject in self._subjects:
            paths = list(map(field_text, paths_in(parse_expression(subject))))
            if paths != [subject] and all([path in self._subjects for path in paths]):
                present = [Atom(path, "==", self._constant(None), False) for path in paths]
                found.append(_any(*present, Atom(subject, "==", self._constant(evaluator_of(subject)({})))))
        return found

    def _atom(self, subject: Node, operator: str, operand: int, holds: bool) -> Formula:
        if (text := expression_text(subject, self._document)) is None:
            return TRUE
        self._subjects[text] = None
        return Atom(text, operator, operand, holds)

    def _operand(self, node: Node) -> int | None:
        items = node.items if isinstance(node, Array) else (node,)
        literals = [one.value for one in items if isinstance(one, Literal) and one.value not in (inf, -inf)]
        if len(literals) == len(items):
            return self._constant(literals if isinstance(node, Array) else literals[0])
        if not isinstance(node, Parameter) and self._constants.decide(node, type) is None:
            return None
        self.unknown.append(node)
        return -len(self.unknown)

    def _constant(self, value: Any) -> int:
        self.known.append(value)
        return len(self.known) - 1

    def _reads(self, node: Node) -> bool:
        return self._document.id in used_variables(node)


def _all(*parts: Formula) -> Formula:
    return Junction(True, parts)


def _any(*parts: Formula) -> Formula:
    return Junction(False, parts)


def _string(value: Any) -> str | None:
    return value if isinstance(value, str) else None
