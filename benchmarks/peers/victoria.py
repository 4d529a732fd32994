"""VictoriaMetrics, a dedicated time series database."""

from __future__ import annotations

import contextlib
import http.client
import shutil
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

import msgspec

from benchmarks import process, servers
from benchmarks.peers.peer import PeerMissingError
from tools import ports


class Victoria:
    """A server on an empty directory."""

    name = "VictoriaMetrics"

    def __init__(self, server: servers.RunningServer) -> None:
        self._server = server

    def take(self, series: Iterable[Mapping[str, Any]], field: str) -> None:
        """Store one field of series, which have the form of `appendPoints`, and wait until it is packed."""
        lines = [
            {"metric": {"__name__": field, **one["tags"]}, "timestamps": one["time"], "values": one["values"][field]}
            for one in series
        ]
        self._ask("POST", "/api/v1/import", b"\n".join(map(msgspec.json.encode, lines)))
        self._ask("GET", "/internal/force_flush")
        self._ask("GET", "/internal/force_merge")
        process.wait_until_quiet(self._server.pid, timeout_s=60)

    def averages(self, field: str, first_ms: int, last_ms: int, every_ms: int) -> bytes:
        """Return the averages of the windows that end at two times and between them; none is from its cache."""
        asked = {"start": first_ms / 1000, "end": last_ms / 1000, "step": f"{every_ms}ms", "nocache": 1}
        query = f"avg_over_time({field}[{every_ms}ms])"
        return self._ask("GET", f"/api/v1/query_range?{urlencode({'query': query, **asked})}")

    def _ask(self, method: str, path: str, body: bytes | None = None) -> bytes:
        status, answer = servers.ask(self._server.port, method, path, body)
        if status not in (http.client.OK, http.client.NO_CONTENT):
            raise servers.ServerError(f"{self.name} answered {path} with {status}: {answer[:300]!r}")
        return answer


@contextlib.contextmanager
def victoria(scratch: Path) -> Iterator[Victoria]:
    """Run it with its default settings, but keeping old points; raises `PeerMissingError`."""
    program, port = shutil.which("victoria-metrics"), ports.single()
    if program is None:
        raise PeerMissingError("victoria-metrics is not installed; Debian has a package of that name")
    command = [program, f"-storageDataPath={scratch / 'victoria'}", f"-httpListenAddr={servers.HOST}:{port}"]
    command += ["-retentionPeriod=100y"]
    with servers.running(command, port, servers.answers("/health"), log=scratch / "victoria.log") as server:
        yield Victoria(server)
