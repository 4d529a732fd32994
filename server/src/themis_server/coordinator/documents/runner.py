"""Runs a `DocumentStatement`, alone or in a transaction, and builds its `QueryResult`."""

from __future__ import annotations

import asyncio
from contextlib import aclosing
from typing import Any, Final

import msgspec
from msgspec import Raw
from msgspec.structs import replace

from themis_server._generated.names import key_of
from themis_server._generated.urn import UrnPrefix
from themis_server.clock import Clock
from themis_server.coordinator.cluster_queries import ClusterQueries
from themis_server.coordinator.documents.listing import listed_rows
from themis_server.coordinator.documents.statements import DocumentStatement, PageShape
from themis_server.coordinator.documents.updater import Current, DocumentUpdate, DocumentUpdater, UpdatedDocument
from themis_server.coordinator.forwarding import QueryForwarder
from themis_server.coordinator.query_manager import FirstResponse, WorkerWaiter
from themis_server.coordinator.request import QueryRequest
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.request import session
from themis_server.gateway.request.idempotency_keys import IdempotencyKey
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.resolution.resolver import Action, QualifiedName
from themis_server.gateway.transactions.read_set import MISSING
from themis_server.ids import RequestIds
from themis_server.query.commit.pending import write_set_name
from themis_server.query.documents.decoding import SYSTEM_ATTRIBUTES
from themis_server.query.errors import Number
from themis_server.query.execution.writer import without_system
from themis_server.security.rights import Principal
from themis_server.security.roles import NamespacePrivilege
from themis_server.shard.consistency.read_guard import Consistency
from themis_server.statemachine.version import to_unix_ms
from themis_server.storage import exact_json


class _Effects(msgspec.Struct, omit_defaults=True):
    read_count: int
    writes: list[Raw]
    reads: str | None = None
    write_set: str | None = None


class _Result(msgspec.Struct, omit_defaults=True):
    """A `QueryResult` whose documents stay unparsed."""

    query_id: str
    results: list[Raw]
    extra: dict[str, Any]
    cursor: str | None = None
    transaction: _Effects | None = None
    next: str | None = None


_encode: Final = msgspec.json.Encoder().encode
_decode_result: Final = msgspec.json.Decoder(_Result).decode
_decode_pair: Final = msgspec.json.Decoder(tuple[Raw, Raw]).decode
_decode_array: Final = msgspec.json.Decoder(list[Raw]).decode
_decode_object: Final = msgspec.json.Decoder(dict[str, Raw]).decode


