"""A gateway that lags behind the catalog lets no document pass that the latest schema refuses, by no way of writing."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Callable, Coroutine

import msgspec
import pytest

from server.tests.unit.inprocess import InProcess, prefix, refused, urn, uuid
from themis_server.coordinator.writes.committer import Committer
from themis_server.errors import ErrorCode
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.reads.read_session import query_collection
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.request.provenance import Provenance
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.keys import schema_key
from themis_server.metadata.catalog.schemas import SchemaRecord
from themis_server.metadata.stores.protocol import Put
from themis_server.query.commit.message import Atomicity, Commit
from themis_server.statemachine.commands.command import SetSchema, WriteOp, encode_command
from themis_server.storage import writes

Write = Callable[[InProcess, bytes], Coroutine[object, object, None]]


@pytest.fixture
async def node() -> AsyncIterator[InProcess]:
    async with InProcess() as started:
        await started.entities.write(BACKGROUND, WriteOp.PUT, prefix().text, uuid(1), b'{"n":1}', None, None)
        yield started


async def _put(node: InProcess, document: bytes) -> None:
    await node.entities.write(BACKGROUND, WriteOp.PUT, prefix().text, uuid(2), document, None, None)


async def _put_with_key(node: InProcess, document: bytes) -> None:
    await node.entities.write(BACKGROUND, WriteOp.PUT, prefix().text, uuid(2), document, None, f"key of {document!r}")


async def _patch(node: InProcess, document: bytes) -> None:
    await node.entities.write(BACKGROUND, WriteOp.PATCH, prefix().text, uuid(1), document, None, None)


async def _batch(node: InProcess, document: bytes) -> None:
    items = [WriteItem(urn(3), b'{"n":3}'), WriteItem(urn(1), document)]
    results, _, _ = await node.batches.write(BACKGROUND, WriteOp.PUT, items, None)
    assert results[0].error is None
    if results[1].error is not None:
        raise results[1].error


async def _query(node: InProcess, document: bytes) -> None:
    committer = Committer(node.gateway, lambda document: None, BACKGROUND)
    collection = query_collection(node.catalog.by_prefix[prefix().text])
    write = writes.Write(WriteOp.PUT, collection.id, bytes.fromhex(uuid(4).replace("-", "")), document)
    commit = Commit({collection.id: collection}, [write], atomicity=Atomicity.SHARD)
    await committer.stream(commit, Provenance(node.me.node_id), lambda written: None)


async def _set_behind_its_back(node: InProcess) -> None:
    """Give the collection a schema that its shards know, and this gateway does not yet."""
    await node.stop()
    collection = node.catalog.by_prefix[prefix().text]
    record = SchemaRecord(schema={"properties": {"n": {"type": "integer"}}})
    revision = await node.store.transaction({}, [Put(schema_key(collection), msgspec.json.encode(record))])
    assert revision is not None
    for replica in node.replicas.by_shard.values():
        await replica.propose(encode_command(SetSchema(collection.id, revision)))


@pytest.mark.parametrize("write", [_put, _put_with_key, _patch, _batch, _query])
async def test_a_gateway_that_lags_checks_again(node: InProcess, write: Write) -> None:
    await _set_behind_its_back(node)
    assert node.catalog.by_prefix[prefix().text].schema is None

    wrong = asyncio.create_task(refused(write(node, b'{"n":"text"}'), ErrorCode.SCHEMA_VIOLATION))
    await asyncio.sleep(0.05)
    assert not wrong.done(), "it waits until it knows the schema"
    await node.open()
    error = await wrong

    assert error.fields["violations"]
    await write(node, b'{"n":5}')


async def test_a_dropped_schema_asks_nothing_and_writes_go_on(node: InProcess) -> None:
    await _set_behind_its_back(node)
    await node.open()
    collection = node.catalog.by_prefix[prefix().text]
    await node.catalog.set_schema(collection, SchemaRecord(), NO_EXTRAS)
    await _put(node, b'{"n":"text"}')
    await _patch(node, b'{"n":"text"}')
