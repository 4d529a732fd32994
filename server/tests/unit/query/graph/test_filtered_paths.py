"""ALL and NONE filters apply inside path searches, and define the graph of those that choose among paths."""

from __future__ import annotations

from collections import Counter
from random import Random

import networkx as nx
import pytest

from server.tests.unit.query.graph.graphs import edge, graph
from server.tests.unit.query.helpers import NOW_MS, rows, run_query
from server.tests.unit.query.sharded_store import ShardedStore
from themis_server.query.engine import Statement, explain
from themis_server.query.errors import Number, QueryError
from themis_server.query.graph import cached_edges, indexed_edges
from themis_server.query.graph.adjacency import Adjacency
from tools.matrices import seeds

# Each filter, with what it demands of an edge and of a vertex.
FILTERS = [
    ("p.edges[*].toll ALL == false", lambda e: e["toll"] is False, None),
    ("p.edges[*].km NONE > k", lambda e: e["km"] <= 2, None),
    ("p.edges[? ALL FILTER !CURRENT.toll || CURRENT.km * 2 < 3]", lambda e: not e["toll"] or e["km"] < 2, None),
    ("p.edges[*]._key NONE IN ['r1', 'r2']", lambda e: e["_key"] not in ("r1", "r2"), None),
    ("p.vertices[*].open ALL == true", None, lambda v: v["open"]),
    ("'towns/t3' NOT IN p.vertices[*]._id", None, lambda v: v["_key"] != "t3"),
    ("p.vertices[*].open ALL == true && p.edges[*].km ALL != 1", lambda e: e["km"] != 1, lambda v: v["open"]),
]
GLOBAL = "order: 'bfs', uniqueVertices: 'global'"


class Case:
    """A random graph with a filter, in a store and in NetworkX."""

    def __init__(self, random):
        self.direction = random.choice(["OUTBOUND", "INBOUND", "ANY"])
        self.filter, on_edge, on_vertex = random.choice(FILTERS)
        towns = [{"_key": f"t{n}", "open": random.random() < 0.85} for n in range(7)]
        self.whole = nx.MultiGraph() if self.direction == "ANY" else nx.MultiDiGraph()
        self.whole.add_nodes_from(range(7))
        self.allowed, roads = self.whole.copy(), []
        for n in range(12 if self.direction == "ANY" else 20):
            ends = random.randrange(7), random.randrange(7)
            road = {"_key": f"r{n}", "km": random.randrange(4), "toll": random.choice([False, False, True, None])}
            roads.append(road | {"_from": f"towns/t{ends[0]}", "_to": f"towns/t{ends[1]}"})
            passes = (not on_edge or on_edge(road)) and (not on_vertex or all(on_vertex(towns[end]) for end in ends))
            for known in (self.whole, self.allowed)[: 1 + passes]:
                known.add_edge(*ends[:: -1 if self.direction == "INBOUND" else 1], key=road["_key"])
        self.km = {road["_key"]: road["km"] for road in roads}
        self.store = store = ShardedStore()
        store.create("towns", towns)
        store.create("roads", roads[::2], "graph")
        store.create("lanes", roads[1::2], "graph")
        store.has_columns = random.random() < 0.5
        for name in random.choice([(), ("roads",), ("roads", "lanes")]):
            for fields in (("_from",), ("_to",), ("_from", "toll"), ("_to", "km")):
                store.index(name, *fields)
        store.build()
        self.scatters = random.random() < 0.3

    def ask(self, search, options, result="p.edges[*]._key", rules=()):
        search = search.format(self.direction)
        text = f"FOR k IN [2] FOR {search} roads, lanes OPTIONS {{{options}}} FILTER {self.filter} RETURN {result}"
        found = run_query(text, self.store, rules=rules, scatters=self.scatters)
        assert not found.warnings
        return list(map(tuple, found.rows))

    def paths(self, known):
        return [tuple(key for _, _, key in path) for path in nx.all_simple_edge_paths(known, 0, 1)]

    def weight(self, path):
        return sum(self.km[key] for key in path)


@pytest.mark.medium
@pytest.mark.parametrize("some", [seeds(6), pytest.param(seeds(40)[6:], marks=pytest.mark.slow)])
def test_filtered_searches_agree_with_networkx(some, monkeypatch):
    ends = "'towns/t0' TO 'towns/t1'"
    for seed in some:
        case = Case(random := Random(seed))
        monkeypatch.setattr(indexed_edges, "_EDGE_BUDGET_MIN", random.choice([3, 1000]))
        allowed, rules = case.paths(case.allowed), random.choice([[], ["-all"]])
        for options, weigh in (("", len), ("weightAttribute: 'km'", case.weight)):
            found = case.ask(f"p IN {{}} K_SHORTEST_PATHS {ends}", options)
            assert Counter(found) == Counter(allowed), seed
            assert list(map(weigh, found)) == sorted(map(weigh, allowed)), seed
        found = case.ask(f"p IN 2..4 {{}} K_PATHS {ends}", "")
        assert Counter(found) == Counter(path for path in allowed if 2 <= len(path) <= 4), seed

        search = f"p IN {{}} ALL_SHORTEST_PATHS {ends}"
        for options, known in (("", case.whole), ("prefilter: true", case.allowed)):
            least = min(map(len, case.paths(known)), default=0)
            found = case.ask(search, options)
            assert Counter(found) == Counter(path for path in allowed if len(path) == least), seed
            assert found == case.ask(search, options, rules=["-all"]), seed

        search, result = "v, e, p IN 1..9 {} 'towns/t0'", "[v._key, LENGTH(p.edges)]"
        distances = nx.single_source_shortest_path_length(case.allowed, 0)
        found = case.ask(search, GLOBAL, result, rules)
        assert sorted(found) == sorted((f"t{town}", far) for town, far in distances.items() if town), seed


