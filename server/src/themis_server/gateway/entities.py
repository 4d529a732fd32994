"""Single entities: read one, write one."""

from __future__ import annotations

from typing import Final, NamedTuple

import msgspec

from themis_server._generated.urn import uuid_to_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.commands import Writer, key_in_collection, outcome_error
from themis_server.gateway.features import Feature
from themis_server.gateway.provenance import ServedBy
from themis_server.gateway.router import Router
from themis_server.gateway.shards import Shards, is_strong
from themis_server.gateway.validation import (
    TURNS_MAX,
    UNCHECKED,
    Checked,
    check_patched,
    conforming,
    revision_of,
    violated,
)
from themis_server.metadata.catalog import Collection
from themis_server.shard.read_guard import ROLES, STRONG, Consistency, Need
from themis_server.shard.refusal import Refused
from themis_server.statemachine.command import Status, Write, WriteOp

_STRONG: Final = Need()


class Found(msgspec.Struct, frozen=True, gc=False):
    """What a read found: the collection, the stored form (see storage.values; None: no such entity), who answered."""

    collection: Collection
    stored: bytes | None
    served: ServedBy


class Written(NamedTuple):
    """A write that was made, now or (`replayed`) by an earlier request with the same idempotency key."""

    version: int
    created: bool
    replayed: bool
    served: ServedBy
    uuid: str
    """Of a new document it may be another one than was asked for: that of its primary key."""


class NotWritten(ThemisServerError):
    """A shard's answer that an entity was not written, which says as of which version: a session has seen that, too."""

    __slots__ = ("served",)

    def __init__(self, error: ThemisServerError, served: ServedBy, *, replayed: bool) -> None:
        super().__init__(error.code, error.detail, **error.fields)
        self.served = served
        self.replayed = replayed


