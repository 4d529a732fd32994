"""What every kind of write shares: preconditions, idempotency, and what an outcome means to the caller."""

from __future__ import annotations

from dataclasses import dataclass
from hashlib import blake2b

import msgspec

from themis_server._generated.urn import uuid_from_bytes
from themis_server.clock import Clock
from themis_server.errors import (
    ErrorCode,
    ThemisServerError,
    collection_not_found,
    duplicate_key,
    entity_not_found,
    not_ready,
    precondition_failed,
)
from themis_server.gateway.edge_ends import with_normalized_ends
from themis_server.gateway.validation import UNCHECKED, Checked
from themis_server.metadata.catalog import Collection
from themis_server.statemachine.command import SUCCEEDED, Mutate, Outcome, Status, Write
from themis_server.storage.values import NAME_BYTES_MAX

ABSENT = (0,)
"""The precondition "must not exist"."""
PRESENT = (-1,)
"""The precondition "must exist"."""

_DIGEST_BYTES = 16
_encode = msgspec.msgpack.Encoder().encode


@dataclass(frozen=True)
class WriteLimits:
    """What bounds a write beyond its own request."""

    document_bytes_max: int
    idempotency_retention_ms: int
    idempotency_records_max: int
    command_bytes_max: int
    """Writes to one shard are split into commands of about this size."""
    atomic_bytes_max: int
    """The largest command, for writes that must not be split."""


class CommandBuilder:
    """Encodes writes as state machine commands."""

    def __init__(self, clock: Clock, limits: WriteLimits) -> None:
        self.now_ms = clock.unix_ms
        self.limits = limits

    def command(
        self,
        writes: tuple[Write, ...],
        key: str | None,
        part: int = 0,
        *,
        atomic: bool = False,
        table_epoch: int = 0,
        checked: Checked = UNCHECKED,
    ) -> Mutate:
        """Return the command of writes to one shard.

        When it expires is told by this node's clock, in case it leads; another leader goes by its own.

        Args:
            writes: what to write; names that are too long would stop every replica, and are refused here.
            key: the idempotency key, if any.
            part: tells the parts of one request under a key apart.
            atomic: make all of them or none. With that, and with names and checks, see `features.require`.
            table_epoch: what `Router.table_epoch` was before the shard was looked up; without it the shard has to look
                at the hash of each key.
            checked: by which schema.
        """
        limits = self.limits
        if any([write.name and len(write.name.encode()) > NAME_BYTES_MAX for write in writes]):
            raise ValueError(f"a name has at most {NAME_BYTES_MAX} bytes")
        stored = tuple(map(with_normalized_ends, writes))
        if key is None:
            return Mutate(
                stored,
                limits.document_bytes_max,
                atomic=atomic,
                table_epoch=table_epoch,
                schema=checked.schema,
                merged_with=checked.merged_with,
            )
        return Mutate(
            stored,
            limits.document_bytes_max,
            digest(key, part),
            fingerprint(checked.said or writes, atomic=atomic),
            self.now_ms() + limits.idempotency_retention_ms,
            limits.idempotency_records_max,
            atomic,
            table_epoch,
            schema=checked.schema,
            merged_with=checked.merged_with,
        )


def key_in_collection(key: str | None, collection_id: int) -> str | None:
    """Return under which key writes to a collection are remembered.

    So what is remembered of one that was dropped says nothing of the next of its name. No caller's key has a line end.
    """
    return None if key is None else f"{key}\n{collection_id}"


def digest(key: str, part: int = 0) -> bytes:
    """Return what an idempotency key, or one part of a request under it, is remembered by."""
    return blake2b(b"%d:%s" % (part, key.encode()), digest_size=_DIGEST_BYTES).digest()


def fingerprint(writes: tuple[Write, ...], *, atomic: bool = False) -> bytes:
    """Return what tells a repeated request from another one under the same key: what its caller said, and no option
    of the collection, which may have changed since.

    Records of it are kept, and a retry may come after an upgrade: what a caller could say before is said as before.
    """
    said: list[tuple[object, ...]] = [
        (write.op, write.collection, write.uuid, write.document, write.expect, True) for write in writes
    ]
    if atomic or any([write.name for write in writes]):
        said.append((atomic, *[write.name for write in writes]))
    return blake2b(_encode(said), digest_size=_DIGEST_BYTES).digest()


def key_reused() -> ThemisServerError:
    """Return the error of an idempotency key that another request has used."""
    return ThemisServerError(ErrorCode.IDEMPOTENCY_KEY_REUSED, "the Idempotency-Key was used by a different request")


def rules_lacking() -> ThemisServerError:
    """Return the error of a write that a shard cannot take before newer rules begin."""
    return not_ready("the shard is about to go by the rules of the new release; nothing was written")


def outcome_error(
    outcome: Outcome, collection: Collection, urn: str, limits: WriteLimits, write: Write | None = None
) -> ThemisServerError | None:
    """Return what an outcome means as an error; None if the write was made. The `write` tells the entity's name."""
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
            "the patched document would be larger than a document may be",
            limit=limits.document_bytes_max,
            version=outcome.version,
        )
    if status == Status.RULES_TOO_OLD:
        return rules_lacking()
    raise AssertionError(f"the state machine answered an unknown status {status}")
