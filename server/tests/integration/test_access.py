"""Access control on a real node: each path to data that needs more than its operation's declared role."""

from __future__ import annotations

import base64
import io
import json
import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import httpx
import pytest

from server.tests.access_client import REVOCATIONS, Caller, enforce, outcome, urn
from server.tests.process import Fleet, Node
from server.tests.rawhttp import RawConnection, request
from themis_server._generated.operations import OPERATIONS
from themis_server.cli.admin import main as themis_admin
from tools.waiting import wait_for

PASSWORD = "correct horse battery"
SHOP = "/namespaces/shop/collections/docs"
ALL_DOCS = "FOR d IN docs RETURN d"


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Fleet(tmp_path_factory.mktemp("access")) as fleet:
        started = fleet.start()
        yield started
        fleet.check_logs()
        assert not re.search(rf"themis-(token|session)-\w|{PASSWORD}", started.output())


@pytest.fixture(scope="module")
def root(node: Node) -> Iterator[Caller]:
    with httpx.Client(base_url=node.endpoint, timeout=30) as http:
        yield enforce(http)


def test_without_credentials_only_public_operations_answer(root: Caller) -> None:
    answered, logins = set(), {"logIn", "getLoginMethods", "logInWithOidc"}
    for operation in OPERATIONS:
        response = Caller(root.http)(operation.method, re.sub(r"\{\w+\}", "x", operation.path))
        if outcome(response) != "unauthenticated":
            answered.add(operation.operation_id)
    assert answered == {"pingInfluxdb", "getInfluxdbHealth", "getLive", "getReady", "downloadExport", *logins}


def test_a_token_is_accepted_in_the_forms_of_influxdb(root: Caller) -> None:
    token, nobody = root.new_user("writer shop").token, Caller(root.http)
    basic = base64.b64encode(f"any:{token}".encode()).decode()
    for header in (f"Token {token}", f"Token any:{token}", f"Basic {basic}", f"bearer {token}"):
        assert outcome(nobody("POST", "/write?db=shop", b"cpu v=1", Authorization=header)) == 204
    for header in (f"Bearer {token}x", "Basic !", "Basic /w==", f"Digest {token}", token):
        assert outcome(nobody("POST", "/write?db=shop", b"cpu v=1", Authorization=header)) == "unauthenticated"


def _requests(namespace: str) -> list[tuple[str, str, object]]:
    docs, entity, where = f"/namespaces/{namespace}/collections/docs", urn(namespace), {"namespace": namespace}
    points = {"collection": "cpu", "series": [{"time": [1], "values": {"v": [1]}}]}
    return [
        *[("GET", path, None) for path in (f"/entity/{entity}", docs, f"{docs}/count", f"{docs}/changes")],
        *[("GET", f"{docs}/{part}", None) for part in ("entities", "fields", "indexes")],
        *[("GET", f"/namespaces/{namespace}/{part}", None) for part in ("collections", "graphs", "queries")],
        ("PUT", f"/entity/{urn(namespace, 2)}", {"of": namespace}),
        ("PUT", f"{docs}/entities/named", {"of": namespace}),
        ("PUT", f"{docs}/schema", {"schema": {}}),
        ("DELETE", f"{docs}/schema", None),
        ("POST", f"/namespaces/{namespace}/collections", {"name": "made", "model": "document"}),
        ("POST", "/batch/get", {"urns": [entity]}),
        ("POST", "/batch/put", {"items": [{"urn": urn(namespace, 2), "doc": {"of": namespace}}]}),
        ("POST", "/transactions", {"operations": [{"op": "put", "urn": urn(namespace, 2), "doc": {"of": namespace}}]}),
        ("POST", "/query/aql", {"query": ALL_DOCS, **where}),
        ("POST", "/query/aql", {"query": "INSERT {} INTO fresh", **where}),
        ("POST", "/query/explain", {"query": ALL_DOCS, **where}),
        ("POST", "/query/exports", {"query": ALL_DOCS, **where}),
        ("POST", "/graph/traverse", {"start": entity}),
        ("POST", "/timeseries/append", points | where),
        ("POST", "/timeseries/query", {"collection": "cpu", **where}),
        ("POST", f"/api/v2/write?bucket={namespace}", b"cpu v=1"),
        ("PUT", f"/entity/{urn(namespace, 1, 'vectors', 'vector')}", {"embedding": [1, 2]}),
        ("POST", "/vector/search", {"embedding": [1, 2], **where}),
    ]


