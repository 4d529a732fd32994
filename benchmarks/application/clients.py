"""Connections that send the application's requests, and the measurement of their CPU time."""

from __future__ import annotations

import http.client
import re
import threading
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from random import Random
from typing import Any, Final, Protocol

import msgspec

from benchmarks import process, servers
from benchmarks.application.data import Sizes, urns
from benchmarks.application.requests import Params, Request
from benchmarks.load.orders import NAMESPACE
from benchmarks.peers.database import END, Client

_SETTLE_S: Final = 0.001
"""The kernel accounts for a thread's time when it stops running, which may be just after its response."""
_SYSTEM_ATTRIBUTES: Final = ("_key", "_id", "_rev")
_PARAMETER: Final = re.compile(r"@(\w+)")


class Connection(Protocol):
    """One client of a system. Its methods raise `ServerError`."""

    def run(self, request: Request, params: Params) -> list[Any]:
        """Return the rows of a request."""
        ...

    def touch(self, collection: str, key: str, stamp: int) -> None:
        """Set an attribute that no index covers."""
        ...


def strip_system_attributes(rows: list[Any]) -> list[Any]:
    """Remove the attributes that differ between two copies of the data, and return the rows."""
    for row in rows:
        for name in _SYSTEM_ATTRIBUTES if isinstance(row, dict) else ():
            row.pop(name, None)
    return rows


def query_body(request: Request, params: Params) -> dict[str, Any]:
    """Return what is posted to `/query/aql`."""
    if request.has_literals:
        text = _PARAMETER.sub(lambda found: msgspec.json.encode(params[found[1]]).decode(), request.aql)
        return {"namespace": NAMESPACE, "query": text}
    return {"namespace": NAMESPACE, "query": request.aql, "params": params}


class ThemisConnection:
    """A kept-alive HTTP connection to a node."""

    def __init__(self, port: int) -> None:
        self._http = http.client.HTTPConnection(servers.HOST, port, timeout=120)
        self.documents_read = 0
        """By all requests so far."""

    def run(self, request: Request, params: Params) -> list[Any]:
        """Return the rows of a request, without system attributes."""
        answer = self._send("POST", "/query/aql", query_body(request, params))
        stats = answer["extra"]["stats"]
        self.documents_read += stats["documents_scanned"] + stats["documents_looked_up"]
        return strip_system_attributes(answer["results"])

    def touch(self, collection: str, key: str, stamp: int) -> None:
        """Set an attribute that no index covers."""
        self._send("PATCH", f"/entity/{urns(collection)}{key}", {"touched": stamp})

    def _send(self, method: str, path: str, body: object) -> Any:
        self._http.request(method, path, msgspec.json.encode(body), {"Content-Type": "application/json"})
        response = self._http.getresponse()
        answer = response.read()
        if response.status != http.client.OK:
            raise servers.ServerError(f"{method} {path} returned {response.status}: {answer[:300]!r}")
        return msgspec.json.decode(answer)

    def close(self) -> None:
        """Disconnect."""
        self._http.close()


class PostgresConnection:
    """A psql session that prepares each statement once."""

    def __init__(self, client: Client) -> None:
        self._client = client
        self._prepared: dict[str, str] = {}

    def run(self, request: Request, params: Params) -> list[Any]:
        """Return the rows of a request."""
        return self._execute(request.sql, params)

    def touch(self, collection: str, key: str, stamp: int) -> None:
        """Set an attribute that no index covers."""
        sql = f"UPDATE {collection} SET doc = doc || @patch WHERE id = @key"
        self._execute(sql, {"patch": {"touched": stamp}, "key": key})

    def _execute(self, sql: str, params: Params) -> list[Any]:
        if sql not in self._prepared:
            self._prepared[sql] = f"statement{len(self._prepared)}"
            numbered = _PARAMETER.sub(lambda found: f"${list(params).index(found[1]) + 1}", sql)
            types = ", ".join(["jsonb" if isinstance(value, dict) else "unknown" for value in params.values()])
            self._client.ask(f"PREPARE {self._prepared[sql]} {_enclosed(types)} AS {numbered};\n\\echo {END}\n")
        arguments = ", ".join([f"'{_literal(value)}'" for value in params.values()])
        return self._client.ask(f"EXECUTE {self._prepared[sql]}{_enclosed(arguments)};\n\\echo {END}\n")


def _enclosed(items: str) -> str:
    return f"({items})" if items else ""


def _literal(value: Any) -> str:
    if isinstance(value, list):
        return f"{{{','.join(value)}}}"
    return msgspec.json.encode(value).decode() if isinstance(value, dict) else str(value)


def _write_before(connection: Connection, request: Request, sizes: Sizes, chance: Random) -> None:
    if request.written_before:
        connection.touch(request.written_before, sizes.key(request.written_before, chance), chance.getrandbits(30))


def measure(
    connection: Connection, pids: Sequence[int], request: Request, sizes: Sizes, seed: int, times: int
) -> tuple[float, list[object]]:
    """Repeat a request; return its CPU seconds each, and the comparable answers.

    Everything that the processes do meanwhile counts, except during the writes that precede reads.
    """
    chance, answers, writing_s = Random(f"{request.name} {seed}"), [], 0.0
    clock = process.CpuClock(pids)
    for _ in range(times):
        if request.written_before:
            before_s = clock.known_s()
            _write_before(connection, request, sizes, chance)
            time.sleep(_SETTLE_S)
            writing_s += clock.known_s() - before_s
        answers.append(request.comparable(connection.run(request, request.draw(sizes, chance))))
        time.sleep(_SETTLE_S)
    return (clock.elapsed_s() - writing_s) / times, answers


def measure_concurrently(
    connections: Sequence[Connection], pids: Sequence[int], request: Request, sizes: Sizes, seed: int, times: int
) -> tuple[float, list[object]]:
    """Like `measure`, with each client repeating the request after one write for all.

    The answers to writes depend on their order, and are left out.
    """
    chance = Random(f"{request.name} {seed} concurrently")
    drawn = [[request.draw(sizes, chance) for _ in range(times)] for _ in connections]
    start = threading.Barrier(len(connections))

    def client(connection: Connection, all_params: list[Params]) -> list[list[Any]]:
        start.wait()
        return [connection.run(request, params) for params in all_params]

    _write_before(connections[0], request, sizes, chance)
    clock = process.CpuClock(pids)
    with ThreadPoolExecutor(len(connections)) as threads:
        answers = [rows for some in threads.map(client, connections, drawn) for rows in some]
    return clock.elapsed_s() / len(answers), list(map(request.comparable, answers)) if request.written_before else []
