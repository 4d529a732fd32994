"""The directory for temporary import and export files; emptied at each start."""

from __future__ import annotations

import shutil
from contextlib import suppress
from pathlib import Path

from themis_server.security.data_keys import THROWAWAY, DataKeys


class Spool:
    """The spool directory, which leaves `reserve_bytes` of its disk free for the database.

    On an encrypted node, `keys` holds the throwaway key of its files.
    """

    def __init__(self, path: Path, reserve_bytes: int, keys: DataKeys | None = None) -> None:
        self.path = path
        self.keys = keys
        self._reserve_bytes = reserve_bytes
        remove(path)

    @property
    def key(self) -> bytes | None:
        """The key of its files, for another process."""
        return None if self.keys is None else self.keys.by_number[THROWAWAY]

    def ensure_dir(self) -> Path:
        """Create the directory if needed and return it. Lazy, because a node must also start on a full disk."""
        self.path.mkdir(mode=0o700, exist_ok=True)
        return self.path

    def available_bytes(self) -> int:
        """Return how many bytes may still be spooled."""
        # Twice the reserve, so that a spooled file never causes writes to be rejected.
        return max(shutil.disk_usage(self.path.parent).free - 2 * self._reserve_bytes, 0)


def remove(folder: Path) -> None:
    """Remove a directory tree if it exists."""
    with suppress(FileNotFoundError):
        shutil.rmtree(folder)
