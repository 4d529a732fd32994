"""The one way to run SQL for a caller."""

from __future__ import annotations

import asyncio
from importlib.util import find_spec
from typing import Final

import msgspec

from themis_server.config import Query as Settings
from themis_server.coordinator import failures
from themis_server.coordinator.request import QueryRequest
from themis_server.gateway.request.access import AccessEvent, RequestOrigin, current_request
from themis_server.gateway.request.collection_usage import CollectionUsage, tracking
from themis_server.ids import RequestIds
from themis_server.security.rights import Principal
from themis_server.sql import errors
from themis_server.sql.messages import Execute
from themis_server.sql.statement import SqlStatement, StatementServices
from themis_server.sql.tables.fixed_state import FixedState
from themis_server.sql.transaction import SqlTransaction

OPERATION: Final = "querySql"
"""In the audit log, for every protocol."""
_PACKAGES: Final = ("duckdb", "fsspec", "pgparse", "pyarrow")
_IDLE_TTL_S: Final = 60.0


class SqlSessions:
    """The SQL of a node. Event loop only."""

    def __init__(self, services: StatementServices, settings: Settings, *, audits_reads: bool) -> None:
        self.services = services
        self.settings = settings
        self.audits_reads = audits_reads
        self.request_ids = RequestIds()
        self._is_installed = False
        self._transactions: dict[asyncio.Task[None], SqlTransaction] = {}

    def require_installed(self) -> None:
        """Raise an error that says what to install, if the extra is missing."""
        for package in () if self._is_installed else _PACKAGES:
            if find_spec(package) is None:
                raise errors.not_installed(package)
        self._is_installed = True

    def statement(self, request: QueryRequest, execute: Execute, state: FixedState | None = None) -> SqlStatement:
        """Return a statement that has not started, for a request that the HTTP edge has admitted and audits."""
        self.require_installed()
        if (size := len(request.text.encode())) > self.settings.text_bytes_max:
            raise failures.text_too_long(size, self.settings.text_bytes_max)
        return SqlStatement(msgspec.structs.replace(request, is_sql=True), execute, self.services, state)

    async def begin(self, request: QueryRequest) -> SqlTransaction:
        """Return a transaction in the present state, which the caller closes. Raises `ThemisServerError`."""
        transaction = SqlTransaction(msgspec.structs.replace(request, is_sql=True), self.services)
        await transaction.begin()
        holding = asyncio.create_task(transaction.hold(), name="sql-transaction")
        self._transactions[holding] = transaction
        holding.add_done_callback(self._transactions.pop)
        return transaction

    def open(self, principal: Principal, namespace: str, address: str) -> SqlSession:
        """Return the session of a connection from an address. It holds nothing, so it needs no closing."""
        return SqlSession(self, principal, namespace, address)

    def erase(self, collection: int) -> None:
        """Let go of all that may have an erased document of a collection."""
        self.services.tables.cache.erase(collection)
        for transaction in self._transactions.values():
            transaction.erase(collection)

    def release_files(self) -> None:
        """Let go of the tables, which may have rows that are deleted by now."""
        self.services.tables.release_files()
        self.services.pool.retire_idle()

    async def close(self) -> None:
        """End all processes, after the query manager has stopped the statements."""
        for holding in self._transactions:
            holding.cancel()
        await self.services.pool.close()


class SqlSession:
    """Does for each statement of a connection what the HTTP edge does for a request."""

    def __init__(self, sessions: SqlSessions, principal: Principal, namespace: str, address: str) -> None:
        self.principal = principal
        self.namespace = namespace
        self._sessions = sessions
        self._address = address
        self.clock = sessions.services.clock

    async def begin(self, level: str, idle_ttl_s: float) -> SqlTransaction:
        """Return a transaction for `prepare`, which the caller closes. Raises `ThemisServerError`."""
        await self._charge()
        return await self._sessions.begin(self._request(f"BEGIN ISOLATION LEVEL {level.upper()}", 1, None, idle_ttl_s))

    async def prepare(
        self,
        execute: Execute,
        *,
        runtime_s: float | None = None,
        idle_ttl_s: float = _IDLE_TTL_S,
        transaction: SqlTransaction | None = None,
    ) -> SqlStatement:
        """Return a statement that has not started. Raises `ThemisServerError`."""
        usage = await self._admit()
        request = self._request(execute.text, execute.rows_max, runtime_s, idle_ttl_s)
        with tracking(usage):
            return self._sessions.statement(request, execute, None if transaction is None else transaction.fixed)

    def _request(self, text: str, rows_max: int, runtime_s: float | None, idle_ttl_s: float) -> QueryRequest:
        settings = self._sessions.settings
        return QueryRequest(
            text=text,
            params=b"",
            namespace=self.namespace,
            rows_max=rows_max,
            runtime_s=runtime_s or settings.runtime_max_s,
            memory_bytes_max=settings.memory_bytes_max,
            idle_ttl_s=idle_ttl_s,
            principal=self.principal,
        )

    async def _charge(self) -> str:
        """Check the caller and its quota, for a new request; return the id of that."""
        sessions, principal, namespace = self._sessions, self.principal, self.namespace
        access, quotas = sessions.services.queries.access, sessions.services.quotas
        request_id = sessions.request_ids.next()
        current_request.set(RequestOrigin(principal, OPERATION, "", self._address, request_id))
        await access.require(principal, "use", namespace)
        if quotas.limits:
            quotas.charge(principal, quotas.namespaces_of_query(principal, namespace))
        return request_id

    async def _admit(self) -> CollectionUsage | None:
        """Charge a statement, and return what reports the collections that it reads to the audit log."""
        sessions, principal, request_id = self._sessions, self.principal, await self._charge()
        if not sessions.audits_reads:
            return None
        event = AccessEvent(
            "data",
            principal.user,
            principal.token_id,
            operation=OPERATION,
            address=self._address,
            request_id=request_id,
            acting=principal.acting,
        )
        usage = CollectionUsage(principal, event, sessions.services.queries.access.report)
        usage.detach()
        return usage
