"""One large delete on the node that owns it: fence, preflight, decision, descendants, root.

It keeps no position. After any failure it starts again at the root, and finds what is left.
"""

from __future__ import annotations

import asyncio
from dataclasses import dataclass, field
from functools import partial
from typing import Final

from msgspec.structs import replace

from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.context import BACKGROUND
from themis_server.gateway.provenance import Provenance
from themis_server.gateway.records import identity_of
from themis_server.gateway.resolve import Action, CollectionHandle
from themis_server.gateway.transactions.cascades.ancestry import Ancestry, collection_of
from themis_server.gateway.transactions.cascades.deleter import CascadeDeleter
from themis_server.gateway.transactions.cascades.preflight import Preflight
from themis_server.gateway.transactions.cascades.traversal import Traversal
from themis_server.gateway.transactions.constraint_inspector import ConstraintInspector
from themis_server.gateway.transactions.foreign_keys.children import IndexNotReady
from themis_server.gateway.transactions.service import Options, TransactionService
from themis_server.gateway.transactions.transaction import Item
from themis_server.lru import LruCache
from themis_server.metadata.cascades import CascadeRecords
from themis_server.metadata.catalog_records import CascadeRecord
from themis_server.metadata.foreign_keys import ForeignKey
from themis_server.observability.confidential import describe_error
from themis_server.observability.log import get_logger
from themis_server.statemachine.command import WriteOp
from themis_server.storage import values
from themis_server.storage.placement import slot_of

FINGERPRINT: Final = b"cascading delete"
_RENEW_S: Final = 5.0
_PAUSE_MIN_S: Final = 0.05
_PAUSE_MAX_S: Final = 10.0
_TRANSACTIONS_MAX: Final = 2
"""Concurrent ones, of all jobs of a node."""
_REFUSALS: Final = ErrorCode.FOREIGN_KEY_VIOLATION, ErrorCode.UNIQUE_VIOLATION, ErrorCode.TRANSACTION_TOO_LARGE

_log: Final = get_logger(__name__).limited(burst=10, interval_s=60.0)


def receipt_name(root: bytes, version: int) -> str:
    """Return the name of the record (see `gateway.records`) that the last transaction of a delete leaves."""
    return f"cascade\n{root.hex()}\n{version}"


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
    slots: asyncio.Semaphore = field(default_factory=lambda: asyncio.Semaphore(_TRANSACTIONS_MAX))
    obstacles: LruCache[bytes, tuple[ForeignKey, bytes]] = field(default_factory=lambda: LruCache(1000))
    """By root, the child that refused its last delete. It is checked first, so a retry learns of it quickly."""
    written: int = 0
    """How many documents they have deleted or changed."""

    def handle(self, collection_id: int) -> CollectionHandle:
        """Return a collection as it is now; raises not_ready if it is gone."""
        catalog = self.catalog_sync.catalog
        if (collection := catalog.by_id.get(collection_id)) is None:
            raise not_ready("a collection of the cascade has been dropped")
        return CollectionHandle(BACKGROUND, collection.prefix.text, Action.WRITE, collection, catalog.revision)


class _SupersededError(Exception):
    """The record is gone, or another node owns it."""


class CascadeJob:
    """Runs until the record of its root is removed or taken over."""

    def __init__(self, context: JobContext, root: bytes, record: CascadeRecord) -> None:
        self._context = context
        self._catalog = context.catalog_sync.catalog
        self._root = root
        self._first = record
        self._renewed_s = context.clock.monotonic_s()
        self._fenced: set[int] = set()
        self._delay = ""
        self.documents = record.documents
        """How many it has checked; after the decision, how many it has written."""
        self.refusal: ThemisServerError | None = None

    async def run(self) -> None:
        """Finish the delete, or refuse it before its first write."""
        pause_s, collection = _PAUSE_MIN_S, collection_of(self._root)
        while True:
            before = self.documents
            try:
                while await self._advance():
                    pass
                await self._store(None)
            except _SupersededError:
                return
            except IndexNotReady as error:
                self._delay = f"the index for {error.key} is being built"
            except ThemisServerError as error:
                self._delay = error.detail.partition("; nothing was")[0]  # that is true of one step only
                _log.warning("cascade.delayed", collection=collection, why=describe_error(error))
            else:
                refusal = self.refusal and self.refusal.code
                _log.info("cascade.ended", collection=collection, documents=self.documents, refusal=refusal)
                return
            pause_s = _PAUSE_MIN_S if self.documents != before else min(2 * pause_s, _PAUSE_MAX_S)
            await asyncio.sleep(pause_s)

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
        if stored is None or self.refusal is not None:
            return False
        traversal = Traversal(root, ancestry, collections, context.service.shards, context.inspector.read)
        if record.is_decided:
            await self._delete(traversal, stored)
        elif record.expect is None or values.version_of(stored) in record.expect:
            await self._decide(traversal, stored)
        else:
            return False
        return True

    async def _decide(self, traversal: Traversal, stored: bytes) -> None:
        context = self._context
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
            self.refusal = error
            if preflight.obstacle is not None:
                context.obstacles.put(self._root, preflight.obstacle)
            return
        await self._confirm(traversal)
        self.documents = 0
        await self._store(replace(self._record(), is_decided=True, documents=0))

    async def _delete(self, traversal: Traversal, stored: bytes) -> None:
        context, confirm = self._context, partial(self._confirm, traversal)
        deleter = CascadeDeleter(
            traversal, context.service, context.handle, self._count_written, confirm, context.slots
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
            report = await context.service.run(BACKGROUND, items, options, Provenance(self._first.owner))
            for result in report.results:
                if isinstance(result, ThemisServerError):
                    raise result

    def _record(self) -> CascadeRecord:
        record, first = self._context.records.by_root.get(self._root), self._first
        if record is None or (record.owner, record.started_ms) != (first.owner, first.started_ms):
            raise _SupersededError
        return record

    async def _store(self, record: CascadeRecord | None) -> None:
        if not await self._context.records.swap(self._root, self._record(), record):
            raise _SupersededError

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
        """Count documents, renew the ownership if that is due, and let other work run."""
        if documents:
            self.documents, self._delay = self.documents + documents, ""
        if (now_s := self._context.clock.monotonic_s()) >= self._renewed_s + _RENEW_S:
            record, self._renewed_s = self._record(), now_s
            await self._store(
                replace(record, documents=self.documents, delay=self._delay, renewals=record.renewals + 1)
            )
        await asyncio.sleep(0)
