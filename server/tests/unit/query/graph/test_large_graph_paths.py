"""The code paths for hubs and large graphs give the same rows; tested on small graphs with lowered limits."""

from __future__ import annotations

import random
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from itertools import islice
from typing import Any
from unittest import mock

import networkx as nx
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from server.tests.unit.query.graph.graphs import graph
from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server._generated.names import uuid_of_name
from themis_server.query.graph import (
    dijkstra,
    document_cache,
    edge_arrays,
    edges,
    endpoints,
    k_paths,
    shortest,
    traversal,
    vertices,
)
from themis_server.storage.references import EDGE_ENDPOINTS

pytestmark = pytest.mark.medium

# These uuids begin alike and end with zeros, which arrays of bytes would drop.
_KEYS = ["a", "b", "c", "d", *[f"00000000-0000-4000-8000-00000000{at:02x}00" for at in (1, 2, 3)]]
_VERTICES = st.integers(0, len(_KEYS) - 1)
_SPELLINGS = st.integers(0, 2)
_EDGES = st.lists(st.tuples(_VERTICES, _SPELLINGS, _VERTICES, _SPELLINGS), min_size=4, max_size=16)
_NO_ENDS = st.lists(st.sampled_from([None, 1, ["v/a"], "a", "elsewhere/a"]), max_size=2)
_DIRECTIONS = st.sampled_from(["OUTBOUND", "INBOUND", "ANY"])
_SEARCHES = st.sampled_from(
    [
        "FOR v, e IN 0..3 {way} 'v/a' e LIMIT 200 RETURN [v.n, e._key]",
        "FOR v, e IN 1..3 {way} 'v/a' e PRUNE v.n == 2 LIMIT 200 RETURN [v.n, e._key]",
        "FOR v IN 1..9 {way} 'v/a' e OPTIONS {{order: 'bfs', uniqueVertices: 'global'}} RETURN v.n",
        "FOR s IN v FOR w IN 2..3 {way} s e OPTIONS {{order: 'bfs', uniqueVertices: 'global'}} RETURN [s.n, w.n]",
    ]
)
_SMALL = (
    (edges, "_ARRAYS_MIN", 0),
    (edge_arrays, "_EDGES_MAX", 3),
    (dijkstra, "_EDGES_PER_SLICE", 1),
    (k_paths, "_HUB_DEGREE", 1),
    (shortest, "_SLICE_BASE", 1),
    (shortest, "_SLICE_PER_VERTEX", 0),
    (document_cache, "_CACHE_ENTRIES_MAX", 2),
    (endpoints, "_UNPACKED_MAX", 1),
    (endpoints, "_INTERNED_MAX", 2),
    (vertices, "_NAME_BATCH_SIZE", 2),
    (vertices, "_NAMES_MAX", 3),
    (traversal, "_BATCH_MAX", 2),
)

_Edge = tuple[int, int, int, int]


@contextmanager
def _small_limits() -> Iterator[None]:
    with ExitStack() as stack:
        for module, name, value in _SMALL:
            stack.enter_context(mock.patch.object(module, name, value))
        yield


def _reference(vertex: int, spelling: int) -> str:
    key = _KEYS[vertex]
    uuid = uuid_of_name(key) if len(key) == 1 else key
    return (f"v/{key}", f"v/{uuid}", f"urn:themis:document:default:v:{uuid}")[spelling]


def _graph(found: list[_Edge], no_ends: list[Any]) -> MemoryStore:
    store = MemoryStore()
    store.has_all_data = True
    store.create("v", [{"_key": key, "n": at} for at, key in enumerate(_KEYS)])
    ends = [*[(_reference(*edge[:2]), _reference(*edge[2:])) for edge in found], *[("v/a", end) for end in no_ends]]
    store.create("e", [{"_key": f"e{at}", "_from": one, "_to": other} for at, (one, other) in enumerate(ends)], "graph")
    return store


def _with_every_strategy(text: str, store: MemoryStore) -> list[list[Any]]:
    """Ask by a scan, by indexes that find little together, by columns with changes, and by current ones."""
    with _small_limits():
        found = [run_query(text, store).rows]
        for end in EDGE_ENDPOINTS:
            store.index("e", end)
        store.few = 2
        found.append(run_query(text, store).rows)
        for store.has_columns, store.has_all_in_columns in ((True, False), (True, True)):
            found.append(run_query(text, store).rows)
    return found


@settings(max_examples=80, deadline=None)
@given(_EDGES, _NO_ENDS, _SEARCHES, _DIRECTIONS)
def test_a_traversal_finds_the_same(found: list[_Edge], no_ends: list[Any], search: str, way: str) -> None:
    store, text = _graph(found, no_ends), search.format(way=way)
    expected = run_query(text, store).rows
    assert _with_every_strategy(text, store) == [expected] * 4


@settings(max_examples=60, deadline=None)
@given(_EDGES, _DIRECTIONS)
def test_sides_that_take_turns_find_one_and_the_same_shortest_path(found: list[_Edge], way: str) -> None:
    text = f"FOR v, e IN {way} SHORTEST_PATH 'v/a' TO 'v/b' e RETURN [v.n, e._key]"
    first, *others = _with_every_strategy(text, _graph(found, []))
    assert others == [first] * 3

    known: nx.Graph[int] = nx.Graph() if way == "ANY" else nx.DiGraph()
    known.add_nodes_from([0, 1])
    known.add_edges_from([(end, begin) if way == "INBOUND" else (begin, end) for begin, _, end, _ in found])
    if nx.has_path(known, 0, 1):
        assert [vertex for vertex, _ in first] in nx.all_shortest_paths(known, 0, 1)
    else:
        assert not first


@pytest.mark.parametrize("kind", ["{} ALL_SHORTEST_PATHS", "1..4 {} K_PATHS"])
@settings(max_examples=60, deadline=None)
@given(_EDGES, _DIRECTIONS)
def test_no_path_is_lost_at_a_hub(kind: str, found: list[_Edge], way: str) -> None:
    text = f"FOR p IN {kind.format(way)} 'v/a' TO 'v/b' e RETURN p.edges[*]._key"
    store = _graph(found, [])
    expected = sorted(run_query(text, store).rows)
    first, *others = _with_every_strategy(text, store)
    assert (sorted(first), others) == (expected, [first] * 3)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(8))
def test_sides_that_pause_at_every_edge_find_the_cheapest_paths(seed: int) -> None:
    chance = random.Random(seed)
    known: Any = nx.gnm_random_graph(60, 200, seed, directed=True)
    for begin, end in known.edges:
        known[begin][end]["km"] = chance.choice([0, 0, 1, 2, 3, 5, 8, 13, 40])
    more = {f"{begin}-{end}": known[begin][end] for begin, end in known.edges}
    text = """FOR p IN OUTBOUND K_SHORTEST_PATHS 'cities/0' TO @end roads OPTIONS {weightAttribute: 'km'}
      LIMIT 4 RETURN [p.weight, p.vertices[*]._key]"""
    store = graph(map(str, known), more, more)
    for end in nx.descendants(known, 0):
        with _small_limits():
            found = run_query(text, store, {"end": f"cities/{end}"}).rows
        best = islice(nx.shortest_simple_paths(known, 0, end, "km"), 4)
        assert [weight for weight, _ in found] == [nx.path_weight(known, path, "km") for path in best]
        assert all(nx.is_simple_path(known, [int(key) for key in keys]) for _, keys in found)
