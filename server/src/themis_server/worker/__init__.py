"""Query workers: separate processes that run one query at a time and are reused for the next.

A query in a worker cannot block the node's event loop, and can always be stopped by killing the process. Invariants: a
worker dies with its fork server, which dies with its node; a reused worker holds no state of an earlier query. Must not
know: HTTP, replication, authorization.

    node ──(control socket: fork, kill)──> fork server ──fork──> worker, worker, ...
      └──────────(one socket per worker: commands, rows, data requests)──────┘

Each part imports only those below it.

    process               the worker's main loop, in blocking code
    tables/               the tables of SQL, as Parquet files
    bulk/                 other processes, which produce sorted runs and SST files
    pool, connection      the node's side (asyncio): idle workers, and the connection to each
    decrypted_copies      an encrypted node's derived files in memory
    store                 the reads of a query: from a snapshot, or through the node
    write_clients         its commits, locks and questions about constraints, which the node serves
    search/               vector and full-text indexes
    reads/                the node's shards, read from its files or through it
    protocol/             the messages between a node and its workers
    processes/            starts and limits every kind of child process
    batches, api_models   rows as JSON batches of bounded size; statistics, warnings and plans as API models
    language, backoff     the AQL reference for editors; delays after write conflicts
"""
