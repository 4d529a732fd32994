"""Cluster metadata: the topology and the catalog, held in a small transactional key-value store.

Answers from memory which shard owns a hash and which collections exist, changes both atomically, and manages node
liveness, joins and replica placement. Invariants: every topology change increments the epoch, a node never acts on an
older epoch than it has seen, and collection ids are never reused. This package knows nothing about entities.

Each part imports only those below it.

    controller    runs the placer on one node of the cluster
    placer/       plans replica placement and leader balancing
    rebalance/    decides which hash ranges move
    membership/   how nodes enter the cluster, find each other and report their health
    recovery/     plans disaster recovery
    ddl/          the catalog changes that need checks of their own
    etcd/         the store in an external etcd cluster
    catalog/      namespaces, collections and all that belongs to them
    topology/     nodes, shards and the token table
    stores/       the protocol of the store, the embedded one, and a copy on disk
"""
