"""Traversals, memberships, unions and pages read in proportion to their results, which stay the same."""

from __future__ import annotations

from random import Random

import pytest
from msgspec.structs import replace

from server.tests.unit.query import pushdown_queries as generator
from server.tests.unit.query.helpers import NOW_MS, run_by_type, run_query
from server.tests.unit.query.memory_statistics import MemoryStatistics
from server.tests.unit.query.sharded_store import ShardedStore
from themis_server.query.cost import memberships
from themis_server.query.engine import Statement, explain
from themis_server.query.errors import Number, QueryError
from themis_server.query.graph import indexed_edges
from themis_server.query.indexing.expressions import inputs_of
from themis_server.query.optimizer import RULE_NAMES
from themis_server.query.store import Graph
from tools.matrices import seeds

pytestmark = pytest.mark.medium

INDEXES = (
    *("follows _to at", "follows _to role", "follows _from _to", "invited _from active", "invited _to"),
    *("users team", "tasks owner", "tasks at", "tasks due"),
)
FOLLOWERS = "FOR v, e IN INBOUND @hub follows"
NEWEST = "SORT e.at DESC LIMIT 10 RETURN v"
TREE = "FOR v, e, p IN 1..4 OUTBOUND @hub invited"
OWNERS = "(FOR t IN tasks FILTER t.open RETURN t.owner)"
TIMES, TEAMS = "(FOR t IN tasks RETURN {n: t.at})", "(FOR u IN users RETURN {n: u.team})"


def _params(text):
    return {name: value for name, value in generator.PARAMS.items() if f"@{name}" in text}


def _run(text, store, **options):
    return run_query(text, store, _params(text), **options)


def _outcome(text, store, **options):
    try:
        found = _run(text, store, **options)
    except QueryError as error:
        return error.number, set()
    return found.rows, set(found.warnings)


@pytest.mark.parametrize("some", [seeds(1), pytest.param(seeds(12)[1:], marks=pytest.mark.slow)])
@pytest.mark.parametrize("generate", [generator.traversal, generator.membership, generator.union, generator.page])
def test_rows_and_their_order_are_those_of_the_plan_without_pushdown(generate, some, monkeypatch):
    monkeypatch.setattr(memberships, "_DOCUMENTS_MIN", 8)
    monkeypatch.setattr(memberships, "PROBE_COST", 0)
    for seed in some:
        store = generator.network(random := Random(seed))
        for _ in range(30 if generate is generator.traversal else 10):
            text, rules = generate(random), random.choice([[], [], [f"-{random.choice(sorted(RULE_NAMES))}"]])
            monkeypatch.setattr(indexed_edges, "_EDGE_BUDGET_MIN", random.choice([8, 1000]))
            # A key lookup has its own order, which statistics must not change.
            plain = [*rules, "-choose-by-cost"] if generate is generator.membership else ["-all"]
            expected, warnings = _outcome(text, store, rules=plain)
            options = {
                "rules": rules,
                "scatters": isinstance(store, ShardedStore) and random.random() < 0.4,
                "profile": random.random() < 0.15,
            }

            found, warned = _outcome(text, store, **options)

            assert found == expected, (seed, text, options)
            assert warned <= warnings, (seed, text, options)
            assert Number.WARNING_RAISED not in warnings - warned, (seed, text, options)


@pytest.mark.parametrize("profile", [False, True])
def test_a_semi_join_finds_computed_keys(store, profile):
    text = "FOR n IN [1, 15, 600] RETURN CONCAT('k', n) IN (FOR t IN tasks RETURN t._key)"

    assert "key lookup" in _explain(text, store).text
    assert _run(text, store, profile=profile).rows == [True, True, False]


def test_a_skip_scan_counts_equal_arrays():
    store, text = ShardedStore(), "FOR t IN tasks COLLECT at = t.at WITH COUNT INTO n RETURN [at, n]"
    store.create("tasks", [{"_key": f"t{n}", "at": 7 if n >= 20 else [1]} for n in range(150)])
    store.index("tasks", "at")

    assert "index-only counts" in _explain(text, store.build()).text
    assert _run(text, store).rows == _run(text, store, scatters=True).rows == [[7, 130], [[1], 20]]


