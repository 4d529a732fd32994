"""Persists the progress of an import so that an interrupted one can resume."""

from __future__ import annotations

import os
import time
from collections.abc import Callable
from hashlib import sha1
from pathlib import Path
from typing import Any, Final

import msgspec

__all__ = ["Checkpoint", "state_path", "write_state"]

_FLUSH_INTERVAL_S: Final = 1.0


class _State(msgspec.Struct):
    row: int
    counts: list[int]
    has_created: bool = False
    deferred: list[int] = []


def state_path(identity: Any) -> Path:
    """Return the file for what an import must remember under an identity."""
    folder = Path(os.environ.get("XDG_STATE_HOME") or Path.home() / ".local" / "state") / "themis" / "imports"
    return folder / sha1(msgspec.json.encode(identity), usedforsecurity=False).hexdigest()


def write_state(path: Path, state: object) -> None:
    """Replace such a file atomically. Raises OSError."""
    part = path.with_suffix(".part")
    path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    part.write_bytes(msgspec.json.encode(state))
    part.replace(path)


class Checkpoint:
    """The last row of a file up to which every row is stored, except the deferred ones.

    Args:
        identity: Identifies the import: the file's current state, the destination and the read options.
    """

    def __init__(self, identity: Any) -> None:
        self._path = state_path(identity)
        self._is_usable, self._has_created = True, False
        self._written = time.monotonic()
        self._state: _State | None = None
        self._deferred: Callable[[], list[int]] = list

    def read(self) -> tuple[int, list[int]]:
        """Return the row (0 without a checkpoint) and the row counts up to it."""
        state = self._load()
        return state.row, state.counts

    def deferred(self) -> set[int]:
        """Return the rows before the checkpoint that are still to be stored."""
        return set(self._load().deferred)

    def has_created(self, *, now: bool) -> bool:
        """Whether this import created its collection, either `now` (which is persisted) or before an interruption."""
        self._has_created = self._load().has_created
        if now and not self._has_created:
            self._has_created = True
            self._state = _State(0, [], has_created=True)
            self.flush()
        return self._has_created

    def _load(self) -> _State:
        try:
            return msgspec.json.decode(self._path.read_bytes(), type=_State)
        except (OSError, msgspec.DecodeError):
            return _State(0, [])

    def restart(self) -> None:
        """Reset the checkpoint to the first row."""
        self.write(0, [])
        self.flush()

    def write(self, row: int, counts: list[int], deferred: Callable[[], list[int]] = list) -> None:
        """Record progress up to `row`. Flushed at most once a second, since rewriting rows is idempotent."""
        self._state = _State(row, counts, self._has_created)
        self._deferred = deferred
        if time.monotonic() - self._written > _FLUSH_INTERVAL_S:
            self.flush()

    def flush(self) -> None:
        """Write the checkpoint to disk. If that fails, the next import starts from the beginning."""
        if not self._is_usable or self._state is None:
            return
        self._written = time.monotonic()
        self._state.deferred = self._deferred()
        try:
            write_state(self._path, self._state)
        except OSError:
            self._is_usable = False

    def delete(self) -> None:
        """Delete the checkpoint of a completed import."""
        self._path.unlink(missing_ok=True)
