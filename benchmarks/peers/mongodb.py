"""MongoDB, as a replica set of one member: only that has transactions, change streams and journaled writes."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from pymongo import MongoClient

from benchmarks import servers
from benchmarks.peers.conda import installed
from tools import ports
from tools.waiting import wait_for

_PACKAGES = ("mongodb=8.3",)
_ELECTION_TIMEOUT_S = 60


@contextlib.contextmanager
def running(programs: Path, scratch: Path) -> Iterator[servers.RunningServer]:
    """Install it from conda-forge, once, and run it; raises `PeerMissingError`."""
    program = installed(programs, "mongodb", _PACKAGES) / "mongod"
    home, port = scratch / "mongodb", ports.single()
    home.mkdir()
    command = [str(program), "--dbpath", str(home), "--port", str(port), "--bind_ip", servers.HOST, "--nounixsocket"]
    # The default query engine of this build groups about ten times slower.
    command += ["--replSet", "bench", "--setParameter", "internalQueryFrameworkControl=forceClassicEngine"]
    with servers.running(command, port, servers.listens, log=scratch / "mongodb.log", cwd=home) as server:
        with MongoClient[Any](servers.HOST, port, directConnection=True) as client:
            members = [{"_id": 0, "host": f"{servers.HOST}:{port}"}]
            client.admin.command("replSetInitiate", {"_id": "bench", "members": members})
            wait_for(lambda: client.admin.command("hello")["isWritablePrimary"], "a primary", _ELECTION_TIMEOUT_S)
        yield server
