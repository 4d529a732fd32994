"""Custom roles: privileges by collection, and what becomes of them when roles and collections change."""

from __future__ import annotations

from server.tests.access_client import outcome, urn
from server.tests.integration.access.tenants import DOCS, Tenants

READ = {"allow": ["read"]}
ALL = {"allow": ["read", "insert", "update", "delete"]}
SHOP = "/namespaces/shop/collections"


def test_a_role_reads_and_writes_only_what_it_names(tenants: Tenants) -> None:
    tenants.root.ok("PUT", f"/entity/{urn('shop', 1, 'notes')}", {"n": 1})
    ann = tenants.root.restricted({"docs": READ, "notes": ALL, "future": ALL})
    assert outcome(ann("GET", f"{DOCS}/entities/named")) == 200
    assert outcome(ann("PUT", f"{DOCS}/entities/named", {})) == "forbidden"
    assert outcome(ann("PUT", f"/entity/{urn('shop', 2, 'notes')}", {"n": 2})) == 201
    assert ann.query("FOR n IN notes SORT n.n RETURN n.n").json()["results"] == [1, 2]
    assert outcome(ann.query("INSERT {n: 3} INTO notes")) == 200
    assert outcome(ann.query("INSERT {n: 3} INTO docs")) == "forbidden"
    for name in ("links", "misspelled", "future"):
        assert outcome(ann("GET", f"/entity/{urn('shop', 1, name)}")) == "collection_not_found"
        assert outcome(ann("PUT", f"/entity/{urn('shop', 1, name)}", {})) == "collection_not_found"
        assert not ann.query(f"INSERT {{}} INTO {name}").is_success
    assert outcome(tenants.root("GET", f"{SHOP}/misspelled")) == "collection_not_found"


def test_a_path_that_cannot_enforce_a_restriction_refuses_it(tenants: Tenants) -> None:
    ann = tenants.root.restricted({"docs": READ | {"where": "doc.of == @auth.of"}}, of="x")
    refused = ann("GET", f"{DOCS}/size")
    assert outcome(refused) == "forbidden"
    assert "getCollectionSize is not available on 'docs'" in refused.json()["detail"]
