"""What a drop retains, beside the rest of a cluster: limits, moves, stale nodes, feeds, upgrades and backups."""

import asyncio

import pytest
from msgspec.structs import replace

from server.tests.unit.backup.test_drops import _restored, _schedule
from server.tests.unit.backup.transfer import back_up, restore
from server.tests.unit.gateway.ddl.test_collection_changes import stale_node
from server.tests.unit.gateway.feed.test_change_images import Feed, set_images
from server.tests.unit.gateway.references import Shop
from server.tests.unit.inprocess import prefix, refused
from server.tests.unit.inprocess_cluster import InProcessCluster
from server.tests.unit.jobs.schema_change_scenarios import Replacement, SchemaChanging, wanted
from server.tests.unit.jobs.world import simulate
from server.tests.unit.maintenance.test_history_retention import GIB, Disk
from server.tests.unit.moving import moving
from server.tests.unit.undo.dropping import FAMILY, Dropping, dropping
from themis_server._generated.names import key_of
from themis_server.backup.repository import open_repository
from themis_server.backup.selection import Selection
from themis_server.config import History
from themis_server.errors import ErrorCode
from themis_server.gateway.ddl import collection_changes
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.maintenance import drop_retention
from themis_server.maintenance.drop_retention import DropRetention
from themis_server.maintenance.history_retention import HistoryRetention
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.catalog.schemas import SchemaRecord
from themis_server.metadata.ddl import indexes
from themis_server.schema_changes.request import WantedCollection
from themis_server.security.rights import SYSTEM
from themis_server.shard.background.index_build import IndexBuilder
from themis_server.shard.background.step_sizes import StepSizes
from themis_server.statemachine.commands.command import WriteOp
from themis_server.storage.damage import DamageAlarm
from themis_server.storage.table_files import TableFiles

pytestmark = pytest.mark.medium

KIB = 1024


@pytest.fixture
async def db(monkeypatch):
    monkeypatch.setattr(collection_changes, "_READY_POLLS", 0)
    async with dropping() as db:
        yield db


def limits(db, disk=None, damage=None, **settings):
    """Return what runs the loops that trim and purge once."""
    node, gateway = db.node, db.node.gateway
    history = HistoryRetention(
        node.shards,
        History(**settings),
        disk or Disk(),
        gateway.restore_points.retention_clock,
        lambda number: "" if (found := node.catalog.live_or_retained(number)) is None else found.namespace,
    )
    drops = DropRetention(
        gateway, NodeCalls(None, node.clock), history, lambda: TableFiles(()), damage or DamageAlarm()
    )

    async def run():
        await history.run_once()
        await drops.run_once()

    return run


async def fill(db, name, kib, namespace="app"):
    """Write a document of that size, and return the write's id."""
    context = db.node.gateway.context(principal=SYSTEM, write=WriteTag.new())
    urn, document = prefix(name, namespace).text, b'{"text":"%b"}' % (b"x" * kib * KIB)
    await db.node.entities.write(context, WriteOp.PUT, urn, key_of("a").uuid, document, None, None)
    return context.write.id


async def test_a_drop_is_kept_for_the_retention_whatever_the_clock_does(db):
    run, number, clock = limits(db), db.names()["orders"], db.node.clock
    await db.drop("orders")
    now_ms = clock.unix_ms()
    clock.set_unix_ms(now_ms + 86_400_000)
    await run()
    clock.set_unix_ms(now_ms)
    clock.advance(3599)
    await run()
    assert number in db.stored_ids()
    clock.advance(2)
    await run()
    assert (number in db.stored_ids(), db.node.catalog.drops.by_key) == (False, {})


async def test_a_large_drop_takes_no_history_from_a_smaller_tenant(db):
    run = limits(db, bytes_max=40 * KIB)
    await fill(db, "notes", 12, "other")
    theirs = await fill(db, "notes", 1, "other")
    for name, kib in (("first", 15), ("second", 15), ("huge", 30)):
        await fill(db, name, kib)
    assert "too large" in (await db.api("dropCollection", "app", "huge"))["not_retained"]
    first = await db.drop("first", "undoable=true")
    db.node.clock.advance(1)
    second = await db.drop("second", "undoable=true")
    await run()
    error = await refused(db.api("undoWrite", "app", write_id=first), ErrorCode.HISTORY_UNAVAILABLE)
    assert "the history was full" in error.detail
    await db.undrop(second)
    assert [page async for page in db.node.gateway.history.of_write(theirs)]


async def test_on_a_short_disk_drops_go_first_and_new_ones_free_their_space(db):
    run, names = limits(db, disk := Disk()), db.names()
    await fill(db, "large", 8)
    written, large = await db.commit({"teams/later": {}}), db.names()["large"]
    await db.drop("large")
    disk.free_bytes = 2 * GIB - 4 * KIB
    await run()
    assert (large in db.stored_ids(), await db.node.gateway.history.summary(written) is None) == (False, False)
    assert "nearly full" in (await db.api("dropCollection", "app", "orders"))["not_retained"]
    assert names["orders"] not in db.stored_ids()


async def test_a_drop_removes_the_files_of_a_damaged_node(db):
    limits(db, damage=(damage := DamageAlarm()))
    damage.report("a bad block")
    assert "damaged" in (await db.api("dropCollection", "app", "orders"))["not_retained"]


async def test_the_records_of_drops_have_a_limit(db, monkeypatch):
    run, ids = limits(db), []
    for _ in range(4):
        db.node.clock.advance(1)
        ids.append(await db.truncate("orders"))
    monkeypatch.setattr(drop_retention, "RECORD_BYTES_MAX", 2.5 * db.node.catalog.drops.named("app")[0].size_bytes)
    await run()
    assert [one.record.write_id.hex() for one in db.node.catalog.drops.named("app")] == ids[2:]


