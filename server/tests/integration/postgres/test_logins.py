"""The access rules of the port: TLS, tokens, modes, revocation, limits and the audit log."""

from __future__ import annotations

import re
import socket
import ssl
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from typing import NamedTuple

import httpx
import psycopg
import pytest

from server.tests.access_client import REVOCATIONS, Caller, enforce, urn
from server.tests.confinement import need_confinement
from server.tests.integration.certificates import Authority
from server.tests.local_users import OTHER_UID, connect_as, needs_root
from server.tests.process import Fleet
from themis_server.api.postgres import messages
from themis_server.sql.engine.postgres.catalog import standard_rows, system_rows
from tools import ports
from tools.waiting import wait_for

pytestmark = [pytest.mark.medium, pytest.mark.core]

CONNECTIONS_MAX = 12
PASSWORD = "a long enough password"
STARTUP = messages.message(b"?", b"\0\3\0\0" + messages.strings("user", "ann", "database", "default", ""))[1:]
TLS_REQUEST = messages.STARTUP_HEADER.pack(8, 80877103)


class Secured(NamedTuple):
    root: Caller
    port: int
    authority: Authority
    early: psycopg.Connection
    """It has connected before access was enforced."""

    def connect(self, token: str, **options: object) -> psycopg.Connection:
        defaults = {"dbname": "shop", "sslmode": "verify-full", "sslrootcert": self.authority.certificate}
        return psycopg.connect(host="127.0.0.1", port=self.port, password=token, autocommit=True, **defaults | options)

    def audited(self, which: str) -> list[dict[str, object]]:
        return self.root.ok("GET", f"/access/audit?operation=querySql&{which}")["items"]


@pytest.fixture(scope="module")
def secured(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Secured]:
    need_confinement()
    authority, port = Authority(folder := tmp_path_factory.mktemp("logins"), "authority"), ports.single()
    certificate, key = authority.issue("server")
    settings = {"http.tls_cert": certificate, "http.tls_key": key, "postgres.port": port, "audit.data_access": "all"}
    with Fleet(folder) as fleet:
        node = fleet.start(settings=settings | {"limits.connections_per_address_max": CONNECTIONS_MAX})
        with (
            httpx.Client(base_url=f"https://127.0.0.1:{node.port}", timeout=60, verify=authority.trusted()) as http,
            psycopg.connect(f"postgresql://127.0.0.1:{port}/default?sslmode=require") as early,
        ):
            yield Secured(enforce(http), port, authority, early)
        fleet.check_logs()


def test_enforcing_access_ends_a_session_without_a_token(secured):
    with pytest.raises(psycopg.OperationalError, match="access is now enforced"):
        secured.early.execute("SELECT 1")


def test_only_a_token_over_tls_gets_in(secured):
    reader = secured.root.new_user("reader shop", password=PASSWORD)
    secured.root.ok("PUT", "/namespaces/shop/queries/one", {"query": "RETURN 1"})
    for_a_query = secured.root.new_token(reader.name, saved_query="one", namespaces=["shop"])
    revoked = secured.root.new_token(reader.name)
    secured.root.ok("DELETE", f"/access/tokens/{revoked.token_id}")
    for token, options, problem in [
        (reader.token, {"sslmode": "disable"}, "requires TLS"),
        (reader.token + "x", {}, "not a valid token"),
        (revoked.token, {}, "not a valid token"),
        # So the port passes by neither the limit on wrong passwords nor the change of a one-time password.
        (PASSWORD, {"user": reader.name}, "not a valid token"),
        (for_a_query.token, {}, "only fetches the rows of its saved query"),
    ]:
        with pytest.raises(psycopg.OperationalError, match=problem):
            secured.connect(token, **options)
    with secured.connect(reader.token, user="anybody") as connection:
        assert connection.execute("SELECT current_user, count(*) FROM docs").fetchall() == [(reader.name, 20)]


def test_the_current_user_is_the_caller_also_over_http(secured):
    text = "SELECT ARRAY[current_user, current_role, session_user, user] AS names"
    for reader in (secured.root.new_user("reader default"), secured.root.new_user("reader default")):
        assert reader.ok("POST", "/query/sql", {"query": text})["results"] == [{"names": [reader.name] * 4}]
        with secured.connect(reader.token, dbname="default") as connection:
            assert connection.execute(text).fetchall() == [([reader.name] * 4,)]


def test_a_token_gets_only_into_the_namespaces_that_it_may_read(secured):
    root = secured.root
    service = root.new_service(root.new_role({"docs": {"allow": ["read"]}}))
    narrowed = root.new_token(root.name, namespaces=["bank"])
    for caller in (root.new_user("reader bank"), root.new_user("operator *"), narrowed, service):
        with pytest.raises(psycopg.OperationalError, match='database "shop" does not exist'):
            secured.connect(caller.token)
    with secured.connect(narrowed.token, dbname="bank") as connection:
        assert connection.execute("SELECT DISTINCT of FROM docs").fetchall() == [("bank",)]
        assert connection.execute("SELECT datname FROM pg_database").fetchall() == [("bank",)]
        with pytest.raises(psycopg.ProgrammingError):
            connection.execute("TABLE shop.docs")


