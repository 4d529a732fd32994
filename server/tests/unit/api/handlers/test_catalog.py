"""Catalog requests on a node that has not yet seen a change."""

from __future__ import annotations

import json
from typing import Any

import msgspec
import pytest
from aiohttp import StreamReader
from aiohttp.base_protocol import BaseProtocol
from msgspec.structs import replace

from server.tests.unit.api.calls.test_call import call
from server.tests.unit.gateway.test_catalog_sync import hold_back
from server.tests.unit.inprocess import InProcess, urn
from server.tests.unit.inprocess_cluster import InProcessCluster
from themis_server._generated.urn import split_urn
from themis_server.api.handlers.catalog import CatalogHandlers
from themis_server.api.messages.response import Response
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.ddl.catalog_broadcast import CatalogBroadcast
from themis_server.gateway.ddl.collection_changes import CollectionChanges
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.statemachine.commands.command import WriteOp

pytestmark = pytest.mark.medium


async def _no_search_indexes(*_: object) -> dict[int, Any]:
    return {}


async def run_operation(
    node: InProcess, operation: str, *parameters: str, body: dict[str, Any] | None = None, key: str | None = None
) -> Response:
    """Run an operation on a node."""
    content = None
    if body is not None:
        content = StreamReader(BaseProtocol(loop=None), 1 << 16)  # type: ignore[arg-type]  # it is never paused
        content.feed_data(json.dumps(body).encode())
        content.feed_eof()
    headers = {"Content-Type": "application/json", **({} if key is None else {"Idempotency-Key": key})}
    broadcast = CatalogBroadcast(node.gateway, NodeCalls(None, node.clock))
    node.gateway.pending_fences.notify_nodes = broadcast.await_nodes
    collections = CollectionChanges(node.gateway, node.changes, broadcast, _no_search_indexes)
    served = CatalogHandlers(
        node.gateway, node.changes, collections, node.clock, auto_create_collections=True, strict_json=False
    )
    return await served.handlers()[operation](call(operation, *parameters, headers=headers, content=content))


USERS = {"name": "users", "model": "document"}


async def test_a_repeated_creation_is_answered_as_the_first_whatever_became_of_the_collection() -> None:
    async with InProcess() as node:
        first = await run_operation(node, "createCollection", "app", body=USERS, key="k")
        await run_operation(node, "dropCollection", "app", "users")
        again = await run_operation(node, "createCollection", "app", body=USERS, key="k")
        await run_operation(node, "createCollection", "app", body=USERS)
        once_more = await run_operation(node, "createCollection", "app", body=USERS, key="k")

    assert json.loads(first.body)["id"] == 1
    assert [again.body, once_more.body] == [first.body] * 2
    assert "Idempotency-Replayed: true" in again.head


async def test_a_strong_count_and_listing_are_of_the_collection_that_has_the_name_now() -> None:
    async with InProcessCluster() as cluster:
        asker, maker, _ = cluster.nodes.values()
        await asker.entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(1)), b"{}", None, None)
        hold_back(asker)
        await maker.changes.drop_collection("app", "users", NO_EXTRAS)
        await run_operation(maker, "createCollection", "app", body=USERS)
        for number in (2, 3):
            await maker.entities.write(BACKGROUND, WriteOp.PUT, *split_urn(urn(number)), b"{}", None, None)

        assert json.loads((await run_operation(asker, "countCollection", "app", "users")).body)["count"] == 2

        hold_back(asker)
        await maker.changes.drop_collection("app", "users", NO_EXTRAS)
        with pytest.raises(ThemisServerError) as raised:
            await run_operation(asker, "listEntities", "app", "users")
        assert raised.value.code == ErrorCode.COLLECTION_NOT_FOUND

        await run_operation(maker, "createCollection", "app", body=USERS)
        assert json.loads((await run_operation(asker, "listEntities", "app", "users")).body)["items"] == []


async def test_a_namespace_is_not_managed_until_an_upgrade_is_finalized() -> None:
    async with InProcess() as node:
        await run_operation(node, "createCollection", "app", body=USERS)
        node.topology.update(replace(node.topology.current, epoch=node.topology.current.epoch + 1, release="0.8"))
        with pytest.raises(ThemisServerError) as raised:
            await run_operation(node, "alterNamespace", "app", body={"options": {"managed": True}})
        await run_operation(node, "alterNamespace", "app", body={"options": {"auto_create_collections": False}})
        stored = msgspec.to_builtins(node.catalog.namespace("app").record.options)

    assert raised.value.code == ErrorCode.NOT_READY
    assert stored == {"auto_create_collections": False}
