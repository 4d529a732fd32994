"""Keeps a node from trusting a restored etcd that lacks changes which only other nodes have seen.

A node that was down or cut off since the snapshot finds nothing wrong with the store. So after each start, and each
lost connection to etcd, it compares the store with the high-water mark of every other node. Until a majority has
vouched for the store it changes no definitions, since it might give out a collection id again or drop live data.
"""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from typing import TYPE_CHECKING

from themis_server.admin.node_status import STATUS, decode_status, encode_status_request
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.metadata.catalog import access
from themis_server.metadata.catalog.barrier import CHANGED
from themis_server.metadata.stores.high_water_mark import HighWaterMark
from themis_server.metadata.stores.protocol import Delete, Put
from themis_server.metadata.topology.fencing import OLDER
from themis_server.metadata.topology.model import CurrentTopology
from themis_server.observability.log import get_logger

if TYPE_CHECKING:
    from themis_server.metadata.etcd import EtcdStore

_log = get_logger(__name__)


class RollbackGuard:
    """Sets the store's `rejection`. Event loop only; methods raise `ThemisServerError`."""

    def __init__(self, me: str, store: EtcdStore, view: CurrentTopology, calls: NodeCalls) -> None:
        self._me = me
        self._store = store
        self._view = view
        self._calls = calls
        self._checking = asyncio.Lock()
        self._vouched: dict[str, int] = {}
        """By node, the store's `generation` in which it had all that the node had seen."""
        self._ahead: dict[str, HighWaterMark] = {}
        """The marks that the store lacks. They outlast their node, which is stopped for a write-back."""

    async def check(self) -> None:
        """Compare the store with the nodes that have not vouched for it yet."""
        async with self._checking:
            generation, vouching = self._store.generation, self._vouching()
            pending = [node for node in self._view.current.nodes if node.node_id not in vouching]
            statuses = await self._calls.read_each(pending, STATUS, encode_status_request(()), decode_status)
            fresh = {name: status.metadata_seen.mark for name, status in statuses.items() if status is not None}
            if not (seen := self._ahead | fresh):
                return
            stored = await self._store.marks()  # read second, so that it includes what the nodes saw of this store
            self._ahead = {name: mark for name, mark in seen.items() if stored.lacks(name, mark)}
            self._vouched |= dict.fromkeys(fresh.keys() - self._ahead.keys(), generation)
            rejection = ""
            if names := ", ".join(sorted(self._ahead)):
                rejection = f"{OLDER} on {names}: bring back a current etcd, or run `metadata write-back` there"
            if rejection and not self._store.rejection:
                _log.warning("metadata.rolled_back", why=rejection)
            self._store.rejection = rejection

    async def admit(self, ops: Sequence[Put | Delete]) -> None:
        """Raise unless a catalog transaction may be sent. An operator can log in without a majority."""
        if self._has_majority() or all([op.key.startswith((access.ROOT, CHANGED)) for op in ops]):
            return
        await self.check()
        self._store.require_accepted()
        if not self._has_majority():
            silent = ", ".join(sorted(self._voters() - self._vouching()))
            raise ThemisServerError(
                ErrorCode.METADATA_UNAVAILABLE,
                f"a majority of the nodes must confirm that etcd is current before the catalog changes; start {silent}",
                retry_after_s=1,
            )

    def _vouching(self) -> set[str]:
        return {self._me, *[name for name, at in self._vouched.items() if at == self._store.generation]}

    def _voters(self) -> set[str]:
        return {name for shard in self._view.current.shards for name in shard.voters}

    def _has_majority(self) -> bool:
        voters = self._voters()
        return 2 * len(voters & self._vouching()) > len(voters)
