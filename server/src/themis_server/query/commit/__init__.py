"""What a query exchanges with its node in order to write. It has messages and protocols, and evaluates nothing.

writing_store   the services of the node: commits, locks, and questions about constraints
message         the writes and reads of one commit
reads           what a statement has read
pending         an open transaction as a statement gets it
constraints     what unique indexes and foreign keys require of writes
retries         why an evaluation is abandoned, and the loop that repeats it
"""
