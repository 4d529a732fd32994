"""Queries that wait for their download, and their rows as the bytes of a file: a page at a time, as they are taken."""

from __future__ import annotations

import asyncio
import secrets
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import Final, NamedTuple, TypeAlias

import msgspec

from themis_server._generated import models
from themis_server.config import Files
from themis_server.errors import ErrorCode, ThemisServerError, too_many_requests
from themis_server.files.children import Children
from themis_server.files.messages import WriteCsv
from themis_server.files.spool import Spool
from themis_server.gateway.queries.asked import Asked
from themis_server.gateway.queries.queries import Queries, parse_cursor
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
    """A query that has begun, with its latest rows."""

    ticket: str
    wanted: Wanted
    page: _Page
    expiry: asyncio.TimerHandle


class Exports:
    """The exports of this node. Belongs to the event loop."""

    def __init__(self, queries: Queries, children: Children, spool: Spool, settings: Files) -> None:
        self._queries = queries
        self._children = children
        self._spool = spool
        self._settings = settings
        self._waiting: dict[str, Export] = {}
        self._count = 0
        """Those that begin, wait or are sent."""

    async def create(self, asked: Asked, wanted: Wanted) -> Export:
        """Begin a query, and keep it for its download; raises `ThemisServerError`."""
        if self._count >= self._settings.exports_max:
            raise too_many_requests("as many exports wait or are downloaded as may be (files.exports_max)")
        self._count += 1
        try:
            page = await self._begin(asked)
        except BaseException:
            self._count -= 1
            raise
        ticket = secrets.token_hex(_TICKET_BYTES)
        loop = asyncio.get_running_loop()
        expiry = loop.call_later(self._settings.export_wait_s, lambda: self._end(self.take(ticket)))
        export = self._waiting[ticket] = Export(ticket, wanted, page, expiry)
        return export

    async def _begin(self, asked: Asked) -> _Page:
        plan = await self._queries.run(msgspec.structs.replace(asked, explains=True, remembers=False))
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
        except (ThemisServerError, OSError) as error:
            _log.warning("export.failed", query_id=export.page.query_id, why=str(error))
            return False
        finally:
            self._end(export)
        return True

    def _end(self, export: Export) -> None:
        self._count -= 1
        if export.page.cursor is not None:
            self._queries.close_cursor(parse_cursor(export.page.cursor))

    async def _as_lines(self, export: Export, send: Send) -> None:
        while True:
            if rows := export.page.results:
                lines = b"\n".join(rows)
                if lines.count(b"\n") >= len(rows):  # documents are kept as they were sent, maybe in several lines
                    lines = b"\n".join([msgspec.json.format(row, indent=-1) for row in rows])
                await send(lines + b"\n")
            if export.page.cursor is None:
                return
            answered = await self._queries.next(parse_cursor(export.page.cursor), None, None)
            export.page = msgspec.json.decode(answered.body, type=_Page)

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
