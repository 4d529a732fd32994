"""Query workers: separate processes that run one query at a time and are reused for the next.

A query in a worker cannot block the node's event loop, and can always be stopped by killing the process. Invariants: a
worker dies with its fork server, which dies with its node; a reused worker holds no state of an earlier query. Must
not know: HTTP, replication, authorization.

    node ──(control socket: fork, kill)──> fork server ──fork──> worker, worker, ...
      └──────────(one socket per worker: commands, rows, data requests)──────┘

    launcher              starts every kind of child process of a node; `child_setup` is the side of the child
    pool, connection      the node's side (asyncio): idle workers, and the connection to each
    fork_server           forks a worker in half a millisecond: single-threaded, with everything imported
    process               the worker's main loop, in blocking code
    messages, channel     the protocol (with `write_messages`), and the worker's end of the socket
    store                 the reads of a query: from a snapshot, or through the node (`remote_scan`)
    write_clients         its commits, locks and questions about constraints, which the node serves
    snapshot              the node's shards, read directly from its RocksDB files
    secondary_indexes     index scans in a snapshot; `index_verification` checks an index against the documents
    columns               column files, merged with the writes since they were built; `open_files` keeps them mapped
    search_indexes        finds a query's vector and full-text indexes, which `segment_reader` keeps current
    segment_writer        builds, flushes and merges their segments, as background jobs
    neighbor_search       the k-nearest-neighbor search in such segments; `fulltext` is the text search
    row_mask              the rows of either search that can pass a query's filters
    decrypted_copies      an encrypted node's derived files in memory; workers ask for them with `shared_memory`
    batches, api_models   rows as JSON batches of bounded size; statistics, warnings and plans as API models
    language              the AQL reference for editors
    offload               helper processes for other work that may take long; `offload_process` is their main loop
    bulk, bulk_pool       other processes, which produce sorted runs and SST files; `bulk_process` is their main loop
    pinned_view           has one of those read a view that the node has pinned; `view_host` is its side
    memory, backoff       memory limits and accounting; delays after write conflicts
"""
