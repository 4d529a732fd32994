"""Over the routes of the demo's flights, searches find what networkx finds."""

from __future__ import annotations

from itertools import islice
from typing import Any

import networkx as nx
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from server.tests.unit.query.graph.graphs import graph
from server.tests.unit.query.helpers import rows
from server.tests.unit.query.memory_store import MemoryStore
from tools.demo import dataset

pytestmark = pytest.mark.medium


@pytest.fixture(scope="module")
def routes() -> tuple[MemoryStore, Any]:
    flights = dataset.rows("flights")
    origin, dest, distance = map(next(flights).index, ("origin", "dest", "distance"))
    miles = {(row[origin], row[dest]): int(row[distance]) for row in flights}
    known: Any = nx.Graph()
    known.add_weighted_edges_from([(*ends, far) for ends, far in miles.items()])
    edges = {"-".join(ends): {"miles": far} for ends, far in miles.items()}
    assert len(known.edges) == len(edges) == 224
    return graph(sorted(known), edges, edges), known


@settings(max_examples=25, deadline=None)
@given(data=st.data())
def test_airports_are_as_far_apart(routes: tuple[MemoryStore, Any], data: st.DataObject) -> None:
    store, known = routes
    start, end = data.draw(st.lists(st.sampled_from(sorted(known)), min_size=2, max_size=2, unique=True))
    near = f"""FOR v, e, p IN 0..2 ANY 'cities/{start}' roads OPTIONS {{order: 'bfs', uniqueVertices: 'global'}}
      RETURN [v._key, LENGTH(p.edges)]"""
    assert dict(rows(near, store)) == nx.single_source_shortest_path_length(known, start, cutoff=2)
    ends = f"'cities/{start}' TO 'cities/{end}' roads"
    shortest = rows(f"FOR p IN ANY ALL_SHORTEST_PATHS {ends} RETURN p.vertices[*]._key", store)
    assert sorted(shortest) == sorted(nx.all_shortest_paths(known, start, end))
    best = f"FOR p IN ANY K_SHORTEST_PATHS {ends} OPTIONS {{weightAttribute: 'miles'}} LIMIT 4 RETURN p.weight"
    expected = islice(nx.shortest_simple_paths(known, start, end, "weight"), 4)
    assert rows(best, store) == [nx.path_weight(known, path, "weight") for path in expected]
