"""Runs a `DocumentStatement`, alone or in a transaction, and builds its `QueryResult`."""

from __future__ import annotations

from contextlib import aclosing
from typing import Any, Final

import msgspec
from msgspec import Raw
from msgspec.structs import replace

from themis_server._generated.urn import UrnPrefix
from themis_server.clock import Clock
from themis_server.coordinator.cluster_queries import ClusterQueries
from themis_server.coordinator.documents.listing import listed_rows
from themis_server.coordinator.documents.statements import DocumentStatement, PageShape
from themis_server.coordinator.documents.updater import DocumentUpdate, DocumentUpdater, UpdatedDocument
from themis_server.coordinator.forwarding import QueryForwarder
from themis_server.coordinator.query_manager import FirstResponse, WorkerWaiter
from themis_server.coordinator.request import QueryRequest
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request import session
from themis_server.gateway.request.idempotency_keys import IdempotencyKey
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.resolution.resolver import Action, QualifiedName
from themis_server.gateway.transactions.read_set import MISSING
from themis_server.ids import RequestIds
from themis_server.query.commit.pending import write_set_name
from themis_server.query.documents.decoding import SYSTEM_ATTRIBUTES
from themis_server.query.errors import Number
from themis_server.query.execution.writer import without_system
from themis_server.security.rights import Principal, Role
from themis_server.shard.consistency.read_guard import Consistency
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
        shape = statement.result
        if isinstance(shape, DocumentUpdate) and request.transaction is None:
            return await self._commit_update(shape, request)
        # A namespace that the caller may not use must not pass for an empty one.
        role: Role = "writer" if shape == "writes" or isinstance(shape, DocumentUpdate) else "reader"
        await self._gateway.access.require(request.principal, role, request.namespace)
        first = await self._query(statement, request, waiter)
        if shape in ("documents", "count", "translation"):
            return first
        result = _decode_result(first.body)
        if isinstance(shape, PageShape):
            await self._cut_page(result, shape, request.principal)
        elif isinstance(shape, DocumentUpdate):
            await self._stage_update(result, shape, request)
        else:
            result.results = [Raw(b"%d" % result.extra["stats"]["writes_executed"])]
        return replace(first, body=_encode(result))

    async def _query(self, statement: DocumentStatement, request: QueryRequest, waiter: WorkerWaiter) -> FirstResponse:
        """Run the query. A missing collection counts as empty, unless an earlier page came from it."""
        shape, reads_storage = statement.result, request.transaction is None and not request.is_snapshot
        try:
            if isinstance(shape, PageShape) and shape.is_listing and reads_storage:
                return await waiter(self._list(statement.collection, shape, request))
            return await self._forwarder.run(request, waiter)
        except ThemisServerError as error:
            is_missing = error.code in MISSING or error.fields.get("error_num") == Number.COLLECTION_NOT_FOUND
            is_later_page = isinstance(shape, PageShape) and shape.after is not None
            if not is_missing or is_later_page or "writes_executed" in error.fields:
                raise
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
            handle = await gateway.resolve(collection, Action.READ, consistency, request.principal)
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

    async def _commit_update(self, update: DocumentUpdate, request: QueryRequest) -> FirstResponse:
        gateway = self._gateway
        context, provenance = gateway.context(principal=request.principal), Provenance(gateway.routing.me)
        began_s = self._now_s()
        key = request.idempotency_key and IdempotencyKey(
            request.idempotency_key, request.key_origin, request.former_key
        )
        updated = await self._updater.update(context, update, key, provenance)
        result = self._result([_row(update, updated)], self._now_s() - began_s, updated=1)
        return FirstResponse(_encode(result), session.render(provenance.session), updated.replayed)

    async def _stage_update(self, result: _Result, update: DocumentUpdate, request: QueryRequest) -> None:
        """Replace the document that a transaction has read with the updated one, and add its write."""
        effects, transaction = result.transaction, request.transaction
        assert effects is not None
        assert transaction is not None
        key, current = update.key.name or update.key.uuid, None
        version: int | None = 0
        if result.results and bytes(result.results[0]) != b"null":
            found = _decode_object(result.results[0])
            key, revision = msgspec.json.decode(found["_key"]), msgspec.json.decode(found["_rev"])
            current, version = _encode(without_system(found)), revision and int(revision)
        handle = await self._updater.resolve(self._gateway.context(principal=request.principal), update)
        collection = None if handle is None else handle.collection
        try:
            document = await self._updater.evaluate(update, collection, current, version)
        except ThemisServerError as error:
            if effects.reads is not None:
                error.fields["reads"] = effects.reads
            raise
        models = (one.model for one in transaction.collections if (one.namespace, one.name) == update.collection)
        prefix = UrnPrefix(next(models, update.model), *update.collection) if collection is None else collection.prefix
        put = {"op": "put", "urn": prefix.text + update.key.uuid, "doc": Raw(document), "is_update": bool(current)}
        effects.writes.append(Raw(_encode(put if key == update.key.uuid else {**put, "name": key})))
        result.results = [_row(update, UpdatedDocument(key, 0, document))]
        result.extra["stats"]["writes_executed"] = 1


def _row(update: DocumentUpdate, updated: UpdatedDocument) -> Raw:
    """Return a document as a query would. Until its transaction commits, its `_rev` is null."""
    system = updated.key, f"{update.collection.collection}/{updated.key}", str(updated.version or "") or None
    return Raw(_encode(dict(zip(SYSTEM_ATTRIBUTES, system, strict=True)) | _decode_object(updated.json)))
