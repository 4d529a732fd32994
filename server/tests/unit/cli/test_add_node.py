"""What `themis-admin` gives a new node: the command that starts it, a token, a certificate."""

from __future__ import annotations

import argparse
import shlex
import tomllib
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest

from themis_server.cli import parser
from themis_server.cli.admin import cluster, main
from themis_server.cli.admin.client import AdminError
from themis_server.security.certificates import issue_node, make_ca

NOW = datetime.now(UTC)


class Shop:
    """Answers as a cluster of one node."""

    has_token = False

    def get(self, path: str) -> Any:
        if path == "/api/admin/nodes":
            return {"items": [{"node_id": "node-1", "peer": "10.0.0.1:9080", "datacenter": "berlin"}]}
        assert path == "/api/admin/status"
        return {"cluster": "shop"}

    def request(self, method: str, path: str, body: object) -> Any:
        assert (method, path) == ("POST", "/api/admin/join-tokens")
        return {"token": "themis-join-x", "expires_at": "2026-12-22T00:00:00Z"}


def test_a_node_that_is_started_as_printed_listens_where_others_and_clients_reach_it(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(tmp_path)
    issue_node(make_ca(tmp_path / "ca", "shop", now=NOW), "node-4", ["10.0.0.4"], tmp_path, now=NOW)
    Path("FILE").write_text("themis-join-x")

    options = argparse.Namespace(node="node-4", ttl=60, output="table", wait=False)
    cluster.add_node(Shop(), options)  # type: ignore[arg-type]
    _, _, flags = capsys.readouterr().out.partition("themis-server start ")
    assert flags
    for placeholder, value in (("ADDRESS", "10.0.0.4"), ("RACK", "rack4"), ("\\\n", " ")):
        flags = flags.replace(placeholder, value)
    shown = parser.main(["config", "print", *shlex.split(flags)])

    config = tomllib.loads(capsys.readouterr().out)
    assert shown == 0
    assert (config["node"]["id"], config["node"]["cluster"]) == ("node-4", "shop")
    assert (config["node"]["datacenter"], config["node"]["rack"]) == ("berlin", "rack4")
    assert Path(config["node"]["data_dir"]).is_absolute(), "started from another folder, it would else not be itself"
    assert (config["peer"]["host"], config["http"]["host"]) == ("10.0.0.4", "10.0.0.4")
    assert config["http"]["tls_cert"] == config["peer"]["tls_cert"] == "node-4.pem"
    assert config["cluster"]["join"] == ["10.0.0.1:9080"]


def test_an_existing_node_gets_no_join_token() -> None:
    options = argparse.Namespace(node="node-1", ttl=60, output="table", wait=False)

    with pytest.raises(AdminError, match="node-1 is already in the cluster"):
        cluster.add_node(Shop(), options)  # type: ignore[arg-type]


@pytest.mark.parametrize("command", [["join-token", "create"], ["add-node", "node-4"]])
@pytest.mark.parametrize("ttl", ["2", "2592001", "day"])
def test_an_invalid_ttl_is_rejected_by_flag_name(
    command: list[str], ttl: str, capsys: pytest.CaptureFixture[str]
) -> None:
    with pytest.raises(SystemExit):
        main([*command, "--ttl", ttl])

    assert "--ttl: must be 60 to 2592000 seconds" in capsys.readouterr().err


@pytest.mark.medium
def test_a_certificate_without_a_host_prints_a_warning(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    make_ca(tmp_path, "shop", now=NOW)

    assert main(["certs", "node", "node-1", "--dir", str(tmp_path)]) == 0
    assert "--host" in capsys.readouterr().err
    assert main(["certs", "node", "node-2", "--dir", str(tmp_path), "--host", "10.0.0.2"]) == 0
    assert not capsys.readouterr().err
