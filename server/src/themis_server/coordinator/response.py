"""Rows as they are answered."""

from __future__ import annotations

from typing import NamedTuple

from themis_server.coordinator.request import QueryRequest
from themis_server.worker.messages import Rows


class ResultBatch(NamedTuple):
    """Rows that were answered: a `QueryResult` as JSON (or a `QueryPlan`), and where among all rows it stands."""

    body: bytes
    number: int
    """Which answer it is, from 1."""
    start: int
    rows: int

    @property
    def end(self) -> int:
        """How many rows whoever has this answer has in all."""
        return self.start + self.rows


def encode_response(asked: QueryRequest, query_id: str, rows: Rows, cursor: str | None) -> bytes:
    """Return a `QueryResult` (or the `QueryPlan`); rows are not looked at, and names need no escapes."""
    if asked.explain:
        return rows.json
    head = f'{{"query_id":"{query_id}",'
    if cursor is not None:
        head += f'"cursor":"{cursor}",'
    if asked.count and rows.count is not None:
        head += f'"count":{rows.count},'
    return b"".join([head.encode(), b'"results":[', rows.json, b'],"extra":', rows.extra, b"}"])
