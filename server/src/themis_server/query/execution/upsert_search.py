"""Runs the search of an UPSERT for batches of rows, through the access path that the optimizer has chosen."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from itertools import chain, islice
from typing import Any, Final

import msgspec

from themis_server.indexes.secondary.entries import Index
from themis_server.indexes.secondary.range_reads import IndexSpan
from themis_server.indexes.secondary.routes import IndexRoute
from themis_server.query.comparisons.intervals import Lookup
from themis_server.query.documents.scan import as_stored
from themis_server.query.execution.index_scan import IndexScanner, spans_by_index
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.storage.pages import Pair

_EAGER_MAX: Final = 256
"""A shorter range is read to its end, or a transaction would have to read it again to validate it."""

Lookups = Callable[..., Sequence[Sequence[Lookup]]]
"""Takes a `Run` and the values of an example, and returns the argument of `IndexScanner.scan`."""


class IndexSearch:
    """Finds the candidates for examples in the planned index, or in one of its alternatives."""

    def __init__(
        self, run: Run, collection: Collection, index: Index, route: IndexRoute | None, lookups: Lookups
    ) -> None:
        self._scanner = IndexScanner(run, collection, as_stored, index, route, is_joined=not run.store.has_all_data)
        self._lookups = lookups
        self._is_unique = route is not None and route.is_unique

    def candidates(self, values: Sequence[Any]) -> Iterator[Pair] | None:
        """Return the candidates for an example; None if no index is usable and selective."""
        pairs = self._scanner.scan(self._lookups(self._scanner.run, *values))
        return pairs and chain(list(islice(pairs, _EAGER_MAX)), pairs)

    def spans_to_validate(self, values: Sequence[Any]) -> tuple[IndexSpan, ...]:
        """Return the spans in which each match has an entry; none if no index is usable, or one refuses a second."""
        unions = self._lookups(self._scanner.run, *values)
        if self._is_unique and all([some and None not in some for _, equal, _, _ in unions[0] for some in equal]):
            return ()
        for union in (unions[self._scanner.last_choice], *unions):
            if ranges := spans_by_index(union):
                return tuple([(index, *span) for index, spans in ranges.items() for span in spans])
        return ()


class UpsertSearch(msgspec.Struct, frozen=True):
    """The compiled search of an UPSERT. Its functions take the values of an input row."""

    matches: Callable[..., Iterator[Any]]
    """Runs the subplan; for an example, as a full scan."""
    keys: Callable[..., Any] | None = None
    """For an example that is looked up by key. It first takes a `Run`, and returns a `Scan.key` or `ALL_KEYS`."""
    index: Callable[[Run], IndexSearch] | None = None
    """For an example that is looked up in an index."""