def _ladder(has_columns=False):
    """Return a chain of 30 free roads. Beside each are five with a toll, so that there are 6 ** 30 paths."""
    roads = {f"c{n}-c{n + 1}-{lane}": {"toll": lane > 0} for n in range(30) for lane in range(6)}
    store = graph([f"c{n}" for n in range(31)], roads, roads)
    store.has_columns = has_columns
    return store


@pytest.mark.parametrize("kind", ["OUTBOUND K_SHORTEST_PATHS", "1..30 OUTBOUND K_PATHS", "ANY ALL_SHORTEST_PATHS"])
@pytest.mark.parametrize(
    ("condition", "expected"),
    [
        ("p.edges[*].toll ALL == false", [30]),
        ("p.vertices[*]._key NONE == 'c0'", []),
        ("p.vertices[*]._key NONE == 'c15'", []),
        ("p.vertices[*]._key NONE == 'c30'", []),
    ],
)
def test_the_paths_that_fail_are_not_listed(kind, condition, expected):
    text = f"FOR p IN {kind} 'cities/c0' TO 'cities/c30' roads FILTER {condition} RETURN LENGTH(p.edges)"
    assert rows(text, _ladder()) == expected


@pytest.mark.parametrize(
    "form",
    [
        "LET toll = false RETURN FIRST({} FILTER p.edges[*].toll ALL == toll RETURN LENGTH(p.edges))",
        "FOR toll IN [false] {} LET n = LENGTH(p.edges) FILTER n > 1 && p.edges[*].toll ALL == toll RETURN n",
        "{} LET roads_taken = p.edges FILTER roads_taken[*].toll NONE == true RETURN LENGTH(roads_taken)",
        "{} LET tolls = p.edges[*].toll FILTER tolls NONE == true RETURN LENGTH(tolls)",
        "{} FILTER NOT (p.edges[*].toll ANY == true) RETURN LENGTH(p.edges)",
        "FOR n IN UNION([], ({} FILTER true NOT IN p.edges[*].toll RETURN LENGTH(p.edges))) RETURN n",
        "{} FILTER p.edges[*].toll ALL < true LIMIT 1 INSERT {{n: LENGTH(p.edges)}} INTO trips RETURN NEW.n",
    ],
)
@pytest.mark.parametrize("options", ["", "OPTIONS {prefilter: true}"])
def test_the_filter_applies_in_other_forms_of_the_query(form, options):
    search = f"FOR p IN OUTBOUND K_SHORTEST_PATHS 'cities/c0' TO 'cities/c30' roads {options}"
    assert rows(form.format(search), _ladder()) == [30]


def test_cached_edges_are_tested_without_their_documents_unless_they_are_too_many(monkeypatch):
    text = """FOR p IN OUTBOUND K_SHORTEST_PATHS 'cities/c0' TO 'cities/c30' roads
      FILTER p.edges[*].toll ALL == false LIMIT 1 RETURN LENGTH(p.edges)"""
    found = run_query(text, _ladder(has_columns=True))
    assert (found.rows, found.execution.stats.documents_looked_up) == ([30], 30)
    monkeypatch.setattr(cached_edges, "_TESTED_EDGES_MAX", 100)
    found = run_query(text, _ladder(has_columns=True))
    assert (found.rows, found.execution.stats.documents_looked_up) == ([30], 180)
    assert (
        "follows only edge.toll == false" in explain(Statement(text), _ladder(), now_ms=NOW_MS, random=Random(0)).text
    )


@pytest.mark.medium
@pytest.mark.parametrize("depth", ["3", "1..3", "0..2"])
@pytest.mark.parametrize("end", ["v._id == 'cities/c0'", "v._key IN ['c0', 'c3']", "p.vertices[2]._key == 'c1'"])
def test_paths_to_given_vertices_are_those_of_the_plain_traversal(depth, end):
    for seed in seeds(2):
        random = Random(seed)
        roads = {f"c{random.randrange(9)}-c{random.randrange(9)}-{n}": {"km": n % 5} for n in range(25)}
        store = graph([f"c{n}" for n in range(8)], roads, roads)
        store.has_columns = random.random() < 0.5
        text = f"""FOR v, e, p IN {depth} ANY 'cities/c0' roads OPTIONS {{order: '{random.choice(["dfs", "bfs"])}'}}
          FILTER {end} && {random.choice(["true", "p.edges[*].km ALL > 0", "p.edges[1].km > 1"])}
          RETURN p.edges[*]._key"""
        assert rows(text, store) == run_query(text, store, rules=["-all"]).rows, (seed, text)


