"""PageRank, components and communities agree with NetworkX, whatever their edges are read from."""

from __future__ import annotations

from collections import Counter, defaultdict
from itertools import combinations
from random import Random

import networkx as nx
import numpy as np
import pytest

from server.tests.unit.query.graph.graphs import edge, graph
from server.tests.unit.query.helpers import NOW_MS, rows, run_query
from themis_server._generated.names import key_of
from themis_server.query.engine import Statement, explain
from themis_server.query.errors import Number, QueryError
from themis_server.query.graph import endpoints
from themis_server.query.parser import parse
from themis_server.query.printer import to_aql
from tools.matrices import seeds

SEEDS = [seeds(5), pytest.param(seeds(40)[5:], marks=pytest.mark.slow)]


class Case:
    """A random graph with loops, parallel and invalid edges, isolated vertices and every spelling of an end."""

    def __init__(self, seed):
        self.random = random = Random(seed)
        names = [f"c{n}" for n in range(random.randint(2, 25))]
        self.known, roads = nx.MultiDiGraph(), [{"_key": "bad", "_from": "cities/c0", "_to": None}]
        for n in range(random.randint(1, 2 * len(names))):
            ends, km = random.choices(names, k=2), random.choice([0, 1, 2, 0.3, 7.1, None, "far"])
            roads.append({"_key": f"r{n}", "_from": self._spelled(ends[0]), "_to": self._spelled(ends[1]), "km": km})
            self.known.add_edge(*ends, km=km if isinstance(km, int | float) else 3)
        self.options = random.choice([{}, {"vertexCollections": ["cities"]}])
        self.known.add_nodes_from(names if self.options else [])
        self.store = graph(names, [])
        self.store.create("highways", roads[::2], "graph")
        self.store.create("lanes", roads[1::2], "graph")

    def _spelled(self, name):
        uuid = key_of(name).uuid
        return self.random.choice([f"cities/{name}", f"cities/{uuid}", f"urn:themis:document:default:cities:{uuid}"])

    def ask(self, algorithm, direction="", **options):
        """Return the value of each vertex. Scans and stale column files must give the same rows, bit for bit."""
        found = []
        for has_columns, edges in ((False, "highways, lanes"), (True, "lanes, highways")):
            self.store.has_columns = has_columns
            text = f"FOR v, x IN {algorithm}({direction} {edges}) OPTIONS @options RETURN [v._key, x]"
            output = run_query(text, self.store, {"options": self.options | options})
            assert not output.warnings
            found.append(output.rows)
        assert found[0] == found[1]
        assert sorted(name for name, _ in found[0]) == sorted(self.known)
        return dict(found[0])

    def undirected(self):
        found = nx.MultiGraph()
        found.add_nodes_from(self.known)
        found.add_edges_from(self.known.edges(data=True))
        return found


def _groups(labels):
    """Return the groups, after checking that they are numbered and listed by size."""
    found = defaultdict(set)
    for name, label in labels.items():
        found[label].add(name)
    assert list(labels.values()) == sorted(labels.values())
    assert list(found) == list(range(len(found)))
    assert [len(one) for one in found.values()] == sorted(map(len, found.values()), reverse=True)
    return set(map(frozenset, found.values()))


@pytest.mark.medium
@pytest.mark.parametrize("some", SEEDS)
def test_pagerank_is_the_stationary_distribution_of_the_google_matrix(some, monkeypatch):
    for seed in some:
        case = Case(seed)
        random = case.random
        monkeypatch.setattr(endpoints, "_UNPACKED_MAX", random.choice([2, 1000]))
        for direction, known in (("", case.known), ("INBOUND", case.known.reverse()), ("ANY", case.undirected())):
            weight, damping = random.choice([None, "km"]), random.choice([0.85, 0.5, 0])
            sources = random.sample(sorted(known), random.randint(0, min(2, len(known))))
            options = {"damping": damping} | ({"weightAttribute": "km", "defaultWeight": 3} if weight else {})
            options |= {"sources": [f"cities/{name}" for name in sources]} if sources else {}

            found = case.ask("PAGERANK", direction, **options)

            matrix = nx.google_matrix(known, damping, dict.fromkeys(sources, 1) or None, weight=weight)
            expected = np.linalg.matrix_power(matrix, 512)[0]
            assert found == pytest.approx(dict(zip(known, expected, strict=True)), abs=1e-7), seed
            assert list(found.values()) == sorted(found.values(), reverse=True)


