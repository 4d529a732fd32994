"""Filters on the `_id` or `_key` of a traversal's vertex. The model is the plan without any rule."""

from __future__ import annotations

from random import Random

import pytest

from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.pushdown_queries import network
from server.tests.unit.query.sharded_store import ShardedStore
from themis_server.query.store import Graph
from tools.matrices import seeds

VALUES = {
    "_id": ["'users/u0'", "'users/u2'", "URN('users/u1')", "'tasks/t1'", "'users/gone'", "u._id", "'invalid'"],
    "_key": ["'u0'", "'u2'", "CANONICAL('u1', 'key')", "'t1'", "'gone'", "u._key", "'users/u0'"],
}
_RESTARTS = 7876002
"""A seed with a search that gives up its index after some rows."""


def _condition(random):
    name = random.choice(list(VALUES))
    subject = random.choice(["v", "v", "v", "p.vertices[1]", "LAST(p.vertices)"]) + f".{name}"
    one, other = random.sample([*VALUES[name], "null", "7", "['users/u0']"], 2)
    return random.choice(
        [f"{subject} == {one}", f"{subject} IN [{one}, {other}]", f"p.vertices[*].{name} ALL IN [u.{name}, {one}]"]
    )


@pytest.mark.medium
@pytest.mark.parametrize("seed", [*seeds(4), _RESTARTS])
def test_rows_and_their_order_stay_the_same(seed):
    store = network(random := Random(seed))
    for _ in range(20):
        depth, direction = random.choice(["1", "0..1", "1..2", "2"]), random.choice(["INBOUND", "OUTBOUND", "ANY"])
        more = random.choice(["", "", "&& e.role == 'a'", f"|| {_condition(random)}", "SORT e.at, e._key LIMIT 2"])
        text = (
            f"FOR u IN users FILTER u.n < 3 RETURN (FOR v, e, p IN {depth} {direction} u GRAPH 'social' "
            f"FILTER {_condition(random)} {more} RETURN [v._id, e._key])"
        )
        scatters = isinstance(store, ShardedStore) and random.random() < 0.5
        assert run_query(text, store, scatters=scatters).rows == run_query(text, store, rules=["-all"]).rows, text


@pytest.fixture(scope="module", params=["_from _to,_to _from", "_from _to,_to"])
def store(request):
    made, ids = ShardedStore(), [f"{name}/k{n}" for name in ("books", "films") for n in range(150)]
    for name in ("books", "films"):
        made.create(name, [{"_key": f"k{n}"} for n in range(150)])
    ends = [pair for one in ids for pair in (("shops/hub", one), (one, "shops/hub"))]
    made.create("links", [{"_key": f"e{n}", "_from": a, "_to": b} for n, (a, b) in enumerate(ends)], "graph")
    made.graphs["trade"] = Graph("trade", ("links",), ("books",))
    for fields in request.param.split(","):
        made.index("links", *fields.split())
    return made.build()


@pytest.mark.parametrize("direction", ["INBOUND", "OUTBOUND", "ANY"])
@pytest.mark.parametrize(
    ("text", "value", "expected"),
    [
        ("{} FILTER v._id == @x", "books/k7", ["books/k7"]),
        ("{} FILTER v._id IN @x LIMIT 9", ["books/k7", "films/k9", 1], ["books/k7", "films/k9"]),
        ("LET d = DOCUMENT(@x) {} LET id = v._id FILTER d._id == id", "films/k9", ["films/k9"]),
        ("{} FILTER v._key == @x", "k7", ["books/k7", "films/k7"]),
        ("FOR keys IN @x {} FILTER v._key IN keys", [["none"], ["k7"]], ["books/k7", "films/k7"]),
    ],
)
def test_few_edges_of_a_hub_are_read(store, direction, text, value, expected):
    text = text.format(f"FOR v IN {direction} 'shops/hub' GRAPH 'trade'") + " RETURN v._id"
    for scatters in (False, True):
        found = run_query(text, store, {"x": value}, scatters=scatters)

        assert sorted(found.rows) == sorted(expected * (2 if direction == "ANY" else 1))
        assert found.execution.stats.documents_read <= 12
