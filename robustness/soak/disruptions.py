"""Moves ranges to a spare shard and back, and kills a node as each rebalance begins."""

from __future__ import annotations

import itertools
import threading
from collections import Counter
from contextlib import suppress
from typing import Any, Final

from robustness.cluster import Cluster, Node
from tools.cluster import process
from tools.cluster.state import ClusterError
from tools.waiting import wait_for

SURVIVORS: Final = 2
"""So many nodes are never killed, because a restart hides a leak."""
_REBALANCE: Final = "/api/admin/rebalance"
_TIMEOUT_S: Final = 300.0


def disrupt(cluster: Cluster, pause_s: float, stop: threading.Event, counts: Counter[str]) -> None:
    """Repeat until `stop` is set; raises if a rebalance fails or a node does not come back."""
    nodes = list(cluster.nodes.values())
    first, victims = nodes[0], itertools.cycle(nodes[SURVIVORS:])
    paths = itertools.cycle((_REBALANCE, f"{_REBALANCE}/rollback"))
    _post(first, "/api/admin/shards", {"count": 1})
    while not stop.wait(pause_s):
        _post(first, next(paths), {"mode": "fast"})
        victim = next(victims)
        victim.kill()
        counts["kills"] += 1
        victim.start()
        counts["moves"] += _await_moves(first)
        cluster.wait_settled()


def _await_moves(node: Node) -> int:
    status: dict[str, Any] = {}

    def has_ended() -> bool:
        nonlocal status
        status = process.ask_json(node.state, _REBALANCE) or {}
        return status.get("state") in ("done", "failed")

    with suppress(TimeoutError):
        wait_for(has_ended, "the rebalance", _TIMEOUT_S, 1)
    if status.get("state") != "done":
        raise ClusterError(f"the rebalance did not finish: {status}")
    return len(status["moves"])


def _post(node: Node, path: str, body: object) -> None:
    status, response = process.ask(node.state, "POST", path, body, _TIMEOUT_S)
    if status != 200:
        raise ClusterError(f"POST {path} failed: {status} {response[:300]!r}")
