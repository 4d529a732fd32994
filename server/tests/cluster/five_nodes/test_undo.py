"""Undo and revert on five nodes: random statements, a writer beside the job, and the loss of the job's node."""

import random
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime
from threading import Event

import pytest

import themis
from server.tests.cluster.harness import Cluster, until
from themis import ForeignKeyDefinition
from themis.errors import ApiError
from tools.matrices import seeds
from tools.waiting import wait_for

_USERS = 600
_STATEMENTS = (
    "FOR u IN users FILTER u.n % @a == @b REMOVE u IN users",
    "FOR u IN users FILTER u.n % @a != @b UPDATE u WITH {score: 0} IN users",
    "FOR u IN users UPDATE u WITH {seat: (u.seat + @a + @b) % 600} IN users",
    "FOR o IN orders FILTER o.n % @a == @b REMOVE o IN orders",
    "FOR u IN users FILTER u.n % @a == @b INSERT {user: u._key, n: 1} INTO orders",
)


def _state(db):
    text = "FOR d IN @@name RETURN [d._id, UNSET(d, '_rev', 'visits')]"
    return dict(row for name in ("users", "orders") for row in db.query(text, {"@name": name}))


def _fill(db, placement):
    db.admin.create_namespace(db.namespace, placement=placement)
    db.query(f"FOR n IN 0..{_USERS - 1} INSERT {{_key: CONCAT('u', n), n, seat: n, score: n + 0.10}} INTO users")
    db.query(f"FOR n IN 0..{3 * _USERS - 1} INSERT {{user: CONCAT('u', n % {_USERS}), n}} INTO orders")
    db.admin.create_index("users", ["seat"], unique=True)
    owner = ForeignKeyDefinition(fields=["user"], references="users", on_delete="cascade")
    db.admin.set_schema("orders", {}, foreign_keys=[owner])
    until(lambda: db.admin.list_indexes("orders")[0].state == "ready", "the index", 60)


def _covering_time(db):
    """Return the present time, if a restore point has all writes up to it."""
    now = datetime.now(UTC)
    try:
        preview = db.admin.revert_writes(to=now, dry_run=True)
    except ApiError as error:
        if error.code != "history_unavailable":
            raise
        return None
    return None if preview.collections or preview.notes else now


def _finished(db, undo):
    def ended():
        found = db.admin.get_undo(undo.job_id, max_wait_ms=5000)
        return None if found.state == "running" else found

    undo = wait_for(ended, "the end of the job", 180)
    assert undo.state == "done", undo
    return undo


@pytest.mark.slow
@pytest.mark.parametrize("placement", ["hashed", "colocated"])
def test_statements_are_undone_in_turn_and_a_revert_outlives_its_node(cluster: Cluster, placement: str) -> None:
    def visit() -> int:
        count = 0
        while not is_over.is_set():
            db.query("UPDATE 'u1' WITH {visits: @count} IN users", {"count": (count := count + 1)})
        return count

    chance, is_over = random.Random(seeds(1)[0]), Event()
    endpoints = [node.endpoint for node in cluster.nodes]
    with themis.connect(endpoints, namespace=f"undone_{placement}", timeout=120) as db, ThreadPoolExecutor() as pool:
        _fill(db, placement)
        then, earlier = wait_for(lambda: _covering_time(db), "a restore point", 60), []
        for statement in chance.sample(_STATEMENTS, len(_STATEMENTS)):
            before, numbers = _state(db), {"a": chance.choice([3, 5, 7]), "b": chance.choice([0, 2])}
            if write_id := db.query(statement, numbers).stats.write_id:
                earlier.append((write_id, before))
        first = earlier[0][1]

        visits = pool.submit(visit)
        try:
            for write_id, before in reversed(earlier[2:]):
                _finished(db, db.admin.undo_write(write_id, in_batches=chance.random() < 0.5))
                assert _state(db) == before
        finally:
            is_over.set()
        assert [visits.result()] == db.query("RETURN DOCUMENT('users/u1').visits")

        damaged, revert = _state(db), db.admin.revert_writes(to=then)
        cluster.kill(cluster.node(db.admin.get_job(revert.job_id).node_id))
        revert = _finished(db, revert)
        assert _state(db) == first
        _finished(db, db.admin.undo_write(revert.write_id))
        assert _state(db) == damaged
