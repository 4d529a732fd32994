"""A node's part in a search over all nodes: a task, which runs in place of a fragment, and inline if it is short."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from itertools import chain
from typing import Any, Final, NamedTuple, cast

import msgspec

from themis_server._generated.urn import uuid_from_bytes
from themis_server.indexes.fulltext.terms import AnalyzedText, Term
from themis_server.indexes.paths import ENTITY_NAME, PathReader
from themis_server.indexes.secondary.entries import Span
from themis_server.query.buffers.rows import order_rows
from themis_server.query.distributed.selection import compile_predicate
from themis_server.query.planner.data_access import AccessPattern
from themis_server.query.planner.steps import Block
from themis_server.query.planner.write_analysis import summarize_writes
from themis_server.query.planning import Plan
from themis_server.query.policies.compiled import read_filter
from themis_server.query.run import Run
from themis_server.query.scatter.probes import ProbingStore
from themis_server.query.scatter.search_predicates import SentPredicate
from themis_server.query.scatter.text_queries import SentWeights, decode_query, decode_weights
from themis_server.query.store import (
    AnyOf,
    Collection,
    Grouping,
    SearchFilter,
    SortKey,
    Store,
    TermMatch,
    TextOrder,
    TextSearch,
    VectorQuery,
)
from themis_server.query.values.nearness import nearness_of
from themis_server.query.values.relevance import RelevanceFormula
from themis_server.storage import exact_json
from themis_server.storage.pages import Pair, paged

TASK_TEXT: Final = "<search>"
"""The text of a fragment whose parameters are a `Task`."""
BY_SCORE: Final = (SortKey(None, descending=True),)
_DOCUMENT_BYTES_MAX: Final = 128 << 10
"""A node sends only the uuids of further hits, so that its reply is short enough to be made inline."""


class Task(msgspec.Struct, frozen=True, omit_defaults=True):
    """Asks for the statistics of `terms`; or for the hits of `text` or `vector`, and the counts of `text`."""

    collection: Collection
    terms: Sequence[TermMatch] = ()
    text: Any = None
    vector: tuple[str, Sequence[float], str, float] | None = None
    wanted: int | None = None
    """How many of the first hits; None: all, in any order."""
    keys: Sequence[SortKey] = ()
    is_complete: bool = False
    formula: RelevanceFormula | None = None
    weights: Sequence[SentWeights] = ()
    group: str = ""
    has_index: bool = False
    groupings: Sequence[Grouping] = ()
    predicates: Sequence[SentPredicate] = ()
    uuids: Sequence[bytes] | None = None
    ranges: Sequence[tuple[int, Sequence[Span]]] | None = None
    words: Any = None
    has_all_filters: bool = False


class Hit(NamedTuple):
    """A document that a node has found."""

    shard: int
    uuid: bytes
    score: float
    values: Sequence[Any]
    """That of each sort key."""
    stored: bytes


class Reply(msgspec.Struct, frozen=True, omit_defaults=True):
    """A row of a task. Each has only some of these."""

    statistics: Sequence[int] = ()
    """For each field: documents, tokens, and the document frequency of each term."""
    counts: Sequence[Sequence[Sequence[Sequence[Any]]]] = ()
    """For each grouping, the columns of each batch."""
    lacks_counts: bool = False
    hits: Sequence[Hit] = ()
    has_more: bool = False
    """Whether the node has further hits, none of which sorts before these."""
    lacks_hits: bool = False


def in_order(keys: Sequence[SortKey], hits: Iterable[Hit]) -> list[Hit]:
    """Sort hits as the query does, which leaves ties in scan order."""
    rows = [(*hit.values, hit) for hit in sorted(hits, key=lambda hit: hit[:2])]
    order_rows(rows, tuple([key.descending for key in keys]))
    return [row[-1] for row in rows]


def run_task(run: Run, params: Mapping[str, Any]) -> Iterator[Reply]:
    """Yield the rows of a task for the shards of one node. Its collection has the caller's restriction."""
    task, store = msgspec.convert(exact_json.rounded(params), Task), run.unrestricted
    if task.terms:
        # An empty query opens one index of all the fields, which spares building one for each.
        nothing = AnyOf([TermMatch(*one[:2], (), 1) for one in task.terms])
        store.fulltext_search(task.collection, TextSearch(nothing, wants_hits=False))
        yield Reply(statistics=[count for one in task.terms for count in _local_counts(store, task.collection, one)])
        return
    predicates = [(one.path, compile_predicate(one, store.namespace)) for one in task.predicates]
    words = None if task.words is None else decode_query(task.words)
    where = SearchFilter(predicates, task.uuids, task.ranges, words, task.wanted or 0, task.has_all_filters)
    if task.vector is not None:
        attribute, target, metric, recall = task.vector
        near = VectorQuery(attribute, target, metric, where.limit, recall, predicates, task.uuids, task.ranges, words)
        nearness = nearness_of(attribute, target, metric)
        rows = read_filter(task.collection.restriction)

        def similarity(uuid: bytes, stored: bytes) -> float:
            return nearness(
                stored if rows is None else rows.visible(uuid, stored) or stored
            )  # the vector may be hidden

        yield from _hits(run, task, where, store.vector_search(task.collection, near), similarity)
        return
    weights = list(map(decode_weights, task.weights))
    order = TextOrder(task.keys, task.is_complete, task.formula, weights, task.group, task.has_index)
    search = TextSearch(decode_query(task.text), where, order if task.keys else None, task.groupings, task.wanted != 0)
    batches, scores, counts = store.fulltext_search(task.collection, search)
    if task.groupings:
        yield Reply(counts=[[one.columns for one in some] for some in counts or ()], lacks_counts=counts is None)
    if search.wants_hits:
        yield from _hits(run, task, where, batches, lambda uuid, _: scores.get(uuid, 0.0))


