"""Query support for the scripted server: returns a range of numbers as paged rows."""

from __future__ import annotations

import json
import re
from typing import Any

from clients.python.tests.scripted_server import Reply, ScriptedServer, problem
from themis.testing import json_response
from themis.transport.message import Response

STATS = {"documents_scanned": 0, "documents_looked_up": 0, "execution_time_s": 0.01, "memory_bytes_max": 0}


class ScriptedQueries:
    """Serves `FOR i IN 1..N RETURN i` (N from the query text) and records the requests.

    Attributes:
        bodies: The bodies of the query requests.
        after: The offset of each fetch.
        closed: The number of cursors closed.
        warnings: The number of warnings that each response adds.
        rejection: An error to return for the next query instead.
    """

    def __init__(self, server: ScriptedServer) -> None:
        self.bodies: list[dict[str, Any]] = []
        self.after: list[int] = []
        self.closed = 0
        self.warnings = 0
        self.rejection: Reply | None = None
        self._rows = self._size = self._answers = 0
        server.routes["/query/"] = self._answer

    def _answer(self, method: str, path: str, _: dict[str, str], body: bytes) -> Reply:
        if self.rejection is not None:
            refusal, self.rejection = self.rejection, None
            return refusal
        if method == "DELETE":
            self.closed += 1
            return _json({"query_id": "q", "stopped": True})
        if path == "/query/explain":
            self.bodies.append(json.loads(body))
            return _json({"text": "FOR i\n  RETURN i\n", "steps": [], "rules": [], "collections": [], "warnings": []})
        if path == "/query/aql":
            request = json.loads(body)
            self.bodies.append(request)
            found = re.search(r"\.\.(\d+)", request["query"])
            self._rows, self._size = int(found[1]) if found else 0, request.get("batch_size", 1000)
            self._answers = 0
            return self._page(0)
        after = json.loads(body)["after"]
        self.after.append(after)
        return self._page(after)

    def _page(self, after: int) -> Reply:
        self._answers += 1
        end = min(after + self._size, self._rows)
        warnings = [{"code": 1562, "message": f"division by zero {i}"} for i in range(self._answers * self.warnings)]
        extra = {"warnings": warnings, "stats": {"writes_executed": 0, "writes_ignored": 0, **STATS}}
        more = {"cursor": "node-1-7f-2"} if end < self._rows else {}
        return _json({"query_id": "q", "results": list(range(after + 1, end + 1)), "extra": extra, **more})


def query_response(rows: list[Any], **members: Any) -> Response:
    """A batch of rows, for a `FakeTransport`."""
    extra = {"warnings": [], "stats": {"writes_executed": 0, "writes_ignored": 0, **STATS}}
    return json_response(200, {"query_id": "q", "results": rows, "extra": extra, **members})


def wrong_query(line: int, column: int) -> Reply:
    """The error response for a syntax error."""
    return problem(400, "query_syntax", detail="expected IN", error_num=1501, line=line, column=column)


def _json(value: Any) -> Reply:
    return 200, {"Themis-Session": "shard_001:4096"}, json.dumps(value).encode()
