"""Moves hash ranges back and forth as an operator does, and may kill a node in each move.

The moment of a kill is chosen from outside: a phase in the rebalance's status and then a random delay, or the log
line that ends a cutover.
"""

from __future__ import annotations

import itertools
import re
import time
from collections import Counter
from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any, Final

from robustness.cluster import Node
from robustness.faults import FaultContext, Requirement, blocking
from robustness.model_based.client import Request, resend, send
from robustness.model_based.nodes import SharedNodes
from tools.waiting import wait_for

_REBALANCE: Final = "/api/admin/rebalance"
_CYCLE: Final = ("split", "rollback", "rollback", "rebalance", "merge", "rollback", "merge")
"""Ends with as many shards as it began with."""
_TENANT_MOVE: Final = "tenant move"
_TENANT_CYCLE: Final = (_TENANT_MOVE, _TENANT_MOVE, "rollback", *_CYCLE)
_LAST: Final = "cleaning up"
_PHASES: Final = {"starting": 0, "copying": 1, "verifying": 2, "cutover": 3, "purging": 4, _LAST: 4}
_AIMS: Final = ("starting", "copying", "copying", "verifying", "cutover", "cutover", "cutover", _LAST, _LAST)
_ROLES: Final = ("source", "source", "target", "controller")
_GRADUAL_SHARE: Final = 0.1
_SLOW_BYTES_PER_S: Final = 1_000_000
_DELAY_MAX_S: Final = 0.04
"""About as long as a cutover."""
_AIMING_POLL_S: Final = 0.005
_POLL_S: Final = 0.1
_TIMEOUT_S: Final = 120.0
_COMMIT: Final = re.compile(r'"move\.cutover".*"committed":true')
_COMMIT_TIMEOUT_S: Final = 3.0


class MoveFailed(Exception):
    """A rebalance was refused, has failed or does not end."""


