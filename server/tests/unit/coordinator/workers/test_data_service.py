"""What queries read and write through their node."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
from typing import Any

import msgspec
import pytest

from server.tests.unit.coordinator.database import ServedState, data_service
from server.tests.unit.inprocess import InProcess, prefix, uuid
from themis_server._generated.urn import uuid_to_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.query.commit.message import Atomicity, Commit
from themis_server.query.store import Collection, CommitResult, WriteOutcome, WriteStatus
from themis_server.storage import values
from themis_server.storage.errors import DiskFull
from themis_server.storage.writes import Write, WriteOp
from themis_server.worker.protocol.messages import (
    CountEntities,
    EndScan,
    ErrorReply,
    Fetch,
    FindCollection,
    ListCollections,
    OpenSnapshot,
    Page,
    ReadPage,
    Request,
    SnapshotInfo,
    ValidateSnapshot,
)
from themis_server.worker.protocol.write_messages import CommitRequest

USERS = Collection(0, "users", "app", "document")


@pytest.fixture
async def node() -> AsyncIterator[InProcess]:
    async with InProcess() as started:
        yield started


class _Worker:
    """Asks as a worker does."""

    def __init__(self, node: InProcess, runtime_per_write_s: float = 0.0) -> None:
        self.data = data_service(node, node.new_gateway(300), runtime_per_write_s)

    async def ask(self, request: Request, kind: Any) -> Any:
        told = await self.data.serve(request)
        if isinstance(told, ErrorReply):
            raise ThemisServerError(ErrorCode(told.code), told.detail, **told.fields)
        return msgspec.msgpack.decode(told.value, type=kind)

    async def find(self) -> Collection:
        found = await self.ask(FindCollection(1, "app", "users"), Collection)
        assert isinstance(found, Collection)
        return found

    async def write(self, *changes: Write, into: Collection = USERS, atomic: bool = False) -> list[WriteOutcome]:
        commit = Commit({0: into}, changes, atomicity=Atomicity.SHARD if atomic else Atomicity.DOCUMENT)
        return list((await self.ask(CommitRequest(1, commit), CommitResult)).outcomes)

    async def scan(self, collection: Collection) -> list[bytes]:
        found = []
        for shard in self.data.shards:
            page = await self.ask(ReadPage(1, collection.id, shard, None), Page)
            found += [values.document_of(stored) for _, stored in page.pairs]
        return found


def put(number: int, document: bytes = b"{}", versions: tuple[int, ...] | None = None) -> Write:
    return Write(WriteOp.PUT, 0, uuid_to_bytes(uuid(number)), document, versions)


async def refused(call: Any, code: ErrorCode) -> None:
    with pytest.raises(ThemisServerError) as raised:
        await call
    assert raised.value.code == code


async def test_the_first_write_makes_a_collection(node: InProcess) -> None:
    worker = _Worker(node)
    assert await worker.ask(FindCollection(1, "app", "users"), Collection | None) is None
    assert [ended.status for ended in await worker.write(*[put(n) for n in range(1, 41)])] == [WriteStatus.WRITTEN] * 40
    assert worker.data.written == 40
    found = await worker.find()
    assert await worker.ask(ListCollections(1, "app"), list[Collection]) == [found]
    assert len(await worker.scan(found)) == 40
    assert await worker.ask(CountEntities(1, found), int) == 40


async def test_each_document_written_in_parts_extends_the_time_limit(node: InProcess) -> None:
    worker, when = _Worker(node, runtime_per_write_s=2), asyncio.get_running_loop().time() + 1000

    async with asyncio.timeout_at(when) as worker.data.transaction.time_limit:
        await worker.write(put(1), put(2), put(3, versions=(7,)))

    assert worker.data.transaction.time_limit.when() == when + 4


async def test_every_change_has_its_end(node: InProcess) -> None:
    worker = _Worker(node)
    (first,) = await worker.write(put(1))
    users = await worker.find()
    gone = Write(WriteOp.DELETE, 0, uuid_to_bytes(uuid(9)), b"")
    ends = await worker.write(put(1, versions=(0,)), put(2, b'{"a":"%s"}' % (b"x" * 1000)), gone, put(3), into=users)
    assert [ended.status for ended in ends] == [
        WriteStatus.CONFLICT,
        WriteStatus.TOO_LARGE,
        WriteStatus.MISSING,
        WriteStatus.WRITTEN,
    ]
    assert ends[0].version == first.version
    await refused(worker.write(put(4, b"[]"), into=users), ErrorCode.DOCUMENT_NOT_OBJECT)


async def test_atomic_changes_of_a_shard_are_made_together_or_not_at_all(node: InProcess) -> None:
    worker = _Worker(node)
    await worker.write(put(1))
    users = await worker.find()
    shard = node.router.shard_of(uuid(1))
    other = next(n for n in range(2, 100) if node.router.shard_of(uuid(n)) == shard)
    ends = await worker.write(put(other), put(1, versions=(0,)), into=users, atomic=True)
    assert [ended.status for ended in ends] == [WriteStatus.UNDONE, WriteStatus.CONFLICT]
    assert len(await worker.scan(users)) == 1


async def test_entities_are_fetched_in_the_order_asked(node: InProcess) -> None:
    worker = _Worker(node)
    await worker.write(*[put(n, b'{"n":%d}' % n) for n in (1, 2, 3)])
    wanted = b"".join([uuid_to_bytes(uuid(n)) for n in (3, 7, 1)])
    found = await worker.ask(Fetch(1, await worker.find(), wanted), list[bytes | None])
    assert [stored and values.document_of(stored) for stored in found] == [b'{"n":3}', None, b'{"n":1}']


async def test_a_collection_that_is_dropped_while_it_is_read_ends_the_query(node: InProcess) -> None:
    worker = _Worker(node)
    await worker.write(put(1))
    users = await worker.find()
    assert await worker.ask(EndScan(1, users), Collection | None) is None
    await node.changes.drop_collection("app", "users", NO_EXTRAS)
    await refused(worker.ask(EndScan(1, users), Collection | None), ErrorCode.COLLECTION_NOT_FOUND)
    await node.catalog.ensure(prefix(), 5)
    await refused(worker.ask(EndScan(1, users), Collection | None), ErrorCode.SNAPSHOT_LOST)


async def test_files_are_read_only_of_shards_whose_state_is_whole(node: InProcess) -> None:
    worker = _Worker(node)
    whole = await worker.ask(OpenSnapshot(1), SnapshotInfo)
    shards = worker.data.shards
    floors = {shard: node.replicas.by_group[shard].view.version + 1 for shard in shards}
    assert whole.collections == ()
    assert msgspec.structs.replace(whole, collections=None) == SnapshotInfo(
        17, dict.fromkeys(shards, 0), (), node.topology.table_epoch, dict.fromkeys(shards, 1), floors, table_bytes=4096
    )
    node.replicas.by_group[1].view.installs = 1  # type: ignore[misc]  # a snapshot takes its place
    node.replicas.by_group[2].view.removed = True  # type: ignore[misc]
    assert (await worker.ask(ValidateSnapshot(2), SnapshotInfo)).installs.keys() == whole.installs.keys() - {1, 2}
    assert (await worker.ask(OpenSnapshot(3), SnapshotInfo)).installs.keys() == whole.installs.keys() - {1, 2}


async def test_no_files_are_read_while_the_disk_takes_no_landmark(
    node: InProcess, monkeypatch: pytest.MonkeyPatch
) -> None:
    def full(_: ServedState) -> int:
        raise DiskFull("no space left on device")

    monkeypatch.setattr(ServedState, "sequence_number", full)
    assert (await _Worker(node).ask(OpenSnapshot(1), SnapshotInfo)).installs == {}


async def test_a_query_tells_what_it_has_seen_of_each_shard(node: InProcess) -> None:
    worker = _Worker(node)
    (written,) = await worker.write(put(1))
    assert worker.data.reads.provenance.session == {node.router.shard_of(uuid(1)): written.version}
