"""VictoriaMetrics, the specialist for time series."""

from __future__ import annotations

import contextlib
import http.client
import shutil
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import urlencode

import msgspec

from benchmarks import servers
from benchmarks.peers.peer import PeerMissingError
from tools import ports

_MS = 1000


class RangeSeries(NamedTuple):
    """One series of an answer."""

    labels: Mapping[str, str]
    values: list[float]


class VictoriaMetrics:
    """A running server, with one connection to it."""

    def __init__(self, server: servers.RunningServer) -> None:
        self.pid = server.pid
        self._connection = http.client.HTTPConnection(servers.HOST, server.port, timeout=600)

    def append(self, field: str, series: Sequence[Mapping[str, Any]]) -> None:
        """Store series that have the form of ThemisDB's requests."""
        lines = [
            {"metric": {"__name__": field, **one["tags"]}, "timestamps": one["time"], "values": one["values"][field]}
            for one in series
        ]
        self._ask("/api/v1/import", msgspec.json.Encoder().encode_lines(lines))

    def flush(self) -> None:
        """Make all points visible."""
        self._ask("/internal/force_flush")

    def windows(self, query: str, start_ms: int, end_ms: int, step_ms: int) -> list[RangeSeries]:
        """Evaluate a query at the last second of each window, because its ranges include their end."""
        times = {"start": (start_ms + step_ms) // _MS - 1, "end": end_ms // _MS - 1, "step": step_ms // _MS}
        answer = self._ask(f"/api/v1/query_range?{urlencode({'query': query, 'nocache': 1, **times})}")
        found = msgspec.json.decode(answer)["data"]["result"]
        return [RangeSeries(one["metric"], [float(value) for _, value in one["values"]]) for one in found]

    def close(self) -> None:
        """Close the connection. The next request opens another."""
        self._connection.close()

    def _ask(self, path: str, body: bytes | None = None) -> bytes:
        try:
            response = self._send(path, body)
        except ConnectionError:  # it closes idle connections
            self.close()
            response = self._send(path, body)
        answer = response.read()
        if response.status >= http.client.BAD_REQUEST:
            raise servers.ServerError(f"VictoriaMetrics returned {response.status}: {answer[:300]!r}")
        return answer

    def _send(self, path: str, body: bytes | None) -> http.client.HTTPResponse:
        self._connection.request("POST" if body else "GET", path, body)
        return self._connection.getresponse()


@contextlib.contextmanager
def running(scratch: Path) -> Iterator[VictoriaMetrics]:
    """Run it without its result cache; raises `PeerMissingError`."""
    program, port = shutil.which("victoria-metrics"), ports.single()
    if program is None:
        raise PeerMissingError("VictoriaMetrics is not installed; on Debian: apt-get install -y victoria-metrics")
    command = [program, f"-httpListenAddr={servers.HOST}:{port}", f"-storageDataPath={scratch / 'victoria'}"]
    command += ["-retentionPeriod=100y", "-search.disableCache"]
    with (
        servers.running(command, port, servers.answers("/health"), log=scratch / "victoria.log") as server,
        contextlib.closing(VictoriaMetrics(server)) as peer,
    ):
        yield peer
