"""Keeps a primary site that was down from serving until it knows that its standby has not been promoted meanwhile.

A promoted site rejects the old nodes at the handshake, but silence proves nothing. So a node of the primary datacenter
serves only once enough standby nodes have confirmed that they still are that, or a confirmed node of its own site has.
The confirmation lasts while the metadata has its quorum, so losing the standby does not stop a running primary.
"""

from __future__ import annotations

import asyncio
import math
from collections.abc import Awaitable, Callable
from typing import Final

from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.metadata.topology import sites
from themis_server.metadata.topology.model import CurrentTopology, Node
from themis_server.observability.log import get_logger
from themis_server.peer import Identity

METHOD: Final = "standby.confirm"
"""The response is `_CONFIRMED`, or empty."""
_CONFIRMED: Final = b"1"
_VALID_S: Final = 10.0
"""How long a confirmation outlasts the quorum: longer than an election, and shorter than an operator's decision."""
_CHECK_S: Final = 1.0
_ASK_AGAIN_S: Final = 0.2
_log = get_logger(__name__).limited(burst=1, interval_s=10.0)


class PrimaryGuard:
    """Has no effect without a standby, or outside the primary datacenter. Event loop only.

    Args:
        node_id: This node.
        view: Its topology.
        calls: Calls other nodes.
        clock: The monotonic clock.
        linearize: Returns once the metadata's quorum has answered; raises a `ThemisServerError`.
    """

    def __init__(
        self,
        node_id: str,
        view: CurrentTopology,
        calls: NodeCalls,
        clock: Clock,
        linearize: Callable[[], Awaitable[None]],
    ) -> None:
        self._node_id = node_id
        self._view = view
        self._calls = calls
        self._now_s = clock.monotonic_s
        self._linearize = linearize
        self._serves_until_s = -math.inf if self._standby_sites() else math.inf
        self._is_confirmed = False
        self._has_quorum = False
        self.is_promoting = False
        """Set once this standby node takes part in a promotion."""
        self.on_checked: Callable[[], None] = lambda: None

    def refusal(self) -> ThemisServerError | None:
        """Return why this node must not serve now. SDKs answer this code by leaving it and reloading the topology."""
        if self._serves_until_s == math.inf or self._now_s() < self._serves_until_s:
            return None
        names = ", ".join(node.node_id for site in self._standby_sites() for node in site)
        return ThemisServerError(
            ErrorCode.SHUTTING_DOWN,
            f"this site was down, and its standby ({names}) has not confirmed that it was not promoted meanwhile. "
            "Start it; or, only if it is lost and was not promoted, run `themis-admin remove-node --force` for it",
            retry_after_s=1,
        )

    async def handle(self, _: Identity, __: bytes) -> bytes:
        """Serve `METHOD`."""
        me = self._view.current.node(self._node_id)
        is_standby = me is not None and me.is_standby and not self.is_promoting
        is_serving = self._is_confirmed and self._has_quorum and self.refusal() is None
        return _CONFIRMED if is_standby or is_serving else b""

    async def run(self) -> None:
        """Check until canceled."""
        while True:
            epoch = self._view.epoch
            await self.check()
            if self._serves_until_s == math.inf:
                await self._view.newer(epoch)
            else:
                await asyncio.sleep(_CHECK_S if self._is_confirmed else _ASK_AGAIN_S)

    async def check(self) -> None:
        """Extend the confirmation, or ask for one."""
        began_s = self._now_s()
        if not self._standby_sites():
            self._serves_until_s, self._is_confirmed = math.inf, False
        elif began_s < self._serves_until_s:  # also a node that has just got its first standby, or become a primary
            self._serves_until_s = min(self._serves_until_s, began_s + _VALID_S)
            self._has_quorum = await self._reaches_quorum()
            if self._has_quorum and self._now_s() < self._serves_until_s:
                self._serves_until_s = began_s + _VALID_S
        else:
            self._is_confirmed = self._has_quorum = False
        needs_confirmation = self._serves_until_s < math.inf and not (self._is_confirmed and self._has_quorum)
        if needs_confirmation and await self._ask():
            self._serves_until_s, self._is_confirmed = began_s + _VALID_S, True
        if (refusal := self.refusal()) is not None:
            _log.warning("standby.unconfirmed", why=refusal.detail)
        self.on_checked()

    def _standby_sites(self) -> list[list[Node]]:
        """Return the sites that could have replaced this node's."""
        topology = self._view.current
        me = topology.node(self._node_id)
        return list(sites.standby_sites(topology).values()) if me and me.datacenter == topology.primary else []

    async def _reaches_quorum(self) -> bool:
        try:
            await self._linearize()
        except ThemisServerError:
            return False
        return True

    async def _ask(self) -> bool:
        topology, standby_sites = self._view.current, self._standby_sites()
        others = [node for node in topology.nodes if node.node_id != self._node_id]
        answers = await self._calls.read_each(others, METHOD, b"", bytes)
        agreeing = {node_id for node_id, answer in answers.items() if answer == _CONFIRMED}
        if any(node.node_id in agreeing and node.datacenter == topology.primary for node in others):
            return True
        return all(sites.is_known_unpromoted(site, agreeing) for site in standby_sites)
