"""A node of release 0.6 would take every newer generator for `uuid`."""

import pytest
from msgspec.structs import replace

from server.tests.unit.inprocess import InProcess, refused
from themis_server.api.handlers.schemas import SchemaHandlers
from themis_server.errors import ErrorCode


@pytest.mark.parametrize("kind", [b"sequence:ids", b"today"])
async def test_newer_generators_wait_for_the_end_of_an_upgrade(kind):
    async with InProcess() as node:
        handlers = SchemaHandlers(node.gateway, node.changes, node.clock, strict_json=False)
        body = b'{"schema": {}, "generated": {"a": "%b"}}'
        await handlers.parse("app", body % kind)
        node.topology.update(replace(node.topology.current, release="0.6", epoch=node.topology.current.epoch + 1))

        error = await refused(handlers.parse("app", body % kind), ErrorCode.NOT_READY)

        assert "when all nodes have release 0.7" in error.detail
        assert (await handlers.parse("app", body % b"now")).generated == {"a": "now"}
