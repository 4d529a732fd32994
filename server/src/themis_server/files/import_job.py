"""One import: its file is uploaded once and can then be previewed or loaded repeatedly, each time by a child.

Each load is a job. Its record does not have the messages of the child, which may quote the file.
"""

from __future__ import annotations

import asyncio
import secrets
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from functools import partial
from typing import Final, NamedTuple

import msgspec

from themis_server._generated import models
from themis_server.admission.fair_share import FairSemaphore, Tenant
from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.files import rejects
from themis_server.files.children import ChildLauncher
from themis_server.files.messages import ChildMessage, CreateStaging, ImportStatus, Read
from themis_server.files.spool import Spool, remove
from themis_server.files.staging import ImportJobs
from themis_server.files.upload import Upload
from themis_server.jobs.execution import Execution
from themis_server.jobs.record import Job, counted, job_id
from themis_server.jobs.resumer import JobCanceledError, JobDoneError, JobFailedError
from themis_server.metadata.catalog.records import NamespaceId
from themis_server.observability.confidential import describe_error
from themis_server.observability.log import get_logger
from themis_server.security.rights import Principal

_CLEAN_UP_S: Final = 10.0
"""Dropping a staging collection needs the metadata store, for which a shutdown must not wait."""
_decode: Final = msgspec.json.Decoder(ChildMessage).decode
_log = get_logger(__name__)


class ImportResources(NamedTuple):
    """The resources shared by all imports of a node."""

    spool: Spool
    children: ChildLauncher
    slots: FairSemaphore
    part_bytes: int
    runtime_s: float
    loads: ImportJobs


