"""Queries that run detached from their connection.

Invariants: a query has a replicated status before it starts, and is never started twice.

    status       the status, and its replicated record
    execution    one query on this node, with its `stored_rows`
    job          its entry in the job registry, which pauses and paces it
    service      starts queries, and finds them from any node
"""
