"""What a query exchanges with its node in order to write. It has messages and protocols, and evaluates nothing.

Invariant: in a serializable transaction, every committed document that can affect a result enters the read set, through
`writes.tracking_store`.

writing_store   the services of the node: commits, locks, and questions about constraints
message         the writes and reads of one commit
reads           what a statement has read, as its commit gets it
read_set        records those reads; `read_log` and `ordered_reads` do so for one collection
pending         an open transaction as a statement gets it
constraints     what unique indexes and foreign keys require of writes
retries         why an evaluation is abandoned, and the loop that repeats it
"""
