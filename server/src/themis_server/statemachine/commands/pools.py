"""The pool in which a command stores its idempotency record. `idempotency.record_pools` explains pools."""

from __future__ import annotations

from enum import IntEnum
from typing import Final, NamedTuple

POOL_ID_BYTES: Final = 9
"""The origin, and a hash of the tenant."""
_GENERATED_RETENTION_MS: Final = 3_600_000


class KeyOrigin(IntEnum):
    """Who made an idempotency key, which decides what a full pool does. The numbers are stored."""

    SERVER = 0
    """For locks, and the steps of work that has been admitted. The pool has no limit."""
    CALLER = 1
    """A full pool refuses new keys. Those of all the following origins evict their oldest."""
    GENERATED = 2
    """For the retries of one call. Only release 0.6 uses pools of this origin, which keep a record for an hour."""
    UNKNOWN = 3
    """The pools that keep generated keys for the whole retention. Up to 0.8, also keys that looked generated."""
    UNKNOWN_UUID = 4
    """Only in the records and messages of 0.8 and earlier."""


# A plain number, because every keyed write compares with it on each replica.
GENERATED_ORIGIN = int(KeyOrigin.GENERATED)


class Pool(NamedTuple):
    """Where a command stores its record, and how many records may be there."""

    id: bytes
    records_max: int

    def expiry(self, wanted_ms: int, now_ms: int) -> int:
        """Return when a new record expires."""
        return min(wanted_ms, now_ms + _GENERATED_RETENTION_MS) if self.id[0] == GENERATED_ORIGIN else wanted_ms


class PoolFull(NamedTuple):
    """The result of a command whose new key has no room; nothing was written or recorded."""

    records: int
    records_max: int
    wait_ms: int
    """Until the next record expires."""
