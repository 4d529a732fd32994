"""ThemisDB as a participant in the query comparisons."""

from __future__ import annotations

import http.client
from itertools import count
from typing import Any

import msgspec

from benchmarks import servers
from benchmarks.load.queries import BenchmarkQuery
from tools.demo import NAMESPACE

_ROWS_MAX = 1_000
_SQL_ROWS_MAX = 10_000


class ThemisDb:
    """A node that holds documents, in a namespace."""

    name = "ThemisDB"

    def __init__(self, pid: int, port: int, namespace: str = NAMESPACE) -> None:
        self.pid = pid
        self.port = port
        self._namespace = namespace
        self._asked = count()

    def ask(self, query: BenchmarkQuery) -> list[Any]:
        """Return all rows, bypassing the query caches."""
        return self._rows(query, cache=False)

    def ask_cached(self, query: BenchmarkQuery) -> list[Any]:
        """Return all rows with the caches on. A unique comment makes each query text new."""
        return self._rows(query, cache=True)

    def _rows(self, query: BenchmarkQuery, *, cache: bool) -> list[Any]:
        answer = self.query(f"{query.aql} // {next(self._asked)}", options={"cache": cache})
        if "cursor" in answer:
            raise servers.ServerError(f"{query.name}: more than {_ROWS_MAX} rows")
        rows: list[Any] = answer["results"]
        return rows

    def query(self, text: str, **more: Any) -> dict[str, Any]:
        """Send a query, and return the first answer."""
        return self._post("/query/aql", text, more)

    def sql(self, text: str) -> list[Any]:
        """Return all rows of a SQL statement. No cache keeps results of SQL."""
        answer = self._post("/query/sql", text, {"batch_size": _SQL_ROWS_MAX})
        if "cursor" in answer:
            raise servers.ServerError(f"a statement has more than {_SQL_ROWS_MAX} rows")
        rows: list[Any] = answer["results"]
        return rows

    def _post(self, path: str, text: str, more: dict[str, Any]) -> dict[str, Any]:
        body = {"namespace": self._namespace, "query": text, "batch_size": _ROWS_MAX, **more}
        status, answer = servers.ask(self.port, "POST", path, msgspec.json.encode(body))
        if status != http.client.OK:
            raise servers.ServerError(f"a query returned {status}: {answer[:300]!r}")
        output: dict[str, Any] = msgspec.json.decode(answer)
        return output
