"""Ranges move on three real nodes under all workloads, and no client can tell."""

from __future__ import annotations

import json
import random
import subprocess
import sys
from pathlib import Path

import pytest

from robustness.cluster import Cluster
from robustness.workloads.callers import sdk_client
from robustness.workloads.expiring import ExpiryWorkload, PointWorkload
from robustness.workloads.transactions import TransactionClient
from tools import matrices

CHECKERS = {"audits", "transfers", "list-append", "feed", "model", "points", "expiry", "verify-shards", "logs"}


def play(out: Path, *flags: str) -> tuple[set[str], dict[str, int]]:
    command = [sys.executable, "-m", "robustness.chaos", "--suite", "moves", "--shards", "3", "--out", str(out), *flags]
    command += ["--seed", str(matrices.SEED)]
    done = subprocess.run(command, cwd=Path(__file__).parents[2], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    (played,) = json.loads((out / "report.json").read_text())["rounds"]
    return {verdict["checker"] for verdict in played["verdicts"]}, played["counts"]


@pytest.mark.timeout(600)
@pytest.mark.core
def test_no_request_fails_while_ranges_move(tmp_path: Path) -> None:
    moves = 3 if matrices.is_sampled() else 12
    checkers, counts = play(tmp_path, "--no-crashes", "--moves", str(moves))
    assert checkers >= {*CHECKERS, "no-failure"}
    assert counts["moves"] >= moves


@pytest.mark.timeout(600)
def test_a_kill_in_each_move_changes_no_answer(tmp_path: Path) -> None:
    kills = 2 if matrices.is_sampled() else 12
    checkers, counts = play(tmp_path, "--moves", str(kills))
    assert checkers >= CHECKERS
    assert counts["kills"] >= kills


@pytest.mark.filterwarnings("ignore:subprocess .* is still running:ResourceWarning")
async def test_a_lost_series_a_lost_document_and_one_that_does_not_expire_are_found(cluster: Cluster) -> None:
    cluster.wait_settled()
    points, expiry = PointWorkload("points"), ExpiryWorkload("sessions")
    async with sdk_client(cluster.endpoints, timeout_s=60) as db:
        client = TransactionClient(0, db, db, random.Random(1), lambda _: None)
        await expiry.open(db)
        for name, method in {**points.methods, **expiry.methods}.items():
            await client.run(name, method)
        assert points.judge().passed
        assert (await expiry.judge(db, 60)).passed

        await db.delete("timeseries", "points", "host=host-3")
        await client.run(*next(iter(points.methods.items())))
        await db.delete("document", "sessions", "kept-0")
        await db.put("document", "sessions", "expired-0", {})
        assert points.judge().result == "fail"
        assert (await expiry.judge(db, 0)).problems == ("kept-0 is lost", "expired-0 is there after 0 s")
