"""How far an import has come, kept in a small file: one that broke off goes on there."""

from __future__ import annotations

import os
import time
from hashlib import sha1
from pathlib import Path
from typing import Any, Final

import msgspec

__all__ = ["Checkpoint"]

_EVERY_S: Final = 1.0


class _State(msgspec.Struct):
    row: int
    counts: list[int]
    has_created: bool = False


class Checkpoint:
    """The last row of a file up to which all is stored.

    Args:
        identity: What makes an import the same: the file as it is now, where it goes to, and how it is read.
    """

    def __init__(self, identity: Any) -> None:
        folder = Path(os.environ.get("XDG_STATE_HOME") or Path.home() / ".local" / "state") / "themis" / "imports"
        self._path = folder / sha1(msgspec.json.encode(identity), usedforsecurity=False).hexdigest()
        self._is_usable, self._has_created = True, False
        self._written = time.monotonic()
        self._state: _State | None = None

    def read(self) -> tuple[int, list[int]]:
        """The row, and what was counted up to there; 0 if there is none."""
        state = self._kept()
        return state.row, state.counts

    def has_created(self, *, now: bool) -> bool:
        """Whether this import has created its collection: `now`, which is kept, or before it broke off."""
        self._has_created = now or self._kept().has_created
        if now:
            self._state = _State(0, [], has_created=True)
            self.keep()
        return self._has_created

    def _kept(self) -> _State:
        try:
            return msgspec.json.decode(self._path.read_bytes(), type=_State)
        except (OSError, msgspec.DecodeError):
            return _State(0, [])

    def restart(self) -> None:
        """Begin with the first row again."""
        self.write(0, [])
        self.keep()

    def write(self, row: int, counts: list[int]) -> None:
        """Note that all is stored up to a row; kept once a second, for what is written twice is the same."""
        self._state = _State(row, counts, self._has_created)
        if time.monotonic() - self._written > _EVERY_S:
            self.keep()

    def keep(self) -> None:
        """Keep what was noted. Where nothing can be kept, the next import begins anew."""
        if not self._is_usable or self._state is None:
            return
        self._written = time.monotonic()
        part = self._path.with_suffix(".part")
        try:
            self._path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
            part.write_bytes(msgspec.json.encode(self._state))
            part.replace(self._path)
        except OSError:
            self._is_usable = False

    def forget(self) -> None:
        """The import is complete."""
        self._path.unlink(missing_ok=True)
