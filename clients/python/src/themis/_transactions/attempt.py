"""One attempt at a transaction, as flows.

    reads ──▶ strong reads, recorded with their versions      writes ──▶ the buffer
    query ──▶ evaluated over the buffered writes; its reads and writes come back into the buffer
    commit ─▶ one request: the writes, and what was read (optimistic concurrency control)

Until the commit the server holds only what a token names: the snapshot of a read-only transaction, or the reservation
of one that keeps conflicting. Both expire. The commit has one idempotency key across its retries. An attempt is run
again only if it certainly wrote nothing.
"""

from __future__ import annotations

from collections.abc import Callable, Generator, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Any, Final, NamedTuple, TypeVar
from uuid import uuid4
from weakref import ref

import msgspec

from themis._codec.json_codec import Document, decode_document, encode_document
from themis._codec.pydantic_models import is_model
from themis._core.core import OPERATION, Call, Core, Reply
from themis._core.flow import Flow
from themis._core.options import STRONG, check_choice
from themis._core.retry_loop import perform
from themis._flows import batch, entities, queries, transaction_tokens
from themis._flows.call_options import PendingWrite
from themis._flows.calls import decode_body, has_typed_writes, key_header
from themis._flows.document_codec import DocumentCodec
from themis._flows.document_queries import DocumentQueries, UpdateOperators
from themis._flows.documents import split_address, stored_fields
from themis._flows.edges import is_edge
from themis._flows.entities import IfMatch, WriteResult
from themis._flows.keys import Address, CollectionKeys, EntityKey, find_model, keys_in
from themis._flows.model_patch import ModelPatch
from themis._flows.named_errors import duplicate_key, local_error, with_name
from themis._flows.primary_keys import find_schema, generate_key, next_value, primary_key_of
from themis._generated.models import CollectionSchema, Model, TransactionResponse, TransactionRetry
from themis._transactions import requests as transaction_requests
from themis._transactions.buffer import CHECKS_MAX, CascadeTiming, Operation, TransactionBuffer, operation_members
from themis.errors import (
    ApiError,
    ConfigurationError,
    Forbidden,
    ModelMismatch,
    ThemisError,
    TransactionConflict,
    TransactionEnded,
)
from themis.names import key_of
from themis.placement import key_hash
from themis.urn import Urn

__all__ = ["STILL_RUNNING", "Attempt", "CollectionRef"]

_T = TypeVar("_T")

_COMMIT: Final = OPERATION["commitTransaction"]
STILL_RUNNING: Final = "a call of the transaction is still running, so nothing was written: await it"
# Rejections of what a commit writes, which may have been computed from inconsistent reads.
_DATA_STATUSES: Final = frozenset({404, 409, 422})

_begun: Final[ContextVar[tuple[ref[Attempt], ...]]] = ContextVar("themis_transactions", default=())
"""The attempts that this thread or task has begun; some may have ended."""


class CollectionRef(NamedTuple):
    """A collection as the caller named it. `model` is the one that the caller wants if the commit creates it."""

    model: Model | None
    namespace: str
    name: str


