"""A serving node's process id and URL, which it keeps in its data directory's lock file for `themis-server attach`."""

from __future__ import annotations

import os
from contextlib import suppress
from pathlib import Path
from typing import Final

__all__ = ["publish", "read", "withdraw"]

_FILE: Final = "lock"


def publish(data: Path, url: str) -> None:
    """Announce that this process serves the directory."""
    with suppress(OSError):  # a node must start on a full disk too
        (data / _FILE).write_text(f"{os.getpid()} {url}\n")


def withdraw(data: Path) -> None:
    """Remove the announcement, if there is one."""
    with suppress(OSError):  # a failed disk must not prevent a stop
        os.truncate(data / _FILE, 0)


def read(data: Path) -> str | None:
    """Return the announced URL; None if there is none, or its process has ended."""
    with suppress(FileNotFoundError, ProcessLookupError, ValueError):
        text = (data / _FILE).read_text()
        pid, url = text.split()
        os.kill(int(pid), 0)
        return url if text.endswith("\n") else None
    return None
