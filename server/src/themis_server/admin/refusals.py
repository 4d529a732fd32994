"""Tallies what access control refuses, or would refuse in the mode observe, and logs its events.

Peer method (MessagePack; fields may be added, with defaults):

    access.refusals     the called node's tally, a list of `Refusal`
"""

from __future__ import annotations

from typing import Final

import msgspec

from themis_server.clock import Clock
from themis_server.gateway.request.access import AccessControl, AccessEvent
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.metadata.topology.model import CurrentTopology
from themis_server.observability.confidential import user_text
from themis_server.observability.log import get_logger
from themis_server.peer import Handler
from themis_server.peer.identity import Identity

METHOD: Final = "access.refusals"
REFUSALS_MAX: Final = 1000
"""Distinct ones per node; the one that was last seen longest ago is forgotten first."""

_log = get_logger(__name__).limited(burst=20)


class Refusal(msgspec.Struct, frozen=True):
    """How often a caller lacked something; the first fields are those of `AccessEvent`."""

    user: str
    role: str
    namespace: str
    operation: str
    address: str
    count: int
    last_ms: int

    @property
    def key(self) -> tuple[str, ...]:
        """What makes it distinct."""
        return self.user, self.role, self.namespace, self.operation, self.address

    def plus(self, other: Refusal | None) -> Refusal:
        """Return the sum of two tallies with the same key."""
        if other is None:
            return self
        return msgspec.structs.replace(self, count=self.count + other.count, last_ms=max(self.last_ms, other.last_ms))


_decode: Final = msgspec.msgpack.Decoder(list[Refusal]).decode


class Refusals:
    """Listens to the access events of a node. The tally lives in memory. Event loop only."""

    def __init__(
        self, me: str, access: AccessControl, topology: CurrentTopology, calls: NodeCalls, clock: Clock
    ) -> None:
        self._me = me
        self._access = access
        self._topology = topology
        self._calls = calls
        self._clock = clock
        self._tally: dict[tuple[str, ...], Refusal] = {}
        access.listeners.append(self._record)

    def _record(self, event: AccessEvent) -> None:
        if event.kind == "refused" or (self._access.records.mode != "open" and event.kind != "data"):
            shown = event._replace(user=user_text(event.user), target=user_text(event.target))
            fields = {k: v for k, v in shown._asdict().items() if v and k not in ("kind", "named", "acting")}
            if event.acting is not None:
                fields["acting_for"] = user_text(event.acting.user.encode("unicode_escape").decode())
            _log.info(f"access.{event.kind}", **fields)
        if event.kind in ("refused", "would_refuse"):
            new = Refusal(
                event.user, event.role, event.namespace, event.operation, event.address, 1, self._clock.unix_ms()
            )
            self._tally[new.key] = new.plus(self._tally.pop(new.key, None))
            if len(self._tally) > REFUSALS_MAX:
                del self._tally[next(iter(self._tally))]

    def handlers(self) -> dict[str, Handler]:
        """Return the peer RPC handlers."""

        async def tally(_: Identity, payload: bytes) -> bytes:
            return msgspec.msgpack.encode(list(self._tally.values()))

        return {METHOD: tally}

    async def of_cluster(self) -> tuple[list[Refusal], list[str]]:
        """Return the refusals of all nodes, the latest first, and the ids of the nodes that did not respond."""
        others = [node for node in self._topology.current.nodes if node.node_id != self._me]
        responses = await self._calls.read_each(others, METHOD, b"", _decode)
        total = dict(self._tally)
        for response in responses.values():
            for refusal in response or ():
                total[refusal.key] = refusal.plus(total.get(refusal.key))
        missing = [node_id for node_id, response in responses.items() if response is None]
        return sorted(total.values(), key=lambda refusal: -refusal.last_ms), missing
