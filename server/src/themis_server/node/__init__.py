"""The composition root: creates a node's components, connects them, and starts and stops them in order.

Components receive their dependencies from here and look nothing up; only this package knows all of them, and it does
not depend on how they work.

    lifecycle            `Node`: startup and shutdown
    topology_entry       the node's own entry in the topology
    reporter             its periodic report to the cluster
    request_limits       the limits of shard requests
    stores               the data directory, databases and caches
    preflight            the checks that may refuse a start
    replication          the Raft driver thread, snapshots, and delivery of committed results
    local_values         what the node stores only for itself
    repair               the scrub, and the repair of damaged data
    replica_manager      adds and removes local replicas to match the topology
    leaders              the known leader of each group
    peer_port            the peer port and its authorization
    enrollment           how a new node gets its cluster: by `join`, or by `founding` it on request
    membership           detects removal from the cluster, and split brain
    removed_processes    marks the directories of a machine's removed processes
    catch_up             whether the node has rejoined its cluster since it started
    metadata_service     topology, catalog, registration and the placement controller
    external_store       the metadata in etcd
    rollback_guard       compares etcd with what the other nodes have seen
    services             the gateway, query services and HTTP handlers
    health, watchdog     give up leadership on a bad disk or a blocked event loop
    gauges, cluster_gauges, group_stats, driver_observer    metrics collection
    maintenance, index_builder, catalog_cleanup, tasks      background tasks
    memory_guard         kills a worker before the container runs out of memory
    descriptors          the file descriptor budget
    reload               configuration reload on SIGHUP
    encryption           unlocks an encrypted data directory, or converts a plaintext one
    rollback_checkpoint  a copy of a single node's data from before an upgrade
    site                 with a standby site: primary_guard, standby_lag, promotion, promotion_restart, promotion_report
    refusals             which requests a node that must not serve still answers
    recovery, writeback  offline disaster recovery
"""

from themis_server.node.lifecycle import Node

__all__ = ["Node"]
