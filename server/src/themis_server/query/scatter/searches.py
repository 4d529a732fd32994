"""Full-text and vector search over all nodes, for plans that cannot be split: ranking by relevance, and writes.

Search indexes need workers, so each read is a task that runs in place of a fragment. Relevance uses the term statistics
of the whole collection, which are gathered first.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import partial
from itertools import chain, repeat
from typing import Any, Final, NamedTuple

import msgspec
from msgspec.structs import replace

from themis_server.indexes.fulltext.analyzers import index_terms, strings_in
from themis_server.indexes.paths import PathReader, is_plain
from themis_server.query.run import Stats
from themis_server.query.scatter.probes import ProbingStore
from themis_server.query.scatter.search_predicates import SentPredicate, sent
from themis_server.query.store import (
    AllOf,
    AnyOf,
    Collection,
    ColumnBatch,
    Predicate,
    SearchFilter,
    Store,
    TermMatch,
    TermWeight,
    TextQuery,
    VectorQuery,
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
    terms: TermMatch | None = None
    text: Any = None
    formula: RelevanceFormula | None = None
    weights: Sequence[TermWeight] = ()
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


class _Row(msgspec.Struct, frozen=True, omit_defaults=True):
    has_index: bool = True
    counts: Sequence[int] = ()
    """Documents, tokens, and the document frequency of each term."""
    hits: Sequence[_Hit] = ()
    groups: Sequence[tuple[int, Sequence[Any]]] = ()
    """The values of the task's columns, each with the number of hits that have them."""
    horizon: float | None = None
    """Set if the node stopped early: it has no further hit with this score or a better one."""


_decode_rows: Final = exact_json.decoder(list[_Row])


class ClusterStatistics:
    """The `TermStatistics` of all nodes. Each number is kept once loaded, so that a query scores consistently."""

    def __init__(self, counts_of: Callable[[Sequence[str]], Sequence[int]]) -> None:
        self._counts_of = counts_of
        self._frequencies: dict[str, int] = {}
        self.document_count = self.token_count = 0

    def load(self, terms: Iterable[Any]) -> None:
        """Gather the frequencies of some terms in one round."""
        missing = list({term for term in terms if term.__class__ is str and term not in self._frequencies})
        if missing or not self.document_count:
            documents, tokens, *frequencies = self._counts_of(missing)
            if not self.document_count:
                self.document_count, self.token_count = documents, tokens
            self._frequencies.update(zip(missing, frequencies, strict=True))

    def document_frequency(self, term: str) -> int:
        """Return the number of documents that contain a term."""
        if term not in self._frequencies:
            self.load([term])
        return self._frequencies[term]


class ClusterSearch:
    """The search methods of a `Store`, on the coordinator."""

    def __init__(self, store: ProbingStore, *, has_old_nodes: bool = False) -> None:
        """`has_old_nodes`: whether some may run release 0.6, which neither follows paths nor counts hits."""
        self._store = store
        self.stats = Stats()
        """Counts the documents that other nodes read and reject."""
        self._has_old_nodes = has_old_nodes
        self._statistics: dict[tuple[int, str, str], ClusterStatistics] = {}

    def _run(self, task: _Task) -> list[_Row]:
        rows = []
        for batch in self._store.gather_task(exact_json.encode(task)):
            rows += _decode_rows(batch.rows)
            self.stats.documents_looked_up += batch.documents_looked_up
        return rows

    def _can_search(self, collection: Collection, names: Iterable[str]) -> bool:
        return slot_of(collection.id) is None and (not self._has_old_nodes or all(map(is_plain, names)))

    def term_statistics(self, collection: Collection, attribute: str, analyzer: str) -> ClusterStatistics | None:
        """Return the statistics of an attribute, which the caller must `load`."""
        if not self._can_search(collection, [attribute]):
            return None
        counts_of = partial(self._counts, collection, attribute, analyzer)
        return self._statistics.setdefault((collection.id, attribute, analyzer), ClusterStatistics(counts_of))

    def _counts(self, collection: Collection, attribute: str, analyzer: str, terms: Sequence[str]) -> list[int]:
        rows = self._run(_Task(collection, terms=TermMatch(attribute, analyzer, terms, 0)))
        return list(map(sum, zip(*[row.counts for row in rows], strict=True)))

    def fulltext_search(
        self,
        collection: Collection,
        query: TextQuery,
        formula: RelevanceFormula | None,
        weights: Sequence[TermWeight],
        where: SearchFilter,
    ) -> Iterator[Iterable[Pair]] | None:
        """Implement `Store.fulltext_search`."""
        if not self._can_search(collection, _attributes(query)):
            return None
        weighted = []
        for weight in weights:
            statistics = self.term_statistics(collection, weight.attribute, weight.analyzer)
            if statistics is None:
                return None
            statistics.load([other.term for other in weights if other[:2] == weight[:2]])
            if statistics.document_count:
                frequency = statistics.document_frequency(weight.term)
                weighted.append(weight._replace(totals=(statistics.document_count, statistics.token_count, frequency)))
        wanted = None if formula is None else _FIRST_HITS
        return self._search(
            _Task(collection, text=_plain(query), formula=formula, weights=weighted, wanted=wanted), where
        )

    def fulltext_columns(
        self, collection: Collection, query: TextQuery, names: Sequence[str]
    ) -> Iterator[ColumnBatch] | None:
        """Implement `Store.fulltext_columns`."""
        if self._has_old_nodes or not self._can_search(collection, ()):
            return None
        rows = self._run(_Task(collection, text=_plain(query), columns=names))
        return (_expanded(row.groups, len(names)) for row in rows) if all(row.has_index for row in rows) else None

    def vector_search(self, collection: Collection, query: VectorQuery) -> Iterator[Iterable[Pair]] | None:
        """Implement `Store.vector_search`."""
        if not self._can_search(collection, [query.attribute]):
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