@pytest.mark.medium
@pytest.mark.parametrize("some", SEEDS)
def test_components_are_those_of_networkx(some):
    for seed in some:
        case = Case(seed)
        for algorithm, find in (("WEAK", nx.weakly_connected_components), ("STRONG", nx.strongly_connected_components)):
            assert _groups(case.ask(f"{algorithm}_COMPONENTS")) == set(map(frozenset, find(case.known))), seed


@pytest.mark.medium
@pytest.mark.parametrize("some", SEEDS)
def test_each_vertex_is_in_a_community_with_the_most_weight_among_its_neighbors(some):
    for seed in some:
        case = Case(seed)
        for options in ({}, {"weightAttribute": "km", "defaultWeight": 3}):
            found, known = case.ask("LABEL_PROPAGATION", **options), case.undirected()
            assert all(group <= nx.node_connected_component(known, min(group)) for group in _groups(found)), seed
            for name in known:
                votes = Counter()
                for _, other, km in known.edges(name, data="km"):
                    votes[found[other]] += 0 if other == name else km if options else 1
                assert votes[found[name]] == pytest.approx(max(votes.values(), default=0)), seed


def test_a_ring_of_cliques_has_a_community_for_each():
    cliques = [[f"c{ring}x{n}" for n in range(6)] for ring in range(12)]
    roads = [f"{one}-{other}" for clique in cliques for one, other in combinations(clique, 2)]
    roads += [f"{clique[0]}-{cliques[at - 1][1]}" for at, clique in enumerate(cliques)]
    store = graph([name for clique in cliques for name in clique], roads)
    found = dict(rows("FOR v, c IN LABEL_PROPAGATION(roads) RETURN [v._key, c]", store))
    assert _groups(found) == set(map(frozenset, cliques))


def test_the_vertices_are_the_ends_of_edges_or_the_documents_of_vertex_collections():
    store = graph(["Aachen", "Bonn", "Ulm"], ["Aachen-Bonn", "Bonn-Gone"])

    def ask(source):
        return Counter(map(tuple, rows(f"FOR v, c IN WEAK_COMPONENTS{source} RETURN [v._key, c]", store)))

    of_edges, of_cities = [Counter([("Aachen", 0), ("Bonn", 0), last]) for last in ((None, 0), ("Ulm", 1))]
    assert ask("(roads)") == ask("(GRAPH 'map') OPTIONS {vertexCollections: []}") == of_edges
    assert ask("(GRAPH 'map')") == ask("(roads) OPTIONS {vertexCollections: 'cities'}") == of_cities


def test_equal_keys_in_two_collections_are_two_vertices_in_one_order():
    store = graph(["Aachen"], [])
    store.create("rivers", [{"_key": "Aachen"}])
    for name, ends in (("down", ("cities", "rivers")), ("up", ("rivers", "cities"))):
        store.create(name, [{"_key": "e", "_from": f"{ends[0]}/Aachen", "_to": f"{ends[1]}/Aachen"}], "graph")
    for edges in ("down, up", "up, down"):
        assert rows(f"FOR v IN PAGERANK({edges}) RETURN v._id", store) == ["cities/Aachen", "rivers/Aachen"]


@pytest.mark.parametrize("algorithm", ["PAGERANK", "WEAK_COMPONENTS", "STRONG_COMPONENTS", "LABEL_PROPAGATION"])
def test_a_graph_may_have_no_edges(algorithm):
    assert rows(f"FOR v IN {algorithm}(roads) RETURN v", graph(edges=[])) == []
    values = rows(f"FOR v, x IN {algorithm}(GRAPH 'map') RETURN x", graph(edges=[]))
    assert values == pytest.approx([0.2] * 5 if algorithm == "PAGERANK" else list(range(5)))


def test_sources_may_differ_for_each_row_and_the_edges_are_read_once():
    text = """FOR c IN cities SORT c._key
      RETURN FIRST(FOR v IN PAGERANK(roads) OPTIONS {sources: c, damping: 0.3} RETURN v._key)"""
    store = graph()
    assert rows(text, store) == ["Aachen", "Bonn", "Celle", "Dresden", "Essen"]
    assert store.asked.count("scan roads") == 1


@pytest.mark.parametrize(
    ("options", "count", "warnings"),
    [
        ("sources: []", 0, []),
        ("sources: null", 0, [Number.BAD_PARAMETER]),
        ("sources: ['cities/Bonn', 'cities/Ulm']", 5, [Number.BAD_PARAMETER]),
        ("maxIterations: 2", 5, [Number.RESOURCE_LIMIT]),
    ],
)
def test_unknown_sources_and_a_rough_result_cause_warnings(options, count, warnings):
    found = run_query(f"FOR v IN PAGERANK(roads) OPTIONS {{{options}}} RETURN v", graph())
    assert (len(found.rows), found.warnings) == (count, warnings)


