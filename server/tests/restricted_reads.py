"""What a caller under a row policy reads, on any node: the checks that one node and a cluster share."""

from __future__ import annotations

import json
from typing import Any

from server.tests.access_client import Caller, outcome, urn
from server.tests.cluster.harness import until

OWN = {"allow": ["read"], "where": "doc.tenant == @auth.tenant"}
MASKED = OWN | {"hide": ["email"]}
COUNT = 240
TENANTS = 12


def article(n: int) -> dict[str, Any]:
    """Return a document of the collections."""
    return {"n": n, "tenant": f"t{n % TENANTS}", "email": f"e{n}", "code": f"c{n}", "place": [n % 7, n % 5]}


def fill(root: Caller, collection: str, *indexes: dict[str, Any]) -> None:
    """Create a collection of articles, and wait for its indexes."""
    items = [{"urn": urn("shop", n, collection), "doc": article(n)} for n in range(COUNT)]
    root.ok("POST", "/batch/put", {"items": items})
    path = f"/namespaces/shop/collections/{collection}/indexes"
    for index in indexes:
        root.ok("POST", path, index)
    until(lambda: all(one["state"] == "ready" for one in root.ok("GET", path)["items"]), "the indexes")


def rows(caller: Caller, text: str, **members: object) -> list[Any]:
    """Return the first batch of a query that must succeed."""
    response = caller.query(text, **members)
    assert response.is_success, response.text
    return list(response.json()["results"])


def listed(caller: Caller, collection: str, limit: int, query: str = "") -> list[list[dict[str, Any]]]:
    """Return the documents of each page of a listing."""
    path, pages, cursor = f"/namespaces/shop/collections/{collection}/entities?include=doc&limit={limit}{query}", [], ""
    while cursor is not None:
        page = caller.ok("GET", path + (cursor and f"&cursor={cursor}"))
        pages.append([item["doc"] for item in page["items"]])
        cursor = page.get("cursor")
    return pages


def check_direct_reads(caller: Caller, collection: str, visible: dict[int, dict[str, Any]]) -> None:
    """Check gets, batches, listings and counts, given the visible documents by their numbers."""
    here, expected = f"/namespaces/shop/collections/{collection}", list(visible.values())
    for n in (0, 1, 2, 13, COUNT):
        found = caller("GET", f"/entity/{urn('shop', n, collection)}")
        assert (found.json() if found.is_success else outcome(found)) == visible.get(n, "entity_not_found")
    items = caller.ok("POST", "/batch/get", {"urns": [urn("shop", n, collection) for n in range(30)]})["items"]
    assert [one.get("doc") or one["error"]["code"] for one in items] == [
        visible.get(n, "entity_not_found") for n in range(30)
    ]
    for limit in (1000, 11, 7):  # no page is short or empty, which would tell of hidden rows
        pages = [expected[at : at + limit] for at in range(0, len(expected), limit)] or [[]]
        assert listed(caller, collection, limit) == pages
    for level in ("strong", "eventual", "snapshot"):
        counted = caller.ok("GET", f"{here}/count?consistency={level}")
        assert counted["count"] == sum(one["count"] for one in counted["shards"]) == len(expected)
    find = {"namespace": "shop", "collection": collection, "op": "find", "limit": 4, "skip": 2}
    assert [one["n"] for one in caller.ok("POST", "/documents/read", find)["results"]] == list(visible)[2:6]


def check_queries(caller: Caller, collection: str, visible: dict[int, dict[str, Any]]) -> None:
    """Check queries on their first execution, and when they are prepared or cached."""
    documents, numbers = list(visible.values()), list(visible)
    emails = [one["n"] for one in documents if one.get("email") in ("e1", "e2", "e13")]
    cases = {
        "FOR d IN @@c SORT d.n RETURN UNSET(d, '_key', '_id', '_rev')": documents,
        "FOR d IN @@c SORT d.n DESC LIMIT 1, 3 RETURN d.n": numbers[::-1][1:4],
        "RETURN LENGTH(@@c)": [len(numbers)],
        "FOR d IN @@c FILTER d.n < 100 COLLECT WITH COUNT INTO n RETURN n": [sum(n < 100 for n in numbers)],
        "FOR d IN @@c FILTER d.email IN ['e1', 'e2', 'e13'] SORT d.n RETURN d.n": emails,
        "FOR c IN ['c1', 'c2'] FOR d IN @@c FILTER d.code == c RETURN d.n": [n for n in (1, 2) if n in visible],
        "FOR d IN @@c FILTER d.code == 'c2' RETURN d.n": [2] if 2 in visible else [],
        "FOR d IN @@c FILTER d.tenant == 't2' COLLECT WITH COUNT INTO n RETURN n": [
            sum(one.get("tenant") == "t2" for one in documents)
        ],
        "FOR d IN @@c FILTER GEO_DISTANCE(d.place, [1, 1]) < 9 SORT d.n RETURN d.n": [
            n for n in numbers if n % 35 == 1
        ],
        f"RETURN DOCUMENT(@@c, '{urn('shop', 1)[-36:]}').email": [visible.get(1, {}).get("email")],
        f"FOR d IN @@c FILTER d.n IN {json.dumps(numbers)} OR FAIL(d.code) COLLECT WITH COUNT INTO n RETURN n": [
            len(numbers)
        ],
    }
    for text, expected in cases.items():
        statement = {"namespace": "shop", "query": text, "params": {"@c": collection}}
        for options in ({}, {}, {}, {"consistency": "snapshot"}):
            assert caller.ok("POST", "/query/aql", statement | {"options": options})["results"] == expected, text
        assert caller.ok("POST", "/transactions/query", {"statement": statement})["results"] == expected, text


def check_tables(caller: Caller, collection: str, visible: dict[int, dict[str, Any]]) -> None:
    """Check the rows and the columns of a SQL table, when it is built and when it is cached."""
    text = f"SELECT * EXCLUDE (_id, _ref) FROM {collection} ORDER BY _key"
    for options in ({}, {}, {"consistency": "snapshot"}):
        found = caller.ok("POST", "/query/sql", {"namespace": "shop", "query": text, "options": options})
        assert [one["name"] for one in found["columns"]] == ["_key", *sorted(set().union(*visible.values()))]
        shown = [
            {name: value for name, value in row.items() if name != "_key" and value is not None}
            for row in found["results"]
        ]
        assert shown == list(visible.values())


def callers_of(root: Caller, collection: str) -> list[tuple[Caller, dict[int, dict[str, Any]]]]:
    """Return callers with different roles and attributes, each with the documents that it sees."""

    def seen(tenant: str | None, *hidden: str) -> dict[int, dict[str, Any]]:
        found = [article(n) for n in range(COUNT) if tenant in (None, article(n)["tenant"])]
        return {one["n"]: {name: value for name, value in one.items() if name not in hidden} for one in found}

    member, support = (
        root.new_role({collection: OWN}),
        root.new_role({collection: {"allow": ["read"], "hide": ["email"]}}),
    )
    return [
        (root, seen(None)),
        (root.new_user(f"{member} shop", attributes={"tenant": "t1"}), seen("t1")),
        (root.new_user(f"{member} shop", attributes={"tenant": "t2"}), seen("t2")),
        (root.new_user(f"{member} shop"), {}),
        (
            root.restricted({collection: OWN | {"hide": ["email", "tenant"]}}, tenant="t1"),
            seen("t1", "email", "tenant"),
        ),
        (
            root.new_user(f"{member} shop", f"{support} shop", attributes={"tenant": "t1"}),
            seen(None, "email") | seen("t1"),
        ),
    ]
