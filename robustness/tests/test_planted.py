"""A faulty server is detected end to end: by workloads, history, checkers and Porcupine."""

from __future__ import annotations

import asyncio
import random
import socket
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import ClassVar

import pytest

from robustness import rounds, suites
from robustness.checkers import second_opinion
from robustness.cluster import Cluster
from robustness.faults import FaultContext, Requirement
from robustness.history import Recorder, now
from robustness.tests.toy import HOST, PLANTS
from robustness.timeline import Timeline
from robustness.undo import Undo
from tools.cluster.process import record
from tools.cluster.state import ClusterState, NodeState

CAUGHT_BY = {
    "stale read": {"linearizability", "versions"},
    "lost write": {"linearizability", "versions", "inserts", "bank"},
    "written twice": {"linearizability", "versions"},
    "refused and written": {"linearizability", "versions"},
    "cas ignores its version": {"linearizability"},
    "insert over a key": {"linearizability", "inserts"},
    "session ignored": {"sessions"},
    "lag is a lie": {"staleness"},
    "replicas differ": {"replicas"},
    "listing lacks one": {"inserts"},
}
"""The checkers that must detect each planted bug; others may too."""


@dataclass
class Nothing:
    """A fault that does nothing."""

    name: ClassVar[str] = "nothing"
    about: ClassVar[str] = "nothing goes wrong"
    needs: ClassVar[tuple[Requirement, ...]] = ()
    hold_s: float | None = 2.0
    expected_errors: ClassVar[tuple[str, ...]] = ()

    async def start(self, context: FaultContext) -> None:
        """Do nothing."""

    async def stop(self, context: FaultContext) -> None:
        """Do nothing."""


@contextmanager
def _toy(plant: str, directory: Path, undo: Undo) -> Iterator[Cluster]:
    with socket.socket() as probe:
        probe.bind((HOST, 0))
        port = probe.getsockname()[1]
    with subprocess.Popen([sys.executable, "-m", "robustness.tests.toy", str(port), plant], cwd=Path.cwd()) as process:
        # Two names for one server: the comparison of replicas needs two.
        nodes = [
            NodeState(
                id=f"toy-{number}",
                endpoint=f"http://{HOST}:{port}",
                peer="",
                data=str(directory),
                log=str(directory / "log"),
                settings={},
            )
            for number in (1, 2)
        ]
        for node in nodes:
            record(node, process.pid)
        cluster = Cluster(ClusterState(dir=str(directory), nodes=nodes), undo)
        while not cluster.nodes["toy-1"].ready():
            assert process.poll() is None
        try:
            yield cluster
        finally:
            process.kill()


async def _judged(plant: str, directory: Path, undo: Undo, monkeypatch: pytest.MonkeyPatch) -> rounds.Round:
    # The fake node reports its own name as leader, and diverged replicas must not be waited for.
    monkeypatch.setattr(Cluster, "wait_settled", lambda self, timeout_s: None)
    monkeypatch.setattr(suites, "_QUIET_TIMEOUT_S", 0.1)
    with _toy(plant, directory, undo) as cluster, Recorder(directory / "history.jsonl") as recorder:
        context = FaultContext(cluster, undo, random.Random(5))
        pace = rounds.RoundTiming(warm_s=0.2, recover_s=0.1, pause_s=0.004, operations=2500)
        return await rounds.run(Nothing(), context, recorder, Timeline(now()), pace, "planted")


@pytest.mark.parametrize("plant", PLANTS)
async def test_a_planted_bug_is_found(plant: str, tmp_path: Path, undo: Undo, monkeypatch: pytest.MonkeyPatch) -> None:
    found = await _judged(plant, tmp_path, undo, monkeypatch)
    failed = {verdict.checker for verdict in found.verdicts if verdict.result == "fail"}
    reported = "\n".join(map(str, found.verdicts))
    if plant == "none":
        assert found.result == "pass", reported
    else:
        assert failed >= CAUGHT_BY[plant], reported
        assert "recovery" not in failed, reported


async def test_the_second_opinion_is_the_same(tmp_path: Path, undo: Undo, monkeypatch: pytest.MonkeyPatch) -> None:
    try:
        second_opinion.program()
    except second_opinion.PorcupineUnavailable as reason:
        pytest.skip(f"NOT TESTED: the second opinion: {reason}")
    for plant, expected in (("none", "pass"), ("stale read", "fail")):
        directory = tmp_path / plant
        directory.mkdir()
        await _judged(plant, directory, undo, monkeypatch)
        verdict = await asyncio.to_thread(second_opinion.check, directory / "history.jsonl")
        assert verdict.result == expected, verdict
