"""The test oracle: which results the model allows. Where AQL leaves the order open, any order is valid."""

from __future__ import annotations

import math
import unicodedata
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from typing import Any, Final, Protocol

from robustness.model_based.model.constraints import UNIQUE, Violation
from robustness.model_based.model.values import Key, identity, order_key, to_json

_TOLERANCE: Final = 1e-6
_SHOWN_MAX: Final = 1500
_REPORTED_MAX: Final = 256


def shown(value: Any) -> str:
    """Return a value as JSON, truncated for display."""
    text = to_json(value, ensure_ascii=False)
    return text if len(text) <= _SHOWN_MAX else f"{text[:_SHOWN_MAX]} ... ({len(text)} characters)"


def is_reported_as(value: Key, reported: Sequence[Any]) -> bool:
    """Whether an error has the fields of a value, given by their `order_key`.

    It cuts long strings, and has a long decimal as a string.
    """
    return len(value) == len(reported) and all(
        order_key(part) == key
        or (isinstance(key[-1], Decimal) and part == f"{key[-1]:f}")
        or (_is_cut(part) and str(key[-1]).startswith(part.removesuffix("...")))
        for key, part in zip(value, reported, strict=True)
    )


def _is_cut(part: Any) -> bool:
    return isinstance(part, str) and len(part) > _REPORTED_MAX and part.endswith("...")


def names_violation(problem: Mapping[str, Any], violation: Violation) -> bool:
    """Whether an error describes a violation."""
    if problem.get("code") != violation.code:
        return False
    if violation.code == UNIQUE:
        is_named = (problem.get("index"), problem.get("existing_key")) == (violation.constraint, violation.other)
        return is_named and is_reported_as(violation.value, problem.get("values", ()))
    named = problem.get("constraint"), problem.get("child"), unicodedata.normalize("NFC", problem.get("parent", ""))
    return named == (violation.constraint, violation.subject, violation.other)


class Expectation(Protocol):
    """The set of valid results."""

    @property
    def total(self) -> int:
        """How many rows there are without the last LIMIT."""
        ...

    def example(self) -> list[Any]:
        """Return one valid result."""
        ...

    def discrepancy(self, rows: Sequence[Any]) -> str | None:
        """Describe how a result is wrong; None if it is valid."""
        ...


@dataclass(frozen=True)
class Rows:
    """Rows in an order that may have ties, of which a window is returned.

    Attributes:
        ties: All rows in order, those that sort as equal together. Rows without any order are one such group.
        window: What a LIMIT leaves of them.
        is_exact: False if a row may hold any of several equal values, such as `[]` and `[null]`.
        equality: Tells which values are equal in that case.
    """

    ties: Sequence[Sequence[Any]]
    window: slice | None = None
    is_exact: bool = True
    equality: Callable[[Any], Key] = order_key

    @property
    def total(self) -> int:
        """How many rows there are without the LIMIT."""
        return sum(map(len, self.ties))

    def example(self) -> list[Any]:
        """Return one valid result."""
        return [row for group in self.ties for row in group][self.window or slice(None)]

    def discrepancy(self, rows: Sequence[Any]) -> str | None:
        """Describe how a result is wrong; None if it is valid."""
        key = identity if self.is_exact else self.equality
        groups = [at for at, group in enumerate(self.ties) for _ in group][self.window or slice(None)]
        counts = f"{len(rows)} rows instead of {len(groups)}; " if len(rows) != len(groups) else ""
        unused: dict[int, Counter[Key]] = {}
        for at, (row, group) in enumerate(zip(rows, groups, strict=False)):
            if group not in unused:
                unused[group] = Counter(map(key, self.ties[group]))
            unused[group][found := key(row)] -= 1
            if unused[group][found] < 0:
                return f"{counts}row {at} does not belong there: {shown(row)}"
        if len(rows) > len(groups):
            return f"{counts}one too many is {shown(rows[len(groups)])}"
        if len(rows) < len(groups):
            group = groups[len(rows)]
            lacking = next(row for row in self.ties[group] if group not in unused or unused[group][key(row)])
            return f"{counts}one that is missing is {shown(lacking)}"
        return None


@dataclass(frozen=True)
class Ranking:
    """Rows [key, score] of the `count` best documents. Scores are floats, so nearly equal ones may change places."""

    scores: Mapping[str, float]
    count: int
    descending: bool

    @property
    def total(self) -> int:
        """How many documents have a score."""
        return len(self.scores)

    def example(self) -> list[Any]:
        """Return one valid result."""
        ranked = sorted(self.scores.items(), key=lambda pair: pair[1], reverse=self.descending)
        return [list(pair) for pair in ranked[: self.count]]

    def discrepancy(self, rows: Sequence[Any]) -> str | None:
        """Describe how a result is wrong; None if it is valid."""
        best = self.example()
        if len(rows) != len(best) or len({key for key, _ in rows}) != len(best):
            return f"{len(rows)} rows instead of {len(best)} different ones"
        for at, ((key, score), (_, wanted)) in enumerate(zip(rows, best, strict=True)):
            if not _is_close(score, self.scores.get(key)):
                return f"row {at}: the score of {key} is {self.scores.get(key)}, not {score}"
            if not _is_close(score, wanted):
                return f"row {at} has the score {score}, but a document with {wanted} belongs there"
        return None


def _is_close(one: float | None, other: float | None) -> bool:
    return one is not None and other is not None and math.isclose(one, other, rel_tol=_TOLERANCE, abs_tol=_TOLERANCE)
