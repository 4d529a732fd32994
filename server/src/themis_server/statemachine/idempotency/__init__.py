"""The recorded results of writes, by which any leader answers a retry without applying it again.

Must not know: how a key is made from a request. See docs/internals/state-machine.md.

    idempotency         stores and finds the records
    record_generations  the records of plain writes, which are deleted a generation at a time
    record_pools        the records of transactions and queries, with a limit for each pool
    expiry_queue        finds the records that expire next
    recorded_update     the stored result of an update by key
"""
