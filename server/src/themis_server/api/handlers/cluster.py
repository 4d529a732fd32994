"""Cluster administration endpoints: status, nodes, shards, leaders, replicas and join tokens."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from datetime import UTC, datetime
from typing import Any, TypeVar

import msgspec

from themis_server._generated import models
from themis_server.admin.cluster import ClusterOperations, NodeState
from themis_server.admin.health.report import HealthReport
from themis_server.admin.join_tokens import JoinTokens, StoredToken
from themis_server.admin.shard_state import ReplicaState, ShardState, raft_state
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import decode_body
from themis_server.api.messages.response import Response
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.routing.node_calls import Unreachable
from themis_server.gateway.routing.replica_selection import METADATA
from themis_server.metadata.topology.model import ReplicaPlacement, Topology, shard_id
from themis_server.replication.views import GroupStatus

T = TypeVar("T")

_GROUPS_NAMED_MAX = 100

_encode = msgspec.json.Encoder().encode
_transfer = msgspec.json.Decoder(models.LeaderTransfer)
_replacement = msgspec.json.Decoder(models.ReplicaReplacement)
_replicas = msgspec.json.Decoder(models.ReplicasTarget)
_primary = msgspec.json.Decoder(models.PrimaryTarget)
_token = msgspec.json.Decoder(models.JoinTokenCreate)


class ClusterHandlers:
    """Handlers for cluster administration."""

    def __init__(
        self, node_id: str, cluster: str, operations: ClusterOperations, tokens: JoinTokens, *, strict_json: bool
    ) -> None:
        """Prepare; `cluster` is the name of the cluster, `node_id` that of this node."""
        self._node_id = node_id
        self._cluster = cluster
        self._operations = operations
        self._tokens = tokens
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {
            "adminStatus": self.status,
            "adminNodes": self.nodes,
            "adminNode": self.node,
            "adminRemoveNode": self.remove_node,
            "adminDrainNode": self.drain_node,
            "adminUndrainNode": self.undrain_node,
            "adminShards": self.shards,
            "adminShard": self.shard,
            "adminTransferLeader": self.transfer_leader,
            "adminReplaceReplica": self.replace_replica,
            "adminSetReplicas": self.set_replicas,
            "adminSetPrimary": self.set_primary,
            "adminFinalizeUpgrade": self.finalize_upgrade,
            "adminJoinTokens": self.join_tokens,
            "adminCreateJoinToken": self.create_join_token,
            "adminRevokeJoinToken": self.revoke_join_token,
        }

    # Status

    async def status(self, call: Call) -> Response:
        """Return a summary of the cluster's health."""
        call.query()
        state = await self._operations.state()
        topology, leader = state.topology, state.metadata_leader
        body = models.ClusterStatus(
            cluster=self._cluster,
            node_id=self._node_id,
            epoch=topology.epoch,
            replicas=topology.replicas,
            coordinator=state.controller,
            nodes=_counts(health.health for health in state.nodes.values()),
            shards=_counts(state.shards.values()),
            metadata=models.MetadataStatus(
                store=state.metadata.store,  # type: ignore[arg-type]  # one of two words, by configuration
                available=state.metadata.unwritable_reason is None,
                leader=None if leader is None else leader.node_id,
                members=_replica_models(topology.metadata),
                why=state.metadata.unwritable_reason,
            ),
            unsettled=list(state.unsettled),
            health=_health_report(state.health),
            notes=list(state.notes) or None,
            findings=list(state.findings),
            unreachable=unreachable_nodes(state.unreachable),
            shards_without_keys=sorted(state.shards.keys() - topology.owners) or None,
            checking_constraints=state.is_checking_constraints or None,
            failure_domains=[
                models.FailureDomain(
                    datacenter=domain.datacenter,
                    rack=domain.rack or None,
                    groups_lost=len(groups),
                    groups=groups[:_GROUPS_NAMED_MAX],
                )
                for domain, groups in state.losses.items()
            ],
            recommendations=list(state.recommendations) or None,
            primary=topology.primary or None,
            standby_sites=[
                models.StandbySite(
                    datacenter=site.datacenter, nodes=site.nodes, complete=site.is_complete, lag_s=site.lag_s
                )
                for site in state.standby
            ]
            or None,
        )
        return Response(200, _encode(body))

    async def finalize_upgrade(self, call: Call) -> Response:
        """Finalize an upgrade that all nodes have reached."""
        call.query()
        topology = await self._operations.finalize_upgrade()
        return Response(200, _encode(models.UpgradeFinalized(release=topology.release, epoch=topology.epoch)))

    # Nodes

    async def nodes(self, call: Call) -> Response:
        """List the nodes."""
        call.query()
        items = [_node(state) for state in await self._operations.nodes()]
        return Response(200, _encode(models.ClusterNodeList(epoch=self._operations.epoch, items=items)))

    async def node(self, call: Call) -> Response:
        """Describe a node, with its own status report if it responds."""
        call.query()
        (node_id,) = call.path_values()
        state = await self._operations.node(node_id)
        details = None
        if state.status is not None:
            groups = sorted((_group(state.node.raft_id, status) for status in state.status.groups), key=_by_shard)
            details = models.NodeDetails(uptime_s=state.status.uptime_s, groups=groups)
        body = models.ClusterNodeDetail(epoch=self._operations.epoch, node=_node(state), details=details)
        return Response(200, _encode(body))

    async def remove_node(self, call: Call) -> Response:
        """Remove a node, with `force` also while it holds replicas."""
        force = bool(call.query().get("force", False))
        (node_id,) = call.path_values()
        topology = await self._operations.remove(node_id, force=force)
        return Response(200, _encode(models.NodeRemoved(removed=node_id, epoch=topology.epoch)))

    async def drain_node(self, call: Call) -> Response:
        """Start moving all replicas off a node."""
        call.query()
        (node_id,) = call.path_values()
        return _node_changed(node_id, await self._operations.drain(node_id))

    async def undrain_node(self, call: Call) -> Response:
        """Cancel the drain of a node."""
        call.query()
        (node_id,) = call.path_values()
        return _node_changed(node_id, await self._operations.undrain(node_id))

    # Shards

    async def shards(self, call: Call) -> Response:
        """List the shards with their replicas."""
        call.query()
        states, unreachable = await self._operations.shards()
        body = models.ClusterShardList(
            epoch=self._operations.epoch,
            items=[_shard(state) for state in states],
            unreachable=unreachable_nodes(unreachable),
        )
        return Response(200, _encode(body))

    async def shard(self, call: Call) -> Response:
        """Describe a shard."""
        call.query()
        (name,) = call.path_values()
        return Response(200, _encode(_shard(await self._operations.shard(name))))

    async def transfer_leader(self, call: Call) -> Response:
        """Move the leader of a shard."""
        call.query()
        (name,) = call.path_values()
        body = decode_body(_transfer, await call.body(), strict=self._strict_json)
        leader = await self._operations.transfer_leader(name, _or_none(body.target))
        result = models.LeaderTransferred(shard_id=name, leader=leader.node_id, leader_term=leader.term)
        return Response(200, _encode(result))

    async def replace_replica(self, call: Call) -> Response:
        """Move a replica of a shard to another node."""
        call.query()
        (name,) = call.path_values()
        body = decode_body(_replacement, await call.body(), strict=self._strict_json)
        force = body.force is True
        shard = await self._operations.replace_replica(name, body.source, _or_none(body.target), force=force)
        result = models.ShardChanged(
            shard_id=name, epoch=self._operations.epoch, replicas=_replica_models(shard.replicas)
        )
        return Response(200, _encode(result))

    async def set_replicas(self, call: Call) -> Response:
        """Set the replication factor."""
        call.query()
        body = decode_body(_replicas, await call.body(), strict=self._strict_json)
        topology = await self._operations.set_replicas(body.replicas)
        return Response(200, _encode(models.ReplicasSet(replicas=topology.replicas, epoch=topology.epoch)))

    async def set_primary(self, call: Call) -> Response:
        """Choose the primary datacenter."""
        call.query()
        body = decode_body(_primary, await call.body(), strict=self._strict_json)
        topology = await self._operations.set_primary(body.datacenter)
        return Response(200, _encode(models.PrimarySet(datacenter=topology.primary, epoch=topology.epoch)))

    # Join tokens

    async def join_tokens(self, call: Call) -> Response:
        """List the join tokens."""
        call.query()
        items = [models.JoinToken(**_token_fields(token)) for token in await self._tokens.live()]
        return Response(200, _encode(models.JoinTokenList(items=items)))

    async def create_join_token(self, call: Call) -> Response:
        """Create a join token; only this response contains the secret."""
        call.query()
        body = decode_body(_token, await call.body(), strict=self._strict_json)
        created = await self._tokens.create(_or_none(body.ttl_s), _or_none(body.description) or "")
        result = models.JoinTokenCreated(token=created.secret, **_token_fields(created.record))
        return Response(201, _encode(result), "Cache-Control: no-store\r\n")

    async def revoke_join_token(self, call: Call) -> Response:
        """Revoke a join token."""
        call.query()
        (token_id,) = call.path_values()
        await self._tokens.revoke(token_id)
        return Response(200, _encode(models.JoinTokenRevoked(revoked=token_id)))


