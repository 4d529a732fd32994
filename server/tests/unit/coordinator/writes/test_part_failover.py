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


@pytest.fixture
async def outsider(tmp_path):
    """The cluster, and its data through the node that leads no shard."""
    async with five_nodes(tmp_path) as (cluster, nodes):
        db = Database(nodes[-1].node, *cluster.nodes.values())
        await db.transact({f"jobs/{key}": job for key, job in JOBS.items()})
        yield cluster, db


def lose_response(cluster, position, lost):
    calls = count()
    cluster.loses_answers = lambda _, method: (
        method in (MUTATE, TRANSACT) and next(calls) == position and not lost.append(method)
    )


@pytest.mark.parametrize("position", range(3))
@pytest.mark.parametrize("is_unique", [False, True])
async def test_every_part_loses_a_response(outsider, is_unique, position):
    (cluster, db), lost = outsider, []
    if is_unique:
        await db.unique("jobs", "n")

    async def disturb(request):
        if is_commit(request):
            lose_response(cluster, position, lost)

    output = await db.query(UPDATE, writes_max=6, on_request=disturb)

    assert lost
    assert output.execution.stats.writes_executed == len(JOBS)
    assert await db.rows("jobs") == TOUCHED
    stored = await db.query("FOR d IN jobs SORT d.n RETURN d")
    assert sorted(output.rows, key=lambda row: row["n"]) == stored.rows


async def test_a_part_that_holds_locks_loses_a_response(outsider):
    (cluster, db), lost, is_locked, marks = outsider, [], False, count()

    async def disturb(request):
        nonlocal is_locked
        is_locked |= isinstance(request, DocumentLock)
        if is_commit(request) and is_locked:
            lose_response(cluster, 0, lost)
        elif is_commit(request):
            await db.patch("jobs/j3", mark=next(marks))

    await db.query(UPDATE, writes_max=6, on_request=disturb)

    assert lost
    assert await db.rows("jobs") == TOUCHED | {"j3": TOUCHED["j3"] | {"mark": next(marks) - 1}}
