"""Evaluates a query that writes, and commits it by optimistic concurrency control (docs/internals/write-path.md).

executor         chooses the commit policy, and keeps the journal of an idempotency key
atomic           the policy of one transaction, with its `atomic_writes`; `query.parts` is that of several
streamed         the policy that commits each batch at once, with its `write_log` and `remainder`
retries          why an evaluation is abandoned, and the loop that repeats it
context          what the evaluations share
write_set        one record for each written document
script_cascades  adds the cascades of a script's statement to it
pending_write    a row on its way into the write set
missed_searches  makes concurrent UPSERTs insert once, with `committed_examples` for unselective indexes
records          a list that spills
placeholders     stand for revisions until the commit
tracking_store   records reads, and applies each `overlay` of uncommitted documents
seen_versions    detects lost updates among the reads that no commit validates; `version_runs` spills them
"""
