"""The predicates of a search's row mask on their way to other nodes, where `selection` compiles them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import Any, Final, NamedTuple

from themis_server.query.store import Comparisons, Predicate
from themis_server.storage import exact_json

STRICT: Final = "/* strict */ "
"""Begins the text under `Run.rejects_mismatch`. A node of release 0.8 would refuse a further field."""
_VALUES_BYTES_MAX: Final = 256 << 10
"""A predicate with larger values would make a task too large, and stays with the coordinator."""
_OPERANDS_MAX: Final = 1000


class PortablePredicate(NamedTuple):
    """A `Predicate` with a query that gives the same verdict on each of `@values`, and that query's `p0`, `p1`..."""

    test: Predicate
    text: str
    values: Sequence[Any]

    def __call__(self, value: Any) -> Any:
        """Test a value."""
        return self.test(value)


class SentPredicate(NamedTuple):
    """A predicate in a task."""

    path: str
    text: str
    values: str
    """Those of the query, and the operands of `Comparisons` or null. As JSON, so that numbers keep their digits."""


def sent(predicates: Iterable[tuple[str, Predicate]]) -> Iterator[SentPredicate]:
    """Yield those predicates that can travel."""
    for path, one in predicates:
        if isinstance(one, PortablePredicate):
            operands = one.test.operands if isinstance(one.test, Comparisons) else None
            # An operand may occur several times, and many gain nothing.
            values = exact_json.encode([one.values, operands if len(operands or ()) <= _OPERANDS_MAX else None])
            if len(values) <= _VALUES_BYTES_MAX:
                yield SentPredicate(path, one.text, values.decode())
