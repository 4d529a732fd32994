"""What runs while ranges move: the suite of transactions, the model-based tester, points and TTL, all at once."""

from __future__ import annotations

import asyncio
import json
import subprocess
import threading
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from typing import Final

from robustness.checkers import Verdict, verdict
from robustness.faults import blocking
from robustness.model_based.coverage import Coverage
from robustness.model_based.nodes import SharedNodes
from robustness.model_based.run import Options, Run
from robustness.model_based.session import Mismatch
from robustness.suites import Findings, RoundSetup
from robustness.suites.transactions import TransactionSuite
from robustness.workloads.callers import sdk_client
from robustness.workloads.expiring import ExpiryWorkload, PointWorkload
from themis.errors import ThemisError
from tools import tree

SETTINGS: Final = {"query.runtime_max_s": "120", "cluster.node_lease_s": "4", "cluster.auto_split": "false"}
"""The machine may be busy, a killed controller is to be replaced soon, and only the faults may start moves."""
PAUSE_S: Final = 0.6
"""Between the transactions of a client; it leaves the model-based tester its share of a small machine."""
_TIMEOUT_S: Final = 60.0


class MoveSuite(TransactionSuite):
    """Without crashes no client retries, and any failed request is a violation."""

    def __init__(
        self, setup: RoundSetup, nodes: SharedNodes, coverage: Coverage, model: Options, *, crashes: bool
    ) -> None:
        patient = partial(sdk_client, timeout_s=_TIMEOUT_S, attempt_timeout_s=_TIMEOUT_S, retries_max=0)
        super().__init__(setup, sdk_client if crashes else patient)
        self._nodes = nodes
        self._coverage = coverage
        self._crashes = crashes
        self._points = PointWorkload(setup.collection("points"))
        self._expiry = ExpiryWorkload(setup.collection("sessions"))
        self._roles += [self._points.methods, self._expiry.methods]
        self._model = Run(model, nodes, coverage)
        self._model_stop = threading.Event()
        self._model_task: asyncio.Task[list[str]] | None = None

    async def start(self) -> None:
        """Fill the collections, and start all clients."""
        await blocking(self._model.fill)
        await self._expiry.open(self._db.with_options(timeout=_TIMEOUT_S))
        await super().start()
        self._model_task = asyncio.create_task(blocking(self._run_model))

    async def finish(self) -> list[str]:
        """Stop the clients and wait for them; returns their unexpected exceptions."""
        self._model_stop.set()
        return await super().finish()

    async def judge(self, begun: int, ended: int) -> Findings:
        """Read the final state and run the checkers."""
        assert self._model_task is not None
        mismatches, session = await self._model_task, self._model.session
        found = await super().judge(begun, ended)
        verdicts = [
            *found.verdicts,
            verdict("model", mismatches, session.counts["answers"]),
            self._points.judge(),
            await self._judge_expiry(),
            await blocking(self._verify_shards),
        ]
        if not self._crashes:
            history = self._clients.history
            failed = [f"{one.method}: {one.code}" for one in history if one.display_outcome not in ("ok", "conflict")]
            failed += [failure for follower in self._followers for failure in follower.failures]
            verdicts.append(verdict("no-failure", [*failed, *session.failures], len(history) + session.requests))
        await blocking(self._nodes.read_metrics)
        counts = {
            **found.counts,
            **{f"model: {what}": count for what, count in session.counts.items() if not what.startswith("write ")},
            **{f"model: times reached {path.name}": 0 for path in self._coverage.missing()},
            "model: requests": session.requests,
            **_held([node.read_log(0) for node in self._nodes.all]),
        }
        return replace(found, verdicts=verdicts, counts=counts)

    async def close(self) -> None:
        """Stop the clients that still run, and close all connections."""
        self._model_stop.set()
        self._nodes.is_abandoned = True
        await super().close()

    def _run_model(self) -> list[str]:
        try:
            self._model.rounds_until(self._model_stop.is_set)
            self._model.compare_contents()
        except (Mismatch, TimeoutError) as error:
            return [f"step {self._model.steps_done}: {error}"]
        finally:
            self._nodes.is_abandoned = True
        return []

    async def _judge_expiry(self) -> Verdict:
        try:
            return await self._expiry.judge(self._db, _TIMEOUT_S)
        except ThemisError as error:
            return verdict("expiry", [str(error)], 0)

    def _verify_shards(self) -> Verdict:
        admin = tree.VENV / "bin" / "themis-admin"
        command = [str(admin), "verify-shards", "--checksums", "--endpoint", self._nodes.endpoint(0)]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        problems = [done.stdout + done.stderr] if done.returncode else []
        return verdict("verify-shards", problems, done.stdout.count(": ok, "))


def _held(logs: Sequence[str]) -> dict[str, int]:
    """Summarize for how long cutovers held back writes. One whose mover was killed is not logged."""
    events = [json.loads(line) for log in logs for line in log.splitlines() if '"move.cutover"' in line]
    held = sorted(round(event["held_ms"]) for event in events)
    if not held:
        return {}
    return {
        "cutovers logged": len(held),
        "cutovers logged, abandoned": sum(not event["committed"] for event in events),
        "cutovers: ms held, median": held[len(held) // 2],
        "cutovers: ms held, most": held[-1],
    }