def _local_counts(store: Store, collection: Collection, wanted: TermMatch) -> list[int]:
    """Return the documents and tokens of a field on one node, and the document frequency of each term."""
    if (found := store.term_statistics(collection, wanted.attribute, wanted.analyzer)) is not None:
        return [found.document_count, found.token_count, *map(found.document_frequency, wanted.terms)]
    documents, tokens, having, read = 0, 0, Counter[Term](), PathReader([wanted.attribute]).row
    pages = store.scan(collection)
    if (rows := read_filter(collection.restriction)) is not None:
        pages = map(rows.visible_pairs, pages)
    for _, stored in chain.from_iterable(pages):
        text = AnalyzedText(read(stored), wanted.analyzer)
        documents, tokens = documents + bool(text.terms), tokens + len(text.terms)
        having.update(filter(text.frequency, wanted.terms))
    return [documents, tokens, *[having[term] for term in wanted.terms]]


def _hits(
    run: Run,
    task: Task,
    where: SearchFilter,
    batches: Iterator[Iterable[Pair]] | None,
    score_of: Callable[[bytes, bytes], float],
) -> Iterator[Reply]:
    if batches is None:
        yield Reply(lacks_hits=True)
        return
    found, room = list[Hit](), _DOCUMENT_BYTES_MAX
    read = PathReader(paths).row if (paths := [key.path for key in task.keys if key.path]) else lambda _: []

    def hit_of(shard: int, uuid: bytes, stored: bytes) -> Hit:
        score, at_paths = score_of(uuid, stored), dict(zip(paths, read(stored), strict=True))
        if not at_paths.get(ENTITY_NAME, True):
            at_paths[ENTITY_NAME] = uuid_from_bytes(uuid)
        return Hit(shard, uuid, score, [at_paths[key.path] if key.path else score for key in task.keys], stored)

    def within_room(hits: Iterable[Hit]) -> Iterator[Hit]:
        nonlocal room
        for hit in hits:
            room -= len(hit.stored)
            yield hit if room > 0 else hit._replace(stored=b"")

    for batch in batches:
        for page in paged(_passing(run, batch, where)):
            shards = cast(ProbingStore, run.unrestricted).owners(task.collection, [uuid for uuid, _ in page])
            hits = [hit_of(shard, *pair) for shard, pair in zip(shards, page, strict=True)]
            if task.wanted is None:
                yield Reply(hits=list(within_room(hits)))
            else:
                found += within_room(in_order(task.keys, hits))
        if task.wanted is not None and len(found) >= task.wanted:
            yield Reply(hits=found, has_more=True)
            return
    yield Reply(hits=found)


def _passing(run: Run, pairs: Iterable[Pair], where: SearchFilter) -> Iterator[Pair]:
    """Drop the documents that fail a predicate, which a row mask may let through."""
    names = where.names
    reader = PathReader(names)
    for pair in pairs:
        values = dict(zip(names, reader.row(pair[1]), strict=True)) if names else {}
        if all(test(values[name]) for name, test in where.predicates):
            yield pair
        else:
            run.stats.documents_looked_up += 1


_NO_STEPS: Final = Block(steps=())
TASK_PLAN: Final = Plan(
    _NO_STEPS,
    rules=[],
    reads_used_attributes=True,
    collections={},
    graphs={},
    read=[],
    writes=summarize_writes(_NO_STEPS),
    program=run_task,
    warnings=[],
    depends_on=None,
    can_inline=True,
    vector_searches=(),
    pattern=AccessPattern.SET,
    reads_several=True,
    is_simple=False,
    alternatives=None,
    default_block=None,
)
"""What stands for the plan of a task."""
