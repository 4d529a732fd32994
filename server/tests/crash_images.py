"""Copies of directories that are in use."""

from __future__ import annotations

import shutil
from pathlib import Path


def crash_image(source: Path, target: Path) -> Path:
    """Copy a directory as a kill would leave it, starting over if a background job adds or removes a file."""
    while True:
        before = set(source.rglob("*"))
        try:
            shutil.copytree(source, target)
        except shutil.Error as error:
            if any(Path(file).exists() for file, _, _ in error.args[0]):
                raise
        else:
            if set(source.rglob("*")) == before:
                return target
        shutil.rmtree(target)
