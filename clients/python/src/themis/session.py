"""Session consistency: the highest version of each shard that a client has seen.

Every response reports versions (`Themis-Session: shard_001:347839217664000,...`). The client keeps the maximum per
shard and sends it with replica reads. The replica waits until it has caught up, which gives read-your-writes and
monotonic reads on any replica.
"""

from __future__ import annotations

import re
import threading
from typing import Final

from themis.errors import ConfigurationError

__all__ = ["HEADER", "HEADER_BYTES_MAX", "Session"]

HEADER: Final = "Themis-Session"
HEADER_BYTES_MAX: Final = 8000
"""The largest session token that fits in a header line, with a margin."""

_EPOCH: Final = "_epoch"
_SHARDS_MAX: Final = 4096
_VERSION_MAX: Final = (1 << 53) - 1
_ENTRY: Final = re.compile(r"([A-Za-z0-9_][A-Za-z0-9_.-]{0,62}):([1-9][0-9]{0,15})", re.ASCII)


class Session:
    """The greatest version of each shard that was seen. Threads share it."""

    __slots__ = ("_lock", "_seen")

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._seen: dict[str, int] = {}

    def note(self, text: str) -> None:
        """Merge the session header of a response, ignoring malformed entries."""
        for part in text.split(","):
            entry = _entry(part)
            # Check without the lock first: usually nothing is new, and versions only grow.
            if entry is not None and entry[1] > self._seen.get(entry[0], 0):
                self._advance(*entry)

    def merge(self, token: str) -> None:
        """Merge a token as `token()` gives it; raises ConfigurationError, and merges nothing, if it is none."""
        if not token:
            return
        entries: list[tuple[str, int]] = []
        for part in token.split(","):
            entry = _entry(part)
            if entry is None:
                raise ConfigurationError(
                    f"invalid session token: expected comma-separated shard_id:version, not {part[:80]!r}"
                )
            entries.append(entry)
        for entry in entries:
            self._advance(*entry)

    def forget(self) -> None:
        """Reset the session."""
        with self._lock:
            self._seen = {}

    def token(self) -> str:
        """Return the session token, ordered by shard ID; empty if nothing was seen."""
        with self._lock:
            entries = sorted(self._seen.items())
        return ",".join([f"{shard_id}:{version}" for shard_id, version in entries])

    def entry(self, shard_id: str) -> str:
        """What a read of one shard needs: its version, and the epoch in case the key has moved. May be empty."""
        seen = self._seen
        return ",".join([f"{name}:{seen[name]}" for name in (_EPOCH, shard_id) if name in seen])

    def _advance(self, shard_id: str, version: int) -> None:
        with self._lock:
            known = self._seen.get(shard_id)
            if known is None and len(self._seen) >= _SHARDS_MAX:
                return
            if known is None or version > known:
                self._seen[shard_id] = version


def _entry(text: str) -> tuple[str, int] | None:
    found = _ENTRY.fullmatch(text.strip(" \t"))
    if found is None:
        return None
    version = int(found[2])
    return (found[1], version) if version <= _VERSION_MAX else None
