"""What a backup captures and a restore brings back, against what the source served at that moment."""

from __future__ import annotations

import itertools
import random
import re
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

import msgspec
import pytest
from msgspec.structs import replace

import themis_server
from server.tests.unit.api.handlers.test_catalog import run_operation
from server.tests.unit.backup.transfer import CHUNK_BYTES, back_up, documents, id_of, restore, why_full
from server.tests.unit.inprocess import InProcess, prefix, refused, urn
from server.tests.unit.inprocess_cluster import put
from server.tests.unit.series_node import DAY_MS, SeriesNode
from themis_server._generated.urn import uuid_from_bytes, uuid_to_bytes
from themis_server.backup.capture import capture
from themis_server.backup.chunks import Chunk, decode_chunk, encode_chunk
from themis_server.backup.definitions import Definitions
from themis_server.backup.errors import BackupError
from themis_server.backup.plan import plan_restore
from themis_server.backup.repository import Repository, open_repository
from themis_server.backup.restore import Restorer
from themis_server.backup.selection import Selection
from themis_server.backup.stream import Content
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.ddl.catalog import within_namespace
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.request.context import BACKGROUND
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import NamespaceOptions
from themis_server.metadata.catalog.saved_queries import QueryRecord
from themis_server.metadata.stores.protocol import Put
from themis_server.shard.background import changefeed
from themis_server.statemachine.commands.command import Mutate, Write, WriteOp
from themis_server.storage import values

_NOW_MS = 1_735_689_600_000
_DOCUMENTS = (b"{}", b'{ "a" : 1.0,"a":1e2 }', '{"ü":"\\u00fc\\ud83d\\ude00"}'.encode(), b'{"n":18446744073709551615}')
_VALUES = {"a": (0.1, -0.0, 1e308, "text"), "b": (2**63 - 1, -3, True, ""), "c": (0.5, 1.0)}
"""No field mixes integers with floats: when those are read as floats depends on compaction."""


@pytest.fixture
def repository(tmp_path: Path) -> Repository:
    return open_repository(str(tmp_path))


async def _write(node: InProcess, *items: WriteItem, op: WriteOp = WriteOp.PUT) -> None:
    results, _, _ = await node.batches.write(BACKGROUND, op, items, None)
    assert op is WriteOp.DELETE or not [result for result in results if result.error]


async def _fill(node: InProcess, count: int = 30, document: bytes = b'{"old":true}') -> None:
    await _write(node, *[WriteItem(urn(number), document) for number in range(count)])


async def _contents(node: SeriesNode) -> dict[str, Any]:
    """Return all entities and points, read as clients read them."""
    found: dict[str, Any] = {}
    for collection in list(node.catalog.by_id.values()):
        page = await node.scanner.page(node.handle(collection), None, 10_000)
        rows = {uuid: (values.name_of(stored), values.document_of(stored)) for uuid, stored in page.entities}
        # As text, since 1 == 1.0 == True.
        is_series = collection.record.model == "timeseries"
        points = msgspec.json.encode(await node.find(collection.name), order="sorted") if is_series else None
        found[collection.name] = collection.record.model, collection.record.options, rows, points
    return found


async def _change(node: SeriesNode, chance: random.Random) -> None:
    node.clock.advance(0.001)
    name = chance.choice(("users", "orders"))
    entity, kind = urn(chance.randrange(12), name), chance.random()
    if kind < 0.3:
        await _write(node, WriteItem(entity, chance.choice(_DOCUMENTS), name=chance.choice(("", "", "ann", "Ünï"))))
    elif kind < 0.45:
        await _write(node, WriteItem(entity), op=WriteOp.DELETE)
    elif kind < 0.85:
        times = [_NOW_MS - chance.randrange(3) * DAY_MS + chance.randrange(60) for _ in range(chance.choice((1, 40)))]
        fields = {
            field: [chance.choice(_VALUES[field])] * len(times) for field in chance.sample("abc", chance.randint(1, 2))
        }
        await node.write("cpu", {"host": str(chance.randrange(4))}, times, **fields)
    elif kind < 0.92:
        await node.pack()
    elif kind < 0.97 and "cpu" in node.catalog.collections.get("app", {}):
        series = node.catalog.collection("app", "cpu")
        for uuid, _ in (await node.scanner.page(node.handle(series), None, 10)).entities[:1]:
            await _write(node, WriteItem(series.prefix.text + uuid_from_bytes(uuid)), op=WriteOp.DELETE)
    elif name in node.catalog.collections.get("app", {}):
        await node.changes.drop_collection("app", name, NO_EXTRAS)


