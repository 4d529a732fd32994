"""Without credentials, a node on loopback admits only its own user and root. Others have just their grants."""

from __future__ import annotations

import stat
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import urlsplit

import httpx
import pytest

import themis
from server.tests.access_client import Caller, outcome, urn
from server.tests.integration.access.tenants import SETTINGS, Tenants
from server.tests.integration.access.walk import TABLE, Walk
from server.tests.local_users import OTHER_UID, connect_as, needs_root
from server.tests.process import Fleet
from server.tests.rawhttp import request
from themis_server.cli import announcement
from tools import ports
from tools.waiting import wait_for

pytestmark = pytest.mark.medium

ENTITY = f"/entity/{urn('shop')}"
PROXIED = {"Via": "1.1 proxy"}


@pytest.fixture(scope="module")
def owner(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Caller]:
    with Fleet(tmp_path_factory.mktemp("open")) as fleet:
        node = fleet.start(settings={"http.trusted_proxy_header": "X-Client"})
        with httpx.Client(base_url=node.endpoint, timeout=30, verify=False) as http:
            Caller(http).ok("PUT", ENTITY, {"diagnosis": "private"})
            yield Caller(http)
        fleet.check_logs()


def _as_other_user(url: object, method: str, path: str, headers: dict[str, str] | None = None) -> tuple[int, str]:
    address = urlsplit(str(url))
    with connect_as(OTHER_UID, address.hostname or "", address.port or 0) as sock:
        sock.sendall(request(method, path, None, {"Connection": "close", **(headers or {})}))
        response = sock.makefile("rb").read().decode()
    return int(response.split()[1]), response


@needs_root
@pytest.mark.parametrize("mode", ["observe", "open"])
def test_another_user_needs_a_token_and_has_only_its_grants(owner: Caller, mode: str) -> None:
    owner.ok("PUT", "/access/mode", {"mode": mode})
    url, reader = owner.http.base_url, owner.new_user("reader shop")

    for method, path in (("GET", ENTITY), ("DELETE", "/namespaces/shop"), ("GET", "/metrics")):
        status, response = _as_other_user(url, method, path)
        assert status == 401
        assert "themis-admin token create" in response
    assert _as_other_user(url, "GET", ENTITY, {"Authorization": "Bearer guessed"})[0] == 401
    assert [_as_other_user(url, method, ENTITY, reader.headers)[0] for method in ("GET", "DELETE")] == [200, 403]
    assert _as_other_user(url, "GET", "/health/ready")[0] == 200
    assert '"mode":"enforced"' in _as_other_user(url, "GET", "/access/login")[1]  # so the console asks for a login

    assert owner.ok("GET", "/access/login")["mode"] == mode
    assert "private" in owner("GET", ENTITY).text


@pytest.mark.parametrize(
    "header", ["x-forwarded-for", "X-Forwarded-Proto", "Forwarded", "X-Real-IP", "Via", "X-Client"]
)
def test_a_proxy_of_the_owner_is_not_the_owner(owner: Caller, header: str) -> None:
    assert outcome(owner("GET", ENTITY)) == 200  # on the connection that the next request reuses

    refused = owner("GET", ENTITY, **{header: "127.0.0.1"})

    assert outcome(refused) == "unauthenticated"
    assert "not through a proxy" in refused.json()["detail"]


@pytest.fixture(scope="module")
def proxied(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Tenants]:
    with Fleet(tmp_path_factory.mktemp("proxied")) as fleet:
        with httpx.Client(base_url=fleet.start(settings=SETTINGS).endpoint, timeout=30, verify=False) as http:
            tenants = Tenants(http)
            for caller in tenants.callers.values():
                caller.headers |= PROXIED
            yield tenants
        fleet.check_logs()


@pytest.mark.slow
@pytest.mark.parametrize("operation_id", TABLE)
def test_the_access_table_holds_for_others_in_the_mode_open(proxied: Tenants, operation_id: str) -> None:
    proxied.root.ok("PUT", "/access/mode", {"mode": "open"})

    Walk(proxied, operation_id, proxied.port).run()


@needs_root
def test_the_node_and_the_files_of_a_directory_are_private(tmp_path: Path) -> None:
    with themis.connect(tmp_path / "data") as db:
        db.collection("patients").put("ann", {"diagnosis": "private"})
        url = announcement.read(tmp_path / "data")

        assert _as_other_user(url, "GET", "/namespaces/default/collections/patients/entities/ann")[0] == 401
    modes = {path: path.stat().st_mode for path in tmp_path.rglob("*")}
    assert [path for path, mode in modes.items() if mode & (stat.S_IRWXG | stat.S_IRWXO)] == []


@needs_root
def test_a_peer_port_without_tls_closes_the_connections_of_other_users(fleet: Fleet) -> None:
    port = ports.single()
    node = fleet.start(settings={"peer.allow_insecure": True, "peer.port": port})

    with connect_as(OTHER_UID, "127.0.0.1", port) as sock:
        assert sock.recv(1) == b""

    wait_for(lambda: "only the node's user gets in" in node.output(), "the refusal is logged")
