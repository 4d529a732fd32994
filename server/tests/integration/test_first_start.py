"""A node beyond loopback: its first start, the one-time password, the way back in, and what it refuses to expose.

The nodes listen on `127.1`. The system resolves that to loopback, while a node counts any name as reachable.
"""

from __future__ import annotations

import io
import re
import shlex
import signal
import ssl
import stat
import sys
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, redirect_stdout
from datetime import UTC, datetime
from pathlib import Path

import httpx
import pytest

from server.tests.access_client import Caller, outcome, urn
from server.tests.process import Fleet, Node
from themis_server.cli import main as themis_server
from themis_server.cli.admin import main as themis_admin
from themis_server.security.certificates import issue_node, make_ca
from tools import ports
from tools.waiting import wait_for

PASSWORD = "correct horse battery"
ENTITY = f"/entity/{urn('shop')}"

Admin = Callable[..., str]


def exposed(fleet: Fleet, settings: dict[str, object] | None = None, scheme: str = "https", **options: object) -> Node:
    port = ports.single()
    reachable = {"http.host": "127.1", "http.port": port, "http.advertise": f"{scheme}://127.0.0.1:{port}"}
    return fleet.node(settings={"shards.count": 1, **reachable, **(settings or {})}, **options)


@contextmanager
def connected(node: Node, ca: Path | None = None) -> Iterator[Caller]:
    context = ssl.create_default_context(cafile=ca or node.data / "tls" / "ca.pem")
    with httpx.Client(base_url=f"https://127.0.0.1:{node.port}", verify=context, timeout=30) as http:
        yield Caller(http)


def secret_of(node: Node, name: str) -> str:
    if "encryption.key_file" not in node.settings:
        return (node.data / name).read_text()
    key = ["--encryption-key-file", str(node.settings["encryption.key_file"])]
    with redirect_stdout(io.StringIO()) as output:
        assert themis_server(["print-secret", name, "--data", str(node.data), *key]) == 0
    return output.getvalue()


def one_time_password(node: Node) -> str:
    return secret_of(node, "first-login").strip()


def log_in(nobody: Caller, password: str, new_password: str | None = None) -> httpx.Response:
    body = {"user": "admin", "password": password} | ({"new_password": new_password} if new_password else {})
    return nobody("POST", "/access/login", body)


def first_login(nobody: Caller, node: Node) -> Caller:
    return Caller(nobody.http, log_in(nobody, one_time_password(node), PASSWORD).json()["token"])


def logged(node: Node, event: str) -> list[dict[str, object]]:
    return [line for line in node.events() if line["event"] == event]


