"""Who sees and controls the jobs of others. The access table covers a caller's own."""

from __future__ import annotations

from collections.abc import Callable

from server.tests.access_client import Caller
from server.tests.integration.access.tenants import MARKER, Tenants
from server.tests.integration.backup_cases import BYTES, plan
from tools.waiting import wait_for

CLUSTER = {"operator", "scraper", "cluster", "read_only"}


def _who(tenants: Tenants, can: Callable[[Caller], bool]) -> set[str]:
    return {name for name, caller in tenants.callers.items() if can(caller)}


def _viewers(tenants: Tenants, job: str) -> set[str]:
    viewers = _who(tenants, lambda caller: caller("GET", f"/jobs/{job}").is_success)
    assert _who(tenants, lambda caller: job in caller("GET", "/jobs").text) == viewers
    return viewers


def _controllers(tenants: Tenants, job: str, action: str) -> set[str]:
    return _who(tenants, lambda caller: caller("POST", f"/jobs/{job}/{action}").status_code in (200, 409))


def _ended(caller: Caller, kind: str) -> str:
    job = next(job["job_id"] for job in caller.ok("GET", "/jobs")["items"] if job["kind"] == kind)
    wait_for(lambda: "ended_at" in caller.ok("GET", f"/jobs/{job}"), "the end of the job", 60)
    return str(job)


def test_an_import_belongs_to_its_user_and_operators_do_not_see_its_name(tenants: Tenants) -> None:
    writer = tenants["writer"]
    path = "/imports/" + writer.ok("POST", "/imports", {"file_name": f"{MARKER}.json", "size": 1})["import_id"]
    writer.ok("POST", f"{path}/parts", {"part": 0, "data": "ew=="})  # {
    writer.ok("POST", f"{path}/start", {"namespace": "shop", "collection": "docs"})
    writer.ok("DELETE", path)
    job = _ended(writer, "import")

    tenant = {"writer", "admin", "narrowed"}
    assert _viewers(tenants, job) == tenant | CLUSTER
    assert _who(tenants, lambda caller: MARKER in caller("GET", f"/jobs/{job}").text) == tenant | {"cluster"}
    assert _controllers(tenants, job, "cancel") == tenant | {"operator", "cluster"}
    read_only = tenants.root.new_token(writer.name, read_only=True)
    assert read_only("POST", f"/jobs/{job}/cancel").status_code == 403


def test_an_operator_pauses_a_restore_and_only_the_admin_of_the_cluster_cancels_it(tenants: Tenants) -> None:
    job = tenants.root.ok("POST", "/api/admin/restores", plan("guarded"), **BYTES)["job_id"]

    assert _viewers(tenants, job) == CLUSTER
    assert _controllers(tenants, job, "pause") == {"operator", "cluster"}
    offered = [tenants[name].ok("GET", f"/jobs/{job}")["actions"] for name in ("scraper", "operator", "cluster")]
    assert offered == [[], ["resume"], ["resume", "cancel"]]
    assert _controllers(tenants, job, "cancel") == {"cluster"}
    _ended(tenants.root, "restore")


def test_an_operator_pauses_a_schema_change_and_only_an_admin_cancels_it(tenants: Tenants) -> None:
    body = {"collections": [{"name": "loaded", "model": "document", "load": True}]}
    job = tenants["admin"].ok("POST", "/namespaces/shop/schema-changes", body)["change_id"]
    admins = {"admin", "cluster", "narrowed"}

    assert _controllers(tenants, job, "pause") == admins | {"operator"}
    assert _controllers(tenants, job, "cancel") == admins
    _ended(tenants.root, "schema_change")


def test_only_operators_control_a_backup(tenants: Tenants) -> None:
    assert tenants.root("POST", "/api/admin/backups?encrypted=true", b"", **BYTES).is_success

    assert _controllers(tenants, _ended(tenants.root, "backup"), "cancel") == {"operator", "cluster"}


def test_the_next_tenant_of_a_name_does_not_see_the_jobs_of_the_last(tenants: Tenants) -> None:
    root = tenants.root
    root.ok("POST", "/namespaces", {"name": "relet"})
    root.ok("POST", "/query/detached", {"namespace": "relet", "query": "RETURN 1"})
    job = _ended(root, "query")
    assert job in root.new_user("admin relet")("GET", "/jobs").text

    root.ok("DELETE", "/namespaces/relet")
    root.ok("POST", "/namespaces", {"name": "relet"})

    assert root.new_user("admin relet").ok("GET", "/jobs")["items"] == []
    root.ok("DELETE", "/namespaces/relet")


def test_only_an_admin_stages_an_import(tenants: Tenants) -> None:
    for role, namespace, status in (("writer", "shop", 403), ("admin", "uncreated", 404), ("admin", "shop", 202)):
        caller = tenants.root.new_user(f"{role} {namespace}")
        body = {"namespace": namespace, "collection": "staged", "options": {"staged": True}}
        path = (
            "/imports/"
            + caller.ok("POST", "/imports", {"file_name": "empty.json", "size": 0, "allow_empty": True})["import_id"]
        )
        assert caller("POST", f"{path}/start", body).status_code == status
        caller.ok("DELETE", path)