def test_a_search_for_cycles_reads_the_last_steps_of_each_vertex_once(monkeypatch):
    names, asked, hops = [f"c{n}" for n in range(8)], [], Adjacency.hops
    store = graph(names, [f"{one}-{other}" for one in names for other in names if one != other])
    monkeypatch.setattr(Adjacency, "hops", lambda *arguments: asked.append(1) or hops(*arguments))
    found = rows("FOR v IN 3 OUTBOUND 'cities/c0' roads FILTER v._id == 'cities/c0' RETURN 1", store)
    assert (len(found), len(asked)) == (7 * 6, 1 + 7 + 8)


def _star():
    """Return a store with three ways from Aachen to each of ten cities."""
    store = graph(["Aachen", *[f"c{n}" for n in range(10)]], [])
    store.create(
        "links", [edge(f"Aachen-c{n}-{by}", {"by": by}) for n in range(10) for by in ("air", "bus", "rail")], "graph"
    )
    return store


@pytest.mark.parametrize("order", ["bfs", "weighted"])
@pytest.mark.parametrize("rules", [[], ["-all"]])
@pytest.mark.parametrize(
    ("depth", "rest"),
    [
        ("1..3", "FILTER p.edges[*].by ALL == 'rail'"),
        ("1..3", "FILTER p.edges[*].by NONE IN others && LENGTH(p.edges) == 1"),
        ("1..3", "FILTER p.edges[0].by == 'rail' FILTER p.vertices[-1] != null"),
        ("1..1", "FILTER e.by == 'rail'"),
        ("0..1", "LET by = CONCAT(e.by, '!') FILTER by == 'rail!'"),
    ],
)
def test_a_path_that_fails_the_filter_does_not_use_up_its_vertex(depth, rest, rules, order):
    text = f"""LET others = (FOR l IN links FILTER l.by < 'c' RETURN l.by)
      FOR v, e, p IN {depth} OUTBOUND 'cities/Aachen' links OPTIONS {{order: '{order}', uniqueVertices: 'global'}}
        {rest} SORT v._key RETURN [v._key, e.by]"""
    found = run_query(text, _star(), rules=rules)
    assert (found.rows, found.warnings) == ([[f"c{n}", "rail"] for n in range(10)], [])


@pytest.mark.parametrize(
    "search",
    [
        "OPTIONS {} FILTER e.by == 'rail'",
        "OPTIONS {} FILTER p.edges[*].by ANY == 'rail'",
        "OPTIONS {} SORT v._key FILTER p.edges[*].by ALL == 'rail'",
        "OPTIONS {} FILTER p.edges[*].by ALL IN (FOR l IN links FILTER l.by > 'c' RETURN l.by)",
        "PRUNE e.by == 'bus' OPTIONS {}",
    ],
)
def test_other_conditions_on_the_route_fail_if_there_is_a_choice_of_routes(search):
    text = f"FOR v, e, p IN 1..3 ANY 'cities/Aachen' links {search.format('{' + GLOBAL + '}')} RETURN v._key"
    with pytest.raises(QueryError, match="several paths lead to cities/c"):
        rows(text, _star())

    tree = graph(["Aachen", "Bonn", "Celle"], [])
    tree.create("links", [edge(name, {"by": "rail"}) for name in ("Aachen-Bonn", "Bonn-Celle")], "graph")
    assert rows(text, tree) == ["Bonn", "Celle"]


@pytest.mark.parametrize(
    "rest",
    [
        "",
        "FILTER p.edges[0].by == 'rail'",
        "LIMIT 5 FILTER p.edges[*].by ALL == 'rail'",
        "FILTER p.edges[*].by ALL == p.edges[0].by",
        "FILTER p.edges[* LIMIT 1].by ALL == 'rail'",
        "FILTER p.edges[*].by ALL IN (FOR l IN links RETURN l.by)",
        "LET by = CONCAT(p.vertices[1].first, 'ar') FILTER p.edges[*].by ALL == by",
    ],
)
def test_prefilter_refuses_what_it_cannot_apply(rest):
    text = f"""FOR p IN OUTBOUND ALL_SHORTEST_PATHS 'cities/Aachen' TO 'cities/c1' links OPTIONS {{prefilter: true}}
      {rest} RETURN 1"""
    with pytest.raises(QueryError, match="prefilter") as raised:
        rows(text, _star())
    assert raised.value.number == Number.INVALID_OPTIONS_ATTRIBUTE
