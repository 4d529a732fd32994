"""Counting the neighbors of a vertex takes the offsets of its adjacency lists, and reads no document."""

from __future__ import annotations

from collections import Counter
from random import Random

import pytest

from server.tests.unit.query.graph.graphs import CITIES, edge, graph
from server.tests.unit.query.helpers import run_query
from themis_server.query.graph.adjacency import Adjacency
from tools.matrices import seeds

pytestmark = pytest.mark.medium

NAMES = sorted(CITIES.split())
FORMS = [
    "LENGTH(FOR v IN {} RETURN 1)",
    "COUNT(FOR v, e IN {} RETURN e)",
    "LENGTH(FOR v IN {} RETURN v._id)",
    "FIRST(FOR v IN {} COLLECT WITH COUNT INTO n RETURN n)",
]


@pytest.mark.parametrize("direction", ["OUTBOUND", "INBOUND", "ANY"])
@pytest.mark.parametrize("has_columns", [False, True])
def test_degrees_are_counted_without_following_edges(direction, has_columns, monkeypatch):
    monkeypatch.delattr(Adjacency, "hops")
    for seed, form in zip(seeds(len(FORMS)), FORMS, strict=True):
        random = Random(seed)
        pairs, low = [random.choices(NAMES, k=2) for _ in range(25)], random.choice([0, 1])
        store = graph(NAMES, [f"{one}-{other}-{at}" for at, (one, other) in enumerate(pairs[1:])])
        store.create("lanes", [edge("-".join(pairs[0]), {}), edge("Bonn-Celle-x", {"_to": "invalid"})], "graph")
        store.has_columns = has_columns
        ends = {"OUTBOUND": slice(1), "INBOUND": slice(1, 2), "ANY": slice(2)}[direction]
        expected = Counter(name for pair in pairs for name in set(pair[ends]))

        search = f"{low}..1 {direction} c roads, lanes"
        found = run_query(f"FOR c IN cities SORT c._key RETURN {form.format(search)}", store)

        assert found.rows == [expected[name] + 1 - low for name in NAMES], seed
        assert not low or found.execution.stats.documents_looked_up == 0