class ImportJob:
    """The state of one import. Event loop only; methods raise `ThemisServerError`."""

    def __init__(
        self,
        import_id: str,
        request: models.ImportToCreate,
        resources: ImportResources,
        creator: Principal,
        tenant: Tenant,
    ) -> None:
        self.id = import_id
        self.creator = creator
        self.tenant = tenant
        self.origins: list[NamespaceId] = []
        """The namespaces for which it may have been uploaded; empty if for any."""
        self.namespace: NamespaceId | None = None
        """The namespace of its latest load."""
        self._file_name = request.file_name
        self._allows_empty = request.allow_empty is True
        self._resources = resources
        self._folder = resources.spool.path / import_id
        self._rejects = self._folder / "rejects"
        self.upload = Upload(self._folder / "file", request.size, resources.part_bytes, resources.spool.keys)
        self.status = ImportStatus("receiving" if request.size else "received")
        self._task: Read | None = None
        self._work: asyncio.Task[None] | None = None
        self._load: Execution | None = None
        """The job whose task is `_work`; None for a preview."""
        self._lock = asyncio.Lock()
        self._is_deleted = False
        self.touch()

    def touch(self) -> None:
        """Reset the idle timer."""
        self.used_s = asyncio.get_running_loop().time()

    def to_model(self) -> models.FileImport:
        """Return the API representation."""
        return models.FileImport(
            import_id=self.id,
            file_name=self._file_name,
            size=self.upload.size,
            part_bytes=self.upload.part_bytes,
            parts=self.upload.parts,
            parts_received=len(self.upload.received),
            **msgspec.structs.asdict(self.status),
        )

    async def wait(self, timeout_s: float) -> None:
        """Wait up to `timeout_s` for the current preview or load to finish."""
        if self._work is not None and timeout_s:
            await asyncio.wait([self._work], timeout=timeout_s)

    async def list_rejects(self, cursor: str, limit: int) -> models.RejectList:
        """Return a page of the rows that the latest run rejected."""
        return await asyncio.to_thread(rejects.read_page, self._rejects, self._resources.spool.keys, cursor, limit)

    async def upload_part(self, part: models.ImportPart) -> None:
        """Store a part of the file."""
        async with self._locked():
            await self.upload.write_part(part.part, part.data, self._resources.spool.available_bytes())
            if self.upload.is_complete and self.status.state == "receiving":
                self.status = ImportStatus("received")

    async def begin(
        self, options: models.ImportSettings, namespace: NamespaceId, collection: str | None, principal: Principal
    ) -> None:
        """Start loading the file into a collection or, without one, previewing it."""
        task = Read(
            str(self.upload.path),
            self._file_name,
            str(self._rejects),
            options,
            namespace.name,
            collection,
            self._allows_empty,
        )
        async with self._locked():
            await self.upload.finish()
            is_same = task == self._task and (collection is None or namespace == self.namespace)
            if is_same and self.status.state not in ("failed", "cancelled"):
                return  # a retry: the response may have been lost
            if self.status.state == "loading":
                raise ThemisServerError(ErrorCode.IMPORT_CONFLICT, "the import is loading rows: wait or cancel it")
            if collection is not None and options.staged is True:
                await self._resources.loads.require_stageable(namespace.name, collection, principal)
            await self._end_work()
            self._rejects.unlink(missing_ok=True)
            if collection is not None:
                self.namespace = namespace
            self._task, self.status = task, ImportStatus("reading" if collection is None else "loading")
            if collection is None:
                self._load, self._work = None, asyncio.create_task(self._run(task, principal), name="import-preview")
                return
            job = Job(
                job_id("import", secrets.token_bytes()),
                "import",
                f"the file {self._file_name}",
                namespace.name,
                collection,
                user=principal.user,
                user_id=principal.user_id,
                unit="rows",
            )
            steps = partial(self._run_load, task, principal)
            self._load, self._work = self._resources.loads.start(job, steps, partial(self._clean_up_load, task))

    def follow_namespace(self, current: NamespaceId) -> None:
        """Note which namespace has the name that it loads into; a load fails if its own was dropped."""
        load = self._load
        if self.namespace == (current.name, 0):  # the load has created it
            self.namespace = current
            if load is not None:
                load.job = msgspec.structs.replace(load.job, namespace_created_ms=current.created_ms)
        elif self.namespace != current and load is not None and self.status.state == "loading":
            load.cancel("its namespace was dropped", has_failed=True)
            self._update_status(ImportStatus("failed", error=f"The namespace {current.name} was dropped."))

    async def cancel(self) -> None:
        """Cancel the current preview or load."""
        async with self._locked():
            await self._cancel()

    async def delete(self) -> None:
        """Cancel any work and remove the files."""
        async with self._lock:
            self._is_deleted = True
            await self._cancel()
            await asyncio.to_thread(remove, self._folder)

    @asynccontextmanager
    async def _locked(self) -> AsyncIterator[None]:
        async with self._lock:
            if self._is_deleted:
                raise not_found()
            yield

    async def _cancel(self) -> None:
        await self._end_work()
        self._mark_canceled()

    def _mark_canceled(self) -> None:
        if self.status.is_busy:
            self.status = ImportStatus("cancelled", progress=self.status.progress)

    async def _end_work(self) -> None:
        if self._work is not None:
            (self._load or self._work).cancel()
            await asyncio.wait([self._work], timeout=_CLEAN_UP_S)
            if not (self._work.done() or self._is_deleted):
                raise not_ready("the import has stopped, but is still cleaning up; retry")

    async def _run_load(self, task: Read, principal: Principal, load: Execution) -> None:
        await self._resources.loads.expect(load.job, self.upload.size)
        await self._run(task, principal)
        if self.status.state != "done":
            raise JobFailedError

    async def _clean_up_load(self, task: Read, load: Execution) -> None:
        task.piece.unlink(missing_ok=True)
        if not await self._resources.loads.discard(load.job):
            self._update_status(ImportStatus("done"))
        self._mark_canceled()
        if self.status.state == "done":
            raise JobDoneError
        rows = counted(self.status.progress.written if self.status.progress else 0, "rows")
        written = f"it had written at least {rows}; {'none' if task.options.staged is True else 'its rows'} stay"
        if self.status.state == "cancelled":
            raise JobCanceledError(written)
        raise JobFailedError(f"{load.job.error or 'the status of the import says why it failed'}; {written}")

    async def _run(self, task: Read, principal: Principal) -> None:
        resources = self._resources
        try:
            async with (
                resources.slots.slot(self.tenant),
                asyncio.timeout(resources.runtime_s) as time_limit,
                resources.children.running(task, principal) as child,
            ):
                while self.status.is_busy:
                    line = await child.reader.readline()
                    if not line.endswith(b"\n"):
                        raise ChildProcessError(f"its process exited with status {await child.process.wait()}")
                    reply = await self._serve(_decode(line), task, principal)
                    if self._load is not None and self.status.is_busy:
                        await _checkpoint(self._load, time_limit)
                        child.writer.write(msgspec.json.encode(reply) + b"\n")
        except TimeoutError:
            self._update_status(
                ImportStatus("failed", error=f"Timed out after {resources.runtime_s:g} s (files.runtime_max_s).")
            )
        except ThemisServerError as error:
            self._update_status(ImportStatus("failed", error=error.detail))
        except Exception as error:  # this task is never awaited, so report through the status
            _log.warning("import.failed", import_id=self.id, why=describe_error(error))
            self._update_status(ImportStatus("failed", error=f"The node could not read the file: {error}"))

    async def _serve(self, message: ChildMessage, task: Read, principal: Principal) -> object:
        loads, load = self._resources.loads, self._load
        if isinstance(message, ImportStatus):
            if load is not None and message.state == "done" and task.options.staged is True:
                await loads.publish(load.job, principal)
            self._update_status(message)
            return None
        assert load is not None
        if isinstance(message, CreateStaging):
            return await loads.stage(load, message.model, principal)
        return await loads.ingest(load.job, task.piece, self._resources.spool.key, principal)

    def _update_status(self, status: ImportStatus) -> None:
        self.status = msgspec.structs.replace(status, progress=status.progress or self.status.progress)
        self.touch()
        if self._load is not None and (progress := status.progress) is not None:
            rows = progress.written + progress.unchanged + progress.skipped + progress.rejected
            self._load.report(rows, round(rows / progress.share) if progress.share else 0)
            if progress.rejected:
                self._load.job = msgspec.structs.replace(self._load.job, notes=f"rows rejected: {progress.rejected:,}")


async def _checkpoint(load: Execution, time_limit: asyncio.Timeout) -> None:
    """The time that a load yields to clients is not its own. That of a pause is, or it could keep its slot forever."""
    now_s, deadline_s = asyncio.get_running_loop().time, time_limit.when()
    assert deadline_s is not None
    left_s = deadline_s - now_s()
    time_limit.reschedule(None)
    await load.pacer.pause()
    time_limit.reschedule(now_s() + left_s)
    await load.sleep(0)


def not_found() -> ThemisServerError:
    """Return the error for an unknown import id."""
    return ThemisServerError(
        ErrorCode.IMPORT_NOT_FOUND,
        "there is no such import: it was deleted, was idle for too long, or its node was restarted",
    )
