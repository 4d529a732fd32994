"""Fixtures shared by the unit tests."""

from __future__ import annotations

from collections.abc import AsyncIterator, Iterator

import pytest

from server.tests.unit.inprocess_cluster import InProcessCluster
from themis_server.coordinator.inline import scheduler as inline_scheduler


@pytest.fixture(autouse=True)
def _unbounded_inline_batches() -> Iterator[None]:
    """Stops the scheduler's clock. Otherwise the host's speed decides how concurrent queries interleave."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(inline_scheduler, "monotonic", lambda: 0.0)
        yield


@pytest.fixture
async def cluster() -> AsyncIterator[InProcessCluster]:
    """Three nodes that take any request."""
    async with InProcessCluster() as started:
        yield started