class DocumentRunner:
    """Runs the operations on documents. Event loop only; methods raise `ThemisServerError`."""

    def __init__(
        self,
        gateway: Gateway,
        forwarder: QueryForwarder,
        cluster: ClusterQueries,
        updater: DocumentUpdater,
        clock: Clock,
        page_bytes_max: int,
    ) -> None:
        self._gateway = gateway
        self._forwarder = forwarder
        self._cluster = cluster
        self._updater = updater
        self._page_bytes_max = page_bytes_max
        self._now_s = clock.monotonic_s
        self._ids = RequestIds()

    async def run(self, statement: DocumentStatement, request: QueryRequest, waiter: WorkerWaiter) -> FirstResponse:
        """Run a statement, whose text and parameters are those of `request`."""
        shape, updates = statement.result, statement.updates
        if updates and request.transaction is None:
            return await self._commit_updates(statement, request)
        # A namespace that the caller may not use must not pass for an empty one.
        needed: NamespacePrivilege = "write_some" if shape == "writes" or updates else "use"
        await self._gateway.access.require(request.principal, needed, request.namespace)
        if statement.description:
            request = replace(request, description=statement.description)
        first = await self._query(statement, request, waiter)
        if shape in ("documents", "count", "translation"):
            return first
        result = _decode_result(first.body)
        if isinstance(shape, PageShape):
            await self._cut_page(result, shape, request.principal)
        elif updates:
            await self._stage_updates(result, statement, request)
        else:
            result.results = [Raw(b"%d" % result.extra["stats"]["writes_executed"])]
        return replace(first, body=_encode(result))

    async def _query(self, statement: DocumentStatement, request: QueryRequest, waiter: WorkerWaiter) -> FirstResponse:
        """Run the query. A missing collection counts as empty, unless an earlier page came from it."""
        shape, reads_storage = statement.result, request.transaction is None and not request.is_snapshot
        try:
            if isinstance(shape, PageShape) and shape.is_listing and reads_storage:
                return await waiter(self._list(statement.collection, shape, request))
            return await self._forwarder.run(request, waiter, needs_this_release=statement.is_typed)
        except ThemisServerError as error:
            is_missing = error.code in MISSING or error.fields.get("error_num") == Number.COLLECTION_NOT_FOUND
            is_later_page = isinstance(shape, PageShape) and shape.after is not None
            if not is_missing or is_later_page or "writes_executed" in error.fields:
                raise
            self._gateway.resolver.refuse_unknown(request.principal, statement.collection)
            result = self._result([Raw(b"0")] if shape == "count" else [])
            if request.transaction is not None:
                if not isinstance(reads := error.fields.get("reads"), str):
                    raise  # the commit could not validate that it is still missing
                result.transaction = _Effects(request.transaction.read_count, [], reads)
                if cache_key := request.transaction.cache_key:
                    result.transaction.write_set = write_set_name(cache_key, [])
            return FirstResponse(_encode(result), "")

    async def _list(self, collection: QualifiedName, shape: PageShape, request: QueryRequest) -> FirstResponse:
        gateway, began_s = self._gateway, self._now_s()

        async def read(consistency: Consistency) -> tuple[list[Raw], Provenance]:
            handle = await gateway.resolve(collection, Action.READ, consistency, request.principal, enforces=True)
            if shape.projection is not None:
                await gateway.schemas.require_attributes(handle.collection, handle.restriction, shape.projection.paths)
            rows, size, provenance = list[Raw](), 0, Provenance(gateway.routing.me)
            async with aclosing(listed_rows(gateway.scanner, handle, shape, provenance)) as listed:
                async for row in listed:
                    if size > self._page_bytes_max:
                        raise self._page_too_large(shape)
                    rows.append(row)
                    size += len(row)
            return rows, provenance

        rows, provenance = await gateway.atomic_reads.read(request.consistency, read)
        result = self._result(rows, self._now_s() - began_s, scanned=len(rows))
        return FirstResponse(_encode(result), session.render(provenance.session))

    def _page_too_large(self, shape: PageShape) -> ThemisServerError:
        detail = (
            f"a page of {shape.limit} documents exceeds {self._page_bytes_max} bytes "
            "(limits.batch_response_bytes_max); lower the limit, or select fields"
        )
        return ThemisServerError(ErrorCode.QUERY_LIMIT, detail, limit=self._page_bytes_max)

    def _result(self, rows: list[Raw], took_s: float = 0.0, *, scanned: int = 0, updated: int = 0) -> _Result:
        stats = {
            "writes_executed": updated,
            "writes_ignored": 0,
            "documents_scanned": scanned,
            "documents_looked_up": updated,
            "execution_time_s": round(took_s, 6),
            "memory_bytes_max": 0,
        }
        return _Result(f"{self._gateway.routing.me}-{self._ids.next()}", rows, {"warnings": [], "stats": stats})

    async def _cut_page(self, result: _Result, shape: PageShape, principal: Principal) -> None:
        rows, size = result.results, sum(map(len, result.results))
        while result.cursor is not None:
            if size > self._page_bytes_max:
                await self._cluster.close(result.cursor, principal)
                raise self._page_too_large(shape)
            batch = _decode_result(await self._cluster.next(result.cursor, None, None, principal))
            rows += batch.results
            size += sum(map(len, batch.results))
            result.cursor, result.extra = batch.cursor, batch.extra
        page = rows[: shape.limit]
        if len(rows) > shape.limit:
            last = _decode_pair(page[-1])[1] if shape.projection else page[-1]
            result.next = shape.order.cursor_after(exact_json.decode(last))
        result.results = [_decode_pair(row)[0] for row in page] if shape.projection else page

    async def _commit_updates(self, statement: DocumentStatement, request: QueryRequest) -> FirstResponse:
        gateway = self._gateway
        first = statement.updates[0]
        tag = WriteTag.of(request.principal.user, request.idempotency_key, f"{first.collection} {first.key.uuid}")
        context, provenance = gateway.context(principal=request.principal, write=tag), Provenance(gateway.routing.me)
        began_s = self._now_s()
        key = request.idempotency_key and IdempotencyKey(
            request.idempotency_key, request.key_origin, request.former_key
        )
        updated = await self._updater.update_all(context, updates := statement.updates, key, provenance)
        result = self._result([_row(statement, updated)], self._now_s() - began_s, updated=len(updates))
        result.extra["stats"]["write_id"] = tag.id.hex()
        if tag.is_unrecorded:
            result.extra["stats"]["undoable"] = False
        began_ms = to_unix_ms(updated.version) if updated.replayed else 0
        return FirstResponse(_encode(result), session.render(provenance.session), updated.replayed, began_ms=began_ms)

    async def _stage_updates(self, result: _Result, statement: DocumentStatement, request: QueryRequest) -> None:
        """Replace the documents that a transaction has read with the result of their updates, and add the writes."""
        effects, transaction, updates = result.transaction, request.transaction, statement.updates
        assert effects is not None
        assert transaction is not None
        name, current = statement.collection, await _current(statement, result.results)
        handle = await self._updater.resolve(self._gateway.context(principal=request.principal), updates[0])
        collection = None if handle is None else handle.collection
        try:
            puts = await self._updater.evaluate_all(updates, handle, current)
        except ThemisServerError as error:
            if effects.reads is not None:
                error.fields["reads"] = effects.reads
            raise
        models = (one.model for one in transaction.collections if (one.namespace, one.name) == name)
        prefix = UrnPrefix(next(models, updates[0].model), *name) if collection is None else collection.prefix
        for put in puts:
            write = {"op": "put", "urn": prefix.text + put.uuid, "doc": Raw(put.json), "is_update": put.is_update}
            effects.writes.append(Raw(_encode({**write, "name": put.name} if put.name else write)))
        result.results = [_row(statement, UpdatedDocument(puts[-1].name or puts[-1].uuid, 0, puts[-1].json))]
        result.extra["stats"]["writes_executed"] = len(updates)


