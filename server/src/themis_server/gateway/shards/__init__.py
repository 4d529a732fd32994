"""Operations on shards, wherever their replicas are. Callers name shards and collection ids, never collection names.

operations                read, write, page, count and drop
calls, job_results        the calls that the dispatcher makes for them, and their results
scatter                   index reads of all shards, with one request to each node
local_state               which shards a query may read directly from this node's files
index_progress, schemas   how far all shards have built an index or enforce a schema
versions                  raises the versions of shards to a common one
"""
