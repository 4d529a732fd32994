"""What the audit log records, and who may read it. `unit/admin/test_audit_chain.py` has the files."""

from __future__ import annotations

import json
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import httpx
import pytest

from server.tests.access_client import Caller, enforce, urn
from server.tests.conformance import operations
from server.tests.integration.access.requests import Stage
from server.tests.integration.access.tenants import DOCS, MARKER, PASSWORD, Tenants, send
from server.tests.integration.access.walk import TABLE
from server.tests.process import Fleet, Node
from server.tests.rawhttp import RawConnection, request
from themis_server.cli.admin import main
from themis_server.cli.admin.client import Client
from tools.waiting import wait_for

ADMINISTRATION = [
    name
    for name, row in TABLE.items()
    if operations()[name].method not in ("GET", "HEAD") and (row["writer"] != "ok" or name == "logOut")
]
"""By the hand-written table: the changes that a writer may not make."""


def _events(caller: Caller, query: str = "") -> list[dict[str, Any]]:
    return list(caller.ok("GET", f"/access/audit?{query}")["items"])


def _stored(node: Node) -> str:
    return "".join([path.read_text() for path in (node.data / "audit").iterdir()])


def _pick(event: dict[str, Any], *names: str) -> tuple[Any, ...]:
    return tuple([event.get(name) for name in names])


@pytest.mark.parametrize("operation_id", ADMINISTRATION)
def test_all_administration_is_recorded_once(tenants: Tenants, operation_id: str) -> None:
    root = tenants.root
    with ExitStack() as cleanup:
        reply = send(tenants.port, root, operation_id, Stage(tenants, root, cleanup).request(operation_id))
        events = _events(root, f"operation={operation_id}")
    (event,) = [one for one in events if one.get("request_id") == reply.header("x-request-id")]
    assert _pick(event, "kind", "user", "token_id", "address") == (
        "administration",
        root.name,
        root.token_id,
        "127.0.0.1",
    )
    assert _pick(event, "status", "log") == (reply.status, "administration" if reply.status < 400 else "refusals")


def test_a_query_that_is_refused_when_it_writes_has_its_request(tenants: Tenants) -> None:
    reader = tenants["reader"]
    for path in ("/query/aql", "/query/detached"):
        reply = reader("POST", path, {"namespace": "shop", "query": "FOR d IN docs REMOVE d IN docs"})
        request_id = reply.headers["X-Request-Id"]
        (event,) = wait_for(
            lambda: [one for one in _events(tenants["admin"], "kind=refused") if one.get("request_id") == request_id],  # noqa: B023
            "the refusal",
        )
        assert _pick(event, "user", "target", "status", "address") == (reader.name, path, 403, "127.0.0.1")
        assert _pick(event, "namespace", "role") == ("shop", "writer")


def test_a_refused_write_is_found_in_its_namespace_although_its_body_comes_later(tenants: Tenants) -> None:
    body = json.dumps({"urns": [urn("shop"), urn("rival")]}).encode()
    with RawConnection(tenants.port) as connection:
        connection.send(request("POST", "/batch/delete", body, tenants["reader"].headers)[: -len(body)])
        tenants.root.ok("GET", "/access/caller")
        connection.send(body)
        request_id = connection.reply().header("x-request-id")
    for admin in ("admin", "foreigner"):
        assert _pick(_events(tenants[admin], "limit=1")[0], "request_id", "status") == (request_id, 403)


