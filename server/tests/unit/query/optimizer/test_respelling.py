"""However a query is spelled, it returns the rows of the unoptimized plan and reads about as many documents."""

from collections.abc import Iterator
from functools import cache
from random import Random

import pytest
from cachetools import LRUCache

from server.tests.unit.query import respelling
from server.tests.unit.query.helpers import run_by_type, run_for_comparison, run_query
from server.tests.unit.query.memory_statistics import MemoryStatistics
from server.tests.unit.query.memory_store import MemoryStore
from server.tests.unit.query.respelling import AWKWARD, SHAPES, Speller, any_condition, reads_max, spellings
from server.tests.unit.query.sharded_store import ShardedStore
from themis_server.query import planning
from themis_server.query.comparisons import intervals
from themis_server.query.optimizer import normalization, predicates
from themis_server.query.parameterization import parameterize
from themis_server.query.parser.shapes import split_literals

pytestmark = pytest.mark.medium

_INDEXES = (
    ("a",),
    ("b",),
    ("a", "b"),
    ("a", "_key"),
    ("_key",),
    ("c[*]",),
    ("c[*].sku",),
    ("c[*]", "a"),
    ("a", "c[*]"),
)
_ENDINGS = (
    *["RETURN d._key"] * 2,
    "COLLECT WITH COUNT INTO n RETURN n",
    "SORT d.a, d.b, d._key LIMIT 4 RETURN d._key",
    "SORT d.a DESC, d._key DESC LIMIT 1, 3 RETURN d._key",
    "SORT d.b, d._id DESC LIMIT 4 RETURN d._key",
    "COLLECT AGGREGATE m = MIN(d.a) FOR v IN @all RETURN m == v",
    "FOR e IN things FILTER e.b == d.a RETURN CONCAT(d._key, e._key)",
)


@cache
def _store() -> MemoryStore:
    store = MemoryStore()
    store.few, store.statistics = 30, MemoryStatistics(store)
    store.create("things", respelling.things())
    store.create("owners", respelling.OWNERS)
    store.indexes["things"] = tuple(record.index for record in respelling.INDEXES)
    return store


def _parameterized(text, params):
    """Return a query as it runs once its literals have varied."""
    shape, literals = split_literals(text)
    others = [one[0] + "1" + one[1:] if one[0] in "'\"" else "[9]" if one[0] == "[" else "1" + one for one in literals]
    parameterize("".join(map("".join, zip(shape, [*others, ""], strict=True))), params)
    return parameterize(text, params)


def findings(shape: str, count: int) -> Iterator[str]:
    """Describe the spellings of a shape that return other rows, or read too much."""
    queries, store = list(spellings(shape, count)), _store()
    order = list if "SORT" in queries[0][0] else sorted
    expected = order(run_query(queries[0][0], store, queries[0][1], rules=["-all"]).rows)
    assert expected
    for text, params in [*queries, *[_parameterized(*one) for one in queries[::3]]]:
        found = run_query(text, store, params)
        reads = found.execution.stats.documents_scanned + found.execution.stats.documents_looked_up
        if order(found.rows) != expected:
            yield f"wrong rows: {text} {params}"
        elif reads > reads_max(expected):
            yield f"reads {reads}: {text} {params}"


def unsound_queries(seed: int) -> Iterator[str]:
    """Describe the random queries on random data whose rows the optimizer changes."""
    random, store = Random(seed), ShardedStore()
    documents = [
        {"_key": f"k{n}", "a": a, "b": random.choice(AWKWARD), "c": random.choice([a, random.sample(AWKWARD, 5)])}
        for n, a in enumerate(AWKWARD)
    ]
    store.create("things", [*documents, {"_key": "a"}])
    for fields in random.sample(_INDEXES, 4):
        store.index("things", *fields, sparse=random.random() < 0.25)
    store.build()
    for ending in _ENDINGS:
        speller, order = Speller(random), list if "SORT" in ending or "MIN" in ending else sorted
        text, params = speller.query(any_condition(speller), ending.replace("@all", speller.param(list(AWKWARD))))
        found = run_for_comparison(text, store, params, scatters=seed % 2 == 1)
        expected = run_by_type(text, store, params, rules=["-all"])
        if order(found.rows) != order(expected.rows):
            yield f"seed {seed}: {text} {params}"


@pytest.mark.parametrize("count", [2, pytest.param(60, marks=pytest.mark.slow)])
@pytest.mark.parametrize("shape", SHAPES)
def test_all_spellings_return_the_same_rows_and_read_few_documents(shape: str, count: int) -> None:
    assert list(findings(shape, count)) == []


@pytest.mark.parametrize("seeds", [range(8), pytest.param(range(8, 300), marks=pytest.mark.slow)])
def test_no_condition_loses_rows(seeds: range) -> None:
    assert [query for seed in seeds for query in unsound_queries(seed)] == []


@pytest.mark.parametrize(
    ("names", "name", "fault", "shape", "finding"),
    [
        (vars(intervals), "_cast_to", lambda _: [], "numeric prefix", "wrong rows"),
        (predicates.NEGATED, "<", ">", "range", "wrong rows"),
        (vars(normalization), "inline_aliases", lambda steps, *_: steps, "equality", "reads"),
    ],
    ids=["prefixes without casts", "a wrong negation", "no inlining"],
)
def test_a_planted_fault_is_found(monkeypatch, names, name, fault, shape, finding) -> None:
    monkeypatch.setattr(planning, "_plan_cache", LRUCache(1))
    monkeypatch.setitem(names, name, fault)
    assert any(one.startswith(finding) for one in findings(shape, 30))
