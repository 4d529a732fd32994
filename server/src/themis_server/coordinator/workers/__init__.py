"""The node's side of a query that runs on a worker. Invariant: a query ends exactly once, and every waiter learns why.

admission           limits concurrent queries and queues the rest
running_query       state, time limit and cursor
data_service        serves the worker's data requests, with the next two
column_session      requests about column files
fallback_snapshot   one state for a worker that cannot read all shards from files
fragments           the parts of a distributed query that run next to the data
query_routing       names the routing strategy of a query
spill_quota         limits the temporary files of queries
index_verifier      checks an index against its documents on every node
"""
