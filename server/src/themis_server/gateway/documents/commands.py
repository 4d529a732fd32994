"""Builds state machine commands from writes: preconditions, idempotency digests, and the errors of outcomes."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from functools import lru_cache
from hashlib import blake2b
from operator import attrgetter

import msgspec

from themis_server._generated.urn import uuid_from_bytes
from themis_server.clock import Clock
from themis_server.config import Idempotency
from themis_server.errors import (
    ErrorCode,
    ThemisServerError,
    collection_not_found,
    duplicate_key,
    entity_not_found,
    not_ready,
    precondition_failed,
)
from themis_server.gateway.documents.edge_endpoints import with_all_ends_normalized
from themis_server.gateway.documents.sequence_defaults import TakeNumbers, no_sequences
from themis_server.gateway.documents.validation import UNVALIDATED, Validation
from themis_server.gateway.request.idempotency_keys import SERVER_POOL
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.metadata.catalog.catalog import Collection
from themis_server.schema.backfill import AttributeBackfill
from themis_server.statemachine.commands.command import SUCCEEDED, BatchPart, Mutate, Outcome, Status, Write
from themis_server.statemachine.commands.history import WriteLabel
from themis_server.statemachine.commands.pools import KeyOrigin, Pool
from themis_server.storage.values import NAME_BYTES_MAX

ABSENT = (0,)
"""The precondition "must not exist"."""
PRESENT = (-1,)
"""The precondition "must exist"."""

_DIGEST_BYTES = 16
_NAME = attrgetter("name")
_pool = lru_cache(maxsize=4096)(Pool)
_encode = msgspec.msgpack.Encoder().encode


@dataclass(frozen=True)
class WriteLimits:
    """The configured limits of writes."""

    document_bytes_max: int
    idempotency_retention_ms: int
    idempotency_records_max: int
    """For records that may be evicted."""
    command_bytes_max: int
    """Writes to one shard are split into commands of about this size."""
    atomic_bytes_max: int
    """The largest command, for writes that must not be split."""
    caller_keys_max: int = Idempotency().records_max
    keeps_history: bool = True

    def pool(self, pool_id: bytes) -> Pool:
        """Return a pool of idempotency records with its limit."""
        return _pool(pool_id, self.caller_keys_max if pool_id[0] == KeyOrigin.CALLER else self.idempotency_records_max)


class CommandBuilder:
    """Encodes writes as state machine commands."""

    def __init__(self, clock: Clock, limits: WriteLimits) -> None:
        self.now_ms = clock.unix_ms
        self.take_numbers: TakeNumbers = no_sequences
        """Like the clock, a source of defaults. The node sets it, since sequences need the write path."""
        self.pending_backfill: Callable[[Collection], AttributeBackfill | None] = lambda _: None
        """Likewise; see `SchemaChanges.pending_backfill`."""
        self.label: Callable[[WriteTag, Iterable[int]], WriteLabel | None] = lambda _tag, _collections: None
        """Likewise; see `history.labels`."""
        self.limits = limits

    def command(
        self,
        writes: tuple[Write, ...],
        key: str | None,
        part: int = 0,
        *,
        atomic: bool = False,
        table_epoch: int = 0,
        validation: Validation = UNVALIDATED,
        catalog_revision: int = 0,
        batch: bytes = b"",
        positions: Sequence[int] = (),
        pool: bytes = SERVER_POOL,
        label: WriteLabel | None = None,
        is_single: bool = False,
    ) -> Mutate:
        """Return the command for writes to one shard.

        The idempotency record expires by this node's clock; a remote leader substitutes its own.

        Args:
            writes: what to write. A name that is too long would stop every replica, so it is rejected here.
            key: the idempotency key, if any.
            part: distinguishes the commands of one request under a key.
            atomic: apply all writes or none.
            table_epoch: `Router.table_epoch` from before the shard was looked up; without it the shard checks every
                key.
            validation: the schema revision that the writes were validated against.
            catalog_revision: `CollectionHandle.catalog_revision`, as of which the collection has no constraints.
            batch: the `batch_fingerprint`, if the writes are items of a batch.
            positions: of the writes in that batch.
            pool: the id of the pool for the record.
            label: for the history.
            is_single: see `Mutate.is_single`.
        """
        limits = self.limits
        for write in writes:
            if write.name and len(write.name.encode()) > NAME_BYTES_MAX:
                raise ValueError(f"a name has at most {NAME_BYTES_MAX} bytes")
        stored = with_all_ends_normalized(writes)
        if key is None:
            return Mutate(
                stored,
                limits.document_bytes_max,
                atomic=atomic,
                table_epoch=table_epoch,
                schema=validation.schema,
                merged_with=validation.merged_with,
                catalog_revision=catalog_revision,
                label=label,
                is_single=is_single,
            )
        return Mutate(
            stored,
            limits.document_bytes_max,
            digest(key, part),
            fingerprint(validation.requested or writes, atomic=atomic),
            self.now_ms() + limits.idempotency_retention_ms,
            limits.idempotency_records_max,
            atomic,
            table_epoch,
            schema=validation.schema,
            merged_with=validation.merged_with,
            catalog_revision=catalog_revision,
            part=BatchPart(digest(key), batch, tuple(positions)) if batch else None,
            pool=limits.pool(pool),
            retention_ms=limits.idempotency_retention_ms,
            label=label,
            is_single=is_single,
        )


def key_in_collection(key: str | None, collection_id: int) -> str | None:
    """Scope an idempotency key to a collection id, so that it does not outlive a drop.

    A client's key cannot contain a line break.
    """
    return None if key is None else f"{key}\n{collection_id}"


def digest(key: str, part: int = 0) -> bytes:
    """Return the digest under which a shard records one command of an idempotent request."""
    return blake2b(b"%d:%s" % (part, key.encode()), digest_size=_DIGEST_BYTES).digest()


def fingerprint(writes: tuple[Write, ...], *, atomic: bool = False) -> bytes:
    """Return what distinguishes a retry from a different request with the same key.

    It covers only what the client sent, since collection options may change. Fingerprints are stored and a retry may
    come after an upgrade, so the encoding of existing fields must not change.
    """
    fields: list[tuple[object, ...]] = [
        (write.op, write.collection, write.uuid, write.document, write.expect, True) for write in writes
    ]
    if atomic or any(map(_NAME, writes)):
        fields.append((atomic, *[write.name for write in writes]))
    return blake2b(_encode(fields), digest_size=_DIGEST_BYTES).digest()


def batch_fingerprint(writes: Sequence[Write], *, atomic: bool) -> bytes:
    """Return the fingerprint of all items of a batch, as the client sent them. It is stored, as `fingerprint` is."""
    items = [(write.op, write.uuid, write.document, write.expect, write.name) for write in writes]
    return blake2b(_encode((atomic, items)), digest_size=_DIGEST_BYTES).digest()


def rules_too_old() -> ThemisServerError:
    """Return the error for a write that needs a newer rules version than the shard has."""
    return not_ready("the shard has not switched to the rules of the new release yet; nothing was written, so retry")


def outcome_error(
    outcome: Outcome, collection: Collection, urn: str, limits: WriteLimits, write: Write | None = None
) -> ThemisServerError | None:
    """Return the error for an outcome; None if the write was applied. `write` supplies the entity's name."""
    status = outcome.status
    if status in SUCCEEDED:
        return None
    if status == Status.PRECONDITION_FAILED:
        if write is not None and write.expect == ABSENT:
            return duplicate_key(f"{collection.name}/{write.name or uuid_from_bytes(write.uuid)}", outcome.version)
        return precondition_failed(outcome.version or None)
    if status == Status.NOT_FOUND:
        return entity_not_found(urn)
    if status == Status.COLLECTION_DROPPED:
        return collection_not_found(collection.namespace, collection.name)
    if status == Status.DOCUMENT_TOO_LARGE:
        return ThemisServerError(
            ErrorCode.DOCUMENT_TOO_LARGE,
            f"the patched document would exceed {limits.document_bytes_max} bytes (limits.body_bytes_max)",
            limit=limits.document_bytes_max,
            version=outcome.version,
        )
    if status == Status.ABORTED:
        return ThemisServerError(ErrorCode.PRECONDITION_FAILED, f"{urn} was not written: its transaction failed")
    if status == Status.RULES_TOO_OLD:
        return rules_too_old()
    raise AssertionError(f"the state machine answered an unknown status {status}")
