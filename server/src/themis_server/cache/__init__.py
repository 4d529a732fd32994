"""In-memory caching of stored entities (`entities`).

Serves reads exactly as storage would. Invariant: a read never returns a value that was replaced before the read began.
Must not know: the meaning of an entity, or the caller.
"""
