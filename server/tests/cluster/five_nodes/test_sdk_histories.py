"""Concurrent calls through each SDK share requests, and are linearizable, also while a leader dies.

A program in `callers/` reads a list of operations for each caller, runs all on one client, and prints the history.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from pathlib import Path
from random import Random
from uuid import UUID

import msgspec
import pytest

from robustness.checkers import linearizability
from robustness.history import NEVER, Operation
from server.tests.cluster.harness import Cluster, client, until, urn
from themis import ThemisClient
from tools import sdks, tree
from tools.cluster.state import NodeState

pytestmark = pytest.mark.slow

_PROGRAMS = Path(__file__).with_name("callers")
_CALLERS, _STEPS = 24, 40
_KEYS = [str(UUID(int=number)) for number in range(1, 13)]


def _command(sdk: str, folder: Path) -> list[str | Path]:
    if sdk == "javascript":
        return ["node", _PROGRAMS / "callers.mjs", sdks.bundle_javascript(tree.ROOT, folder / "sdk.mjs").as_uri()]
    if sdk == "java":
        libraries = os.pathsep.join(map(str, [tree.JAVA / "target/classes", *sdks.java_libraries()]))
        return ["java", "-XX:TieredStopAtLevel=1", "-cp", libraries, _PROGRAMS / "Callers.java"]
    return [sys.executable, _PROGRAMS / "callers.py", sdk]


def _plan(caller: int) -> list[dict[str, object]]:
    chance = Random(caller)
    return [
        {"client": caller, "key": chance.choice(_KEYS)}
        | ({"kind": "write", "argument": f"{caller}.{step}"} if chance.random() < 0.25 else {"kind": "read"})
        for step in range(_STEPS)
    ]


def _total(cluster: Cluster, nodes: list[NodeState], series: str) -> float:
    texts = [cluster.ask(node, "GET", "/metrics").text for node in nodes]
    return sum(map(float, re.findall(rf"^{re.escape(series)}\S* (\S+)$", "\n".join(texts), re.MULTILINE)))


@pytest.mark.parametrize("sdk", ["threads", "tasks", "javascript", "java"])
@pytest.mark.parametrize("kills", [False, pytest.param(True, marks=pytest.mark.full)], ids=["steady", "failover"])
def test_histories_are_linearizable(cluster: Cluster, sdk: str, kills: bool, tmp_path: Path) -> None:
    urls = [node.endpoint for node in cluster.nodes]
    with ThemisClient(urls) as db:
        victim = cluster.leader_of(str(db.put("document", "registers", _KEYS[0], {}).urn))
        db.delete("document", "registers", _KEYS[0])
    survivors = [node for node in cluster.nodes if node is not victim]
    batches = "themis_http_multiplexed_requests_total"
    before, history = _total(cluster, survivors, batches), []

    with subprocess.Popen([*_command(sdk, tmp_path), *urls], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as program:
        with program.stdin as plans:
            plans.write(json.dumps([_plan(caller) for caller in range(_CALLERS)]).encode())
        for line in program.stdout:
            one = msgspec.json.decode(line, type=Operation)
            history.append(one if one.ok else msgspec.structs.replace(one, completed=NEVER))
            if kills and len(history) == _CALLERS * _STEPS // 2:
                cluster.kill(victim)

    assert (program.returncode, len(history)) == (0, _CALLERS * _STEPS)
    assert sum(one.ok for one in history) > len(history) // 3
    verdict = linearizability.check(history)
    assert (verdict.result, verdict.problems) == ("pass", ())
    assert _total(cluster, survivors, batches) > before


def test_a_leader_confirms_strong_reads_by_calls(cluster: Cluster) -> None:
    name, reads = urn(), 100
    cluster.put(cluster.nodes[0], name, {}).raise_for_status()

    def takes_a_call_for_each_read() -> bool:
        leader = cluster.leader_of(name)
        before = cluster.metric(leader, "themis_peer_calls_total")
        with client(leader) as http:
            served_by = {http.get(f"/entity/{name}").headers.get("Themis-Node") for _ in range(reads)}
        return served_by == {leader.id} and cluster.metric(leader, "themis_peer_calls_total") - before >= 0.9 * reads

    until(takes_a_call_for_each_read, "reads that need no round of the Raft thread")