def test_another_tenants_namespace_looks_absent(root: Caller) -> None:
    tenant = root.new_user("admin shop", "admin void")

    def seen(method: str, path: str, body: object) -> str:
        return re.sub(r'"request_id":"[^"]*"|bank|void', "", tenant(method, path, body).text)

    for own, foreign, absent in zip(*map(_requests, ("shop", "bank", "void")), strict=True):
        assert '"error"' not in json.dumps(tenant.ok(*own)), own
        root.ok(*foreign)  # fills the caches
        assert "not_found" in seen(*foreign) or "query_invalid" in seen(*foreign), foreign
        assert seen(*foreign) == seen(*absent)
    assert [one["name"] for one in tenant.ok("GET", "/namespaces")["items"]] == ["shop"]
    assert tenant.ok("GET", "/query?q=SHOW+DATABASES")["results"][0]["series"][0]["values"] == [["shop"]]


def test_a_reader_cannot_write_even_if_it_writes_elsewhere(root: Caller) -> None:
    reader = root.new_user("reader shop", "writer bank")
    for text in (
        "INSERT {} INTO docs OPTIONS {ignoreErrors: true}",
        "INSERT {} INTO missing",
        "FOR d IN docs REMOVE d IN docs OPTIONS {exclusive: true}",
        "UPSERT {of: 'shop'} INSERT {} UPDATE {a: 1} IN docs",
    ):
        assert outcome(reader.query(text)) == "forbidden", text
    assert outcome(reader("DELETE", f"/entity/{urn('shop')}")) == "forbidden"
    assert reader.ok("POST", "/batch/delete", {"urns": [urn("shop")]})["items"][0]["error"]["code"] == "forbidden"
    put = {"op": "put", "urn": urn("bank", 3), "doc": {"of": "bank"}}
    delete = {"op": "delete", "urn": urn("shop")}
    assert outcome(reader("POST", "/transactions", {"operations": [put, delete]})) == "forbidden"
    assert reader.ok("POST", "/query/aql", {"query": "RETURN 1", "namespace": "shop"}, Idempotency_Key="k")["results"]


def test_computed_urns_and_edges_do_not_lead_to_another_tenant_through_any_cache(root: Caller) -> None:
    root.ok("PUT", f"/entity/{urn('shop', 1, 'links', 'graph')}", {"_from": urn("shop"), "_to": urn("bank")})
    reader = root.new_user("reader shop")
    for text in (
        f"RETURN DOCUMENT('{urn('bank')}').of",
        f"FOR v IN OUTBOUND '{urn('shop')}' links RETURN v.of",
        f"FOR v, e, p IN OUTBOUND '{urn('shop')}' links FILTER p.vertices[1].of == 'bank' RETURN 'bank'",
        f"LET n = SUM(FOR i IN 1..30000 RETURN i * i) FOR v IN OUTBOUND '{urn('shop')}' links RETURN n ? v.of : 0",
    ):
        for _ in range(4):
            assert root.query(text).json()["results"] == ["bank"]
        assert "bank" not in reader.query(text).json()["results"]


def test_cached_and_inline_results_are_not_served_to_another_tenant(root: Caller) -> None:
    outsider = root.new_user("reader shop")
    slow = "FOR d IN docs FOR i IN 1..5000 FILTER i * i == 1 RETURN d.of"
    wait_for(lambda: root.query(slow, "bank").json()["extra"]["stats"].get("from_cache"), "a cached result")
    assert outsider.query(slow, "bank").is_error
    by_key = f"FOR d IN docs FILTER d._key == '{urn('bank')[-36:]}' RETURN d.of"
    for _ in range(3):
        assert root.query(by_key, "bank").json()["results"] == ["bank"]
    assert outsider.query(by_key, "bank").is_error


