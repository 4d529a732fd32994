"""Builds the services that report on a node's encryption."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING

from themis_server._generated import models
from themis_server.admin.encryption.cluster import ClusterEncryption
from themis_server.admin.encryption.inventory import take_inventory
from themis_server.admin.encryption.status import node_status
from themis_server.api.handlers.encryption import EncryptionHandlers
from themis_server.peer import Handler

if TYPE_CHECKING:
    from themis_server.node.services import Components


@dataclass(frozen=True)
class KeyManagement:
    """The HTTP handlers and peer methods of encryption at rest."""

    handlers: EncryptionHandlers
    methods: Mapping[str, Handler]


def build_key_management(components: Components) -> KeyManagement:
    """Build them, also for a plaintext node."""
    node, keyring = components.config.node, components.keyring

    async def status() -> models.NodeEncryption:
        inventory = await asyncio.to_thread(take_inventory, node.data_path, keyring.keys if keyring else None)
        return node_status(node.id, inventory, keyring, "", None)

    cluster = ClusterEncryption(node.id, status, components.topology, components.node_calls)
    return KeyManagement(EncryptionHandlers(cluster), cluster.handlers())
