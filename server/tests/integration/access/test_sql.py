"""SQL under access control: processes, cursors, revocation, quotas, saved queries and the audit log."""

from __future__ import annotations

import os
import signal
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import httpx
import pytest

from server.tests.access_client import REVOCATIONS, Caller, enforce, outcome, urn
from server.tests.confinement import need_confinement, why_unconfined
from server.tests.integration.queries.asking import sql_processes
from server.tests.process import Fleet, Node
from tools.waiting import wait_for

pytestmark = pytest.mark.medium

OWN = {"allow": ["read"], "where": "doc.tenant == @auth.tenant"}
ENDLESS = "SELECT sum(hash(range)) FROM docs, range(1000000000000)"
SAVED = "/namespaces/shop/queries"
WITHOUT_LANDLOCK = """
import ctypes, errno, os, sys
seccomp = ctypes.CDLL("libseccomp.so.2")
seccomp.seccomp_init.restype = ctypes.c_void_p
rules = ctypes.c_void_p(seccomp.seccomp_init(0x7FFF0000))
assert not seccomp.seccomp_rule_add(rules, 0x50000 | errno.ENOSYS, 444, 0) and not seccomp.seccomp_load(rules)
os.execvp(sys.argv[1], sys.argv[1:])
"""
"""Runs a command as on a kernel that lacks the call landlock_create_ruleset."""


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    need_confinement()
    with Fleet(tmp_path_factory.mktemp("sql")) as fleet:
        yield fleet.start(settings={"audit.data_access": "all", "query.workers_idle_max": 100})
        fleet.check_logs()


@pytest.fixture(scope="module")
def root(node: Node) -> Iterator[Caller]:
    with httpx.Client(base_url=node.endpoint, timeout=60) as http:
        admin = enforce(http)
        for number, tenant in enumerate(["acme", "acme", "globex"], 1):
            admin.ok("PUT", f"/entity/{urn('shop', number, 'notes')}", {"n": number, "tenant": tenant})
        admin.ok("PUT", "/namespaces/shop/roles/member", {"collections": {"notes": OWN}})
        yield admin


def sql(caller: Caller, text: str, **members: object) -> httpx.Response:
    return caller("POST", "/query/sql", {"query": text, "namespace": "shop", **members})


@pytest.mark.parametrize(("mode", "kind"), [("enforced", "refused"), ("observe", "would_refuse")])
def test_only_naming_an_unreadable_table_is_audited_as_a_refusal(root: Caller, mode: str, kind: str) -> None:
    member = root.restricted({"notes": {"allow": ["read"]}})
    root.ok("PUT", "/access/mode", {"mode": mode})
    try:
        allowed = [sql(member, text) for text in ("FROM notes", "WITH own AS (FROM notes) FROM own")]
        hidden = sql(member, "FROM notes, DOCS")
    finally:
        root.ok("PUT", "/access/mode", {"mode": "enforced"})
    assert [one.is_success for one in (*allowed, hidden)] == [True, True, mode == "observe"]
    events = wait_for(lambda: root.ok("GET", f"/access/audit?user={member.name}&kind={kind}")["items"], "the event")
    assert {(one["request_id"], one["namespace"]) for one in events} == {(hidden.headers["x-request-id"], "shop")}


def test_a_process_serves_one_caller_and_one_end_user(node: Node, root: Caller) -> None:
    web = root.new_service("member")
    totals = [(root.new_user("reader shop"), 6), (root.new_user("reader shop"), 6)]
    totals += [(web.acting("member", tenant="acme"), 3), (web.acting("member", tenant="acme", user="bo"), 3)]
    totals += [(web.acting("member", tenant="globex", user="cy"), 3)]
    known = set(sql_processes(node))
    for caller, total in totals:
        for _ in range(2):
            assert sql(caller, "SELECT sum(n) AS n FROM notes").json()["results"] == [{"n": total}]
        (started,) = set(sql_processes(node)) - known
        known.add(started)


def test_a_cursor_and_a_listing_belong_to_their_caller(root: Caller) -> None:
    ann, bo = [root.acting("member", user=name, tenant="acme") for name in ("ann", "bo")]
    cursor = sql(ann, "SELECT n FROM notes ORDER BY n", batch_size=1, query_id="anns").json()["cursor"]
    assert outcome(bo("POST", f"/query/cursor/{cursor}", {})) == "cursor_not_found"
    assert not bo.ok("DELETE", "/query/running/anns")["stopped"]
    assert [len(one.ok("GET", "/query/running")["items"]) for one in (ann, bo)] == [1, 0]
    assert ann.ok("GET", "/query/running")["items"][0]["language"] == "sql"
    assert ann.ok("POST", f"/query/cursor/{cursor}", {})["results"] == [{"n": 2}]


@pytest.mark.parametrize("what", REVOCATIONS)
def test_a_revocation_stops_a_statement_and_a_cursor(root: Caller, what: str) -> None:
    reader = root.new_user("reader shop", "reader bank")
    cursor = sql(reader, "FROM docs", batch_size=1).json()["cursor"]
    with ThreadPoolExecutor(1) as pool:
        reply = pool.submit(sql, reader, ENDLESS, options={"max_runtime_ms": 600_000})
        wait_for(lambda: '"running"' in root("GET", "/query/running").text, "the statement to run")
        root.ok("DELETE", REVOCATIONS[what](reader))
        assert outcome(reply.result()) in ("forbidden", "namespace_not_found")
    assert root.ok("GET", "/query/running")["items"] == []
    assert reader("POST", f"/query/cursor/{cursor}", {}).is_error