class Moves:
    """Runs at least `count` moves; with `crashes`, that many are each interrupted by a kill."""

    name = "moves"
    about = "splits, merges, rebalances and rollbacks"
    needs: Sequence[Requirement] = (Requirement.REPLICAS, Requirement.DISPOSABLE)
    hold_s: float | None = 0.0
    expected_errors: Sequence[str] = ()

    def __init__(self, nodes: SharedNodes, count: int, *, crashes: bool) -> None:
        self.counts = Counter[str]()
        self._nodes = nodes
        self._count = count
        self._crashes = crashes

    async def start(self, context: FaultContext) -> None:
        """Make all moves."""
        await blocking(self._run, context)

    async def stop(self, context: FaultContext) -> None:
        """Do nothing: the ranges may stay where they are."""

    def _run(self, context: FaultContext) -> None:
        tenants = itertools.cycle(context.cluster.tenants)
        for kind in itertools.cycle(_TENANT_CYCLE if context.cluster.tenants else _CYCLE):
            if self.counts["kills" if self._crashes else "moves"] >= self._count or self._nodes.is_abandoned:
                return
            began_s = time.monotonic()
            job = self._follow(self._begin(kind, context, next(tenants, None)), context)
            self.counts.update({"moves": len(job["moves"]), f"moves by {kind}": len(job["moves"])})
            context.note(f"{kind} ({job['mode']}), moves: {len(job['moves'])}, {time.monotonic() - began_s:.1f} s")

    def _begin(self, kind: str, context: FaultContext, tenant: str | None) -> Any:
        rng = context.rng
        mode = "gradual" if rng.random() < _GRADUAL_SHARE else "fast"
        pace = {"mode": mode, "max_bytes_per_s": rng.choice((0, _SLOW_BYTES_PER_S))}
        if kind == "rollback" and self._ask("GET", _REBALANCE)["moves"]:
            return self._ask("POST", f"{_REBALANCE}/rollback", pace)
        if kind in ("rebalance", "rollback"):
            return self._ask("POST", _REBALANCE, pace)
        shards = [shard for shard in self._ask("GET", "/api/admin/topology")["shards"] if shard["token_ranges"]]
        source, target = rng.sample(sorted(shard["shard_id"] for shard in shards), 2)
        if tenant is not None:
            (home,) = context.cluster.table(tenant).shard_ids()
            source, target = home, source if target == home else target
        if kind == _TENANT_MOVE:
            return self._ask("POST", f"/api/admin/namespaces/{tenant}/move", pace | {"shard": target})
        body = pace | {"target": target} if kind == "merge" else pace
        return self._ask("POST", f"/api/admin/shards/{source}/{kind}", body)

    def _follow(self, job: Any, context: FaultContext) -> Any:
        """Wait for the end of a rebalance, and kill a node in each move that is seen to run."""
        hit: set[int] = set()
        deadline_s = time.monotonic() + _TIMEOUT_S
        while job["state"] == "running" and time.monotonic() < deadline_s:
            open_moves = [at for at, move in enumerate(job["moves"]) if move["state"] != "done" and at not in hit]
            running = [at for at in open_moves if job["moves"][at]["state"] == "running"]
            if self._crashes and running:
                hit.add(running[0])
                self._crash(running[0], job["moves"][running[0]], context)
                deadline_s = time.monotonic() + _TIMEOUT_S
            else:
                time.sleep(4 * _AIMING_POLL_S if self._crashes and open_moves else _POLL_S)
            job = self._ask("GET", _REBALANCE)
        if job["state"] != "done":
            raise MoveFailed(f"the rebalance is {job['state']}: {job.get('error') or job['moves']}")
        return job

    def _crash(self, at: int, move: Any, context: FaultContext) -> None:
        """Kill a node once a move has reached a random phase, unless it ends first."""
        aim, role = _PHASES[context.rng.choice(_AIMS)], context.rng.choice(_ROLES)
        controller = self._ask("GET", "/api/admin/status").get("coordinator")
        victim = controller if role == "controller" else context.cluster.leaders().get(move[role])
        deadline_s, logged = time.monotonic() + _TIMEOUT_S, {node: node.log_size for node in self._nodes.all}
        while move["state"] == "running" and _PHASES.get(move.get("phase"), -1) < min(aim, _PHASES["cutover"]):
            if time.monotonic() > deadline_s:
                raise MoveFailed(f"a move is stuck: {move}")
            time.sleep(_AIMING_POLL_S)
            move = self._ask("GET", _REBALANCE)["moves"][at]
        if move["state"] != "running" or victim is None:
            return
        phase = _LAST if move["phase"] == "purging" else move["phase"]
        if phase == "cutover" and aim == _PHASES[_LAST]:  # too brief for the status to show it
            phase = _LAST if _logs_a_commit(logged) else phase
        elif phase != _LAST:
            time.sleep(context.rng.uniform(0, _DELAY_MAX_S))
        self._nodes.crash(context.cluster.nodes[victim])
        self.counts.update(["kills", f"kills in phase {phase}", f"kills of the {role}"])
        context.note(f"{move['source']} to {move['target']}, {phase}: killed {victim}, the {role}")

    def _ask(self, method: str, path: str, body: Any = None) -> Any:
        response = resend(
            lambda: send(self._nodes.endpoint(0), Request(method, path, body)),
            lambda response: bool(self._crashes) and response.is_transient,
            _TIMEOUT_S,
            _POLL_S,
        )
        if response.status != 200:
            raise MoveFailed(f"{method} {path} answers {response.status}: {response.body}")
        return response.body


def _logs_a_commit(logged: Mapping[Node, int]) -> bool:
    """Wait until a node logs that a range has changed its owner, after the given place in its log."""

    def is_logged() -> bool:
        return any(_COMMIT.search(node.read_log(since)) for node, since in logged.items())

    with suppress(TimeoutError):
        return wait_for(is_logged, "a commit in a log", _COMMIT_TIMEOUT_S, _AIMING_POLL_S)
    return False
