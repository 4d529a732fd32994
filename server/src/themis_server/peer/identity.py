"""A node's identity and its peer address."""

from __future__ import annotations

import re
from typing import Final, NamedTuple

from msgspec import Struct

from themis_server import ids
from themis_server.config.addresses import format_host_port, parse_host_port

__all__ = ["Identity", "PeerAddress"]

_INSTANCE: Final = re.compile(r"[0-9a-f]{32}", re.ASCII)
_NAME: Final = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}", re.ASCII)
_TEXT_MAX: Final = 64
_EPOCH_MAX: Final = 1 << 63


class Identity(Struct, frozen=True, array_like=True):
    """The identity that a node presents in the handshake.

    Fields may be appended, with defaults: older nodes skip those they do not know.
    """

    cluster: str
    """Name of its cluster (`node.cluster`), which its certificate names too."""
    node_id: str
    """Its name, unique in the cluster; its certificate names it."""
    raft_id: int
    """`ids.raft_id` of its name, with or without its instance."""
    instance: str
    """32 random hex digits, generated once per data directory; distinguishes two nodes with the same name."""
    epoch: int
    """The newest topology epoch that it knows, 0 for none."""
    release: str
    """Its release version, for display."""
    cluster_id: str = ""
    """The random id generated when the cluster was founded; empty until the node learns it."""

    def is_valid(self) -> bool:
        """Whether every field is well-formed."""
        return (
            _NAME.fullmatch(self.cluster) is not None
            and _NAME.fullmatch(self.node_id) is not None
            and self.raft_id in (ids.raft_id(self.node_id), ids.raft_id(self.node_id, self.instance))
            and _INSTANCE.fullmatch(self.instance) is not None
            and 0 <= self.epoch < _EPOCH_MAX
            and len(self.release) <= _TEXT_MAX
            and len(self.cluster_id) <= _TEXT_MAX
        )


class PeerAddress(NamedTuple):
    """The address of a node's peer port.

    An empty `node_id` (with Raft id 0) denotes a seed address, at which any node of the cluster is accepted.
    """

    node_id: str
    raft_id: int
    host: str
    port: int

    @classmethod
    def of(cls, node_id: str, peer: str, raft_id: int = 0) -> PeerAddress:
        """Parse a node's `HOST:PORT`; raises ValueError if it is invalid. `raft_id` defaults to that of the name."""
        host, port = parse_host_port(peer)
        return cls(node_id, (raft_id or ids.raft_id(node_id)) if node_id else 0, host, port)

    @property
    def where(self) -> str:
        """`HOST:PORT`, for logs and errors."""
        return format_host_port(self.host, self.port)
