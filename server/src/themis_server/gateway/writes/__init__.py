"""The write path of single shards.

Invariant: a write that may have been applied is sent again only if it is idempotent.

    path          validate, encode, route and propose
    typed_batches merges the typed puts of a batch with the stored documents
    waves         divides the writes of a request into commands
    retry         the one retry loop
    former_keys   idempotency keys from before a conversion or a change of the access mode
"""