class Entities:
    """Reads and writes of one entity each."""

    def __init__(self, router: Router, shards: Shards, writer: Writer) -> None:
        self._router = router
        self._shards = shards
        self._writer = writer
        self._me = shards.routing.me

    def read_here(self, prefix: str, uuid: str) -> Found | None:
        """Read for a strong read what this node can answer without waiting: most of what it leads. None: use `read`.

        Args:
            prefix: the normalised text of the URN up to the uuid.
            uuid: its uuid in lower case.
        """
        router = self._router
        collection = router.known(prefix)
        replica = router.replica_of(uuid)
        if collection is None or replica is None:
            return None
        stored = replica.get_by_lease(collection.id, uuid_to_bytes(uuid))
        if stored is None:
            return None
        return Found(collection, stored, ServedBy(self._me, replica.shard_id, "leader", 0, replica.view.version_ahead))

    async def read(self, prefix: str, uuid: str, consistency: Consistency) -> Found:
        """Read an entity wherever it is.

        Args:
            prefix: the normalised text of the URN up to the uuid.
            uuid: its uuid in lower case.
            consistency: how fresh the answer must be.

        Raises:
            ThemisServerError: what the catalog says, or that no replica that may answer can be reached.
        """
        read = self._shards.read_one
        if is_strong(consistency):
            try:
                found = await self._read_led(prefix, uuid)
            except Refused:
                read = self._shards.read_far
            else:
                if found is not None:
                    return found
        shard_id, raw_uuid = self._router.shard_of(uuid), uuid_to_bytes(uuid)
        collection = await self._router.collection(prefix)
        entity = await read(shard_id, collection.id.to_bytes(4) + raw_uuid, consistency)
        if entity.dropped and await self._router.renewed(collection):
            collection = await self._router.collection(prefix)
            entity = await self._shards.read_one(shard_id, collection.id.to_bytes(4) + raw_uuid, consistency)
        return Found(collection, entity.stored, entity.served)

    async def _read_led(self, prefix: str, uuid: str) -> Found | None:
        """Read for a strong read what this node leads, after a proof that it does; None: it takes a longer way.

        Raises:
            Refused: this node cannot prove that it leads.
        """
        collection = self._router.known(prefix)
        replica = self._router.replica_of(uuid)
        if collection is None or replica is None or not replica.view.is_leader:
            return None
        view, raw_uuid = replica.view, uuid_to_bytes(uuid)
        if view.lease_until_s:
            stored, served = await replica.read(lambda: replica.get(collection.id, raw_uuid), _STRONG)
        else:
            proof = replica.begin_proof(_STRONG)
            await proof
            installs = view.installs
            stored = replica.get(collection.id, raw_uuid)
            # The short form of the rule again, for who has its proof and still leads after the read.
            ours = view.is_leader and not view.removed and view.installs == installs and not installs & 1
            if ours and stored is not None:
                return Found(collection, stored, ServedBy(self._me, replica.shard_id, "leader", 0, view.version_ahead))
            stored, served = replica.read_after(proof, lambda: replica.get(collection.id, raw_uuid), _STRONG)
        if stored is None and replica.is_dropped(collection.id):
            return None
        return Found(
            collection, stored, ServedBy(self._me, replica.shard_id, served.role, served.lag_ms, served.version)
        )

    async def write(
        self,
        op: WriteOp,
        prefix: str,
        uuid: str,
        document: bytes,
        expect: tuple[int, ...] | None,
        key: str | None,
        name: str = "",
        *,
        is_new: bool = False,
    ) -> Written:
        """Write one entity.

        Args:
            op: what to do.
            prefix: the normalised text of the URN up to the uuid.
            uuid: its uuid in lower case.
            document: JSON: the document of a put, the merge patch of a patch; empty for a delete.
            expect: the versions one of which it must have now (see statemachine.command.Write); None for any.
            key: the idempotency key, if any.
            name: the name to keep with the entity; without one it keeps the name that it has.
            is_new: whether the uuid was made up for this write; a primary key then decides what it is.

        Raises:
            NotWritten: the shard has refused it.
            ThemisServerError: what the catalog, the router or the shard says.
        """
        if name:
            self._router.require(Feature.NAMES)
        again, turns = True, TURNS_MAX
        while True:
            table_epoch = self._router.table_epoch
            if op is WriteOp.PUT:
                collection = await self._router.collection_for_write(prefix)
            else:
                collection = await self._router.collection(prefix)
            if is_new and collection.schema is not None and (own := collection.schema.key(document)) is not None:
                uuid = own.uuid
            shard_id = self._router.shard_of(uuid)
            events = collection.record.options.change_feed
            said = write = Write(op, collection.id, uuid_to_bytes(uuid), document, expect, events, name)
            checked, violation = UNCHECKED, None
            if collection.schema is not None and op is not WriteOp.DELETE:
                try:
                    write, checked = await self._checked(collection, prefix, uuid, said)
                except ThemisServerError as error:
                    if error.code != ErrorCode.SCHEMA_VIOLATION or key is None:
                        raise
                    checked, violation = violated(said), error
            remembered_by = key_in_collection(key, collection.id)
            try:
                result, node_id = await self._writer.mutate(
                    shard_id, (write,), remembered_by, table_epoch=table_epoch, checked=checked
                )
            except ThemisServerError as refusal:
                if refusal.code == ErrorCode.STALE_EPOCH and await self._router.newer_table(table_epoch):
                    continue
                if refusal.code == ErrorCode.SCHEMA_CHANGED:
                    if violation is not None:
                        raise violation from None
                    turns -= 1
                    if turns:
                        await self._router.newer_schema(refusal)
                        continue
                raise
            outcome = result.outcomes[0]
            if outcome.status == Status.COLLECTION_DROPPED and again:
                again = False
                if await self._router.renewed(collection):  # this node had not heard of the drop
                    continue
            served = ServedBy(node_id, shard_id, ROLES[0], None, outcome.version or result.version)
            failure = outcome_error(outcome, collection, prefix + uuid, self._writer.limits, write)
            if failure is not None:
                raise NotWritten(failure, served, replayed=result.replayed)
            return Written(outcome.version, outcome.status == Status.CREATED, result.replayed, served, uuid)

    async def _checked(self, collection: Collection, prefix: str, uuid: str, said: Write) -> tuple[Write, Checked]:
        """Return a write that conforms to the schema of its collection, and how that was checked."""
        bytes_max = self._writer.limits.document_bytes_max
        if said.op == WriteOp.PUT:
            write = conforming(collection, said, self._writer.now_ms(), bytes_max)
            return write, Checked(revision_of(collection), said=(said,))
        found = await self.read(prefix, uuid, STRONG)
        return check_patched(collection, said, found.stored, bytes_max)
