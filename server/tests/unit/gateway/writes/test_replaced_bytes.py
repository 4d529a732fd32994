"""Every write is bounded by the documents that it replaces: in memory, and on a disk that is filling up."""

import asyncio
import os
from contextlib import asynccontextmanager
from types import SimpleNamespace

import orjson
import pytest

from server.tests.unit.coordinator.database import Database
from server.tests.unit.gateway.references import CASCADE, address, foreign_key
from server.tests.unit.inprocess import InProcess, colocate, refused
from server.tests.unit.inprocess_cluster import InProcessCluster
from server.tests.unit.undo.undoing import Undoing
from themis_server.errors import ErrorCode
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.transactions import transaction
from themis_server.gateway.transactions.operations import TransactionItem
from themis_server.replication import group
from themis_server.replication.driver import Driver
from themis_server.security.rights import SYSTEM
from themis_server.shard.proposals import disk_room
from themis_server.statemachine import data
from themis_server.statemachine.commands.command import WriteOp
from themis_server.statemachine.contents import entities
from themis_server.statemachine.transactions import intent_rows
from themis_server.storage.space import DiskSpace

MIB = 1 << 20
BOUND = 3000
LARGE = {"text": "x" * 900}
FILES = [f"files/f{n}" for n in range(60)]


class Files(Database, Undoing):
    async def load(self):
        for entity in FILES:
            await self.put(entity, **LARGE, owner="ann")

    async def delete_tagged(self, entities=FILES):
        context = self.node.gateway.context(principal=SYSTEM, write=WriteTag.new())
        items = [WriteItem(text + uuid, b"", name=name) for text, uuid, name in map(address, entities)]
        results, _, _ = await self.node.batches.write(context, WriteOp.DELETE, items, None)
        assert not any(one.error for one in results)
        return context.write


@pytest.fixture(autouse=True)
def low_bound(monkeypatch):
    for module in (entities, data, group, disk_room):
        monkeypatch.setattr(module, "REPLACED_BYTES_MAX", BOUND)
    monkeypatch.setattr(intent_rows, "PIECE_BYTES", BOUND)


def watch_writes(node):
    """Return a list that gets the number of before-images in each write to a node's state."""
    counts, write = [], node.state.write

    def counting(overlay):
        counts.append(sum(key[:1] == b"H" and b"x" * 900 in (row or b"") for key, row in overlay.pending.items()))
        write(overlay)

    node.state.write = counting
    return counts


@asynccontextmanager
async def loaded(*, is_colocated=True):
    async with InProcess(page_bytes_max=1 << 24) as node:
        if is_colocated:
            await colocate(node, 2)
        await (files := Files(node)).load()
        yield files


async def cascade(files):
    await files.put("owners/ann")
    await files.define("files", foreign_key("owner", "owners", CASCADE))
    await files.delete("owners/ann")


REMOVALS = {
    "batch": lambda files: files.batch(dict.fromkeys(FILES)),
    "batch under a key": lambda files: files.batch(dict.fromkeys(FILES), "key"),
    "concurrent": lambda files: asyncio.gather(*map(files.delete, FILES)),
    "transaction": lambda files: files.transact(dict.fromkeys(FILES)),
    "statement": lambda files: files.query("FOR f IN files REMOVE f IN files"),
    "large transaction": lambda files: files.query("FOR f IN files REMOVE f IN files", writes_max=20, in_batches=False),
    "in batches": lambda files: files.query("FOR f IN files REMOVE f IN files", writes_max=20),
    "cascade": cascade,
}
REWRITES = {
    "overwrites": lambda files: files.batch({entity: {"n": 1} for entity in FILES}),
    "patches": lambda files: asyncio.gather(*[files.patch(entity, n=1) for entity in FILES]),
    "overwrites in a transaction": lambda files: files.transact({entity: {"n": 1} for entity in FILES}),
}
IMAGES_MAX = 3 * BOUND // 900
"""A write to the state ends with the entry that reaches the bound, and that with the command that does."""


@pytest.mark.parametrize("is_colocated", [True, False])
@pytest.mark.parametrize("path", [*REMOVALS, *REWRITES])
async def test_no_write_to_the_state_holds_more_than_the_bound(path, is_colocated):
    async with loaded(is_colocated=is_colocated) as files:
        images = watch_writes(files.node)

        await (REMOVALS | REWRITES)[path](files)
        await files.node.shards.await_intents()

        assert [one["n"] for one in (await files.rows("files")).values()] == [1] * len(FILES) * (path in REWRITES)
        assert sum(images) == len(FILES)
        assert max(images) <= IMAGES_MAX


async def test_a_follower_that_catches_up_applies_in_pieces():
    async with InProcessCluster() as cluster:
        leader = cluster.leader(1)
        await colocate(leader, 1)
        await (files := Files(leader)).load()
        follower = cluster.others(leader)[0]
        await cluster.until(lambda: follower.driver.views[1].applied == leader.driver.views[1].applied)
        images, follower.held = watch_writes(follower), True

        assert await files.batch(dict.fromkeys(FILES)) == {}
        follower.release()

        await cluster.until(lambda: sum(images) == len(FILES))
        assert max(images) <= IMAGES_MAX


async def test_a_batch_that_was_split_keeps_its_order_and_is_replayed():
    async with loaded() as files:
        items = [
            WriteItem(text + uuid, orjson.dumps({"n": n}), name=name)
            for n in (1, 2)
            for text, uuid, name in map(address, FILES)
        ]

        first, _, _ = await files.node.batches.write(BACKGROUND, WriteOp.PUT, items, "key")
        again, is_replayed, _ = await files.node.batches.write(BACKGROUND, WriteOp.PUT, items, "key")

        assert is_replayed
        assert [one.version for one in again] == [one.version for one in first]
        assert {one["n"] for one in (await files.rows("files")).values()} == {2}


