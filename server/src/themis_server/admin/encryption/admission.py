"""Keeps new plaintext nodes out of an encrypted cluster, unless their operator allows them.

A cluster is encrypted if it has no plaintext members but such exceptions. So one that is partly converted takes any
node, while one exception does not admit the next. The metadata store lists them: `/encryption/plaintext/{instance}`.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from typing import Final

from themis_server._generated import models
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.membership.join import JoinRequest
from themis_server.metadata.stores.protocol import MetadataStore
from themis_server.metadata.topology.model import CurrentTopology, Node

_EXCEPTIONS: Final = "/encryption/plaintext/"


class PlaintextGuard:
    """Checks the join requests that the node `me` receives; `status_of` asks another member. Event loop only."""

    def __init__(
        self,
        me: str,
        topology: CurrentTopology,
        store: MetadataStore,
        status_of: Callable[[Node], Awaitable[models.NodeEncryption]],
        *,
        is_encrypted: bool,
    ) -> None:
        self._me = me
        self._topology = topology
        self._store = store
        self._status_of = status_of
        self._is_encrypted = is_encrypted

    async def check(self, request: JoinRequest) -> None:
        """Raise wrong_cluster if the node must get no data."""
        node, members = request.node, self._topology.current.nodes
        is_member = any([member.instance == node.instance for member in members])
        if not request.is_plaintext or is_member or not await self._is_cluster_encrypted():
            return
        if not request.allows_plaintext:
            raise ThemisServerError(
                ErrorCode.WRONG_CLUSTER,
                f"this cluster is encrypted, but {node.node_id} has no master key and would store its data in "
                "plaintext; start it on an empty directory with encryption.key_file or encryption.key_command, or "
                "set encryption.allow_plaintext = true on it",
            )
        await self._store.put(_EXCEPTIONS + node.instance, b"{}")

    async def _is_cluster_encrypted(self) -> bool:
        exceptions = (await self._store.list(_EXCEPTIONS)).values
        members = self._topology.current.nodes
        regular = {node.node_id for node in members if _EXCEPTIONS + node.instance not in exceptions}
        if not self._is_encrypted and self._me in regular:
            return False
        others = await asyncio.gather(*[self._status_of(node) for node in members if node.node_id != self._me])
        # A member that does not respond counts as encrypted.
        plaintext = {other.node_id for other in others if other.state == "plaintext"}
        return not plaintext & regular and (self._is_encrypted or len(plaintext) < len(others))
