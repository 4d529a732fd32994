"""EXPLAIN says why an index is unused and which one is missing, and a profile says what ran instead of the plan."""

from __future__ import annotations

from functools import cache
from random import Random

import pytest

from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.memory_statistics import MemoryStatistics
from server.tests.unit.query.sharded_store import ShardedStore
from themis_server.indexes.secondary.entries import Index, expression_field
from themis_server.indexes.secondary.routes import IndexRoute
from themis_server.query.engine import Statement, explain
from themis_server.query.execution.profiling import Profiler
from themis_server.query.indexing.expressions import inputs_of
from themis_server.query.store import StepProfile

JOIN = "FOR u IN users FILTER u._key == d.by"


@cache
def _documents():
    store = ShardedStore()
    store.create("users", [{"_key": f"u{n}", "name": f"n{n}"} for n in range(200)])
    posts = [
        {
            "a": n % 100,
            "b": n,
            "all": 1,
            "half": n % 2,
            "s": f"S{n}",
            "by": f"u{n % 200}",
            "tags": [n],
            "xs": [{"k": n}],
        }
        for n in range(1200)
    ]
    store.create("posts", [{"_key": f"p{n}", **post} for n, post in enumerate(posts)])
    store.create("links", [{"_key": f"l{n}", "_from": f"users/u{n}", "_to": "users/u0"} for n in range(200)], "graph")
    return store


def add_index(store, collection, labels, *, sparse=False, where=""):
    fields, known = (
        tuple(expression_field(one) if "(" in one else one for one in labels),
        store.indexes.get(collection, ()),
    )
    index = Index(
        len(known) + 1, fields, sparse, "_".join(labels), where=where, inputs=inputs_of(fields, where), is_legacy=False
    )
    store.indexes[collection] = (*known, index)


def store_with(*indexes, **options):
    store = ShardedStore()
    store.stored, store.models, store.statistics = _documents().stored, _documents().models, MemoryStatistics(store)
    for labels in indexes:
        add_index(store, "posts", labels.split(), **options)
    return store.build()


def plan(text, store, **options):
    return explain(Statement(text, **options), store, now_ms=0, random=Random(0))


@pytest.mark.parametrize(
    ("indexes", "options", "clauses", "reason"),
    [
        (["a b"], {}, "FILTER d.b == 1", "has b only behind its leading field"),
        (["a tags[*]"], {}, "FILTER d.a == 1", "needs an equality or range predicate on a and tags[*]"),
        (["s"], {}, "FILTER MD5(d.s) == 's1'", "holds s, but the filter tests a function of it, MD5(d.s)"),
        (["s"], {}, "FILTER d.s LIKE '%1'", "needs a pattern that begins with a fixed prefix"),
        (["tags"], {}, "FILTER 1 IN d.tags", "holds whole arrays, and 1 IN d.tags needs an index on tags[*]"),
        (["a"], {}, "FILTER d.a == 1 || d.b == 2", "serves only part of an OR, and not d.b == 2"),
        (["a"], {}, "FILTER d.a == d.b", "cannot look up d.b"),
        (["a"], {}, "LIMIT 500 FILTER d.a == 1", "cannot serve d.a == 1 after a LIMIT"),
        (["a"], {}, "FILTER d.a == 1 && d._key == 'p1'", "costs more than the key lookup"),
        (["a"], {"sparse": True}, "FILTER d.a < 3", "is sparse, and the filters admit a null or missing a"),
        (["a"], {"sparse": True}, "SORT d.a LIMIT 3", "is sparse"),
        (["a"], {"where": "half == 1"}, "FILTER d.a == 3", "is partial, and the filters do not imply half == 1"),
        (["all"], {}, "FILTER d.`all` == 1", "costs more than a full scan, with about 1,200 matches"),
        (["half", "a"], {}, "FILTER d.half == 1 && d.a == 1", "costs more than a: about 600 matches against 12"),
        (["a b"], {}, "SORT d.a, d.b DESC", "serves mixed sort directions only with a LIMIT"),
        (["a"], {}, "SORT d.b, d.a LIMIT 3", "is ordered by a, but the first sort key is d.b"),
    ],
)
def test_an_unused_index_has_a_reason(indexes, options, clauses, reason):
    text = plan(f"FOR d IN posts {clauses} RETURN d", store_with(*indexes, **options)).text
    assert f"; index {indexes[0].replace(' ', '_')} {reason}" in text


@pytest.mark.medium
def test_estimates_follow_the_values():
    store = store_with("b", "by")
    for bound in (7, 400):
        steps = plan(f"FOR d IN posts FILTER d.b < {bound} && d.half == 0 {JOIN} RETURN u", store, profile=True).steps
        assert [step.rows_estimated for step in steps] == pytest.approx([step.rows for step in steps], rel=0.35)


