"""What the tests of real processes share."""

from __future__ import annotations

import ctypes
import os
from collections.abc import Iterator
from pathlib import Path

import pytest

from server.tests.process import COMMON_SETTINGS, Fleet
from themis_server.security.master_keys import create_key_file


def pytest_addoption(parser: pytest.Parser) -> None:
    group = parser.getgroup("themis")
    group.addoption("--kills", type=int, default=8, help="how often the crash test kills the node (8)")
    group.addoption("--encrypted", action="store_true", help="give every node that a `Fleet` starts a master key")
    group.addoption("--fuzz-requests", type=int, default=1500, help="how many requests the API fuzzer makes (1500)")
    group.addoption("--fuzz-seed", type=int, default=20261123, help="seed of the fuzzers")


@pytest.fixture(scope="session", autouse=True)
def _encrypt_all_nodes(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> None:
    if request.config.getoption("--encrypted", False):
        key_file = tmp_path_factory.mktemp("keys") / "master.key"
        create_key_file(key_file)
        COMMON_SETTINGS["encryption.key_file"] = key_file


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
