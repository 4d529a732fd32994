"""pytest fixtures. Enable them in your conftest.py:

    pytest_plugins = ["themis.testing.fixtures"]

`themis_db` is a client on an empty database; `themis_node` is the node, with its `url`. If THEMIS_TEST_ENDPOINT is set,
they use the node at that URL instead of starting one.
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import suppress
from typing import NamedTuple
from uuid import uuid4

import pytest

from themis import NamespaceNotFound, ThemisClient
from themis.testing.node import LocalNode

__all__ = ["themis_db", "themis_node"]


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