def test_queries_belong_to_their_user(root: Caller) -> None:
    ann, bob = root.new_user("reader shop", "reader bank"), root.new_user("reader shop")
    admin, other_admin, operator = map(root.new_user, ("admin shop", "admin bank", "operator *"))
    cursor = ann.query(ALL_DOCS, batch_size=1, query_id="mine").json()["cursor"]

    def texts(caller: Caller) -> list[str]:
        return [one["query"] for one in caller.ok("GET", "/query/running")["items"] if one["query_id"] == "mine"]

    assert [texts(one) for one in (ann, admin, operator, bob, other_admin)] == [[ALL_DOCS], [ALL_DOCS], [""], [], []]
    for stranger in (bob, other_admin):
        assert outcome(stranger("POST", f"/query/cursor/{cursor}", {})) == "cursor_not_found"
        assert not stranger.ok("DELETE", f"/query/cursor/{cursor}")["stopped"]
        assert not stranger.ok("DELETE", "/query/running/mine")["stopped"]
    narrowed = root.new_token(ann.name, namespaces=["bank"])
    assert outcome(narrowed("POST", f"/query/cursor/{cursor}", {})) == "forbidden"
    assert ann.ok("POST", f"/query/cursor/{cursor}", {})["results"]
    assert operator.ok("DELETE", "/query/running/mine")["stopped"]


@pytest.mark.parametrize("what", REVOCATIONS)
def test_a_revocation_ends_streams_queries_and_downloads(root: Caller, what: str) -> None:
    ann = root.new_user("reader shop", "reader bank")
    cursor = ann.query(ALL_DOCS, batch_size=1, query_id=what).json()["cursor"]
    downloads = [ann.ok("POST", "/query/exports", {"query": ALL_DOCS, "namespace": "shop"})["path"] for _ in range(2)]
    assert "shop" in root.http.get(downloads[0]).text
    with root.http.stream("GET", f"{SHOP}/changes/stream?heartbeat_ms=20000", headers=ann.headers) as stream:
        assert stream.status_code == 200
        root.ok("DELETE", REVOCATIONS[what](ann))
        assert b"event: problem" in stream.read()
    assert ann("GET", f"/entity/{urn('shop')}").status_code == (404 if what == "grant" else 401)
    assert ann("POST", f"/query/cursor/{cursor}", {}).is_error
    wait_for(lambda: f'"query_id":"{what}"' not in root("GET", "/query/running").text, "the query to end")
    assert outcome(root.http.get(downloads[1])) == "export_not_found"


def test_an_expiry_ends_a_long_poll(root: Caller) -> None:
    position = root.ok("GET", f"{SHOP}/changes")["position"]
    brief = root.new_token(root.name, ttl_s=1)
    assert outcome(brief("GET", f"{SHOP}/changes?since={position}&wait_ms=20000")) == "unauthenticated"


def test_a_body_that_arrives_after_a_revocation_is_refused(node: Node, root: Caller) -> None:
    admin, body = root.new_user("admin *"), b'{"name": "late"}'
    with RawConnection(node.port) as connection:
        connection.send(request("POST", "/namespaces", body, admin.headers)[: -len(body)])
        root.ok("DELETE", f"/access/tokens/{admin.token_id}")
        connection.send(body)
        assert connection.reply().code == "unauthenticated"


def test_imports_and_exports_run_with_the_rights_of_their_creator(root: Caller) -> None:
    ann, bob, data = root.new_user("writer shop"), root.new_user("writer shop"), b"a\n1\n"
    path = "/imports/" + ann.ok("POST", "/imports", {"file_name": "a.csv", "size": len(data)})["import_id"]
    assert outcome(bob("GET", path)) == "import_not_found"
    ann.ok("POST", f"{path}/parts", {"part": 0, "data": base64.b64encode(data).decode()})
    assert outcome(ann("POST", f"{path}/start", {"namespace": "bank", "collection": "docs"})) == "namespace_not_found"

    def load(collection: str) -> str:
        ann.ok("POST", f"{path}/start", {"namespace": "shop", "collection": collection})
        return str(ann.ok("GET", f"{path}?max_wait_ms=20000")["state"])

    root.ok("PATCH", "/namespaces/shop", {"options": {"auto_create_collections": False}})
    assert load("needs_an_admin") == "failed"
    root.ok("PATCH", "/namespaces/shop", {"options": {"auto_create_collections": True}})
    assert load("loaded") == "done"
    download = ann.ok("POST", "/namespaces/shop/collections/loaded/exports", {})["path"]
    assert root.http.get(download).json()["a"] == 1


