"""Unusual programs of release 0.5: copies of revisions, and parents that exist only within a transaction."""

import pytest

from server.tests.unit.coordinator.database import Database
from server.tests.unit.gateway.references import CASCADE, RESTRICT, SET_NULL, foreign_key
from server.tests.unit.gateway.test_sequential import DELETE, PUT, commit, item
from server.tests.unit.inprocess import InProcess, refused
from themis_server.errors import ErrorCode
from themis_server.gateway.request.context import BACKGROUND
from themis_server.query.commit.reads import StatementReads
from themis_server.query.errors import UnsupportedError

COPY = "INSERT {x: d._rev} INTO log RETURN [NEW.x, REVERSE(NEW.x)]"
NEW_PARENTS = (PUT, "t/top", {}), (PUT, "t/new", {"owner": "top"})


@pytest.fixture
async def db():
    async with InProcess() as node:
        await node.go_by_newest_rules()
        made = Database(node)
        await made.put("t/orphan", parent="new")
        yield made


@pytest.mark.parametrize(
    "source", ["LET d = DOCUMENT('t/orphan')", "UPSERT {_key: 'orphan'} INSERT {} UPDATE {} IN t LET d = OLD"]
)
async def test_an_atomic_query_computes_with_its_copy_of_a_committed_revision(db, source):
    (revision,) = (await db.query("RETURN DOCUMENT('t/orphan')._rev")).rows

    assert (await db.query(f"{source} {COPY}")).rows == [[revision, revision[::-1]]]


@pytest.mark.parametrize("writes_max", [100, 4])
async def test_a_copy_of_a_new_revision_is_not_its_placeholder(db, writes_max):
    """Release 0.5 returned the reversed placeholder."""
    text = f"FOR i IN 1..6 INSERT {{}} INTO t LET d = NEW {COPY}"
    with pytest.raises(UnsupportedError, match="needs a new _rev"):
        await db.query(text)

    rows = (await db.query(text, writes_max=writes_max)).rows

    assert sorted(rows) == sorted([[one["x"], one["x"][::-1]] for one in (await db.rows("log")).values()])
    assert len(rows) == 6


@pytest.mark.parametrize(("mode", "deleted"), [("sequential", "t/new"), ("auto", "t/top")])
@pytest.mark.parametrize(("action", "left"), [(CASCADE, None), (SET_NULL, {})])
async def test_the_delete_of_a_new_parent_reaches_its_orphans(db, mode, deleted, action, left):
    await db.define("t", foreign_key("owner", "t", CASCADE), foreign_key("parent", "t", action))

    await commit(db, *NEW_PARENTS, (DELETE, deleted), mode=mode)

    assert (await db.rows("t")).get("orphan") == left


async def test_an_orphan_restricts_the_delete_of_a_new_parent(db):
    await db.define("t", foreign_key("parent", "t", RESTRICT))

    await refused(commit(db, *NEW_PARENTS, (DELETE, "t/new")), ErrorCode.FOREIGN_KEY_VIOLATION)


async def test_a_statement_sees_what_the_commit_does_to_an_orphan(db):
    async def statement(open_transaction):
        return open_transaction

    await db.define("t", foreign_key("parent", "t", CASCADE))
    steps = [item(PUT, "t/new", {}), item(DELETE, "t/new")]

    seen = await db.node.gateway.write_sets.run(BACKGROUND, "", steps, 0, statement)
    await db.node.gateway.transactions.execute(
        BACKGROUND, steps, None, "sequential", [StatementReads(seen.cascade_reads)]
    )

    assert list(seen.collections[0].images.values()) == [None, None]
    assert await db.rows("t") == {}
