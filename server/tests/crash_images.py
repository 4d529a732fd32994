"""Copies of directories that are in use."""

from __future__ import annotations

import shutil
from contextlib import suppress
from pathlib import Path


def crash_image(source: Path, target: Path) -> Path:
    """Copy a directory as a kill would leave it, starting over if a background job adds, ends or removes a file."""
    while True:
        before = _listing(source)
        try:
            shutil.copytree(source, target)
        except shutil.Error as error:
            if any(Path(file).exists() for file, _, _ in error.args[0]):
                raise
        else:
            if _listing(source) == before:
                return target
        shutil.rmtree(target)


def _listing(source: Path) -> dict[Path, int]:
    """Return the files, with the sizes of RocksDB's manifests: a grown one may name a table that was copied in part."""
    sizes = dict.fromkeys(source.rglob("*"), 0)
    for file in sizes:
        if file.name.startswith("MANIFEST-"):
            with suppress(FileNotFoundError):
                sizes[file] = file.stat().st_size
    return sizes
