"""Exports of a query or collection: issues single-use download tickets and streams the rows as a file."""

from __future__ import annotations

import asyncio
import secrets
from collections import Counter
from collections.abc import Awaitable, Callable, Sequence, Set
from dataclasses import dataclass
from typing import Final, NamedTuple, TypeAlias

import msgspec

from themis_server._generated import models
from themis_server.admission.fair_share import Tenant, has_room, release
from themis_server.config import Files
from themis_server.coordinator.detached.service import DetachedQueries
from themis_server.coordinator.endpoints.saved_queries import Page, require_read_only
from themis_server.coordinator.monitoring.query_access import rights_revoked
from themis_server.coordinator.query_manager import FirstResponse, QueryManager, parse_cursor
from themis_server.coordinator.request import QueryRequest
from themis_server.errors import ErrorCode, ThemisServerError, too_many_requests
from themis_server.files.children import ChildLauncher
from themis_server.files.export_status import ExportStatus, ExportStatuses
from themis_server.files.messages import ListRows, RowBlockHeader, WriteCsv
from themis_server.files.spool import Spool
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.records import NamespaceId
from themis_server.observability.confidential import describe_error, user_text
from themis_server.observability.log import get_logger
from themis_server.security.rights import SYSTEM, Principal

Send: TypeAlias = Callable[[bytes], Awaitable[None]]
Start: TypeAlias = Callable[[QueryRequest], Awaitable[FirstResponse]]

_TICKET_BYTES: Final = 16
_PAGE_ROWS: Final = 5000
_PAGE_WAIT_S: Final = 900.0
"""How long a query waits for the download to begin, or for a slow client to read a page."""
_PIECE_BYTES: Final = 256 << 10
_log = get_logger(__name__)


class ExportTarget(NamedTuple):
    """The name and format of an export file."""

    name: str
    format: models.ExportFormat
    csv: WriteCsv


class _DetachedRows(NamedTuple):
    """The stored result of a detached query."""

    query_id: str
    queries: DetachedQueries


_Source: TypeAlias = Page | _DetachedRows | ListRows


@dataclass
class Export:
    """A pending export: a started query with its current page, or rows to be read on download."""

    ticket: str
    target: ExportTarget
    source: _Source
    expiry: asyncio.TimerHandle
    tenant: Tenant
    status: ExportStatus

    @property
    def creator(self) -> Principal:
        """With whose rights it reads."""
        return self.status.creator

    @property
    def query_id(self) -> str:
        """The id of its query; empty for a collection."""
        return "" if isinstance(self.source, ListRows) else self.source.query_id


def losses_of(collection: Collection, target: ExportTarget) -> list[str]:
    """Return notes on what re-importing the exported collection would not restore."""
    model = collection.record.model
    notes = []
    if model in ("relational", "vector"):
        notes.append(f"The file does not record the collection's model ({model}): select it when importing.")
    if collection.indexes or (collection.schema is not None and collection.schema.is_enforced):
        notes.append("The file has neither the schema nor the indexes of the collection; themis export keeps them.")
    if target.format == "csv" and model != "timeseries":
        notes.append("CSV writes null like a missing attribute; JSON keeps the difference.")
    if target.format == "csv" and target.csv.separator == target.csv.decimal:
        notes.append("With the decimal mark as its separator, CSV does not keep the types of values.")
    return notes


