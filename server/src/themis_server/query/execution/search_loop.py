"""What text and vector searches share at run time: whether a search pays off, its filter, and when it stops."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import partial
from itertools import chain
from typing import Any, Final

from themis_server.indexes.paths import path_name, path_step, tuple_name
from themis_server.query.documents.scan import Read, uuids_of
from themis_server.query.execution.index_scan import count_lookups, read_until
from themis_server.query.execution.ordered_scan import Demand
from themis_server.query.run import Run
from themis_server.query.store import Collection, Predicate, SearchFilter
from themis_server.storage.pages import Pair, paged

_LOCAL_COST: Final = 64
_REMOTE_COST: Final = 1000
"""What starting a search costs, in documents read: on this node, or on all."""
_FETCHED_KEYS_MAX: Final = 200
"""A loop's first search is cheap enough for any longer list of keys."""
_NO_KEYS: Final = object()


class SearchLoop:
    """A loop that searches whenever it starts. Once that has cost more than the alternative would, it gives up."""

    def __init__(self, run: Run, collection: Collection, read: Read, *, is_joined: bool) -> None:
        """`is_joined`: whether the alternative is a hash join, which reads the collection once and not every time."""
        self.run = run
        self.collection = collection
        self.read = read
        self._is_joined = is_joined
        self._cost = _REMOTE_COST if run.scatter is not None and run.scatter.fragment_count > 1 else _LOCAL_COST
        self._searches = self._documents = 0
        self._fetched_max = min(self._cost, _FETCHED_KEYS_MAX)

    def start(self, predicates: Sequence[tuple[str, Predicate]], keys: Any = _NO_KEYS) -> SearchFilter | None:
        """Return the filter of the next search; None if the alternative is cheaper, which for `keys` is a lookup."""
        if not self.collection.id:
            return None
        if keys is not _NO_KEYS:
            is_long = keys.__class__ is list and len(keys) > self._fetched_max
            self._fetched_max = self._cost
            return SearchFilter(predicates, uuids_of(keys)) if is_long else None
        if self._searches:
            run, collection = self.run, self.collection
            count = run.shared((SearchLoop, collection.id), partial(run.estimated_count, collection))
            alternative = count if self._is_joined else count * (1 + self._searches)
            if self._searches * self._cost + self._documents > alternative:
                return None
        self._searches += 1
        return SearchFilter(predicates)

    def rows(self, batches: Iterator[Iterable[Pair]], demand: Demand | None = None) -> Iterator[Any]:
        """Decode the entities of a search. With a demand, they come best first, and only until it is met."""
        if demand is None:
            pages = count_lookups(self.run, paged(chain.from_iterable(batches)))
        else:
            pages = read_until(self.run, self.collection, lambda: demand.rows <= 0, batches)
        return chain.from_iterable(map(self._decode, pages))

    def _decode(self, page: Sequence[Pair]) -> Iterable[Any]:
        self._documents += len(page)
        return self.read(page)


def search_column(*paths: Sequence[tuple[str | int, bool]]) -> str:
    """Return the name of some paths, given each of their keys and whether that is a bind parameter."""
    return tuple_name(*[path_name([path_step(key) if is_bound else key for key, is_bound in keys]) for keys in paths])
