"""Index reads on a node that lacks some shards: each is a probe that goes to all nodes in one round.

A query gets the same documents in the same order as if every shard were local.

    probes       the requests and their results
    store        the `Store` that sends them, caches the results, and batches them by speculative execution
    text_queries full-text queries and term statistics between nodes
"""
