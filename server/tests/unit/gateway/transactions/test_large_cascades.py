"""Deletes whose cascades exceed a small transaction, which here holds 8 writes.

They are those of the node itself, as for expiry, and so become jobs if a large transaction holds too few as well.
"""

import asyncio
from contextlib import asynccontextmanager
from itertools import count
from random import Random

import pytest

from server.tests.unit.backup.transfer import back_up, restore
from server.tests.unit.coordinator.database import Database
from server.tests.unit.gateway.feed.test_change_images import Feed, set_images
from server.tests.unit.gateway.references import CASCADE, RESTRICT, SET_NULL, address, foreign_key, violation
from server.tests.unit.gateway.transactions.test_global_indexes import build, check, declare
from server.tests.unit.inprocess import InProcess, colocate, refused
from server.tests.unit.inprocess_cluster import InProcessCluster
from themis_server.backup.repository import open_repository
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.transactions import transaction
from themis_server.gateway.transactions.cascades import resumer
from themis_server.gateway.transactions.cascades.job import CascadeJob
from themis_server.gateway.transactions.large import transaction as large
from themis_server.jobs import ownership
from themis_server.query.errors import RefusedWriteError
from themis_server.shard.background.schema_validation import SchemaScanner
from themis_server.statemachine.commands.command import WriteOp
from themis_server.worker.protocol.channel import RequestError
from tools.matrices import sample

pytestmark = pytest.mark.medium

FEW = 8
FIVE_RACKS = tuple("abcde")
TREE = ("trips", "legs", "points", "notes")


@pytest.fixture(autouse=True)
def small_transactions(monkeypatch):
    monkeypatch.setattr(transaction, "WRITES_MAX", FEW)
    monkeypatch.setattr("themis_server.gateway.transactions.service._CHUNK_ITEMS", FEW)
    monkeypatch.setattr(large, "LARGE_WRITES_MAX", 1)


@pytest.fixture(params=["job", "atomic"])
def both_ways(request, small_transactions, monkeypatch):
    if request.param == "atomic":
        monkeypatch.setattr(large, "LARGE_WRITES_MAX", 1000)


@pytest.fixture
async def db():
    async with InProcess(page_bytes_max=1 << 24) as node:
        yield Database(node)


async def trips(db):
    """Two trips with legs, which have points and notes. Return what the delete of `trips/a` leaves."""
    await db.define("legs", foreign_key("up", "trips", CASCADE))
    await db.define("points", foreign_key("up", "legs", CASCADE))
    await db.define("notes", foreign_key("up", "legs", SET_NULL))
    await db.define("bills", foreign_key("up", "points", RESTRICT))
    rows = {"trips/a": {}, "trips/b": {}, "legs/b": {"up": "b"}, "points/b": {"up": "b"}}
    for n in range(12):
        rows |= {f"legs/{n}": {"up": "a"}, f"points/{n}": {"up": 0}, f"notes/{n}": {"up": 1}}
    assert not await db.batch(rows)
    return [{"b": {}}, {"b": {"up": "b"}}, {"b": {"up": "b"}}, {str(n): {} for n in range(12)}]


async def contents(db):
    return [await db.rows(name) for name in TREE]


@asynccontextmanager
async def paused(call, method="_count_written"):
    """Start a delete, and hold its job at the first call of a method: by default, after its first commit."""
    reached, released, original = asyncio.Event(), asyncio.Event(), getattr(CascadeJob, method)

    async def hold(*arguments):
        if not reached.is_set():
            reached.set()
            await released.wait()
        return await original(*arguments)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(CascadeJob, method, hold)
        task = asyncio.create_task(call)
        await asyncio.wait_for(reached.wait(), 60)
        yield task
        released.set()


async def finished(node):
    await asyncio.gather(*[one.task for one in node.gateway.cascades.running])


ACTIONS = {"a": CASCADE, "b": CASCADE, "r": RESTRICT, "s": SET_NULL}


def without(rows, root):
    """The model: what one unlimited transaction leaves; None if it is restricted."""
    gone = {root}
    while more := {key for key, row in rows.items() if gone & {row.get("a"), row.get("b")}} - gone:
        gone |= more
    left = {key: row for key, row in rows.items() if key not in gone}
    if any(row.get("r") in gone for row in left.values()):
        return None
    return {key: {name: up for name, up in row.items() if up not in gone} for key, row in left.items()}


