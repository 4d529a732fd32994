"""Jobs on five nodes: they are steered through any node, and outlive their own."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from server.tests.cluster.harness import Cluster, until
from themis import ForeignKeyDefinition, ThemisClient
from tools.waiting import wait_for

_ROWS = 10_100
"""More than one transaction can delete, and enough for an index build to outlast a late request to pause it."""


@pytest.mark.slow
def test_a_paused_cascade_and_index_build_are_adopted_and_finish_when_resumed(cluster: Cluster) -> None:
    endpoints = [node.endpoint for node in cluster.nodes]
    with ThemisClient(endpoints, namespace="trips", timeout=200) as db, ThreadPoolExecutor() as pool:

        def pause(kind: str, collection: str) -> str:
            def find() -> list[str]:
                return [job.job_id for job in db.list_jobs() if (job.kind, job.collection) == (kind, collection)]

            return db.pause_job(wait_for(find, kind, 60)[0]).job_id

        db.collection("legs").put_many({f"l{n}": {"up": "a"} for n in range(_ROWS)})
        db.collection("guides").put_many({f"g{n}": {"n": n} for n in range(_ROWS)})
        db.put("document", "tours", "a", {})
        db.set_schema(
            "legs", {}, foreign_keys=[ForeignKeyDefinition(fields=["up"], references="tours", on_delete="cascade")]
        )
        until(lambda: db.list_indexes("legs")[0].state == "ready", "the index", 60)
        db.create_index("guides", ["n"], unique=True, wait=False)
        build = pause("index_build", "guides")
        pool.submit(db.with_options(in_batches=True).query, "REMOVE 'a' IN tours")  # its client may give up
        cascade = pause("cascade", "tours")

        owner = db.get_job(cascade).node_id
        cluster.kill(cluster.node(owner))
        until(lambda: owner not in {db.get_job(one).node_id for one in (build, cascade)}, "the adoption", 90)

        assert db.list_indexes("guides")[0].state == "building"
        assert db.query("RETURN LENGTH(tours)") == [1]
        for one in (build, cascade):
            assert db.get_job(one).state == "paused"
            db.resume_job(one)
        until(lambda: {db.get_job(one).state for one in (build, cascade)} == {"done"}, "the jobs", 120)
        assert db.query("RETURN [LENGTH(tours), LENGTH(legs)]") == [[0, 0]]
        assert db.list_indexes("guides")[0].state == "ready"
