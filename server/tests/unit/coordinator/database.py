"""Runs AQL against an in-process node. The engine runs in a thread, in place of a worker process."""

from __future__ import annotations

import asyncio
from itertools import count
from pathlib import Path
from types import SimpleNamespace
from typing import Any, cast

import msgspec

from server.tests.memory_engine import MemoryEngine
from server.tests.unit.gateway.references import Shop
from server.tests.unit.gateway.transactions.test_unique import builder_of
from server.tests.unit.inprocess import InProcess
from server.tests.unit.query.helpers import QueryOutput, run_query
from themis_server.cache.entities import EntityCache
from themis_server.coordinator.request import QueryRequest
from themis_server.coordinator.workers.data_service import DataServices, QueryDataService
from themis_server.coordinator.workers.spill_quota import SpillQuota
from themis_server.coordinator.writes.locks import LockManager
from themis_server.derived.registry import DerivedFileRegistry
from themis_server.derived.search_indexes import SearchIndexes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.series.executor import SeriesExecutor
from themis_server.gateway.series.reader import PointReader
from themis_server.gateway.shards.local_state import LocalState
from themis_server.indexes.derived_files import PLAINTEXT_FILES
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import IndexRecord, Uniqueness
from themis_server.metadata.ddl import indexes
from themis_server.observability.instruments import Instruments
from themis_server.storage.damage import DamageAlarm
from themis_server.storage.watch import WriteWatch
from themis_server.worker.protocol.channel import RequestError
from themis_server.worker.protocol.messages import (
    ErrorReply,
    Request,
)
from themis_server.worker.protocol.write_messages import CommitRequest
from themis_server.worker.store import NodeStore


class ServedState(MemoryEngine):
    """A database that has just been written to."""

    unflushed_bytes = 0
    damage = DamageAlarm()

    def sequence_number(self) -> int:
        return 17

    def table_bytes(self) -> int:
        return 4096

    def flush(self) -> None:
        raise AssertionError("there is little to flush")

    def watch(self, watch: WriteWatch) -> None:
        raise AssertionError("no columns are kept")

    unwatch = watch


def _check(document: bytes) -> None:
    if document == b"[]":
        raise ThemisServerError(ErrorCode.DOCUMENT_NOT_OBJECT, "no")


def data_services(node: InProcess, gateway: Gateway) -> DataServices:
    state = ServedState()
    nothing = DerivedFileRegistry(state, PLAINTEXT_FILES, Path("never made"), 0)
    here = LocalState("node-1", state)
    return DataServices(
        gateway,
        _check,
        here,
        EntityCache(node.state, 0),
        nothing,
        cast(SearchIndexes, SimpleNamespace(marks=dict)),
        SeriesExecutor(PointReader(gateway, node.shards)),
        1.0,
        LockManager(gateway.records.swap),
        SpillQuota(0, Path(), 0, Instruments("0.4.0")),
    )


def data_service(node: InProcess, gateway: Gateway, runtime_per_write_s: float = 0.0) -> QueryDataService:
    asked = QueryRequest(
        text="", params=b"{}", namespace="app", rows_max=1, runtime_s=1, memory_bytes_max=1 << 26, idle_ttl_s=1
    )
    asked = msgspec.structs.replace(asked, runtime_per_write_s=runtime_per_write_s)
    return QueryDataService(data_services(node, gateway), asked, gateway.read_session(asked.consistency), None)


class ServedChannel:
    """Has the event loop serve each request at once."""

    def __init__(self, serve) -> None:
        self._serve, self._loop, self._replies = serve, asyncio.get_running_loop(), {}
        self.next_number = count(1).__next__

    def request(self, request: Request) -> int:
        self._replies[request.number] = asyncio.run_coroutine_threadsafe(self._serve(request), self._loop).result()
        return request.number

    def wait_reply(self, number: int) -> Any:
        reply = self._replies.pop(number)
        if isinstance(reply, ErrorReply):
            raise RequestError(reply)
        return reply.value

    def call(self, request: Request) -> Any:
        return self.wait_reply(self.request(request))

    def discard_reply(self, number: int) -> None:
        self._replies.pop(number, None)


class Database(Shop):
    """A namespace with constraints and queries."""

    async def unique(self, name: str, *fields: str) -> None:
        record = IndexRecord(0, fields[0], "persistent", fields, True, 0, uniqueness=Uniqueness.RELEASING)
        await indexes.create(self.node.catalog, await self.collection(name), record, lambda _: NO_EXTRAS)
        builder = builder_of(self.node)
        while await builder.run_once():
            pass
        await self.build_indexes()

    async def query(self, text: str, params=None, *, writes_max=10_000, on_request=None, **options) -> QueryOutput:
        """Run a query whose small transactions hold `writes_max` documents. `on_request` precedes each request.

        With a lower limit than the product's, it has `in_batches` unless that is set.
        """
        options.setdefault("in_batches", writes_max < 10_000)
        data = data_service(self.node, self.node.gateway)

        async def serve(request: Request):
            if on_request is not None:
                await on_request(request)
            return await data.serve(request)

        limits = msgspec.structs.replace(data.transaction.limits(1 << 20), writes_max=writes_max)
        store = NodeStore(
            ServedChannel(serve), "app", data.shards, lambda: None, runtime_s=30, transaction_limits=limits
        )
        try:
            return await asyncio.to_thread(run_query, text, store, params, **options)
        except RequestError:
            if not data.is_fractured:
                raise
        finally:
            data.close()
        return await self.query(text, params, writes_max=writes_max, on_request=on_request, **options)  # as a node does

    async def contents(self) -> dict[str, Any]:
        """Return the documents of all collections."""
        return {name: await self.rows(name) for name in sorted(self.node.catalog.collections["app"])}


def is_commit(request: Request) -> bool:
    return isinstance(request, CommitRequest) and not request.commit.is_dry_run
