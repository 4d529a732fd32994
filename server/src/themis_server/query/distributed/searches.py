"""Full-text and vector search over all nodes, for plans that cannot be split: ranking by relevance, and writes.

Each round runs one of the `search_tasks` on nodes that together have all shards. Like a fragment, that runs only
on this release. Relevance uses the term statistics of the whole collection, which are gathered first.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import partial
from itertools import islice
from typing import Final

from msgspec.structs import replace

from themis_server.indexes.fulltext.inverted_index import Field
from themis_server.query.distributed.search_tasks import BY_SCORE, Hit, Reply, Task, in_order
from themis_server.query.fulltext.clauses import weights_by_field, with_totals
from themis_server.query.run import Stats
from themis_server.query.scatter.probes import ProbingStore
from themis_server.query.scatter.search_predicates import sent
from themis_server.query.scatter.text_queries import ClusterStatistics, encode_query, encode_weights
from themis_server.query.store import (
    Collection,
    ColumnBatch,
    SearchFilter,
    TermMatch,
    TextMatches,
    TextSearch,
    TextWeight,
    VectorQuery,
)
from themis_server.query.values.order import equal
from themis_server.storage import exact_json
from themis_server.storage.pages import Pair, bytes_of, page_capacity
from themis_server.storage.placement import slot_of

_FIRST_HITS: Final = 10
_GROWTH: Final = 8
_FETCHED_MAX: Final = 1000
_UUIDS_MAX: Final = 20_000
"""More keys would make a task too large."""
_TOLERANCE: Final = 1e-9
"""The relative error of a similarity."""

_decode_rows: Final = exact_json.decoder(list[Reply])


class ClusterSearch:
    """The search methods of a `Store`, on the coordinator."""

    def __init__(self, store: ProbingStore) -> None:
        self._store = store
        self.stats = Stats()
        """Counts the documents that other nodes read and reject."""
        self._statistics: dict[tuple[int, str, str], ClusterStatistics] = {}

    def _run(self, task: Task) -> list[Reply]:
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
        rows = self._run(Task(collection, terms=wanted))
        return list(map(sum, zip(*[row.statistics for row in rows], strict=True)))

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

    def fulltext_search(self, collection: Collection, search: TextSearch) -> TextMatches:
        """Implement `Store.fulltext_search`."""
        if (task := _filtered(collection, search.where)) is None:
            return TextMatches()
        groupings = search.groupings if len(task.predicates) == len(search.where.predicates) else ()
        if not (groupings or search.wants_hits):
            return TextMatches()
        task = replace(task, text=encode_query(search.query), groupings=groupings)
        if not search.wants_hits:
            task = replace(task, wanted=0)
        elif search.order is not None:
            keys, is_complete, formula, clauses, group, has_index = search.order
            self._load_statistics(collection, [weight for clause in clauses for weight in clause])
            weights = [encode_weights(with_totals(one, partial(self._statistics_of, collection))) for one in clauses]
            task = replace(
                task, keys=keys, is_complete=is_complete, formula=formula, weights=weights, has_index=has_index
            )
            task = replace(task, wanted=max(search.where.limit, 1), group=group if task.has_all_filters else "")
        rows, scores, counts = self._run(task), dict[bytes, float](), None
        if groupings and not any(row.lacks_counts for row in rows):
            by_grouping = zip(*[row.counts for row in rows if row.counts], strict=True)
            counts = [[ColumnBatch(sum(one[-1]), one) for node in nodes for one in node] for nodes in by_grouping]
        has_hits = search.wants_hits and not any(row.lacks_hits for row in rows)
        return TextMatches(
            self._batches(replace(task, groupings=()), rows, scores) if has_hits else None, scores, counts
        )

    def vector_search(self, collection: Collection, query: VectorQuery) -> Iterator[Iterable[Pair]] | None:
        """Implement `Store.vector_search`."""
        if (task := _filtered(collection, query.where)) is None:
            return None
        vector = query.attribute, query.target, query.metric, query.recall
        rows = self._run(task := replace(task, vector=vector, keys=BY_SCORE, wanted=max(query.limit, 1)))
        return None if any(row.lacks_hits for row in rows) else self._batches(task, rows, {})

    def _batches(self, task: Task, rows: list[Reply], scores: dict[bytes, float]) -> Iterator[Iterable[Pair]]:
        """Yield the hits that no node can beat; if the caller wants more, ask for more from the start."""
        seen: set[bytes] = set()
        while not any(row.lacks_hits for row in rows):
            hits = in_order(task.keys, [hit for row in rows for hit in row.hits])
            lasts = {in_order(task.keys, row.hits)[-1].uuid for row in rows if row.has_more}
            certain = next((at + 1 for at, hit in enumerate(hits) if hit.uuid in lasts), len(hits))
            for count in (min(certain, task.wanted or certain), certain):
                batch = [hit for hit in hits[: _with_ties(task, hits, count)] if hit.uuid not in seen]
                seen.update([hit.uuid for hit in batch])
                # A document that has to be fetched may have changed since it matched.
                scores.update({hit.uuid: hit.score for hit in batch if hit.stored and task.keys})
                if batch:
                    yield self._documents(task.collection, sorted(batch, key=lambda hit: hit[:2]))
            if not lasts or task.wanted is None:
                return
            rows = self._run(task := replace(task, wanted=_GROWTH * task.wanted))
        yield (pair for page in self._store.scan(task.collection) for pair in page if pair[0] not in seen)

    def _documents(self, collection: Collection, hits: list[Hit]) -> Iterator[Pair]:
        start, size = 0, _FIRST_HITS
        while some := hits[start : start + size]:
            missing = [hit.uuid for hit in some if not hit.stored]
            fetched = iter(self._store.fetch(collection, missing) if missing else ())
            page = [(hit.uuid, stored) for hit in some if (stored := hit.stored or next(fetched))]
            start, size = start + size, min(page_capacity(len(page), bytes_of(page)), _FETCHED_MAX)
            yield from page


def _filtered(collection: Collection, where: SearchFilter) -> Task | None:
    """Return a task with as much of a filter as can travel; None if there can be none."""
    if slot_of(collection.id) is not None or len(where.uuids or ()) > _UUIDS_MAX:
        return None
    predicates = list(sent(where.predicates))
    return Task(
        collection,
        predicates=predicates,
        uuids=where.uuids,
        ranges=where.ranges,
        words=None if where.words is None else encode_query(where.words),
        has_all_filters=where.has_all_filters and len(predicates) == len(where.predicates),
    )


def _with_ties(task: Task, hits: Sequence[Hit], count: int) -> int:
    """Return how many hits a batch needs to have the first `count`, if the query may order a tie differently."""
    if task.is_complete or not count:
        return count
    last = hits[count - 1]

    def is_tied(hit: Hit) -> bool:
        if task.vector is not None:
            return hit.score >= last.score - abs(last.score) * _TOLERANCE
        return equal(hit.values, last.values)

    return next((at for at in range(count, len(hits)) if not is_tied(hits[at])), len(hits))
