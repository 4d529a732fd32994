"""Lets the nodes catch up with a step of a conversion, and finish the requests that began before it.

This only spares requests a retryable error, so a node that does not respond is skipped. The peer method is
`conversion.drain` (MessagePack).
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Set
from contextlib import suppress
from typing import Final

import msgspec

from themis_server.gateway.facade import Gateway
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.peer import Handler
from themis_server.peer.identity import Identity
from themis_server.polling import poll

DRAIN: Final = "conversion.drain"
_CATCH_UP_S: Final = 2.0
_POLL_S: Final = 0.1
"""Also the time for short requests, which are not tracked."""


class _Request(msgspec.Struct, array_like=True, frozen=True):
    namespace: str
    revision: int
    epoch: int
    queries_s: float


class Drain:
    """Both ends of the peer method. `queries_in` returns the ids of a namespace's running queries on this node."""

    def __init__(self, gateway: Gateway, calls: NodeCalls, queries_in: Callable[[str], Set[str]]) -> None:
        self._routing = gateway.routing
        self._catalog = gateway.catalog_sync.catalog
        self._calls = calls
        self._queries_in = queries_in

    def handlers(self) -> dict[str, Handler]:
        """Return the peer methods."""

        async def drain(_: Identity, payload: bytes) -> bytes:
            await self._wait_here(msgspec.msgpack.decode(payload, type=_Request))
            return b""

        return {DRAIN: drain}

    async def wait(self, namespace: str, queries_s: float = 0.0) -> None:
        """Wait until the nodes have this one's catalog and topology, and up to `queries_s` for earlier queries."""
        topology = self._routing.topology.current
        request = _Request(namespace, self._catalog.revision, topology.epoch, queries_s)
        others = [node for node in topology.nodes if node.node_id != self._routing.me]
        payload, timeout_s = msgspec.msgpack.encode(request), _CATCH_UP_S + queries_s + 2 * _POLL_S
        await asyncio.gather(
            self._wait_here(request), self._calls.read_each(others, DRAIN, payload, bytes, timeout_s=timeout_s)
        )

    async def _wait_here(self, request: _Request) -> None:
        with suppress(TimeoutError):
            async with asyncio.timeout(_CATCH_UP_S):
                await self._catalog.wait_for_revision(request.revision)
                await self._routing.topology.newer(request.epoch - 1)
            await asyncio.sleep(_POLL_S)
            earlier = self._queries_in(request.namespace)
            async with asyncio.timeout(request.queries_s):
                await poll(lambda: not earlier & self._queries_in(request.namespace), _POLL_S)
