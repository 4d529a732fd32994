"""A namespace with foreign keys on in-process nodes, addressed by `_id`s such as `orders/o1`."""

from __future__ import annotations

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

import orjson

from server.tests.unit.inprocess import InProcess, prefix, refused
from themis_server._generated.names import key_of
from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode
from themis_server.gateway.ddl.graphs import GraphChanges
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.transactions.operations import TransactionItem
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.graphs import EdgeDefinition, GraphRecord
from themis_server.metadata.catalog.schemas import ForeignKeyRecord, SchemaRecord
from themis_server.metadata.ddl.foreign_key_changes import plan_schema
from themis_server.schema.cascades import OnDelete
from themis_server.shard.background.index_build import IndexBuilder
from themis_server.shard.background.step_sizes import StepSizes
from themis_server.statemachine.commands.command import WriteOp
from themis_server.storage import values

RESTRICT, CASCADE, SET_NULL = OnDelete
EDGES = "knows"


def foreign_key(fields: str, parent: str, on_delete: OnDelete = RESTRICT) -> ForeignKeyRecord:
    """Return a foreign key on fields that are separated by spaces; it is named after the first."""
    return ForeignKeyRecord(fields.split(maxsplit=1)[0], tuple(fields.split()), parent, (), on_delete)


def _prefix(collection: str):
    return prefix(collection, model="graph" if collection == EDGES else "document")


def address(entity: str) -> tuple[str, str, str]:
    """Return the URN prefix, the uuid and the name of an `_id`."""
    collection, key = entity.split("/")
    return _prefix(collection).text, *key_of(key)


class Shop:
    """Writes and reads through one node; `cluster` are all nodes."""

    def __init__(self, node: InProcess, *cluster: InProcess) -> None:
        self.node = node
        self._nodes = cluster or (node,)
        self.graphs = GraphChanges(node.catalog, node.gateway.references)

    async def collection(self, name: str):
        await self.node.catalog.confirm_all()
        return await self.node.catalog.ensure(_prefix(name), 5)

    async def define(self, name: str, *keys: ForeignKeyRecord, build: bool = True, **schema: Any) -> None:
        """Set a schema, as the handler does."""
        for key in keys:
            await self.collection(key.references)
        record = SchemaRecord(**{"schema": {}, **schema}, foreign_keys=keys)
        planned, extras = plan_schema(self.node.catalog, collection := await self.collection(name), record)
        await self.node.catalog.set_schema(collection, planned, extras)
        collection = await self.collection(name)
        if build:
            await self.build_indexes()
        if planned.is_fenced:
            await self.node.gateway.references.activate([collection], collection.schema.revision)

    async def graph(self, begins: tuple[str, ...], ends: tuple[str, ...]) -> None:
        record = GraphRecord((EdgeDefinition(EDGES, begins, ends),), (), 5, integrity=True)
        await self.graphs.create("app", "social", record, NO_EXTRAS)
        await self.build_indexes()
        await self.graphs.activate("app", "social")

    async def build_indexes(self) -> None:
        for node in self._nodes:
            await node.catalog.wait_for_revision(self.node.catalog.revision)
            builder = IndexBuilder(node.replicas, node.catalog, StepSizes(lambda: 0.0))
            while [step async for step in builder.steps()]:
                pass

    async def validate(self) -> None:
        for node in self._nodes:
            await node.catalog.wait_for_revision(self.node.catalog.revision)
            while await node.gateway.references.run_once():
                pass

    async def status(self, name: str):
        collection = await self.collection(name)
        return await self.node.gateway.references.status([collection], collection.schema.revision)

    async def write(self, op: WriteOp, entity: str, document: Any = None, key: str | None = None):
        text, uuid, name = address(entity)
        body = b"" if document is None else orjson.dumps(document)
        return await self.node.entities.write(BACKGROUND, op, text, uuid, body, None, key, name)

    async def put(self, entity: str, **document: Any):
        return await self.write(WriteOp.PUT, entity, document)

    async def patch(self, entity: str, **document: Any):
        return await self.write(WriteOp.PATCH, entity, document)

    async def delete(self, entity: str):
        return await self.write(WriteOp.DELETE, entity)

    async def batch(self, documents: dict[str, Any], key: str | None = None) -> dict[str, ErrorCode]:
        """Put documents independently, or delete them if they are None; return the failures."""
        items = [
            WriteItem(text + uuid, b"" if document is None else orjson.dumps(document), name=name)
            for entity, document in documents.items()
            for text, uuid, name in [address(entity)]
        ]
        op = WriteOp.PUT if items[0].document else WriteOp.DELETE
        results, _, _ = await self.node.batches.write(BACKGROUND, op, items, key)
        return {entity: one.error.code for entity, one in zip(documents, results, strict=True) if one.error}

    async def transact(self, documents: dict[str, Any]) -> None:
        """Put documents, and delete those that are None, in one transaction."""
        items = [
            TransactionItem(WriteOp.DELETE, text + uuid)
            if document is None
            else TransactionItem(WriteOp.PUT, text + uuid, orjson.dumps(document), None, name)
            for entity, document in documents.items()
            for text, uuid, name in [address(entity)]
        ]
        await self.node.gateway.transactions.execute(BACKGROUND, items, None)

    async def rows(self, name: str) -> dict[str, Any]:
        """Return the documents of a collection by key."""
        page = await self.node.scanner.page(self.node.handle(await self.collection(name)), None, 100_000)
        assert page.next_after is None
        return {
            values.name_of(stored) or uuid_from_bytes(uuid): orjson.loads(values.document_of(stored))
            for uuid, stored in page.entities
        }


@asynccontextmanager
async def shop_on_one_node() -> AsyncIterator[Shop]:
    async with InProcess(page_bytes_max=1 << 24) as node:
        yield Shop(node)


async def violation(call) -> tuple[Any, Any, Any]:
    """Return the constraint, the child and the parent of the violation that a call must end with."""
    fields = (await refused(call, ErrorCode.FOREIGN_KEY_VIOLATION)).fields
    return fields["constraint"], fields["child"], fields.get("parent")
