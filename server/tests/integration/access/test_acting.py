"""A service acts for end users: whose rights apply, what belongs to whom, and that the header is never ignored."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

import pytest

from server.tests.access_client import Caller, outcome, urn
from server.tests.conformance import operations
from server.tests.integration.access.tenants import Tenants
from server.tests.integration.access.test_multiplex import multiplex, part
from server.tests.process import Node
from server.tests.rawhttp import RawConnection, request
from themis_server.cli.admin import main
from tools.waiting import wait_for

pytestmark = pytest.mark.medium

OWN = {"allow": ["read", "insert", "update", "delete"], "where": "doc.tenant == @auth.tenant"}
NOTES = "/namespaces/shop/collections/notes"
ACME, GLOBEX = f"/entity/{urn('shop', 1, 'notes')}", f"/entity/{urn('shop', 4, 'notes')}"
NUMBERS = "FOR n IN notes SORT n.n RETURN n.n"
HOSTILE = 'Zoë "\\\r\n\x1b[2J\u202e😀'


@pytest.fixture(scope="module")
def root(tenants: Tenants) -> Caller:
    for number, tenant in enumerate(["acme"] * 3 + ["globex"] * 2, 1):
        tenants.root.ok("PUT", f"/entity/{urn('shop', number, 'notes')}", {"n": number, "tenant": tenant})
    tenants.root.ok("PUT", "/namespaces/shop/roles/member", {"collections": {"notes": OWN}})
    tenants.root.ok("PUT", f"/entity/{urn('shop', 1, 'keyed')}", {})
    editor = {name: {"allow": OWN["allow"]} for name in ("notes", "keyed")}
    tenants.root.ok("PUT", "/namespaces/shop/roles/editor", {"collections": editor})
    return tenants.root


@pytest.fixture(scope="module")
def web(root: Caller) -> Caller:
    return root.new_service("member", "editor")


@pytest.fixture
def restores_mode(root: Caller) -> Iterator[None]:
    yield
    root.ok("PUT", "/access/mode", {"mode": "enforced"})


def _numbers(caller: Caller) -> list[int]:
    return caller.query(NUMBERS).raise_for_status().json()["results"]


def _events(root: Caller, query: str) -> list[dict[str, Any]]:
    return wait_for(lambda: root.ok("GET", f"/access/audit?{query}")["items"], "the event")


def test_the_end_user_replaces_the_caller(root: Caller, web: Caller) -> None:
    for caller in (web, root) * 3:
        assert _numbers(caller.acting("member", tenant="acme")) == [1, 2, 3]
        assert _numbers(caller.acting("member", tenant="globex")) == [4, 5]
        assert _numbers(caller.acting("member")) == []
        assert _numbers(root) == [1, 2, 3, 4, 5]
    ann = root.acting("member", tenant="acme")
    assert [outcome(ann("GET", path)) for path in (ACME, "/acting" + ACME, GLOBEX)] == [200, 200, "entity_not_found"]
    assert outcome(ann("GET", f"/entity/{urn('shop')}")) == "collection_not_found"
    assert outcome(root.acting("writer")("GET", f"/entity/{urn('rival')}")) == "namespace_not_found"
    for method, path in (("DELETE", NOTES), ("GET", "/api/admin/nodes")):
        assert outcome(root.acting("writer")(method, path)) == "forbidden"
    assert ann("GET", ACME).headers["Cache-Control"] == "no-store"
    assert ann.ok("GET", "/access/caller") == {
        "mode": "enforced",
        "user": root.name,
        "acting_for": "ann",
        "grants": [{"user": "ann", "role": "member", "namespace": "shop"}],
    }


def test_the_result_cache_tells_end_users_apart(web: Caller) -> None:
    text = "FOR n IN notes FOR i IN 1..20000 FILTER MD5(i) != n.tenant COLLECT t = n.tenant RETURN t"
    for tenant in ("acme", "globex"):
        ann = web.acting("member", tenant=tenant)
        assert ann.query(text).json()["results"] == [tenant]
        wait_for(lambda ann=ann: ann.query(text).json()["extra"]["stats"].get("from_cache"), "a cached result")


def test_the_grant_gives_no_rights_of_its_own(web: Caller) -> None:
    refused = web("GET", ACME)
    assert outcome(refused) == "forbidden"
    assert "in namespace 'shop'; ask an admin for a grant, or act for an end user" in refused.json()["detail"]
    assert [grant["act_as"] for grant in web.ok("GET", "/access/caller")["grants"]] == [True, True]


def test_a_service_without_grants_learns_what_it_needs(root: Caller) -> None:
    detail = root.new_user()("PUT", ACME, {}).json()["detail"]
    assert "needs the role writer in namespace 'shop'" in detail
    assert "--act-as" in detail


def test_a_caller_acts_only_in_the_roles_that_it_may(root: Caller, tenants: Tenants, web: Caller) -> None:
    assert outcome(tenants["admin"].acting("member", tenant="acme")("GET", ACME)) == 200
    assert outcome(tenants["nobody"].acting("member", tenant="acme")("GET", ACME)) == "unauthenticated"
    for caller in (root.new_user("member shop"), tenants["writer"], tenants["foreigner"], tenants["elsewhere"]):
        assert outcome(caller.acting("member", tenant="acme")("GET", ACME)) == "forbidden"
    for roles in (["absent"], ["member", "absent"]):
        refused = web.acting(*roles, tenant="acme")("GET", ACME)
        assert outcome(refused) == "forbidden"
        assert f"{roles[-1]} --namespace shop --act-as" in refused.json()["detail"]
        assert "check the spelling" in refused.json()["detail"]
    assert "needs the role admin" in web.acting("reader")("GET", ACME).json()["detail"]
    assert outcome(web.acting("editor", namespace="rival")("GET", f"/entity/{urn('rival')}")) == "forbidden"
    assert "no custom role 'absent'" in root.acting("member", "absent")("GET", ACME).json()["detail"]
    for grant in ("admin?namespace=shop", "writer?namespace=shop", "member?namespace=*"):
        assert outcome(root("PUT", f"/access/users/{web.name}/grants/{grant}&act_as=true")) == "invalid_parameter"


def test_the_scope_of_the_token_narrows_the_end_user(root: Caller, web: Caller) -> None:
    for name in (web.name, root.name):
        token = root.new_token(name, read_only=True, namespaces=["shop"])
        for ann in (token.acting("member", tenant="acme"), token.acting("editor")):
            assert outcome(ann("GET", ACME)) == 200
            assert outcome(ann("DELETE", ACME)) == "forbidden"
    root.ok("PUT", "/namespaces/shop/queries/numbers", {"query": NUMBERS})
    dashboard = root.new_token(root.name, namespaces=["shop"], saved_query="numbers")
    assert outcome(dashboard("GET", "/namespaces/shop/queries/numbers/rows.json")) == 200
    assert outcome(dashboard.acting("reader")("GET", "/namespaces/shop/queries/numbers/rows.json")) == "forbidden"


def test_an_end_user_cannot_touch_the_credentials_of_the_caller(root: Caller) -> None:
    ann = root.acting("writer")
    for method, path in (("POST", "/access/tokens"), ("GET", "/access/tokens"), ("POST", "/access/logout")):
        assert outcome(ann(method, path, {} if method == "POST" else None)) == "invalid_header"


def test_every_operation_reads_the_header(root: Caller) -> None:
    broken = root.with_acting({})
    for operation in operations().values():
        path = "/".join(["x" if step.startswith("{") else step for step in operation.path.split("/")])
        assert outcome(broken(operation.method.upper(), path)) == "invalid_header", operation.path


@pytest.mark.parametrize(
    ("change", "problem"),
    [
        ({"roles": []}, "roles must have at least 1"),
        ({"roles": None}, "needs roles"),
        ({"roles": ["admin"]}, "nobody acts in the role admin"),
        ({"roles": ["a b"]}, "roles[0] must be"),
        ({"namespace": "*"}, "namespace must be"),
        ({"namespace": "shop\n"}, "namespace must be"),
        ({"user": ""}, "user must have at least 1"),
        ({"user": "x" * 257}, "at most 256"),
        ({"user": "\ud800"}, "not JSON"),
        ({"view_as": "bob"}, "either user or view_as"),
        ({"tenant": "acme"}, "unknown member 'tenant'"),
        ({"attributes": {"user": "bob"}}, "the user's name already"),
        ({"attributes": {"a": "x" * 5000}}, "the limit is 4,096"),
        ({"attributes": {"a": float("nan")}}, "not JSON"),
        ({"attributes": {"a": 1 << 70}}, "64 bits"),
        ({"attributes": {"a": json.loads("[" * 40 + "]" * 40)}}, "deeper than 32"),
        ({"attributes": {"a": "x" * 8000}}, "the limit is 8,000"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_a_bad_header_is_an_error(root: Caller, change: dict[str, Any], problem: str) -> None:
    refused = root.with_acting({"namespace": "shop", "roles": ["member"], "user": "ann"} | change)("GET", ACME)
    assert outcome(refused) == "invalid_header"
    assert problem in refused.json()["detail"]


def test_an_ambiguous_or_lost_header_is_an_error(root: Caller, tenants: Tenants) -> None:
    good = root.acting("reader").headers["Themis-Act-As"]
    for text in (
        "",
        "member",
        good[:-1] + ', "user": "bob"}',
        f"{good}\r\nThemis-Act-As: {good}",
        good.replace("ann", "é"),
    ):
        with RawConnection(tenants.port) as connection:
            head = request("GET", ACME, None, root.headers | {"Themis-Act-As": "TEXT"})
            connection.send(head.replace(b"TEXT", text.encode()))
            assert connection.reply().code == "invalid_header"
    assert "needs the header Themis-Act-As" in root("GET", "/acting" + ACME).json()["detail"]


@pytest.mark.usefixtures("restores_mode")
@pytest.mark.parametrize("mode", ["open", "observe"])
def test_the_roles_hold_in_every_mode(root: Caller, tenants: Tenants, web: Caller, mode: str) -> None:
    root.ok("PUT", "/access/mode", {"mode": mode})
    for caller in (tenants["nobody"], tenants["guest"], web):
        ann, gus = caller.acting("member", tenant="acme"), caller.acting("member", user="gus", tenant="globex")
        assert (_numbers(ann), _numbers(gus), _numbers(caller)) == ([1, 2, 3], [4, 5], [1, 2, 3, 4, 5])
        assert [outcome(ann("GET", GLOBEX)), outcome(ann("DELETE", NOTES))] == ["entity_not_found", "forbidden"]
        cursor = "/query/cursor/" + ann.query(NUMBERS, batch_size=1).json()["cursor"]
        assert [outcome(one("POST", cursor, {})) for one in (gus, ann)] == ["cursor_not_found", 200]
        ann.ok("DELETE", cursor)
    if mode == "observe":
        refusals = root.ok("GET", "/access/refusals")["items"]
        assert (tenants["guest"].name, "act as member") in [(one.get("user"), one.get("role")) for one in refusals]
    callers = (tenants["nobody"], tenants["guest"], web)
    proxied = [one.acting("member", tenant="acme")("GET", ACME, Via="1.1 proxy") for one in callers]
    assert list(map(outcome, proxied)) == ["unauthenticated", "forbidden", 200]


def test_each_part_of_a_multiplexed_request_has_its_own_end_user(web: Caller) -> None:
    ann, gus = (web.acting("member", tenant=tenant).headers["Themis-Act-As"] for tenant in ("acme", "globex"))
    name = ACME.removeprefix("/entity/")
    parts = [part("GET", name, Themis_Act_As=ann), part("GET", name, Themis_Act_As=gus), part("GET", name)]
    parts += [one | {"target": "/acting" + ACME} for one in parts]
    expected = [200, "entity_not_found", "forbidden", 200, "entity_not_found", "route_not_found"]
    assert list(map(outcome, multiplex(web, parts))) == expected
    inherited = multiplex(web, parts[:3], Themis_Act_As=gus)
    assert list(map(outcome, inherited)) == ["invalid_header", "invalid_header", "entity_not_found"]


def _others(root: Caller, web: Caller) -> list[Caller]:
    """Those who differ from web's ann of acme in one respect."""
    return [
        web.acting("member", user="amy", tenant="acme"),
        web.acting("member", tenant="globex"),
        web.acting("member", "editor", tenant="acme"),
        root.acting("member", tenant="acme"),
    ]


