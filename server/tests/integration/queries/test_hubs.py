"""A hub with 30,000 edges, searched with little memory: by a scan, by indexes, and by edges that are kept."""

from __future__ import annotations

from itertools import count
from typing import Any

import pytest

from server.tests.integration.queries.asking import NAMESPACE, Asking
from tools.waiting import wait_for

_EDGES = 30_000
_MEMORY_BYTES = 12 << 20
_FEW = 2000
_ONCE = "OPTIONS {order: 'bfs', uniqueVertices: 'global'}"
_FIRST = (
    "FOR v, e IN 1..3 OUTBOUND 'fans/hub' follows LIMIT 10 RETURN e._to",
    f"FOR v IN 1..3 ANY 'fans/f1' follows {_ONCE} LIMIT 10 RETURN v._key",
    "FOR v, e IN 2..3 ANY 'fans/f1' follows LIMIT 10 RETURN e._to",
    "FOR v IN ANY SHORTEST_PATH 'fans/f1' TO 'fans/f2' follows RETURN v._key",
    "FOR v IN ANY SHORTEST_PATH 'fans/f1' TO 'fans/f2' follows OPTIONS {weightAttribute: 'km'} RETURN v._key",
    "FOR p IN ANY ALL_SHORTEST_PATHS 'fans/f1' TO 'fans/f2' follows FOR v IN p.vertices RETURN v._key",
    "FOR p IN ANY K_SHORTEST_PATHS 'fans/f1' TO 'fans/f2' follows OPTIONS {weightAttribute: 'km'} "
    "FOR v IN p.vertices RETURN v._key",
)
_COUNTS = (
    "FOR v IN OUTBOUND 'fans/hub' follows COLLECT WITH COUNT INTO n RETURN n",
    f"FOR v IN 1..3 ANY 'fans/f1' follows {_ONCE} COLLECT WITH COUNT INTO n RETURN n",
)
_ALGORITHMS = (
    "FOR v, x IN PAGERANK(ANY follows) OPTIONS {weightAttribute: 'km'} LIMIT 10 RETURN [v._key, x]",
    "FOR v, x IN STRONG_COMPONENTS(follows) COLLECT AGGREGATE n = MAX(x) RETURN n",
)
_NO_INDEX = {"optimizer": {"rules": ["-follow-by-index"]}}
_turns = count()


@pytest.fixture(scope="module")
def hub(shop: Asking) -> Asking:
    call = shop.client.call
    call("createCollection", {"name": "follows", "model": "graph"}, namespace=NAMESPACE, expect=201)
    for end in ("from", "to"):
        call("createIndex", {"fields": [f"_{end}"], "name": end}, namespace=NAMESPACE, collection="follows", expect=202)
    shop.ask("FOR key IN ['hub', 'f1', 'f2'] INSERT {_key: key} INTO fans")
    shop.ask(f"FOR n IN 1..{_EDGES} INSERT {{_from: 'fans/hub', _to: CONCAT('fans/f', n), km: n}} INTO follows")
    return shop


def _asked(hub: Asking, query: str, **options: Any) -> tuple[list[Any], dict[str, Any]]:
    """Return the rows and the figures of a query that has little memory, and is never answered from memory."""
    answer = hub.ask(f"{query} /* {next(_turns)} */", options={"memory_limit": _MEMORY_BYTES, **options}).json()
    return answer["results"], answer["extra"]["stats"]


@pytest.mark.parametrize("query", _FIRST)
def test_the_first_rows_need_little_memory_and_by_indexes_few_edges(hub: Asking, query: str) -> None:
    rows, stats = _asked(hub, query, cache=False)
    assert (stats["documents_scanned"], stats["documents_looked_up"] < _FEW) == (0, True)
    assert len(rows) in (3, 10)
    assert _asked(hub, query, cache=False, **_NO_INDEX)[0] == rows


@pytest.mark.parametrize("query", _COUNTS)
def test_all_neighbours_are_counted_with_little_memory(hub: Asking, query: str) -> None:
    assert _asked(hub, query, cache=False)[0] == [_EDGES]


def test_too_many_paths_end_at_the_limit_and_the_node_goes_on(hub: Asking) -> None:
    query = "RETURN (FOR v, e, p IN 1..3 ANY 'fans/f1' follows RETURN p)"
    hub.ask(query, options={"memory_limit": _MEMORY_BYTES, "cache": False}, expect="query_limit")
    hub.work()


def test_kept_edges_give_the_same_also_after_the_hub_has_changed(hub: Asking) -> None:
    def are_kept() -> bool:
        _asked(hub, _FIRST[0], **_NO_INDEX)
        return any((hub.node.data / "columns").glob("*.note"))

    wait_for(are_kept, "the columns")
    hub.ask("FOR v, e IN OUTBOUND 'fans/hub' follows LIMIT 2, 3 REMOVE e IN follows")
    hub.ask("FOR n IN 1..3 INSERT {_from: 'fans/hub', _to: CONCAT('fans/new', n)} INTO follows")
    for query in _FIRST:
        assert _asked(hub, query)[0] == _asked(hub, query, cache=False)[0]
    for query in _COUNTS:
        assert _asked(hub, query)[0] == [_EDGES]
    for query in _ALGORITHMS:
        assert hub.rows(query) == hub.rows(query, options={"cache": False}) != []
