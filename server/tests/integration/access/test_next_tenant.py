"""A namespace inherits nothing from an earlier one of its name, even if both tenants hold tokens of one user."""

from __future__ import annotations

import base64

from server.tests.access_client import Caller, outcome, urn
from server.tests.integration.access.tenants import MARKER, Tenants


def _next_tenant(tenants: Tenants, name: str) -> Caller:
    root = tenants.root
    root("DELETE", f"/namespaces/{name}?force=true")
    root.ok("POST", "/batch/put", {"items": [{"urn": urn(name, number), "doc": {}} for number in (1, 2, 3)]})
    return root.new_token(root.name, namespaces=[name])


def _upload(caller: Caller) -> str:
    path = f"/imports/{caller.ok('POST', '/imports', {'file_name': 'a.csv', 'size': 4})['import_id']}"
    caller.ok("POST", f"{path}/parts", {"part": 0, "data": base64.b64encode(b"a\n1\n").decode()})
    return path


def test_a_token_may_precede_its_namespace_and_ends_with_it(tenants: Tenants) -> None:
    single, double = [tenants.root.new_token(tenants.root.name, namespaces=one) for one in (["inn"], ["inn", "rival"])]
    _next_tenant(tenants, "inn")
    path = f"/entity/{urn('inn')}"
    assert outcome(single("GET", path)) == 200
    later = _next_tenant(tenants, "inn")
    assert [outcome(one("GET", path)) for one in (single, double, later)] == [
        "unauthenticated",
        "namespace_not_found",
        200,
    ]
    assert outcome(double("GET", f"/entity/{urn('rival')}")) == 200


def test_queries_and_cursors_are_not_inherited(tenants: Tenants) -> None:
    root = tenants.root
    _next_tenant(tenants, "lab").query(f"RETURN [SLEEP(0.01), '{MARKER}']", "lab")
    cursor = root.query(f"FOR d IN docs RETURN '{MARKER}'", "lab", batch_size=1, query_id="old").json()["cursor"]
    later = _next_tenant(tenants, "lab")
    root.ok("PUT", "/access/quotas/lab", {"concurrent_queries": 1})
    assert outcome(later.query("RETURN SLEEP(0.01)", "lab")) == 200
    assert [one["query"] for one in later.ok("GET", "/query/slow")["items"]] == ["RETURN SLEEP(0.01)"]
    assert later.ok("GET", "/query/running")["items"] == []
    assert outcome(later("POST", f"/query/cursor/{cursor}", {})) == "forbidden"
    assert MARKER in root("GET", "/query/slow").text


def test_audit_events_are_not_inherited(tenants: Tenants) -> None:
    for name in (MARKER, "mine"):
        later = _next_tenant(tenants, "firm")
        later.ok("POST", "/namespaces/firm/collections", {"name": name, "model": "document"})
    for path in ("/access/audit", "/access/audit?namespace=firm"):
        assert [word in later("GET", path).text for word in ("mine", MARKER, "dropNamespace")] == [True, False, False]
        assert MARKER in tenants.root("GET", path).text


def test_a_download_does_not_list_the_next_tenant(tenants: Tenants) -> None:
    _next_tenant(tenants, "mill")
    download = tenants.root.ok("POST", "/namespaces/mill/collections/docs/exports", {})["path"]
    _next_tenant(tenants, "mill")
    assert outcome(tenants["nobody"]("GET", download)) == "export_not_found"


def test_imports_are_not_inherited(tenants: Tenants) -> None:
    root, target = tenants.root, {"namespace": "yard", "collection": "loaded"}
    unused, started = _upload(_next_tenant(tenants, "yard")), _upload(root)
    root.ok("POST", f"{started}/start", target)
    later = _next_tenant(tenants, "yard")
    assert [outcome(later("GET", path)) for path in (unused, started)] == ["import_not_found"] * 2
    assert root.ok("GET", started)["state"] != "loading"
    assert outcome(later("GET", "/namespaces/yard/collections/loaded")) == "collection_not_found"
    assert root.ok("POST", f"{started}/start", target)["state"] == "loading"
