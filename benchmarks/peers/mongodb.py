"""MongoDB, queried with pipelines through its Python client."""

from __future__ import annotations

import contextlib
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import msgspec

from benchmarks import servers
from benchmarks.load.rows import Rows
from benchmarks.peers.conda import installed
from benchmarks.peers.database import Client, client
from benchmarks.peers.peer import PeerContext
from tools import ports

_PACKAGES = ("mongodb=8.3",)
_CLIENT = Path(__file__).with_name("mongodb_client.py")


class MongoDb:
    """A running server."""

    def __init__(self, pid: int, client: Client) -> None:
        self.pid = pid
        self._client = client

    def aggregate(self, collection: str, pipeline: list[dict[str, Any]]) -> list[Any]:
        """Return the rows of a pipeline."""
        return self._client.ask(_line(collection=collection, pipeline=pipeline))


@contextlib.contextmanager
def running(programs: Path, scratch: Path) -> Iterator[servers.RunningServer]:
    """Install it from conda-forge, once, and run it with its default settings; raises `PeerMissingError`."""
    program = installed(programs, "mongodb", _PACKAGES) / "mongod"
    home, port = scratch / "mongodb", ports.single()
    home.mkdir()
    command = [str(program), "--dbpath", str(home), "--port", str(port), "--bind_ip", servers.HOST, "--nounixsocket"]
    with servers.running(command, port, servers.listens, log=scratch / "mongodb.log", cwd=home) as server:
        yield server


@contextlib.contextmanager
def mongodb(setting: PeerContext, tables: list[Rows], index: tuple[str, str]) -> Iterator[MongoDb]:
    """Run it with these tables. `index` is a collection with one of its attributes."""
    with (
        running(setting.programs, setting.scratch) as server,
        client([sys.executable, str(_CLIENT), str(server.port)], setting.scratch / "mongodb-client.log") as session,
    ):
        for rows in tables:
            session.ask(_line(collection=rows.name, file=str(rows.file)))
        session.ask(_line(collection=index[0], index=index[1]))
        yield MongoDb(server.pid, session)


def _line(**order: Any) -> str:
    return msgspec.json.encode(order).decode() + "\n"
