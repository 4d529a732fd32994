"""Graph tasks on a network of flights, beside Kuzu or NetworkX. NetworkX also gives the expected answers."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from itertools import pairwise
from typing import Any, Final

import networkx as nx
import numpy as np

from benchmarks.bench import Bench
from benchmarks.figures import Figure
from benchmarks.load import routes
from benchmarks.load.routes import Route, country
from benchmarks.models import tasks
from benchmarks.models.tasks import TOP, Node, Params, PeerCall, Task, equal_to
from benchmarks.peers import kuzu
from benchmarks.peers.peer import PeerContext

_INPUTS: Final = 5
_AIRLINE: Final = 0
_NETWORKX: Final = "NetworkX"
_ONCE: Final = 'OPTIONS {order: "bfs", uniqueVertices: "global"}'
_FROM: Final = "MATCH (a:Airport {n: $a})"
_BETWEEN: Final = "MATCH (a:Airport {{n: $a}})-[r:Route{}]->(b:Airport {{n: $b}})"
_DAMPING: Final = 0.85


def run(bench: Bench) -> list[Figure]:
    """Measure the tasks on 3,300 airports."""
    airports = bench.stored * 33 // 1000
    network = routes.routes(airports)
    with tasks.Peers(bench) as peers, tasks.node(bench) as node:
        setting = PeerContext(bench.programs, bench.scratch, bench.stored)
        made = _GraphTasks(network, peers.start(kuzu.NAME, kuzu.loaded(setting, airports, network)))
        bench.say(f"storing {len(network):,} routes")
        _store(node, airports, network)
        outcomes = tasks.measure_all(bench, node, [*made.nearby(), *made.paths(), *made.patterns(), *made.algorithms()])
        data = f"{len(network):,} generated routes between {airports:,} airports"
        return [*tasks.figures(outcomes, data), *peers.missing]


def _id(airport: int) -> str:
    return f"airports/a{airport}"


def _store(node: Node, airports: int, network: Sequence[Route]) -> None:
    node.db.collection("airports").put_many({f"a{n}": {"n": n, "country": country(n)} for n in range(airports)})
    edges = node.db.collection("routes")
    edges.create_index("_from")
    edges.create_index("_to")
    edges.put_many(
        {
            f"r{at}": {"_from": _id(one.source), "_to": _id(one.target), "airline": one.airline, "km": one.km}
            for at, one in enumerate(network)
        }
    )


def _most(counts: Counter[int]) -> list[tuple[int, int]]:
    return sorted(counts.items(), key=lambda item: (-item[1], item[0]))[:TOP]


class _GraphTasks:
    """Makes the tasks. They start at airports of medium size, which the largest airline connects."""

    def __init__(self, network: Sequence[Route], cypher: kuzu.Cypher | None) -> None:
        self._cypher, self._network = cypher, network
        self._graph: nx.DiGraph[int] = nx.DiGraph()
        self._parallel = Counter((one.source, one.target) for one in network)
        self._graph.add_edges_from(
            (one.source, one.target, {"km": one.km, "count": self._parallel[one.source, one.target]}) for one in network
        )
        self._airline: nx.DiGraph[int] = nx.DiGraph()
        self._airline.add_edges_from((one.source, one.target) for one in network if one.airline == _AIRLINE)
        largest = max(nx.strongly_connected_components(self._airline), key=len)
        served = sorted(largest)
        middle = served[len(served) // 2 :]
        pairs = zip(middle[:_INPUTS], middle[_INPUTS:], strict=False)
        self._inputs = [{"a": a, "b": b, "source": _id(a), "target": _id(b)} for a, b in pairs]

    def nearby(self) -> Iterator[Task]:
        """Yield the traversals."""
        graph = self._graph
        yield self._task(
            "neighbors",
            "FOR v IN OUTBOUND @source routes COLLECT n = v.n RETURN n",
            lambda p: sorted(graph[p["a"]]),
            f"{_FROM}-[:Route]->(v) RETURN DISTINCT v.n ORDER BY v.n",
        )
        yield self._task(
            "common neighbors",
            """FOR n IN INTERSECTION((FOR v IN OUTBOUND @source routes RETURN v.n),
                                     (FOR v IN OUTBOUND "airports/a0" routes RETURN v.n)) SORT n RETURN n""",
            lambda p: sorted(set(graph[p["a"]]) & set(graph[0])),
            f"{_FROM}-[:Route]->(v)<-[:Route]-(:Airport {{n: 0}}) RETURN DISTINCT v.n ORDER BY v.n",
        )
        yield self._task(
            "reachability",
            f"FOR v IN 1..2 OUTBOUND @source routes {_ONCE} COLLECT WITH COUNT INTO reached RETURN reached",
            lambda p: [len(nx.single_source_shortest_path_length(graph, p["a"], 2)) - 1],
            f"{_FROM}-[:Route* SHORTEST 1..2]->(v) RETURN count(v)",
        )
        yield self._task(
            "distinct airports within nine flights",
            "RETURN LENGTH(FOR v IN 1..9 OUTBOUND @source routes RETURN DISTINCT v.n)",
            lambda p: [len(nx.single_source_shortest_path_length(graph, p["a"], 9))],  # every route has a way back
            f"{_FROM}-[:Route* SHORTEST 1..9]->(v) RETURN count(v) + 1",
        )
        yield self._task(
            "recommendations",
            """LET known = (FOR v IN 0..1 OUTBOUND @source routes RETURN v._id)
               FOR v IN 2..2 OUTBOUND @source routes FILTER v._id NOT IN known
               COLLECT n = v.n WITH COUNT INTO ways SORT ways DESC, n LIMIT 10 RETURN [n, ways]""",
            lambda p: _most(
                Counter(
                    {n: ways for n, ways in self._walks(p["a"], 2).items() if n != p["a"] and n not in graph[p["a"]]}
                )
            ),
            f"""{_FROM}-[:Route]->()-[:Route]->(v) WHERE v.n <> a.n AND NOT EXISTS {{ MATCH (a)-[:Route]->(v) }}
                WITH v.n AS n, count(*) AS ways ORDER BY ways DESC, n LIMIT 10 RETURN [n, ways]""",
        )

        def alike(p: Params) -> list[tuple[int, int]]:
            similar = _most(Counter({n: ways for n, ways in self._walks(p["a"], 2).items() if n != p["a"]}))
            return _most(sum((self._walks(n, 1) for n, _ in similar), Counter[int]()))

        yield self._task(
            "collaborative filtering",
            """FOR v IN OUTBOUND @source routes FOR other IN INBOUND v routes FILTER other._id != @source
               COLLECT id = other._id, m = other.n WITH COUNT INTO shared SORT shared DESC, m LIMIT 10
               FOR w IN OUTBOUND id routes COLLECT n = w.n WITH COUNT INTO votes
               SORT votes DESC, n LIMIT 10 RETURN [n, votes]""",
            alike,
            f"""{_FROM}-[:Route]->()<-[:Route]-(other) WHERE other.n <> a.n
                WITH other, count(*) AS shared ORDER BY shared DESC, other.n LIMIT 10 MATCH (other)-[:Route]->(w)
                WITH w.n AS n, count(*) AS votes ORDER BY votes DESC, n LIMIT 10 RETURN [n, votes]""",
        )
        yield self._task(
            "reachable with one airline, each airport once",
            f"""FOR v, e, p IN 1..3 OUTBOUND @source routes
                OPTIONS {{order: "bfs", uniqueVertices: "global"}}
                FILTER p.edges[*].airline ALL == {_AIRLINE} SORT v.n RETURN v.n""",
            lambda p: sorted(nx.single_source_shortest_path_length(self._airline, p["a"], 3).keys() - {p["a"]}),
            f"{_FROM}-[:Route* SHORTEST 1..3 (e, _ | WHERE e.airline = {_AIRLINE})]->(v) RETURN v.n ORDER BY v.n",
        )

    def paths(self) -> Iterator[Task]:
        """Yield the searches between two airports."""
        graph, ends = self._graph, "@source TO @target routes"
        yield self._task(
            "shortest path",
            f"RETURN LENGTH(FOR v IN OUTBOUND SHORTEST_PATH {ends} RETURN v.n) - 1",
            lambda p: [nx.shortest_path_length(graph, p["a"], p["b"])],
            _BETWEEN.format("* SHORTEST 1..20") + " RETURN length(r)",
        )
        yield self._task(
            "weighted shortest path",
            f'RETURN SUM(FOR v, e IN OUTBOUND SHORTEST_PATH {ends} OPTIONS {{weightAttribute: "km"}} RETURN e.km)',
            lambda p: [nx.bidirectional_dijkstra(graph, p["a"], p["b"], "km")[0]],
        )
        yield self._task(
            "all shortest paths",
            f"FOR p IN OUTBOUND ALL_SHORTEST_PATHS {ends} COLLECT WITH COUNT INTO ways RETURN ways",
            lambda p: [self._walks(p["a"], nx.shortest_path_length(graph, p["a"], p["b"]))[p["b"]]],
            _BETWEEN.format("* ALL SHORTEST 1..20") + " RETURN count(*)",
        )
        yield self._task(
            "paths of up to two flights",
            f"FOR p IN 1..2 OUTBOUND K_PATHS {ends} COLLECT WITH COUNT INTO ways RETURN ways",
            lambda p: [sum(self._walks(p["a"], length)[p["b"]] for length in (1, 2))],
            _BETWEEN.format("*1..2") + " RETURN count(*)",
        )

        def five_shortest(p: Params) -> list[int]:
            lengths: list[int] = []
            for path in nx.shortest_simple_paths(graph, p["a"], p["b"], "km"):
                ways = math.prod(self._parallel[step] for step in pairwise(path))
                lengths += [nx.path_weight(graph, path, "km")] * min(ways, 5)
                if len(lengths) >= 5:
                    break
            return lengths[:5]

        yield self._task(
            "five shortest paths",
            f'FOR p IN OUTBOUND K_SHORTEST_PATHS {ends} OPTIONS {{weightAttribute: "km"}} LIMIT 5 RETURN p.weight',
            five_shortest,
        )
        yield self._task(
            "shortest path with a condition",
            f"""FOR p IN OUTBOUND K_SHORTEST_PATHS {ends} FILTER p.edges[*].airline ALL == {_AIRLINE}
                LIMIT 1 RETURN LENGTH(p.edges)""",
            lambda p: [nx.shortest_path_length(self._airline, p["a"], p["b"])],
            _BETWEEN.format(f"* SHORTEST 1..20 (e, _ | WHERE e.airline = {_AIRLINE})") + " RETURN length(r)",
        )

    def patterns(self) -> Iterator[Task]:
        """Yield the counts of shapes."""
        degrees = self._task(
            "degrees",
            """FOR a IN airports LET degree = LENGTH(FOR v IN OUTBOUND a routes RETURN 1)
               SORT degree DESC, a.n LIMIT 10 RETURN [a.n, degree]""",
            lambda _: _most(Counter(one.source for one in self._network)),
            """MATCH (a:Airport)-[:Route]->() WITH a.n AS n, count(*) AS degree ORDER BY degree DESC, n LIMIT 10
               RETURN [n, degree]""",
        )
        yield replace(degrees, inputs=[{}])
        yield self._task(
            "cycles of three flights",
            "FOR v IN 3..3 OUTBOUND @source routes FILTER v._id == @source COLLECT WITH COUNT INTO ways RETURN ways",
            lambda p: [self._walks(p["a"], 3)[p["a"]]],
            f"{_FROM}-[:Route]->()-[:Route]->()-[:Route]->(a) RETURN count(*)",
        )
        between = self._task(
            "pattern with two filtered ends",
            """FOR a IN airports FILTER a.country == @here FOR b IN 2..2 OUTBOUND a routes FILTER b.country == @there
               COLLECT WITH COUNT INTO ways RETURN ways""",
            lambda p: [
                sum(
                    ways
                    for a in self._graph
                    if country(a) == p["here"]
                    for b, ways in self._walks(a, 2).items()
                    if country(b) == p["there"]
                )
            ],
            "MATCH (a:Airport {country: $here})-[:Route]->()-[:Route]->(b:Airport {country: $there}) RETURN count(*)",
        )
        yield replace(between, inputs=[{"here": 20, "there": 30}])

    def algorithms(self) -> Iterator[Task]:
        """Yield the computations over the whole graph."""
        graph = self._graph
        ranks = self._page_ranks()
        yield Task(
            "PageRank",
            "FOR v, score IN PAGERANK(routes) LIMIT 10 RETURN [v.n, score]",
            grade=lambda _, found: (
                [n for n, _ in found] == [n for n, _ in ranks.most_common(TOP)]
                and all(abs(score / ranks[n] - 1) < 0.001 for n, score in found)
            ),
        )
        components = self._task(
            "components",
            "FOR v, part IN WEAK_COMPONENTS(routes) COLLECT id = part WITH COUNT INTO size SORT size DESC RETURN size",
            lambda _: sorted(map(len, nx.weakly_connected_components(graph)), reverse=True),
        )
        yield replace(components, inputs=[{}])
        undirected = nx.Graph(graph)

        def theirs(_params: Params) -> list[list[int]]:
            return list(map(list, nx.community.asyn_lpa_communities(undirected, "count", seed=1)))

        yield Task(
            "communities",
            "FOR v, community IN LABEL_PROPAGATION(routes) COLLECT id = community INTO members = v.n RETURN members",
            grade=self._grade_communities,
            peer=PeerCall(_NETWORKX, theirs),
        )

    def _grade_communities(self, _params: Params, found: list[list[int]]) -> float:
        """Return the share of airports whose community is the most frequent among their neighbors."""
        label = {n: community for community, members in enumerate(found) for n in members}
        if label.keys() != set(self._graph):
            return 0
        votes = {n: Counter[int]() for n in label}
        for one in self._network:
            votes[one.source][label[one.target]] += 1
        return sum(some[label[n]] == max(some.values()) for n, some in votes.items()) / len(label)

    def _page_ranks(self) -> Counter[int]:
        """Iterate by hand, because the function of NetworkX needs SciPy. Every airport has a route out."""
        index = {n: at for at, n in enumerate(self._graph)}
        sources, targets = np.array([(index[one.source], index[one.target]) for one in self._network]).T
        ranks, degrees = np.full(len(index), 1 / len(index)), np.bincount(sources)
        for _ in range(200):
            ranks = (1 - _DAMPING) / len(index) + _DAMPING * np.bincount(targets, (ranks / degrees)[sources])
        return Counter(dict(zip(index, ranks.tolist(), strict=True)))

    def _walks(self, start: int, length: int) -> Counter[int]:
        """Return in how many ways each airport is reached by a number of flights."""
        ways = Counter([start])
        for _ in range(length):
            previous, ways = ways, Counter()
            for source, count in previous.items():
                for target in self._graph[source]:
                    ways[target] += count * self._parallel[source, target]
        return ways

    def _task(self, name: str, statement: str, expected: Callable[[Params], Any], theirs: str = "") -> Task:
        """Without a statement for Kuzu, the specialist is `expected`, which calls NetworkX."""
        cypher, peer = self._cypher, None
        if not theirs:
            peer = PeerCall(_NETWORKX, expected)
        elif cypher:
            peer = PeerCall(kuzu.NAME, lambda params: cypher(theirs, params))
        return Task(name, statement, self._inputs, equal_to(expected), peer)
