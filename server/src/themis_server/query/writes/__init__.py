"""The write set of a query, and its commit by optimistic concurrency control (docs/internals/write-path.md).

atomic           the policy of a small transaction, with its `atomic_writes`
large            the policy of a large transaction, with its `large_writes`
streamed         the policy that commits each batch at once, with its `write_log` and `remainder`
context          what the evaluations share
write_set        one record for each written document
journal          the replicated record of a query's idempotency key
pending_write    a row on its way into the write set
missed_searches  makes concurrent UPSERTs insert once, with `committed_examples` for unselective indexes
example_index    the hash index of an UPSERT
placeholders     stand for revisions until the commit
tracking_store   records reads, and applies each `overlay` of uncommitted documents
search_warnings  the warning about a search that has to scan
seen_versions    detects lost updates among the reads that no commit validates
"""
