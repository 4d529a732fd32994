"""MongoDB loaded with the flights, queried with pipelines through its Python client."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import msgspec

from benchmarks import servers
from benchmarks.load.questions import BenchmarkQuery
from benchmarks.load.rows import Rows
from benchmarks.peers.conda import installed
from benchmarks.peers.database import Client, client
from benchmarks.peers.peer import PeerContext
from tools import ports

_PACKAGES = ("mongodb=8.3", "pymongo=4")
_INDEX = ("planes", "tailnum")
"""Without it each flight would look through all planes."""
_CLIENT = Path(__file__).with_name("mongodb_client.py")


class MongoDb:
    """A server that holds the flights."""

    name = "MongoDB"

    def __init__(self, pid: int, client: Client) -> None:
        self.pid = pid
        self._client = client

    def ask(self, question: BenchmarkQuery) -> list[Any]:
        """Return what the question's pipeline gives."""
        return self._client.ask(_line(collection=question.collection, pipeline=question.pipeline))


@contextlib.contextmanager
def mongodb(setting: PeerContext, tables: list[Rows], index: tuple[str, str] = _INDEX) -> Iterator[MongoDb]:
    """Install it from conda-forge, once, and run it with its default settings; raises `PeerMissingError`.

    `index` is a collection with one of its attributes.
    """
    programs = installed(setting.programs, "mongodb", _PACKAGES)
    home, port = setting.scratch / "mongodb", ports.single()
    home.mkdir()
    command = [str(programs / "mongod"), "--dbpath", str(home), "--port", str(port), "--bind_ip", servers.HOST]
    with (
        servers.running(
            [*command, "--nounixsocket"], port, servers.listens, log=setting.scratch / "mongodb.log", cwd=home
        ) as server,
        client([str(programs / "python"), str(_CLIENT), str(port)], setting.scratch / "mongodb-client.log") as asking,
    ):
        for rows in tables:
            asking.ask(_line(collection=rows.name, file=str(rows.file)))
        asking.ask(_line(collection=index[0], index=index[1]))
        yield MongoDb(server.pid, asking)


def _line(**order: Any) -> str:
    return msgspec.json.encode(order).decode() + "\n"
