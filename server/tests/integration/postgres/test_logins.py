"""The access rules of the port: TLS, tokens, modes, revocation, limits and the audit log."""

from __future__ import annotations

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
from server.tests.integration.certificates import Authority
from server.tests.local_users import OTHER_UID, connect_as, needs_root
from server.tests.process import Fleet
from themis_server.api.postgres import messages
from tools import ports
from tools.waiting import wait_for

pytestmark = pytest.mark.medium

CONNECTIONS_MAX = 12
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


@pytest.fixture(scope="module")
def secured(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Secured]:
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
    with pytest.raises(psycopg.OperationalError):
        secured.early.execute("SELECT 1")


def test_only_a_token_over_tls_gets_in_and_only_to_its_namespaces(secured):
    reader = secured.root.new_user("reader shop")
    secured.root.ok("PUT", "/namespaces/shop/queries/one", {"query": "RETURN 1"})
    narrow = secured.root.new_token(reader.name, saved_query="one", namespaces=["shop"])
    for token, options, problem in [
        (reader.token, {"sslmode": "disable"}, "requires TLS"),
        (reader.token + "x", {}, "not a valid token"),
        (narrow.token, {}, "only fetches the rows of its saved query"),
        (reader.token, {"dbname": "bank"}, 'database "bank" does not exist'),
    ]:
        with pytest.raises(psycopg.OperationalError, match=problem):
            secured.connect(token, **options)
    with secured.connect(reader.token, user="anybody") as connection:
        assert connection.execute("SELECT current_user, count(*) FROM docs").fetchall() == [(reader.name, 20)]

    def kinds() -> set[tuple[str, str | None]]:
        events = secured.root.ok("GET", f"/access/audit?user={reader.name}&operation=querySql")["items"]
        return {(one["kind"], one.get("details", {}).get("read")) for one in events}

    wait_for(lambda: kinds() == {("login", None), ("refused", None), ("data", "docs")}, "the audit records")


def test_the_catalog_has_only_what_a_role_may_read(secured):
    for number in (1, 2):
        secured.root.ok("PUT", f"/entity/{urn('shop', number, 'notes')}", {"n": number})
    member = secured.root.restricted({"notes": {"allow": ["read"], "where": "doc.n == 1"}})
    with secured.connect(member.token) as connection:
        assert connection.execute("SELECT relname FROM pg_class WHERE relkind = 'r'").fetchall() == [("notes",)]
        assert connection.execute("SELECT n FROM notes").fetchall() == [(1,)]
        with pytest.raises(psycopg.errors.UndefinedTable):
            connection.execute("SELECT 'docs'::regclass")


@pytest.mark.parametrize("what", REVOCATIONS)
def test_a_revocation_stops_a_statement_and_a_cursor(secured, what):
    root, reader = secured.root, secured.root.new_user("reader shop", "reader bank")
    with secured.connect(reader.token) as busy, secured.connect(reader.token) as idle, ThreadPoolExecutor(1) as pool:
        idle.execute("DECLARE c CURSOR WITH HOLD FOR FROM docs")
        reply = pool.submit(busy.execute, "SELECT sum(hash(range)) FROM docs, range(1000000000000)")
        wait_for(lambda: '"running"' in root("GET", "/query/running").text, "the statement to run")
        root.ok("DELETE", REVOCATIONS[what](reader))
        assert reply.exception().sqlstate in ("42501", "3D000", "28000")
        with pytest.raises(psycopg.Error):
            idle.execute("FETCH c")


def test_an_expiry_ends_an_idle_session(secured):
    reader = secured.root.new_user("reader shop")
    with secured.connect(secured.root.new_token(reader.name, ttl_s=4).token) as connection:
        with pytest.raises(psycopg.OperationalError):
            next(connection.notifies(timeout=60))
        assert connection.broken


def test_an_address_has_a_limit_of_connections(secured):
    with ExitStack() as stack, pytest.raises(psycopg.OperationalError, match="connections_per_address_max"):
        [stack.enter_context(secured.connect(secured.root.token)) for _ in range(CONNECTIONS_MAX + 1)]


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