def test_logins_refusals_and_reads_are_audited(secured):
    reader = secured.root.new_user("reader shop")
    with pytest.raises(psycopg.OperationalError):
        secured.connect(reader.token, dbname="bank")
    with secured.connect(reader.token) as connection:
        connection.execute("TABLE docs")
    with pytest.raises(psycopg.OperationalError):
        secured.connect("wrong")
    expected = {("login", None, None), ("refused", "bank", None), ("data", "shop", "docs")}

    def found() -> set[tuple[str, str | None, str | None]]:
        events = secured.audited(f"user={reader.name}")
        assert all(one["address"] == "127.0.0.1" and one["token_id"] == reader.token_id for one in events)
        return {(one["kind"], one.get("namespace"), one.get("details", {}).get("read")) for one in events}

    wait_for(lambda: found() == expected, "the audit records", details=lambda: str(found()))
    wait_for(lambda: [one for one in secured.audited("kind=refused") if not one.get("user")], "the failed login")


def test_the_catalog_has_only_what_a_role_may_read(secured):
    root, path = secured.root, "/namespaces/shop/collections"
    for name in ("s3cret_teams", "notes"):
        root.ok("POST", path, {"name": name, "model": "document"})
    keys = [
        {"fields": ["team"], "references": "s3cret_teams"},
        {"fields": ["s3cret_parent"], "references": "notes"},
    ]
    schema = {"properties": {"s3cret_pay": {"type": "integer"}, "team": {"type": "string"}}}
    root.ok("PUT", f"{path}/notes/schema", {"schema": schema, "foreign_keys": keys})
    for name, fields in {"by_n": ["n"], "s3cret_index": ["n", "s3cret_pay"]}.items():
        root.ok("POST", f"{path}/notes/indexes", {"name": name, "fields": fields})
    for number, more in [(1, {"s3cret_pay": 1, "s3cret_parent": None}), (2, {"s3cret_of_another_row": 1})]:
        root.ok("PUT", f"/entity/{urn('shop', number, 'notes')}", {"n": number, **more})
    member = root.restricted(
        {"notes": {"allow": ["read"], "where": "doc.n == 1", "hide": ["s3cret_pay", "s3cret_parent"]}}
    )
    definitions = [("index", "class"), ("constraint", "constraint")]
    filled = [*system_rows.OF_OBJECTS, *[f"information_schema.{name}" for name in standard_rows.OF_OBJECTS]]
    whole = [f"TABLE {name}" for name in filled]
    whole += [f"SELECT oid::regclass, pg_get_{name}def(oid) FROM pg_{table}" for name, table in definitions]

    def names(connection: psycopg.Connection) -> set[str]:
        rows = [connection.execute(text).fetchall() for text in whole]
        return set(re.findall(r"s3cret\w+|by_n|\bdocs\b|\bbank\b", str(rows)))

    with secured.connect(root.token) as connection:
        hidden = {"s3cret_teams", "s3cret_pay", "s3cret_parent", "s3cret_index", "s3cret_of_another_row", "docs"}
        assert names(connection) >= hidden
    with secured.connect(member.token) as connection:
        assert names(connection) == {"by_n"}
        assert connection.execute("SELECT n FROM notes").fetchall() == [(1,)]
        with pytest.raises(psycopg.errors.UndefinedTable):
            connection.execute("SELECT 'docs'::regclass")
        with pytest.raises(psycopg.errors.UndefinedColumn):
            connection.execute("SELECT s3cret_pay FROM notes")


def test_a_transaction_sees_its_state_as_its_role_does_and_ends_when_its_rights_change(secured):
    root = secured.root
    for number in (1, 2):
        root.ok("PUT", f"/entity/{urn('shop', number, 'tills')}", {"n": number, "cash": 5})
    member = root.restricted({"tills": {"allow": ["read"], "where": "doc.n == @auth.till"}}, till=1)
    with secured.connect(member.token) as connection:
        connection.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1")
        root.ok("PUT", f"/entity/{urn('shop', 2, 'tills')}", {"n": 1, "cash": 7})
        assert connection.execute("SELECT n, cash FROM tills").fetchall() == [(1, 5)]
        root.ok("PUT", f"/access/users/{member.name}/attributes", {"attributes": {"till": 2}})
        with pytest.raises(psycopg.errors.InsufficientPrivilege):
            connection.execute("SELECT n, cash FROM tills")


