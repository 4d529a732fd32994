"""Staged imports: a new collection is loaded as sorted runs under another name, and renamed once it is complete.

Runs leave no change events. A live collection owes those even without a feed, because incremental backups read them.
Backups skip a staging collection, and copy it whole once it is published.
"""

from __future__ import annotations

import asyncio
from functools import partial
from pathlib import Path
from typing import Final

from msgspec.structs import replace
from tenacity import AsyncRetrying, retry_if_exception_type

from themis_server._generated.urn import UrnPrefix
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.files.piece_ingestion import PieceIngestion
from themis_server.files.piece_runs import read_file
from themis_server.gateway.ddl.catalog import CatalogChanges
from themis_server.gateway.facade import Gateway
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, QualifiedName
from themis_server.jobs.execution import Execution
from themis_server.jobs.in_process import InProcessJobs
from themis_server.jobs.record import Job
from themis_server.jobs.resumer import JobDoneError, JobFailedError
from themis_server.metadata.catalog.catalog import NO_EXTRAS, stored_ids
from themis_server.metadata.catalog.conflicts import retry_conflicts
from themis_server.metadata.catalog.keys import COLLECTIONS, namespace_key
from themis_server.metadata.catalog.quotas import check_collections
from themis_server.metadata.catalog.records import CollectionOptions
from themis_server.metadata.ddl import collection_changes
from themis_server.metadata.stores.protocol import MetadataStore
from themis_server.polling import stop_after
from themis_server.security.rights import Principal

_STAGED: Final = "staged"
"""In the payload of a job: the id of its staging collection; 0 until that exists."""
_STANDBY_WAIT_S: Final = 120.0


class ImportJobs(InProcessJobs):
    """The kind `import`, and the steps of a staged one. Event loop only; methods raise `ThemisServerError`."""

    def __init__(self, gateway: Gateway, changes: CatalogChanges, store: MetadataStore, pieces: PieceIngestion) -> None:
        super().__init__(gateway.jobs, "import")
        self._gateway = gateway
        self._catalog = gateway.catalog_sync.catalog
        self._changes = changes
        self._store = store
        self._pieces = pieces
        self._creating = asyncio.Lock()

    async def require_stageable(self, namespace: str, name: str, principal: Principal) -> None:
        """Refuse a staged import that could not be published."""
        await self._gateway.access.require(principal, "admin", namespace)
        await self._gateway.resolver.require_namespace(principal, namespace)
        await self._gateway.catalog_sync.confirm_all()
        if name in self._catalog.collections.get(namespace, ()):
            detail = f"a staged import creates its collection, but {name!r} exists; drop it, or leave out `staged`"
            raise ThemisServerError(ErrorCode.IMPORT_CONFLICT, detail)
        self._gateway.resolver.refuse_unknown(principal, QualifiedName(namespace, name))

    async def expect(self, job: Job, size_bytes: int) -> None:
        """Prepare the shards for a file."""
        await self._pieces.expect(job.namespace, size_bytes)

    async def stage(self, load: Execution, model: str, principal: Principal) -> str:
        """Create the staging collection, and return its name."""
        await self.require_stageable(load.job.namespace, load.job.collection, principal)
        await self._record(load, 0)  # first, so that the collection is dropped if this node is lost
        # If a cancellation interrupted this, the collection could appear after the clean-up.
        await self._record(load, await asyncio.shield(self._create(load.job, model)))
        return _staging_name(load.job)

    async def _record(self, load: Execution, collection_id: int) -> None:
        load.job = replace(load.job, payload={_STAGED: collection_id})
        await self._registry.flush()

    async def _create(self, job: Job, model: str) -> int:
        prefix, now_ms = UrnPrefix(model, job.namespace, _staging_name(job)), self._gateway.writes.commands.now_ms()

        async def create() -> int:
            if job.namespace in self._catalog.quotas:  # staging collections are exempt, for the sake of restores
                siblings = f"{COLLECTIONS}{job.namespace}/"
                await check_collections(self._store, namespace_key(job.namespace), siblings, job.collection)
            options = CollectionOptions()
            return (await self._catalog.create_collection(prefix, options, now_ms, staged_for=job.collection)).id

        async with self._creating:
            return await retry_conflicts(create)

    async def ingest(self, job: Job, path: Path, key: bytes | None, principal: Principal) -> list[int]:
        """Ingest what it can of a piece; return the positions of those rows."""
        handle = await self._resolve(job, principal)
        return await self._pieces.ingest(handle, partial(read_file, path, key), path.stat().st_size)

    async def publish(self, job: Job, principal: Principal) -> None:
        """Give the staging collection its name. Its first user completes the fence of the rename."""

        async def rename() -> None:
            staged = (await self._resolve(job, principal)).collection
            complete = staged._replace(record=replace(staged.record, staged_for=""))
            await collection_changes.rename(self._catalog, complete, job.collection, NO_EXTRAS)

        await self._await_standby()
        await retry_conflicts(rename)

    async def _await_standby(self) -> None:
        """Wait for a while, since an error discards the import."""
        retry = retry_if_exception_type(ThemisServerError)
        await AsyncRetrying(retry=retry, stop=stop_after(_STANDBY_WAIT_S), reraise=True)(self._gateway.standby.barrier)

    async def discard(self, job: Job) -> bool:
        """Drop the staging collection of a job, if it has one; return False if that has been published."""
        if _STAGED not in job.payload:
            return True
        async with self._creating:
            await self._gateway.catalog_sync.confirm_all()
        if (staged := self._catalog.collections.get(job.namespace, {}).get(_staging_name(job))) is not None:
            await self._catalog.commit(*self._catalog.drop_operations([staged]), NO_EXTRAS)
            await self._changes.remove_dropped(stored_ids([staged]))
        return job.payload[_STAGED] not in self._catalog.by_id

    async def clean_up_lost(self, execution: Execution) -> None:
        """Drop what a staged import had loaded."""
        if not await self.discard(execution.job):
            raise JobDoneError
        if _STAGED in execution.job.payload:
            raise JobFailedError(f"{execution.job.error}; none of its rows stay")

    async def _resolve(self, job: Job, principal: Principal) -> CollectionHandle:
        name = QualifiedName(job.namespace, _staging_name(job))
        handle = await self._gateway.resolve(name, Action.ALTER, principal=principal)
        if handle.collection.id != job.payload[_STAGED]:
            raise ThemisServerError(ErrorCode.IMPORT_CONFLICT, f"{name.collection} was dropped; start the import again")
        return handle


def _staging_name(job: Job) -> str:
    return job.id.replace("import-", "importing_")
