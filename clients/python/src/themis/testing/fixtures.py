"""pytest fixtures. Enable them in your conftest.py:

    pytest_plugins = ["themis.testing.fixtures"]

`themis_db` is a client on an empty database; `themis_node` is the node, with its `url`.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from uuid import uuid4

import pytest

from themis import NamespaceNotFound, ThemisClient
from themis.testing.node import LocalNode

__all__ = ["themis_db", "themis_node"]


@pytest.fixture(scope="session")
def themis_node() -> Iterator[LocalNode]:
    """A node shared by the whole test session."""
    with LocalNode() as node:
        yield node


@pytest.fixture
def themis_db(themis_node: LocalNode) -> Iterator[ThemisClient]:
    """A client in a namespace of its own, which is dropped after the test."""
    namespace = f"test-{uuid4().hex[:12]}"
    with ThemisClient(themis_node.url, namespace=namespace) as db:
        yield db
    with ThemisClient(themis_node.url) as db, suppress(NamespaceNotFound):
        db.drop_namespace(namespace, force=True)
