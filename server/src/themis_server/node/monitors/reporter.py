"""Builds the report in which a node tells the cluster about its health and the groups that it leads."""

from __future__ import annotations

from dataclasses import dataclass

from themis_server import __version__
from themis_server.admin.node_status import MetadataSeen, StatusService
from themis_server.clock import Clock
from themis_server.config import Config
from themis_server.metadata.topology.model import CurrentTopology, NodeReport
from themis_server.node.metadata.external_store import EtcdService
from themis_server.node.monitors.health import HealthMonitor
from themis_server.node.replicas.group_stats import GroupStatsCollector
from themis_server.node.replicas.manager import ReplicaManager
from themis_server.node.replicas.repair import RepairComponents
from themis_server.node.replicas.replication import ReplicationService
from themis_server.node.storage.stores import Stores


@dataclass(frozen=True, slots=True)
class NodeReporter:
    """The components whose state a node reports."""

    config: Config
    stores: Stores
    replication: ReplicationService
    replica_manager: ReplicaManager
    health: HealthMonitor
    group_stats: GroupStatsCollector
    repair: RepairComponents

    def status_service(self, topology: CurrentTopology, clock: Clock, etcd: EtcdService | None) -> StatusService:
        """Build what answers the status requests of operators, which ask for more than the report has."""
        return StatusService(
            self.stores.identity.node_id,
            self.stores.identity.raft_id,
            epoch=lambda: topology.epoch,
            groups=self.replication.group_statuses,
            view=lambda group: self.replication.thread.views.get(group),
            transfer=self.replication.transfer_leader,
            disk_free_bytes=lambda: self.stores.space.free_bytes,
            clock=clock,
            metadata_seen=MetadataSeen if etcd is None else etcd.seen,
        )

    def report(self, metadata_rejection: str | None) -> NodeReport:
        """Return the current report; `metadata_rejection` is why the node refuses the stored topology, if it does."""
        reasons = self.health.problems()
        if (behind := self.replication.ingestion.problem()) is not None:
            reasons.append(behind)
        if metadata_rejection:
            reasons.append(metadata_rejection)
        led = [view for view in list(self.replication.thread.views.values()) if view.is_leader]
        return NodeReport(
            node_id=self.stores.identity.node_id,
            instance=self.stores.identity.instance,
            health="degraded" if reasons else "healthy",
            reasons=tuple(reasons),
            led=tuple(sorted(view.group for view in led)),
            unsettled=tuple(sorted(view.group for view in led if not view.settled)),
            lagging=self.group_stats.last.lagging,
            disk_free_bytes=self.stores.space.free_bytes,
            version=__version__,
            epoch=self.replica_manager.report_epoch(view.group for view in led),
            full=self.health.full,
            repaired_ms=self.repair.service.repaired_ms,
            holds_upgrade=not self.config.cluster.auto_finalize,
            in_force={view.group: members for view in led if (members := view.interim_members) is not None},
        )
