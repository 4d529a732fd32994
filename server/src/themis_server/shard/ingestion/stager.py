"""Stages a run on one replica: fetches it, verifies it, and has a worker build its bulk load."""

from __future__ import annotations

import asyncio
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from typing import Final

from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.replication import run_tasks
from themis_server.shard.ingestion.context import READ, IngestionContext, Pages
from themis_server.statemachine.commands.ingestion import FILE_PREFIX, Ticket
from themis_server.storage.errors import CorruptRun, DiskFull, EngineError
from themis_server.storage.runs.store import RunWriter

_CROWDED_POLL_S: Final = 0.02


class RunLostError(ThemisServerError):
    """Neither this node nor any replica that it can reach has an intact copy of a run."""


def no_room() -> ThemisServerError:
    """Return the error of a node that cannot store a run."""
    return ThemisServerError(ErrorCode.DISK_FULL, "a node has no disk space for the files of a bulk load; free some")


@contextmanager
def file_errors() -> Iterator[None]:
    """Translate the errors of run files and workers. None of them has changed the state."""
    try:
        yield
    except DiskFull:
        raise no_room() from None
    except (EngineError, OSError, MemoryError) as error:
        cause = "out of memory" if isinstance(error, MemoryError) else error
        raise not_ready(f"a file of a bulk load could not be prepared ({cause}); retry") from None


class Stager:
    """Event loop only. Its methods raise `ThemisServerError`."""

    def __init__(self, context: IngestionContext) -> None:
        self._context = context
        self._runs = context.state.runs
        names = {*self._runs.names(), *context.state.bulk_loads()}
        self.inherited = frozenset([name for name in names if name.startswith(FILE_PREFIX)])
        """The runs and loads from before the start."""
        self.names = set(self.inherited)
        """Those that may exist now."""
        self.staging: dict[str, asyncio.Task[bool]] = {}

    def stage(self, ticket: Ticket) -> asyncio.Task[bool]:
        """Return the task at whose end the load of a ticket is finished, and RocksDB has room for it."""
        name = ticket.file_name
        if name not in self.staging:
            self.staging[name] = self._context.spawn(self._stage(ticket))
        return self.staging[name]

    async def _stage(self, ticket: Ticket) -> bool:
        context, name = self._context, ticket.file_name
        try:
            with file_errors():
                if not (await context.in_thread(context.state.bulk_loads)).get(name):
                    await self._build(ticket)
                    await self._await_compactions(ticket)
                    if context.flush_ahead is not None:
                        await context.in_thread(context.flush_ahead)
            return True
        finally:
            self.names.add(name)
            del self.staging[name]

    async def _await_compactions(self, ticket: Ticket) -> None:
        """Wait for room in level 0, unless the group holds entries: its clients would wait too."""
        context, now_s = self._context, asyncio.get_running_loop().time
        give_up_s = now_s() + context.limits.crowded_s
        while context.is_crowded() and now_s() < give_up_s:
            if (view := context.views().get(ticket.shard)) is None or view.awaited_ticket:
                return
            await asyncio.sleep(_CROWDED_POLL_S)

    async def _build(self, ticket: Ticket) -> None:
        context, name, causes = self._context, ticket.file_name, []
        has_own = name in await context.in_thread(self._runs.names)
        for node in [context.me] * has_own + context.peers_of(ticket.shard):
            try:
                if node != context.me:
                    await self.fetch(ticket, node, name)
                await context.tasks.run(partial(run_tasks.build_load, ticket), size_bytes=ticket.request.run.size_bytes)
                return
            except (CorruptRun, ThemisServerError) as error:
                causes.append(str(error))
        detail = f"no replica has an intact copy of the run {name}: {'; '.join(causes) or 'it is missing'}"
        raise RunLostError(ErrorCode.NOT_READY, detail, retry_after_s=1)

    async def fetch(self, ticket: Ticket, node: int, name: str) -> None:
        """Durably store a node's run as that of a ticket. It also raises `CorruptRun` and `DiskFull`."""
        try:
            if node == self._context.me:
                await self._context.in_thread(self._runs.link, name, ticket.file_name)
            else:
                await self._download(ticket, node, name)
        finally:
            self.names.add(ticket.file_name)

    async def _download(self, ticket: Ticket, node: int, name: str) -> None:
        context = self._context
        with await context.in_thread(self._runs.create, ticket.file_name) as writer:
            received = await context.call(node, READ, (name, 0), Pages)
            while received.position is not None:
                reading = context.spawn(self._read_on(node, name, received))
                try:
                    await context.in_thread(_add_pages, writer, received.pages)
                    received = await reading
                finally:
                    reading.cancel()
            await context.in_thread(_add_pages, writer, received.pages)
            await asyncio.sleep(received.pause_s)
            await context.in_thread(writer.finish, ticket.request.run)

    async def _read_on(self, node: int, name: str, received: Pages) -> Pages:
        await asyncio.sleep(received.pause_s)
        return await self._context.call(node, READ, (name, received.position), Pages)


def _add_pages(writer: RunWriter, pages: list[bytes]) -> None:
    for page in pages:
        writer.add_page(page)
