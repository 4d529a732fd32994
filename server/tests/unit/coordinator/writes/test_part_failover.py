"""A query that writes in parts goes on after a leader's response is lost, and writes nothing twice."""

from itertools import count

import pytest

from server.tests.unit.coordinator.database import Database, is_commit
from server.tests.unit.coordinator.query_cluster import five_nodes
from themis_server.shard.remote import MUTATE, TRANSACT
from themis_server.worker.protocol.write_messages import DocumentLock

pytestmark = pytest.mark.medium

JOBS = {f"j{n}": {"n": n, "hits": 0} for n in range(14)}
TOUCHED = {key: job | {"hits": 1} for key, job in JOBS.items()}
UPDATE = "FOR j IN jobs UPDATE j WITH {hits: j.hits + 1} IN jobs RETURN NEW"
MOVE = "FOR j IN jobs REMOVE j IN jobs INSERT MERGE(OLD, {hits: j.hits + 1}) INTO done RETURN NEW"


@pytest.fixture
async def outsider(tmp_path):
    """The cluster, and its data through the node that leads no shard."""
    async with five_nodes(tmp_path) as (cluster, nodes):
        db = Database(nodes[-1].node, *cluster.nodes.values())
        await db.transact({f"jobs/{key}": job for key, job in JOBS.items()})
        await db.collection("done")
        yield cluster, db


def lose_response(cluster, position, lost):
    calls = count()
    cluster.loses_answers = lambda _, method: (
        method in (MUTATE, TRANSACT) and next(calls) == position and not lost.append(method)
    )


@pytest.mark.parametrize("position", range(3))
@pytest.mark.parametrize("is_unique", [False, True])
@pytest.mark.parametrize(("text", "target"), [(UPDATE, "jobs"), (MOVE, "done")], ids=["streamed", "staged"])
async def test_every_part_loses_a_response(outsider, text, target, is_unique, position):
    (cluster, db), lost = outsider, []
    if is_unique:
        await db.unique(target, "n")

    async def disturb(request):
        if is_commit(request):
            lose_response(cluster, position, lost)

    output = await db.query(text, writes_max=6, on_request=disturb)

    assert lost
    assert output.execution.stats.writes_executed == len(JOBS) * (1 + (text == MOVE))
    assert {name: await db.rows(name) for name in ("jobs", "done")} == {"jobs": {}, "done": {}, target: TOUCHED}
    stored = await db.query(f"FOR d IN {target} SORT d.n RETURN d")
    assert sorted(output.rows, key=lambda row: row["n"]) == stored.rows


@pytest.mark.parametrize("position", range(2))
async def test_a_part_that_holds_locks_loses_a_response(outsider, position):
    (cluster, db), lost, is_locked, marks = outsider, [], False, count()

    async def disturb(request):
        nonlocal is_locked
        is_locked |= isinstance(request, DocumentLock)
        if is_commit(request) and is_locked:
            lose_response(cluster, position, lost)
        elif is_commit(request):
            await db.patch("jobs/j3", mark=next(marks))

    await db.query(MOVE, writes_max=6, on_request=disturb)

    assert lost
    assert await db.rows("jobs") == {}
    assert await db.rows("done") == TOUCHED | {"j3": TOUCHED["j3"] | {"mark": next(marks) - 1}}
