"""A backfill runs beside a writer, and outlives the node that runs it."""

import threading
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

import pytest

from server.tests.backfills import ACCOUNTS, assert_backfilled, fill_accounts, keep_writing
from server.tests.cluster.harness import until
from server.tests.schema_changes import ended, start
from themis import RetryPolicy, ThemisClient

ROWS = 1500


@pytest.mark.full
@pytest.mark.timeout(900)
def test_every_document_gets_its_defaults_after_a_kill_during_the_backfill(cluster):
    stop, written = threading.Event(), Counter()
    endpoints, retry = [node.endpoint for node in cluster.nodes], RetryPolicy(retries_max=20)

    with ThemisClient(endpoints, namespace="club", timeout=200, retry=retry) as db, ThreadPoolExecutor() as pool:
        fill_accounts(db, ROWS)
        writer = pool.submit(keep_writing, db, ROWS, written, stop)
        try:
            begun = start(db, ACCOUNTS)
            until(lambda: db.get_schema_change(begun.change_id).state == "finishing", "the publication", 400)
            cluster.kill(runner := cluster.node(db.get_job(begun.change_id).node_id))
            outcome = ended(db, begun)
        finally:
            stop.set()
        writer.result()

        assert (outcome.state, outcome.violations) == ("done", [])
        cluster.start(runner)
        cluster.whole()
        assert_backfilled(db, written)
