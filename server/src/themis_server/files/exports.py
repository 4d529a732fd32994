"""Queries and collections that wait for their download, and their rows as the bytes of a file, as they are taken."""

from __future__ import annotations

import asyncio
import secrets
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import Final, NamedTuple, TypeAlias

import msgspec

from themis_server._generated import models
from themis_server.config import Files
from themis_server.coordinator.query_manager import QueryManager, parse_cursor
from themis_server.coordinator.request import QueryRequest
from themis_server.errors import ErrorCode, ThemisServerError, too_many_requests
from themis_server.files.children import Children
from themis_server.files.messages import Listed, ListRows, WriteCsv
from themis_server.files.spool import Spool
from themis_server.metadata.catalog import Collection
from themis_server.observability.log import get_logger

Send: TypeAlias = Callable[[bytes], Awaitable[None]]

_TICKET_BYTES: Final = 16
_PAGE_ROWS: Final = 5000
_PAGE_WAIT_S: Final = 900.0
"""So long a query waits for the download to begin, and for a slow client to take a page."""
_PIECE_BYTES: Final = 256 << 10
_log = get_logger(__name__)


class _Page(msgspec.Struct):
    """Of a `QueryResult`. Rows stay text, so numbers keep all their digits."""

    query_id: str
    results: list[msgspec.Raw]
    cursor: str | None = None


class _Plan(msgspec.Struct):
    collections: list[models.QueryCollection]


class Wanted(NamedTuple):
    """What a file is called, and how it is written."""

    name: str
    format: models.ExportFormat
    csv: WriteCsv


@dataclass
class Export:
    """A query that has begun, with its latest rows, or a collection that is read when the download begins."""

    ticket: str
    wanted: Wanted
    source: _Page | ListRows
    expiry: asyncio.TimerHandle

    @property
    def query_id(self) -> str:
        """The id of its query; empty for a collection."""
        return self.source.query_id if isinstance(self.source, _Page) else ""


def losses_of(collection: Collection, wanted: Wanted) -> list[str]:
    """Return what an import of the exported collection will not bring back."""
    model = collection.record.model
    notes = []
    if model in ("relational", "vector"):
        notes.append(f"The file does not say that the collection is of model {model}: choose that when importing it.")
    if collection.indexes or (collection.schema is not None and collection.schema.is_enforced):
        notes.append("The file has neither the schema nor the indexes of the collection; themis export keeps them.")
    if wanted.format == "csv" and model != "timeseries":
        notes.append("CSV writes null like a missing attribute; JSON keeps the difference.")
    if wanted.format == "csv" and wanted.csv.separator == wanted.csv.decimal:
        notes.append("With the decimal mark as its separator, CSV does not keep the types of values.")
    return notes


