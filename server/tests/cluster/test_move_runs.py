"""Real nodes move a collection that is large enough for sorted runs, while clients change it."""

import random
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import pytest

from server.tests.cluster.harness import Cluster, until
from server.tests.cluster.test_resharding import run, status
from themis import RetryBudget, RetryPolicy, ThemisClient
from tools import previous
from tools.cluster import log

pytestmark = pytest.mark.timeout(600)
_USERS = 9000
_WRITERS = 2


def connect(cluster: Cluster) -> ThemisClient:
    endpoints = [node.endpoint for node in cluster.nodes]
    return ThemisClient(
        endpoints, timeout=120, retry=RetryPolicy(retries_max=50), retry_budget=RetryBudget(reserve=999)
    )


def user(number: int, turn: int = 0) -> dict:
    return {"email": f"{number}-{turn}", "team": number + turn, "seen": "2090-01-01T00:00:00Z", "text": "x" * 1500}


@contextmanager
def changing_users(cluster: Cluster, indexes: dict[str, dict]) -> Iterator[None]:
    """Store users, and change them during the block; then compare them, their indexes and all replicas."""
    model, stop = {f"u{number}": user(number) for number in range(_USERS)}, threading.Event()

    def write(writer: int) -> None:
        chance = random.Random(writer)
        while not stop.wait(0.1):
            number = chance.randrange(writer, _USERS + 500, _WRITERS)
            if model.pop(key := f"u{number}", None) and chance.random() < 0.3:
                users.delete(key)
            else:
                users.put(key, model.setdefault(key, user(number, chance.randrange(1000))))

    with connect(cluster) as db, ThreadPoolExecutor(_WRITERS) as threads:
        users = db.collection("users")
        users.put_many(model)
        for field, options in indexes.items():
            db.create_index("users", [field], name=field, wait=True, **options)
        writers = [threads.submit(write, writer) for writer in range(_WRITERS)]
        try:
            yield
        finally:
            stop.set()
        for writer in writers:
            writer.result()

        assert dict(db.query("FOR u IN users RETURN [u._key, KEEP(u, 'email', 'team', 'seen', 'text')]")) == model
    with ThemisClient([cluster.node(cluster.leaders()["shard_001"] or "node-1").endpoint], timeout=120) as db:
        assert [field for field in indexes if not db.verify_index("users", field).sound] == []
    run(cluster, "verify-shards --checksums")


def ingested(cluster: Cluster) -> set[str]:
    events = [event for node in cluster.nodes for event in log.events(Path(node.log))]
    return {event["purpose"] for event in events if event.get("event") == "move.run" and event["ingested"]}


def finish(cluster: Cluster) -> None:
    until(lambda: status(cluster).get("state") in ("done", "failed"), "the move", 200)
    assert not status(cluster).get("error")
    cluster.whole()


def test_one_node_splits_a_shard_with_sorted_runs(tmp_path: Path) -> None:
    with (
        Cluster.formed(tmp_path, nodes=1, shards=1, settings={"log.level": "debug"}) as cluster,
        changing_users(cluster, {"team": {}}),
    ):
        run(cluster, "split-shard shard_001 --mode=fast")
        finish(cluster)

        assert "ImportRun" in ingested(cluster)


@pytest.mark.full
@pytest.mark.usefixtures("encrypted_nodes")
def test_five_nodes_split_a_shard_although_its_leader_dies_and_merge_it_again(tmp_path: Path) -> None:
    indexes = {"email": {"unique": True}, "team": {"scope": "global"}, "seen": {"type": "ttl", "expire_after_s": 60}}
    with (
        Cluster.formed(
            tmp_path, nodes=5, shards=1, settings={"log.level": "debug", "cluster.auto_split": "false"}
        ) as cluster,
        changing_users(cluster, indexes),
    ):
        run(cluster, "split-shard shard_001 --mode=fast --max-transfer-rate=1100kB/s")
        until(lambda: ingested(cluster), "the first run", 120)
        cluster.kill(leader := cluster.node(cluster.leaders()["shard_001"] or "node-1"))
        cluster.start(leader)
        finish(cluster)
        run(cluster, "merge-shards shard_002 shard_001 --mode=fast --wait")

        assert ingested(cluster) == {"ImportRun", "PurgeRun"}


@pytest.mark.full
@pytest.mark.usefixtures("plaintext_nodes")
def test_a_move_that_the_previous_release_began_goes_on_through_a_rolling_upgrade(tmp_path: Path) -> None:
    with (
        Cluster.formed(tmp_path, shards=1, program=str(previous.prepare().program)) as cluster,
        changing_users(cluster, {"team": {}}),
    ):
        run(cluster, "split-shard shard_001 --mode=fast --max-transfer-rate=5kB/s")
        until(lambda: status(cluster).get("copied_bytes", 0) > 5000, "the copy to begin", 120)
        for node in cluster.nodes:
            cluster.kill(node)
            cluster.install(node)
            cluster.start(node)
            cluster.whole()
        run(cluster, "rebalance throttle --max-transfer-rate=0")
        finish(cluster)
