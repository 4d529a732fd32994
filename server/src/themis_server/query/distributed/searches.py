"""Full-text and vector search over all nodes, for plans that cannot be split: ranking by relevance, and writes.

Search indexes need workers, so each read is a task that runs in place of a fragment. Like a fragment, it runs only on
this release. Relevance uses the term statistics of the whole collection, which are gathered first.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import lru_cache, partial
from itertools import islice, takewhile
from typing import Any, Final, NamedTuple

import msgspec
from msgspec.structs import replace

from themis_server.indexes.fulltext.analyzers import tokenize
from themis_server.indexes.fulltext.inverted_index import Field
from themis_server.indexes.paths import PathReader
from themis_server.query.execution.tie_breakers import tie_order
from themis_server.query.fulltext.clauses import DocumentTexts, weights_by_field, with_totals
from themis_server.query.run import Stats
from themis_server.query.scatter.probes import ProbingStore
from themis_server.query.scatter.search_predicates import SentPredicate, sent
from themis_server.query.scatter.text_queries import (
    ClusterStatistics,
    decode_query,
    encode_query,
    local_counts,
)
from themis_server.query.store import (
    AnyOf,
    Collection,
    ColumnBatch,
    MatchBonus,
    Predicate,
    SearchFilter,
    TermMatch,
    TermWeight,
    TextQuery,
    TextWeight,
    TieBreaker,
    VectorQuery,
    term_matches,
)
from themis_server.query.values.nearness import WORST, nearness_of
from themis_server.query.values.relevance import RelevanceFormula
from themis_server.storage import exact_json
from themis_server.storage.pages import Pair, bytes_of, page_capacity, paged
from themis_server.storage.placement import slot_of

TASK_TEXT: Final = "<search>"
"""The text of a fragment whose parameters are a `_Task`."""
_FIRST_HITS: Final = 10
_GROWTH: Final = 8
_DOCUMENT_BYTES_MAX: Final = 256 << 10
"""A node sends only the uuids of further hits."""
_FETCHED_MAX: Final = 1000
_UUIDS_MAX: Final = 20_000
"""More keys would make a task too large."""
_TOLERANCE: Final = 1e-9


class _Task(msgspec.Struct, frozen=True, omit_defaults=True):
    """Asks for the statistics of `terms`, or the `wanted` best hits of `text` or `vector`; all, if that is None."""

    collection: Collection
    terms: Sequence[TermMatch] = ()
    text: Any = None
    formula: RelevanceFormula | None = None
    weights: Sequence[TermWeight] = ()
    tie_breakers: Sequence[TieBreaker] | None = None
    bonuses: Sequence[tuple[Any, float]] = ()
    vector: tuple[str, Sequence[float], str, float] | None = None
    wanted: int | None = None
    uuids: Sequence[bytes] | None = None
    predicates: Sequence[SentPredicate] = ()
    columns: Sequence[str] | None = None
    """If set, only these attributes of the hits of `text` are needed."""


class _Hit(NamedTuple):
    shard: int
    uuid: bytes
    score: float
    stored: bytes
    ties: Sequence[Any]
    """The value of each tie-breaker."""


class _Row(msgspec.Struct, frozen=True, omit_defaults=True):
    has_index: bool = True
    counts: Sequence[int] = ()
    """Documents, tokens, and the document frequency of each term."""
    hits: Sequence[_Hit] = ()
    columns: Sequence[Sequence[Any]] = ()
    """Those of a `ColumnBatch`."""
    horizon: float | None = None
    """Set if the node stopped early: it has no further hit with a better score, nor one with this score."""
    last_tied: _Hit | None = None
    """If set, it may have further hits with that score, which sort after this one."""


_decode_rows: Final = exact_json.decoder(list[_Row])


class ClusterSearch:
    """The search methods of a `Store`, on the coordinator."""

    def __init__(self, store: ProbingStore) -> None:
        self._store = store
        self.stats = Stats()
        """Counts the documents that other nodes read and reject."""
        self._statistics: dict[tuple[int, str, str], ClusterStatistics] = {}

    def _run(self, task: _Task) -> list[_Row]:
        rows = []
        # Term statistics only weigh the hits, so a write between the two need not restart the query.
        for batch in self._store.gather_task(exact_json.encode(task), reads_documents=not task.terms):
            rows += _decode_rows(batch.rows)
            self.stats.documents_looked_up += batch.documents_looked_up
        return rows

    def term_statistics(self, collection: Collection, attribute: str, analyzer: str) -> ClusterStatistics | None:
        """Return the statistics of an attribute, which the caller must `load`."""
        if slot_of(collection.id) is not None:
            return None
        return self._statistics_of(collection, Field(attribute, analyzer))

    def _statistics_of(self, collection: Collection, field: Field) -> ClusterStatistics:
        statistics = ClusterStatistics(lambda terms: self._counts(collection, [TermMatch(*field, terms, 0)]))
        return self._statistics.setdefault((collection.id, *field), statistics)

    def _counts(self, collection: Collection, wanted: Sequence[TermMatch]) -> list[int]:
        rows = self._run(_Task(collection, terms=wanted))
        return list(map(sum, zip(*[row.counts for row in rows], strict=True)))

    def _load_statistics(self, collection: Collection, weights: Sequence[TextWeight]) -> None:
        """Gather those of all fields in one round."""
        wanted = [
            TermMatch(*field, missing, 0)
            for field, group in weights_by_field(weights).items()
            if (missing := self._statistics_of(collection, field).missing([one.term for one in group])) is not None
        ]
        counts = iter(self._counts(collection, wanted) if wanted else ())
        for attribute, analyzer, terms, _ in wanted:
            self._statistics_of(collection, Field(attribute, analyzer)).add(terms, list(islice(counts, 2 + len(terms))))

    def fulltext_search(
        self,
        collection: Collection,
        query: TextQuery,
        formula: RelevanceFormula | None,
        weights: Sequence[TextWeight],
        where: SearchFilter,
    ) -> Iterator[Iterable[Pair]] | None:
        """Implement `Store.fulltext_search`."""
        if slot_of(collection.id) is not None:
            return None
        self._load_statistics(collection, weights)
        weighted = with_totals(weights, partial(self._statistics_of, collection))
        task = _Task(
            collection,
            text=encode_query(query),
            formula=formula,
            weights=[one for one in weighted if isinstance(one, TermWeight)],
            bonuses=[(encode_query(one.query), one.boost) for one in weighted if isinstance(one, MatchBonus)],
            tie_breakers=where.tie_breakers,
            wanted=None if formula is None else max(_FIRST_HITS, where.limit),
        )
        return self._search(task, where)

    def fulltext_columns(
        self, collection: Collection, query: TextQuery, names: Sequence[str]
    ) -> Iterator[ColumnBatch] | None:
        """Implement `Store.fulltext_columns`."""
        if slot_of(collection.id) is not None:
            return None
        rows = self._run(_Task(collection, text=encode_query(query), columns=names))
        batches = (ColumnBatch(sum(row.columns[-1]), row.columns) for row in rows)
        return batches if all(row.has_index for row in rows) else None

    def vector_search(self, collection: Collection, query: VectorQuery) -> Iterator[Iterable[Pair]] | None:
        """Implement `Store.vector_search`."""
        if slot_of(collection.id) is not None:
            return None
        vector = query.attribute, query.target, query.metric, query.recall
        return self._search(_Task(collection, vector=vector, wanted=max(query.limit, 1)), query.where)

    def _search(self, task: _Task, where: SearchFilter) -> Iterator[Iterable[Pair]] | None:
        if len(where.uuids or ()) > _UUIDS_MAX:
            return None
        rows = self._run(task := replace(task, uuids=where.uuids, predicates=list(sent(where.predicates))))
        return self._batches(task, rows) if all(row.has_index for row in rows) else None

    def _batches(self, task: _Task, rows: list[_Row]) -> Iterator[Iterable[Pair]]:
        """Yield the hits that no node can beat; if the caller wants more, ask for more from the start."""
        seen: set[bytes] = set()
        while all(row.has_index for row in rows):
            horizon = max([row.horizon for row in rows if row.horizon is not None], default=None)
            least = WORST if horizon is None else horizon - abs(horizon) * _TOLERANCE
            hits = sorted([hit for row in rows for hit in row.hits if hit.score >= least and hit.uuid not in seen])
            if cuts := [row.last_tied for row in rows if row.last_tied is not None and row.horizon == horizon]:
                hits = _up_to(_in_tie_order(task, cuts)[0], hits, task)
            yield self._documents(task.collection, hits)
            if horizon is None or task.wanted is None:
                return
            seen.update([hit.uuid for hit in hits])
            rows = self._run(task := replace(task, wanted=_GROWTH * task.wanted))
        yield (pair for page in self._store.scan(task.collection) for pair in page if pair[0] not in seen)

    def _documents(self, collection: Collection, hits: list[_Hit]) -> Iterator[Pair]:
        start, size = 0, _FIRST_HITS
        while some := hits[start : start + size]:
            fetched = iter(self._store.fetch(collection, [hit.uuid for hit in some if not hit.stored]))
            page = [(hit.uuid, stored) for hit in some if (stored := hit.stored or next(fetched))]
            start, size = start + size, min(page_capacity(len(page), bytes_of(page)), _FETCHED_MAX)
            yield from page


def run_task(
    store: ProbingStore, params: Mapping[str, Any], stats: Stats, compiled: Callable[[SentPredicate], Predicate]
) -> Iterator[Any]:
    """Yield the rows of a task for the shards of one node."""
    task = msgspec.convert(exact_json.rounded(params), _Task)
    if task.terms:
        # An empty query opens one index of all the fields, which spares building one for each.
        store.fulltext_columns(task.collection, AnyOf([TermMatch(*one[:2], (), 1) for one in task.terms]), ())
        yield _Row(counts=[count for one in task.terms for count in local_counts(store, task.collection, one)])
        return
    if task.columns is not None:
        columns = store.fulltext_columns(task.collection, decode_query(task.text), task.columns)
        yield from [_Row(has_index=False)] if columns is None else (_Row(columns=one.columns) for one in columns)
        return
    where = SearchFilter([(one.path, compiled(one)) for one in task.predicates], task.uuids, task.tie_breakers)
    if task.vector is not None:
        attribute, target, metric, recall = task.vector
        near = VectorQuery(attribute, target, metric, task.wanted or 1, recall, where.predicates, where.uuids)
        batches, score = store.vector_search(task.collection, near), nearness_of(attribute, target, metric)
    else:
        weights: list[TextWeight] = [MatchBonus(decode_query(query), boost) for query, boost in task.bonuses]
        weights += task.weights
        batches = store.fulltext_search(task.collection, decode_query(task.text), task.formula, weights, where)
        score = _scorer(task.formula, weights)
    if batches is None:
        yield _Row(has_index=False)
        return
    found: list[_Hit] = []
    room, read_ties = _DOCUMENT_BYTES_MAX, PathReader(where.tie_paths).row if where.tie_paths else lambda _: ()
    for batch in batches:
        for page in paged(_passing(batch, where, stats)):
            room -= bytes_of(page)
            owned = zip(store.owners(task.collection, [uuid for uuid, _ in page]), page, strict=True)
            hits = [
                _Hit(shard, uuid, score(one), one if room > 0 else b"", read_ties(one)) for shard, (uuid, one) in owned
            ]
            found += [hit._replace(stored=b"") for hit in hits] if task.wanted is not None else ()
            yield _Row(hits=hits)
        if task.wanted is not None and len(found) >= task.wanted:
            horizon = min([hit.score for hit in found])
            last = _in_tie_order(task, [hit for hit in found if hit.score == horizon])[-1]
            yield _Row(horizon=horizon, last_tied=None if task.tie_breakers is None else last)
            return


def _in_tie_order(task: _Task, hits: list[_Hit]) -> list[_Hit]:
    """Sort hits with one score as the query does."""
    hits, breakers = sorted(hits, key=lambda hit: hit[:2]), task.tie_breakers or ()
    columns = [[hit.ties[at] for hit in hits] for at in range(len(breakers))]
    return [hits[at] for at in tie_order(breakers, columns, [hit.uuid for hit in hits])]


def _up_to(last: _Hit, hits: list[_Hit], task: _Task) -> list[_Hit]:
    """Return the hits that do not sort after one."""
    tied = _in_tie_order(task, [*[hit for hit in hits if hit.score == last.score], last])
    before = {hit.uuid for hit in takewhile(lambda hit: hit is not last, tied)}
    return [hit for hit in hits if hit.score > last.score or hit.uuid in before]


def _passing(pairs: Iterable[Pair], where: SearchFilter, stats: Stats) -> Iterator[Pair]:
    """Drop the documents that fail a predicate, which a row mask may let through."""
    reader = PathReader(where.names)
    for pair in pairs:
        values = dict(zip(where.names, reader.row(pair[1]), strict=True)) if where.predicates else {}
        if all(test(values[name]) for name, test in where.predicates):
            yield pair
        else:
            stats.documents_looked_up += 1


def _scorer(formula: RelevanceFormula | None, weights: Sequence[TextWeight]) -> Callable[[bytes], float]:
    if formula is None:
        return lambda _: 0.0
    names = list({one.attribute for one in term_matches(*weights)})
    read, words_of = PathReader(names).row, lru_cache(len(names))(tokenize)

    def score(stored: bytes) -> float:
        values = dict(zip(names, read(stored), strict=True))
        return DocumentTexts(values.__getitem__, words_of).relevance(formula, weights)

    return score