@pytest.mark.parametrize(("what", "state"), [("token", "28000"), ("user", "28000"), ("grant", "3D000")])
def test_a_revocation_stops_a_statement_a_cursor_and_the_next_statement(secured, what, state):
    root, reader = secured.root, secured.root.new_user("reader shop", "reader bank")
    with ExitStack() as stack, ThreadPoolExecutor(1) as pool:
        busy, paging, idle = [stack.enter_context(secured.connect(reader.token)) for _ in range(3)]
        reply = pool.submit(busy.execute, "SELECT sum(n % 7) FROM docs, generate_series(1, 1000000000000) n")
        wait_for(lambda: secured.audited(f"user={reader.name}&kind=data"), "the statement to read")
        paging.execute("DECLARE c CURSOR WITH HOLD FOR TABLE docs")
        root.ok("DELETE", REVOCATIONS[what](reader))
        assert reply.exception().sqlstate in ("42501", "28000")
        with pytest.raises(psycopg.Error):
            paging.execute("FETCH c")
        with pytest.raises(psycopg.Error) as raised:
            idle.execute("SELECT 1")
        assert raised.value.sqlstate == state


def test_a_narrowed_role_stops_a_cursor_and_holds_for_the_next_statement(secured):
    root, role = secured.root, secured.root.new_role({"docs": {"allow": ["read"]}})
    with secured.connect(root.new_user(f"{role} shop").token) as connection:
        connection.execute("DECLARE c CURSOR WITH HOLD FOR TABLE docs")
        assert connection.execute("SELECT count(of) FROM docs", prepare=True).fetchall() == [(20,)]
        root.ok("PUT", f"/namespaces/shop/roles/{role}", {"collections": {"docs": {"allow": ["read"], "hide": ["of"]}}})
        with pytest.raises(psycopg.errors.InsufficientPrivilege):
            connection.execute("FETCH c")
        with pytest.raises(psycopg.errors.UndefinedColumn):
            connection.execute("SELECT count(of) FROM docs")


@pytest.mark.parametrize("quota", ["requests_per_s", "concurrent_queries"])
def test_quotas_apply(secured, quota):
    root = secured.root
    with ExitStack() as stack:
        busy, connection = [stack.enter_context(secured.connect(root.token, dbname="bank")) for _ in range(2)]
        root.ok("PUT", "/access/quotas/bank", {quota: 1})
        stack.callback(root.ok, "DELETE", "/access/quotas/bank")
        stack.callback(busy.close)
        busy.pgconn.send_query(b"SELECT sum(hash(range)) FROM range(1000000000000)")
        wait_for(lambda: root.ok("GET", "/query/running")["items"], "the statement to run")
        with pytest.raises(psycopg.errors.InsufficientResources, match=quota):
            connection.execute("SELECT 1;" * 1000)
    assert f'themis_quota_refusals_total{{quota="{quota}"}} 1' in root("GET", "/metrics").text
    wait_for(lambda: not root.ok("GET", "/query/running")["items"], "the statement to end")


def test_an_expiry_ends_an_idle_session(secured):
    reader = secured.root.new_user("reader shop")
    with secured.connect(secured.root.new_token(reader.name, ttl_s=4).token) as connection:
        with pytest.raises(psycopg.OperationalError):
            next(connection.notifies(timeout=60))
        assert connection.broken


def test_an_address_has_a_limit_of_connections(secured):
    with ExitStack() as stack, pytest.raises(psycopg.OperationalError, match="connections_per_address_max"):
        [stack.enter_context(secured.connect(secured.root.token)) for _ in range(CONNECTIONS_MAX + 1)]
    assert "themis_postgres_connections_refused_total 1" in secured.root("GET", "/metrics").text


def test_the_metrics_count_the_connections(secured):
    def count_is(number: int) -> bool:
        return re.search(rf"^themis_postgres_connections {number}\b", secured.root("GET", "/metrics").text, re.M)

    with secured.connect(secured.root.token):
        wait_for(lambda: count_is(1), "one connection")
    wait_for(lambda: count_is(0), "no connection")


def test_plaintext_after_a_tls_request_is_not_taken_for_encrypted(secured):
    with socket.create_connection(("127.0.0.1", secured.port), 30) as sock:
        sock.sendall(TLS_REQUEST + STARTUP)
        assert sock.recv(1) == b"S"
        with pytest.raises((ssl.SSLError, ConnectionError)):
            secured.authority.trusted().wrap_socket(sock, server_hostname="127.0.0.1")


@needs_root
def test_another_user_of_the_machine_needs_a_token_even_while_access_is_open(served):
    for uid, request in [(0, 0), (OTHER_UID, 3)]:  # AuthenticationOk, and AuthenticationCleartextPassword
        with connect_as(uid, "127.0.0.1", served.port) as sock:
            sock.sendall(STARTUP)
            assert sock.recv(9) == messages.message(b"R", request.to_bytes(4))