@pytest.mark.parametrize("shrinks", [False, True])
async def test_steps_do_not_lift_the_limit_on_what_a_transaction_patches(shrinks):
    async with loaded() as files:
        patch = orjson.dumps({"text": None} if shrinks else {"n": 1})
        items = [TransactionItem(WriteOp.PATCH, text + uuid, patch) for text, uuid, _ in map(address, FILES)]
        commit = files.node.new_gateway(atomic_bytes_max=4 * BOUND).transactions.execute(BACKGROUND, items, None)

        await (commit if shrinks else refused(commit, ErrorCode.TRANSACTION_TOO_LARGE))

        await files.node.shards.await_intents()
        expected = {"owner": "ann"} | ({} if shrinks else LARGE)
        assert list((await files.rows("files")).values()) == [expected] * len(FILES)


@pytest.mark.parametrize("failing", [0, 31, 59])
async def test_a_transaction_that_is_prepared_in_steps_fails_as_a_whole(failing):
    async with loaded() as files:
        items = [
            TransactionItem(WriteOp.DELETE, text + uuid, b"", (1,) if at == failing else None)
            for at, (text, uuid, _) in enumerate(map(address, FILES))
        ]

        error = await refused(
            files.node.gateway.transactions.execute(BACKGROUND, items, None), ErrorCode.TRANSACTION_CONFLICT
        )

        assert address(FILES[failing])[1] in repr(error)
        await files.node.shards.await_intents()
        assert len(await files.rows("files")) == len(FILES)


@pytest.mark.parametrize("key", [None, "key"])
async def test_a_batch_with_constraints_is_halved_until_the_gateway_can_hold_what_it_replaces(monkeypatch, key):
    monkeypatch.setattr(transaction, "_READ_BYTES_MAX", 20_000)
    async with loaded() as files:
        await files.put("owners/ann")
        await files.define("files", foreign_key("owner", "owners", CASCADE))

        assert await files.batch(dict.fromkeys(FILES), key) == {}

        assert await files.rows("files") == {}


async def test_a_write_that_was_split_is_undone_as_one():
    async with loaded() as files:
        before = await files.rows("files")

        await files.undo(await files.commit(dict.fromkeys(FILES)))

        assert await files.rows("files") == before


def with_disk(monkeypatch, node, free_bytes, peers=None):
    """Give a node a disk with a reserve of 64 MiB."""
    monkeypatch.setattr(os, "statvfs", lambda _: SimpleNamespace(f_bavail=free_bytes, f_blocks=1 << 30, f_frsize=1))
    node.pending.room = disk_room.DiskRoom(DiskSpace(None, 64 * MIB, node.clock.monotonic_s))
    node.pending.room.update(peers or {})


@pytest.mark.parametrize("path", REMOVALS)
async def test_below_the_reserve_a_delete_stores_no_before_image(monkeypatch, path):
    async with loaded() as files:
        with_disk(monkeypatch, files.node, 50 * MIB)
        images = watch_writes(files.node)

        await REMOVALS[path](files)
        await files.node.shards.await_intents()

        assert (await files.rows("files"), sum(images)) == ({}, 0)


@pytest.mark.parametrize(("free_mib", "peer_mib"), [(50, 1000), (1000, 0)], ids=["own disk", "that of a replica"])
async def test_a_delete_that_gives_up_its_history_says_so(monkeypatch, free_mib, peer_mib):
    async with loaded() as files:
        with_disk(monkeypatch, files.node, free_mib * MIB, {1: peer_mib * MIB})

        tag = await files.delete_tagged()

        assert "Themis-Undoable: false" in tag.header()
        assert (await files.node.gateway.history.summary(tag.id)).documents == len(FILES)
        error = await refused(files.undo_of(tag.id), ErrorCode.HISTORY_UNAVAILABLE)
        assert "disk" in error.detail


async def test_with_room_above_the_reserve_a_delete_keeps_its_history(monkeypatch):
    async with loaded() as files:
        with_disk(monkeypatch, files.node, 70 * MIB, {1: 6 * MIB, 9: 0})  # node 9 has no replica

        tag = await files.delete_tagged()
        await files.undo(tag.id)

        assert "Undoable" not in tag.header()
        assert len(await files.rows("files")) == len(FILES)


async def test_a_small_patch_is_refused_if_its_document_does_not_fit(monkeypatch):
    monkeypatch.setattr(disk_room, "_SMALL_BYTES", 0)
    async with loaded() as files:
        with_disk(monkeypatch, files.node, 32 * MIB + 1000)

        await files.put("files/new", n=1)
        await refused(files.patch(FILES[0], n=1), ErrorCode.DISK_FULL)

        assert "n" not in (await files.rows("files"))["f0"]


async def test_a_node_that_starts_short_of_space_replays_its_log_without_the_history(monkeypatch):
    async with loaded() as files:
        node, start = files.node, Driver.start
        node.state.sync()
        await files.delete_tagged()
        images = watch_writes(node)

        def start_short(driver):
            for replica in driver.groups.values():
                replica.give_up_history()
            return start(driver)

        monkeypatch.setattr(Driver, "start", start_short)
        await node.crash()

        assert images
        assert (await files.rows("files"), sum(images)) == ({}, 0)
