"""What the tests of real processes share."""

from __future__ import annotations

import ctypes
import os
from collections.abc import Iterator
from pathlib import Path

import pytest

from server.tests.encryption import need_extension
from server.tests.process import Fleet
from tools import matrices, node_keys


def pytest_addoption(parser: pytest.Parser) -> None:
    group = parser.getgroup("themis")
    group.addoption("--kills", type=int, default=8, help="how often the crash test kills the node (8)")
    group.addoption("--fuzz-requests", type=int, default=1500, help="how many requests the API fuzzer makes (1500)")
    group.addoption("--fuzz-seed", type=int, default=matrices.SEED, help="seed of the fuzzers")


@pytest.fixture
def encrypted_nodes(monkeypatch: pytest.MonkeyPatch) -> None:
    """Encrypts the nodes and clusters that a test makes from now on, as `--encrypted` does for all tests."""
    need_extension()
    monkeypatch.setenv(node_keys.VARIABLE, "1")
    _use_backup_key(monkeypatch)


@pytest.fixture(scope="module")
def backup_key() -> Iterator[None]:
    """Gives `themis-admin` the backup key that nodes require with `--encrypted`."""
    with pytest.MonkeyPatch.context() as patch:
        _use_backup_key(patch)
        yield


def _use_backup_key(patch: pytest.MonkeyPatch) -> None:
    for file in node_keys.default_backup_keys():
        patch.setenv("THEMIS_BACKUP_KEY_FILE", str(file))


@pytest.fixture
def plaintext_nodes(monkeypatch: pytest.MonkeyPatch) -> None:
    """Exempts a test from `--encrypted`."""
    monkeypatch.delenv(node_keys.VARIABLE, raising=False)
    monkeypatch.delenv("THEMIS_BACKUP_KEY_FILE", raising=False)


@pytest.fixture(params=["plaintext", "encrypted"])
def nodes_of_both_kinds(request: pytest.FixtureRequest) -> None:
    """Runs a test with plaintext nodes, and again with encrypted ones."""
    request.getfixturevalue(f"{request.param}_nodes")


@pytest.fixture
def small_disk(tmp_path: Path) -> Iterator[Path]:
    """A file system of 96 MiB."""
    directory = tmp_path / "disk"
    directory.mkdir()
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.mount(b"tmpfs", os.fsencode(directory), b"tmpfs", 0, b"size=96m") != 0:
        pytest.skip(f"NOT TESTED: a small disk cannot be mounted here ({os.strerror(ctypes.get_errno())}); be root")
    yield directory
    assert libc.umount2(os.fsencode(directory), 2) == 0


@pytest.fixture
def fleet(tmp_path: Path) -> Iterator[Fleet]:
    with Fleet(tmp_path) as started:
        yield started
    started.check_logs()
