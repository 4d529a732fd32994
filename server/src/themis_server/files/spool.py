"""Where files wait while they are exported or imported: a folder that is emptied at each start."""

from __future__ import annotations

import shutil
from contextlib import suppress
from pathlib import Path


class Spool:
    """The folder, which leaves `reserve_bytes` of its disk to the data."""

    def __init__(self, path: Path, reserve_bytes: int) -> None:
        self.path = path
        self._reserve_bytes = reserve_bytes
        remove(path)

    def made(self) -> Path:
        """Return the folder, which is made when it is first needed: a node has to start on a full disk, too."""
        self.path.mkdir(mode=0o700, exist_ok=True)
        return self.path

    def room_bytes(self) -> int:
        """Return how much may still be written."""
        # Twice, so that it is never a waiting file for which writes are refused.
        return max(shutil.disk_usage(self.path.parent).free - 2 * self._reserve_bytes, 0)


def remove(folder: Path) -> None:
    """Remove a folder with all in it, if it is there."""
    with suppress(FileNotFoundError):
        shutil.rmtree(folder)
