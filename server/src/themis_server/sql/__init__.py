"""Read-only SQL, which DuckDB runs in confined processes.

Invariant: such a process may be taken over by its caller. It gets only what that caller may read, never serves another,
and nothing that it sends is trusted. Only `engine` imports DuckDB.

    sessions    the entry point: admits a caller's statements
    statement   runs one under the limits of queries; `errors` are what its client gets if it fails
    transaction holds one state for several statements
    pool        keeps idle processes, each for its caller
    messages    what the node and a process say to each other
    tables/     gives a statement the collections that it names, as files
    processes   the node's side: forks a process, and runs statements in it
    postgres/   the tokens and types of the PostgreSQL protocol
    engine/     the process
"""
