"""Commits a query's writes through the gateway, whether it ran inline or on a worker.

committer         transactions, streamed writes and reservations
atomic_requests   the isolation that a query asks for
unlocked_reads    validates the reads that have neither versions nor locks
query_record      the journal of an idempotency key
locks             exclusive locks on collections
"""
