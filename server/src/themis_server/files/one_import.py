"""One import: its file arrives, and is then read as often as is asked, each time by a child process."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import NamedTuple

import msgspec

from themis_server._generated import models
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.files import rejects
from themis_server.files.children import Children
from themis_server.files.messages import Read, Told
from themis_server.files.spool import Spool, remove
from themis_server.files.upload import Upload
from themis_server.observability.log import get_logger

_log = get_logger(__name__)


class Means(NamedTuple):
    """What the imports of a node share."""

    spool: Spool
    children: Children
    turns: asyncio.Semaphore
    part_bytes: int
    runtime_s: float


class Import:
    """Belongs to the event loop. Its methods raise `ThemisServerError`."""

    def __init__(self, import_id: str, file_name: str, size: int, means: Means) -> None:
        self.id = import_id
        self._file_name = file_name
        self._means = means
        self._folder = means.spool.path / import_id
        self._rejects = self._folder / "rejects"
        self.upload = Upload(self._folder / "file", size, means.part_bytes)
        self.told = Told("receiving")
        self._order: Read | None = None
        self._work: asyncio.Task[None] | None = None
        self._lock = asyncio.Lock()
        self._is_deleted = False
        self.touch()

    def touch(self) -> None:
        """Note that it is in use."""
        self.used_s = asyncio.get_running_loop().time()

    def shown(self) -> models.FileImport:
        """Return it as clients see it."""
        return models.FileImport(
            import_id=self.id,
            file_name=self._file_name,
            size=self.upload.size,
            part_bytes=self.upload.part_bytes,
            parts=self.upload.parts,
            parts_received=len(self.upload.received),
            **msgspec.structs.asdict(self.told),
        )

    async def wait(self, timeout_s: float) -> None:
        """Wait for the end of what it does, but no longer than this."""
        if self._work is not None and timeout_s:
            await asyncio.wait([self._work], timeout=timeout_s)

    async def rejected(self, cursor: str, limit: int) -> models.RejectList:
        """Return a page of the rows that its latest reading has rejected."""
        return await asyncio.to_thread(rejects.page_of, self._rejects, cursor, limit)

    async def take(self, part: models.ImportPart) -> None:
        """Keep a part of the file."""
        async with self._changing():
            await self.upload.take(part.part, part.data, self._means.spool.room_bytes())
            if self.upload.is_whole and self.told.state == "receiving":
                self.told = Told("received")

    async def begin(self, options: models.ImportSettings, namespace: str, collection: str | None) -> None:
        """Begin to read the file: into a collection or, without one, for a preview."""
        order = Read(str(self.upload.path), self._file_name, str(self._rejects), options, namespace, collection)
        async with self._changing():
            self.upload.check_whole()
            if order == self._order and self.told.state not in ("failed", "cancelled"):
                return  # the answer may have been lost
            if self.told.state == "loading":
                raise ThemisServerError(ErrorCode.IMPORT_CONFLICT, "its rows are being stored: wait, or cancel that")
            await self._end_work()
            self._rejects.unlink(missing_ok=True)
            self._order, self.told = order, Told("reading" if collection is None else "loading")
            self._work = asyncio.create_task(self._carry_out(order), name="import")

    async def cancel(self) -> None:
        """Stop what it does."""
        async with self._changing():
            await self._cancel()

    async def delete(self) -> None:
        """Stop what it does, and remove its files."""
        async with self._lock:
            self._is_deleted = True
            await self._cancel()
            await asyncio.to_thread(remove, self._folder)

    @asynccontextmanager
    async def _changing(self) -> AsyncIterator[None]:
        async with self._lock:
            if self._is_deleted:
                raise not_found()
            yield

    async def _cancel(self) -> None:
        await self._end_work()
        if self.told.is_busy:
            self.told = Told("cancelled", progress=self.told.progress)

    async def _end_work(self) -> None:
        if self._work is not None:
            self._work.cancel()
            await asyncio.wait([self._work])

    async def _carry_out(self, order: Read) -> None:
        means = self._means
        try:
            async with means.turns, asyncio.timeout(means.runtime_s), means.children.running(order) as child:
                while self.told.is_busy:
                    line = await child.reader.readline()
                    if not line.endswith(b"\n"):
                        raise ChildProcessError(f"its process has ended with status {await child.status()}")
                    self._hear(msgspec.json.decode(line, type=Told))
        except TimeoutError:
            self._hear(Told("failed", error=f"It took more than {means.runtime_s:g} s (files.runtime_max_s)."))
        except Exception as error:  # nobody awaits this task: whoever asks is told by the state
            _log.warning("import.failed", import_id=self.id, why=repr(error))
            self._hear(Told("failed", error=f"The node could not read the file: {error}"))

    def _hear(self, told: Told) -> None:
        self.told = msgspec.structs.replace(told, progress=told.progress or self.told.progress)
        self.touch()


def not_found() -> ThemisServerError:
    """Say that an id leads nowhere."""
    return ThemisServerError(
        ErrorCode.IMPORT_NOT_FOUND,
        "there is no such import: it was deleted, left alone for too long, or its node was restarted",
    )
