"""The node's side of the tables of SQL (docs/internals/sql.md). Workers write their files (`worker.tables`).

Invariant: the tables of a statement are one state, with every earlier write and only what its caller may read.

    service        the entry point: resolves names, and takes each table from the cache or a worker
    fixed_state    the same for the statements of a transaction, which all see one state
    preparation    runs the worker as a query, until its reads show whole transactions
    cache          the tables of collections that have not changed since
    open_files     the descriptors of one statement
    descriptions   the types that a schema asks for; keys and indexes
"""