class Exports:
    """The exports of this node. Belongs to the event loop."""

    def __init__(self, queries: QueryManager, children: ChildLauncher, spool: Spool, settings: Files) -> None:
        self._queries = queries
        self._access = queries.access
        self._children = children
        self._spool = spool
        self._settings = settings
        self._pending: dict[str, Export] = {}
        self._held = Counter[Tenant]()
        """Exports that are starting, pending or being downloaded."""
        self.statuses = ExportStatuses(queries.access)

    async def create(self, request: QueryRequest, target: ExportTarget, start: Start | None = None) -> Export:
        """Start a query, by default as AQL, and hold it for download; raises `ThemisServerError`."""
        tenant = self._reserve(request.principal, request.namespace)
        readable = frozenset(map(self._access.namespace_id, self._access.readable(request.principal)))
        rights_digest = self._access.rights_digest(request.principal)
        request = msgspec.structs.replace(
            request, rows_max=_PAGE_ROWS, runtime_s=self._settings.runtime_max_s, idle_ttl_s=_PAGE_WAIT_S
        )
        try:
            first = await (start or self._start_aql)(request)
        except BaseException:
            release(self._held, tenant)
            raise
        page = msgspec.json.decode(first.body, type=Page)
        return self._register(
            target,
            page,
            request.principal,
            tenant,
            readable if first.namespaces is None else first.namespaces,
            rights_digest,
        )

    def create_for_collection(self, collection: Collection, target: ExportTarget, principal: Principal) -> Export:
        """Register a collection for download; raises `ThemisServerError`."""
        tenant = self._reserve(principal, collection.namespace)
        source = ListRows(collection.namespace, collection.name)
        namespaces = {self._access.namespace_id(collection.namespace)}
        return self._register(target, source, principal, tenant, namespaces, self._access.rights_digest(principal))

    async def create_for_detached(
        self, queries: DetachedQueries, query_id: str, target: ExportTarget, principal: Principal
    ) -> Export:
        """Register the rows of a detached query for download; raises `ThemisServerError`."""
        await queries.rows(query_id, 0, 1, principal)  # says why there are none
        status = await queries.status(query_id, principal)
        tenant = self._reserve(principal, status.info.namespace)
        return self._register(
            target, _DetachedRows(query_id, queries), principal, tenant, status.namespaces, status.rights_digest
        )

    def _reserve(self, principal: Principal, namespace: str) -> Tenant:
        tenant, limit = self._access.tenant_of(principal, namespace), self._settings.exports_max
        if not has_room(tenant, self._held, limit):
            raise too_many_requests(f"too many exports in progress ({tenant.describe_limit(limit)}, files.exports_max)")
        self._held[tenant] += 1
        return tenant

    def _register(
        self,
        target: ExportTarget,
        source: _Source,
        creator: Principal,
        tenant: Tenant,
        namespaces: Set[NamespaceId],
        rights_digest: str,
    ) -> Export:
        ticket = secrets.token_hex(_TICKET_BYTES)
        status = ExportStatus(creator, namespaces, rights_digest, cancel=lambda: self._end(self._redeem(ticket)))
        expiry = asyncio.get_running_loop().call_later(self._settings.export_wait_s, self._expire, ticket)
        export = self._pending[ticket] = Export(ticket, target, source, expiry, tenant, status)
        self.statuses.add(status)
        return export

    def _redeem(self, ticket: str) -> Export:
        export = self._pending.pop(ticket)
        export.expiry.cancel()
        return export

    def _expire(self, ticket: str) -> None:
        export = self._redeem(ticket)
        export.status.state = "failed"
        export.status.error = f"the download did not start within {self._settings.export_wait_s:g} s"
        self._end(export)

    async def _start_aql(self, request: QueryRequest) -> FirstResponse:
        plan = await self._queries.run(msgspec.structs.replace(request, explain=True, use_cache=False))
        require_read_only(plan.body, "an export")
        return await self._queries.run(request)

    def find(self, ticket: str) -> Export:
        """Return a pending export; raises export_not_found."""
        export = self._pending.get(ticket)
        if export is None or not self._is_permitted(export):
            raise ThemisServerError(
                ErrorCode.EXPORT_NOT_FOUND,
                f"there is no such export: a download URL is valid once, for {self._settings.export_wait_s:g} s, on "
                "the node that created it",
            )
        return export

    def _is_permitted(self, export: Export) -> bool:
        access, namespaces = self._access, export.status.namespaces
        if isinstance(export.source, ListRows) and not all(map(access.is_current, namespaces)):
            return False  # it reads by name, and would list the next tenant's rows
        has_expired = access.enforces(export.creator) and not access.is_valid(export.creator)
        return not has_expired and access.still_reads(export.creator, namespaces, export.status.rights_digest)

    def take(self, ticket: str) -> Export:
        """Redeem a ticket; the caller must then call `write`. Raises export_not_found."""
        status = self.find(ticket).status

        def cancel() -> None:
            status.state = "canceled"

        status.state, status.cancel = "running", cancel
        return self._redeem(ticket)

    async def write(self, export: Export, send: Send) -> bool:
        """Stream the file and release the export; return whether the file is complete. Its status says why not."""
        status = export.status

        async def send_if_permitted(piece: bytes) -> None:
            if not self._is_permitted(export):
                raise rights_revoked()
            await send(piece)
            status.bytes_sent += len(piece)

        def cancel() -> None:
            status.state, status.cancel = "canceled", None
            abort.reschedule(0)

        formats = {"csv": self._as_table, "json": self._as_array, "ndjson": self._as_lines}
        try:
            if status.state == "running":
                async with asyncio.timeout(None) as abort:
                    status.cancel = cancel
                    await formats[export.target.format](export, send_if_permitted)
            if status.state == "running":
                status.state = "succeeded"
        except (ThemisServerError, OSError, EOFError) as error:
            if status.state == "running":
                _log.warning("export.failed", query_id=export.query_id, why=describe_error(error))
                status.state, status.error = "failed", _reason(error)
        finally:
            self._end(export)
        return status.state == "succeeded"

    def _end(self, export: Export) -> None:
        release(self._held, export.tenant)
        self.statuses.finish(export.status)
        if isinstance(export.source, Page) and export.source.cursor is not None:
            self._queries.close_cursor(parse_cursor(export.source.cursor), SYSTEM)

    async def _as_lines(self, export: Export, send: Send) -> None:
        while isinstance(page := export.source, Page):
            export.status.extra.add(page.extra)
            await _send_lines(page.results, send)
            if page.cursor is None:
                return
            result = await self._queries.next(parse_cursor(page.cursor), None, None, export.creator)
            export.source = msgspec.json.decode(result.body, type=Page)
        if isinstance(page, ListRows):
            await self._list(page, export.creator, send)
            return
        sent, count = 0, 1
        while sent < count:
            rows, count = await page.queries.rows(page.query_id, sent, _PAGE_ROWS, export.creator)
            await _send_lines(rows, send)
            sent += len(rows)

    async def _list(self, task: ListRows, principal: Principal, send: Send) -> None:
        async with self._children.running(task, principal) as child:
            while True:
                async with asyncio.timeout(_PAGE_WAIT_S):
                    header = msgspec.json.decode(await child.reader.readuntil(), type=RowBlockHeader)
                    if not header.size:
                        break
                    await send(await child.reader.readexactly(header.size))
        if header.error is not None:
            raise ChildProcessError(header.error)
        for loss in header.losses:
            _log.warning("export.inexact", collection=task.collection, why=user_text(loss))

    async def _as_array(self, export: Export, send: Send) -> None:
        has_begun = False

        async def send_items(lines: bytes) -> None:
            nonlocal has_begun
            await send((b",\n" if has_begun else b"[\n") + lines[:-1].replace(b"\n", b",\n"))
            has_begun = True

        await self._as_lines(export, send_items)
        await send(b"\n]\n" if has_begun else b"[]\n")

    async def _as_table(self, export: Export, send: Send) -> None:
        """Stream CSV. The child spools all rows to disk first, because the header needs every column."""
        async with self._children.running(export.target.csv, export.creator) as child:

            async def feed(lines: bytes) -> None:
                if self._spool.available_bytes() < len(lines):
                    raise OSError("the disk has no room for the rows of a CSV file; the other formats need none")
                await child.writer.drain()
                child.writer.write(lines)

            await self._as_lines(export, feed)
            await child.writer.drain()
            child.writer.write_eof()
            while piece := await child.reader.read(_PIECE_BYTES):
                await send(piece)
            if status := await child.process.wait():
                raise ChildProcessError(f"the process writing the CSV file exited with status {status}")


async def _send_lines(rows: Sequence[bytes | msgspec.Raw], send: Send) -> None:
    if rows:
        lines = b"\n".join(rows)
        if lines.count(b"\n") >= len(rows):  # documents are stored as sent, possibly multi-line
            lines = b"\n".join([msgspec.json.format(row, indent=-1) for row in rows])
        await send(lines + b"\n")


def _reason(error: Exception) -> str:
    if isinstance(error, ThemisServerError):
        return error.detail
    return getattr(error, "strerror", None) or str(error) or type(error).__name__  # strerror omits the path
