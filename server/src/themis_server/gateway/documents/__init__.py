"""Prepares writes for their shards, for the write path and transactions alike. It proposes nothing.

validation          validates documents against their schema, and fills in defaults
sequence_defaults   gives them the numbers of sequences
backfilled          gives stored documents the defaults of a schema whose backfill has not ended
typed_puts          gives a put with a writer schema what it keeps of the stored document
edge_endpoints      normalizes `_from` and `_to`
commands            builds state machine commands, and the errors of their outcomes
"""
