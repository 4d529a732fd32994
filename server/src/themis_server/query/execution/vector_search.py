"""Documents by how near their vectors are to one."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import chain
from typing import Any, Final

from themis_server.query.execution.index_scan import until
from themis_server.query.execution.scan import Read
from themis_server.query.run import Run
from themis_server.query.store import Collection, Predicate, VectorQuery

RECALL: Final = 0.95
"""Who does not say how many of the nearest have to be found gets so many, where there are many vectors."""
_NUMBERS: Final = frozenset({int, float})


def recall_of(options: Any) -> float:
    """Return which part of the nearest has to be found, by the options of `APPROX_NEAR_*`."""
    wanted: Any = options.get("recall", RECALL) if isinstance(options, dict) else RECALL
    return wanted if isinstance(wanted, int | float) and 0 < wanted <= 1 else 1.0


def nearest_first(
    run: Run,
    collection: Collection,
    read: Read,
    rows: Sequence[Any],
    to: Any,
    attribute: str,
    metric: str,
    first: int,
    recall: float,
    tests: Sequence[tuple[str, Predicate]],
) -> Iterator[Any] | None:
    """Return documents whose vectors are nearest to one, until enough have become `rows`; None: read all of them."""
    if not collection.id or to.__class__ is not list or not to or not _NUMBERS.issuperset(map(type, to)):
        return None
    near = VectorQuery(attribute, [float(number) for number in to], metric, first, recall, tests)
    pages = run.store.vector_search(collection, near)
    return None if pages is None else chain.from_iterable(map(read, until(run, collection, rows, first, pages)))
