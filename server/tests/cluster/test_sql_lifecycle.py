"""The tables of SQL follow the jobs that replace or move documents. Each step finds a table file and a cached table."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from datetime import UTC, datetime
from pathlib import Path

import pytest

import themis
from server.tests.cluster.harness import Cluster
from server.tests.sql_tables import Ask, asking, documents_read, rows_of
from themis.errors import ApiError
from themis_server.cli.admin import main
from tools.waiting import wait_for

pytestmark = [pytest.mark.usefixtures("backup_key"), pytest.mark.slow]
SIZE = 3000
"""So that each node has enough for a table file."""
SUM = "SELECT sum(n), count(*), count(DISTINCT _key) FROM items"


@pytest.fixture
def cluster(tmp_path: Path) -> Iterator[Cluster]:
    with Cluster.formed(tmp_path / "cluster", nodes=2, shards=2, replicas=1) as formed:
        yield formed


@pytest.fixture
def db(cluster: Cluster) -> Iterator[themis.Database]:
    with themis.connect(f"{cluster.nodes[0].endpoint}/shop", timeout=120) as connected:
        connected.collection("items").put_many({f"k{n}": {"n": 1} for n in range(SIZE)})
        yield connected


@pytest.fixture
def nodes(cluster: Cluster) -> Iterator[list[Ask]]:
    with ExitStack() as stack:
        yield [stack.enter_context(asking(node.endpoint, "shop")) for node in cluster.nodes]


def expect(nodes: list[Ask], total: float, count: int) -> None:
    """Require an answer at once, and from then on until it comes from the cache."""

    def is_cached(ask: Ask) -> bool:
        response = ask(SUM)
        assert rows_of(response) == [(total, count, count)]
        return not documents_read(response)

    for ask in nodes:
        wait_for(lambda ask=ask: is_cached(ask), "a cached table")


def covering_time(db: themis.Database) -> datetime | None:
    """Return the present time, if a restore point has all writes up to it."""
    try:
        preview = db.admin.revert_writes(to=(now := datetime.now(UTC)), dry_run=True)
    except ApiError as error:
        if error.code != "history_unavailable":
            raise
        return None
    return None if preview.collections or preview.notes else now


def finish(db: themis.Database, job_id: str) -> None:
    wait_for(lambda: db.admin.get_undo(job_id, max_wait_ms=5000).state != "running", "the end of the job", 180)
    assert db.admin.get_undo(job_id).state == "done"


def test_tables_follow_an_undo_a_revert_a_restore_and_expiry(cluster, db, nodes, tmp_path: Path) -> None:
    def backup(verb: str, *options: str) -> None:
        assert main(["backup", verb, str(tmp_path / "backups"), *options, "--endpoint", cluster.nodes[0].endpoint]) == 0

    def update(change: str, count: int) -> str:
        return db.query(f"FOR n IN 1..{count} UPDATE CONCAT('k', n) WITH {change} IN items").stats.write_id

    expect(nodes, SIZE, SIZE)
    then = wait_for(lambda: covering_time(db), "a restore point", 60)
    write_id = update("{n: 1.5}", 10)
    expect(nodes, SIZE + 5, SIZE)
    finish(db, db.admin.undo_write(write_id).job_id)
    expect(nodes, SIZE, SIZE)

    update("{n: 2}", 20)
    db.collection("items").delete("k0")
    expect(nodes, SIZE + 19, SIZE - 1)
    backup("create")
    finish(db, db.admin.revert_writes(to=then).job_id)
    expect(nodes, SIZE, SIZE)
    backup("restore", "--overwrite")
    expect(nodes, SIZE + 19, SIZE - 1)

    update("{seen: 1}", 30)
    expect(nodes, SIZE + 19, SIZE - 1)
    db.collection("items").create_index(["seen"], type="ttl", expire_after_s=1)
    wait_for(lambda: db.collection("items").count() == SIZE - 31, "the expiry", 120)
    expect(nodes, SIZE - 31, SIZE - 31)


@pytest.mark.parametrize("mode", ["fast", "gradual"])
def test_tables_have_each_document_once_while_shards_split_and_merge(cluster, db, nodes, mode: str) -> None:
    def move() -> None:
        assert not cluster.admin("split-shard", "shard_002", f"--mode={mode}", "--wait").returncode
        added = max(cluster.leaders())
        assert not cluster.admin("merge-shards", added, "shard_001", f"--mode={mode}", "--wait").returncode

    expect(nodes, total := SIZE, SIZE)
    with ThreadPoolExecutor() as threads:
        moving = threads.submit(move)
        while not moving.done():
            db.collection("items").put(f"k{total % SIZE}", {"n": 1 + total // SIZE})
            total += 1
            for ask in nodes * 2:
                assert rows_of(ask(SUM)) == [(total, SIZE, SIZE)]
        moving.result()
    expect(nodes, total, SIZE)
