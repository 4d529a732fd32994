"""What text and vector searches share at run time: whether a search pays off, its filter, and when it stops."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import partial
from itertools import chain
from typing import Any, Final

from themis_server.indexes.paths import path_name, path_step, tuple_name
from themis_server.query.comparisons.intervals import Lookup
from themis_server.query.documents.scan import Read, known_keys, uuid_of
from themis_server.query.execution.index_scan import count_lookups, read_until, spans_by_index
from themis_server.query.execution.ordered_scan import Demand
from themis_server.query.run import Run
from themis_server.query.store import Collection, Predicate, SearchFilter, TextQuery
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

    @property
    def is_validated(self) -> bool:
        """Whether the query's reads may be checked for conflicts, of which an index range has fewer than a search."""
        return self.run.is_writing or self.run.recorder is not None

    def start(
        self,
        predicates: Sequence[tuple[str, Predicate]],
        keys: Any = _NO_KEYS,
        lookups: Sequence[Sequence[Lookup]] = (),
        words: TextQuery | None = None,
        *,
        has_all_filters: bool = False,
    ) -> SearchFilter | None:
        """Return the filter of the next search; None if the alternative is cheaper, which for `keys` is a lookup.

        Each of `lookups` is a union that finds all the documents which can pass.
        """
        if not self.collection.id:
            return None
        if keys is not _NO_KEYS:
            is_long = keys.__class__ is list and len(keys) > self._fetched_max
            self._fetched_max = self._cost
            return SearchFilter(predicates, self._uuids_of(keys), words=words) if is_long else None
        if self._searches:
            run, collection = self.run, self.collection
            count = run.shared((SearchLoop, collection.id), partial(run.estimated_count, collection))
            alternative = count if self._is_joined else count * (1 + self._searches)
            if self._searches * self._cost + self._documents > alternative:
                return None
        self._searches += 1
        ranges = next((list(spans.items()) for spans in map(spans_by_index, lookups) if spans), None)
        return SearchFilter(predicates, None, ranges, words, has_all_filters=has_all_filters)

    def _uuids_of(self, keys: list[Any]) -> list[bytes]:
        known = known_keys(self.run)
        found = [(key.__class__ is str and known.get(key)) or uuid_of(key) for key in keys]
        return list(dict.fromkeys(filter(None, found)))

    def rows(
        self,
        batches: Iterator[Iterable[Pair]],
        demand: Demand | None = None,
        scores: Mapping[bytes, float] | None = None,
    ) -> Iterator[Any]:
        """Decode the entities of a search. With a demand, they come best first, and only until it is met.

        With `scores`, each row ends with its own, or with None.
        """
        if demand is None:
            pages = count_lookups(self.run, paged(chain.from_iterable(batches)))
        else:
            pages = read_until(self.run, self.collection, lambda: demand.rows <= 0, batches)
        return chain.from_iterable(self._decode(page, scores) for page in pages)

    def _decode(self, page: Sequence[Pair], scores: Mapping[bytes, float] | None) -> Iterable[Any]:
        self._documents += len(page)
        if scores is None:
            return self.read(page)
        return [(*row, scores.get(uuid)) for row, (uuid, _) in zip(self.read(page), page, strict=True)]


def search_column(*paths: Sequence[tuple[str | int, bool]]) -> str:
    """Return the name of some paths, given each of their keys and whether that is a bind parameter."""
    return tuple_name(*[path_name([path_step(key) if is_bound else key for key, is_bound in keys]) for keys in paths])