@pytest.mark.parametrize(
    ("indexes", "text", "step", "changes"),
    [
        (["a"], "FOR d IN posts FILTER d.a == 1", 0, []),
        (["all"], "FOR d IN posts FILTER d.`all` == 1", 0, ["fell back to a full scan"]),
        (["a", "b"], "FOR d IN posts FILTER d.a == 1 SORT d.b LIMIT 5", 0, ["switched to an index range scan using a"]),
        (
            ["b", "a"],
            "FOR n IN [1, 2] FOR d IN posts FILTER d.b > n && d.a < n",
            1,
            ["switched to an index range scan using a (2 times)"],
        ),
        (
            ["b"],
            "FOR n IN 1..70 FOR d IN posts FILTER d.b == n",
            1,
            ["gave up index b after 64 lookups", "fell back to a hash join (6 times)"],
        ),
    ],
)
def test_a_profile_reports_changes_at_their_step(indexes, text, step, changes):
    found = plan(f"{text} RETURN d", store_with(*indexes), profile=True)
    assert [one.runtime_changes for one in found.steps] == [changes * (at == step) for at in range(len(found.steps))]
    assert all(f"; at run time {change}" in found.text for change in changes)


def test_a_profile_reports_a_routed_lookup_that_was_declined():
    store = store_with("b")
    store.routes["posts"] = (IndexRoute(store.indexes["posts"][0], is_unique=True),)
    assert "gave up the routed lookup" in plan("FOR d IN posts FILTER d.b == 1 RETURN d", store, profile=True).text


def test_a_profile_reports_a_node_that_chose_another_index():
    profiler = Profiler({})
    profiler.fragments = {node: [StepProfile(note=f"index range scan using {node} (x); or")] for node in "ab"}
    assert profiler.changes(1, "index range scan using a (x)") == ["chose index range scan using b (x) (on b)"]


@pytest.mark.medium
@pytest.mark.parametrize(
    ("indexes", "clauses", "suggested"),
    [
        ([], "FILTER d.b > 5 && d.a == 1 SORT d.s DESC LIMIT 3", ["posts a s b"]),
        ([], "FILTER d.b > 1190 SORT d.s", ["posts b"]),
        ([], "SORT d.a, d._key LIMIT 3", ["posts a _key"]),
        ([], "FILTER d.tags ANY == 7 && d.s != null", ["posts tags[*]"]),
        ([], "FILTER d.xs[? FILTER CURRENT.k == 7]", ["posts xs[*].k"]),
        ([], "FILTER d.s LIKE 'S77%'", ["posts s"]),
        (["s"], "FILTER LOWER(d.s) == 's7'", ["posts LOWER(s)"]),
        ([], "FILTER d.a == 1 || d.b == 2", ["posts a", "posts b"]),
        (["all"], "FILTER d.`all` == 1 && d.a == 2", ["posts all a"]),
        (["half"], "FILTER d.half == 1 SORT d.b LIMIT 3", ["posts half b"]),
        ([], f"{JOIN} && u.name == 'n7'", ["posts by", "users name"]),
        (["b"], "FILTER d.b == 7 FOR v IN OUTBOUND CONCAT('users/', d.by) links", ["links _from"]),
    ],
)
def test_the_suggested_indexes_end_the_scan(indexes, clauses, suggested):
    store, text = store_with(*indexes), f"FOR d IN posts {clauses} RETURN d"
    found, before = plan(text, store), run_query(text, store)
    assert [" ".join([one.collection, *one.fields]) for one in found.suggested_indexes] == suggested
    assert found.text.count("\nSuggested index: ") == len(suggested)
    for one in found.suggested_indexes:
        add_index(store, one.collection, one.fields)
    after = run_query(text, store.build())
    assert after.rows == before.rows != []
    assert after.execution.stats.documents_scanned + after.execution.stats.documents_looked_up <= 20
    assert not plan(text, store).suggested_indexes


@pytest.mark.parametrize(
    "clauses", ["", "FILTER d.`all` == 1", "FILTER d.s LIKE '%7'", "FILTER d.a == d.b", "FILTER d.`a.b` == 1", JOIN]
)
def test_no_index_is_suggested_that_would_not_help(clauses):
    assert not plan(f"FOR d IN posts {clauses} RETURN d", store_with()).suggested_indexes


def test_no_index_is_suggested_in_place_of_one_that_is_building():
    store = store_with("a", sparse=True)
    store.statistics.incomplete_indexes = lambda _: [1]
    explained = plan("FOR d IN posts FILTER d.a == 1 RETURN d", store)
    assert "building" in explained.text
    assert not explained.suggested_indexes
