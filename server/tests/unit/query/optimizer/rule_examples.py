"""The `explain` that the examples in the optimizer rules' docstrings call, and the collections that they read."""

from __future__ import annotations

from random import Random

from server.tests.unit.query.helpers import NOW_MS, ClusterStore
from server.tests.unit.query.memory_statistics import MemoryStatistics
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.indexes.secondary.routes import IndexRoute
from themis_server.query.engine import Statement, explain
from themis_server.query.explain import format_plan


def print_plan(query: str, *, nodes: int = 1, has_statistics: bool = False, rules: tuple[str, ...] = ()) -> None:
    """Print a query's plan as EXPLAIN shows it. `rules` are switches such as `-filter-early`."""
    plan = explain(Statement(query, rules=rules), _store(nodes, has_statistics), now_ms=NOW_MS, random=Random(0))
    print(format_plan(plan.steps, None).rstrip())


def _store(nodes: int, has_statistics: bool) -> MemoryStore:
    store = ClusterStore(nodes) if nodes > 1 else MemoryStore()
    for name, count in (("users", 100), ("orders", 900), ("items", 500), ("shops", 200)):
        store.create(name, [{"_key": f"k{number}"} for number in range(count)])
    store.create("knows", [{"_key": "k", "_from": "users/k0", "_to": "users/k1"}], model="graph")
    store.index("items", "price")
    store.index("shops", "at", is_geo=True)
    store.index("knows", "_from")
    store.create("rated", model="graph")
    store.index("rated", "_from", "stars")
    store.create("members", [{"_key": "k"}])
    store.index("members", "email")
    store.routes["members"] = (IndexRoute(store.indexes["members"][0], is_unique=True),)
    if has_statistics:
        store.create("agents", [{"_key": f"k{number}", "name": f"a{number}"} for number in range(50)])
        store.create("tickets", [{"_key": f"k{number}", "agent": f"k{number % 50}"} for number in range(250)])
        store.index("agents", "name")
        store.index("tickets", "agent")
        store.statistics = MemoryStatistics(store)
    return store
