"""`themis-admin replace-node NAME` abandons only the processes that are really gone."""

from __future__ import annotations

import pytest

from themis_server.cli.admin import main, waiting
from themis_server.cli.admin.client import Client

pytestmark = pytest.mark.medium

SILENT = {"node": {"state": "up", "health": "healthy"}}
RUNNING = SILENT | {"details": {}}
DOWN = {"node": {"state": "up", "health": "down"}}
JOINING = {"node": {"state": "joining", "health": "down"}}


def test_slow_and_joining_processes_and_other_machines_are_kept(monkeypatch: pytest.MonkeyPatch) -> None:
    answers = {"a": [SILENT, RUNNING], "a.process-2": [SILENT, DOWN], "a.process-3": [JOINING], "ab": [DOWN]}
    removed = []

    def request(_client: Client, method: str, path: str) -> object:
        name = path.rpartition("/")[2]
        if method == "DELETE":
            removed.append(name)
            return {}
        return {"items": [{"node_id": one} for one in answers]} if name == "nodes" else answers[name].pop(0)

    monkeypatch.setattr(Client, "request", request)
    monkeypatch.setattr(waiting, "_POLL_S", 0)

    assert main(["replace-node", "a", "--yes"]) == 0
    assert removed == ["a.process-2?force=true"]


@pytest.mark.parametrize("counts", [[3, 1, 2, 3], [5, 3, 4, 5], [4, 1, 3], [1, 1]])
def test_it_waits_until_the_metadata_has_its_voters_again(monkeypatch: pytest.MonkeyPatch, counts: list[int]) -> None:
    left = counts.copy()

    def request(_client: Client, _method: str, path: str) -> object:
        if path.endswith("/metadata"):
            return {"replicas": [{"node_id": f"n{n}", "role": "voter"} for n in range(left.pop(0))]}
        return DOWN | {"items": [], "replicas": 3}

    monkeypatch.setattr(Client, "request", request)
    monkeypatch.setattr(waiting, "_POLL_S", 0)
    for other_wait in ("until_up", "until_safe_to_restart"):
        monkeypatch.setattr(waiting, other_wait, lambda *_: None)

    assert main(["replace-node", "a", "--yes", "--wait"]) == 0
    assert left == []


def test_it_does_not_wait_for_voters_that_would_crowd_the_successors_rack(monkeypatch: pytest.MonkeyPatch) -> None:
    counts = [5, 3]
    nodes = [
        {"node_id": f"n{n}", "datacenter": "dc1", "rack": rack, "kind": "data", "state": "up"}
        for n, rack in enumerate("aaabc")
    ]

    def request(_client: Client, _method: str, path: str) -> object:
        if path.endswith("/metadata"):
            return {"replicas": [{"node_id": f"n{n}", "role": "voter"} for n in range(counts.pop(0))]}
        return DOWN | {"items": nodes, "replicas": 3}

    monkeypatch.setattr(Client, "request", request)
    for other_wait in ("until_up", "until_replicated", "until_safe_to_restart"):
        monkeypatch.setattr(waiting, other_wait, lambda *_: None)

    assert main(["replace-node", "n0", "--yes", "--wait"]) == 0
    assert counts == []


def test_the_successor_is_started_in_the_datacenter_of_the_lost_node(monkeypatch, capsys):
    nodes = [{"node_id": site, "datacenter": site, "peer": "127.0.0.1:9080"} for site in ("east", "west")]
    answer = {"items": nodes, "cluster": "shop", "token": "themis-join-x", "expires_at": "2027-01-01T00:00:00Z"}
    monkeypatch.setattr(Client, "request", lambda *_: answer)

    assert main(["replace-node", "west", "successor", "--yes"]) == 0
    assert "node.datacenter=west " in capsys.readouterr().out
