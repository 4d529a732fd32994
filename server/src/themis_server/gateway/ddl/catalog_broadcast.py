"""Waits until the other nodes have seen a catalog change that their reads would not reveal to them."""

from __future__ import annotations

from typing import Final

from themis_server.gateway.facade import Gateway
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.peer import Handler
from themis_server.peer.identity import Identity

_AWAIT_REVISION: Final = "catalog.await_revision"


class CatalogBroadcast:
    """Both ends of the peer method `catalog.await_revision`."""

    def __init__(self, gateway: Gateway, calls: NodeCalls) -> None:
        self._routing = gateway.routing
        self._catalog = gateway.catalog_sync.catalog
        self._calls = calls

    def handlers(self) -> dict[str, Handler]:
        """Return the peer methods."""

        async def await_revision(_: Identity, payload: bytes) -> bytes:
            await self._catalog.wait_for_revision(int.from_bytes(payload))
            return b""

        return {_AWAIT_REVISION: await_revision}

    async def await_nodes(self) -> bool:
        """Wait until every node that responds has this node's catalog; return whether all have."""
        others = [node for node in self._routing.topology.current.nodes if node.node_id != self._routing.me]
        responses = await self._calls.read_each(others, _AWAIT_REVISION, self._catalog.changed_at.to_bytes(8), bytes)
        return None not in responses.values()