def unreachable_nodes(unreachable: Iterable[Unreachable]) -> list[models.UnreachableNode] | None:
    """Convert the nodes that did not respond to their API model; None if there are none."""
    named = [models.UnreachableNode(node_id=node.node_id, since=_time_if_known(node.since_ms)) for node in unreachable]
    return named or None


def _or_none(value: T | msgspec.UnsetType) -> T | None:
    return None if isinstance(value, msgspec.UnsetType) else value


def _health_report(report: HealthReport) -> models.HealthReport:
    findings = [
        models.HealthFinding(
            severity=one.severity, problem=one.problem, remedy=one.remedy or None, since=_time_if_known(one.since_ms)
        )
        for one in report.findings
    ]
    return models.HealthReport(
        state=report.state,
        summary=report.summary,
        checked_at=_time(report.checked_ms),
        findings=findings,
        losses=[models.DomainLoss(survived=loss.is_survived, description=loss.description) for loss in report.losses],
    )


def _time(unix_ms: int) -> datetime:
    return datetime.fromtimestamp(unix_ms / 1000, UTC)


def _time_if_known(unix_ms: int | None) -> datetime | None:
    return None if unix_ms is None else _time(unix_ms)


def _counts(healths: Iterable[str]) -> models.HealthCounts:
    known = list(healths)
    return models.HealthCounts(
        total=len(known),
        healthy=known.count("healthy"),
        degraded=known.count("degraded"),
        down=known.count("down"),
    )


