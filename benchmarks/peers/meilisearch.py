"""Meilisearch, the specialist for search boxes."""

from __future__ import annotations

import contextlib
import http.client
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, Final

import msgspec

from benchmarks import servers
from benchmarks.peers import conda
from tools import ports
from tools.waiting import wait_for

NAME: Final = "Meilisearch"
_PACKAGES: Final = ("meilisearch=1.5.1",)
_TIMEOUT_S: Final = 600


class Meilisearch:
    """A running server, with one connection to it."""

    def __init__(self, server: servers.RunningServer) -> None:
        self.pid = server.pid
        self._connection = http.client.HTTPConnection(servers.HOST, server.port, timeout=_TIMEOUT_S)

    def load(self, index: str, rows: Sequence[Mapping[str, Any]], settings: Mapping[str, Any]) -> None:
        """Index rows that their attribute `n` identifies."""
        self._finish(self._ask("PATCH", f"/indexes/{index}/settings", settings))
        self._finish(self._ask("POST", f"/indexes/{index}/documents?primaryKey=n", rows))

    def search(self, index: str, text: str, **options: Any) -> Any:
        """Return the response to a search."""
        return self._ask("POST", f"/indexes/{index}/search", {"q": text, **options})

    def close(self) -> None:
        """Close the connection. The next request opens another."""
        self._connection.close()

    def _finish(self, task: Mapping[str, Any]) -> None:
        path = f"/tasks/{task['taskUid']}"
        wait_for(lambda: self._ask("GET", path)["finishedAt"], f"{NAME} to index", _TIMEOUT_S, every_s=0.1)
        if error := self._ask("GET", path)["error"]:
            raise servers.ServerError(f"{NAME} did not index: {error['message']}")

    def _ask(self, method: str, path: str, body: Any = None) -> Any:
        try:
            response = self._send(method, path, body)
        except ConnectionError:  # it closes idle connections
            self.close()
            response = self._send(method, path, body)
        answer = response.read()
        if response.status >= http.client.BAD_REQUEST:
            raise servers.ServerError(f"{NAME} returned {response.status}: {answer[:300]!r}")
        return msgspec.json.decode(answer)

    def _send(self, method: str, path: str, body: Any) -> http.client.HTTPResponse:
        encoded = None if body is None else msgspec.json.encode(body)
        self._connection.request(method, path, encoded, {"Content-Type": "application/json"})
        return self._connection.getresponse()


@contextlib.contextmanager
def running(programs: Path, scratch: Path) -> Iterator[Meilisearch]:
    """Install it if needed, and run it without telemetry and request log; raises `PeerMissingError`."""
    program, port = conda.installed(programs, "meilisearch", _PACKAGES) / "meilisearch", ports.single()
    command = [str(program), f"--http-addr={servers.HOST}:{port}", "--no-analytics", "--log-level=WARN"]
    with (
        servers.running(command, port, servers.answers("/health"), log=scratch / "meili.log", cwd=scratch) as server,
        contextlib.closing(Meilisearch(server)) as peer,
    ):
        yield peer
