"""An increment costs what has changed, and still restores the whole catalog."""

import random

import msgspec
import pytest
from msgspec.structs import replace

from server.tests.unit.backup.test_frequent_backups import restored, schedule_of, tick
from server.tests.unit.backup.transfer import back_up, restore
from server.tests.unit.gateway.references import shop_on_one_node
from server.tests.unit.inprocess import InProcess, prefix
from server.tests.unit.inprocess_cluster import put
from themis_server.backup import chains, description, schedule
from themis_server.backup.definitions import describe, describe_access
from themis_server.backup.encryption import BackupKey
from themis_server.backup.errors import AccessDeniedError
from themis_server.backup.folder import FolderStorage
from themis_server.backup.manifest import split_header
from themis_server.backup.plan import plan_restore
from themis_server.backup.repository import manifest_path, open_repository
from themis_server.backup.selection import Selection
from themis_server.backup.verification import verify_backups
from themis_server.gateway.shards.operations import Shards
from themis_server.metadata.catalog.access import USERS, UserRecord
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import CollectionOptions
from themis_server.metadata.catalog.saved_queries import QueryRecord
from themis_server.metadata.ddl.collection_changes import rename
from themis_server.metadata.stores.protocol import Delete, Put
from themis_server.statemachine.contents import entities
from themis_server.statemachine.contents.collection_stats import StatsMaintainer

pytestmark = pytest.mark.medium


def _bytes_in(folder):
    return sum(path.stat().st_size for path in folder.rglob("*") if path.is_file())


def _format_of(repository, manifest):
    return split_header(repository.storage.read(manifest_path(manifest.id)))[0]


def _spy(patch, owner, name):
    calls, real = [], getattr(owner, name)
    patch.setattr(owner, name, lambda *given, **named: calls.append(given) or real(*given, **named))
    return calls


def _deny_reads(patch):
    def deny(*_):
        raise AccessDeniedError("write-only")

    for method in "names", "read":
        patch.setattr(FolderStorage, method, deny)


@pytest.mark.parametrize("is_write_only", [False, True])
async def test_idle_collections_add_nothing_to_an_increment(tmp_path, monkeypatch, is_write_only):
    costs = []
    if is_write_only:
        _deny_reads(monkeypatch)
    async with InProcess() as node:
        taker = schedule_of(node, tmp_path)
        for numbers in range(2), range(2, 60):
            for number in numbers:
                await node.catalog.ensure(prefix(f"idle{number}"), 5)
            await put(node, 1)
            await tick(node, taker)
            before = _bytes_in(tmp_path)
            await put(node, 1, b'{"n":1}')
            with monkeypatch.context() as patch:
                counts, described = _spy(patch, Shards, "count"), _spy(patch, description, "describe")
                reads, puts = _spy(patch, FolderStorage, "read"), _spy(patch, type(node.store), "put")
                await tick(node, taker)
            work = sum(len(call[1]) for call in counts), len(described), len(reads)
            costs.append((_bytes_in(tmp_path) - before + sum(len(call[2]) for call in puts), work))
    (few_bytes, few_work), (many_bytes, many_work) = costs
    assert many_bytes < few_bytes + 50
    assert many_work == few_work == (1, 0, 0 if is_write_only else 1)


async def _change_something(shop, chance):
    catalog, name = shop.node.catalog, f"c{chance.randrange(5)}"
    live = catalog.collections["app"].get(name)
    query, user = catalog.queries.key("app", name), USERS + name
    match chance.choice(["put", "put", "drop", "rename", "alter", "query", "user", "forget"]):
        case "drop" if live:
            await shop.node.changes.drop_collection("app", name, NO_EXTRAS)
        case "rename" if live and (other := f"c{chance.randrange(5)}") not in catalog.collections["app"]:
            await rename(catalog, live, other, NO_EXTRAS)
        case "alter" if live:
            await catalog.alter_collection("app", name, CollectionOptions(str(chance.random())), 5)
        case "query":
            record = QueryRecord("", f"RETURN {chance.random()}", "{}", "table", 1)
            await catalog.commit({}, [Put(query, msgspec.json.encode(record))], NO_EXTRAS)
        case "user":
            await catalog.commit({}, [Put(user, msgspec.json.encode(UserRecord(name, chance.randrange(9))))], NO_EXTRAS)
        case "forget":
            await catalog.commit({}, [Delete(query), Delete(user)], NO_EXTRAS)
        case _:
            await shop.put(f"{name}/{chance.randrange(3)}", n=chance.random())