def test_the_top_ten_reads_few_vertices():
    names = [f"c{n}" for n in range(300)]
    store = graph(names, [f"c{n}-c{n // 3}" for n in range(300)])
    text = "FOR v, score IN PAGERANK(roads) SORT score DESC LIMIT 10 RETURN v._key"
    found, plain = run_query(text, store), run_query(text, store, rules=["-all"])
    assert found.rows == plain.rows
    assert found.execution.stats.documents_looked_up <= 40 < plain.execution.stats.documents_looked_up
    assert run_query(text, store, full_count=True).execution.stats.full_count == 300
    assert "PAGERANK(OUTBOUND roads)" in explain(Statement(text), store, now_ms=NOW_MS, random=Random(0)).text


@pytest.mark.parametrize("outer", ["", "FOR i IN 1..2"])
@pytest.mark.parametrize("order", ["x", "x DESC", "x, v._key DESC"])
@pytest.mark.parametrize("algorithm", ["PAGERANK", "STRONG_COMPONENTS"])
def test_rows_are_sorted_as_without_the_optimizer(algorithm, order, outer):
    text = f"{outer} FOR v, x IN {algorithm}(roads) SORT {order} LIMIT 1, 4 RETURN [v._key, x]"
    assert rows(text, graph()) == run_query(text, graph(), rules=["-all"]).rows


def test_a_script_sees_its_own_edges_and_stores_the_result():
    count = "COUNT_DISTINCT(FOR v, c IN WEAK_COMPONENTS(roads) RETURN c)"
    text = f"""LET before = {count};
      INSERT @road INTO roads;
      FOR v, c IN WEAK_COMPONENTS(GRAPH 'map') UPDATE v WITH {{component: c}} IN cities;
      RETURN [before, {count}, (FOR c IN cities RETURN c.component)]"""
    assert run_query(text, graph(), {"road": edge("Essen-Bonn", {})}, is_script=True).rows == [[2, 1, [0] * 5]]


def test_huge_weights_do_not_overflow():
    def ask(km):
        roads = {name: {"km": km} for name in ("Aachen-Bonn-1", "Aachen-Bonn-2", "Aachen-Celle")}
        return rows(
            "FOR v, x IN PAGERANK(roads) OPTIONS {weightAttribute: 'km'} RETURN x", graph(edges=roads, more=roads)
        )

    assert ask(1.5e308) == pytest.approx(ask(1))


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("FOR v, x, y IN PAGERANK(roads)", "at most 2 variables"),
        ("FOR v IN PAGERANK(cities)", "not an edge collection"),
        ("FOR v IN PAGERANK(roads, {damping: 0.5})", "collection"),
        ("FOR v IN PAGERANK(roads) OPTIONS {damping: 1}", "damping must be .* < 1, not 1"),
        ("FOR v IN PAGERANK(roads) OPTIONS {tolerance: '1'}", "tolerance must be"),
        ("FOR v IN PAGERANK(roads) OPTIONS {maxIterations: 1.5}", "maxIterations must be"),
        ("FOR v IN PAGERANK(roads) OPTIONS {weightAttribute: 'km'}", "negative weight"),
        ("FOR v IN PAGERANK(roads) OPTIONS {vertexCollections: 'towns'}", "towns not found"),
        ("FOR v IN WEAK_COMPONENTS(roads) OPTIONS {sources: 'cities/Bonn'}", "no option sources"),
        ("FOR v IN LABEL_PROPAGATION(OUTBOUND roads)", "remove the direction"),
        ("LET v = PAGERANK(roads)", "source of a loop"),
    ],
)
def test_what_cannot_be_honored_is_an_error(text, message):
    with pytest.raises(QueryError, match=message):
        rows(f"{text} RETURN v", graph(more={"Aachen-Bonn": {"km": -1}}))


def test_an_algorithm_is_a_loop_for_return_distinct():
    assert rows("FOR v, c IN WEAK_COMPONENTS(roads) RETURN DISTINCT c", graph()) == [0, 1]


def test_the_names_are_not_reserved():
    assert rows("LET pagerank = [1] FOR weak_components IN pagerank RETURN weak_components") == [1]


@pytest.mark.parametrize(
    "loop", ["v IN WEAK_COMPONENTS(GRAPH @g)", "v, x IN PAGERANK(ANY a, INBOUND @@b) OPTIONS {sources: @s}"]
)
def test_an_algorithm_is_printed_as_it_was_written(loop):
    assert to_aql(parse(f"FOR {loop} RETURN v")).split() == f"FOR {loop} RETURN v".split()
