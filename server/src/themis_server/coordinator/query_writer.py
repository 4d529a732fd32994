"""The writes of queries: checked as documents of clients are, and brought to their shards."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Sequence
from typing import Final, NamedTuple

from themis_server._generated.urn import UrnPrefix, uuid_from_bytes
from themis_server.errors import ErrorCode, ThemisServerError, outcome_unknown
from themis_server.gateway.commands import Writer, key_in_collection, outcome_error
from themis_server.gateway.features import Feature
from themis_server.gateway.provenance import Provenance
from themis_server.gateway.router import Router
from themis_server.gateway.shards import Shards
from themis_server.gateway.validation import TURNS_MAX, Checked, conforming, revision_of
from themis_server.metadata import catalog
from themis_server.query.errors import Number
from themis_server.query.store import Collection, Mutation, WriteOutcome, WriteStatus
from themis_server.statemachine.command import KeyReused, Mutate, Outcome, Status, Write, WriteOp

_WRITE_BYTES: Final = 64
"""What a write takes in a log entry beside its document."""
_SLICE: Final = 100
"""After so many changes others get their turn."""
_ENDS: Final = {
    Status.PRECONDITION_FAILED: WriteStatus.CONFLICT,
    Status.NOT_FOUND: WriteStatus.MISSING,
    Status.DOCUMENT_TOO_LARGE: WriteStatus.TOO_LARGE,
    Status.ABORTED: WriteStatus.UNDONE,
}
_UNMADE: Final = (Status.COLLECTION_DROPPED, Status.RULES_TOO_OLD)
"""What says something of the shard, and nothing of the document."""


class Made(NamedTuple):
    """What became of changes: the end of each, how many documents were written, and why not all ends are known."""

    ends: list[WriteOutcome]
    written: int
    error: ThemisServerError | None = None


class _Part(NamedTuple):
    """Changes that go into one command: their places among all, and the writes."""

    shard_id: str
    places: list[int]
    writes: list[Write]
    said: list[Write]
    """The writes without what the schema has added to them."""


class Changes:
    """Makes changes of documents. Belongs to the event loop."""

    def __init__(
        self,
        router: Router,
        shards: Shards,
        writer: Writer,
        check: Callable[[bytes], None],
        *,
        part_bytes_max: int,
        atomic_bytes_max: int,
    ) -> None:
        """Prepare.

        Args:
            router: finds collections and shards.
            shards: writes them.
            writer: makes commands.
            check: raises `ThemisServerError` for a document that may not be stored.
            part_bytes_max: where changes that need not be atomic are split into several commands.
            atomic_bytes_max: largest command there may be.
        """
        self._router = router
        self._shards = shards
        self._writer = writer
        self._check = check
        self._part_bytes_max = part_bytes_max
        self._atomic_bytes_max = atomic_bytes_max

    async def make(
        self,
        collection: Collection,
        changes: Sequence[Mutation],
        sources: Provenance,
        *,
        atomic: bool,
        key: str | None = None,
    ) -> Made:
        """Make changes, in order for each document, once under an idempotency `key`; `sources` learns who took them.

        A collection with the id 0 is not there yet: it is made where that is allowed.
        """
        if atomic:
            self._router.require(Feature.ATOMIC)
        if any([change.name for change in changes]):
            self._router.require(Feature.NAMES)
        found = await self._collection(collection)
        table_epoch = self._router.table_epoch
        made = await self._make(found, changes, sources, atomic=atomic, key=key)
        moved = made.error is not None and made.error.code == ErrorCode.STALE_EPOCH
        if moved and not made.written and await self._router.newer_table(table_epoch):
            return await self._make(found, changes, sources, atomic=atomic, key=key)
        for _ in range(TURNS_MAX):
            if made.error is None or made.error.code != ErrorCode.SCHEMA_CHANGED or made.written:
                break
            await self._router.newer_schema(made.error)
            found = await self._collection(collection)
            made = await self._make(found, changes, sources, atomic=atomic, key=key)
        dropped = made.error is not None and made.error.code == ErrorCode.COLLECTION_NOT_FOUND
        if dropped and not made.written and await self._router.renewed(found):  # this node had not heard of the drop
            return await self._make(await self._collection(collection), changes, sources, atomic=atomic, key=key)
        return made

    async def _make(
        self,
        collection: catalog.Collection,
        changes: Sequence[Mutation],
        sources: Provenance,
        *,
        atomic: bool,
        key: str | None,
    ) -> Made:
        ends: list[WriteOutcome | None] = [None] * len(changes)
        written = 0
        failed: ThemisServerError | None = None
        table_epoch = self._router.table_epoch
        for number, wave in enumerate(await self._waves(collection, changes, ends, atomic=atomic)):
            commands = [self._command(collection, part, table_epoch, key, number, atomic=atomic) for part in wave]
            outcomes = await self._shards.mutate_many(
                [(part.shard_id, command) for part, command in zip(wave, commands, strict=True)]
            )
            for part, outcome in zip(wave, outcomes, strict=True):
                if isinstance(outcome, ThemisServerError):
                    failed = failed or outcome
                    continue
                mutated, node_id = outcome
                if isinstance(mutated, KeyReused):
                    failed = failed or outcome_unknown("an earlier request with the key has split its writes otherwise")
                    continue
                greatest = mutated.version
                for place, write, ended in zip(part.places, part.writes, mutated.outcomes, strict=True):
                    if ended.status in _UNMADE:
                        failed = failed or outcome_error(ended, collection, "", self._writer.limits)
                        continue
                    ends[place] = _ended(ended, b"" if write.document == changes[place].document else write.document)
                    written += ended.status <= Status.DELETED
                    greatest = max(greatest, ended.version)
                sources.add_write(node_id, part.shard_id, greatest)
            if failed is not None:
                return Made([], written, failed)
        return Made([ended for ended in ends if ended is not None], written)

    async def _collection(self, collection: Collection) -> catalog.Collection:
        if collection.id:
            return await self._router.named(collection.namespace, collection.name)
        return await self._router.collection_for_write(
            UrnPrefix(collection.model, collection.namespace, collection.name).text
        )

    async def _waves(
        self,
        collection: catalog.Collection,
        changes: Sequence[Mutation],
        ends: list[WriteOutcome | None],
        *,
        atomic: bool,
    ) -> list[list[_Part]]:
        """Return the commands that write the changes: those of a wave side by side, one for each shard at most."""
        waves: list[list[_Part]] = []
        last: dict[str, tuple[int, _Part, int]] = {}
        for place, change in enumerate(changes):
            if place % _SLICE == _SLICE - 1:
                await asyncio.sleep(0)
            document = change.document or b""
            if len(document) > self._writer.limits.document_bytes_max:
                ends[place] = WriteOutcome(WriteStatus.TOO_LARGE, 0)
                continue
            if change.document is not None:
                self._check(document)
            shard_id = self._router.shard_of(uuid_from_bytes(change.uuid))
            wave, part, size = last.get(shard_id, (-1, None, 0))
            size += len(document) + _WRITE_BYTES
            if atomic and size > self._atomic_bytes_max:
                raise ThemisServerError(
                    ErrorCode.QUERY_LIMIT,
                    f"the changes that have to be made at once in {shard_id} take more than {self._atomic_bytes_max} "
                    "bytes (limits.batch_bytes_max)",
                    error_num=int(Number.RESOURCE_LIMIT),
                    limit=self._atomic_bytes_max,
                )
            if part is None or (size > self._part_bytes_max and not atomic):
                wave, part, size = wave + 1, _Part(shard_id, [], [], []), len(document) + _WRITE_BYTES
                if wave == len(waves):
                    waves.append([])
                waves[wave].append(part)
            last[shard_id] = wave, part, size
            part.places.append(place)
            part.said.append(_write(collection, change, document))
            bytes_max = self._writer.limits.document_bytes_max
            part.writes.append(conforming(collection, part.said[-1], self._writer.now_ms(), bytes_max))
        return waves

    def _command(
        self, collection: catalog.Collection, part: _Part, table_epoch: int, key: str | None, wave: int, *, atomic: bool
    ) -> Mutate:
        checked = Checked(revision_of(collection), said=tuple(part.said))
        return self._writer.command(
            tuple(part.writes),
            key_in_collection(key, collection.id),
            wave,
            atomic=atomic,
            table_epoch=table_epoch,
            checked=checked,
        )


def _write(collection: catalog.Collection, change: Mutation, document: bytes) -> Write:
    op = WriteOp.DELETE if change.document is None else WriteOp.PUT
    events = collection.record.options.change_feed
    return Write(op, collection.id, change.uuid, document, change.versions, events, change.name)


def _ended(outcome: Outcome, document: bytes) -> WriteOutcome:
    return WriteOutcome(_ENDS.get(Status(outcome.status), WriteStatus.WRITTEN), outcome.version, document)
