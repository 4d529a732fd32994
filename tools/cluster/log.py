"""Reads a node's log file, to which every restart of the node appends."""

from __future__ import annotations

import json
import mmap
from collections.abc import Iterator
from pathlib import Path
from typing import Any, BinaryIO

__all__ = ["append_to", "events"]


def append_to(path: Path) -> BinaryIO:
    """Open a log for appending, terminating any partial line left by a killed process."""
    path.parent.mkdir(parents=True, exist_ok=True)
    path.touch(mode=0o600)  # it may hold the texts of queries
    log = path.open("a+b")
    if log.tell() > 0:
        log.seek(-1, 2)
        if log.read(1) != b"\n":
            log.write(b"\n")
            log.flush()
    return log


def events(path: Path) -> Iterator[dict[str, Any]]:
    """Yield the JSON lines of a log. Raise `ValueError` for a malformed one.

    A partial line that ends at a page boundary is skipped: Linux checks for fatal signals between the pages of a write,
    so a killed process can leave one.
    """
    end = 0
    for line in path.read_bytes().splitlines(keepends=True):
        end += len(line)
        if not line.startswith(b"{"):
            continue
        text = line.rstrip(b"\n")
        try:
            yield json.loads(text)
        except ValueError as error:
            if (end - len(line) + len(text)) % mmap.PAGESIZE:
                raise ValueError(f"{path}: {text.decode(errors='replace')}") from error
