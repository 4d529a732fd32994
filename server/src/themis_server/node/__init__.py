"""The composition root: creates a node's components, connects them, and starts and stops them in order.

Components receive their dependencies from here and look nothing up; only this package knows all of them, and it does
not depend on how they work.

Each part imports only those below it.

    lifecycle     `Node`: startup and shutdown
    reload        configuration reload on SIGHUP
    startup/      the checks that may refuse a start, and the first start of a cluster
    wiring/       builds the gateway, the query services, the jobs and the HTTP handlers
    standby/      a cluster with a standby site, and its promotion
    recovery/     offline disaster recovery
    monitors/     health checks, reports and metrics
    background/   periodic upkeep
    metadata/     runs the metadata store, the watches and the placement controller
    replicas/     the node's Raft replicas
    membership/   the node's place in its cluster, and the peer port
    storage/      the data directory, databases and caches
    tasks         runs and cancels background tasks
"""

from themis_server.node.lifecycle import Node

__all__ = ["Node"]
