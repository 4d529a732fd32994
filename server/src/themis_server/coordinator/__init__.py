"""The query coordinator: admits client queries, runs them inline or on workers, and serves their cursors.

Invariants: a query ends exactly once, and every waiter learns why; the last batch can be fetched again if its response
was lost; bind parameter values are never shown or logged. Must not know: HTTP, the semantics of AQL.

Each part imports only those below it.

    endpoints/           graph and vector searches and saved queries, which run as AQL
    search/              the search box, compiled to AQL
    documents/           find, update and delete without AQL; sequences
    detached/            queries that outlast their connection
    forwarding           sends the queries of a colocated namespace to a node with its shard
    cluster_queries      cursors, fragments, listing and stopping across nodes
    query_manager        the entry point: all queries of this node
    monitoring/          listings, the slow query log and metrics
    inline/              runs short queries on the event loop
    workers/             runs queries on workers, and serves their requests
    point_cursors        serves the calls of `POINTS()` to both
    writes/              commits a query's writes
    result_cache         results that are valid while their collections are unchanged
    response             the encoding of result batches
    failures             the errors that clients get
    request              a query with its options and limits
    document_filters     the JSON filters of finds, vector searches and change feeds
"""