def _replica_models(placements: Iterable[ReplicaPlacement]) -> list[models.Replica]:
    return [models.Replica(node_id=placement.node_id, role=placement.role) for placement in placements]


def _node(state: NodeState) -> models.ClusterNode:
    node, status, report = state.node, state.status, state.report
    free_bytes = status.disk_free_bytes if status is not None else None if report is None else report.disk_free_bytes
    since_ms = None if state.unreachable is None else state.unreachable.since_ms
    return models.ClusterNode(
        node_id=node.node_id,
        endpoint=node.endpoint,
        peer=node.peer,
        datacenter=node.datacenter,
        rack=node.rack,
        kind=node.kind,
        state=node.state,
        health=state.health.health,
        reasons=list(state.health.reasons),
        version=node.version,
        reachable=status is not None,
        replicas=models.ReplicaCounts(
            voters=state.voters, learners=state.learners, leaders=state.leaders, lagging=state.lagging
        ),
        unreachable_since=_time_if_known(since_ms),
        repaired_at=_time(report.repaired_ms) if report is not None and report.repaired_ms else None,
        disk=None if free_bytes is None else models.DiskStatus(free_bytes=free_bytes),
    )


def _group(raft_id: int, status: GroupStatus) -> models.NodeGroup:
    role = "learner" if raft_id in status.learners else "voter"
    return models.NodeGroup(
        shard_id=shard_id(status.group) if status.group else METADATA,
        role=role,  # type: ignore[arg-type]  # one of two words
        state=raft_state(status, role),
        term=status.term,
        applied=status.applied,
        commit=status.commit,
        log_bytes=status.log_bytes,
    )


def _by_shard(group: models.NodeGroup) -> str:
    return group.shard_id


def _shard(state: ShardState) -> models.ClusterShard:
    leader = state.leader
    return models.ClusterShard(
        shard_id=state.shard_id,
        health=state.health,
        leader=None if leader is None else leader.node_id,
        replicas=[_replica(replica) for replica in state.replicas],
        leader_term=None if leader is None else leader.term,
        commit=state.commit,
        settled=state.settled,
    )


def _replica(replica: ReplicaState) -> models.ReplicaStatus:
    return models.ReplicaStatus(
        node_id=replica.node_id,
        role=replica.role,
        wanted=replica.wanted,
        state=replica.state,
        match=replica.match,
        lag_entries=replica.lag_entries,
        applied=replica.applied,
    )


def _node_changed(node_id: str, topology: Topology) -> Response:
    node = topology.node(node_id)
    if node is None:
        raise ThemisServerError(ErrorCode.NODE_NOT_FOUND, f"{node_id} was removed meanwhile")
    return Response(200, _encode(models.NodeChanged(node_id=node_id, state=node.state, epoch=topology.epoch)))


def _token_fields(token: StoredToken) -> dict[str, Any]:
    return {
        "token_id": token.token_id,
        "description": token.description,
        "created_at": _time(token.created_ms),
        "expires_at": _time(token.expires_ms),
    }
