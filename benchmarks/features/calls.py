"""Calls as data, in the terms of the Python SDK, and the comparison of their answers."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Final

ANYTHING: Final = object()
"""Matches every answer."""
COMMAND: Final = "command"


class WrongAnswerError(Exception):
    """A call failed, or its answer was not the expected one."""


@dataclass(frozen=True, slots=True)
class Call:
    """A call of a collection's method, or without a collection of the database's."""

    collection: str | None
    method: str
    args: Sequence[Any] = ()
    options: Mapping[str, Any] = field(default_factory=dict)
    expected: Any = ANYTHING
    read: Callable[[Any], Any] = lambda answer: answer
    """Extracts from an answer what is compared."""
    mongodb: Call | None = None
    """What MongoDB gets instead, if its client cannot translate the call."""

    def returns(self, expected: Any, read: Callable[[Any], Any] = lambda answer: answer) -> Call:
        """Return the call with its expected answer."""
        return replace(self, expected=expected, read=read)

    def beside(self, mongodb: Call) -> Call:
        """Return the call with its counterpart. Unless that expects an answer of its own, it must give the same."""
        return replace(self, mongodb=mongodb)

    def for_mongodb(self) -> Call:
        """Return what MongoDB gets."""
        if self.mongodb is None:
            return self
        return self.mongodb.returns(self.expected, self.read) if self.mongodb.expected is ANYTHING else self.mongodb

    def encoded(self) -> dict[str, Any]:
        """Return what a client reads. The arguments of a transaction are calls."""
        args = [one.encoded() if isinstance(one, Call) else one for one in self.args]
        return {"collection": self.collection, "method": self.method, "args": args, "options": self.options}

    def check(self, answer: Any) -> None:
        """Raise `WrongAnswerError` unless this is the expected answer."""
        if not matches(self.expected, found := self.read(answer)):
            raise WrongAnswerError(f"{self.method} answered {found!r:.300}, not {self.expected!r:.300}")


@dataclass(frozen=True, slots=True)
class Handle:
    """Spells calls as the SDK does: `Handle("orders").get("o1")`."""

    name: str | None

    def __getattr__(self, method: str) -> Callable[..., Call]:
        return lambda *args, **options: Call(self.name, method, args, options)


DB: Final = Handle(None)


def matches(expected: Any, answer: Any) -> bool:
    """Whether an answer is as expected. Its objects may have further attributes, and sums may be rounded otherwise."""
    if expected is ANYTHING:
        return True
    if isinstance(expected, dict):
        if not isinstance(answer, dict):
            return False
        return expected.items() <= answer.items() or all(
            name in answer and matches(value, answer[name]) for name, value in expected.items()
        )
    if isinstance(expected, list):
        return isinstance(answer, list) and len(answer) == len(expected) and all(map(matches, expected, answer))
    if isinstance(expected, float):
        return isinstance(answer, int | float) and math.isclose(expected, answer)
    return bool(expected == answer)


def by_key(documents: Iterable[Mapping[str, Any]]) -> list[Any]:
    """Sort documents whose order is not defined."""
    return sorted(documents, key=lambda document: document["_key"])
