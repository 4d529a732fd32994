"""The driver's record of other nodes: liveness, announced leaderships, and outgoing node heartbeats.

Time is counted in driver ticks. A paused process does not tick, so it does not consider its peers dead when it resumes.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Final

from themis_server.peer.hello import VERSION_MIN
from themis_server.replication.envelope import NODE_HEARTBEAT, EnvelopeBuffer
from themis_server.replication.ports import Transport

_REPEAT_LED_TICKS: Final = 100
"""Leadership announcements can be lost, so they are repeated at this interval."""


class Peers:
    """Tracks the other nodes, and buffers and sends envelopes to them."""

    def __init__(self, transport: Transport | None, heartbeat_ticks: int) -> None:
        self.outgoing = EnvelopeBuffer()
        self.ticks = 0
        self.sent = 0
        """Envelopes sent."""
        self.leader_changes = 0
        """How often the leaderships announced by other nodes have changed."""
        self._transport = transport
        self._heartbeat_ticks = heartbeat_ticks
        self._known: frozenset[int] = frozenset()
        self._neighbors: frozenset[int] = frozenset()
        self._heard: dict[int, int] = {}
        self._versions: dict[int, int] = {}
        self._sent_tick: dict[int, int] = {}
        self._led: dict[int, dict[int, int]] = {}
        self._own_led: list[tuple[int, int]] = []

    # Known nodes

    def set_known(self, peers: Iterable[int]) -> None:
        """Set the nodes of the cluster, which receive this node's leadership announcements."""
        self._known = frozenset(peers)
        for gone in self._led.keys() - self._known - self._neighbors:
            del self._led[gone]
        self.announce()

    def set_neighbors(self, peers: Iterable[int]) -> None:
        """Set the nodes that share a group with this one and exchange node heartbeats with it."""
        self._neighbors = frozenset(peers)
        self._heard = {peer: self._heard.get(peer, self.ticks) for peer in self._neighbors}
        self._sent_tick = {peer: self._sent_tick.get(peer, -1) for peer in self._neighbors}

    # Protocol versions

    def set_version(self, peer: int, version: int) -> None:
        """Record the protocol version negotiated with `peer`.

        It is retained when the stream breaks: nothing arrives until the next stream, which sets it again.
        """
        self._versions[peer] = version

    def version(self, peer: int) -> int:
        """Return the highest protocol version that this node and `peer` both support.

        It is stable for a whole iteration. The lowest version is assumed for a peer that has not connected yet.
        """
        return self._versions.get(peer, VERSION_MIN)

    # Liveness

    def mark_alive(self, peer: int) -> None:
        """Record that a message arrived from `peer`."""
        if peer in self._heard:
            self._heard[peer] = self.ticks

    def silence(self, peer: int) -> int:
        """Return the ticks since the last message from `peer`; 0 if it is not a neighbor."""
        return self.ticks - self._heard.get(peer, self.ticks)

    def all_heard(self, peers: Iterable[int], within_ticks: int) -> bool:
        """Whether each of `peers` has sent something in the last `within_ticks` ticks."""
        return all(self.silence(peer) <= within_ticks for peer in peers)

    def silent_for(self, ticks: int) -> Iterator[int]:
        """Yield the neighbors that have been silent for exactly `ticks` ticks."""
        due = self.ticks - ticks
        return (peer for peer, heard in self._heard.items() if heard == due)

    # Sending

    def flush(self) -> None:
        """Send each peer its buffered messages in one envelope."""
        if not self.outgoing.due:
            return
        for peer, envelope in self.outgoing.take():
            self._send(peer, envelope)

    def _send(self, peer: int, envelope: bytes) -> None:
        if peer in self._sent_tick:
            self._sent_tick[peer] = self.ticks
        if self._transport is not None:
            self.sent += 1
            self._transport.send(peer, envelope)

    def tick(self) -> None:
        """Advance one tick, and send a node heartbeat to neighbors that got nothing for a heartbeat interval."""
        self.ticks += 1
        self.outgoing.release()
        due = self.ticks - self._heartbeat_ticks
        for peer, sent in self._sent_tick.items():
            if sent <= due:
                self._send(peer, NODE_HEARTBEAT)
        if self.ticks % _REPEAT_LED_TICKS == 0:
            self.announce()

    # Leaders

    def lead(self, led: list[tuple[int, int]]) -> None:
        """Set the (group, term) pairs that this node leads, and announce them if they changed."""
        if led != self._own_led:
            self._own_led = led
            self.announce()

    def announce(self) -> None:
        """Announce this node's leaderships to all peers."""
        for peer in sorted(self._known | self._neighbors):
            self.announce_to(peer)

    def announce_to(self, peer: int) -> None:
        """Announce this node's leaderships to `peer`."""
        self.outgoing.to(peer).led = self._own_led

    def on_announcement(self, peer: int, led: list[tuple[int, int]]) -> None:
        """Record the leaderships that `peer` announced."""
        if (peer in self._known or peer in self._neighbors) and self._led.get(peer) != dict(led):
            self._led[peer] = dict(led)
            self.leader_changes += 1

    def forget_led(self, peer: int) -> None:
        """Drop the leaderships of `peer`: it may be down, and will announce them again if it is not."""
        if self._led.pop(peer, None) is not None:
            self.leader_changes += 1

    def leaders(self, own: Mapping[int, tuple[int, int]]) -> dict[int, tuple[int, int]]:
        """Return {group: (term, leader)} with the highest term from `own` and from peers' announcements."""
        found = dict(own)
        for peer, led in self._led.items():
            for group, term in led.items():
                if term >= found.get(group, (0, 0))[0]:
                    found[group] = (term, peer)
        return found
