"""Small graphs to search."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from server.tests.unit.query.helpers import ClusterStore
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.store import Graph

CITIES = "Aachen Bonn Celle Dresden Essen"
ROADS = ("Aachen-Bonn", "Bonn-Celle", "Aachen-Celle", "Celle-Dresden", "Dresden-Aachen", "Essen-Essen")


def graph(
    vertices: Iterable[str] = CITIES.split(),
    edges: Iterable[str] = ROADS,
    more: Mapping[str, Mapping[str, Any]] | None = None,
    places: int = 1,
) -> MemoryStore:
    """Return a store with vertices in `cities` and edges in `roads`, each named as what it leads from and to.

    `more` are attributes of edges.
    """
    store = MemoryStore() if places == 1 else ClusterStore(places)
    store.create("cities", [{"_key": name, "first": name[0]} for name in vertices])
    store.create("roads", [edge(name, (more or {}).get(name, {})) for name in edges], "graph")
    store.graphs["map"] = Graph("map", ("roads",), ("cities",))
    return store


def edge(name: str, more: Mapping[str, Any]) -> dict[str, Any]:
    """Return an edge."""
    begins, ends = name.split("-")[:2]
    return {"_key": name, "_from": f"cities/{begins}", "_to": f"cities/{ends}", **more}