async def _current(statement: DocumentStatement, rows: list[Raw]) -> dict[str, Current]:
    """Return the documents that the query of some updates has found, by uuid."""
    if not rows or bytes(rows[0]) == b"null":
        return {}
    one = statement.result if isinstance(statement.result, DocumentUpdate) else None
    current, pacer = dict[str, Current](), Pacer()
    for row in rows if one else _decode_array(rows[0]):
        found = _decode_object(row)
        key, revision = msgspec.json.decode(found["_key"]), msgspec.json.decode(found["_rev"])
        uuid = (one.key if one else key_of(key)).uuid
        current[uuid] = Current("" if key == uuid else key, _encode(without_system(found)), revision and int(revision))
        if pacer.is_due(row):
            await asyncio.sleep(0)
    return current


def _row(statement: DocumentStatement, last: UpdatedDocument) -> Raw:
    """Return the number of many updates, or the document of one. Until its transaction commits, its `_rev` is null."""
    if not isinstance(statement.result, DocumentUpdate):
        return Raw(b"%d" % len(statement.updates))
    system = last.key, f"{statement.collection.collection}/{last.key}", str(last.version or "") or None
    return Raw(_encode(dict(zip(SYSTEM_ATTRIBUTES, system, strict=True)) | _decode_object(last.require_json())))
