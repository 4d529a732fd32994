"""Index reads on a node that lacks some shards: each is a probe that goes to all nodes in one round.

A query gets the same documents in the same order as if every shard were local.

    probes       the requests and their results
    store        the `Store` that sends them, caches the results, and batches them by speculative execution
    pushdown     which filters, sorts and limits of a plan travel with a probe
    selection    evaluates those on the node that has the documents
    read_ahead   batches the probes of a loop's rows
    searches     full-text and vector search over all nodes
    text_queries full-text queries and term statistics between nodes
    short_reads  prefers probes to fragments while few documents match
"""
