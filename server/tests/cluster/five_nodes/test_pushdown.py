"""Traversals and memberships read few documents on five nodes too, where no node has all shards."""

from __future__ import annotations

import pytest

from themis import ThemisClient

pytestmark = pytest.mark.slow

FOLLOWERS = "FOR v, e IN INBOUND 'users/u0' follows"
NEWEST = f"{FOLLOWERS} SORT e.at DESC LIMIT 10 RETURN v.n"
ADMINS = f"{FOLLOWERS} FILTER e.role == 'admin' SORT v.n RETURN v.n"
QUERIES = {
    NEWEST: list(range(599, 589, -1)),
    ADMINS: [200, 400],
    "FOR v, e, p IN 1..3 INBOUND 'users/u0' follows FILTER p.edges[*].role ALL == 'admin' SORT v.n RETURN v.n": [
        200,
        400,
    ],
    "FOR u IN users FILTER u.n < 3 && u._id IN (FOR f IN follows RETURN f._from) SORT u.n RETURN u.n": [1, 2],
    "FOR u IN users FILTER u.n < 3 && u._id NOT IN (FOR f IN follows RETURN f._from) RETURN u.n": [0],
    "FOR x IN UNION((FOR u IN users RETURN u.n), (FOR u IN users RETURN u.due)) FILTER x == 7 RETURN x": [7, 7],
    "FOR u IN users SORT u.due == null, u.due LIMIT 3 RETURN u.n": [1, 3, 5],
}


def _edge(n):
    return {"_from": f"users/u{n}", "_to": "users/u0", "at": n, "role": "guest" if n % 200 else "admin"}


def _check(reader, text, expected):
    rows = reader.query(text)
    assert rows == expected, text
    assert rows.stats.documents_scanned + rows.stats.documents_looked_up <= 40, text


def test_few_documents_are_read_also_in_transactions_and_from_global_indexes(cluster):
    with ThemisClient([node.endpoint for node in cluster.nodes], "social", timeout=120) as db:
        db.collection("users").put_many({f"u{n}": {"n": n, "due": n if n % 2 else None} for n in range(600)})
        db.batch_put("graph", "follows", {f"f{n}": _edge(n) for n in range(1, 600)})
        for name, *fields in map(
            str.split, ("follows _to at", "follows _to role", "follows _from", "users n", "users due")
        ):
            db.create_index(name, fields, wait=True)

        for text, expected in QUERIES.items():
            for _ in range(3):  # in a worker, then inline
                _check(db, text, expected)
            for read_only in (False, True):
                with db.transaction(read_only=read_only) as transaction:
                    _check(transaction, text, expected)

        with db.transaction() as transaction:
            transaction.query(f"{FOLLOWERS} SORT e.at DESC LIMIT 1 REMOVE e IN follows")
            transaction.query("INSERT @edge INTO follows", {"edge": _edge(7) | {"at": 597.5, "role": "admin"}})
            _check(transaction, NEWEST, newest := [598, 7, *range(597, 589, -1)])
            _check(transaction, ADMINS, [7, 200, 400])

        db.create_index("follows", ["_to", "at", "role"], scope="global", wait=True)
        db.create_index("follows", ["_to", "role", "at"], scope="global", wait=True)
        _check(db, NEWEST, newest)
        _check(db, ADMINS, [7, 200, 400])