class Exports:
    """The exports of this node. Belongs to the event loop."""

    def __init__(self, queries: QueryManager, children: Children, spool: Spool, settings: Files) -> None:
        self._queries = queries
        self._children = children
        self._spool = spool
        self._settings = settings
        self._waiting: dict[str, Export] = {}
        self._count = 0
        """Those that begin, wait or are sent."""

    async def create(self, asked: QueryRequest, wanted: Wanted) -> Export:
        """Begin a query, and keep it for its download; raises `ThemisServerError`."""
        self._reserve()
        try:
            page = await self._begin(asked)
        except BaseException:
            self._count -= 1
            raise
        return self._offer(wanted, page)

    def create_of_collection(self, collection: Collection, wanted: Wanted) -> Export:
        """Keep a collection for its download; raises `ThemisServerError`."""
        self._reserve()
        return self._offer(wanted, ListRows(collection.namespace, collection.name))

    def _reserve(self) -> None:
        if self._count >= self._settings.exports_max:
            raise too_many_requests("as many exports wait or are downloaded as may be (files.exports_max)")
        self._count += 1

    def _offer(self, wanted: Wanted, source: _Page | ListRows) -> Export:
        ticket = secrets.token_hex(_TICKET_BYTES)
        loop = asyncio.get_running_loop()
        expiry = loop.call_later(self._settings.export_wait_s, lambda: self._end(self.take(ticket)))
        export = self._waiting[ticket] = Export(ticket, wanted, source, expiry)
        return export

    async def _begin(self, asked: QueryRequest) -> _Page:
        plan = await self._queries.run(msgspec.structs.replace(asked, explain=True, use_cache=False))
        for used in msgspec.json.decode(plan.body, type=_Plan).collections:
            if used.access == "write":
                detail = f"an export only reads, and this query writes to {used.name}"
                raise ThemisServerError(ErrorCode.QUERY_INVALID, detail)
        patient = msgspec.structs.replace(
            asked, rows_max=_PAGE_ROWS, runtime_s=self._settings.runtime_max_s, idle_ttl_s=_PAGE_WAIT_S
        )
        return msgspec.json.decode((await self._queries.run(patient)).body, type=_Page)

    def find(self, ticket: str) -> Export:
        """Return an export that waits; raises export_not_found."""
        export = self._waiting.get(ticket)
        if export is None:
            raise ThemisServerError(
                ErrorCode.EXPORT_NOT_FOUND,
                f"there is no such export: an address is good once, for {self._settings.export_wait_s:g} s, on the "
                "node that made it",
            )
        return export

    def take(self, ticket: str) -> Export:
        """Use a ticket up; `write` has to follow. Raises export_not_found."""
        self.find(ticket).expiry.cancel()
        return self._waiting.pop(ticket)

    async def write(self, export: Export, send: Send) -> bool:
        """Send the file, and end the export; return whether the file is whole. If not, the log says why."""
        try:
            if export.wanted.format == "csv":
                await self._as_table(export, send)
            elif export.wanted.format == "json":
                await self._as_array(export, send)
            else:
                await self._as_lines(export, send)
        except (ThemisServerError, OSError, EOFError) as error:
            _log.warning("export.failed", query_id=export.query_id, why=str(error))
            return False
        finally:
            self._end(export)
        return True

    def _end(self, export: Export) -> None:
        self._count -= 1
        if isinstance(export.source, _Page) and export.source.cursor is not None:
            self._queries.close_cursor(parse_cursor(export.source.cursor))

    async def _as_lines(self, export: Export, send: Send) -> None:
        while isinstance(page := export.source, _Page):
            if rows := page.results:
                lines = b"\n".join(rows)
                if lines.count(b"\n") >= len(rows):  # documents are kept as they were sent, maybe in several lines
                    lines = b"\n".join([msgspec.json.format(row, indent=-1) for row in rows])
                await send(lines + b"\n")
            if page.cursor is None:
                return
            answered = await self._queries.next(parse_cursor(page.cursor), None, None)
            export.source = msgspec.json.decode(answered.body, type=_Page)
        await self._list(page, send)

    async def _list(self, order: ListRows, send: Send) -> None:
        async with self._children.running(order) as child:
            while True:
                async with asyncio.timeout(_PAGE_WAIT_S):
                    listed = msgspec.json.decode(await child.reader.readuntil(), type=Listed)
                    if not listed.size:
                        break
                    await send(await child.reader.readexactly(listed.size))
        if listed.error is not None:
            raise ChildProcessError(listed.error)
        for loss in listed.losses:
            _log.warning("export.inexact", collection=order.collection, why=loss)

    async def _as_array(self, export: Export, send: Send) -> None:
        has_begun = False

        async def send_items(lines: bytes) -> None:
            nonlocal has_begun
            await send((b",\n" if has_begun else b"[\n") + lines[:-1].replace(b"\n", b",\n"))
            has_begun = True

        await self._as_lines(export, send_items)
        await send(b"\n]\n" if has_begun else b"[]\n")

    async def _as_table(self, export: Export, send: Send) -> None:
        """The child keeps all rows on the disk, and writes nothing before the last has told its columns."""
        async with self._children.running(export.wanted.csv) as child:

            async def feed(lines: bytes) -> None:
                if self._spool.room_bytes() < len(lines):
                    raise OSError("the disk has no room for the rows of a CSV file; the other formats need none")
                await child.writer.drain()
                child.writer.write(lines)

            await self._as_lines(export, feed)
            await child.writer.drain()
            child.writer.write_eof()
            while piece := await child.reader.read(_PIECE_BYTES):
                await send(piece)
            if status := await child.status():
                raise ChildProcessError(f"the process that wrote the CSV file has ended with status {status}")
