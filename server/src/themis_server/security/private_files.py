"""Writes files that only their owner can read, so that a crash leaves either the old content or the new."""

from __future__ import annotations

import os
from pathlib import Path

__all__ = ["rename_durably", "sync_directory", "write_private"]


def write_private(file: Path, content: bytes) -> None:
    """Create or replace a file with mode 0600; raises `OSError`."""
    partial = file.with_name(f"{file.name}.partial")
    partial.unlink(missing_ok=True)
    with open(os.open(partial, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb") as stream:
        stream.write(content)
        stream.flush()
        os.fsync(stream.fileno())
    rename_durably(partial, file)


def rename_durably(source: Path, target: Path) -> None:
    """Rename a file or a directory, and sync the directory that then holds it; raises `OSError`."""
    if source.is_dir():
        sync_directory(source)
    source.replace(target)
    sync_directory(target.parent)


def sync_directory(directory: Path) -> None:
    """Make the names in a directory durable; raises `OSError`."""
    descriptor = os.open(directory, os.O_RDONLY | os.O_DIRECTORY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)