class Attempt:
    """The state of one attempt, and its operations. Raises ConfigurationError for options that it cannot honor.

    Attributes:
        is_managed: Whether it belongs to `run_transaction`.
        duration_s: For how long it was open.
    """

    def __init__(
        self,
        core: Core,
        *,
        read_only: bool,
        cascades: CascadeTiming,
        is_managed: bool = False,
        token: str | None = None,
    ) -> None:
        if core.options.query_idempotency_key is not None:
            raise ConfigurationError(
                "a transaction cannot honor query_idempotency_key, because each attempt needs a key of its own: "
                "use a client without it"
            )
        check_choice(cascades, "option cascades", ("immediate", "deferred"))
        self.core = core
        self.is_managed = is_managed
        self.duration_s = 0.0
        self._began = core.clock()
        self._read_only = read_only
        self._token = token
        self._conflict: TransactionConflict | None = None
        self._is_entered = False
        self.has_ended = False
        self._buffer = TransactionBuffer(cascades)
        self._models: dict[CollectionRef, Model] = {}
        self._with_edges: set[CollectionRef] = set()
        self._schemas: dict[CollectionRef, CollectionSchema | None] = {}
        self._calls_running = 0
        self._commit_error: ThemisError | None = None
        self._committed: tuple[TransactionResponse, Reply] | None = None

    def enter(self) -> None:
        """Begin a block. Raises ConfigurationError inside another transaction of the same client."""
        if self._is_entered or self.has_ended:
            raise TransactionEnded("a transaction can be entered only once: call transaction() again")
        outer = [attempt for each in _begun.get() if (attempt := each()) is not None and not attempt.has_ended]
        # Copies from `with_options` share the router.
        if any(attempt.core.router is self.core.router for attempt in outer):
            raise ConfigurationError("transactions cannot be nested: pass the open transaction on instead")
        _begun.set(tuple([ref(attempt) for attempt in (*outer, self)]))
        self._is_entered = True

    def end(self) -> None:
        """Refuse all further reads and writes."""
        if not self.has_ended:
            self.has_ended, self.duration_s = True, self.core.clock() - self._began

    def check_open(self) -> None:
        """Raise TransactionEnded after the commit or the rollback."""
        if self.has_ended:
            raise TransactionEnded("the transaction has ended: use it only inside its function or `with` block")

    @property
    def holds_token(self) -> bool:
        """Whether there is a snapshot or a reservation to release."""
        return self._token is not None

    @property
    def lacks_snapshot(self) -> bool:
        """Whether the next read opens the snapshot, so that no other may run beside it."""
        return self._read_only and self._token is None

    def by_filter(
        self,
        collection: CollectionRef,
        codec: DocumentCodec,
        operation: Callable[[DocumentQueries], Flow[_T]],
        *,
        writes: bool = False,
    ) -> Flow[_T]:
        """Run `find`, `delete_where` or the like as a statement."""

        def statement(core: Core, send: queries.Sender) -> Flow[_T]:
            return operation(
                DocumentQueries(core, collection.namespace, collection.name, codec, send=send, in_transaction=True)
            )

        return self.statement(statement, writes=writes)

    def update(
        self,
        collection: CollectionRef,
        codec: DocumentCodec,
        key: EntityKey,
        operators: UpdateOperators,
        if_match: IfMatch | None,
        upsert: bool,
    ) -> Flow[Any]:
        """Run `update` as a statement."""

        def operation(documents: DocumentQueries) -> Flow[Any]:
            if upsert and documents.creates_edge(operators):
                yield from self._expect_edges(collection)
            where = yield from self._address(collection, key)
            return (yield from documents.update(where, operators, if_match, upsert))

        return self.by_filter(collection, codec, operation, writes=True)

    def update_many(
        self,
        collection: CollectionRef,
        codec: DocumentCodec,
        updates: Sequence[tuple[EntityKey, UpdateOperators]],
        upsert: bool,
    ) -> Flow[int]:
        """Run `update_many` as a statement."""

        def operation(documents: DocumentQueries) -> Flow[int]:
            if upsert and updates and documents.creates_edge(updates[0][1]):
                yield from self._expect_edges(collection)
            return (yield from documents.update_many((yield from self._keys(collection)), updates, upsert))

        return self.by_filter(collection, codec, operation, writes=True)

    def statement(self, statement: Callable[[Core, queries.Sender], Flow[_T]], *, writes: bool = False) -> Flow[_T]:
        """Run a statement. No other call may run beside it."""
        with self._call(writes=writes):
            buffer, token = (None, (yield from self._snapshot())) if self._read_only else (self._buffer, self._token)
            try:
                return (yield from transaction_requests.run_statement(self.core, statement, buffer, token))
            except TransactionConflict as conflict:
                self._conflict = conflict  # it fails the attempt even if the caller catches it
                raise

    def next_value(self, sequence: str) -> Flow[int]:
        """Take a number from a sequence, outside the transaction."""
        with self._call(writes=True):
            return (yield from next_value(self.core, self.core.options.namespace, sequence))

    # Reading

    def get(self, collection: CollectionRef, key: EntityKey, codec: DocumentCodec) -> Flow[Any]:
        """A new copy of the document; None if there is none."""
        with self._call():
            where = yield from self._address(collection, key)
            source = yield from self._load(where)
            return (yield from self._decode(source, [where], codec))[0]

    def batch_get(self, collection: CollectionRef, given: Sequence[EntityKey], codec: DocumentCodec) -> Flow[list[Any]]:
        """The documents in input order. Those not yet known are read as one batch."""
        with self._call():
            keys = yield from self._keys(collection)
            wanted = list(map((yield from keys.resolver(self.core, given, None)), given))
            source = yield from self._load_all(wanted)
            return (yield from self._decode(source, wanted, codec))

    # Writing

    def put(
        self, collection: CollectionRef, key: EntityKey, data: Document, codec: DocumentCodec, if_match: IfMatch | None
    ) -> Flow[str]:
        """Buffer a put of a document without system attributes, and return the key."""
        with self._call(writes=True):
            if is_edge(data):
                yield from self._expect_edges(collection)
            where = yield from self._address(collection, key)
            document = encode_document(data)
            yield from self._require_version(where, if_match)
            yield from self._validate_patch(where)
            self._buffer.put(where, document, (yield from self._writer_schema(codec)))
            return where.key

    def insert(
        self,
        collection: CollectionRef,
        data: Document,
        codec: DocumentCodec,
        *,
        replaces: bool = False,
        returns_document: bool = False,
    ) -> Flow[PendingWrite[Any]]:
        """Buffer the creation of an entity. With `replaces`, the key may be taken."""
        with self._call(writes=True):
            if is_edge(data):
                yield from self._expect_edges(collection)
            keys = yield from self._keys(collection)
            where, rest = split_address(data, keys)
            document, writer = encode_document(rest), (yield from self._writer_schema(codec))
            if where is None and (schema := (yield from self._schema(collection))) is not None and schema.primary_key:
                generated = yield from generate_key(
                    self.core, collection.namespace, collection.name, document, schema, writer
                )
                if (key := generated or primary_key_of(document, schema, writer)) is not None:
                    where, replaces = keys.address(key), replaces and generated is None
            if where is None:
                where, replaces = keys.address(uuid4()), False
            elif replaces:
                yield from self._validate_patch(where)
            elif (yield from self._is_taken(where)):
                raise duplicate_key(self._precondition_failed(where, "already exists"), collection.name, where.key)
            if returns_document and (stored := (yield from self._completed(where, document, writer))) is not None:
                typed = self._typed(stored, where, None, codec)
                self._buffer.put(where, stored)  # so that the commit generates nothing anew
                return PendingWrite(where.key, typed)
            self._buffer.put(where, document, writer, is_new=not replaces)
            return PendingWrite(where.key)

    def patch(
        self, collection: CollectionRef, key: EntityKey, changes: Document | ModelPatch, if_match: IfMatch | None
    ) -> Flow[str]:
        """Buffer a patch, and return the key."""
        with self._call(writes=True):
            where = yield from self._address(collection, key)
            if not isinstance(changes, ModelPatch) and is_model(changes):
                changes = ModelPatch.of(changes)
            yield from self._require_version(where, if_match)
            patch: bytes | None
            if not isinstance(changes, ModelPatch):
                patch = encode_document(changes)
            elif changes.needs_pairing() or changes.has_unset_field() or (patch := changes.as_merge_patch()) is None:
                writer = changes.writer_schema
                if writer is not None and not (yield from has_typed_writes(self.core)):
                    writer = None
                source = yield from self._load(where)
                if (current := (yield from self._documents(source, [where], None))[0]) is not None:
                    self._buffer.put(where, changes.apply(current), writer)
                    return where.key
                patch = changes.values  # the buffer reports that there is nothing to patch
            while not self._buffer.patch(where, patch):
                yield from self._read(where.urn)
            return where.key

    def delete_existing(
        self, collection: CollectionRef, given: Sequence[EntityKey], if_match: IfMatch | None
    ) -> Flow[int]:
        """Buffer deletes, and return how many of the entities existed."""
        with self._call(writes=True):
            keys = yield from self._keys(collection)
            wanted = list(map((yield from keys.resolver(self.core, given, None)), given))
            yield from self._load_all(wanted)
            existing = {where.urn for where in wanted if self._buffer.document(where) is not None}
            for where in wanted:
                yield from self._require_version(where, if_match)
                self._buffer.delete(where)
            return len(existing)

    # Ending

    def commit(self) -> Flow[None]:
        """Send the writes with the versions that were read."""
        if self._calls_running:
            raise ConfigurationError(STILL_RUNNING)
        if self._conflict is not None:
            raise self._conflict
        buffer = self._buffer
        operations = buffer.operations()
        # A lone read is serializable at its own instant. Only a single attempt promises to report that it is stale.
        if not (buffer.has_writes or buffer.may_be_inconsistent or (operations and not self.is_managed)):
            return
        try:
            mode = buffer.mode
            if mode != "sequential" and (chained := buffer.chained()):
                for where, document in zip(chained, (yield from self._documents(buffer, chained, None)), strict=True):
                    buffer.flatten(where, document or b"{}")
                operations = buffer.operations()
            _, reply = self._committed = yield from self._send(
                buffer.steps() if mode == "sequential" else operations, mode
            )
        except ThemisError as error:
            self._commit_error = error
            self._forget_models(error)
            raise
        if buffer.has_writes:
            self.core.report(reply.write_id, reply.undoable)

    def result_for(self, collection: CollectionRef, key: EntityKey) -> Flow[WriteResult]:
        """After the commit, the outcome for a document that it has changed."""
        assert self._committed is not None
        (response, reply), where = self._committed, (yield from self._address(collection, key))
        version = next(item.version for item in response.items if str(item.urn) == str(where.urn))
        document = decode_document(self._buffer.document(where) or b"{}", msgspec.Raw)
        name = where.name or None
        return WriteResult(where.urn, version or 0, False, False, name, reply.write_id, reply.undoable, document)

    def release(self) -> Flow[None]:
        """Release the snapshot or the reservation, if the attempt still has one."""
        token, self._token = self._token, None
        if token is not None:
            yield from transaction_tokens.release(self.core, token)

    def footprint(self, conflicts: int, duration_ms: int) -> TransactionRetry:
        """The request to reserve all that the attempt has read and written."""
        return self._buffer.footprint(conflicts, duration_ms)

    def cause_for_rerun(self, error: Exception) -> Flow[ApiError | None]:
        """The transient failure that explains why the attempt failed with `error`; None if `error` stands."""
        if self._committed is not None:  # `on_write` has raised
            return None
        if getattr(error, "outcome_unknown", False):
            return None
        if self._conflict is not None:
            return self._conflict
        if isinstance(error, ApiError) and (
            error.code == "lock_timeout" or (self._read_only and error.code == "snapshot_lost")
        ):
            return error
        if error is self._commit_error:
            if isinstance(error, TransactionConflict):
                return error
            if not isinstance(error, ApiError) or error.status not in _DATA_STATUSES:
                return None
        if not self._buffer.may_be_inconsistent:
            return None
        checks = self._buffer.checks()
        try:
            for start in range(0, len(checks) or 1, CHECKS_MAX):
                yield from self._send(checks[start : start + CHECKS_MAX])
        except ThemisError as failure:
            if isinstance(failure, TransactionConflict) or (
                isinstance(failure, ApiError) and failure.code == "lock_timeout"
            ):
                return failure
            error.add_note(f"The transaction's reads may have been inconsistent; validating them failed: {failure}")
        return None

    def _send(self, operations: list[Operation], mode: str | None = None) -> Flow[tuple[TransactionResponse, Reply]]:
        body: dict[str, object] = {} if mode is None else {"mode": mode}
        body |= operation_members(operations)
        if mode != "preview":
            if self._buffer.statement_reads:
                body["reads"] = list(self._buffer.statement_reads)
            if self._token is not None:
                body["token"], self._token = self._token, None  # the request releases it
        key = key_header(self.core, None)
        call = Call(
            _COMMIT,
            _COMMIT.path,
            self.core.options.timeout_s,
            {"Content-Type": "application/json", **key},
            msgspec.json.encode(body),
            # The shard of the first operation holds the commit record, so its leader saves a hop.
            key_hash(operations[0].urn.uuid) if operations else None,
            repeatable=bool(key),
            namespace=operations[0].urn.namespace if operations else self.core.options.namespace,
        )
        try:
            reply = yield from perform(self.core, call)
        except ApiError as error:
            if (where := self._buffer.address(error.problem.get("urn"))) is None:
                raise
            raise with_name(error, where) from None
        response = decode_body(reply, TransactionResponse)
        if mode != "preview" and (count := len(response.items)) != len(operations):
            raise reply.malformed(f"it has {count} items instead of {len(operations)}")
        return response, reply

    @contextmanager
    def _call(self, *, writes: bool = False) -> Generator[None]:
        self.check_open()
        if writes and self._read_only:
            raise ConfigurationError("a read-only transaction cannot write: run it without read_only")
        self._calls_running += 1
        try:
            yield
        except ThemisError as error:
            self._forget_models(error)
            raise
        finally:
            self._calls_running -= 1

    def _forget_models(self, error: ThemisError) -> None:
        if isinstance(error, ModelMismatch):
            # A collection may have been recreated with another model than the cached one.
            self.core.models.clear()

    def _keys(self, collection: CollectionRef) -> Flow[CollectionKeys]:
        model = self._models.get(collection)
        if model is None:
            wanted, namespace, name = collection
            found = yield from find_model(self.core, namespace, name, None, None, wanted or "document")
            model = self._models.setdefault(collection, found)
        return keys_in(model, collection.namespace, collection.name, may_have_primary_key=True)

    def _expect_edges(self, collection: CollectionRef) -> Flow[None]:
        """Let the commit create a missing collection as a graph, even if the attempt has already read from it."""
        if collection.model is None and collection not in self._with_edges:
            _, namespace, name = collection
            model = yield from find_model(self.core, namespace, name, None, None, "graph")
            is_other = self._models.setdefault(collection, model) != model
            if is_other and self._buffer.change_model(namespace, name, model):
                self._models[collection] = model
            self._with_edges.add(collection)

    def _schema(self, collection: CollectionRef) -> Flow[CollectionSchema | None]:
        if collection not in self._schemas:
            self._schemas[collection] = yield from find_schema(self.core, collection.namespace, collection.name, None)
        return self._schemas[collection]

    def _address(self, collection: CollectionRef, key: EntityKey) -> Flow[Address]:
        keys = yield from self._keys(collection)
        return (yield from keys.resolver(self.core, [key], None))(key)

    def _writer_schema(self, codec: DocumentCodec) -> Flow[str | None]:
        schema = codec.writer_schema
        return schema if schema is not None and (yield from has_typed_writes(self.core)) else None

    def _decode(self, source: TransactionBuffer, wanted: Sequence[Address], codec: DocumentCodec) -> Flow[list[Any]]:
        documents = yield from self._documents(source, wanted, codec.writer_schema)
        return [
            None if document is None else self._typed(document, where, source.version(where.urn), codec)
            for where, document in zip(wanted, documents, strict=True)
        ]

    def _typed(self, document: bytes, where: Address, version: int | None, codec: DocumentCodec) -> Any:
        return codec.decode_entity(decode_document(document, codec.reading(self.core).float_hook), where.key, version)

    def _documents(
        self, source: TransactionBuffer, wanted: Sequence[Address], writer_schema: str | None
    ) -> Flow[list[bytes | None]]:
        """Known entities for a reader of some type, with what the typed puts of other types have kept."""
        documents = [source.document(where) for where in wanted]
        if not (merged := {where.urn: where for where in wanted if source.is_merged(where.urn, writer_schema)}):
            return documents
        found = yield from self._read_through(source.excerpt(merged.values()), list(merged.values()))
        return [found.get(one.urn) if one.urn in merged else own for one, own in zip(wanted, documents, strict=True)]

    def _completed(self, where: Address, document: bytes, writer_schema: str | None) -> Flow[bytes | None]:
        """A new document with its defaults and generated values; None if the caller may not read it."""
        excerpt = self._buffer.excerpt([where])
        excerpt.put(where, document, writer_schema)
        try:
            return (yield from self._read_through(excerpt, [where])).get(where.urn)
        except Forbidden:
            return None

    def _read_through(self, excerpt: TransactionBuffer, wanted: Sequence[Address]) -> Flow[dict[Urn, bytes]]:
        """Let the server apply the writes of some entities. Unlike other statements, it may run beside other calls."""
        by_collection: dict[tuple[str, str], dict[str, Address]] = {}
        for where in wanted:
            by_collection.setdefault((where.urn.namespace, where.urn.collection), {})[where.urn.uuid] = where

        def find(core: Core, send: queries.Sender) -> Flow[dict[Urn, bytes]]:
            found: dict[Urn, bytes] = {}
            for (namespace, name), entities_of in by_collection.items():
                documents = DocumentQueries(core.with_raw_numbers(), namespace, name, send=send, in_transaction=True)
                rows = yield from documents.find_by_keys([where.key for where in entities_of.values()], None)
                for key, row in rows.items():
                    found[entities_of[key_of(key).uuid].urn] = stored_fields(msgspec.json.encode(row))
            return found

        try:
            return (yield from transaction_requests.run_statement(self.core, find, excerpt, self._token))
        except TransactionConflict as conflict:
            self._conflict = conflict
            raise
        finally:
            for reads in excerpt.statement_reads:
                self._buffer.record_statement_reads(reads, max(excerpt.read_count, self._buffer.read_count))

    def _read(self, urn: Urn) -> Flow[None]:
        self._buffer.check_room_to_read(1)
        version, document = yield from entities.get_encoded(self.core, urn)
        self._buffer.record_read(urn, version, document)

    def _snapshot(self) -> Flow[str]:
        if self._token is None:
            self._token = yield from transaction_tokens.open_snapshot(self.core)
        return self._token

    def _load_all(self, wanted: Sequence[Address]) -> Flow[TransactionBuffer]:
        """Read the entities that are not yet known, and return the buffer that has them all."""
        if not wanted:
            return self._buffer
        # A snapshot repeats its reads by itself, so they are neither kept nor limited.
        buffer, snapshot = (
            (TransactionBuffer(), (yield from self._snapshot())) if self._read_only else (self._buffer, None)
        )
        unread = list({where.urn: where for where in wanted if not buffer.knows(where.urn)}.values())
        if snapshot is None:
            buffer.check_room_to_read(len(unread))
        first = wanted[0].urn
        keys = keys_in(first.model, first.namespace, first.collection)
        result = yield from batch.batch_get(self.core.with_raw_numbers(), keys, unread, STRONG, None, snapshot=snapshot)
        if result.failed:
            raise result.failed[0].error
        for entity in result.ok:
            buffer.record_read(entity.urn, entity.version, msgspec.json.encode(entity.doc))
        for urn in result.missing:
            buffer.record_read(urn, 0, None)
        return buffer

    def _document(self, where: Address) -> Flow[bytes | None]:
        return (yield from self._load(where)).document(where)

    def _load(self, where: Address) -> Flow[TransactionBuffer]:
        if self._read_only:
            return (yield from self._load_all([where]))
        if not self._buffer.knows(where.urn):
            yield from self._read(where.urn)
        return self._buffer

    def _is_taken(self, where: Address) -> Flow[bool]:
        """Whether an entity exists. Only the server knows whether an earlier delete has cascaded to it."""
        buffer = self._buffer
        try:
            yield from self._load(where)
        except Forbidden:  # a role may insert without reading; the commit then tells whether the key is taken
            buffer.record_read(where.urn, 0, None)
        if buffer.document(where) is not None and buffer.may_hide_cascades and buffer.mode != "collapsed":
            try:
                preview, _ = yield from self._send(buffer.steps(), "preview")
            except ApiError as error:
                self._commit_error = error  # the commit would fail in the same way
                raise
            for item in preview.items:
                buffer.record_cascade(Urn.parse(str(item.urn)), item.version)
            buffer.may_hide_cascades = False
        return buffer.document(where) is not None

    def _validate_patch(self, where: Address) -> Flow[None]:
        """A patch of a missing entity must fail the transaction even if a later write replaces it."""
        if self._buffer.is_patched(where.urn):
            yield from self._document(where)

    def _require_version(self, where: Address, if_match: IfMatch | None) -> Flow[None]:
        """Evaluate a condition by a read. Left to the commit, its failure would look like a conflict and be rerun."""
        if if_match is None:
            return
        tags = entities.format_etags(if_match, "if_match")
        if self._buffer.version(where.urn) is None:
            yield from self._read(where.urn)
        if self._buffer.document(where) is None:
            raise self._precondition_failed(where, "does not exist")
        if tags != "*" and f'"{self._buffer.version(where.urn)}"' not in tags:
            raise self._precondition_failed(where, f"does not have the version {tags}")

    def _precondition_failed(self, where: Address, reason: str) -> ApiError:
        version = self._buffer.version(where.urn) or None
        return local_error(
            412, "precondition_failed", "Precondition failed", f"{where.label} {reason}.", version=version
        )
