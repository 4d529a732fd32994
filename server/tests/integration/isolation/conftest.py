"""A whole node on the event loop of a test module."""

import pytest_asyncio
from msgspec.structs import replace

from themis_server.config import Config
from themis_server.node.lifecycle import Node


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def inline_endpoint(tmp_path_factory):
    """The address of a node that sends no query to a worker because the machine is slow."""
    defaults = Config()
    node = Node(
        replace(
            defaults,
            node=replace(defaults.node, data_dir=str(tmp_path_factory.mktemp("node"))),
            http=replace(defaults.http, port=0),
            shards=replace(defaults.shards, count=8),
            query=replace(defaults.query, inline_max_s=60),
        )
    )
    await node.start()
    yield node.endpoint
    await node.stop()
