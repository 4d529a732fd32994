"""The write path: validate, encode, route, propose, and retry what a shard rejects because this node was stale.

Writes to a collection with constraints, and those that policies must test, are handed to `gateway.transactions`.
"""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Callable, Iterable, Sequence
from typing import Final, NamedTuple, Protocol

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError, is_oversized, key_reused
from themis_server.gateway.documents.commands import (
    ABSENT,
    CommandBuilder,
    batch_fingerprint,
    key_in_collection,
    outcome_error,
)
from themis_server.gateway.documents.sequence_defaults import with_numbers
from themis_server.gateway.documents.validation import Validation, revision_of, validate_put, validate_put_inline
from themis_server.gateway.documents.vectors import check_vectors
from themis_server.gateway.quotas.storage import StorageQuotas
from themis_server.gateway.request.idempotency_keys import origin_of, write_pool_id
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.gateway.routing.rerouting import has_moved
from themis_server.gateway.routing.router import Router
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.writes.former_keys import FormerKeys
from themis_server.gateway.writes.retry import Retrier, is_rejection
from themis_server.gateway.writes.typed_batches import complete_batch, deferral
from themis_server.gateway.writes.waves import Wave, WriteColumns, in_halves, into_waves
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.schema_calls import BATCH_MIN, prepare_batch
from themis_server.schema.writer_schema import Shape
from themis_server.statemachine.commands.command import (
    SUCCEEDED,
    KeyReused,
    Mutate,
    MutateResult,
    Outcome,
    Status,
    Write,
    WriteOp,
)

_SHARD_LEVEL: Final = (Status.COLLECTION_DROPPED, Status.RULES_TOO_OLD)
"""Statuses that describe the shard and not the document."""
_YIELD_EVERY: Final = 100
_NEVER: Final = ()
"""A precondition that no version meets. A check with it records that a document was invalid."""

Proposed = tuple[MutateResult, str] | ThemisServerError
"""The outcomes of a command and the node that led the shard, or why there are none."""


def bound_to(collection: Collection, write: Write) -> Write:
    """Return a write for what its collection's name has been resolved to: usually the same object."""
    change_feed = collection.record.options.change_feed
    if write.collection == collection.id and write.emit_event == change_feed:
        return write
    return msgspec.structs.replace(write, collection=collection.id, emit_event=change_feed)


def all_bound_to(collection: Collection, writes: Iterable[Write]) -> list[Write]:
    """Return `bound_to` for each write."""
    number, change_feed = collection.id, collection.record.options.change_feed
    return [
        write
        if write.collection == number and write.emit_event == change_feed
        else msgspec.structs.replace(write, collection=number, emit_event=change_feed)
        for write in writes
    ]


class ItemResult(msgspec.Struct, frozen=True):
    """The result of one write: its URN (normalized if valid), and a version or an error."""

    urn: str
    version: int
    error: ThemisServerError | None


class Applied(msgspec.Struct, frozen=True, gc=False):
    """A mutation that a shard has processed. Its precondition may have failed: see the outcome."""

    outcome: Outcome
    write: Write
    """What was proposed, with the defaults of the schema."""
    collection: Collection
    replayed: bool


class WriteOptions(NamedTuple):
    """How the mutations of one call relate to each other."""

    idempotency_key: str | None = None
    independent: bool = False
    """Each mutation succeeds or fails on its own. Otherwise the first failure stops the rest."""
    atomic: bool = False
    """Each shard applies all of its mutations or none."""
    updates: frozenset[bytes] = frozenset()
    """The entity keys of the puts that were derived from the stored document (see `Schema.prepare_document`)."""
    defers: bool = False
    """Leave a mutation that needs a transaction to the caller, with the outcome `CHECKED`. Under a key its shard
    records that, and also the rejection of an invalid document (see `gateway.entities.batch_writes`).
    """
    writer: Shape | None = None
    """The writer schema of all mutations, which are puts. Only with `defers`."""
    keeps_waiting: Callable[[int], bool] | None = None
    """If set, a delete with large cascades is a job instead of a large transaction (see `CascadeManager.delete`)."""


class ConstrainedWrites(Protocol):
    """Writes to collections with constraints (see `gateway.transactions.service`)."""

    def covers(self, collection: Collection) -> bool:
        """Whether a collection has constraints."""
        ...

    def is_needed(self, handle: CollectionHandle, writes: Iterable[Write]) -> bool:
        """Whether some writes must come here, for constraints or for the policies of their caller."""
        ...

    async def write(
        self, handle: CollectionHandle, mutations: Sequence[Write], options: WriteOptions, provenance: Provenance
    ) -> list[Applied | ThemisServerError]:
        """Apply mutations as `WritePath.write` does. Their errors are final."""
        ...


