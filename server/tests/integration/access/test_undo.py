"""Undos across tenants, and in the audit log. The access table covers an undo within one namespace."""

from __future__ import annotations

from server.tests.access_client import outcome, urn
from server.tests.integration.access.tenants import Tenants
from tools.waiting import wait_for

_UNDO = "/namespaces/shop/history/undo"


def _write_in(tenants: Tenants, *namespaces: str) -> dict[str, str]:
    puts = [{"op": "put", "urn": urn(namespace, 77), "doc": {}} for namespace in namespaces]
    return {"write_id": tenants.root("POST", "/transactions", {"operations": puts}).headers["Themis-Write-Id"]}


def _finished(tenants: Tenants, name: str, body: dict[str, str]) -> dict[str, str]:
    job_id = tenants[name].ok("POST", _UNDO, body)["job_id"]
    undo = tenants[name].ok("GET", f"{_UNDO}s/{job_id}?max_wait_ms=20000")
    assert undo["state"] == "done", undo
    return undo


def test_the_write_of_another_tenant_looks_like_none(tenants: Tenants) -> None:
    body, unknown = _write_in(tenants, "rival"), "0" * 16
    tenants.root.ok("DELETE", f"/entity/{urn('rival', 77)}")
    one, other = [tenants["admin"]("POST", _UNDO, sent).json() for sent in (body, {"write_id": unknown})]
    assert one["detail"].replace(body["write_id"], unknown) == other["detail"]


def test_a_write_in_two_namespaces_needs_an_admin_of_all(tenants: Tenants) -> None:
    body = _write_in(tenants, "shop", "rival")
    assert outcome(tenants["admin"]("POST", _UNDO, body | {"dry_run": True})) == "forbidden"
    undo = _finished(tenants, "cluster", body)
    assert [one["collection"] for one in undo["collections"]] == ["docs", "rival/docs"]
    assert outcome(tenants["admin"]("GET", f"{_UNDO}s/{undo['job_id']}")) == "job_not_found"


def test_a_copy_into_a_new_namespace_needs_an_admin_of_all(tenants: Tenants) -> None:
    body = {"new_name": "earlier", "to": "2001-01-01T00:00:00Z"}
    found = [outcome(tenants[name]("POST", "/namespaces/shop/history/copy", body)) for name in ("admin", "cluster")]
    assert found == ["forbidden", "history_unavailable"]


def test_the_audit_log_links_an_undo_to_both_writes(tenants: Tenants) -> None:
    def events() -> list[dict[str, str]]:
        found = tenants["admin"].ok("GET", "/access/audit?namespace=shop&operation=undoWrite")["items"]
        return [one for one in found if one.get("details", {}).get("job_id") == undo["job_id"]]

    undo = _finished(tenants, "admin", body := _write_in(tenants, "shop"))
    (event,) = wait_for(events, "the event")
    assert event["user"] == tenants["admin"].name
    assert event["details"] == body | {"job_id": undo["job_id"], "written_as": undo["write_id"]}
