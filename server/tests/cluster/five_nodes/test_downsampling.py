"""A downsampling rule on five nodes, through the loss of the node that runs it."""

import random
from collections import Counter

import pytest

from server.tests.cluster.harness import until
from themis import ThemisClient

pytestmark = [pytest.mark.slow, pytest.mark.timeout(900)]

HOUR_MS = 3_600_000
START = 1_767_225_600_000


def test_another_controller_takes_in_late_points(cluster):
    chance, sums = random.Random(1), Counter()
    times = iter(chance.sample(range(START, START + 1000 * HOUR_MS), 3000))

    def write():
        rows = [
            {"time": next(times), "host": f"h{chance.randrange(30)}", "n": chance.randrange(9)} for _ in range(1000)
        ]
        db.append_points("cpu", rows, tags=["host"])
        for row in rows:
            sums[row["host"], row["time"] // HOUR_MS * HOUR_MS] += row["n"]

    def is_current():
        found = db.query_points("hours")
        values = {
            (one.tags["host"], at): n for one in found for at, n in zip(one.time, one.values["n_sum"], strict=True)
        }
        return values == dict(sums)

    with ThemisClient([node.endpoint for node in cluster.nodes], namespace="app", timeout=120) as db:
        write()
        job_id = db.create_downsampling_rule("cpu", "hours", "1h", ["sum"], interval_s=1).job_id
        until(is_current, "the first run", 120)
        write()
        cluster.kill(controller := cluster.node(db.get_job(job_id).node_id))
        write()
        until(is_current, "the late points", 180)
        until(lambda: not db.list_downsampling_rules()[0].last_error, "a run without an error", 120)
        (rule,) = db.list_downsampling_rules()
        assert (rule.into, rule.job_id) == ("hours", job_id)
        assert rule.lag_s is not None
        assert rule.last_run_at >= rule.created_at
        assert db.drop_downsampling_rule("hours") == "hours"
        assert db.list_downsampling_rules() == []
        cluster.start(controller)