class WritePath:
    """Brings writes to their shards. Runs on the event loop."""

    def __init__(
        self,
        retrier: Retrier,
        router: Router,
        shards: Shards,
        commands: CommandBuilder,
        constrained: ConstrainedWrites,
        quotas: StorageQuotas,
    ) -> None:
        self.retrier = retrier
        self.former_keys = FormerKeys(retrier, shards)
        self._router = router
        self._shards = shards
        self.commands = commands
        self.constrained = constrained
        self._quotas = quotas

    async def with_numbers(self, collection: Collection, writes: Sequence[Write]) -> Sequence[Write]:
        """Return writes with the numbers of their schema's sequences; raises as `sequence_defaults.with_numbers`."""
        return await with_numbers(self.commands.take_numbers, collection.namespace, collection.schema, writes)

    def with_defaults_inline(self, collection: Collection, put: Write, *, is_update: bool) -> bytes:
        """Return a document as a put would store it, without waiting; raises as `validate_put_inline`."""
        now_ms, bytes_max = self.commands.now_ms(), self.commands.limits.document_bytes_max
        return validate_put_inline(collection, put, now_ms, bytes_max, is_update=is_update).document

    async def propose_one(self, shard_id: str, command: Mutate) -> Proposed:
        """Propose a command to the leader of a shard."""
        try:
            if self._quotas.limits:
                async with self._quotas.admit(command.writes, command.points):
                    return await self._propose_one(shard_id, command)
            return _proposed(await self._shards.mutate(shard_id, command))
        except ThemisServerError as error:
            return error

    async def _propose_one(self, shard_id: str, command: Mutate) -> Proposed:
        try:
            return _proposed(await self._shards.mutate(shard_id, command))
        except ThemisServerError as error:
            return error

    async def propose(self, commands: Sequence[tuple[str, Mutate]]) -> list[Proposed]:
        """Propose commands to distinct shards concurrently, with few requests to each node; results are in order.

        A quota admits all of them or none.
        """
        try:
            if not self._quotas.limits:
                return await self.propose_without_quota(commands)
            writes = [write for _, command in commands for write in command.writes]
            async with self._quotas.admit(writes, [row for _, command in commands for row in command.points]):
                return await self.propose_without_quota(commands)
        except ThemisServerError as error:
            return [error] * len(commands)

    async def propose_without_quota(self, commands: Sequence[tuple[str, Mutate]]) -> list[Proposed]:
        """Like `propose`, for a restore, which no quota refuses."""
        is_local = [self._shards.leads(shard_id) for shard_id, _ in commands]
        pairs = list(zip(commands, is_local, strict=True))
        local, remote = await asyncio.gather(
            asyncio.gather(*[self._propose_one(*command) for command, here in pairs if here]),
            self._shards.mutate_many([command for command, here in pairs if not here]),
        )
        from_local, from_remote = iter(local), map(_proposed, remote)
        return [next(from_local if here else from_remote) for here in is_local]

    async def write(
        self, handle: CollectionHandle, mutations: Sequence[Write], options: WriteOptions, provenance: Provenance
    ) -> list[Applied | ThemisServerError]:
        """Apply mutations, those of one entity in order; return a result for each."""
        results: dict[int, Applied | ThemisServerError] = {}
        pending, tag = list(range(len(mutations))), handle.context.write or WriteTag.new()
        is_keyed_batch = options.idempotency_key is not None and (len(mutations) > 1 or options.defers)

        async def attempt(handle: CollectionHandle, table_epoch: int) -> tuple[None, ThemisServerError | None]:
            nonlocal pending
            is_constrained = self.constrained.is_needed(handle, mutations)
            if is_constrained and options.defers and options.idempotency_key is None:
                results.update({at: _deferred(handle.collection, mutations[at]) for at in pending})
                return None, None
            if is_constrained and not options.defers:
                written = await self.constrained.write(handle, [mutations[at] for at in pending], options, provenance)
                results.update(zip(pending, written, strict=True))
                return None, None
            if options.idempotency_key is not None and handle.collection.record.converted is not None:
                entities = [(handle.collection, mutation.uuid) for mutation in mutations]
                await self.former_keys.require_unused(options.idempotency_key, entities)
            # With a key everything is sent again: chunks are numbered, and the applied ones are replayed.
            positions = pending if options.idempotency_key is None else range(len(mutations))
            batch = batch_fingerprint(mutations, atomic=options.atomic) if is_keyed_batch else b""
            latest: dict[int, Applied | ThemisServerError] = {}
            columns = await self._validate(handle, mutations, positions, options, latest)
            if len(positions) >= _YIELD_EVERY:  # hashing and encoding a large batch each take milliseconds
                await asyncio.sleep(0)
            table_epoch = self._router.table_epoch  # the table may have changed meanwhile
            waves = into_waves(columns, self._router, self.commands.limits, atomic=options.atomic)
            await self._propose_waves(handle, waves, table_epoch, options, batch, tag, latest, provenance)
            latest.update({at: _most_informative(results[at], latest[at]) for at in results.keys() & latest.keys()})
            results.update(latest)
            rejections = {
                at: error for at in positions if not isinstance(error := results[at], Applied) and is_rejection(error)
            }
            pending = list(rejections)
            rejection = next(iter(rejections.values()), None)
            if rejection is None or all([at in rejections or _was_skipped(result) for at, result in results.items()]):
                return None, rejection
            # A move is no failure, so it does not stop the rest. Nor does the write fence of a rename.
            errors = [result for result in results.values() if not isinstance(result, Applied)]
            goes_on = options.independent or all(map(has_moved, errors)) or await self._is_only_fenced(handle, errors)
            return None, rejection if goes_on else None

        try:
            await self.retrier.run(handle, attempt)
        except ThemisServerError as error:
            results.update(dict.fromkeys(pending, error))
        return [results[position] for position in range(len(mutations))]

    async def _is_only_fenced(self, handle: CollectionHandle, errors: Sequence[ThemisServerError]) -> bool:
        """Whether shards rejected a statement's writes for a catalog change that left the constraints as they were."""
        if handle.context.bindings is None or any([error.code != ErrorCode.SCHEMA_CHANGED for error in errors]):
            return False
        (current,) = await self.retrier.recover(errors[0], self._router.table_epoch, [handle]) or [handle]
        is_same_schema = revision_of(current.collection) == revision_of(handle.collection)
        return is_same_schema and not self.constrained.covers(current.collection)

    async def _validate(
        self,
        handle: CollectionHandle,
        mutations: Sequence[Write],
        positions: Sequence[int],
        options: WriteOptions,
        results: dict[int, Applied | ThemisServerError],
    ) -> WriteColumns:
        """Return what to propose for the mutations at some positions; invalid ones get their error in `results`."""
        collection, records_all = handle.collection, options.defers and options.idempotency_key is not None
        if records_all and self.constrained.is_needed(handle, mutations):
            check, number = int(WriteOp.CHECK), collection.id  # an enum is encoded slowly
            checks = [Write(check, number, mutations[at].uuid, b"") for at in positions]
            return WriteColumns(positions, checks, checks)
        bound = all_bound_to(collection, map(mutations.__getitem__, positions))
        sent, bytes_max = bound, self.commands.limits.document_bytes_max
        if options.writer is not None:
            done = set(range(len(mutations))).difference(positions) if len(positions) < len(mutations) else ()
            others = {mutations[at].uuid for at in done}
            bound = await complete_batch(self._shards, collection, options.writer, sent, others, bytes_max)
        has_schema = collection.schema is not None and any([write.op == WriteOp.PUT for write in bound])
        if not (has_schema or collection.vectors):
            return WriteColumns(positions, bound, sent)
        requested, writes = dict(zip(positions, sent, strict=True)), {}
        numbered = await self.with_numbers(collection, bound)
        prepared: list[Write | None] = [None] * len(bound)
        if collection.schema is not None and len(bound) >= BATCH_MIN:
            prepared = await prepare_batch(
                collection.namespace, collection.schema, numbered, self.commands.now_ms(), bytes_max
            )
        for count, (at, put, valid) in enumerate(zip(positions, numbered, prepared, strict=True), 1):
            if count % _YIELD_EVERY == 0:
                await asyncio.sleep(0)
            try:
                write = valid or await validate_put(collection, put, self.commands.now_ms(), bytes_max)
                check_vectors(collection, write)
                writes[at] = write
            except ThemisServerError as error:
                if not options.independent or error.code == ErrorCode.NOT_READY:
                    raise
                if options.writer is not None and requested[at].expect != ABSENT:  # its read may have been stale
                    writes[at] = deferral(put)
                    continue
                results[at] = error
                if records_all:
                    requested[at] = writes[at] = Write(WriteOp.CHECK, collection.id, requested[at].uuid, b"", _NEVER)
        return WriteColumns(list(writes), list(writes.values()), [requested[at] for at in writes])

    async def _propose_waves(
        self,
        handle: CollectionHandle,
        waves: list[Wave],
        table_epoch: int,
        options: WriteOptions,
        batch: bytes,
        tag: WriteTag,
        results: dict[int, Applied | ThemisServerError],
        provenance: Provenance,
    ) -> None:
        collection = handle.collection
        key = key_in_collection(options.idempotency_key, collection.id)
        # A shard gets nothing more after a rejection, or any error under a key: the retry would overwrite later
        # mutations with earlier ones.
        rejected: dict[str, ThemisServerError] = {}
        stopped: ThemisServerError | None = None
        due = deque(enumerate(waves))
        while due:
            (number, wave), commands, oversized = due.popleft(), [], Wave()
            tag.documents += sum([len(chunk.writes) for chunk in wave.values()])
            label = self.commands.label(tag, (collection.id,))
            for shard_id, chunk in wave.items():
                if (error := stopped or rejected.get(shard_id)) is not None:
                    results.update(dict.fromkeys(chunk.positions, error))
                    continue
                validation = Validation(revision_of(collection), requested=tuple(chunk.requested))
                command = self.commands.command(
                    tuple(chunk.writes),
                    key,
                    number,
                    atomic=options.atomic,
                    table_epoch=table_epoch,
                    validation=validation,
                    catalog_revision=handle.catalog_revision,
                    batch=batch,
                    positions=chunk.positions,
                    pool=write_pool_id(origin_of(options.idempotency_key), collection.namespace),
                    label=label,
                )
                commands.append((shard_id, command))
            for (shard_id, command), proposed in zip(commands, await self.propose(commands), strict=True):
                if isinstance(proposed, tuple):
                    tag.is_unrecorded |= proposed[0].is_unrecorded
                elif is_oversized(proposed):
                    oversized[shard_id] = wave[shard_id]
                    tag.documents -= len(command.writes)
                    continue
                error = self._record(collection, shard_id, wave[shard_id], proposed, results, provenance)
                if error is None and any(write.op != WriteOp.CHECK for write in command.writes):
                    handle.bind()
                elif error is not None and not options.independent:
                    stopped = stopped or error
                elif error is not None and (key is not None or is_rejection(error)):
                    rejected[shard_id] = error
            if oversized:
                due.extendleft([(number, half) for half in reversed(in_halves(oversized))])

    def _record(
        self,
        collection: Collection,
        shard_id: str,
        chunk: WriteColumns,
        proposed: Proposed,
        results: dict[int, Applied | ThemisServerError],
        provenance: Provenance,
    ) -> ThemisServerError | None:
        """Store the results of a chunk; return the error if its shard did not process all of it."""
        if isinstance(proposed, ThemisServerError):
            results.update(dict.fromkeys(chunk.positions, proposed))
            return proposed
        (mutated, node_id), failure = proposed, None
        for position, write, outcome in zip(chunk.positions, chunk.writes, mutated.outcomes, strict=True):
            if outcome.status in _SHARD_LEVEL and (
                error := outcome_error(outcome, collection, "", self.commands.limits)
            ):
                results[position] = failure = error
            elif write.expect == _NEVER and outcome.status == Status.PRECONDITION_FAILED and position in results:
                continue  # it keeps the error of its validation
            else:
                results[position] = Applied(outcome, write, collection, mutated.replayed)
        provenance.add_write(
            node_id, shard_id, max([mutated.version, *[outcome.version for outcome in mutated.outcomes]])
        )
        return failure


def _proposed(result: tuple[MutateResult | KeyReused, str] | ThemisServerError) -> Proposed:
    if isinstance(result, ThemisServerError):
        return result
    mutated, node_id = result
    return key_reused() if isinstance(mutated, KeyReused) else (mutated, node_id)


def _deferred(collection: Collection, mutation: Write) -> Applied:
    return Applied(
        Outcome(Status.CHECKED, 0), Write(WriteOp.CHECK, collection.id, mutation.uuid, b""), collection, False
    )


def _most_informative(
    earlier: Applied | ThemisServerError, latest: Applied | ThemisServerError
) -> Applied | ThemisServerError:
    """Choose between the results of two attempts: that a repeat failed does not undo the first."""
    if isinstance(earlier, Applied):
        is_recreated = isinstance(latest, Applied) and latest.collection.id != earlier.collection.id
        return latest if is_recreated else earlier
    is_in_doubt = earlier.code == ErrorCode.OUTCOME_UNKNOWN
    return earlier if is_in_doubt and not isinstance(latest, Applied) else latest


def _was_skipped(result: Applied | ThemisServerError) -> bool:
    return isinstance(result, Applied) and result.outcome.status not in SUCCEEDED