def test_a_revocation_before_its_tables_are_read_is_no_missing_table(node: Node, root: Caller) -> None:
    reader, known = root.new_user("reader shop", "reader bank"), set(sql_processes(node))
    assert sql(reader, "SELECT 1").is_success
    (pid,) = set(sql_processes(node)) - known
    os.kill(pid, signal.SIGSTOP)
    with ThreadPoolExecutor(1) as pool:
        reply = pool.submit(sql, reader, "FROM docs", query_id="paused")
        wait_for(lambda: "paused" in root("GET", "/query/running").text, "the statement to start")
        root.ok("DELETE", REVOCATIONS["grant"](reader))
        os.kill(pid, signal.SIGCONT)
        assert outcome(reply.result()) == "forbidden"


def test_only_a_caller_from_whom_nothing_is_hidden_gets_counters(root: Caller) -> None:
    callers = root.new_user("reader shop"), root.acting("member", tenant="acme")
    used = [
        sql(one, "SELECT count(DISTINCT range) FROM notes, range(200000)").json()["extra"]["stats"] for one in callers
    ]
    assert [one["memory_bytes_max"] > 0 for one in used] == [True, False]


def test_a_statement_counts_against_the_quota_of_concurrent_queries(root: Caller) -> None:
    reader = root.new_user("reader bank")
    root.ok("PUT", "/access/quotas/bank", {"concurrent_queries": 1})
    assert len(sql(reader, "FROM docs", namespace="bank").json()["results"]) == 20
    with ThreadPoolExecutor(1) as pool:
        pool.submit(sql, reader, ENDLESS, namespace="bank", query_id="busy")
        wait_for(lambda: "busy" in reader("GET", "/query/running").text, "the statement to run")
        refusals = [sql(reader, "SELECT 1", namespace="bank"), reader.query("RETURN SLEEP(0)", "bank")]
        reader.ok("DELETE", "/query/running/busy")
    assert list(map(outcome, refusals)) == ["rate_limited"] * 2


def test_the_audit_log_has_the_tables_and_the_end_user_but_no_text(root: Caller) -> None:
    web = root.new_service("member")
    for _ in range(2):  # the second has its table from the cache
        assert sql(web.acting("member", tenant="acme"), "SELECT 's3cret' FROM notes").is_success
    path = f"/access/audit?kind=data&user={web.name}&operation=querySql"
    events = wait_for(lambda: len(items := root.ok("GET", path)["items"]) == 2 and items, "the events")
    assert [(one["namespace"], one["details"], one["acting_for"]) for one in events] == [
        ("shop", {"read": "notes"}, "ann")
    ] * 2
    assert "s3cret" not in str(events)


def test_an_export_has_only_the_rows_of_its_caller(root: Caller) -> None:
    request = {"query": "SELECT n FROM notes", "namespace": "shop", "language": "sql"}
    export = root.acting("member", tenant="globex").ok("POST", "/query/exports", request)
    assert root("GET", export["path"]).text == '{"n":3}\n'


def test_a_saved_statement_runs_with_its_callers_rights_and_parameters(root: Caller) -> None:
    saved = {"query": "SELECT n FROM notes WHERE n >= $least ORDER BY n", "params": {"least": 1}, "language": "sql"}
    assert root.ok("PUT", f"{SAVED}/numbers", saved)["language"] == "sql"
    assert root("GET", f"{SAVED}/numbers/rows.csv?@least=2").text.split() == ["n", "2", "3"]
    member = root.acting("member", tenant="globex")
    assert member.ok("GET", f"{SAVED}/numbers/rows.json")["results"] == [{"n": 3}]
    dashboard = root.new_token(root.name, namespaces=["shop"], saved_query="numbers")
    assert len(dashboard.ok("GET", f"{SAVED}/numbers/rows.json")["results"]) == 3
    assert outcome(dashboard("GET", f"{SAVED}/numbers/rows.json?@least=3")) == "forbidden"
    settable = root.new_token(root.name, namespaces=["shop"], saved_query="numbers", query_parameters=["least"])
    assert settable.ok("GET", f"{SAVED}/numbers/rows.json?@least=3")["results"] == [{"n": 3}]
    assert outcome(settable("GET", f"{SAVED}/numbers/rows.json?@least=3 OR true")) == "invalid_parameter"
    assert outcome(sql(dashboard, "FROM notes")) == "unauthenticated"
    root.ok("PUT", f"{SAVED}/hidden", {"query": "FROM public.DOCS", "language": "sql"})
    assert [one["name"] for one in member.ok("GET", SAVED)["items"]] == ["numbers"]


def test_where_the_kernel_cannot_confine_it_only_admins_of_all_namespaces_use_it(tmp_path) -> None:
    with Fleet(tmp_path) as fleet:
        node = fleet.start(wrapper=[] if why_unconfined() else [sys.executable, "-c", WITHOUT_LANDLOCK])
        with httpx.Client(base_url=node.endpoint, timeout=60) as http:
            admin = enforce(http)
            assert sql(admin, "SELECT count(*) AS n FROM docs").json()["results"] == [{"n": 20}]
            narrowed = admin.new_token(admin.name, read_only=True)
            for caller in (admin.new_user("admin shop"), narrowed, admin.acting("reader")):
                problem = sql(caller, "SELECT 1").json()
                assert (problem["code"], (why_unconfined() or "Landlock") in problem["detail"]) == ("forbidden", True)
