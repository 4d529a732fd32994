"""Parses a read's consistency parameters, and formats the response headers for provenance and sessions."""

from __future__ import annotations

from collections.abc import AsyncIterator, Mapping
from contextlib import AbstractAsyncContextManager, asynccontextmanager, nullcontext
from typing import Final

from themis_server.api.calls.call import Call, QueryValue
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request import session
from themis_server.gateway.request.provenance import Provenance, ServedBy
from themis_server.gateway.snapshots.pinned import PinnedSnapshots
from themis_server.gateway.transactions.tokens import decode_snapshot
from themis_server.shard.consistency.read_guard import STRONG, Consistency, Level, SnapshotRef

MAX_LAG_MS_DEFAULT: Final = 5000

_TRANSACTION_HEADER: Final = "Themis-Transaction"
_LEVELS: Final = {level.name.lower(): level for level in Level}


class ErrorWithHeaders(ThemisServerError):
    """An error with extra response headers: observing that an entity is missing also advances a session."""

    __slots__ = ("head",)

    def __init__(self, error: ThemisServerError, head: str) -> None:
        super().__init__(error.code, error.detail, **error.fields)
        self.head = head


def level_of(name: str) -> Level:
    """Return the consistency level with this API name."""
    return _LEVELS[name]


def consistency_of(call: Call, query: Mapping[str, QueryValue]) -> Consistency:
    """Return the consistency that a read requires.

    Raises:
        ThemisServerError: invalid_header, if Themis-Session is malformed.
    """
    level = query["consistency"]
    token = call.header_list(session.HEADER)
    if token is None and level == "strong":
        return STRONG
    max_lag_ms = query.get("max_lag_ms", MAX_LAG_MS_DEFAULT)
    assert isinstance(max_lag_ms, int)
    return Consistency(level_of(str(level)), max_lag_ms, {} if token is None else session.parse(token))


def in_transaction(
    call: Call, requested: Consistency, snapshots: PinnedSnapshots
) -> AbstractAsyncContextManager[Consistency]:
    """Provide the consistency of the read-only transaction that a call names, if any; else `requested`."""
    if (token := call.header_list(_TRANSACTION_HEADER)) is None:
        return nullcontext(requested)
    return in_snapshot(decode_snapshot(token, call.principal, _TRANSACTION_HEADER), snapshots)


@asynccontextmanager
async def in_snapshot(ref: SnapshotRef, snapshots: PinnedSnapshots) -> AsyncIterator[Consistency]:
    """Provide the consistency of a snapshot that a request names. Once that is lost, a retry would fail again."""
    try:
        yield await snapshots.use(ref)
    except ThemisServerError as error:
        if error.code != ErrorCode.SNAPSHOT_LOST:
            raise
        raise ThemisServerError(error.code, error.detail, retryable=False) from None


def with_table_epoch(head: str, table_epoch: int) -> str:
    """Add the epoch of the token table to the session token among some headers, if there is one."""
    return f"\n{head}".replace("\nThemis-Session: ", f"\nThemis-Session: {session.EPOCH}:{table_epoch},", 1)[1:]


def read_headers(served: ServedBy) -> str:
    """Return the headers for a single-shard read: the serving replica, its lag and the session token."""
    if served.lag_ms == 0 and served.version:
        return (
            f"Themis-Node: {served.node_id}\r\nThemis-Role: {served.role}\r\nThemis-Lag-Ms: 0\r\n"
            f"Themis-Session: {served.shard_id}:{served.version}\r\n"
        )
    lag = "" if served.lag_ms is None else f"Themis-Lag-Ms: {served.lag_ms}\r\n"
    seen = f"Themis-Session: {served.shard_id}:{served.version}\r\n" if served.version else ""
    return f"Themis-Node: {served.node_id}\r\nThemis-Role: {served.role}\r\n{lag}{seen}"


def write_headers(served: ServedBy, seen: Mapping[str, int] | None = None) -> str:
    """Return the headers for a write: the serving replica and the session token, of all shards `seen` if given."""
    token = session.render(seen) if seen else f"{served.shard_id}:{served.version}"
    return f"Themis-Node: {served.node_id}\r\nThemis-Role: {served.role}\r\nThemis-Session: {token}\r\n"


def multi_shard_headers(sources: Provenance, *, read: bool = True) -> str:
    """Return the headers for a response from several shards; empty if none took part."""
    if sources.empty:
        return ""
    head = f"Themis-Node: {sources.node_id}\r\nThemis-Role: {sources.role}\r\n"
    if read and sources.lag_ms is not None:
        head += f"Themis-Lag-Ms: {sources.lag_ms}\r\n"
    token = session.render(sources.session)
    return f"{head}Themis-Session: {token}\r\n" if token else head
