"""A unique and a global index are built as sorted runs beside a writer, and outlive the node that builds them."""

import random
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from server.tests.cluster.harness import until
from themis import ApiError, RetryPolicy, ThemisClient
from tools.waiting import wait_for

ROWS = 12_000


@pytest.mark.slow
@pytest.mark.timeout(600)
def test_the_indexes_are_exact_after_a_kill_during_their_load(cluster):
    rows, stopped = {f"u{n}": {"n": n, "team": n % 500} for n in range(ROWS)}, threading.Event()
    endpoints, retry = [node.endpoint for node in cluster.nodes], RetryPolicy(retries_max=20)

    def pass_values_on(db):
        rng, free = random.Random(1), ROWS
        while not stopped.wait(0.02):
            key, row = f"u{rng.randrange(ROWS)}", {"n": free, "team": rng.randrange(3)}
            db.put("document", "users", key, row)
            free, rows[key] = rows[key]["n"], row

    with ThemisClient(endpoints, namespace="club", timeout=200, retry=retry) as db, ThreadPoolExecutor() as pool:
        db.collection("users").put_many(rows)
        writer = pool.submit(pass_values_on, db)
        try:
            db.create_index("users", ["n"], unique=True, wait=False)
            db.create_index("users", ["team"], scope="global", wait=False)
            running = wait_for(
                lambda: [job for job in db.list_jobs() if job.collection == "users" and job.node_id], "the builds", 60
            )
            until(lambda: [one for node in cluster.nodes for one in Path(node.data).glob("*/ingest-*")], "a run", 120)
            cluster.kill(cluster.node(running[0].node_id))
            until(lambda: "building" not in {one.state for one in db.list_indexes("users")}, "the indexes", 240)
        finally:
            stopped.set()
        writer.result()

        claims, copies = db.verify_index("users", "n").claims, db.verify_index("users", "team").copies
        assert (claims.values, claims.lacking, claims.surplus) == (ROWS, 0, 0)
        assert (copies.documents, copies.lacking, copies.surplus) == (ROWS, 0, 0)
        found = dict(db.query("FOR u IN users FILTER u.team == 1 RETURN [u._key, u.n]"))
        assert found == {key: row["n"] for key, row in rows.items() if row["team"] == 1}
        with pytest.raises(ApiError, match="unique"):
            db.put("document", "users", "again", rows["u1"])