def test_cursors_detached_queries_and_exports_belong_to_the_end_user(root: Caller, web: Caller) -> None:
    ann = web.acting("member", tenant="acme")
    cursor = "/query/cursor/" + ann.query(NUMBERS, batch_size=1).json()["cursor"]
    detached = (
        "/query/detached/" + ann.ok("POST", "/query/detached", {"namespace": "shop", "query": NUMBERS})["query_id"]
    )
    export = ann.ok("POST", f"{NOTES}/exports", {"format": "ndjson"})
    for other in (*_others(root, web), root):
        assert outcome(other("POST", cursor, {})) == "cursor_not_found"
        assert outcome(other("GET", f"{detached}/rows")) == "query_not_found"
        assert outcome(other("GET", f"/exports/{export['export_id']}")) == "export_not_found"
    for other in _others(root, web):
        assert other.ok("GET", "/query/detached")["items"] == other.ok("GET", "/query/running")["items"] == []
    assert ann.ok("POST", cursor, {})["results"] == [2]
    ann.ok("DELETE", cursor)
    wait_for(lambda: ann("GET", f"{detached}/rows").json().get("items") == [1, 2, 3], "the rows")
    assert outcome(ann("GET", export["path"])) == "invalid_header"
    lines = Caller(root.http)("GET", export["path"]).text.splitlines()
    assert sorted([json.loads(line)["n"] for line in lines]) == [1, 2, 3]