@pytest.mark.medium
async def test_an_increment_follows_a_rename_and_a_truncate(repository: Repository) -> None:
    async with SeriesNode() as source, SeriesNode() as target:
        await _fill(source)
        await source.write("cpu", {"host": "a"}, [_NOW_MS], load=[1])
        first = await back_up(source, repository)
        await run_operation(source, "renameCollection", "app", "users", body={"name": "people"})
        await run_operation(source, "truncateCollection", "app", "cpu")
        await _write(source, WriteItem(urn(1, "people"), b"{}"), WriteItem(urn(2), b"{}"))
        await source.write("cpu", {"host": "a"}, [_NOW_MS + 1], load=[2])
        second = await back_up(source, repository, first)
        assert second.parent == first.id

        await restore(target, repository, second)
        assert await _contents(target) == await _contents(source)


@pytest.mark.medium
@pytest.mark.parametrize("seed", range(6))
async def test_every_backup_of_a_chain_restores_the_state_of_its_moment(seed: int, repository: Repository) -> None:
    chance, moments, manifest = random.Random(seed), [], None
    async with SeriesNode() as source:
        for _ in range(5):
            for _ in range(35):
                await _change(source, chance)
            manifest = await back_up(source, repository, manifest)
            moments.append((manifest, await _contents(source)))
    assert [manifest.parent is None for manifest, _ in moments] == [True, False, False, False, False]
    for manifest, expected in moments:
        async with SeriesNode() as target:
            target.gateway = target.new_gateway(command_bytes_max=400)
            await restore(target, repository, manifest)
            assert await _contents(target) == expected


async def test_bytes_that_a_write_would_normalize_are_kept(repository: Repository) -> None:
    edge = '{"_from":"a/u\u0308","_to":"a/b"}'.encode()
    async with SeriesNode() as source, SeriesNode() as target:
        await _fill(source, 1)
        uuid, collection = urn(0)[-36:], source.catalog.collection("app", "users")
        stored_by_0_3 = Mutate((Write(WriteOp.PUT, collection.id, uuid_to_bytes(uuid), edge),), 1000)
        await source.shards.mutate(source.router.shard_of(uuid), stored_by_0_3)
        await restore(target, repository, await back_up(source, repository))
        assert values.document_of(target.document(urn(0)) or b"") == edge


@pytest.mark.medium
async def test_writes_and_drops_during_a_backup_are_not_in_it_and_its_chunks_are_bounded() -> None:
    async with InProcess() as node:
        await _fill(node, 200)
        chunks = []
        async for frame in capture(node.gateway, node.store, node.clock, None, CHUNK_BYTES):
            await _fill(node, 3, b'{"new":true}')
            if isinstance(frame, Content) and frame.file.number:
                chunks.append(decode_chunk(frame.data).entities)
            if len(chunks) == 1:
                await node.changes.drop_collection("app", "users", NO_EXTRAS)
        assert [document for chunk in chunks for _, _, document in chunk] == [b'{"old":true}'] * 200
        assert max(map(len, chunks)) < 10


async def test_an_increment_has_only_the_changes(repository: Repository) -> None:
    async with SeriesNode() as node:
        await _fill(node)
        await node.write("cpu", {"host": "a"}, [1], v=[1])
        full = await back_up(node, repository)
        await _fill(node, 1, b"{}")
        increment = await back_up(node, repository, full)
        (users,) = increment.collections
        (chunk,) = [decode_chunk(repository.read(increment.id, file)) for file in users.chunks]
        assert (len(chunk.entities), users.entities, increment.unlisted) == (1, 30, (1, 1))


