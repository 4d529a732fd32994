"""How nodes get into the cluster: this one at its first start, and others through this one.

no setting      a new node founds a cluster at once
cluster.join    it joins with a token, or refuses to start
cluster.seeds   it waits until a seed admits it, or until `founding` makes it the founder
"""

from __future__ import annotations

import socket
import ssl
from collections.abc import Callable, Mapping

from themis_server.api.connections.waiting_port import WaitingPort
from themis_server.config import Config
from themis_server.errors import StartRefusedError, not_ready
from themis_server.metadata.membership.join import METHOD as JOIN
from themis_server.metadata.membership.join import JoinResponse, JoinService
from themis_server.metadata.stores.protocol import MetadataStore
from themis_server.metadata.topology.model import KEY, Node
from themis_server.node.membership.founding import Founding
from themis_server.node.membership.join import join, join_or_wait
from themis_server.node.membership.peer_port import PeerAuthorizer
from themis_server.observability.log import get_logger
from themis_server.peer import Handler, Identity, PeerCalls

_log = get_logger(__name__)


class Enrollment:
    """Connects joining, founding and the waiting port. Event loop only.

    Args:
        config: The node's configuration.
        calls: Calls the seeds.
        authorizer: Knows whether members of a cluster dial this node.
        service: Admits other nodes.
        external: The metadata store, unless it is embedded.
        why_not_ready: Returns why this node serves no clients, or None.
        is_new: Whether the data directory belongs to no cluster yet.
    """

    def __init__(
        self,
        config: Config,
        calls: PeerCalls,
        authorizer: PeerAuthorizer,
        service: JoinService,
        external: MetadataStore | None,
        why_not_ready: Callable[[], str | None],
        *,
        is_new: bool,
    ) -> None:
        self._config = config
        self._calls = calls
        self._authorizer = authorizer
        self._service = service
        self._external = external
        self._why_not_ready = why_not_ready
        self._is_waiting = is_new and bool(config.cluster.seeds)
        self._is_in_store = False
        """Whether the last `init` found a cluster in the external store."""
        self._founding = Founding(config.node.id, config.cluster, calls, self._knows_cluster)
        self._port = WaitingPort(self._reason, self._founding.init)
        self.handlers: Mapping[str, Handler] = {JOIN: self._handle_join, **self._founding.handlers}

    async def enroll(self, me: Node, listener: socket.socket, tls: ssl.SSLContext | None) -> JoinResponse | None:
        """Join the cluster, or return None if this node must found it; raises `StartRefusedError`."""
        if not self._is_waiting:
            return await join(self._config, self._calls, me)
        try:
            await self._port.open(listener, tls)
        except OSError as error:
            raise StartRefusedError(f"cannot listen on {me.endpoint}: {error.strerror or error}") from error
        _log.info("node.waiting", node=me.node_id, endpoint=me.endpoint, peer=me.peer)
        response = await join_or_wait(self._config, self._calls, me, until=lambda: self._founding.is_founder)
        self._is_waiting = False
        return response

    def release_port(self) -> None:
        """Stop serving the client port."""
        self._port.close()

    async def _handle_join(self, caller: Identity, payload: bytes) -> bytes:
        # A founder must first secure its cluster, and rule out a split brain.
        if (reason := self._why_not_ready()) is not None:
            raise not_ready("it has no cluster either; see `themis-admin init`" if self._is_waiting else reason)
        return await self._service.handle(caller, payload)

    async def _knows_cluster(self) -> bool:
        if not self._is_waiting or self._authorizer.is_dialed_by_members:
            return True
        self._is_in_store = self._external is not None and await self._external.get(KEY) is not None
        return self._is_in_store

    def _reason(self) -> str:
        name = self._config.node.id
        if not self._is_waiting:
            return "the node is starting"
        if self._authorizer.is_dialed_by_members:
            return (
                f"{name} has an empty data directory, but its cluster exists. If the directory is lost for good, "
                f"run `themis-admin replace-node {name}`"
            )
        if self._is_in_store:
            return (
                f"etcd holds the cluster {self._config.node.cluster}, but no seed has admitted {name} yet. If all its "
                "nodes are lost, found a new one under another metadata.etcd_prefix"
            )
        return f"no seed has admitted {name} yet, and its log says why. To found a new cluster, run `themis-admin init`"
