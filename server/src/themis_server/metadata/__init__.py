"""Cluster metadata: the topology and the catalog, held in a small transactional key-value store.

Answers from memory which shard owns a hash and which collections exist, changes both atomically, and manages node
liveness, joins and replica placement. Invariants: every topology change increments the epoch, a node never acts on an
older epoch than it has seen, and collection ids are never reused. This package knows nothing about entities.

    store (protocol): embedded (with leases), etcd/ | local_cache: a copy on the node's own disk
    topology -> transitions (pure) -> topology_manager (compare-and-swap, watch), guarded by fencing
    nodes (leased reports) -> controller -> placer/ (pure) | assignments: the replicas of one node
    failure_domains: which losses of racks and datacenters a placement survives | sites: primary and standby
    join, address_change, topology_gossip: how nodes enter the cluster and find each other
    catalog: catalog_keys, catalog_records, indexes, schemas (run by schema_calls), graphs, saved_queries, registry
    foreign_keys, foreign_key_changes: references between collections, and the DDL checks that protect them
    exclusions: which jobs and catalog changes exclude each other
    releases: version compatibility | recovery, writeback: disaster recovery
"""
