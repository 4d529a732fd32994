"""Questions that the node answers itself, which takes less than to hand them to a worker: a few documents by key.

    first time      a worker runs it, and says that it is brief
    from then on    it runs here; what it reads is there at once, or is fetched, and it runs again

Whatever is out of the ordinary (an error, much to read, many rows) is left to a worker, which begins anew.
"""

from __future__ import annotations

from collections import OrderedDict
from collections.abc import Awaitable, Callable, Iterator, Sequence
from random import Random
from typing import Any, Final, NoReturn

import msgspec

from themis_server.clock import Clock
from themis_server.coordinator.inline_stats import said_of_lookups
from themis_server.coordinator.inline_vectors import InlineVectorSearch
from themis_server.coordinator.lookups import DOCUMENT_BYTES_MAX, DOCUMENTS_MAX, Lookups
from themis_server.coordinator.request import QueryRequest
from themis_server.gateway.read_session import NotProven, Reads
from themis_server.gateway.snapshot import LocalView
from themis_server.indexes.secondary.entries import Span
from themis_server.indexes.secondary.lookup import Pairs
from themis_server.query.engine import Statement, execute_query
from themis_server.query.errors import QueryError
from themis_server.query.planning import PLANS_KEPT
from themis_server.query.store import (
    Collection,
    Columns,
    FragmentRows,
    Graph,
    SeriesPoints,
    SeriesQuery,
    TermStatistics,
    TermWeight,
    TextQuery,
    VectorQuery,
)
from themis_server.query.values.relevance import Formula
from themis_server.worker.api_models import query_extra
from themis_server.worker.batches import encode_row
from themis_server.worker.messages import Rows

_TEXT_MAX: Final = 1024
_PARAMS_BYTES_MAX: Final = 32 << 10
_ROW_BYTES_MAX: Final = 256 << 10
_SPARED: Final = 16
"""A text that was too much is tried again after so many times: by an index there may be many documents, or few."""
_TURNS_MAX: Final = 4
"""A join of more collections is left to a worker if what it reads is not here."""

Fetched = dict[tuple[int, bytes], bytes | None]
"""Documents that were waited for, by collection and uuid; None if there is none."""

_params: Final = msgspec.json.Decoder(dict[str, Any]).decode
_encode: Final = msgspec.json.Encoder().encode
_no_random: Final = Random(0)
"""No brief query asks for it."""


class _TooMuch(Exception):
    """It is no brief query after all."""


class _NotHere(Exception):
    """Documents have to be waited for."""

    def __init__(self, collection: Collection, uuids: Sequence[bytes]) -> None:
        super().__init__()
        self.collection = collection
        self.uuids = uuids


_FOR_WORKERS: Final = (QueryError, RecursionError, _TooMuch)


class InlineExecutor:
    """Knows the texts of brief questions, and answers them."""

    def __init__(self, clock: Clock, lookups: Lookups, matrices: InlineVectorSearch) -> None:
        self._clock = clock
        self._known: OrderedDict[str, int] = OrderedDict()
        """Each with how many times more it goes to a worker, because it was too much the last time."""
        self._lookups = lookups
        self._matrices = matrices

    def keep(self, asked: QueryRequest, rows: Rows | None) -> None:
        """Take note of a question that a worker has answered; `rows` are all that it has, None if there were more."""
        if (
            rows is None
            or not rows.can_run_inline
            or len(asked.text) > _TEXT_MAX
            or asked.fragment_shards
            or asked.explain
        ):
            return
        self._known.setdefault(asked.text, 0)
        self._known.move_to_end(asked.text)
        if len(self._known) > PLANS_KEPT:
            self._known.popitem(last=False)

    def answer_now(self, asked: QueryRequest, reads: Reads) -> Rows | None:
        """Return all rows if they are there without waiting; None if a worker has to find them, or `answer`."""
        if not self._knows(asked):
            return None
        try:
            return self._answered(asked, _Documents(asked.namespace, reads, {}, self._matrices))
        except _TooMuch:
            self._known[asked.text] = _SPARED
            return None
        except (_NotHere, NotProven, *_FOR_WORKERS):
            return None

    async def answer(self, asked: QueryRequest, reads: Reads, prove: Callable[[], Awaitable[bool]]) -> Rows | None:
        """Return all rows; None if a worker has to find them.

        Args:
            asked: the question.
            reads: reads for it.
            prove: has what is here proven current, and returns whether all is.

        Raises:
            ThemisServerError: documents cannot be read.
        """
        if not self._knows(asked):
            return None
        fetched: Fetched = {}
        for _ in range(_TURNS_MAX):
            try:
                return self._answered(asked, _Documents(asked.namespace, reads, fetched, self._matrices))
            except _NotHere as missing:
                collection, uuids = missing.collection, missing.uuids
                found = await reads.fetch(collection, b"".join(uuids))
                if len(found) < len(uuids):
                    return None
                fetched.update({(collection.id, uuid): stored for uuid, stored in zip(uuids, found, strict=True)})
            except NotProven:
                if not await prove():
                    return None
            except _TooMuch:
                self._known[asked.text] = _SPARED
                return None
            except _FOR_WORKERS:
                return None
        return None

    def _knows(self, asked: QueryRequest) -> bool:
        spared = self._known.get(asked.text)
        if spared:
            self._known[asked.text] = spared - 1
            return False
        return (
            spared is not None
            and len(asked.params) <= _PARAMS_BYTES_MAX
            and not (asked.explain or asked.profile or asked.fragment_shards)
        )

    def _answered(self, asked: QueryRequest, store: _Documents) -> Rows | None:
        began_s = self._clock.monotonic_s()
        question = Statement(
            asked.text,
            _params(asked.params),
            full_count=asked.full_count,
            fail_on_warning=asked.fail_on_warning,
            max_warning_count=asked.max_warning_count,
            rules=asked.rules,
        )
        found = execute_query(question, store, now_ms=self._clock.unix_ms(), random=_no_random)
        if not found.can_inline:
            return None
        rows: list[bytes] = []
        size = 0
        for row in found.rows:
            rows.append(encode_row(row))
            size += len(rows[-1])
            if size >= _ROW_BYTES_MAX or len(rows) > asked.rows_max:
                return None
        if found.lookup is not None:
            self._lookups.keep(asked, found.lookup, question.params)
        worked_s, stats = self._clock.monotonic_s() - began_s, found.stats
        if found.run.warnings or stats.full_count is not None:
            said = _encode(query_extra(found, worked_s, 0))
        else:
            said = said_of_lookups(stats.documents_looked_up, worked_s)
        return Rows(b",".join(rows), len(rows), False, said, len(rows))


