"""Runs the tests of derived files on plaintext and on encrypted ones."""

from __future__ import annotations

import os
import shutil
from collections.abc import Collection
from pathlib import Path

import pytest

from themis_server.indexes.derived_files import PLAINTEXT_FILES, DerivedFiles, EncryptedFiles
from themis_server.security.data_keys import DataKeys


class _UnlimitedMemory:
    """Decrypts a file whenever it is asked to, into a directory."""

    def __init__(self, folder: Path) -> None:
        self.files = EncryptedFiles(DataKeys({1: os.urandom(32)}), self)
        self._copy = folder / "copy"

    def locate(self, path: Path) -> Path:
        self._copy.unlink(missing_ok=True)
        with self.files.open(path) as source, self._copy.open("wb") as target:
            shutil.copyfileobj(source, target)
        return self._copy

    def reserve(self, size: int) -> None:
        assert size > 0

    def keep_only(self, paths: Collection[str]) -> None:
        raise AssertionError("nothing was refused")


@pytest.fixture(params=["plaintext", "encrypted"])
def derived_files(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> DerivedFiles:
    return (
        PLAINTEXT_FILES if request.param == "plaintext" else _UnlimitedMemory(tmp_path_factory.mktemp("memory")).files
    )
