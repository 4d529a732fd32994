"""The ordered key-value engine and the layout of its keys and values.

Stores pairs of byte strings durably and in order, behind the `Engine` protocol, which `rocks` implements.
Invariant: a write batch is applied atomically; nothing is durable until `sync()` has returned.
Must not know: what a document, a shard or a Raft entry means. Only `binding` imports rocksdict and themis-rocks.

`rocks` and `rocks_ingestion` form a cycle. The latter has the bodies of two methods of `RocksEngine`, which call many
of its others, so a protocol between them would only repeat the class.
"""