class _Documents:
    """A `query.store.Store` of a few documents; whatever else a query may ask for is too much."""

    fragment_count = 1
    has_all_data = True

    def __init__(self, namespace: str, reads: Reads, fetched: Fetched, matrices: InlineVectorSearch) -> None:
        self.namespace = namespace
        self._reads = reads
        self._fetched = fetched
        self._matrices = matrices
        self._documents_left = DOCUMENTS_MAX
        self._bytes_left = DOCUMENT_BYTES_MAX

    def collection(self, name: str, namespace: str | None = None) -> Collection | None:
        """Find a collection by its name, if this node knows it."""
        found = self._reads.find_cached(namespace or self.namespace, name)
        return _too_much() if found is None else found

    def vector_search(self, collection: Collection, near: VectorQuery) -> Iterator[Pairs]:
        """Read the entities whose vectors are nearest to one."""

        def read(local: LocalView) -> tuple[list[Pairs], bool] | None:
            return self._matrices.nearest(collection.id, near, local, self._documents_left)

        found = self._reads.all_now(collection, read)
        if found is None:
            _too_much()
        pages, are_all = found
        for page in pages:
            self._take([stored for _, stored in page])
            yield page
        if not are_all:
            _too_much()

    def fetch(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Read entities by their uuids."""
        found: Sequence[bytes | None] | None
        if self._fetched and all([(collection.id, uuid) in self._fetched for uuid in uuids]):
            found = [self._fetched[collection.id, uuid] for uuid in uuids]
        else:
            found = self._reads.fetch_now(collection, uuids)
            if found is None:
                raise _NotHere(collection, uuids)
        self._take(found)
        return found

    fetch_as_scanned = fetch

    def _take(self, found: Sequence[bytes | None]) -> None:
        """Take documents into account."""
        self._documents_left -= len(found)
        for stored in found:
            if stored is not None:
                self._bytes_left -= len(stored)
        if self._documents_left < 0 or self._bytes_left < 0:
            _too_much()

    def gather(self) -> Iterator[FragmentRows]:
        """Refuse."""
        _too_much()

    def collections(self) -> Sequence[Collection]:
        """Refuse."""
        _too_much()

    def graph(self, name: str) -> Graph | None:
        """Refuse."""
        _too_much()

    def scan(self, collection: Collection) -> Iterator[Sequence[tuple[bytes, bytes]]]:
        """Refuse."""
        _too_much()

    def scan_values(self, collection: Collection) -> Iterator[Sequence[bytes]]:
        """Refuse."""
        _too_much()

    def columns(self, collection: Collection, names: Sequence[str]) -> Columns | None:
        """Refuse."""
        _too_much()

    def index_scan(
        self, collection: Collection, index: int, spans: Sequence[Span], part_max: float, *, covered: bool = False
    ) -> Iterator[Sequence[tuple[bytes, bytes]]] | None:
        """Read the entities that an index leads to."""
        found = self._reads.found_now(collection, index, spans, self._documents_left)
        if found is None:
            _too_much()
        self._take([stored for _, stored in found])
        return iter([found])

    def index_lookup(
        self, collection: Collection, index: int, entry: Span
    ) -> Iterator[Sequence[tuple[bytes, bytes]]] | None:
        """Refuse."""
        _too_much()

    def ordered_index_scan(
        self, collection: Collection, index: int, span: Span, *, descends: bool, fixed_bytes: int
    ) -> Iterator[Sequence[tuple[bytes, bytes]] | None] | None:
        """Refuse."""
        _too_much()

    def points(self, collection: Collection, wanted: SeriesQuery) -> Sequence[SeriesPoints]:
        """Refuse."""
        _too_much()

    def term_statistics(self, collection: Collection, attribute: str, analyzer: str) -> TermStatistics | None:
        """Refuse."""
        _too_much()

    def fulltext_search(
        self, collection: Collection, wanted: TextQuery, formula: Formula | None, worths: Sequence[TermWeight]
    ) -> Iterator[Sequence[tuple[bytes, bytes]]] | None:
        """Refuse."""
        _too_much()

    def count(self, collection: Collection) -> int:
        """Refuse."""
        _too_much()


def _too_much() -> NoReturn:
    raise _TooMuch
