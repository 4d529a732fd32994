"""The rule `merge-paths` gives the rows of the plan without it, and those of NetworkX, but builds fewer paths."""

from __future__ import annotations

from collections import Counter
from random import Random

import networkx as nx
import pytest

from server.tests.unit.query.helpers import ClusterStore, run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.graph import (
    edge_arrays,
    edges,
    indexed_edges,
    merged_paths,
    path_arrays,
    search_operators,
    traversal,
    visits,
)
from themis_server.query.optimizer.path_merging import MERGE_PATHS
from themis_server.storage.references import EDGE_ENDPOINTS
from tools.matrices import seeds

pytestmark = pytest.mark.medium

_VERTICES = 8
_LOW_LIMITS = (
    (edge_arrays, "_EDGES_MAX", 3),
    (edges, "_ARRAYS_MIN", 0),
    (indexed_edges, "_EDGE_BUDGET_MIN", 5),
    (merged_paths, "_FEW_PATHS", 2),
    (merged_paths, "_STARTS_MAX", 3),
    (path_arrays, "_WEIGHT_MAX", 1),
    (search_operators, "_FEW_VERTICES", 2),
    (traversal, "_BATCH_MAX", 2),
    (visits, "_VERTICES_MAX", 4),
)
_OPTIONS = (
    *("", "", 'order: "bfs"', 'uniqueVertices: "path"', 'uniqueEdges: "none"'),
    *('order: "bfs", uniqueVertices: "path"', 'vertexCollections: ["v"]'),
)
_FILTERS = (
    *("", "", "", "FILTER v.n % 3 != 1", "FILTER v._id == 'v/0'", "LET m = v.n + 1 FILTER m > 2"),
    *("FILTER p.edges[*].k ALL != 0", "FILTER p.vertices[*].n NONE == 2", "FILTER e.k > 0"),
    *("FILTER p.edges[0].k > 0", "FILTER LENGTH(p.edges) != 2", "FOR twice IN 1..2", "FOR o IN links FILTER o.k < v.n"),
)
_ENDINGS = (
    *("RETURN DISTINCT v.n", "RETURN DISTINCT v", "SORT v.n % 2 RETURN DISTINCT v.n", "COLLECT n = v.n RETURN n"),
    *("COLLECT WITH COUNT INTO c RETURN c", "COLLECT n = v.n WITH COUNT INTO c RETURN [n, c]"),
    "COLLECT AGGREGATE c = COUNT(), d = COUNT_DISTINCT(v._id), m = MAX(v.n) RETURN [c, d, m]",
    *("COLLECT AGGREGATE u = SORTED_UNIQUE(v.n) RETURN u", "COLLECT AGGREGATE t = SUM(v.n) RETURN t"),
    *("COLLECT a = s.n WITH COUNT INTO c RETURN [a, c]", "RETURN DISTINCT [s.n, v.n]", "LIMIT 1 RETURN true"),
    "SORT v.n DESC RETURN DISTINCT v.n",
)


def _edges(pairs):
    return [{"_key": f"e{at}", "_from": f"v/{a}", "_to": f"v/{b}", "k": at % 4} for at, (a, b) in enumerate(pairs)]


def _store(pairs, vertices=_VERTICES, places=1):
    store = MemoryStore() if places == 1 else ClusterStore(places)
    store.has_all_data = True
    store.create("v", [{"_key": str(n), "n": n} for n in range(vertices)])
    store.create("links", _edges(pairs), "graph")
    return store


def _random_pairs(random):
    """There are loops, parallel edges, and one vertex without a document."""
    return [tuple(random.choices(range(_VERTICES + 1), k=2)) for _ in range(random.randint(5, 16))]


def _vary(store, random, monkeypatch):
    """Choose where edges come from, and lower the limits at which searches change their method."""
    if random.random() < 0.5:
        for end in EDGE_ENDPOINTS:
            store.index("links", end)
    store.has_columns, store.has_all_in_columns = random.random() < 0.4, random.random() < 0.3
    monkeypatch.undo()
    for module, name, value in _LOW_LIMITS:
        if random.random() < 0.7:
            monkeypatch.setattr(module, name, value)


def _random_query(random):
    def search(names, start, high_max):
        high = random.randint(0, high_max)
        low = random.choice([0, 1, 1, high, random.randint(0, high)])
        way = random.choice(["OUTBOUND", "INBOUND", "ANY"])
        sources = random.choice(["links", "links", "links", "links, ANY more"])
        prune = random.choice(["", "", "", "", f"PRUNE {names[0]}.n == 3"])
        options = f"OPTIONS {{{random.choice(_OPTIONS)}}}"
        return f"FOR {names} IN {min(low, high)}..{high} {way} {start} {sources} {prune} {options}"

    first = random.choice(["LET s = DOCUMENT('v/0')", "FOR s IN v FILTER s.n < 5", "FOR s IN ['v/8', 'v/1', 'v/1']"])
    is_nested = random.random() < 0.3
    searches = [search("u", "s", 2), search("v, e, p", "u", 2)] if is_nested else [search("v, e, p", "s", 5)]
    return " ".join([first, *searches, random.choice(_FILTERS), random.choice(_ENDINGS)])


@pytest.mark.parametrize("seed", seeds(3))
def test_the_rule_keeps_the_rows_and_their_order(seed, monkeypatch):
    random = Random(seed)
    for _ in range(40):
        store, text = _store(_random_pairs(random), places=random.choice([1, 1, 5])), _random_query(random)
        store.create("more", _edges(_random_pairs(random)[:3]), "graph")
        _vary(store, random, monkeypatch)

        expected, found = run_query(text, store, rules=[f"-{MERGE_PATHS}"]), run_query(text, store)

        assert set(found.warnings) == set(expected.warnings), text
        if "ANY" in text and "RETURN DISTINCT" in text:  # it need not go around a cycle first
            assert sorted(found.rows, key=repr) == sorted(expected.rows, key=repr), text
        else:
            assert found.rows == expected.rows, text