def _plain(query: TextQuery) -> Any:
    return query if isinstance(query, TermMatch) else [isinstance(query, AllOf), list(map(_plain, query.of))]


def _attributes(query: TextQuery) -> list[str]:
    return (
        [query.attribute] if isinstance(query, TermMatch) else [name for one in query.of for name in _attributes(one)]
    )


def _text_query(plain: list[Any]) -> TextQuery:
    if isinstance(plain[0], str):
        return TermMatch(*plain)
    return (AllOf if plain[0] else AnyOf)(list(map(_text_query, plain[1])))


def run_task(
    store: ProbingStore, params: Mapping[str, Any], stats: Stats, compiled: Callable[[SentPredicate], Predicate]
) -> Iterator[Any]:
    """Yield the rows of a task for the shards of one node."""
    task = msgspec.convert(exact_json.rounded(params), _Task)
    if task.terms is not None:
        yield _Row(counts=_local_counts(store, task.collection, task.terms))
        return
    if task.columns is not None:
        columns = store.fulltext_columns(task.collection, _text_query(task.text), task.columns)
        yield from [_Row(has_index=False)] if columns is None else (_Row(groups=_grouped(one)) for one in columns)
        return
    where = SearchFilter([(one.path, compiled(one)) for one in task.predicates], task.uuids)
    if task.vector is not None:
        attribute, target, metric, recall = task.vector
        near = VectorQuery(attribute, target, metric, task.wanted or 1, recall, where.predicates, where.uuids)
        batches, score = store.vector_search(task.collection, near), nearness_of(attribute, target, metric)
    else:
        batches = store.fulltext_search(task.collection, _text_query(task.text), task.formula, task.weights, where)
        score = partial(_relevance, task.formula, task.weights)
    if batches is None:
        yield _Row(has_index=False)
        return
    count, room, horizon = 0, _DOCUMENT_BYTES_MAX, -WORST
    for batch in batches:
        for page in paged(_passing(batch, where, stats)):
            room -= bytes_of(page)
            owned = zip(store.owners(task.collection, [uuid for uuid, _ in page]), page, strict=True)
            hits = [_Hit(shard, uuid, score(stored), stored if room > 0 else b"") for shard, (uuid, stored) in owned]
            count, horizon = count + len(hits), min(horizon, *[hit.score for hit in hits])
            yield _Row(hits=hits)
        if task.wanted is not None and count >= task.wanted:
            yield _Row(horizon=horizon)
            return


def _passing(pairs: Iterable[Pair], where: SearchFilter, stats: Stats) -> Iterator[Pair]:
    """Drop the documents that fail a predicate, which a row mask may let through."""
    reader = PathReader(where.names)
    for pair in pairs:
        values = dict(zip(where.names, reader.row(pair[1]), strict=True)) if where.predicates else {}
        if all(test(values[name]) for name, test in where.predicates):
            yield pair
        else:
            stats.documents_looked_up += 1


def _grouped(batch: ColumnBatch) -> list[tuple[int, Sequence[Any]]]:
    """Count the repeated rows of a batch. A column file gives one object for all occurrences of a value."""
    if not batch.columns:
        return [(batch.scanned, ())]
    identities = list(zip(*[map(id, column) for column in batch.columns], strict=True))
    values = dict(zip(identities, zip(*batch.columns, strict=True), strict=True))
    return [(count, values[identity]) for identity, count in Counter(identities).items()]


def _expanded(groups: Sequence[tuple[int, Sequence[Any]]], width: int) -> ColumnBatch:
    columns = [list(chain.from_iterable([repeat(row[at], count) for count, row in groups])) for at in range(width)]
    return ColumnBatch(sum([count for count, _ in groups]), columns)


def _local_counts(store: Store, collection: Collection, wanted: TermMatch) -> list[int]:
    if (found := store.term_statistics(collection, wanted.attribute, wanted.analyzer)) is not None:
        return [found.document_count, found.token_count, *map(found.document_frequency, wanted.terms)]
    documents, tokens, having = 0, 0, Counter[str]()
    for stored in chain.from_iterable(store.scan_values(collection)):
        terms = _terms(stored, wanted.attribute, wanted.analyzer)
        documents, tokens = documents + bool(terms), tokens + len(terms)
        having.update(set(wanted.terms).intersection(terms))
    return [documents, tokens, *[having[term] for term in wanted.terms]]


def _terms(stored: bytes, attribute: str, analyzer: str) -> list[str]:
    (value,) = PathReader([attribute]).row(stored)
    return [term for text in strings_in(value) for term in index_terms(text, analyzer)]


def _relevance(formula: RelevanceFormula | None, weights: Sequence[TermWeight], stored: bytes) -> float:
    score, fields = 0.0, {field: _terms(stored, *field) for field in {weight[:2] for weight in weights}}
    for attribute, analyzer, term, boost, totals in weights:
        terms = fields[attribute, analyzer]
        if formula is not None and totals is not None and (occurrences := terms.count(term)):
            documents, tokens, frequency = totals
            weight = boost * formula.weight(documents, frequency)
            score += float(formula.score(weight, occurrences, len(terms), tokens / documents))
    return score
