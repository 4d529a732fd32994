"""One large delete on the node that owns it: fence, preflight, decision, descendants, root.

It keeps no position. After any failure it starts again at the root, and finds what is left.
"""

from __future__ import annotations

import asyncio
from dataclasses import dataclass, field
from functools import partial
from typing import Final

from cachetools import LRUCache
from msgspec.structs import replace

from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.resolution.resolver import Action, CollectionHandle
from themis_server.gateway.transactions.cascades.ancestry import Ancestry, collection_of
from themis_server.gateway.transactions.cascades.deleter import CascadeDeleter
from themis_server.gateway.transactions.cascades.preflight import Preflight
from themis_server.gateway.transactions.cascades.traversal import Traversal
from themis_server.gateway.transactions.constraint_inspector import ConstraintInspector
from themis_server.gateway.transactions.foreign_keys.children import IndexNotReady
from themis_server.gateway.transactions.items import Item
from themis_server.gateway.transactions.records import identity_of
from themis_server.gateway.transactions.service import Options, TransactionService
from themis_server.jobs.execution import Execution
from themis_server.jobs.registry import JobRegistry
from themis_server.jobs.resumer import JobFailedError, JobInterruptedError
from themis_server.metadata.catalog.foreign_keys import ForeignKey
from themis_server.metadata.catalog.records import CascadeRecord
from themis_server.metadata.ddl.cascades import CascadeRecords
from themis_server.statemachine.commands.command import WriteOp
from themis_server.storage import values
from themis_server.storage.placement import slot_of

FINGERPRINT: Final = b"cascading delete"
UNPACED_MS: Final = 10_000
"""For this long a delete counts as its client's request, not as background work."""
_TRANSACTIONS_MAX: Final = 2
"""Concurrent ones, of all jobs of a node."""
_REFUSALS: Final = ErrorCode.FOREIGN_KEY_VIOLATION, ErrorCode.UNIQUE_VIOLATION, ErrorCode.TRANSACTION_TOO_LARGE


def receipt_name(root: bytes, version: int) -> str:
    """Return the name of the record (see `transactions.records`) that the last transaction of a delete leaves."""
    return f"cascade\n{root.hex()}\n{version}"


def phase_of(record: CascadeRecord) -> str:
    """Return the phase of a delete's job."""
    return "deleting" if record.is_decided else "checking"


def final_options(root: bytes, version: int) -> Options:
    """Return the options that commit or replay the last transaction of a delete."""
    identity = identity_of(receipt_name(root, version), FINGERPRINT, slot_of(collection_of(root)))
    return Options(identity=identity, value=b"deleted", is_cascade_step=True)


@dataclass
class JobContext:
    """What the jobs of a node share."""

    catalog_sync: CatalogSync
    records: CascadeRecords
    service: TransactionService
    inspector: ConstraintInspector
    clock: Clock
    jobs: JobRegistry
    slots: asyncio.Semaphore = field(default_factory=lambda: asyncio.Semaphore(_TRANSACTIONS_MAX))
    obstacles: LRUCache[bytes, tuple[ForeignKey, bytes]] = field(default_factory=lambda: LRUCache(1000))
    """By root, the child that refused its last delete. It is checked first, so a retry learns of it quickly."""
    refusals: LRUCache[str, ThemisServerError] = field(default_factory=lambda: LRUCache(1000))
    """By job, for the requests that wait on this node."""
    written: int = 0
    """How many documents they have deleted or changed."""

    def handle(self, collection_id: int) -> CollectionHandle:
        """Return a collection as it is now; raises not_ready if it is gone."""
        catalog = self.catalog_sync.catalog
        if (collection := catalog.by_id.get(collection_id)) is None:
            raise not_ready("a collection of the cascade has been dropped")
        return CollectionHandle(BACKGROUND, collection.prefix.text, Action.WRITE, collection, catalog.revision)