@pytest.mark.parametrize("seed", seeds(2))
def test_vertices_and_counts_are_those_of_networkx(seed, monkeypatch):
    random = Random(seed)
    for _ in range(30):
        pairs, way, high = _random_pairs(random), random.choice(["OUTBOUND", "ANY"]), random.randint(2, 9)
        store, known = _store(pairs, _VERTICES + 1), nx.MultiGraph(pairs) if way == "ANY" else nx.MultiDiGraph(pairs)
        known.add_nodes_from(range(_VERTICES + 1))
        _vary(store, random, monkeypatch)

        reached = set(nx.single_source_shortest_path_length(known, 0, high)) - {0}
        reached |= {0} if any(0 in cycle for cycle in nx.simple_cycles(known, high)) else set()
        for ending in ("RETURN DISTINCT v.n", "COLLECT n = v.n RETURN n"):
            assert sorted(run_query(f"FOR v IN 1..{high} {way} 'v/0' links {ending}", store).rows) == sorted(reached)

        paths = [one for a in (0, 1) for one in nx.all_simple_edge_paths(known, a, set(known) - {a}, 4) if len(one) > 1]
        text = f"""FOR s IN v FILTER s.n < 2 FOR v IN 2..4 {way} s links OPTIONS {{uniqueVertices: "path"}}
                   COLLECT n = v.n WITH COUNT INTO c RETURN [n, c]"""
        assert dict(run_query(text, store).rows) == Counter(path[-1][1] for path in paths)


@pytest.fixture
def trails(monkeypatch):
    """Records the paths that are built one by one."""
    made, make = [], traversal.Trail
    monkeypatch.setattr(traversal, "Trail", lambda *parts: made.append(parts) or make(*parts))
    return made


def _complete(vertices):
    return _store([(a, b) for a in range(vertices) for b in range(vertices) if a != b], vertices)


@pytest.mark.parametrize(
    "text",
    [
        "FOR v IN 1..9 {} 'v/0' links RETURN DISTINCT v.n",
        "FOR v IN @one..9 {} 'v/0' links COLLECT n = v.n RETURN n",
        "FOR v, e, p IN 0..9 {} 'v/0' links PRUNE v.n == 3 FILTER p.edges[*].k ALL >= @one RETURN DISTINCT v.n",
        "FOR n IN UNIQUE(FOR v IN 1..9 {} 'v/0' links OPTIONS {{order: 'bfs'}} RETURN v.n) RETURN n",
        "FOR n IN 1..COUNT_DISTINCT(FOR v IN 1..9 {} 'v/0' links RETURN v._id) RETURN n - 1",
        "FOR n IN 0..9 FILTER !LENGTH(FOR v IN 1..9 {} 'v/0' links FILTER v.n == n + 10 RETURN v) RETURN n",
    ],
)
@pytest.mark.parametrize("way", ["OUTBOUND", "ANY"])
def test_distinct_vertices_take_fewer_paths_than_edges_times_depth(text, way, trails):
    text = text.format(way)
    found = run_query(text, _complete(10), {"one": 1} if "@one" in text else {})

    assert sorted(found.rows) == list(range(10))
    assert len(trails) < 90 * 9


def test_a_pattern_reads_each_end_once_and_builds_few_paths(trails, monkeypatch):
    monkeypatch.setattr(edges, "_ARRAYS_MIN", 0)
    text = (
        "FOR a IN v FILTER a.n < 10 FOR b IN 3..3 OUTBOUND a links FILTER b.n >= 10 COLLECT WITH COUNT INTO c RETURN c"
    )

    found = run_query(text, _complete(20))

    walks, repeating_an_edge = 10 * 10 * (19**3 + 1) // 20, 10 * 10
    assert found.rows == [walks - repeating_an_edge]
    assert len(trails) < 500
    assert found.execution.stats.documents_looked_up <= 20


@pytest.mark.parametrize("rest", ["3..3 ANY a links", "2..3 ANY a links SORT b.n"])
def test_distinct_ends_beyond_the_first_step_are_found_in_arrays(rest, trails, monkeypatch):
    monkeypatch.setattr(edges, "_ARRAYS_MIN", 0)

    found = run_query(f"FOR a IN v FOR b IN {rest} RETURN DISTINCT b.n", _complete(10))

    assert sorted(found.rows) == list(range(10))
    assert len(trails) < 1000


@pytest.mark.parametrize("arrays_min", [0, 1000])
def test_nested_traversals_count_more_paths_than_fit_in_64_bits(arrays_min, monkeypatch):
    monkeypatch.setattr(edges, "_ARRAYS_MIN", arrays_min)
    steps = " ".join(f"FOR v{at + 1} IN OUTBOUND v{at} links" for at in range(16))

    found = run_query(f"FOR v0 IN v {steps} COLLECT WITH COUNT INTO c RETURN c", _complete(20))

    assert found.rows == [20 * 19**16]


def test_a_filter_with_an_effect_sees_every_path():
    text = "FOR v IN 1..3 OUTBOUND 'v/0' links FILTER !WARN(false, 'seen') RETURN DISTINCT v.n"

    assert run_query(text, _complete(4)).execution.run.warning_count == 3 + 9 + 24
