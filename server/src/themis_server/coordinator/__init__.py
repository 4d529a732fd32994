"""The query coordinator: admits client queries, runs them inline or on workers, and serves their cursors.

Invariants: a query ends exactly once, and every waiter learns why; the last batch can be fetched again if its response
was lost; bind parameter values are never shown or logged. Must not know: HTTP, the semantics of AQL.

    query_manager          the entry point: all queries of this node
    request, response      a query with its options and limits; the encoding of result batches
    running_query          one query on a worker: state, time limit, cursor; `finished` retains its last batch
    admission              limits concurrent queries and queues the rest
    spill_quota            limits the temporary files of queries
    statements             the statement cache
    inline                 runs short queries on the event loop; `inline_commit` commits them
    inline_attempt         one evaluation, in a `time_slice` that the `inline_scheduler` gives it
    inline_store           its store, with `inline_reader`, `inline_scatter` and `inline_vectors`
    shared_setup           sends only one of the first executions to a worker, if they lack a collection or index files
    result_cache           results that are valid while their collections are unchanged
    data_service           serves a worker's data requests; `committer` its writes, `locks` its exclusive locks
    column_session         serves its requests about column files
    fragments              the parts of a distributed query that run next to the data
    cluster_queries        cursors, fragments, listing and stopping across nodes
    detached               queries that outlast their connection
    generated_queries      server-written AQL, for `graph_search` and `vector_search`
    documents              find, update and delete without AQL; sequences
    search                 the search box, compiled to AQL
    document_filters       the JSON filters of those, of vector searches and change feeds
    index_verifier         checks an index against its documents on every node
    search_index_status    what declared vector and full-text indexes cover, and their progress on every node
    failures               the errors that clients get
    query_info, slow_log, slow_statements, query_metrics    observability
"""
