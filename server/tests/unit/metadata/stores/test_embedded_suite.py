"""The store contract suite against the embedded store, on the leader's node and on a follower's."""

from __future__ import annotations

import pytest

from server.tests.unit.metadata.group import LaggingGroup, lapse
from server.tests.unit.metadata.store_suite import LEASE_S, StoreSuite


class EmbeddedHarness:
    """Two nodes of a cluster with embedded metadata."""

    def __init__(self, *, follower_first: bool) -> None:
        self.group = LaggingGroup()
        stores = [self.group.leader.store, self.group.followers[0].store]
        self.other, self.store = stores if follower_first else reversed(stores)

    async def lapse(self) -> None:
        """Let a lease end."""
        await lapse(self.group.leader.store, self.group.clock, LEASE_S)

    async def forget(self) -> None:
        """Compact all changes, as if both nodes had installed a snapshot."""
        await self.group.followers[0].barrier()
        for member in (self.group.leader, *self.group.followers):
            member.store.on_snapshot_installed()


class TestEmbeddedStore(StoreSuite):
    """See `StoreSuite`."""

    @pytest.fixture(params=["leader", "follower"])
    def harness(self, request: pytest.FixtureRequest) -> EmbeddedHarness:
        return EmbeddedHarness(follower_first=request.param == "follower")