class CascadeJob:
    """One attempt. It is interrupted if the record of its root is removed, canceled or taken over."""

    def __init__(self, context: JobContext, root: bytes, record: CascadeRecord, execution: Execution) -> None:
        self._execution = execution
        self._context = context
        self._catalog = context.catalog_sync.catalog
        self._root = root
        self._first = record
        self._fenced: set[int] = set()
        self._failure = ""
        tag = WriteTag(record.write_id, began_ms=record.began_ms) if record.write_id else WriteTag.new()
        self._writing = replace(BACKGROUND, write=tag)

    async def run(self) -> None:
        """Finish the delete, or refuse it before its first write."""
        try:
            while await self._advance():
                pass
        except IndexNotReady as error:
            raise not_ready(f"the index for {error.key} is being built") from None
        await self._store(None)
        if self._failure:
            raise JobFailedError(self._failure)

    async def _advance(self) -> bool:
        """Run the next phase; False if none is left."""
        context, root = self._context, self._root
        await context.catalog_sync.confirm_all()
        await self._progress(0)
        record, ancestry = self._record(), Ancestry(self._catalog.foreign_keys, {collection_of(root)})
        collections = {one: context.handle(one).collection for one in ancestry.affected}
        for number in ancestry.affected - self._fenced:
            await context.service.fence(collections[number], collections[collection_of(root)].revision)
            self._fenced.add(number)
        (stored,) = await context.inspector.read([root])
        if stored is None or self._failure:
            return False
        traversal = Traversal(root, ancestry, collections, context.service.shards, context.inspector.read)
        if record.is_decided:
            await self._delete(traversal, stored)
        elif record.expect is None or values.version_of(stored) in record.expect:
            await self._decide(traversal, stored)
        else:
            self._failure = f"{record.id} has changed since the version that the delete expects; nothing was deleted"
            return False
        return True

    async def _decide(self, traversal: Traversal, stored: bytes) -> None:
        context = self._context
        context.refusals.pop(self._execution.job.id, None)
        preflight = Preflight(traversal, context.inspector, context.handle, self._progress, context.service.commands)
        try:
            if (known := context.obstacles.get(self._root)) is not None:
                key, child = known
                if key in traversal.keys.by_child.get(key.child, ()):
                    await preflight.referrers(key, [child])
            await traversal.run(stored, preflight)
        except ThemisServerError as error:
            if error.code not in _REFUSALS:
                raise
            await self._confirm(traversal)
            self._failure = error.detail
            context.refusals[self._execution.job.id] = error
            if preflight.obstacle is not None:
                context.obstacles[self._root] = preflight.obstacle
            return
        await self._execution.sleep(0)  # a paused delete can still be canceled
        await self._confirm(traversal)
        await self._store(replace(self._record(), is_decided=True, documents=0))

    async def _delete(self, traversal: Traversal, stored: bytes) -> None:
        context, confirm = self._context, partial(self._confirm, traversal)
        deleter = CascadeDeleter(
            traversal, context.service, context.handle, self._count_written, confirm, context.slots, self._writing
        )
        last = await traversal.run(stored, deleter)
        found = zip(last, await traversal.read(last), strict=True)
        due = await traversal.descendants_among(last, traversal.read)
        await confirm()
        items = [
            Item.of(context.handle(collection_of(one)), WriteOp.DELETE, one[4:], expect=(version,))
            for one, current in found
            if one in due and current is not None and (version := values.version_of(current))
        ]
        if self._root in due:
            options = final_options(self._root, self._first.version)
            report = await context.service.run(self._writing, items, options, Provenance(self._first.owner))
            for result in report.results:
                if isinstance(result, ThemisServerError):
                    raise result

    def _record(self) -> CascadeRecord:
        record, first = self._context.records.by_root.get(self._root), self._first
        if record is None or record.is_canceled or (record.owner, record.started_ms) != (first.owner, first.started_ms):
            raise JobInterruptedError
        return record

    async def _store(self, record: CascadeRecord | None) -> None:
        if not await self._context.records.swap(self._root, self._record(), record):
            raise JobInterruptedError

    async def _confirm(self, traversal: Traversal) -> None:
        await self._context.catalog_sync.confirm_all()
        self._record()
        namespace = traversal.collections[collection_of(self._root)].namespace
        if self._catalog.foreign_keys.by_namespace.get(namespace) != traversal.keys.by_namespace.get(namespace):
            raise not_ready("the foreign keys have changed")

    async def _count_written(self, documents: int) -> None:
        self._context.written += documents
        await self._progress(documents)

    async def _progress(self, documents: int) -> None:
        """Count the documents that it has checked or, after the decision, written; and let other work run."""
        execution, clock, record = self._execution, self._context.clock, self._record()
        job, phase = execution.job, phase_of(record)
        execution.report(documents + (job.done if job.phase in ("", phase) else 0), phase=phase)
        if not documents:
            await asyncio.sleep(0)
        elif clock.unix_ms() < record.started_ms + UNPACED_MS:
            await execution.sleep(0)
        else:
            await execution.checkpoint()
