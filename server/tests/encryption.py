"""What the tests of encryption at rest share."""

from __future__ import annotations

import os
from importlib.util import find_spec
from pathlib import Path

import pytest

from themis_server.security.data_keys import DataKeys
from themis_server.storage.binding import Binding
from tools import rocks


def need_extension() -> None:
    """Skip the test on a machine that cannot build themis-rocks. Elsewhere `./themis test` has installed it."""
    if find_spec("themis_rocks") is None and (why := rocks.obstacle()):
        pytest.skip(f"NOT TESTED: {why}")


def encrypting_binding() -> Binding:
    """Return a binding with one new data key."""
    need_extension()
    return Binding(DataKeys({1: os.urandom(32)}))


def files_below(*directories: Path) -> list[Path]:
    """Return the files that are not empty."""
    found = (path for directory in directories for path in directory.rglob("*"))
    return sorted(path for path in found if path.is_file() and path.stat().st_size)


def files_with(marker: bytes, *directories: Path) -> list[Path]:
    """Return the files that contain a marker, as it is or in hex."""
    forms = (marker, marker.hex().encode(), marker.hex().upper().encode())
    return [file for file in files_below(*directories) if any(map(file.read_bytes().__contains__, forms))]


def contents(directory: Path) -> dict[Path, bytes | None]:
    """Return everything below a directory, to compare it later."""
    return {path: path.read_bytes() if path.is_file() else None for path in directory.rglob("*")}