@pytest.mark.parametrize("is_write_only", [False, True])
async def test_each_increment_restores_the_catalog_and_the_rows_of_its_time(tmp_path, monkeypatch, is_write_only):
    for module in chains, schedule:
        monkeypatch.setattr(module, "ANCHOR_STEPS", 4)
    chance, repository, states = random.Random(7), open_repository(str(tmp_path)), []
    async with shop_on_one_node() as shop:
        node, catalog = shop.node, shop.node.catalog
        takers = [schedule_of(node, tmp_path), schedule_of(node, tmp_path)]
        with monkeypatch.context() as patch:
            if is_write_only:
                _deny_reads(patch)
            for number in range(24):
                await shop.put("log/last", n=number)
                for _ in range(chance.randrange(4)):
                    await _change_something(shop, chance)
                definitions = replace(describe(catalog), access=describe_access(catalog.access, 0))
                states.append((definitions, {name: await shop.rows(name) for name in catalog.collections["app"]}))
                await tick(node, chance.choice(takers))
    backups = repository.finished()
    assert sum(repository.manifest(one).is_sparse for one in backups) >= len(states) - len(takers)
    assert not any(verify_backups(repository, backups).values())
    for backup, (definitions, rows) in zip(backups, states, strict=True):
        assert plan_restore(repository, backup, Selection()).plan.definitions == definitions
        assert repository.manifest(backup).totals == (len(rows), sum(map(len, rows.values())))
    for position in 10, 23:
        async with shop_on_one_node() as target:
            await restore(target.node, repository, repository.manifest(backups[position]))
            found = {name: await target.rows(name) for name in target.node.catalog.collections["app"]}
        assert found == states[position][1]


@pytest.mark.parametrize(("keys", "formats"), [([], [1, 1, 1, 3]), ([BackupKey(bytes(32))], [2, 2, 2, 4])])
async def test_a_chain_keeps_the_earlier_format_until_the_upgrade_is_final(tmp_path, keys, formats):
    repository, taken = open_repository(str(tmp_path), keys), [None]
    async with InProcess() as node:
        await node.catalog.ensure(prefix("idle"), 5)
        for number, release in enumerate(["0.8", "0.8", "0.9", "0.9"]):
            node.topology.update(replace(node.topology.current, release=release, epoch=node.topology.current.epoch + 1))
            await put(node, number)
            taken.append(await back_up(node, repository, taken[-1]))
    del taken[0]
    assert [_format_of(repository, one) for one in taken] == formats
    assert [(len(one.collections), one.parent is None) for one in taken] == [
        (2, True),
        (2, False),
        (2, False),
        (1, False),
    ]
    assert len(await restored(repository, taken[-1].id)) == 4


async def test_an_increment_that_deletes_large_documents_is_restored_in_bounded_steps(tmp_path, monkeypatch):
    repository, replaced, flush = open_repository(str(tmp_path)), [], StatsMaintainer.on_changes

    def note_size(stats, changes, overlay):
        replaced.append(sum(len(one.before or b"") for one in changes))
        flush(stats, changes, overlay)

    async with shop_on_one_node() as shop:
        for number in range(12):
            await shop.put(f"users/{number}", text="x" * 400)
        full = await back_up(shop.node, repository)
        for number in range(11):
            await shop.delete(f"users/{number}")
        increment = await back_up(shop.node, repository, full)
    monkeypatch.setattr(entities, "REPLACED_BYTES_MAX", 500)
    monkeypatch.setattr(StatsMaintainer, "on_changes", note_size)
    assert len(await restored(repository, increment.id)) == 1
    assert 0 < max(replaced) <= 500
