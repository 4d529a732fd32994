"""Lets a node that restarted with a new address announce it to the cluster.

Its peers still dial the old address, so it hears from no metadata leader and cannot update its topology entry. Until it
does, it sends its address to every member it can reach, and they dial it there. Its certificate and the instance id of
its data directory have already authenticated it.

If all nodes moved, no address in the topology works; the announcement therefore also goes to the seeds
(`cluster.seeds` or `cluster.join`), if any are configured. A member that has moved too responds with its own address.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Iterable, Mapping
from contextlib import suppress
from typing import Final

from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.topology.model import CurrentTopology, Node
from themis_server.peer import Handler, Identity

METHOD: Final = "cluster.moved"
"""The payload is the new HOST:PORT of the caller's peer port, and the response `NODE_ID HOST:PORT` of the callee."""
_EVERY_S: Final = 1.0


class AddressAnnouncer:
    """Sends and receives address announcements. Event loop only.

    Args:
        me: Returns this node's desired topology entry.
        view: This node's view of the topology.
        seeds: HOST:PORT of peer ports that may belong to members.
        call: Calls a peer method; raises a `ThemisServerError`.
        redial: Dials a member at a new address; raises `ValueError` if the address is invalid.

    `handlers` are the peer methods; only members may call them.
    """

    def __init__(
        self,
        me: Callable[[], Node],
        view: CurrentTopology,
        seeds: Iterable[str],
        call: Callable[[Node, str, bytes], Awaitable[bytes]],
        redial: Callable[[str, str], None],
    ) -> None:
        self._me = me
        self._view = view
        self._seeds = tuple(seeds)
        self._call = call
        self._redial = redial
        self.handlers: Mapping[str, Handler] = {METHOD: self._handle_announcement}

    async def run(self) -> None:
        """Announce periodically, when needed, until canceled."""
        while True:
            await self.announce()
            await asyncio.sleep(_EVERY_S)

    async def announce(self) -> None:
        """Announce this node's address if the topology has another one.

        Hearing from a metadata leader is no reason to stop: the leader may have moved too, and get no responses.
        """
        me, topology = self._me(), self._view.current
        entry = topology.node(me.node_id)
        if entry is None or entry.peer == me.peer:
            return
        members = [node for node in topology.nodes if node.node_id != me.node_id]
        # A seed's identity is unknown, so accept any member at that address.
        seeds = [replace(me, node_id="", raft_id=0, peer=seed) for seed in self._seeds if seed != me.peer]
        await asyncio.gather(*(self._announce_to(node, me.peer) for node in (*members, *seeds)))

    async def _announce_to(self, node: Node, address: str) -> None:
        with suppress(ThemisServerError, ValueError):  # the next announcement asks again
            response = await self._call(node, METHOD, address.encode())
            node_id, _, peer = response.decode().partition(" ")
            self._redial(node_id, peer)

    async def _handle_announcement(self, caller: Identity, payload: bytes) -> bytes:
        try:
            self._redial(caller.node_id, payload.decode())
        except ValueError as error:  # includes invalid UTF-8
            raise ThemisServerError(
                ErrorCode.BAD_REQUEST, f"invalid peer address from {caller.node_id}: {error}"
            ) from error
        me = self._me()
        return f"{me.node_id} {me.peer}".encode()
