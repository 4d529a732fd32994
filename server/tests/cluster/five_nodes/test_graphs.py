"""Filtered path searches and graph algorithms on five nodes, where no node has all edges."""

from __future__ import annotations

import pytest

from themis import ThemisClient
from themis.errors import TransactionConflict

pytestmark = pytest.mark.slow

SIZES = "FOR v, c IN STRONG_COMPONENTS(roads) COLLECT component = c WITH COUNT INTO n RETURN n"
QUERIES = {
    SIZES: [12, 3],
    "FOR v, score IN PAGERANK(roads) RETURN DISTINCT ROUND(score * 1500)": [100],
    "FOR t IN towns FILTER t.n IN [3, 13] SORT t.n "
    "RETURN (FOR v IN PAGERANK(roads) OPTIONS {sources: t} LIMIT 2 RETURN v.n)": [[3, 4], [13, 14]],
    "FOR v, c IN WEAK_COMPONENTS(roads) OPTIONS {vertexCollections: 'towns'} FILTER c == 2 RETURN v.n": [15],
    "FOR p IN OUTBOUND K_SHORTEST_PATHS 'towns/t0' TO 'towns/t11' roads "
    "FILTER p.edges[*].toll ALL == false && p.vertices[*].n ALL < 12 RETURN LENGTH(p.edges)": [11],
    "FOR v, e, p IN 1..20 OUTBOUND 'towns/t0' roads OPTIONS {order: 'bfs', uniqueVertices: 'global'} "
    "FILTER p.edges[*].toll ALL == false RETURN v.n": list(range(1, 12)),
    "FOR v IN 1..40 OUTBOUND 'towns/t12' roads RETURN DISTINCT v.n": [13, 14, 12],
    "FOR v IN 1..40 ANY 'towns/t3' roads COLLECT n = v.n RETURN n": list(range(12)),
    "FOR t IN towns FILTER t.n < 2 FOR v IN 3..3 OUTBOUND t roads FILTER v.n > 3 COLLECT WITH COUNT INTO n RETURN n": [
        5**3
    ],
    "FOR t IN towns FOR u IN OUTBOUND t roads FOR v IN INBOUND u roads COLLECT WITH COUNT INTO n RETURN n": [15 * 25],
    "FOR t IN towns FILTER t.n > 13 SORT t.n RETURN LENGTH(FOR v IN ANY t roads RETURN 1)": [10, 0],
}


def _road(one, other, toll=False):
    return {"_from": f"towns/t{one}", "_to": f"towns/t{other}", "toll": toll}


def test_results_are_right_also_in_transactions_which_conflict_with_new_edges(cluster):
    """The graph has two rings, in which four of five parallel roads have a toll, and a town without roads."""
    with ThemisClient([node.endpoint for node in cluster.nodes], "map", timeout=120) as db:
        db.collection("towns").put_many({f"t{n}": {"n": n} for n in range(16)})
        following = {n: n + 1 for n in range(15)} | {11: 0, 14: 12}
        roads = {f"r{n}-{lane}": _road(n, to, lane > 0) for n, to in following.items() for lane in range(5)}
        db.batch_put("graph", "roads", roads)

        for text, expected in QUERIES.items():
            for _ in range(3):  # in a worker, then inline
                assert db.query(text) == expected, text
            for read_only in (False, True):
                with db.transaction(read_only=read_only) as transaction:
                    assert transaction.query(text) == expected, text

        def join_rings(transaction):
            transaction.query("FOR road IN @roads INSERT road INTO roads", {"roads": [_road(0, 12), _road(12, 0)]})
            assert transaction.query(SIZES) == [15]
            db.batch_put("graph", "roads", {"new": _road(0, 15)})

        with pytest.raises(TransactionConflict), db.transaction() as transaction:
            join_rings(transaction)
        assert db.query(SIZES) == [12, 3, 1]
