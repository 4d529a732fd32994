"""What `db.admin` is.

Generated from its sync twin by `python -m tools.codegen`: do not edit.
"""
# ruff: noqa: E501, I001

# pyright: reportPrivateUsage=false

from __future__ import annotations

from typing import TypeVar

from themis._api._generated.async_methods import AsyncAdminMethods
from themis._api._generated.async_client import AsyncThemisClient
from themis._core.flow import Flow

__all__ = ["AsyncAdmin"]

_T = TypeVar("_T")


class AsyncAdmin(AsyncAdminMethods):
    """The administrative methods of `AsyncThemisClient`. Those about the cluster lack their prefix `admin_`.

    Attributes:
        health: Check whether a node accepts requests.
        topology: List the shards for administration.
        metrics: Get the metrics.
        history: Get the metrics history of all nodes.
        status: Get the cluster status.
        nodes: List the nodes.
        node: Describe a node.
        remove_node: Remove a node from the cluster.
        drain_node: Drain a node.
        undrain_node: Cancel the draining of a node.
        shards: List the shards with their replicas.
        shard: Describe a shard.
        transfer_leader: Give a shard another leader.
        replace_replica: Move a replica to another node.
        set_replicas: Set the replication factor.
        join_tokens: List the join tokens.
        create_join_token: Create a join token.
        revoke_join_token: Revoke a join token.
    """

    def __init__(self, client: AsyncThemisClient) -> None:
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

    async def _run(self, flow: Flow[_T]) -> _T:
        return await self._client._run(flow)
