"""The comparison before a write-back, while the other nodes keep running."""

from __future__ import annotations

from collections.abc import Sequence
from types import SimpleNamespace
from typing import Any

import pytest

from server.tests.unit.metadata.world import node
from themis_server.admin.node_status import MetadataSeen, NodeStatus
from themis_server.config import Config
from themis_server.metadata.recovery.writeback import CachedMetadata
from themis_server.metadata.stores.high_water_mark import StoreMarks
from themis_server.metadata.stores.protocol import Listing, Value
from themis_server.metadata.topology import model as topologies
from themis_server.node.recovery import writeback

_TOPOLOGY = topologies.initial(node(1), 2, 1, cluster="c1", embedded=False)


class Etcd:
    """A store that changes on every read."""

    def __init__(self) -> None:
        self.revision = 50

    async def marks(self) -> StoreMarks:
        return StoreMarks(self.revision, self.revision, {})

    def changes(self) -> int:
        self.revision += 1
        return self.revision

    async def get(self, _key: str) -> Value:
        return Value(topologies.encode(_TOPOLOGY), self.changes())

    async def list(self, _root: str) -> Listing:
        return Listing({}, self.changes())

    async def close(self) -> None:
        """Nothing is open."""

    async def read_each(self, others: Sequence[Any], *_: object) -> dict[str, NodeStatus]:
        """The other nodes, who have seen the latest change."""
        revision = self.changes()
        return {"n002": NodeStatus("n002", _TOPOLOGY.epoch, 1.0, 1, (), MetadataSeen(revision, revision, ""))}


async def test_a_concurrent_change_is_not_mistaken_for_a_rollback(monkeypatch: pytest.MonkeyPatch) -> None:
    etcd = Etcd()
    monkeypatch.setattr(writeback, "configured_etcd", lambda _: SimpleNamespace(unfenced_store=lambda: etcd))

    found = await writeback._compare(Config(), CachedMetadata(_TOPOLOGY, {}, 50, 50), etcd, frozenset())  # type: ignore[arg-type]

    assert found.responders
    assert not found.needed, "who wrote back now would undo the latest changes"
