"""An update that writes in batches on a real node, and is interrupted."""

from __future__ import annotations

import os
import signal
from concurrent.futures import ThreadPoolExecutor

import pytest

from server.tests.integration.queries.asking import NAMESPACE, Asking
from server.tests.process import Fleet
from tools.waiting import wait_for

ROWS = 30_000
UPDATE = "FOR j IN jobs UPDATE j WITH {hits: j.hits + 1} IN jobs"


@pytest.mark.slow
@pytest.mark.parametrize("how", ["stop", "kill the worker", "kill the node"])
def test_an_interrupted_update_changes_no_row_twice_and_counts_its_writes(fleet: Fleet, how: str) -> None:
    shop = Asking(fleet.start())
    shop.ask(f"FOR n IN 1..{ROWS} INSERT {{hits: 0}} INTO jobs")
    request = {"namespace": NAMESPACE, "query": UPDATE, "query_id": "update", "options": {"in_batches": True}}
    with ThreadPoolExecutor(1) as pool:
        updating = pool.submit(Asking(shop.node).client.call, "queryAql", request)
        wait_for(lambda: shop.rows("FOR j IN jobs FILTER j.hits LIMIT 1 RETURN 1"), "the first part")
        if how == "stop":
            shop.stop("update")
        elif how == "kill the worker":
            killed = set(shop.workers())
            for pid in killed:
                os.kill(pid, signal.SIGKILL)
            wait_for(lambda: killed.isdisjoint(shop.workers()), "the idle workers to exit too")
        else:
            shop = Asking(shop.node.restart())
    counts = dict(shop.rows("FOR j IN jobs COLLECT hits = j.hits WITH COUNT INTO n RETURN [hits, n]"))
    assert (set(counts), sum(counts.values())) == ({0, 1}, ROWS)
    if how != "kill the node":
        assert updating.result().json()["writes_executed"] == counts[1]