@pytest.fixture
def admin(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Admin:
    def run(line: str, stdin: str = "", status: int = 0) -> str:
        capsys.readouterr()
        monkeypatch.setattr("sys.stdin", io.StringIO(stdin))
        assert themis_admin(line.split()) == status
        return "".join(capsys.readouterr()).strip()

    return run


def test_a_new_cluster_opens_only_to_the_one_time_password_and_only_once(fleet: Fleet) -> None:
    node = exposed(fleet).start()
    once = one_time_password(node)
    for secret in ("first-login", "tls/ca-key.pem", "tls/server.pem"):
        assert stat.S_IMODE((node.data / secret).stat().st_mode) == 0o600
    with pytest.raises(httpx.TransportError):
        httpx.get(f"{node.endpoint}/version")
    assert themis_server(["health", "--ready", "--host", "127.1", "--port", str(node.port)]) == 0

    node.restart()
    assert one_time_password(node) == once
    with connected(node) as nobody:
        assert outcome(nobody("PUT", ENTITY, {})) == "unauthenticated"
        assert outcome(log_in(nobody, once)) == outcome(log_in(nobody, once, once)) == "password_change_required"
        candidates = [PASSWORD, PASSWORD[::-1]]
        with ThreadPoolExecutor() as pool:
            outcomes = list(pool.map(lambda new: outcome(log_in(nobody, once, new)), candidates))
        assert set(outcomes) == {201, "login_failed"}
        assert outcome(log_in(nobody, once)) == "login_failed"
        retried = log_in(nobody, once, candidates[outcomes.index(201)])
        root = Caller(nobody.http, retried.json()["token"])
        root.ok("PUT", ENTITY, {})
        failed = root.ok("GET", "/access/audit?kind=login_failed")["items"]
        assert [one.get("user") for one in failed if one["status"] == 403] == ["admin", "admin"]
    wait_for(lambda: not (node.data / "first-login").exists(), "the used password to be deleted")
    assert once not in node.log.read_text()


@pytest.mark.usefixtures("encrypted_nodes")
def test_an_encrypted_node_says_how_to_read_its_password_and_reloads_its_certificate(
    fleet: Fleet, capsys: pytest.CaptureFixture[str]
) -> None:
    node = exposed(fleet).start()
    (command,) = wait_for(lambda: re.findall(r"themis-server (print-secret .*)", node.output()), "the instructions")
    node.signal(signal.SIGHUP)
    assert wait_for(lambda: logged(node, "node.reloaded"), "the reload")[0]["certificates"] == ["http"]
    assert themis_server(["print-secret", "first-login", "--data", str(node.data)]) == 1
    assert "give its master key" in capsys.readouterr().err

    assert themis_server(shlex.split(command)) == 0
    with connected(node) as nobody:
        assert outcome(log_in(nobody, capsys.readouterr().out.strip(), PASSWORD)) == 201
    wait_for(lambda: not (node.data / "first-login").exists(), "the used password to be deleted")
    assert themis_server(shlex.split(command)) == 1
    assert "reset-admin" in capsys.readouterr().err


KILLED_AT = """
import os, signal, sys
from pkgutil import resolve_name
from themis_server.cli import main
owner, _, name = sys.argv[1].rpartition(".")
setattr(resolve_name(owner), name, lambda *_, **__: os.kill(os.getpid(), signal.SIGKILL))
main(sys.argv[3:])
"""


def test_a_first_start_that_is_killed_at_each_step_ends_secure(fleet: Fleet) -> None:
    node = exposed(fleet)
    for step in (
        "security.default_tls.rename_durably",  # the CA is half made
        "security.default_tls.write_private",
        "node.startup.admin_reset.write_private",  # the cluster exists, and is open
        "admin.users.Users.reset_admin",  # the password is written, but not set
        "gateway.request.access.AccessControl.report",  # it is set
    ):
        node.wrapper = [sys.executable, "-c", KILLED_AT, f"themis_server.{step}"]
        killed = node.start_or_refusal()
        assert killed is not None, step
        assert killed.code == -signal.SIGKILL, killed
    node.wrapper = []
    with connected(node.start()) as nobody:
        assert outcome(nobody("PUT", ENTITY, {})) == "unauthenticated"
        first_login(nobody, node).ok("PUT", ENTITY, {})


def test_an_open_cluster_reaches_the_network_only_by_choice(fleet: Fleet) -> None:
    local = fleet.start(settings={"shards.count": 1})
    httpx.put(local.endpoint + ENTITY, json={"n": 1}).raise_for_status()
    assert local.stop() == 0
    assert not {"tls", "first-login"} & {file.name for file in local.data.iterdir()}

    node = exposed(fleet, {}, data=local.data)
    refused = node.start_or_refusal()
    assert refused is not None
    assert f"themis-server reset-admin --enforce --data {local.data}" in refused.output

    on_purpose = exposed(fleet, {"http.allow_open": True}, "http", data=local.data).start()
    assert "http.allow_open: whoever reaches" in on_purpose.output()
    hosts = {"192.0.2.1:8080": 200, "rebound.example.org": "invalid_header"}
    assert {host: outcome(httpx.get(on_purpose.endpoint + ENTITY, headers={"Host": host})) for host in hosts} == hosts
    on_purpose.kill()

    assert themis_server(["reset-admin", "--enforce", "--data", str(local.data)]) == 0
    with connected(node.start()) as nobody:
        assert outcome(nobody("GET", ENTITY)) == "unauthenticated"
        root = first_login(nobody, node)
        assert root.ok("GET", ENTITY) == {"n": 1}
        root.ok("PUT", "/access/mode", {"mode": "open"})
    assert logged(node.restart(), "access.open")


def test_a_reload_does_not_drop_client_certificates(fleet: Fleet, tmp_path: Path) -> None:
    now = datetime.now(UTC)
    files = issue_node(make_ca(tmp_path, "themis", now=now), "node-1", ["127.0.0.1"], tmp_path, now=now)
    config = tmp_path / "themis.toml"
    config.write_text(f"http.tls_client_ca = '{files.ca}'")
    node = exposed(fleet, {"http.tls_cert": files.certificate, "http.tls_key": files.key}, config=config).start()
    assert not {"tls", "first-login"} & {file.name for file in node.data.iterdir()}
    node.expected_errors.add("config.refused")
    config.write_text("")
    node.signal(signal.SIGHUP)
    wait_for(lambda: logged(node, "node.reloaded"), "the reload")
    with connected(node, files.ca) as nobody, pytest.raises(httpx.TransportError):
        nobody("GET", "/version")


def test_a_secured_node_grows_into_a_cluster_whose_admin_can_be_reset_on_any_node(
    fleet: Fleet, tmp_path: Path, admin: Admin, monkeypatch: pytest.MonkeyPatch
) -> None:
    first = exposed(fleet).start()
    fingerprint = wait_for(lambda: re.findall(r"themis-admin trust (\S+)", first.output()), "the instructions")[0]
    ca = tmp_path / "trusted.pem"
    monkeypatch.setenv("THEMIS_ENDPOINT", f"https://127.0.0.1:{first.port}")
    monkeypatch.setenv("THEMIS_CA", str(ca))
    assert "nothing was saved" in admin(f"trust sha256:{'0' * 64}", status=1)
    assert not ca.exists()
    admin(f"trust {fingerprint}")
    once = one_time_password(first)
    assert "second line" in admin("login admin --password-stdin", f"{once}\n", 1)
    monkeypatch.setenv("THEMIS_TOKEN", admin("login admin --password-stdin", f"{once}\n{PASSWORD}\n"))

    assert "use https://" in admin(f"status --endpoint http://127.0.0.1:{first.port}", status=1)
    assert "no node has a peer port" in admin("add-node node-2", status=1)

    def peer(name: str) -> dict[str, object]:
        admin(f"certs node {name} --dir {tmp_path}/certs --host 127.0.0.1 --into {tmp_path}/{name}")
        files = {"tls_cert": f"{name}.pem", "tls_key": f"{name}-key.pem", "tls_ca": "ca.pem"}
        paths = {f"peer.{setting}": tmp_path / name / file for setting, file in files.items()}
        return {"node.id": name, "peer.port": ports.single(), **paths}

    first.stop()
    (first.data / "tls" / "ca-key.pem").write_text(secret_of(first, "tls/ca-key.pem"))
    (first.data / "tls").rename(tmp_path / "certs")
    first.settings |= peer("node-1")
    first.start()
    assert "tls_client_ca" not in admin("add-node node-2")
    (tmp_path / "token").write_text(admin("join-token create"))
    join = {"cluster.join": f"127.0.0.1:{first.settings['peer.port']}", "cluster.join_token_file": tmp_path / "token"}
    second = exposed(fleet, peer("node-2") | join).start()
    with connected(second, ca) as nobody, connected(first, ca) as at_first:
        assert outcome(nobody("GET", "/version")) == "unauthenticated"
        assert not (second.data / "first-login").exists()
        admin(f"trust {fingerprint} --endpoint https://127.0.0.1:{second.port}")
        admin(f"whoami --endpoint https://127.0.0.1:{second.port}")

        assert themis_server(["reset-admin", "--data", str(second.data)]) == 0
        assert outcome(log_in(at_first, PASSWORD)) == "login_failed"
        assert "unauthenticated" in admin("whoami", status=1)
        first_login(at_first, second).ok("GET", "/access/users")
