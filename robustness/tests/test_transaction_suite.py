"""Transactions, snapshots and feeds survive faults on three real nodes; faults planted in the clients are found."""

from __future__ import annotations

import json
import random
import subprocess
import sys
from pathlib import Path

import pytest

from robustness import network, rounds
from robustness.faults import FaultContext
from robustness.history import Recorder, now
from robustness.suites.transactions import TransactionSuite
from robustness.tests.test_planted import Nothing
from robustness.timeline import Timeline
from themis import AsyncThemisClient
from themis._flows.changes import ChangeReader
from themis._transactions.buffer import TransactionBuffer

pytestmark = pytest.mark.filterwarnings("ignore:subprocess .* is still running:ResourceWarning")


def test_three_nodes_survive_a_kill_a_pause_and_a_partition(tmp_path):
    faults = ["kill-leader", "pause-leader", "partition-minority"]
    command = [sys.executable, "-m", "robustness.chaos", "--suite", "transactions", "--out", str(tmp_path)]
    command += ["--minutes", "0.3", "--faults", ",".join(faults)]
    done = subprocess.run(command, cwd=Path(__file__).parents[2], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    played = json.loads((tmp_path / "report.json").read_text())["rounds"]
    for each in played:
        checkers = {verdict["checker"] for verdict in each["verdicts"]}
        assert checkers >= {"load", "locks", "audits", "transfers", "list-append", "feed", "replicas"}
    if network.missing():
        pytest.skip(f"NOT TESTED: the partition needs {', '.join(network.missing())}")
    assert [each["fault"] for each in played] == faults


def read_eventually(monkeypatch):
    with_options = AsyncThemisClient.with_options

    def weakened(self, **options):
        return with_options(self, **{**options, "consistency": "eventual"} if "consistency" in options else options)

    monkeypatch.setattr(AsyncThemisClient, "with_options", weakened)


def send_no_checks(monkeypatch):
    operations = TransactionBuffer.operations
    monkeypatch.setattr(
        TransactionBuffer, "operations", lambda self: [one for one in operations(self) if one.urn in self._writes]
    )


def send_no_versions(monkeypatch):
    send_no_checks(monkeypatch)
    monkeypatch.setattr(TransactionBuffer, "version", lambda self, urn: None)


def skip_pages(monkeypatch):
    add, rng = ChangeReader._add, random.Random(1)

    def skipping(self, batch):
        if rng.random() < 0.2:
            batch.changes.clear()
        add(self, batch)

    monkeypatch.setattr(ChangeReader, "_add", skipping)


@pytest.mark.parametrize(
    ("plant", "caught_by", "unaffected"),
    [
        (read_eventually, {"audits"}, {"transfers", "feed"}),
        (send_no_checks, {"list-append"}, {"transfers", "feed"}),
        (send_no_versions, {"transfers", "list-append"}, {"feed"}),
        (skip_pages, {"feed"}, {"audits", "transfers", "list-append"}),
    ],
    ids=lambda value: getattr(value, "__name__", ""),
)
async def test_a_planted_fault_is_found(plant, caught_by, unaffected, cluster, undo, monkeypatch):
    plant(monkeypatch)
    cluster.wait_settled()
    context = FaultContext(cluster, undo, random.Random(1))
    pace = rounds.RoundTiming(warm_s=0, recover_s=0, pause_s=0.002, operations=300)
    results, problems = {}, []
    # A fault shows only in a race, which a round may happen to lack.
    for number in range(10):
        found = await rounds.run(
            Nothing(hold_s=0), context, Recorder(), Timeline(now()), pace, f"round-{number}", suite=TransactionSuite
        )
        results, problems = {verdict.checker: verdict.result for verdict in found.verdicts}, found.verdicts
        assert {results.get(name) for name in {*unaffected, "recovery", "locks"}} == {"pass"}, problems
        if {results[name] for name in caught_by} == {"fail"}:
            return
    pytest.fail("\n".join(map(str, problems)))
