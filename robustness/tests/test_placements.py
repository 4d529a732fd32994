"""The model-based tester and every chaos suite on five nodes, under each placement."""

from __future__ import annotations

import json
import random
import subprocess
import sys
from pathlib import Path

import pytest

from robustness.cluster import Cluster
from robustness.model_based.run import Options, run
from robustness.placement import PLACEMENTS, Placement, create_namespace
from robustness.probe import ask_json
from robustness.workloads.keys import KeyRing
from tools import matrices
from tools.cluster.state import ClusterError

FAULTS = ("--minutes", "0.8", "--faults", "kill-leader,pause-leader,kill-follower,partition-bridge")
SUITES = {
    "keys": (*FAULTS, "--no-porcupine"),
    "transactions": FAULTS,
    "moves": ("--moves", "6"),
    "predicates": FAULTS,
    "predicates-moves": ("--moves", "6"),
}


@pytest.mark.full
@pytest.mark.timeout(1500)
@pytest.mark.parametrize("placement", PLACEMENTS)
def test_five_nodes_agree_with_the_model(placement: Placement) -> None:
    report = run(Options(1, nodes=5, length="short", placement=placement))
    assert ("query forwarding" if placement == "colocated" else "remote index read") in report
    assert "fault kill" in report
    assert "fault pause" in report


@pytest.mark.full
@pytest.mark.timeout(900)
@pytest.mark.parametrize("placement", PLACEMENTS)
@pytest.mark.parametrize("suite", SUITES)
def test_five_nodes_survive_faults(suite: str, placement: Placement, tmp_path: Path) -> None:
    command = [sys.executable, "-m", "robustness.chaos", "--suite", suite.partition("-")[0], "--nodes", "5"]
    command += ["--placement", placement, "--seed", str(matrices.SEED), "--out", str(tmp_path), *SUITES[suite]]
    done = subprocess.run(command, cwd=Path(__file__).parents[2], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    report = json.loads((tmp_path / "report.json").read_text())
    first = report["rounds"][0]
    assert report["nodes"] == 5
    if suite == "keys":
        assert (len(first["gaps_s"]) == 1) == (placement == "colocated")
    if suite == "moves":
        assert (first["counts"].get("moves by tenant move", 0) > 0) == (placement == "colocated")
    if report["skipped"]:
        pytest.skip(f"NOT TESTED: {report['skipped']}")


@pytest.mark.filterwarnings("ignore:subprocess .* is still running:ResourceWarning")
def test_keys_follow_the_placement_and_another_placement_is_refused(cluster: Cluster) -> None:
    def shards(namespace: str) -> set[str]:
        table = cluster.table(namespace)
        return set(map(table.shard_for_uuid, KeyRing(8, random.Random(1), table).keys))

    create_namespace(cluster, "spread", "hashed")
    assert len(shards("spread")) == 2
    for tenant in ("first", "second"):
        create_namespace(cluster, tenant, "colocated")
        assert shards(tenant) == {ask_json(cluster.endpoints[0], f"/namespaces/{tenant}", 30)["shard"]}
    with pytest.raises(ClusterError, match="spread is hashed on node-1, but this run needs it colocated"):
        create_namespace(cluster, "spread", "colocated")
