"""A move that writes in batches on a real node, and is interrupted."""

from __future__ import annotations

import os
import signal
from concurrent.futures import ThreadPoolExecutor

import pytest

from server.tests.integration.queries.asking import NAMESPACE, Asking
from server.tests.process import Fleet
from tools.waiting import wait_for

ROWS = 600
MOVE = "FOR j IN jobs REMOVE j IN jobs INSERT OLD INTO done"
SMALL_TRANSACTIONS = {"limits.batch_bytes_max": 4096, "limits.body_bytes_max": 4096}


@pytest.mark.slow
@pytest.mark.parametrize("how", ["stop", "kill the worker", "kill the node"])
def test_an_interrupted_move_has_each_row_once_and_counts_its_writes(fleet: Fleet, how: str) -> None:
    shop = Asking(fleet.start(settings=SMALL_TRANSACTIONS))
    shop.ask(f"FOR n IN 1..{ROWS} INSERT {{n, text: REPEAT('x', 3000)}} INTO jobs")
    shop.ask("INSERT {n: 0} INTO done")
    request = {"namespace": NAMESPACE, "query": MOVE, "query_id": "move", "options": {"in_batches": True}}
    with ThreadPoolExecutor(1) as pool:
        moving = pool.submit(Asking(shop.node).client.call, "queryAql", request)
        wait_for(lambda: shop.rows("RETURN LENGTH(done)") > [1], "the first part")
        if how == "stop":
            shop.stop("move")
        elif how == "kill the worker":
            killed = set(shop.workers())
            for pid in killed:
                os.kill(pid, signal.SIGKILL)
            wait_for(lambda: killed.isdisjoint(shop.workers()), "the idle workers to exit too")
        else:
            shop = Asking(shop.node.restart())
    ((left, moved),) = shop.rows("RETURN [(FOR j IN jobs RETURN j.n), (FOR d IN done FILTER d.n RETURN d.n)]")
    assert left
    assert sorted(left + moved) == list(range(1, ROWS + 1))
    if how != "kill the node":
        assert moving.result().json()["writes_executed"] == 2 * len(moved)