async def test_a_backup_is_full_when_the_changes_are_no_longer_known(repository: Repository) -> None:
    async with InProcess() as node:
        await _fill(node)
        full = await back_up(node, repository)
        await _fill(node, document=b"{}")
        await changefeed.trim(node.replicas.by_group.values(), node.clock.unix_ms() + 1000)
        assert "have expired" in await why_full(node, full)


async def test_a_backup_is_full_when_the_cluster_has_lost_writes_of_the_last_one(repository: Repository) -> None:
    async with InProcess() as node, InProcess() as rolled_back:
        for one in (node, rolled_back):
            await _fill(one)
        node.clock.advance(1)
        await _fill(node, document=b'{"lost":true}')
        full = await back_up(node, repository)
        rolled_back.clock.advance(10)
        await _fill(rolled_back)
        assert "has lost writes" in await why_full(rolled_back, full)


async def test_a_backup_does_not_build_on_that_of_a_cluster_with_the_same_history(repository: Repository) -> None:
    async with InProcess() as node:
        await _fill(node)
        twins = msgspec.structs.replace(await back_up(node, repository), cluster="twin")
        assert "of another cluster" in await why_full(node, twins)


async def test_points_that_expired_under_an_earlier_retention_stay_away(repository: Repository) -> None:
    async with SeriesNode() as source, SeriesNode() as target:
        await _fill(source)
        await source.write("cpu", {"host": "a"}, [_NOW_MS - 9 * DAY_MS, _NOW_MS], v=[1, 2])
        full = await back_up(source, repository)
        await source.retain("cpu", 2)
        await source.pack()
        await source.retain("cpu", 0)
        await restore(target, repository, await back_up(source, repository, full))
        assert await target.find("cpu") == await source.find("cpu")
        assert len((await target.find("cpu"))[0]["time"]) == 1


@pytest.mark.medium
async def test_an_interrupted_restore_replaces_nothing_and_resumes_after_a_crash(repository: Repository) -> None:
    async with SeriesNode() as node:
        await _fill(node)
        manifest, expected = await back_up(node, repository), await _contents(node)
        await _fill(node, 40, b'{"live":true}')
        live, calls = await _contents(node), itertools.count()

        def interrupt() -> None:
            if next(calls) == 2:
                raise InterruptedError

        error = await refused(restore(node, repository, manifest), ErrorCode.RESTORE_CONFLICT)
        assert "app/users" in error.detail
        assert await _contents(node) == live
        with pytest.raises(InterruptedError):
            await restore(node, repository, manifest, overwrite=True, before_chunk=interrupt)
        await node.crash()
        assert (await _contents(node))["users"] == live["users"]
        assert [one.label for one in (await back_up(node, repository)).collections] == ["app/users"]

        assert await restore(node, repository, manifest, overwrite=True) == len(manifest.collections[0].chunks) - 2
        assert await _contents(node) == expected
        assert not (await node.store.list("/restores/")).values
        assert not await node.catalog.unfinished_drops()

        await _fill(node, 40)
        await restore(node, repository, manifest, overwrite=True)
        assert await _contents(node) == expected


