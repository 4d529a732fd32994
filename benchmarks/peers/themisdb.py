"""ThemisDB as a participant in the query comparisons."""

from __future__ import annotations

import http.client
from itertools import count
from typing import Any

import msgspec

from benchmarks import servers
from benchmarks.load.questions import BenchmarkQuery
from tools.demo import NAMESPACE

_ROWS_MAX = 1_000


class ThemisDb:
    """A node that holds documents, in a namespace."""

    name = "ThemisDB"

    def __init__(self, pid: int, port: int, namespace: str = NAMESPACE) -> None:
        self.pid = pid
        self.port = port
        self._namespace = namespace
        self._asked = count()

    def ask(self, question: BenchmarkQuery) -> list[Any]:
        """Return all rows, as if nobody had asked before: the text is a new one, and what is in memory is not used."""
        return self._rows(question, cache=False)

    def ask_again(self, question: BenchmarkQuery) -> list[Any]:
        """Return all rows, as somebody is answered who asks much of the same attributes, though not this very text."""
        return self._rows(question, cache=True)

    def _rows(self, question: BenchmarkQuery, *, cache: bool) -> list[Any]:
        answer = self.query(f"{question.aql} // {next(self._asked)}", options={"cache": cache})
        if "cursor" in answer:
            raise servers.ServerError(f"{question.name}: more than {_ROWS_MAX} rows")
        rows: list[Any] = answer["results"]
        return rows

    def query(self, text: str, **more: Any) -> dict[str, Any]:
        """Send a query, and return the first answer."""
        body = {"namespace": self._namespace, "query": text, "batch_size": _ROWS_MAX, **more}
        status, answer = servers.ask(self.port, "POST", "/query/aql", msgspec.json.encode(body))
        if status != http.client.OK:
            raise servers.ServerError(f"a query was answered {status}: {answer[:300]!r}")
        told: dict[str, Any] = msgspec.json.decode(answer)
        return told
