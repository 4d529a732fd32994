"""Entity versions: a hybrid logical clock in 53 bits, so that a double represents every version exactly.

    version = milliseconds since 2024-01-01T00:00:00Z (41 bits, until 2093) << 12 | counter (12 bits)

The leader proposes with a reading of its clock; the state machine takes the greater of that and the last version plus
one. A shard's versions thus increase strictly in log order regardless of the clocks, across failover, deletion and
re-creation. A burst of more than 4,096 writes in a millisecond borrows from the following milliseconds. A reading that
would exhaust the version space is ignored (`CLOCK_MAX`).

Source: Kulkarni et al., "Logical Physical Clocks", 2014.
"""

from __future__ import annotations

EPOCH_UNIX_MS = 1_704_067_200_000
COUNTER_BITS = 12
VERSION_MAX = (1 << 53) - 1
CLOCK_MAX = VERSION_MAX - (1 << 48)
"""The greatest accepted clock reading, in 2091. The versions above it leave room for 2.8e14 writes per shard."""


def from_unix_ms(unix_ms: int) -> int:
    """Return the first version of a millisecond; 0 before the epoch of versions, capped at the greatest version."""
    return min(max(unix_ms - EPOCH_UNIX_MS, 0) << COUNTER_BITS, VERSION_MAX)


def to_unix_ms(version: int) -> int:
    """Return the millisecond (Unix time) of `version`; a burst may have borrowed it from the future."""
    return (version >> COUNTER_BITS) + EPOCH_UNIX_MS