def test_a_transaction_belongs_to_the_end_user(root: Caller, web: Caller) -> None:
    ann = web.acting("member", tenant="acme")
    token = {"token": ann.ok("POST", "/transactions/begin", {"read_only": True})["token"]}
    read = {"urns": [ACME.removeprefix("/entity/")]}
    for other in (*_others(root, web), root):
        assert outcome(other("POST", "/batch/get", read, Themis_Transaction=token["token"])) == "invalid_header"
        assert outcome(other("POST", "/transactions/rollback", token)) == "invalid_body"
    assert ann.ok("POST", "/batch/get", read, Themis_Transaction=token["token"])["items"][0]["doc"]["n"] == 1
    ann.ok("POST", "/transactions/rollback", token)


@pytest.mark.usefixtures("restores_mode")
def test_an_idempotency_key_belongs_to_the_end_user(root: Caller, web: Caller) -> None:
    def is_replayed(caller: Caller) -> bool:
        response = caller("POST", "/namespaces/shop/collections/keyed/entities", {}, Idempotency_Key="once")
        return "Idempotency-Replayed" in response.raise_for_status().headers

    callers = [root, root.acting("editor"), web.acting("editor"), web.acting("editor", user="amy")]
    assert list(map(is_replayed, callers * 2)) == [False] * 4 + [True] * 4
    root.ok("PUT", "/access/mode", {"mode": "open"})
    assert list(map(is_replayed, [*callers, web.acting("editor", user="new")])) == [True] * 4 + [False]


