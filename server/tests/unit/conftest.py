"""Fixtures shared by the unit tests."""

from __future__ import annotations

from collections.abc import AsyncIterator

import pytest

from server.tests.unit.inprocess_cluster import InProcessCluster


@pytest.fixture
async def cluster() -> AsyncIterator[InProcessCluster]:
    """Three nodes that take any request."""
    async with InProcessCluster() as started:
        yield started