def test_a_restore_is_recorded_in_each_namespace_without_naming_the_others(
    fleet: Fleet, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    node = fleet.start()
    with httpx.Client(base_url=node.endpoint) as http:
        root = enforce(http)
        monkeypatch.setenv("THEMIS_TOKEN", root.token)
        assert main(["backup", "create", str(tmp_path / "backup"), "--endpoint", node.endpoint]) == 0
        assert main(["backup", "restore", str(tmp_path / "backup"), "--overwrite", "--endpoint", node.endpoint]) == 0
        for namespace, other in (("shop", "bank"), ("bank", "shop")):
            events = _events(root.new_user(f"admin {namespace}"), "operation=restore")
            assert {"overwrite=true" in one["target"] for one in events} == {True}
            assert events[0]["details"]["state"] == "done"
            assert other not in json.dumps(events)


def test_events_are_found_by_a_part_of_their_operation_and_by_their_collection(tenants: Tenants) -> None:
    root, path = tenants.root, "/namespaces/shop/collections"
    root.ok("POST", path, {"name": "found", "model": "document"})
    root.ok("POST", f"{path}/found/indexes", {"fields": ["a"]})
    tenants["reader"]("PUT", f"/entity/{urn('shop', 1, 'found')}", {})
    root.ok("PUT", f"/entity/{urn('shop', 1, 'found2')}", {})
    root.ok("DELETE", f"{path}/found")

    def found(query: str) -> list[str]:
        return [one["operation"] for one in _events(root, f"collection=found&{query}")][::-1]

    assert found("") == ["createCollection", "createIndex", "putEntity", "dropCollection"]
    assert found("operation=CREATE") == ["createCollection", "createIndex"]
    assert found("operation=collection+drop") == ["dropCollection"]
    assert root("GET", "/access/audit?operation=nonsense").status_code == 400


def test_logins_and_refusals_are_recorded_without_secrets(node: Node, tenants: Tenants) -> None:
    root, nobody, name = tenants.root, tenants["nobody"], tenants.bystander.name
    session = nobody.ok("POST", "/access/login", {"user": name, "password": PASSWORD})
    nobody("POST", "/access/login", {"user": name, "password": "wrong horse"})
    nobody("POST", "/access/login", {"user": "wrong-horse", "password": PASSWORD})
    nobody("GET", f"{DOCS}?password=wrong-horse")
    tenants["foreigner"]("GET", f"/entity/{urn('shop')}")
    root("POST", "/access/users", {"name": "typo", "pasword": "wrong horse"})
    root.ok("POST", "/access/users", {"name": "new", "password": PASSWORD})
    made = root.ok("POST", "/access/tokens", {"user": "new", "read_only": True})
    events = _events(root, "limit=8")[::-1]
    assert [_pick(event, "kind", "user", "operation", "status") for event in events] == [
        ("login", name, "logIn", 201),
        ("login_failed", name, "logIn", 401),
        ("login_failed", None, "logIn", 401),
        ("refused", None, "getCollection", 401),
        ("refused", tenants["foreigner"].name, "getEntity", 404),
        ("administration", root.name, "createUser", 400),
        ("administration", root.name, "createUser", 201),
        ("administration", root.name, "createToken", 201),
    ]
    assert events[0]["token_id"] == session["token_id"]
    assert _pick(events[4], "namespace", "role", "target") == ("shop", "reader", f"/entity/{urn('shop')}")
    assert events[6]["details"] == {"name": "new"}
    assert events[7]["details"] == {"user": "new", "read_only": "true", "token_id": made["token_id"]}
    stored = _stored(node)
    assert not [secret for secret in ("horse", session["token"], made["token"], root.token) if secret in stored]


def test_an_admin_sees_only_its_namespaces(tenants: Tenants) -> None:
    tenants["writer"].ok("PUT", f"/entity/{urn('shop', 1, 'automatic')}", {})
    (latest,) = _events(tenants["admin"], "limit=1")
    assert _pick(latest, "operation", "user") == ("createCollection", tenants["writer"].name)
    assert {event["namespace"] for event in _events(tenants["admin"], "limit=1000")} == {"shop"}
    assert {event["namespace"] for event in _events(tenants["neighbor"], "limit=1000")} == {"rival"}
    assert {event["namespace"] for event in _events(tenants["elsewhere"], "limit=1000")} == {"rival"}


def test_pages_and_filters_agree_with_one_long_listing(tenants: Tenants) -> None:
    root = tenants.root
    everything = _events(root, "limit=1000")
    paged: list[dict[str, Any]] = []
    page = root.ok("GET", "/access/audit?limit=37")
    while "next_page" in page:
        paged += page["items"]
        tenants["nobody"]("GET", DOCS)  # newer events do not disturb a listing
        page = root.ok("GET", f"/access/audit?limit=37&page={page['next_page']}")
    assert paged + page["items"] == everything
    middle = everything[len(everything) // 2]["time"]
    since, until = (_events(root, f"limit=1000&{name}={middle}") for name in ("since", "until"))
    assert since and until and (since + until)[-len(everything) :] == everything  # noqa: PT018
    wanted = [one for one in everything if _pick(one, "user", "operation") == (root.name, "grantRole")]
    assert _events(root, f"limit=1000&user={root.name}&operation=grantRole&kind=administration") == wanted != []


def test_the_command_line_shows_text_as_text(
    node: Node, tenants: Tenants, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    text = "a\x1b[2J\nb\x9b\u202eü"
    tenants.root.ok("POST", "/access/tokens", {"description": text})
    monkeypatch.setenv("THEMIS_TOKEN", tenants.root.token)
    for form in ("table", "json"):
        assert main(["audit", "list", "--limit", "1", "--since", "1h", "-o", form, "--endpoint", node.endpoint]) == 0
        shown = capsys.readouterr().out
        assert shown.replace("\n", "").isprintable()
        assert form == "json" or r"description=a\x1b[2J\nb\x9b\u202eü" in shown
    assert json.loads(shown)["items"][0]["details"]["description"] == text


def test_data_access_restarts_and_verification(
    fleet: Fleet, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    node = fleet.start(settings={"audit.data_access": "all"})
    with httpx.Client(base_url=node.endpoint) as http:
        root = enforce(http)
        root.ok("PUT", f"/entity/{urn('shop')}", {"of": MARKER})
        root.ok("POST", "/batch/get", {"urns": [urn("bank", 2), MARKER]})
        root.query(f"RETURN '{MARKER}'")
        assert [_pick(one, "operation", "namespace", "urns") for one in _events(root, "kind=data&limit=3")] == [
            ("queryAql", "shop", None),
            ("batchGet", "bank", [urn("bank", 2)]),
            ("putEntity", "shop", [urn("shop")]),
        ]
        head = root.ok("GET", "/access/audit/verification")["items"][0]["head"]
        root.ok("DELETE", "/namespaces/bank?force=true")
    assert node.stop() == 0
    assert MARKER not in _stored(node)
    (path,) = (node.data / "audit").glob("administration-*")
    lines = path.read_bytes()
    assert b"dropNamespace" in lines
    path.write_bytes(lines + b'{"time":"20')
    node.start()
    monkeypatch.setenv("THEMIS_TOKEN", root.token)
    command = ["audit", "verify", "--head", head, "--endpoint", node.endpoint]
    assert main(command) == 0
    assert "ends with a torn line of 11 bytes" in capsys.readouterr().out
    path.write_bytes(lines.replace(b"/bank?", b"/shop?"))
    assert main(command) == 1
    assert "was edited" in capsys.readouterr().out


def test_an_observed_request_whose_body_arrives_late_counts_once(tenants: Tenants) -> None:
    root, body = tenants.root, b'{"query": "RETURN 1"}'

    def observed() -> list[dict[str, Any]]:
        return _events(root, "kind=would_refuse&operation=queryAql")

    root.ok("PUT", "/access/mode", {"mode": "observe"})
    try:
        with RawConnection(tenants.port) as connection:
            connection.send(request("POST", "/query/aql", body)[: -len(body)])
            wait_for(observed, "the request to be admitted")
            connection.send(body)
            assert connection.reply().status == 200
    finally:
        root.ok("PUT", "/access/mode", {"mode": "enforced"})
    assert len(observed()) == 1


@pytest.mark.parametrize(("problems", "verdict"), [([], "the other nodes are intact"), (["edited"], "FAILED")])
def test_a_node_that_is_down_is_not_reported_as_tampering(
    problems: list[str], verdict: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    chain = {"node_id": "node-1", "log": "logins", "events": 1, "problems": problems, "notes": []}
    monkeypatch.setattr(Client, "get", lambda *_: {"intact": False, "items": [chain], "missing": ["node-2"]})
    assert main(["audit", "verify"]) == 1
    assert verdict in capsys.readouterr().out.splitlines()[-1]
