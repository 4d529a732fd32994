"""Snapshots: one state of all shards, readable while writes go on.

    async with gateway.snapshots.open() as snapshot:
        await gateway.batches.read(gateway.context(snapshot.consistency), urns)     # any read of the gateway
        async for page in snapshot.entities(collection.id, shard_id): ...           # or shard by shard

Invariant: a snapshot has every write acknowledged before `open` was called, only whole transactions, and with each
write all that its client had written or read before. The catalog is not part of it.

    manager     `Snapshots`: shares rounds among requests, and keeps the views alive
    pacing      how often rounds may run
    rounds      the protocol that captures the views
    snapshot    `Snapshot`: what is read from them
"""
