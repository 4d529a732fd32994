"""In-memory caching of stored entities and index lookups (`entities`), with its policy (`segments`), Bloom filters
(`bloom`) and the keys that survive a restart (`hot_set`).

Serves reads exactly as storage would. Invariant: a read never returns a value that was replaced before the read began.
Must not know: the meaning of an entity, or the caller.
"""