def test_idempotency_keys_are_per_user(root: Caller) -> None:
    ann, bob = root.new_user("writer shop"), root.new_user("writer shop")
    first, again, other = [one.ok("POST", f"{SHOP}/entities", {}, Idempotency_Key="same") for one in (ann, ann, bob)]
    assert first == again
    assert other["urn"] != first["urn"]


def test_an_operator_reads_no_documents_and_a_read_only_one_changes_nothing(root: Caller) -> None:
    operator = root.new_user("operator *")
    scraper = root.new_token(operator.name, read_only=True)
    assert "shop" not in scraper("GET", "/metrics").text
    assert outcome(scraper("GET", "/metrics")) == 200
    assert outcome(scraper("POST", "/api/admin/join-tokens", {})) == "forbidden"
    operator.ok("POST", "/api/admin/join-tokens", {})
    for method, path in (("GET", SHOP), ("POST", "/api/admin/backups"), ("POST", "/api/admin/restores")):
        assert outcome(operator(method, path)) == "forbidden"


def test_nobody_can_widen_its_own_rights(root: Caller) -> None:
    admin = root.new_user("admin shop")
    grants = f"/access/users/{admin.name}/grants"
    admin.ok("PUT", f"{grants}/reader?namespace=shop")
    assert {one["namespace"] for one in admin.ok("GET", "/access/grants")["items"]} == {"shop"}
    assert outcome(admin("PUT", f"{grants}/reader?namespace=bank")) == "namespace_not_found"
    for method, path, body in (
        ("PUT", f"{grants}/reader?namespace=*", None),
        ("PUT", f"{grants}/operator", None),
        ("POST", "/access/tokens", {"user": root.name}),
        ("POST", "/access/tokens", {"ttl_s": 365 * 86_400}),
        ("GET", f"/access/tokens?user={root.name}", None),
        ("PUT", f"/access/users/{root.name}/password", {"password": PASSWORD}),
        ("PUT", f"/access/users/{admin.name}/password", {"password": PASSWORD}),
    ):
        assert outcome(admin(method, path, body)) == "forbidden", path
    assert outcome(admin("DELETE", f"/access/tokens/{root.token_id}")) == "token_not_found"
    for scope in ({"read_only": True}, {"namespaces": ["shop"]}):
        assert outcome(root.new_token(root.name, **scope)("POST", "/access/tokens", {})) == "forbidden"


def test_the_tokens_of_a_removed_user_are_not_valid_for_its_namesake(root: Caller) -> None:
    old = root.new_user()
    old.ok("GET", "/version")
    root.ok("DELETE", f"/access/users/{old.name}")
    root.ok("POST", "/access/users", {"name": old.name})
    assert outcome(old("GET", "/version")) == "unauthenticated"


def test_sessions_end_with_a_logout_or_a_new_password(root: Caller) -> None:
    ann = root.new_user(password=PASSWORD)
    login = {"user": ann.name, "password": PASSWORD}
    first, second = [Caller(root.http, Caller(root.http).ok("POST", "/access/login", login)["token"]) for _ in range(2)]
    first.ok("POST", "/access/logout")
    assert [outcome(one("GET", "/version")) for one in (first, second)] == ["unauthenticated", 200]
    path = f"/access/users/{ann.name}/password"
    assert outcome(second("PUT", path, {"password": PASSWORD, "current_password": "wrong"})) == "forbidden"
    second.ok("PUT", path, {"password": PASSWORD, "current_password": PASSWORD})
    assert [outcome(one("GET", "/version")) for one in (second, ann)] == ["unauthenticated", 200]


