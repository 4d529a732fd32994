"""One attempt of a large transaction: open it in all shards, stage its pieces, seal it, commit, and apply it."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import dataclass
from typing import Final

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.resolution.resolver import Action, CollectionHandle
from themis_server.gateway.transactions.cascades.ancestry import Ancestry, collection_of
from themis_server.gateway.transactions.change_images import ChangeImageConstraint
from themis_server.gateway.transactions.constraint_inspector import ConstraintInspector
from themis_server.gateway.transactions.foreign_keys.children import IndexNotReady
from themis_server.gateway.transactions.foreign_keys.constraint import ForeignKeyConstraint
from themis_server.gateway.transactions.items import Item, ItemFailure
from themis_server.gateway.transactions.large.claims import DeferredClaims
from themis_server.gateway.transactions.large.images import DeferredImages
from themis_server.gateway.transactions.large.key_list import Fill, Origins
from themis_server.gateway.transactions.large.references import DeferredReferences
from themis_server.gateway.transactions.read_set import ReadSet, read_conflict
from themis_server.gateway.transactions.redaction import Redactor
from themis_server.gateway.transactions.service import Options, Recorded, TransactionService
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.gateway.transactions.unique.constraint import UniqueConstraint
from themis_server.gateway.transactions.write_buffer import Retry
from themis_server.gateway.writes.retry import Retrier, is_rejection
from themis_server.metadata.catalog.catalog import Catalog, Collection
from themis_server.query.commit.message import too_large_statement
from themis_server.query.store import LARGE_BYTES_MAX, LARGE_WRITES_MAX
from themis_server.statemachine.commands.command import Outcome, RenewReservation, Resolve, StepStatus
from themis_server.storage.placement import PlacementKey

_LEASE_MS: Final = 8000
_RENEW_EVERY_S: Final = 0.5
_RENEWAL_TIMEOUT_S: Final = 1.0


class RefusedItemsError(Exception):
    """Requested writes have failed, which are given by their positions. The transaction is aborted."""

    def __init__(self, failures: Mapping[int, ItemFailure]) -> None:
        super().__init__()
        self.failures = failures


@dataclass(frozen=True)
class LargeServices:
    """What the large transactions of a node share."""

    service: TransactionService
    retrier: Retrier
    catalog: Catalog
    inspector: ConstraintInspector
    foreign_keys: ForeignKeyConstraint
    unique: UniqueConstraint
    images: ChangeImageConstraint


class LargeTransaction:
    """Event loop only. After any error it is over, and has written nothing unless that is outcome_unknown.

    Its methods raise `RefusedItemsError` or `ThemisServerError`. After transaction_conflict and schema_changed, another
    attempt may succeed.
    """

    written: Sequence[int] = ()
    """The collections that it was opened for."""
    on_progress: Callable[[int], None] | None = None
    """Is told how many more entities have been dealt with."""

    def __init__(
        self, services: LargeServices, context: RequestContext, anchor: PlacementKey, priority: bytes = b""
    ) -> None:
        """The home shard owns `anchor`. A later attempt gets the `priority` of the first."""
        self._services = services
        self._service = service = services.service
        self._whole = service.begin(context, anchor, _LEASE_MS, priority)
        self._coordinator = self._whole.coordinator
        self.priority = self._coordinator.priority
        self._whole.catalog_revision = self._revision = services.catalog.revision
        self._references = DeferredReferences(self, services.foreign_keys, service.shards, self._handle)
        self._claims = DeferredClaims(self, services.unique)
        self._images = DeferredImages(self, self._references.keys)
        self._requested = self._documents = self._bytes = 0
        self._stores_documents = self._is_verbatim = False
        self._changed: set[int] = set()
        """The collections with constraints that it has written. Reads of their claims and copies wait too."""
        self._outcomes: dict[bytes, Outcome] = {}
        self._unresolved: dict[int, Resolve] = {}
        self._quotas = AsyncExitStack()
        self._renewals: asyncio.Task[None] | None = None
        self._is_busy = self._is_canceled = False

    @property
    def cascaded(self) -> int:
        """How many other documents foreign keys delete or change, once it is finished."""
        return self._references.cascaded

    def write_verbatim(self) -> None:
        """Write exactly what is requested: no document is completed, and every foreign key restricts."""
        self._is_verbatim = self._references.restricts = True

    async def open(self, written: Sequence[int], locked: Sequence[int] = ()) -> None:
        """Join the shards of the collections that it will write, which keeps their ranges from moving away.

        No other transaction can write the `locked` collections, or those that their deletes reach, until it ends.
        """
        routing, home = self._service.shards.routing, self._coordinator.home
        self.written = written
        async with self._step():
            self._renewals = asyncio.create_task(self._renew(), name="renew-large-transaction")
            deleting = {one for one in locked if one in written}
            locked = sorted({*locked, *Ancestry(self._references.keys, deleting).affected})
            groups = {home, *[place.group for place in routing.placements(collections=[*written, *locked])]}
            # Rivals queue in the first shard while they hold nothing.
            first, *others = sorted(groups)
            for some in ([first], others):
                await self._whole.stage_intents(some, collections=written, locked=locked)

    async def add(
        self, items: Sequence[Item], updates: frozenset[bytes] = frozenset(), *, has_deletes: bool
    ) -> list[Outcome]:
        """Stage further writes and checks, and return their outcomes. No entity may be requested twice.

        `updates` is as in `Options`, and `has_deletes` tells whether any requested write of the transaction is one.
        """
        first, self._requested = self._requested, self._requested + len(items)
        self._references.has_deletes = has_deletes
        self._stores_documents |= any([item.write.document for item in items])

        async def fill(piece: Transaction, origins: Origins) -> None:
            piece.updates, piece.is_verbatim = updates, self._is_verbatim
            await piece.write([items[at - first] for at in origins.values()], list(origins.values()))
            await self.enforce(piece)

        async with self._step():
            await self.stage({item.entity_key: at for at, item in enumerate(items, first)}, fill)
        outcomes, self._outcomes = self._outcomes, {}
        return [outcomes[item.entity_key] for item in items]

    async def finish(self) -> None:
        """Stage and check what constraints require of the requested writes as a whole."""
        self._requested = 0
        async with self._step():
            await self._references.finish()
            await self._claims.finish()
            await self._images.finish()

    async def commit(self, options: Options, provenance: Provenance, outcomes: Sequence[Outcome] = ()) -> bool:
        """Validate `options.reads`, commit and apply. `outcomes` are recorded under `options.identity`.

        Returns False if that has a record already, and nothing was written.
        """
        whole, identity = self._whole, options.identity
        async with self._step(is_last=True):
            self._validate(options.reads)
            await whole.stage_intents(self._coordinator.participants, collections=sorted(self._changed), seals=True)
            self._require_active()
            recorded = Recorded(whole.provenance.session, value=options.recorded_value(self.cascaded))
            receipt = None if identity is None else self._service.receipt(identity, outcomes, recorded, options.pool)
            if (committed := await whole.commit(None if receipt is None else lambda _: receipt)) is None:
                raise RefusedItemsError(whole.failures)
        provenance.merge(whole.provenance)
        return committed[0].status == StepStatus.COMMITTED

    def _validate(self, reads: ReadSet | None) -> None:
        if reads is not None:
            self._whole.reads, self._whole.read_revisions = reads, reads.confirm_names()
            if reads.changed:
                raise read_conflict(reads.changed)

    def cancel(self) -> None:
        """Abort, unless the commit has been sent. A step that is under way does so, since it may yet take locks."""
        self._is_canceled = True
        if not self._is_busy and self._renewals is not None:
            self._renewals.cancel()

    # For its constraints

    async def stage(self, entities: Origins, fill: Fill) -> None:
        """See `Pieces`."""
        self._require_active()
        piece = self._whole.piece()
        try:
            await fill(piece, entities)
        except ThemisServerError as error:
            if not _is_too_large(error):
                raise
            piece.reject(0, error.with_traceback(None))  # its frames hold the piece, and all that was read
        if len(entities) > 1 and any(map(_is_too_large, piece.failures.values())):
            del piece
            for half in _halves(entities):
                await self.stage(half, fill)
            return
        if piece.failures:
            await self._services.foreign_keys.confirm(self._references.keys)
            if (viewer := piece.viewer) is not None:
                await Redactor(viewer, self._services.inspector.read, piece.documents).redact(piece.failures)
            raise RefusedItemsError(piece.failures)
        self._count(piece)
        self._whole.catalog_revision = self._revision = min(self._revision, piece.catalog_revision or self._revision)
        if self._stores_documents and self._service.quotas.limits:
            await self._quotas.enter_async_context(self._service.admit(piece))
        if (outcomes := await piece.stage_writes()) is None:
            raise RefusedItemsError(piece.failures)
        if piece.documents:
            self._changed.update([change.collection.id for change in piece.changes.values()])
            self._references.record(piece.changes, piece.viewer)
            self._images.record(piece.changes, outcomes)
        if self._requested:
            self._outcomes |= outcomes
        if self.on_progress is not None:
            self.on_progress(len(entities))

    async def enforce(self, piece: Transaction) -> None:
        """See `Pieces`."""
        services = self._services
        instead: dict[object, Callable[[Transaction], Awaitable[None]]] = {
            services.foreign_keys: self._references.enforce,
            services.unique: self._claims.enforce,
        }
        for constraint in self._service.constraints:
            if piece.changes and not piece.failures and constraint is not services.images:
                await instead.get(constraint, constraint.enforce)(piece)

    async def committed(self, entities: Origins) -> list[bytes | None]:
        """See `Pieces`."""
        return await self._services.inspector.read(list(entities))

    def collection(self, entity_key: bytes) -> Collection:
        """See `Pieces`."""
        if (found := self._services.catalog.by_id.get(collection_of(entity_key))) is None:
            raise Retry
        return found

    def _handle(self, collection: Collection) -> CollectionHandle:
        return CollectionHandle(self._whole.context, collection.prefix.text, Action.WRITE, collection, self._revision)

    def _count(self, piece: Transaction) -> None:
        self._documents += len(piece.documents)
        self._bytes += sum(piece.documents.values())
        if (is_count := self._documents > LARGE_WRITES_MAX) or self._bytes > LARGE_BYTES_MAX:
            detail, limit = too_large_statement(LARGE_WRITES_MAX, LARGE_BYTES_MAX, is_count=is_count)
            raise RefusedItemsError({0: ThemisServerError(ErrorCode.TRANSACTION_TOO_LARGE, detail, limit=limit)})

    # Its lifetime

    def _require_active(self) -> None:
        if self._is_canceled:
            raise ThemisServerError(ErrorCode.QUERY_STOPPED, "the statement ended before its commit")

    @asynccontextmanager
    async def _step(self, *, is_last: bool = False) -> AsyncIterator[None]:
        self._require_active()
        self._is_busy = True
        try:
            yield
            if not is_last:
                self._require_active()
        except (Exception, asyncio.CancelledError) as error:
            await self._end()
            raise await self._translated(error) from None
        else:
            if is_last:
                await self._end()
        finally:
            self._is_busy = False

    async def _translated(self, error: BaseException) -> BaseException:
        """Return transaction_conflict for what another attempt can get past, once this node has caught up."""
        if isinstance(error, IndexNotReady):
            return error.reported(self._whole.viewer)
        if isinstance(error, ThemisServerError) and is_rejection(error):
            if await self._services.retrier.recover(error, self._whole.table_epoch, ()) is None:
                return error
            if error.code == ErrorCode.SCHEMA_CHANGED:
                return error
        elif not isinstance(error, Retry):
            return error
        detail = "the statement conflicted with concurrent writes; nothing was written, so retry"
        return ThemisServerError(ErrorCode.TRANSACTION_CONFLICT, detail)

    async def _renew(self) -> None:
        """Keep the lease until this task is canceled, and then release whatever is left."""
        driver = self._service.driver
        try:
            while True:
                await asyncio.sleep(_RENEW_EVERY_S)
                renewal = RenewReservation(self._coordinator.transaction)
                await driver.send(dict.fromkeys(self._holding(), renewal), None, _RENEWAL_TIMEOUT_S)
        finally:
            self._is_canceled = True
            if not self._is_busy:  # as in `cancel`
                driver.start_release(self._coordinator)
            await self._quotas.aclose()

    def _holding(self) -> list[int]:
        return self._coordinator.participants or list(self._unresolved)

    async def _end(self) -> None:
        """Discard the intents, or apply them. A shard that cannot be reached is left to recovery."""
        self._is_canceled, self._unresolved = True, self._coordinator.release()
        try:
            await self._service.driver.apply(self._unresolved, self._whole.context.write, self._whole.provenance)
        finally:
            if self._renewals is not None:
                self._renewals.cancel()


def _is_too_large(failure: object) -> bool:
    return isinstance(failure, ThemisServerError) and failure.code == ErrorCode.TRANSACTION_TOO_LARGE


def _halves(entities: Origins) -> tuple[Origins, Origins]:
    pairs = list(entities.items())
    return dict(pairs[: len(pairs) // 2]), dict(pairs[len(pairs) // 2 :])
