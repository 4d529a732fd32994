"""The encoding of result batches."""

from __future__ import annotations

from typing import Final, NamedTuple

import msgspec

from themis_server.coordinator.request import QueryRequest
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.worker.protocol.messages import LaterReads, Rows

_NO_WRITES: Final = b'"writes_executed":0'


class ResultBatch(NamedTuple):
    """An encoded `QueryResult` (or `QueryPlan`), and its position in the complete result."""

    body: bytes
    number: int
    """The batch number, from 1."""
    start: int
    rows: int

    @property
    def end(self) -> int:
        """The number of rows up to and including this batch."""
        return self.start + self.rows


def encode_response(
    request: QueryRequest, query_id: str, rows: Rows, cursor: str | None, routing: bytes, reads: ReadSession
) -> bytes:
    """Return a `QueryResult` (or the `QueryPlan`) as JSON. Rows are copied unparsed, and ids need no escaping."""
    if request.explain:
        return rows.json
    head = f'{{"query_id":"{query_id}",'
    if cursor is not None:
        head += f'"cursor":"{cursor}",'
    if request.count and rows.count is not None:
        head += f'"count":{rows.count},'
    # Only the node knows the routing. The warnings before `stats` cannot match, because their quotes are escaped.
    extra = rows.extra
    if reads.restrictions is None or not reads.hides_data:
        extra = extra.replace(b'"stats":{', b'"stats":{"routing":%b,' % routing, 1)
    if _NO_WRITES not in extra and request.transaction is None and (tag := reads.context.write) is not None:
        extra = extra.replace(b'"stats":{', b'"stats":{"write_id":"%b",' % tag.id.hex().encode(), 1)
    if rows.effects:
        extra += b',"transaction":' + rows.effects
    if request.is_stamped:
        extra += b',"stamps":' + msgspec.json.encode(reads.take_stamps())
        if cursor is not None and rows.later_reads is not LaterReads.NONE:
            extra += b',"reads_later":true'
    return b"".join([head.encode(), b'"results":[', rows.json, b'],"extra":', extra, b"}"])
