"""When the queries of a node begin to rely on a primary key."""

import asyncio
from types import SimpleNamespace

from server.tests.unit.coordinator.database import Database
from server.tests.unit.inprocess import InProcess
from themis_server.gateway.reads.read_session import query_collection
from themis_server.gateway.shards.schemas import SchemaMonitor


class ValidatedShard:
    def __init__(self, collection):
        revision = collection.schema.revision
        scan = SimpleNamespace(revision=revision, violations=0, first=[])
        self.result = SimpleNamespace(schemas=[(revision, scan)], references=[])

    async def count(self, *_, **__):
        await asyncio.sleep(0)

    def responses(self, _):
        return [(1, self.result)]


async def table(node):
    db = Database(node)
    await db.define("rows", primary_key=("id",))
    collection = await db.collection("rows")
    assert query_collection(collection).row_key == ()
    return collection, SchemaMonitor(ValidatedShard(collection))


async def test_a_schema_that_was_reported_as_valid_is_relied_on():
    async with InProcess() as node:
        collection, monitor = await table(node)
        await monitor.status(collection)
        assert query_collection(collection).row_key == ("id",)


async def test_a_query_waits_for_the_first_check_that_another_has_begun():
    async with InProcess() as node:
        collection, monitor = await table(node)

        async def row_key():
            await monitor.check_conformance(collection, 0)
            return query_collection(collection).row_key

        assert await asyncio.gather(row_key(), row_key()) == [("id",)] * 2
