"""A real MongoDB for tests, from conda-forge, on the loopback address.

Installing it takes a while, so `python -m server.tests.mongodb` does that before the tests.
"""

from __future__ import annotations

import contextlib
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any, Final

import pytest
from pymongo import MongoClient

from benchmarks.peers import conda
from benchmarks.peers.peer import PeerMissingError
from tools import ports
from tools.waiting import wait_for

_PROGRAMS: Final = Path(__file__).parents[2] / ".cache" / "bench" / "programs"
_HOST: Final = "127.0.0.1"


def _program() -> Path:
    return conda.installed(_PROGRAMS, "mongodb", ["mongodb=8.3"]) / "mongod"


def dump_program() -> Path:
    """Return mongodump; raises `PeerMissingError`."""
    return conda.installed(_PROGRAMS, "mongo-tools", ["mongo-tools=100"]) / "mongodump"


@contextlib.contextmanager
def running(directory: Path, *flags: str) -> Iterator[MongoClient[Any]]:
    """Run it in an empty directory, and yield a client."""
    try:
        program = _program()
    except PeerMissingError as missing:
        pytest.skip(str(missing))
    port, log = ports.single(), directory / "log"
    command = [str(program), f"--dbpath={directory}", f"--bind_ip={_HOST}", f"--port={port}", "--nounixsocket"]
    command += ["--wiredTigerCacheSizeGB=0.25", "--setParameter=diagnosticDataCollectionEnabled=false", *flags]
    with log.open("wb") as output:
        process = subprocess.Popen(command, stdout=output, stderr=output)

    def is_ready() -> bool:
        assert process.poll() is None, log.read_text()[-2000:]
        return "Waiting for connections" in log.read_text()

    try:
        wait_for(is_ready, "MongoDB to listen", 90, 0.2)
        with MongoClient[Any](_HOST, port, directConnection=True) as client:
            yield client
    finally:
        process.kill()
        process.wait()


if __name__ == "__main__":
    with contextlib.suppress(PeerMissingError):  # the tests that need it say so
        _program()
        dump_program()
