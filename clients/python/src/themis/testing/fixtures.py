"""pytest fixtures. Enable them in your conftest.py:

    pytest_plugins = ["themis.testing.fixtures"]

`themis_database` is a `Database` on an empty namespace. `themis_async_database` is the same namespace for asyncio, and
`themis_db` a `ThemisClient` on another. `themis_node` is the node, with its `url`. If THEMIS_TEST_ENDPOINT is set, they
use the node at that URL instead of starting one.
"""

from __future__ import annotations

import os
from collections.abc import AsyncIterator, Iterator
from contextlib import suppress
from importlib import import_module
from importlib.util import find_spec
from typing import NamedTuple
from uuid import uuid4

import pytest

from themis import AsyncDatabase, Database, NamespaceNotFound, ThemisClient, connect, connect_async
from themis.testing.node import LocalNode

__all__ = ["themis_async_database", "themis_database", "themis_db", "themis_node"]


class _RunningNode(NamedTuple):
    url: str


@pytest.fixture(scope="session")
def themis_node() -> Iterator[LocalNode | _RunningNode]:
    """A node shared by the whole test session."""
    if url := os.environ.get("THEMIS_TEST_ENDPOINT"):  # not THEMIS_ENDPOINT, which may name production
        yield _RunningNode(url)
        return
    with LocalNode() as node:
        yield node


@pytest.fixture
def themis_db(themis_node: LocalNode | _RunningNode) -> Iterator[ThemisClient]:
    """A client in a namespace of its own, which is dropped after the test."""
    namespace = f"test-{uuid4().hex[:12]}"
    with ThemisClient(themis_node.url, namespace=namespace) as db:
        if isinstance(themis_node, _RunningNode):  # it may not create namespaces on the first write
            db.create_namespace(namespace)
        yield db
    with ThemisClient(themis_node.url) as db, suppress(NamespaceNotFound):
        db.drop_namespace(namespace, force=True)


@pytest.fixture
def themis_database(themis_node: LocalNode | _RunningNode) -> Iterator[Database]:
    """A database on a namespace of its own, which is dropped after the test."""
    namespace = f"test-{uuid4().hex[:12]}"
    with connect(themis_node.url, namespace=namespace) as db:
        db.admin.create_namespace(namespace)
        yield db
    with connect(themis_node.url) as db, suppress(NamespaceNotFound):  # the test may have closed its own
        db.admin.drop_namespace(namespace, force=True)


# In its strict mode pytest-asyncio runs only its own fixtures, while AnyIO's plugin runs plain ones.
_async_fixture = pytest.fixture
if find_spec("pytest_asyncio"):
    _async_fixture = import_module("pytest_asyncio").fixture


@_async_fixture
async def themis_async_database(
    themis_node: LocalNode | _RunningNode, themis_database: Database
) -> AsyncIterator[AsyncDatabase]:
    """The namespace of `themis_database`, for a test of pytest-asyncio or AnyIO."""
    async with connect_async(themis_node.url, namespace=themis_database.namespace) as db:
        yield db
