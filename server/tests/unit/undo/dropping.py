"""Drops, their listing and their undos through the handlers of an in-process node."""

import asyncio
import json
from contextlib import asynccontextmanager

from aiohttp import StreamReader
from aiohttp.base_protocol import BaseProtocol

from server.tests.unit.api.calls.test_call import call
from server.tests.unit.inprocess import InProcess, colocate
from server.tests.unit.undo.undoing import Undoing
from themis_server.api.handlers.drops import DropHandlers
from themis_server.api.handlers.history_records import HistoryHandlers
from themis_server.api.handlers.history_undo import UndoHandlers
from themis_server.api.results.catalog import time_of
from themis_server.gateway.ddl.catalog_broadcast import CatalogBroadcast
from themis_server.gateway.ddl.collection_changes import CollectionChanges
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.security.rights import SYSTEM

FAMILY = {"teams/t": {}, "users/u": {"team": "t", "v": 1}, "orders/o": {"user": "u", "n": 1}}


async def _no_search_indexes(*_):
    return {}


class Dropping(Undoing):
    def __init__(self, node):
        super().__init__(node)
        gateway = node.gateway
        gateway.drops.remove_data = node.changes.finish_drops
        gateway.pending_fences.notify_nodes = lambda: asyncio.sleep(0, True)
        broadcast = CatalogBroadcast(gateway, NodeCalls(None, node.clock))
        self._handlers = {
            **DropHandlers(
                gateway, node.changes, CollectionChanges(gateway, node.changes, broadcast, _no_search_indexes)
            ).handlers(),
            **HistoryHandlers(gateway, strict_json=False).handlers(),
            **UndoHandlers(gateway, self.undos, strict_json=False).handlers(),
        }
        self.principal = SYSTEM

    async def api(self, operation, *path, query="", once=None, **body):
        content = StreamReader(BaseProtocol(loop=None), 1 << 16)
        content.feed_data(json.dumps(body).encode())
        content.feed_eof()
        headers = {"Content-Type": "application/json", **({"Idempotency-Key": once} if once else {})}
        asked = call(operation, *path, query=query, headers=headers, content=content if body else None)
        asked.principal = self.principal
        return json.loads((await self._handlers[operation](asked)).body)

    async def drop(self, name, query=""):
        return (await self.api("dropCollection", "app", name, query=query))["write_id"]

    async def truncate(self, name, query=""):
        write_id = (await self.api("truncateCollection", "app", name, query=query))["write_id"]
        await self.build_indexes()
        return write_id

    async def drop_namespace(self):
        return (await self.api("dropNamespace", "app", query="force=true"))["write_id"]

    async def listed(self, query=""):
        return (await self.api("listWrites", "app", query=query))["items"]

    async def take_back(self, operation, **body):
        """Return the result of an undo or a revert, which its preview must have foretold."""
        preview = await self.api(operation, "app", dry_run=True, **body)
        begun = await self.api(operation, "app", **body)
        result = await self.api("getUndo", "app", begun["job_id"], query="max_wait_ms=20000")
        same = ["conflicts", "conflict_count"] + ["restored", "dropped", "collections"] * (result["state"] == "done")
        assert [result.get(name) for name in same] == [preview.get(name) for name in same], (result, preview)
        await self.build_indexes()
        return result

    async def undrop(self, write_id, **options):
        result = await self.take_back("undoWrite", write_id=write_id, **options)
        assert result["state"] == "done", result
        return result

    async def revert(self, **body):
        result = await self.take_back("revertWrites", **body)
        assert result["state"] == "done", result
        return result

    async def stopped(self, operation="undoWrite", **body):
        """Return the conflicts of a job that must fail and change nothing."""
        names = self.names()
        result = await self.take_back(operation, **body)
        assert (result["state"], result["notes"][-1], self.names()) == ("failed", "nothing was written", names)
        assert "restored" not in result
        return {(one["collection"], one["key"], one["kind"]): one["detail"] for one in result["conflicts"]}

    async def moment(self):
        return time_of((await self.mark()).time_ms).isoformat()

    def names(self, namespace="app"):
        return {name: one.id for name, one in self.node.catalog.collections.get(namespace, {}).items()}

    def stored_ids(self):
        """Return the collection ids that have rows in the shards."""
        return {int.from_bytes(key[3:7]) for key, _ in self.node.state.scan(b"E", b"F")}


@asynccontextmanager
async def dropping(*, is_colocated=False):
    async with InProcess(page_bytes_max=1 << 24) as node:
        if is_colocated:
            await colocate(node, 2)
        db = Dropping(node)
        await db.relate()
        await db.limit_orders()
        await db.commit(FAMILY)
        yield db