async def test_overwriting_replaces_what_an_interrupted_restore_has_published(
    repository: Repository, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def interrupt(*_: object) -> None:
        raise InterruptedError

    async with SeriesNode() as node:
        await _fill(node)
        manifest, expected = await back_up(node, repository), await _contents(node)
        with monkeypatch.context() as patch:
            patch.setattr("themis_server.backup.publication._enforce", interrupt)
            with pytest.raises(InterruptedError):
                await restore(node, repository, manifest, overwrite=True)
        await _fill(node, 40, b'{"live":true}')
        await restore(node, repository, manifest, overwrite=True)
        assert await _contents(node) == expected
        assert not (await node.store.list("/restores/")).values


async def test_a_name_that_is_taken_during_a_restore_is_not_overwritten(repository: Repository) -> None:
    async with InProcess() as node:
        await _fill(node, 1)
        manifest = await back_up(node, repository)
        plan, ((source,),), _ = plan_restore(repository, id_of(manifest), Selection("app/users", "copy"))
        restorer = Restorer(node.gateway, node.changes, node.store, node.clock)
        await restorer.advance(plan, overwrite=False)
        await restorer.load(plan.id, 0, 0, repository.read(*source))
        await _write(node, WriteItem(urn(7, "copy"), b"{}"))
        await refused(restorer.advance(plan, overwrite=False), ErrorCode.RESTORE_CONFLICT)
        assert node.document(urn(7, "copy")) is not None


@pytest.mark.parametrize(
    "chunk",
    [
        Chunk(),
        Chunk(entities=[(bytes(16), "", b"[1]")]),
        Chunk(entities=[(bytes(16), "", b"{")]),
        Chunk(entities=[(bytes(16), "n" * 255, b"{}")]),
        Chunk(entities=[(bytes(15), "", b"{}")]),
        Chunk(points=[(200_000, bytes(16), b"\x01")]),
        Chunk(points=[(200_000, b"s" * 16, b"\x01\x90")]),
        Chunk(points=[(0, bytes(16), b"\x01\0\0\0\0\x90")]),
    ],
)
async def test_a_wrong_chunk_is_never_published(chunk: Chunk, repository: Repository) -> None:
    async with SeriesNode() as source, SeriesNode() as target:
        await source.write("cpu", {"host": "a"}, [1], v=[1])
        plan, _, _ = plan_restore(repository, id_of(await back_up(source, repository)), Selection())
        restorer = Restorer(target.gateway, target.changes, target.store, target.clock)
        await restorer.advance(plan, overwrite=False)
        if chunk == Chunk():
            await restorer.load(plan.id, 0, 0, encode_chunk(chunk))
            error = await refused(restorer.advance(plan, overwrite=False), ErrorCode.RESTORE_CONFLICT)
            assert "had 1 entities, but its restore has 0" in error.detail
        else:
            with pytest.raises(BackupError, match="not a chunk"):
                await restorer.load(plan.id, 0, 0, encode_chunk(chunk))
        with suppress(ThemisServerError):
            pytest.fail(f"published: {target.catalog.resolve(prefix('cpu', model='timeseries'))}")


_COVERED = {
    "Definitions": "namespaces collections graphs queries access drops",
    "Drop": "label dropped_ms definitions referrers",
    "Access": "users tokens removed mode roles",
    "CustomRole": "id allow collections",  # see test_roles.py
    "Policy": "allow where check hide",
    "UserRecord": "id created_ms password grants must_change_password revoked attributes",
    "PasswordHash": "salt digest cost",
    "Grant": "namespace role act_as",
    "TokenRecord": "sha256 user user_id created_ms expires_ms scope description password_salt",
    "Scope": "namespaces read_only query",
    "QueryScope": "name parameters digest",
    "CollectionDefinition": "namespace name record indexes schema",
    "NamedRecord": "namespace name record",
    "NamespaceRecord": "options created_ms quota slot conversion colocates_keys former_slots",
    "Quota": "stored_bytes collections requests_per_s concurrent_queries",
    "NamespaceOptions": "auto_create_collections managed",
    "CollectionRecord": (
        "id model options created_ms points_expired_ms staged_for replaces converted change_log cascades"
        " is_truncated pending_fence downsampling window_moves backup_ms restored_ms"
    ),
    "DownsamplingRule": "source every aggregates by zone interval_s created_ms recovery",
    "PendingFence": "replaced is_retained is_held",
    "CascadeRecord": "uuid id version started_ms expect owner is_decided documents delay renewals is_canceled "
    "write_id began_ms",
    # A backup leaves these three out; see unit/conversion.
    "Conversion": "state slot started_ms ended_ms entities error min_version obsolete",
    "FormerIds": "first_id min_version former",
    "ChangeLog": "id start events_until recovery",
    "CollectionOptions": "description cache_max_age_s change_feed points_retention_days change_images history",
    "IndexesRecord": "next_number indexes key_fields successor",
    "IndexRecord": "number name type fields sparse created_ms expire_after_s stored uniqueness claims failure "
    "dimensions analyzer recovery violation is_global copies copy_state where inputs is_staged backfill is_implicit "
    "is_legacy predecessor stays_legacy is_checked checks_days",
    "AttributeBackfill": "now_ms constants distinct",  # it stays, with the documents that still lack those attributes
    "BuildFailure": "code detail fields duplicates",
    "Duplicate": "values keys",
    "SchemaRecord": "schema primary_key checks generated created_ms asserts_formats foreign_keys is_fenced "
    "exact_schema primary_key_index nested_types",
    "ForeignKeyRecord": "name fields references referenced_fields on_delete index",
    "GraphRecord": "edges orphans created_ms integrity",
    "EdgeDefinition": "collection begins ends indexes",
    "QueryRecord": "title text params view changed_ms owner owner_id is_sql",
}


def _structs(kind: Any) -> Iterator[tuple[str, str]]:
    if isinstance(kind, msgspec.inspect.StructType):
        yield kind.cls.__name__, " ".join([field.name for field in kind.fields])
        parts = [field.type for field in kind.fields if field.name != "definitions"]  # a drop has them again
    else:
        parts = [*getattr(kind, "types", ()), getattr(kind, "item_type", None), getattr(kind, "value_type", None)]
    for part in filter(None, parts):
        yield from _structs(part)


@pytest.mark.medium
def test_every_record_and_field_of_the_catalog_has_been_considered() -> None:
    """A restore copies a new field as it is. That is wrong if it holds an id, a revision or the state of a job: then
    handle it in `backup.restore` or `backup.publication`. A new kind of record must be added to `backup.definitions`.
    Use the feature in `backup_data.fill`, and list it here.
    """
    assert dict(_structs(msgspec.inspect.type_info(Definitions))) == _COVERED
    sources = "".join([path.read_text() for path in Path(themis_server.__file__).parent.rglob("*.py")])
    restored = {"namespaces", "collections", "indexes", "schemas", "graphs", "queries", "access", "retained"}
    assert set(re.findall(r"/catalog/(\w+)", sources)) == restored | {
        "dropping",
        "drops",
        "staged",
        "changed",
        "next_id",
        "slots",
        "schema_changes",
        "skipped_serials",
    }


async def test_a_cluster_restores_the_backup_that_it_took_during_an_upgrade(repository: Repository) -> None:
    async with InProcess() as node:
        node.topology.update(replace(node.topology.current, release="0.8", epoch=node.topology.current.epoch + 1))
        await put(node, 1)
        manifest = await back_up(node, repository)
        await put(node, 2)
        await restore(node, repository, manifest, overwrite=True)
        assert (manifest.release, await documents(node)) == ("0.8.0", {1: b"{}"})


async def test_a_saved_query_keeps_its_language(repository: Repository) -> None:
    saved = {
        "aql": QueryRecord("", "RETURN 1", "{}", "table", 1),
        "sql": QueryRecord("", "SELECT 1", "{}", "table", 1, is_sql=True),
    }
    async with InProcess() as source, InProcess() as target:
        await put(source, 1)
        puts = [Put(source.catalog.queries.key("app", name), msgspec.json.encode(one)) for name, one in saved.items()]
        await source.catalog.commit({}, puts, within_namespace(source.catalog, "app"))
        await restore(target, repository, await back_up(source, repository))
        assert {name: one.record for name, one in target.catalog.queries.in_namespace("app").items()} == saved


async def test_a_namespace_keeps_its_options(repository: Repository) -> None:
    async with InProcess() as source, InProcess() as target:
        await put(source, 1)
        await source.catalog.alter_namespace("app", options := NamespaceOptions(False, managed=True))
        await restore(target, repository, await back_up(source, repository))
        assert target.catalog.namespace("app").record.options == options