async def test_it_survives_a_move_with_an_unfinished_index_and_a_crash(db):
    node, rows = db.node, {f"orders/{n}": {"n": n} for n in range(40)}
    await db.commit(rows)
    index = IndexRecord(0, "n", "persistent", ("n",), False, 0)
    await indexes.create(node.catalog, await db.collection("orders"), index, lambda _: NO_EXTRAS)
    builder = IndexBuilder(node.replicas, node.catalog, StepSizes(lambda: 0.0))
    assert [step async for step in builder.steps()]  # the shards have the definition, and no entries
    write_id = await db.drop("orders")
    async with moving(node) as moves:
        move = asyncio.create_task(moves.move(1, 2))
        while not (await asyncio.wait([move], timeout=0.01))[0]:
            await db.build_indexes()
        await move
    node._topology = node.topology.current
    await node.crash()
    await (db := Dropping(node)).undrop(write_id)
    assert await db.state() == FAMILY | rows
    assert set((await node.scanner.index_progress(node.handle(await db.collection("orders")))).values()) == {1}


async def test_the_write_of_a_stale_node_does_not_land_in_it():
    async with InProcessCluster(racks=("rack",) * 5, leader_wait_s=1.0) as cluster:
        db = Dropping(cluster.nodes["node-1"])
        await db.put("users/old")
        stale = Shop(await stale_node(cluster))
        write_id = await db.drop("users")
        await stale.put("users/new")
        await db.node.catalog.confirm_all()
        await db.undrop(write_id, new_name="kept")
        assert (list(await db.rows("kept")), list(await db.rows("users"))) == (["old"], ["new"])


@pytest.mark.parametrize("has_images", [False, True])
async def test_a_waiting_feed_ends_and_its_position_holds_again_after_the_undo(db, has_images):
    await set_images(db, "orders", on=has_images)
    feed = await Feed(db.node).open()
    waiting = asyncio.create_task(feed.read(wait_s=60))
    assert not (await asyncio.wait([waiting], timeout=0.05))[0]
    write_id = await db.drop("orders")
    await refused(asyncio.wait_for(waiting, 10), ErrorCode.COLLECTION_NOT_FOUND)
    await db.undrop(write_id)
    await db.put("orders/later")
    assert [change.key for change in await feed.drain()] == ["later"]


async def test_nothing_is_recorded_until_an_upgrade_is_finalized(db):
    topology, number = db.node.topology, db.names()["orders"]
    topology.update(replace(topology.current, epoch=topology.current.epoch + 1, release="0.8"))
    dropped = await db.api("dropCollection", "app", "orders")
    assert ("write_id" in dropped, "not finalized" in dropped["not_retained"]) == (False, True)
    assert (number in db.stored_ids(), db.node.catalog.drops.by_key) == (False, {})


async def test_a_restore_that_overwrites_can_be_undone(db, tmp_path):
    await db.put("notes/a")
    manifest = await back_up(db.node, repository := open_repository(str(tmp_path)))
    await db.put("notes/later")
    await restore(db.node, repository, manifest, Selection("app/notes"), overwrite=True)
    await db.node.changes.finish_drops()
    listed, *_ = await db.listed()
    assert (listed["operation"], list(await db.rows("notes"))) == ("restore", ["a"])
    await db.undrop(listed["write_id"])
    assert sorted(await db.rows("notes")) == ["a", "later"]


@pytest.mark.parametrize("backs_up_between", [False, True])
async def test_scheduled_backups_have_a_collection_that_has_come_back(db, tmp_path, backs_up_between):
    schedule = _schedule(db.node, tmp_path)
    await (db := Dropping(db.node)).put("notes/a")
    await schedule.run_once()
    await db.put("notes/b")
    write_id = await db.drop("notes")
    if backs_up_between:
        await schedule.run_once()
        await db.node.changes.finish_drops()
    await db.undrop(write_id)
    await db.put("notes/c")
    db.node.clock.advance(3600)
    await schedule.run_once()
    async with _restored(tmp_path, Selection("app/notes")) as target:
        assert sorted(await Shop(target).rows("notes")) == ["a", "b", "c"]


def test_the_undo_of_a_schema_change_brings_back_what_referred_to_its_collections():
    class Changing(SchemaChanging):
        async def begin(self, world):
            self.db = db = Dropping(world)
            await db.relate()
            await db.graph(("users",), ("teams",))
            await db.commit(FAMILY | {"knows/e": {"_from": "users/u", "_to": "teams/t"}})
            self.before = await db.state()
            await self.start(
                WantedCollection("teams", is_dropped=True),
                wanted("users", schema=SchemaRecord({})),
                dropped_graphs=["social"],
                user="ann",
            )

    async def run(world):
        await world.settle()
        db = world.scenario.db
        listed, *_ = await db.listed()
        assert (listed["operation"], listed["user"], "teams" in db.names()) == ("schema_change", "ann", False)
        await db.undrop(listed["write_id"])
        assert await db.state() == world.scenario.before
        await db.delete("teams/t")
        assert (await db.rows("users"), await db.rows("knows")) == ({"u": {"v": 1}}, {})

    simulate(Changing(), run)


def test_collections_that_a_schema_change_has_replaced_come_back_together():
    async def run(world):
        await world.settle()
        listed, *_ = await (db := Dropping(world)).listed()
        await db.undrop(listed["write_id"])
        assert {name: await db.rows(name) for name in ("teams", "users")} == Replacement.rows("old")
        await refused(db.delete("teams/old"), ErrorCode.FOREIGN_KEY_VIOLATION)

    simulate(Replacement(), run)
