"""The ThemisDB reference server: one process is one node.

Its packages form layers, and imports only go down::

    main, cli, node          entry points and the assembly of a node
    api                      HTTP server and request handlers
    conversion               changes the placement of a namespace
    admin | files            cluster administration | exports and imports
    backup | repair          backups and restores | finds damaged data, and rebuilds replicas from their peers
    coordinator              distributed query execution
    maintenance              background work on whole shards
    gateway                  the data-access layer: routes reads and writes to shards
    derived                  column, vector and full-text files built from the data
    shard                    one replica: proposals and reads
    replication | jobs       Raft and its log | the registry of long-running work
    cache | metadata         entity cache | topology and catalog
    statemachine             the deterministic commands that Raft applies
    worker, query            query worker processes; the AQL parser, planner and executor
    schema | timeseries      JSON Schema validation | time series formats and aggregation
    indexes, storage         index formats; the key layout and RocksDB
    peer                     node-to-node transport
    admission                paces background work, and shares capacity among tenants
    security | observability TLS and certificates | logs and metrics
    config, clock, errors, ids, polling, quotes, threads

This module holds only the version, so that importing it is cheap.
"""

__version__ = "0.9.0"

__all__ = ["__version__"]