@pytest.mark.parametrize("lost", ["token", "grant", "user", "role", "policy"])
def test_a_revocation_reaches_the_end_user_at_once(root: Caller, lost: str) -> None:
    role = root.new_role({"notes": {"allow": ["read"]}})
    service = root.new_service(role)
    ann = service.acting(role)
    cursor = "/query/cursor/" + ann.query(NUMBERS, batch_size=1).json()["cursor"]
    download = ann.ok("POST", f"{NOTES}/exports", {})["path"]
    paths = {
        "token": f"/access/tokens/{service.token_id}",
        "grant": f"/access/users/{service.name}/grants/{role}?namespace=shop&act_as=true",
        "user": f"/access/users/{service.name}",
        "role": f"/namespaces/shop/roles/{role}",
    }
    with root.http.stream("GET", f"{NOTES}/changes/stream?heartbeat_ms=20000", headers=ann.headers) as stream:
        assert stream.status_code == 200
        if lost == "policy":
            root.ok("PUT", paths["role"], {"collections": {"docs": {"allow": ["read"]}}})
        else:
            root.ok("DELETE", paths[lost])
        assert b"event: problem" in stream.read()
    assert not ann("GET", ACME).is_success
    assert not ann("POST", cursor, {}).is_success
    assert outcome(Caller(root.http)("GET", download)) == "export_not_found"


