"""Session consistency: the highest version of each shard that a client has seen.

Every response reports versions (`Themis-Session: shard_001:347839217664000,...`). The client keeps the maximum per
shard and sends it with replica reads. The replica waits until it has caught up, which gives read-your-writes and
monotonic reads on any replica.

A token of many shards is folded: it lists the newest, and `_floor`, a version that every shard must have reached.
"""

from __future__ import annotations

import heapq
import re
import threading
from typing import Final

from themis.errors import ConfigurationError

__all__ = ["HEADER", "HEADER_BYTES_MAX", "Session"]

HEADER: Final = "Themis-Session"
HEADER_BYTES_MAX: Final = 8000
"""The largest session token that fits in a header line, with a margin."""

_EPOCH: Final = "_epoch"
_FLOOR: Final = "_floor"
_SHARDS_MAX: Final = 4096
_FOLDED_SHARDS: Final = 64
_VERSION_MAX: Final = (1 << 53) - 1
# Goes with every floor. Release 0.4 ignores the floor, but reads strongly for an epoch that it does not have.
_FLOOR_GUARD: Final = f"{_EPOCH}:{_VERSION_MAX}"
_ENTRY: Final = re.compile(r"([A-Za-z0-9_][A-Za-z0-9_.-]{0,62}):([1-9][0-9]{0,15})", re.ASCII)


class Session:
    """The greatest version of each shard that was seen. Threads share it."""

    __slots__ = ("_bytes", "_entries", "_lock", "_seen", "_whole")

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._seen: dict[str, int] = {}
        # The text of each current entry, their length with commas, and the token until it changes.
        self._entries: dict[str, str] = {}
        self._bytes = 0
        self._whole: str | None = ""

    def note(self, text: str) -> None:
        """Merge the session header of a response, ignoring malformed entries."""
        for part in text.split(","):
            if part == self._entries.get(part.partition(":")[0]):
                continue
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
        if [version for name, version in entries if name == _EPOCH] == [_VERSION_MAX]:
            # In a token of release 0.4 the guard has replaced the real epoch. Only strong reads are safe then.
            entries.append((_EPOCH, _VERSION_MAX - 1))
        for entry in entries:
            self._advance(*entry)

    def forget(self) -> None:
        """Reset the session."""
        with self._lock:
            self._seen, self._entries, self._bytes, self._whole = {}, {}, 0, ""

    def token(self) -> str:
        """Return the session token, folded if it would not fit into a header; empty if nothing was seen."""
        if (whole := self.whole()) is not None:
            return whole
        with self._lock:
            shards = dict(self._seen)
        kept: dict[str, int] = {name: shards.pop(name) for name in (_EPOCH, _FLOOR) if name in shards}
        for name in heapq.nlargest(_FOLDED_SHARDS, shards, key=shards.__getitem__):
            kept[name] = shards.pop(name)
        if shards:
            kept.setdefault(_EPOCH, 1)
            kept[_FLOOR] = max(kept.get(_FLOOR, 0), *shards.values())
        return ",".join([_render(name, kept[name]) for name in sorted(kept)])

    def whole(self) -> str | None:
        """What a read of any shards needs; None if that does not fit into a header."""
        with self._lock:
            if self._whole is None and self._bytes - 1 <= HEADER_BYTES_MAX:
                self._whole = ",".join([self._entries[name] for name in sorted(self._entries)])
            return self._whole

    def entry(self, shard_id: str) -> str:
        """What a read of one shard needs: its version, the floor, and the epoch in case the key has moved."""
        entries = self._entries
        return ",".join([entries[name] for name in (_EPOCH, _FLOOR, shard_id) if name in entries])

    def _advance(self, name: str, version: int) -> None:
        if name == _EPOCH and version == _VERSION_MAX:
            version = 1  # the floor's guard must not hide the real epoch; nodes expect one beside it
        with self._lock:
            if len(self._seen) >= _SHARDS_MAX and name not in self._seen and name != _EPOCH:
                name = _FLOOR
            known = self._seen.get(name)
            if known is None or version > known:
                text = _render(name, version)
                self._bytes += len(text) + 1 if known is None else len(text) - len(self._entries[name])
                # The text comes first: a thread that finds the version in `note` goes on to read without the lock.
                self._entries[name] = text
                self._seen[name], self._whole = version, None


def _render(name: str, version: int) -> str:
    return f"{_FLOOR_GUARD},{name}:{version}" if name == _FLOOR else f"{name}:{version}"


def _entry(text: str) -> tuple[str, int] | None:
    found = _ENTRY.fullmatch(text.strip(" \t"))
    if found is None:
        return None
    version = int(found[2])
    return (found[1], version) if version <= _VERSION_MAX else None