@pytest.mark.parametrize("seed", sample(list(range(24))))
@pytest.mark.usefixtures("both_ways")
async def test_any_graph_of_references_ends_as_in_one_transaction(db, seed):
    random, rows = Random(seed), {"0": {}, "1": {}}
    for n in range(2, 40):  # cycles stay within blocks of five rows
        near = [str(one) for one in range(max(n // 5 * 5 - 3, 0), n // 5 * 5 + 5)]
        rows[str(n)] = {name: random.choice(near) for name in "br" if random.random() < 0.4}
        rows[str(n)] |= {"a": str(random.randrange(n)) if n % 4 else "0", "s": str(random.randrange(40))}
    rows["0"] = {random.choice("abrs"): "4"}
    if seed % 3:
        rows |= {key: {**rows[key], "r": None} for key in without({k: {**v, "r": None} for k, v in rows.items()}, "0")}
    await db.batch({f"rows/{key}": row for key, row in rows.items()})
    await db.define("rows", *[foreign_key(name, "rows", action) for name, action in ACTIONS.items()])
    if (expected := without(rows, "0")) is None:
        await violation(db.delete("rows/0"))
    else:
        await db.delete("rows/0")
    assert await db.rows("rows") == (expected or rows)


async def test_a_cycle_beyond_one_transaction_is_refused_before_any_write(db):
    await db.batch({f"ring/{n}": {"up": (n + 1) % (FEW + 1)} for n in range(20)})
    await db.define("ring", foreign_key("up", "ring", CASCADE))
    assert "cycle" in (await refused(db.delete("ring/0"), ErrorCode.TRANSACTION_TOO_LARGE)).detail
    assert len(await db.rows("ring")) == 20
    await db.put(f"ring/{FEW - 1}", up=0)
    await db.delete("ring/0")
    assert not await db.rows("ring")


@pytest.mark.usefixtures("both_ways")
async def test_a_restriction_far_below_and_a_transaction_refuse_it_before_any_write(db):
    expected = await trips(db)
    await db.put("bills/x", up=7)
    before = await contents(db)
    for _ in range(2):
        assert await violation(db.delete("trips/a")) == ("up", "bills/x", "points/7")
    with pytest.raises(RefusedWriteError, match="bills/x"):
        await db.query("REMOVE 'a' IN trips", writes_max=FEW)
    ignoring = db.query("REMOVE 'a' IN trips OPTIONS {ignoreErrors: true}", writes_max=FEW)
    if large.LARGE_WRITES_MAX > FEW:
        assert (await ignoring).execution.stats.writes_ignored == 1
    else:  # it is always one transaction, and never a job
        with pytest.raises(RequestError, match="transaction_too_large"):
            await ignoring
    await db.delete("bills/x")
    error = await refused(db.transact({"trips/a": None}), ErrorCode.TRANSACTION_TOO_LARGE)
    assert "outside a transaction" in error.detail
    assert await contents(db) == before
    assert (await db.query("REMOVE 'a' IN trips RETURN OLD._key", writes_max=FEW)).rows == ["a"]
    assert await contents(db) == expected


@pytest.mark.usefixtures("both_ways")
@pytest.mark.parametrize(
    "rules",
    [
        {"schema": {"dependentRequired": {"pin": ["up"]}}},
        {"schema": {}, "checks": {"pinned": "!NEW.pin || NEW.up != null"}},
        {"schema": {}, "checks": {"pinned": "!OLD.pin || NEW.up == OLD.up"}},
    ],
)
async def test_a_child_that_cannot_lose_its_reference_refuses_it(db, rules):
    await trips(db)
    await db.define("notes", foreign_key("up", "legs", SET_NULL), **rules)
    await db.patch("notes/5", pin=True)
    before = await contents(db)
    assert await violation(db.delete("trips/a")) == ("up", "notes/5", "legs/1")
    assert await contents(db) == before


@pytest.mark.usefixtures("both_ways")
async def test_a_vertex_goes_with_its_edges_and_their_unique_values(db):
    await db.graph(("people",), ("people",))
    await db.unique("knows", "n")
    await db.batch({"people/a": {}, "people/b": {}})
    edges = {
        f"knows/{n}": {"_from": f"people/{'ab'[n % 2]}", "_to": f"people/{'aab'[n % 3]}", "n": n} for n in range(18)
    }
    assert not await db.batch(edges)
    await db.delete("people/a")
    assert set(await db.rows("knows")) == {"5", "11", "17"}
    await db.patch("knows/5", n=0)


async def test_an_update_before_the_fence_fails_the_precondition(db, monkeypatch):
    await trips(db)
    version, records = (await db.put("trips/a")).version, db.node.gateway.cascades.context.records
    before, swap = await contents(db), records.swap

    async def refresh_first(root, old, new):
        if old is None:
            await db.put("trips/a")
        return await swap(root, old, new)

    monkeypatch.setattr(records, "swap", refresh_first)
    delete = db.node.entities.write(BACKGROUND, WriteOp.DELETE, *address("trips/a")[:2], b"", (version,), "key")
    await refused(delete, ErrorCode.PRECONDITION_FAILED)
    assert await contents(db) == before


async def test_writers_are_told_to_retry_until_the_decision(db):
    expected = await trips(db)
    async with paused(db.delete("trips/a"), "_decide") as delete:
        await refused(db.put("bills/x", up=3), ErrorCode.NOT_READY)
    await delete
    assert await contents(db) == expected


async def test_it_outlasts_its_request_and_a_retry_gets_its_result(db):
    expected = await trips(db)
    async with paused(db.write(WriteOp.DELETE, "trips/a", key="key")) as first:
        leg, point = [min(await db.rows(name)) for name in ("legs", "points")]
        for entity, up in {"trips/a": 0, f"legs/{leg}": "b", "legs/new": "a", "bills/x": point}.items():
            error = await refused(db.put(entity, up=up), ErrorCode.FOREIGN_KEY_VIOLATION)
            assert "being deleted" in error.detail
        await db.put("points/b", up="b")
        db.node.clock.advance(25)
        assert "will finish in the background" in (await refused(first, ErrorCode.OUTCOME_UNKNOWN)).detail
    joined = await db.write(WriteOp.DELETE, "trips/a", key="key")
    await db.put("trips/a")
    replay = await db.write(WriteOp.DELETE, "trips/a", key="key")
    assert (replay.version, replay.replayed) == (joined.version, True)
    assert await contents(db) == [{"a": {}, "b": {}}, *expected[1:]]


async def test_it_finishes_after_the_restore_of_a_backup_taken_meanwhile(db, tmp_path, monkeypatch):
    expected, repository = await trips(db), open_repository(str(tmp_path))
    async with paused(db.delete("trips/a")) as delete:
        manifest = await back_up(db.node, repository)
    await delete
    monkeypatch.setattr(resumer, "RESTORED_DELAY_S", 0)
    async with InProcess() as node:
        copy, restoring = Database(node), asyncio.create_task(restore(node, repository, manifest))
        schemas = SchemaScanner(node.replicas, node.catalog)
        while not restoring.done():
            await schemas.run_once(0)
            await copy.build_indexes()
            await asyncio.sleep(0)
        schemas.cancel()
        await restoring
        assert "a" in await copy.rows("trips")
        node.gateway.jobs.adopt()
        await finished(node)
        assert await contents(copy) == expected


async def test_another_node_takes_over_and_the_first_spares_a_recreated_parent():
    async with InProcessCluster() as cluster:
        first, second, _ = [Database(node, *cluster.nodes.values()) for node in cluster.nodes.values()]
        expected = await trips(first)
        async with paused(first.delete("trips/a")) as request:
            request.cancel()
            await second.node.catalog.confirm_all()
            second.node.gateway.jobs.adopt()
            assert not second.node.gateway.cascades.running
            with pytest.MonkeyPatch.context() as patch:
                patch.setattr(ownership, "GRACE_S", 0)
                patch.setattr(second.node, "down", lambda node_id: node_id == first.node.me.node_id)
                second.node.gateway.jobs.adopt()
                await finished(second.node)
            assert await contents(second) == expected
            assert not await second.batch({"trips/a": {}} | {f"legs/{n}": {"up": "a"} for n in range(12)})
        await finished(first.node)
        assert len(await second.rows("legs")) == 13


@pytest.mark.parametrize("placement", sample(["hashed", "colocated"]))
async def test_no_orphan_is_visible_on_five_nodes_while_writers_add_children(placement):
    async with InProcessCluster(racks=FIVE_RACKS) as cluster:
        dbs = [Database(node, *cluster.nodes.values()) for node in cluster.nodes.values()]
        if placement == "colocated":
            await colocate(dbs[0].node, 2)
        expected = await trips(dbs[0])
        deletes, sizes = asyncio.gather(*[db.batch({"trips/a": None}) for db in dbs[:2]]), set()

        async def add(db, name, up):
            for n in count():
                try:
                    await db.put(f"{name}/new{n}", up=up)
                except ThemisServerError as error:
                    if error.code not in (ErrorCode.NOT_READY, ErrorCode.FOREIGN_KEY_VIOLATION):
                        raise
                if deletes.done():
                    return
                await asyncio.sleep(0)

        async def watch():
            while not deletes.done():
                parents, legs, points, notes = await contents(dbs[4])  # parents first: none of them comes back
                assert {leg["up"] for leg in legs.values()} <= parents.keys()
                assert {str(row["up"]) for row in (*points.values(), *notes.values()) if row} <= legs.keys()
                sizes.add(len(legs))

        await asyncio.gather(add(dbs[2], "legs", "a"), add(dbs[3], "points", 5), watch())
        assert {} in await deletes
        assert await contents(dbs[4]) == expected
        assert len(sizes) > 1, "the checker saw no change"


@pytest.mark.usefixtures("both_ways")
async def test_change_images_and_global_indexes_follow_every_step(db):
    left = await trips(db)
    index = await declare(db.node, "up", collection="points")
    await build(db.node)
    await set_images(db, *TREE)
    feed = await Feed(db.node, *TREE).open()

    await db.delete("trips/a")

    assert await contents(db) == left
    assert await check(db.node, await db.collection("points"), index) == 1
    order = [(one.urn.split(":")[-2], one.key) for one in await feed.drain()]
    assert (len(order), len(set(order)), order[-1]) == (37, 37, ("trips", "a"))
    for child, parent in [("points", "0"), ("notes", "1")]:
        assert max(order.index((child, str(n))) for n in range(12)) < order.index(("legs", parent))
