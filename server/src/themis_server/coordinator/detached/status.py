"""The status of a detached query, and the replicated record in which it outlasts its node."""

from __future__ import annotations

from typing import Final, Literal, TypeAlias

import msgspec

from themis_server.coordinator.monitoring.query_info import QueryInfo
from themis_server.errors import ErrorCode
from themis_server.gateway.request.idempotency_keys import SERVER_POOL
from themis_server.gateway.transactions.records import Records
from themis_server.metadata.catalog.records import NamespaceId

DetachedState: TypeAlias = Literal["waiting", "running", "succeeded", "failed", "stopped", "unreachable", "lost"]
_FINGERPRINT: Final = bytes(16)


class DetachedStatus(msgspec.Struct, frozen=True):
    """Stored, and sent between nodes."""

    info: QueryInfo
    request_digest: bytes
    state: DetachedState
    documents_read: int
    writes_executed: int
    namespaces: frozenset[NamespaceId]
    """Where its rows, warnings and error may have data from."""
    warnings: tuple[tuple[int, str], ...] = ()
    error: tuple[ErrorCode, str] | None = None
    may_write: bool = True
    """False if it cannot write, or has ended with an error before any write."""
    writes_cascaded: int = 0
    rights_digest: str = msgspec.field(default="", name="view")
    """What its caller could see when it began."""
    write_id: str = ""

    @property
    def is_active(self) -> bool:
        """Whether it has no outcome yet."""
        return self.state in ("waiting", "running")

    def without_node(self, state: Literal["unreachable", "lost"]) -> DetachedStatus:
        """Return what is known of a query whose node cannot tell more than this last record."""
        cause = (
            "restarted or left the cluster before it recorded an outcome, and the query will not resume"
            if state == "lost"
            else "does not respond, and may still be running the query"
        )
        detail = f"{self.info.node_id} {cause}"
        if self.may_write:
            detail += (
                f". It had written at least {self.writes_executed:,} documents, which is not rolled back, and may have "
                "written more; check the data before running it again"
            )
        return msgspec.structs.replace(self, state=state, error=(ErrorCode.OUTCOME_UNKNOWN, detail))


_decode: Final = msgspec.msgpack.Decoder(DetachedStatus).decode


class StatusRecord:
    """The record of one query. Methods raise `ThemisServerError`."""

    def __init__(self, records: Records, query_id: str, pool: bytes = SERVER_POOL) -> None:
        self._pool = pool
        self._records = records
        self._name = f"\ndetached\n{query_id}"  # no idempotency key has a newline
        self._stored = b""

    async def read(self) -> DetachedStatus | None:
        """Return the last recorded status."""
        found = await self._records.swap(self._name, _FINGERPRINT, None, b"")
        return _decode(found) if found else None

    async def create(self, status: DetachedStatus) -> bool:
        """Record the first status; False if another request has."""
        return await self._swap(status)

    async def update(self, status: DetachedStatus) -> None:
        """Replace the status, also if the record has expired or the outcome of the last update was unknown."""
        while not await self._swap(status):
            pass

    async def _swap(self, status: DetachedStatus) -> bool:
        wanted = msgspec.msgpack.encode(status)
        self._stored = await self._records.swap(self._name, _FINGERPRINT, self._stored, wanted, pool=self._pool)
        return self._stored == wanted