def test_an_end_user_ends_with_the_token(root: Caller, web: Caller) -> None:
    ann = root.new_token(web.name, ttl_s=1).acting("member", tenant="acme")
    wait_for(lambda: outcome(ann("GET", ACME)) == "unauthenticated", "the token to expire", 10, every_s=0.1)


def test_an_admin_views_a_collection_as_a_user(root: Caller, tenants: Tenants, web: Caller) -> None:
    gus = root.new_user("member shop", "admin rival", attributes={"tenant": "globex"})
    as_gus = {"namespace": "shop", "view_as": gus.name}
    view = tenants["admin"].with_acting(as_gus)
    assert _numbers(view) == _numbers(gus) == [4, 5]
    assert outcome(view("DELETE", GLOBEX)) == "forbidden"
    assert outcome(view("GET", f"/entity/{urn('rival')}")) == "namespace_not_found"
    (event,) = _events(root, f"kind=administration&user={gus.name}&operation=queryAql")
    assert (event["user"], event["acting_for"], event["namespace"]) == (tenants["admin"].name, gus.name, "shop")

    of_admin = tenants["admin"].with_acting({"namespace": "shop", "view_as": root.name})
    assert [outcome(of_admin("GET", path)) for path in (ACME, "/api/admin/nodes")] == [200, "forbidden"]
    for caller in (web, tenants["writer"], tenants["foreigner"]):
        for value in (as_gus, as_gus | {"roles": ["member"]}):
            assert outcome(caller.with_acting(value)("GET", GLOBEX)) == "forbidden"
    for name in ("absent", tenants["foreigner"].name, web.name):
        refused = tenants["admin"].with_acting({"namespace": "shop", "view_as": name})("GET", GLOBEX)
        assert f"no user {name!r} has a role in namespace 'shop'" in refused.json()["detail"]


def test_the_commands_and_the_audit_log_keep_text_as_text(
    node: Node, root: Caller, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    def run(*arguments: str, code: int = 0) -> str:
        assert main([*arguments, "--endpoint", node.endpoint]) == code
        return "".join(capsys.readouterr())

    monkeypatch.setenv("THEMIS_TOKEN", root.token)
    service = root.new_user()
    grant = (service.name, "member", "--namespace", "shop")
    assert "act as member" in run("grant", *grant, "--act-as")
    explained = run("access", "explain", service.name, "--namespace", "shop")
    assert "holds no role in shop\nmay act for end users, as member" in explained
    assert outcome(service.acting("member", user=HOSTILE, tenant=HOSTILE)("DELETE", NOTES)) == "forbidden"
    (event,) = _events(root, f"user={service.name}")
    assert (event["kind"], event["acting_for"], event["acting_roles"]) == ("refused", HOSTILE, ["member"])
    assert json.loads(event["acting_attributes"]) == {"tenant": HOSTILE}
    listed = run("audit", "list", "--user", service.name)
    assert f"{service.name} for Zoë" in listed
    assert not {"\x1b", "\r", "\u202e"} & set(listed + node.output())
    assert "it has the other kind" in run("revoke", *grant, "--yes", code=1)
    run("revoke", *grant, "--act-as", "--yes")

    view = ("view-as", HOSTILE, "notes", "--namespace", "shop", "--attribute", "tenant=acme", "--attribute", 'a:=["é"]')
    assert sorted([one["n"] for one in json.loads(run(*view, "--role", "member", "-o", "json"))]) == [1, 2, 3]
    assert run(*view, "--role", "member", "--limit", "2").count('"tenant": "acme"') == 2
    assert "appears absent" in run("view-as", "ann", "docs", "--namespace", "shop", "--role", "member", code=1)
    assert "needs --role" in run(*view, code=1)
