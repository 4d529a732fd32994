"""Checks one row of the access table against a node."""

from __future__ import annotations

import re
from base64 import urlsafe_b64decode
from contextlib import ExitStack
from pathlib import Path

import msgspec

from server.tests.confinement import need_confinement
from server.tests.integration.access.requests import Stage
from server.tests.integration.access.tenants import MARKER, STRANGERS, Request, Tenants, send
from server.tests.rawhttp import Reply

_REPEATS = 3
"""A query runs inline from its second execution."""
_CODES = {"401": "unauthenticated", "403": "forbidden"}
_READS = re.compile(r'"reads":"(~?)([^"]+)"')
"""Those of a statement in a transaction, which name its namespace in an encoded form. With a tilde they are sealed."""
_VARYING = re.compile(
    r'shop|void|bare|open|shut|user\d+|"request_id":"[^"]*"|"execution_time_s":[^,]*|[0-9a-f]{16,}|[0-9a-f]{8}-0000-4000'
    r"|(schema_change|undo)-\w+|_staged[\w.]*|node-\d-[\w-]+|\d{4}-[\d-]+T[\d:.]+Z"
)
_VARYING_HEADERS = ("date", "x-request-id", "themis-write-id", "content-length")


def _load() -> dict[str, dict[str, str]]:
    lines = Path(__file__).with_name("access_table.txt").read_text().splitlines()
    (_, *callers), *rows = [line.split() for line in lines if line and not line.startswith("#")]
    return {operation_id: dict(zip(callers, cells, strict=True)) for operation_id, *cells in rows}


TABLE = _load()


def error_of(reply: Reply) -> str:
    """Return the error code of a reply, or of the first item of a batch; empty if there is none."""
    item = re.match(rb'\{"items":\[\{[^{]*"error":\{.*?"code":"(\w+)"', reply.body)
    return item[1].decode() if item else reply.header("themis-error") or ""


def _shape_of_reads(found: re.Match[str]) -> str:
    """Of sealed reads, their caller sees only the length."""
    content = urlsafe_b64decode(found[2])
    return f"{len(content)} sealed bytes" if found[1] else repr(msgspec.msgpack.decode(content))


def _shape(reply: Reply) -> object:
    headers = [header for header in reply.headers if header[0] not in _VARYING_HEADERS]
    body = _READS.sub(_shape_of_reads, reply.body.decode("latin-1"))
    return reply.status, headers, _VARYING.sub("", body)


class Walk:
    """Sends the requests of one operation to the node at `port`. They are prepared at the node of `tenants`."""

    def __init__(self, tenants: Tenants, operation_id: str, port: int) -> None:
        self._tenants, self._operation_id, self._port = tenants, operation_id, port
        self._row = TABLE[operation_id]

    def run(self) -> None:
        """Call as the permitted, which fills the caches, and then as the others."""
        if self._operation_id == "querySql":
            need_confinement()
        for name, cell in self._row.items():
            if cell == "ok":
                with ExitStack() as cleanup:
                    owner = self._tenants["writer" if name in STRANGERS else name]
                    self._permitted(name, Stage(self._tenants, owner, cleanup).request(self._operation_id))
        if any(cell != "ok" for cell in self._row.values()):
            with ExitStack() as cleanup:
                self._refused(cleanup)

    def _send(self, name: str, request: Request) -> Reply:
        reply = send(self._port, self._tenants[name], self._operation_id, request)
        assert name not in STRANGERS or MARKER.encode() not in reply.body, (name, reply)
        return reply

    def _permitted(self, name: str, request: Request) -> Reply:
        reply = self._send(name, request)
        assert error_of(reply) == request.error, (name, reply)
        assert b'"stopped":false' not in reply.body, (name, reply)
        return reply

    def _refused(self, cleanup: ExitStack) -> None:
        tenants, root = self._tenants, self._tenants.root
        # The narrowed tokens are of this user too, so what it owns tests their scope.
        owner = root if self._operation_id in ("queryRunning", "querySlow", "queryStop") else tenants["writer"]
        request = Stage(tenants, owner, cleanup).request(self._operation_id)
        has_twin = "absent" in self._row.values()
        twin = Stage(tenants, owner, cleanup, exists=False).request(self._operation_id) if has_twin else request
        if "unseen" in self._row.values():
            bare = Stage(tenants, owner, cleanup, exists=False, elsewhere="bare").request(self._operation_id)
        before, absent = tenants.state(), []
        for name, cell in self._row.items():
            for _ in range(0 if cell == "ok" else _REPEATS):
                reply = self._send(name, request)
                if cell == "absent":
                    absent.append(_shape(reply))
                    assert absent[-1] == _shape(self._send(name, twin)), name
                elif cell == "unseen":
                    other = self._send(name, bare)
                    assert _shape(reply) == _shape(other), (name, reply, other)
                elif cell == "blind":
                    assert not error_of(reply), (name, reply)
                    assert name in ("operator", "scraper") or b"shop" not in reply.body, (name, reply)
                else:
                    assert error_of(reply) == _CODES[cell], (name, reply)
        assert tenants.state() == before
        # The same request is valid, and what it names is still there.
        is_writers = owner is not root and self._row["writer"] == "ok"
        assert _shape(self._permitted("writer" if is_writers else "cluster", request)) not in absent
