"""What a request carries to the shards and back. Nothing here reads or writes a shard.

context               the request context
access                whether a principal may act
bindings              keeps a statement or a batch on its collections when names change
collection_usage      the collections that a request reads and writes, for the audit log
idempotency_keys      idempotency keys, and the pools of their records
token_cipher          encrypts what a restricted caller keeps between requests
session, provenance   session tokens; which replicas served a request
"""
