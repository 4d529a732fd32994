"""The encoding of result batches."""

from __future__ import annotations

from typing import Final, NamedTuple

import msgspec

from themis_server.coordinator import failures
from themis_server.coordinator.request import QueryRequest
from themis_server.errors import ErrorCode, ThemisServerError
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


def repeated_batch(last: ResultBatch | None, number: int, after: int | None) -> ResultBatch | None:
    """Return the last batch if a fetch asks for it again, and None for the next one; raises for any other."""
    if last is not None and (last.number == number if after is None else last.start == after < last.end):
        return last
    if last is None or (last.number + 1 != number if after is None else last.end != after):
        raise _batch_unavailable(last, after)
    return None


def _batch_unavailable(last: ResultBatch | None, after: int | None) -> ThemisServerError:
    if after is None or last is None:
        return failures.cursor_not_found("its batch is no longer available, because a later one was fetched")
    return ThemisServerError(
        ErrorCode.INVALID_BODY,
        f"`after` must be {last.start} or {last.end}, not {after}: only the last batch can be fetched again",
        pointer="/after",
    )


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
        if tag.is_unrecorded:
            extra = extra.replace(b'"stats":{', b'"stats":{"undoable":false,', 1)
    if rows.effects:
        extra += b',"transaction":' + rows.effects
    if request.is_stamped:
        extra += b',"stamps":' + msgspec.json.encode(reads.take_stamps())
        if cursor is not None and rows.later_reads is not LaterReads.NONE:
            extra += b',"reads_later":true'
    return b"".join([head.encode(), b'"results":[', rows.json, b'],"extra":', extra, b"}"])
