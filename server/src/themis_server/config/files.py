"""Checks that files named in settings exist, are readable, and are private if they hold keys."""

from __future__ import annotations

import os
import stat
from collections.abc import Mapping
from pathlib import Path
from typing import Final

__all__ = ["check_key_permissions", "check_readable"]

_WORLD: Final = stat.S_IRWXG | stat.S_IRWXO


def check_readable(section: str, paths: Mapping[str, str]) -> list[str]:
    """Return a line for each missing or unreadable file; `paths` maps setting keys to paths ("" for none)."""
    problems = []
    for key, path in paths.items():
        if path and not Path(path).is_file():
            problems.append(f"{section}.{key}: there is no file {path}")
        elif path and not os.access(path, os.R_OK):
            problems.append(f"{section}.{key}: this user cannot read {path}")
    return problems


def check_key_permissions(setting: str, path: str) -> list[str]:
    """Return a line if the private key at `path` ("" for none) can be read by other users."""
    key = Path(path)
    if path and key.is_file() and key.stat().st_mode & _WORLD:
        return [f"{setting}: {key} can be read by other users; make it `chmod 600`"]
    return []