def _store(*indexes):
    store, others = ShardedStore(), range(1, 600)
    store.statistics = MemoryStatistics(store)
    store.create("users", [{"_key": f"u{n}", "team": n // 5, "first": n % 8 < 2} for n in range(600)])
    tasks = [{"owner": f"u{n}", "at": n, "due": n if n % 2 else None, "open": n % 5 > 0} for n in others]
    follows = [{"_from": f"users/u{n}", "_to": "users/u0", "at": n, "role": "b" if n % 200 else "a"} for n in others]
    invited = [
        {"_from": f"users/u{(n - 1) // 8}", "_to": f"users/u{n}", "active": n % 8 == 1, "n": n % 8} for n in others
    ]
    for name, documents in (("tasks", tasks), ("follows", follows), ("invited", invited)):
        keyed = [{"_key": f"k{n}", **one} for n, one in enumerate(documents)]
        store.create(name, keyed, "document" if name == "tasks" else "graph")
    store.graphs["social"] = Graph("social", ("follows", "invited"), ("users",))
    for index in indexes:
        store.index(*index.split())
    return store.build()


@pytest.fixture(scope="module")
def store():
    return _store(*INDEXES)


def _explain(text, store):
    return explain(Statement(text, _params(text)), store, now_ms=NOW_MS, random=Random(0))


@pytest.mark.parametrize(
    ("text", "rows", "read_max"),
    [
        (f"{FOLLOWERS} {NEWEST}", 10, 20),
        (f"{FOLLOWERS} FILTER e.at < 300 - @two {NEWEST}", 10, 20),
        (f"{FOLLOWERS} FILTER v.team != 119 {NEWEST}", 10, 60),
        (f"{FOLLOWERS} LET at = e[@field] SORT at LIMIT @two RETURN v", 2, 4),
        (f"FOR v, e IN 0..@one ANY @hub GRAPH 'social' {NEWEST}", 10, 37),
        (f"FOR u IN users FILTER u.team == 0 RETURN (FOR v, e IN INBOUND u follows {NEWEST})", 5, 25),
        (f"RETURN MAX({FOLLOWERS} RETURN e.at)", 1, 1),
        ("FOR v IN INBOUND @hub follows LIMIT 3 RETURN v", 3, 6),
        (f"{FOLLOWERS} FILTER e.role == @role RETURN v", 2, 4),
        (f"{FOLLOWERS} FILTER e.role == @role || e.at == 7 RETURN v", 3, 6),
        (f"{FOLLOWERS} FILTER e._from == 'users/u77' RETURN e.role", 1, 1),
        ("FOR v, e IN 2 INBOUND 'users/u1' invited, follows FILTER e.role == @role RETURN v", 2, 5),
        (f"{TREE} FILTER p.edges[*].active ALL == true RETURN v", 4, 8),
        (f"{TREE} FILTER p.edges[? NONE FILTER CURRENT.n != 1] RETURN v", 4, 36),
        (f"{TREE} FILTER p.edges[0].active && p.edges[1].n == 2 RETURN v", 9, 27),
        (f"{TREE} FILTER p.vertices[*].first ALL == true RETURN v", 16, 130),
        (f"FOR u IN users FILTER u.team == 7 && u._key IN {OWNERS} RETURN u", 4, 14),
        (f"LET busy = {OWNERS} FOR u IN users FILTER u._key NOT IN busy && u.team == 7 RETURN u", 1, 10),
        (f"FOR v IN OUTBOUND @hub invited RETURN v._key IN {OWNERS}", 8, 24),
        ("FOR u IN users FILTER u.team == 7 && u._id IN (FOR f IN follows RETURN f._from) RETURN u", 5, 15),
        (
            "FOR u IN users FILTER u.team > 0 && u._key IN (FOR t IN tasks FILTER t.at == 9 RETURN t.owner) RETURN u",
            1,
            2,
        ),
        (f"FOR n IN 1..5000 FILTER CONCAT('u', n % 1000) IN {OWNERS} RETURN n", 2400, 630),
        (f"FOR x IN UNION({TIMES}, {TEAMS}) FILTER x.n == 7 RETURN x", 6, 6),
        (f"LET a = {TIMES} LET b = {TEAMS} FOR x IN UNION_DISTINCT(a, b) FILTER x.n == @two RETURN x", 1, 6),
        ("FOR t IN tasks SORT t.due == null, t.due LIMIT 10 RETURN t", 10, 10),
        ("FOR t IN tasks FOR u IN users FILTER u._key == t.owner SORT t.due == null, t.due LIMIT 10 RETURN u", 10, 40),
        ("FOR t IN tasks SORT t.due != null, t.due DESC LIMIT 10 RETURN t", 10, 10),
        ("FOR t IN tasks SORT t.at WINDOW {following: 2} AGGREGATE s = SUM(t.at) LIMIT 10 RETURN s", 10, 12),
    ],
)
def test_few_documents_are_read(store, text, rows, read_max):
    found = _run(text, store)

    assert len(found.rows) == rows
    assert found.execution.stats.documents_read <= read_max


def test_a_traversal_and_its_read_ahead_both_convert_a_reference(store):
    assert _run(f"{FOLLOWERS} FILTER e._from == 'users/u77' RETURN e.at", store, scatters=True).rows == [77]


def test_a_partial_index_serves_the_traversals_that_imply_it():
    store = _store("follows _to", "follows _to at")
    whole, partial = store.indexes["follows"]
    where = 'role == "a"'
    store.indexes["follows"] = whole, replace(partial, where=where, inputs=inputs_of(partial.fields, where))
    text = "FOR v, e IN INBOUND 'users/u0' follows FILTER e.role == @role SORT e.at LIMIT 1 RETURN e.at"

    rare, common = [run_query(text, store.build(), {"role": role}) for role in "ab"]

    assert (rare.rows, common.rows) == ([200], [1])
    assert rare.execution.stats.documents_read == 1


@pytest.mark.parametrize(
    "text",
    [
        f"{FOLLOWERS} FILTER e.at > '5' RETURN v",
        f"{FOLLOWERS} FILTER e.at > '5' {NEWEST}",
        f"{TREE} FILTER p.edges[*].n ALL > '5' RETURN v",
        f"{FOLLOWERS} FILTER 1 / (e.at - 1) == null RETURN v",
        f"FOR v, e IN INBOUND 7 follows {NEWEST}",
        f"FOR x IN UNION({TIMES}, {TEAMS}) FILTER x.n > '5' RETURN x",
    ],
)
def test_warnings_stay(store, text):
    warnings = [run_by_type(text, store, _params(text), rules=rules).warnings for rules in ([], ["-all"])]
    assert warnings[0] == warnings[1] != []
    assert _outcome(text, store) == _outcome(text, store, rules=["-all"])


def test_a_filter_on_vertices_guards_one_on_edges(store):
    assert _run(f"{FOLLOWERS} FILTER v.team < 0 FILTER e.at > '5' RETURN v", store, fail_on_warning=True).rows == []


@pytest.mark.parametrize(
    ("indexes", "text", "suggested", "note"),
    [
        ([], f"{FOLLOWERS} {NEWEST}", "follows _to at", "ordered index scan using _to_at"),
        (["follows _to"], f"{FOLLOWERS} FILTER e.role == 'b' {NEWEST}", "follows _to role at", "using _to_role_at"),
        (
            ["invited _from"],
            f"{TREE} FILTER p.edges[*].n ALL == 1 RETURN v",
            "invited _from n",
            "at every depth follows only e.n == 1; index range scan using _from_n",
        ),
        (
            ["users team"],
            "FOR u IN users FILTER u.team == 7 && u._key IN (FOR t IN tasks RETURN t.owner) RETURN u",
            "tasks owner",
            "SEMI_JOIN",
        ),
        ([], "FOR t IN tasks SORT t.due == null, t.due LIMIT 10 RETURN t", "tasks due", "ordered index scan"),
    ],
)
def test_the_advisor_suggests_the_index_that_explain_then_shows(indexes, text, suggested, note):
    store = _store(*indexes)
    assert [" ".join([one.collection, *one.fields]) for one in _explain(text, store).suggested_indexes] == [suggested]

    store.index(*suggested.split())
    after = _explain(text, store.build())

    assert note in after.text
    assert not after.suggested_indexes
