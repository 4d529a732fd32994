"""Removes what this node holds of erased documents outside its shards: stored rows and derived files.

The erasing node calls all others before it answers. A node that misses the call finds the erasure's mark in its shards.

Peer RPC:

    history.erased     a collection id of 4 bytes, and the id of the erasure
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from contextlib import suppress
from typing import Final

from cachetools import LRUCache

from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.gateway.routing.replica_selection import Routing
from themis_server.peer import Handler
from themis_server.peer.identity import Identity
from themis_server.statemachine.history import erasure
from themis_server.storage.errors import EngineError

METHOD: Final = "history.erased"
_EVERY_S: Final = 1.0
_KNOWN_MAX: Final = 100_000


class ErasureFollower:
    """Event loop only."""

    def __init__(
        self, routing: Routing, calls: NodeCalls, discard_rows: Callable[[int], None], check_files: Callable[[], None]
    ) -> None:
        """`discard_rows` takes a collection id. `check_files` compares the derived files with the shards' marks."""
        self._routing = routing
        self._calls = calls
        self._discard_rows = discard_rows
        self._check_files = check_files
        self._last: dict[int, bytes | None] = {}
        """By shard."""
        self._known = LRUCache[bytes, None](_KNOWN_MAX)
        """An erasure must not discard the rows of queries that began after it."""

    def handlers(self) -> dict[str, Handler]:
        """Return the peer RPC handlers."""

        async def erased(_: Identity, payload: bytes) -> bytes:
            self._note(int.from_bytes(payload[:4]), payload[4:])
            return b""

        return {METHOD: erased}

    async def notify_nodes(self, collection: int, erasure_id: bytes) -> None:
        """Tell every node that responds."""
        self._note(collection, erasure_id)
        others = [node for node in self._routing.topology.current.nodes if node.node_id != self._routing.me]
        await self._calls.read_each(others, METHOD, collection.to_bytes(4) + erasure_id, bytes)

    async def run(self) -> None:
        """Follow the marks until canceled."""
        while True:
            with suppress(EngineError):  # the engine has reported it, and is being reopened or repaired
                self.run_once()
            await asyncio.sleep(_EVERY_S)

    def run_once(self) -> None:
        """Act on the erasures that the local shards have applied since the last time."""
        for replica in self._routing.replicas.by_shard.values():
            if (last := erasure.last_mark(replica.engine, replica.group)) != self._last.get(replica.group):
                for collection, erasure_id in erasure.marks_by_collection(replica.engine, replica.group).items():
                    self._note(collection, erasure_id)
                self._last[replica.group] = last
                self._check_files()

    def _note(self, collection: int, erasure_id: bytes) -> None:
        if erasure_id not in self._known:
            self._discard_rows(collection)
        self._known[erasure_id] = None
