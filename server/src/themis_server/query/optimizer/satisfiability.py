"""Decides whether comparisons with constants can hold together, by intersecting intervals of AQL's total order."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Final, NamedTuple, TypeAlias

from themis_server.query.values.order import RANKS, sort_key

_STEPS_MAX: Final = 1000
"""The search takes exponential time. After this many steps a formula counts as satisfiable."""

_Cut: TypeAlias = tuple[Any, bool]
"""A position between values: a sort key, and whether it lies after that."""
_Values: TypeAlias = Sequence[_Cut]
"""The ascending starts and ends of some intervals."""

_FIRST: Final[_Cut] = sort_key(None), False
_TYPE_STARTS: Final = (
    _FIRST,
    (sort_key(False), False),
    ((RANKS[int],), False),
    (sort_key(""), False),
    (sort_key([]), False),
    (sort_key({}), False),
    ((RANKS[dict] + 1,), False),
)
_LAST: Final = _TYPE_STARTS[-1]
_SUCCESSORS: Final = {None: _TYPE_STARTS[1], False: (sort_key(True), False), True: _TYPE_STARTS[2]}
"""No value lies between these and the next."""


class Atom(NamedTuple):
    """`subject operator operand`, or its negation. Subjects with different names are independent."""

    subject: str
    operator: str
    """`==`, `<`, `<=`, `IN`, or `IS` for having the type of the operand."""
    operand: int
    """Its position among the operands."""
    holds: bool = True


class Junction(NamedTuple):
    """A conjunction or a disjunction."""

    needs_all: bool
    parts: tuple[Formula, ...]


Formula: TypeAlias = Atom | Junction
TRUE: Final = Junction(True, ())


def is_satisfiable(formulas: Sequence[Formula], operands: Sequence[Any]) -> bool:
    """Return False only if no values of the subjects make all formulas true."""
    branches: list[tuple[list[Formula], dict[str, _Values]]] = [(list(formulas), {})]
    steps = 0
    while branches and steps < _STEPS_MAX:
        pending, allowed = branches.pop()
        choices: list[Junction] = []
        while pending:
            steps += 1
            one = pending.pop()
            if isinstance(one, Atom):
                values = _values(one, operands[one.operand])
                steps += len(values) // 8
                allowed[one.subject] = _intersection(allowed[one.subject], values) if one.subject in allowed else values
                if not allowed[one.subject]:
                    break
            elif one.needs_all:
                pending += one.parts
            else:
                choices.append(one)
        else:
            if not choices:
                return True
            branches += [([*choices[1:], part], dict(allowed)) for part in choices[0].parts]
    return bool(branches)


def _values(atom: Atom, operand: Any) -> _Values:
    if atom.operator == "IS":
        cuts = list(_TYPE_STARTS[RANKS[operand.__class__] :][:2])
    elif atom.operator == "IN":
        members = {sort_key(one): one for one in operand} if operand.__class__ is list else {}
        cuts = [cut for key in sorted(members) for cut in _around(members[key])]
    else:
        before, after = _around(operand)
        cuts = [before if atom.operator == "==" else _FIRST, before if atom.operator == "<" else after]
    found: list[_Cut] = []
    for cut in cuts if atom.holds else [_FIRST, *cuts, _LAST]:
        if found and found[-1] == cut:  # an empty interval, or an empty gap
            found.pop()
        else:
            found.append(cut)
    return found


def _around(value: Any) -> tuple[_Cut, _Cut]:
    key = sort_key(value)
    return (key, False), _SUCCESSORS[value] if value is None or value.__class__ is bool else (key, True)


def _intersection(one: _Values, other: _Values) -> _Values:
    found: list[_Cut] = []
    at = other_at = 0
    while at < len(one) and other_at < len(other):
        start, end = max(one[at], other[other_at]), min(one[at + 1], other[other_at + 1])
        if start < end:
            found += start, end
        if end is one[at + 1]:
            at += 2
        else:
            other_at += 2
    return found
