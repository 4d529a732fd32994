"""What `db.admin` is."""

# pyright: reportPrivateUsage=false

from __future__ import annotations

from typing import TypeVar

from themis._api._generated.methods import AdminMethods
from themis._api.client import ThemisClient
from themis._core.flow import Flow

__all__ = ["Admin"]

_T = TypeVar("_T")


class Admin(AdminMethods):
    """The administrative methods of `ThemisClient`. Those about the cluster lack their prefix `admin_`."""

    def __init__(self, client: ThemisClient) -> None:
        self._client = client
        self._core = client._core
        self.health = client.health
        self.topology = client.admin_topology
        self.metrics = client.admin_metrics
        self.history = client.admin_history
        self.status = client.admin_status
        self.nodes = client.admin_nodes
        self.node = client.admin_node
        self.remove_node = client.admin_remove_node
        self.drain_node = client.admin_drain_node
        self.undrain_node = client.admin_undrain_node
        self.shards = client.admin_shards
        self.shard = client.admin_shard
        self.transfer_leader = client.admin_transfer_leader
        self.replace_replica = client.admin_replace_replica
        self.set_replicas = client.admin_set_replicas
        self.join_tokens = client.admin_join_tokens
        self.create_join_token = client.admin_create_join_token
        self.revoke_join_token = client.admin_revoke_join_token

    def _run(self, flow: Flow[_T]) -> _T:
        return self._client._run(flow)
