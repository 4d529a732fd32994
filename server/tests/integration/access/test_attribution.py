"""To whom a request is attributed, from which address, and for which collections."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import httpx
import pytest

from server.tests.access_client import Caller, enforce, outcome, urn
from server.tests.process import Fleet
from themis import ForeignKeyDefinition, ThemisClient
from themis_server.security.names import CertificateName, InvalidName, parse_uri
from tools.waiting import wait_for

PASSWORD = "plum orchard at nine"


@pytest.fixture(scope="module")
def root(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Caller]:
    with Fleet(tmp_path_factory.mktemp("attribution")) as fleet:
        node = fleet.start(settings={"audit.data_access": "all", "http.trusted_proxies": "127.0.0.1"})
        with httpx.Client(base_url=node.endpoint, timeout=60) as http:
            yield enforce(http)
        fleet.check_logs()


def _events(root: Caller, response: httpx.Response) -> list[dict[str, Any]]:
    events = root.ok("GET", "/access/audit?kind=data")["items"]
    return [one for one in reversed(events) if one["request_id"] == response.headers["X-Request-Id"]]


def _used(root: Caller, response: httpx.Response) -> dict[str, Any]:
    return {one["namespace"]: one.get("details") for one in _events(root, response)}


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("FOR d IN docs RETURN d", {"shop": {"read": "docs"}}),
        ("INSERT {} INTO notes", {"shop": {"written": "notes"}}),
        ("FOR d IN docs INSERT {} INTO notes", {"shop": {"read": "docs", "written": "notes"}}),
        ("RETURN COLLECTIONS()", {"shop": None}),
        (f"RETURN DOCUMENT(NOOPT('{urn('bank')}'))", {"shop": None, "bank": {"read": "docs"}}),
    ],
)
def test_a_query_names_its_collections_on_a_worker_and_inline(root: Caller, text: str, expected: object) -> None:
    assert [_used(root, root.query(text)) for _ in range(4)] == [expected] * 4


def test_a_cached_result_names_its_collections(root: Caller) -> None:
    text = "FOR d IN docs FOR n IN 1..1000 FILTER MD5(CONCAT(d.of, n)) == '' RETURN d"
    *_, last = (root.query(text) for _ in range(4))
    assert last.json()["extra"]["stats"]["from_cache"]
    assert _used(root, last) == {"shop": {"read": "docs"}}


def test_a_cursor_adds_what_it_reads_later(root: Caller) -> None:
    first = root.query(f"FOR n IN 1..5000 RETURN n < 5000 ? 0 : DOCUMENT(NOOPT('{urn('bank')}'))", batch_size=1)
    assert _used(root, first) == {"shop": None}
    root.ok("POST", "/query/cursor/" + first.json()["cursor"], {"batch_size": 5000})
    assert _used(root, first) == {"shop": None, "bank": {"read": "docs"}}
    assert {one["user"] for one in _events(root, first)} == {root.name}


def test_a_detached_query_names_what_it_writes(root: Caller) -> None:
    started = root("POST", "/query/detached", {"query": "INSERT {} INTO later", "namespace": "shop"})
    wait_for(lambda: _used(root, started) == {"shop": {"written": "later"}}, "the event of the write", 60)


@pytest.mark.slow
def test_a_query_that_fails_halfway_names_what_it_wrote(root: Caller) -> None:
    root.query("INSERT {_key: 'k12000'} INTO half")
    text = "FOR n IN 1..12000 INSERT {_key: CONCAT('k', n)} INTO half"
    failed = root("POST", "/query/aql", {"query": text, "namespace": "shop", "options": {"in_batches": True}})
    assert failed.json().get("writes_executed"), failed.text
    assert _used(root, failed) == {"shop": {"error": outcome(failed), "written": "half"}}


def test_document_operations_transactions_and_cascades_name_their_collections(root: Caller) -> None:
    def last(operation: str) -> object:
        return root.ok("GET", f"/access/audit?operation={operation}&limit=1")["items"][0]["details"]

    with ThemisClient(str(root.http.base_url), "shop", token=root.token) as client:
        users = client.collection("users")
        users.put_many({"ida": {"n": 1}, "max": {"n": 2}})
        client.create_collection("posts", "document")
        author = ForeignKeyDefinition(fields=["by"], references="users", on_delete="cascade")
        client.set_schema("posts", {}, foreign_keys=[author])
        client.collection("posts").put_many({"p": {"by": "ida"}})
        for wanted in ({}, {"n": 1}):
            users.find(wanted, limit=5)
            assert last("readDocuments") == {"read": "users"}
        users.update("ida", set={"seen": True})
        assert last("writeDocuments") == {"written": "users"}
        users.delete_where({"n": 1})
        assert last("writeDocuments") == {"written": "posts, users"}
        with client.transaction() as transaction:
            transaction.query("FOR u IN users UPDATE u WITH {n: LENGTH(docs)} IN users")
            assert last("queryInTransaction") == {"read": "docs, users"}
        assert last("commitTransaction") == {"read": "docs", "written": "users"}


def test_clients_of_a_proxy_have_their_own_address_and_lockout(root: Caller) -> None:
    name = root.new_user(password=PASSWORD).name

    def log_in(password: str, address: str) -> int | str:
        return outcome(root("POST", "/access/login", {"user": name, "password": password}, X_Forwarded_For=address))

    assert any(log_in("wrong", "192.0.2.1") == "too_many_requests" for _ in range(30))
    assert log_in(PASSWORD, "192.0.2.2") == 201
    assert root.ok("GET", "/access/audit?kind=login")["items"][0]["address"] == "192.0.2.2"
    assert _events(root, root.query("RETURN 1"))[0]["address"] == "127.0.0.1"


def test_only_influxdb_operations_take_a_token_as_a_parameter(root: Caller) -> None:
    nobody, writer, reader = Caller(root.http), root.new_user("writer shop"), root.new_user("reader shop")
    writes = [nobody("POST", f"/write?db=shop&u=a&p={one}", b"cpu v=1 1") for one in (writer.token, reader.token, "x")]
    assert list(map(outcome, writes)) == [204, "forbidden", "unauthenticated"]
    assert outcome(nobody("GET", f"/namespaces?p={writer.token}")) == "unauthenticated"
    assert [(one["user"], one["target"]) for one in _events(root, writes[0])] == [(writer.name, "/write")]


def test_an_email_address_names_a_user(root: Caller) -> None:
    name, url = f"ida.o'neil+db@{'x' * 60}.example.org", str(root.http.base_url)
    with ThemisClient(url, token=root.token) as admin:
        admin.create_user(name, password=PASSWORD)
        admin.grant_role(name, "reader", namespace="shop")
        with ThemisClient(url, user=name, password=PASSWORD) as ida:
            assert ida.who_am_i().user == name
            assert [token.user for token in admin.list_tokens(user=name)] == [name]
    for wrong in ("a@", "@b", "a@b@c", "oidc:a@b", "a/b@c", "a+b", "a" * 64):
        assert outcome(root("POST", "/access/users", {"name": wrong})) == "invalid_body"
    assert parse_uri(CertificateName("c", "client", name).checked().uri).name == name
    with pytest.raises(InvalidName):
        parse_uri(f"themis://c/node/{name}")