def test_the_command_line_takes_a_cluster_from_open_to_enforced(
    fleet: Fleet, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    node = fleet.start()
    monkeypatch.setenv("THEMIS_ENDPOINT", node.endpoint)

    def run(line: str, status: int = 0) -> str:
        monkeypatch.setattr("sys.stdin", io.StringIO(f"{PASSWORD}\n"))
        assert themis_admin(line.split()) == status
        return "".join(capsys.readouterr())

    assert "admin_required" in run("access enforce --yes", 1)
    run("user add ann --password-stdin")
    run("grant ann admin --namespace *")
    token = json.loads(run("token create --user ann --ttl 7d -o json"))
    run("access observe")
    run("status")
    assert re.search(r"credentials .* adminStatus +127.0.0.1", run("access observe"))
    assert "--yes" in run("access enforce", 1)
    run("access enforce --yes")
    node.restart()
    monkeypatch.setenv("THEMIS_ENDPOINT", node.endpoint)
    assert "unauthenticated" in run("status", 1)
    monkeypatch.setenv("THEMIS_TOKEN", run("login ann --password-stdin"))
    assert "admin in *" in run("whoami")
    assert token["token_id"] in run("token list")
    assert token["token"] not in run(f"token revoke {token['token']} --yes", 1)
    run(f"token revoke {token['token_id']} --yes")
    assert "admin_required" in run("user remove ann --yes", 1)
    assert "admin_required" in run("revoke ann admin --namespace * --yes", 1)
    assert "--yes" in run("access open", 1)


def test_of_concurrent_revocations_the_one_of_the_last_admin_token_is_refused(fleet: Fleet) -> None:
    with httpx.Client(base_url=fleet.start().endpoint, timeout=60) as http, ThreadPoolExecutor() as threads:
        anybody = Caller(http)
        admins = [anybody.new_user("admin *") for _ in range(4)]
        admins[0].ok("POST", "/access/tokens", {"read_only": True})  # it cannot manage the cluster
        anybody.ok("PUT", "/access/mode", {"mode": "enforced"})

        outcomes = list(threads.map(lambda one: outcome(one("DELETE", f"/access/tokens/{one.token_id}")), admins))

        assert sorted(outcomes, key=str) == [200, 200, 200, "admin_required"]
        last = admins[outcomes.index("admin_required")]
        last.ok("POST", "/access/tokens", {})
        last.ok("DELETE", f"/access/tokens/{last.token_id}")


def test_a_client_certificate_authenticates_the_user_of_its_name(fleet: Fleet, tmp_path: Path) -> None:
    for line in ("ca", "node node --host 127.0.0.1", "client ann", "client bob"):
        assert themis_admin(["certs", *line.split(), "--dir", str(tmp_path / "certs")]) == 0

    def file(name: str) -> str:
        return str(tmp_path / "certs" / name)

    settings = {"tls_cert": file("node.pem"), "tls_key": file("node-key.pem"), "tls_client_ca": file("ca.pem")}
    node = fleet.start(settings={f"http.{name}": value for name, value in settings.items()})

    def run(user: str, line: str) -> int:
        tls = ["--ca", file("ca.pem"), "--cert", file(f"{user}.pem"), "--key", file(f"{user}-key.pem")]
        return themis_admin([*line.split(), "--endpoint", f"https://127.0.0.1:{node.port}", *tls])

    for line in ("user add ann --no-password", "grant ann admin --namespace *", "access enforce --yes"):
        assert run("bob", line) == 0
    assert [run(user, "user list") for user in ("ann", "bob")] == [0, 1]


def test_the_command_line_points_out_a_namespace_that_does_not_exist(
    node: Node, root: Caller, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("THEMIS_TOKEN", root.token)
    name = root.new_user("reader shop").name
    for command in (["grant", name, "writer"], ["token", "create", "--user", name]):
        for namespace in ("shop", "shpo"):
            assert themis_admin([*command, "--namespace", namespace, "-o", "json", "--endpoint", node.endpoint]) == 0
            shown = capsys.readouterr()
            assert json.loads(shown.out)
            assert ("there is no namespace" in shown.err) == (namespace == "shpo")
