"""Catalog changes that involve more than the catalog: checks in the shards, and waits for other nodes.

catalog               idempotency records, and drops that remove data
collection_changes    truncate and rename
retained_erasure      erases a document from the collections that drops retain
graphs                named graphs
violations            what is wrong with the documents that a validation has found
catalog_broadcast     waits until the other nodes have seen a change
sequence_suspension   suspends sequences after a recovery from quorum loss
"""
