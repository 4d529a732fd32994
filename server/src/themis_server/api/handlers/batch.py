"""Batch reads and writes: POST /batch/get, /batch/put and /batch/delete."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

import msgspec

from themis_server._generated.models import BatchDeleteRequest, BatchGetRequest, BatchPutRequest
from themis_server.api.calls.call import Call
from themis_server.api.calls.consistency import consistency_of, in_transaction, multi_shard_headers
from themis_server.api.calls.problems import item_error
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import DocumentRules, decode_body
from themis_server.api.messages.response import Response
from themis_server.api.parsers.batch_items import parse_deletes, parse_puts
from themis_server.api.parsers.writer_schemas import writer_in_body
from themis_server.api.results.replays import with_undone_items
from themis_server.config import Limits
from themis_server.errors import ErrorCode, ThemisServerError, batch_response_limit, too_many_items
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.facade import Gateway
from themis_server.gateway.writes.path import ItemResult
from themis_server.schema.writer_schema import Shape
from themis_server.statemachine.commands.command import WriteOp
from themis_server.storage import values

_encode = msgspec.json.Encoder().encode
_get_decoder = msgspec.json.Decoder(BatchGetRequest)
_put_decoder = msgspec.json.Decoder(BatchPutRequest)
_delete_decoder = msgspec.json.Decoder(BatchDeleteRequest)


class BatchHandlers:
    """Serves batches."""

    def __init__(self, gateway: Gateway, rules: DocumentRules, limits: Limits) -> None:
        self._gateway = gateway
        self._batches = gateway.batches
        self._snapshots = gateway.snapshots
        self._atomic_reads = gateway.atomic_reads
        self._pinned = gateway.pinned_snapshots
        self._context = gateway.context
        self._rules = rules
        self._items_max = limits.batch_items_max
        self._document_bytes_max = limits.body_bytes_max
        self._response_bytes_max = limits.batch_response_bytes_max

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"batchGet": self.get, "batchPut": self.put, "batchDelete": self.delete}

    async def get(self, call: Call) -> Response:
        """Read many entities: their stored bytes are joined, nothing is parsed."""
        consistency = consistency_of(call, call.query())
        request = decode_body(_get_decoder, await call.body(), strict=self._rules.strict)
        self._check_count(request.urns)
        call.use_urns(request.urns)
        async with (
            in_transaction(call, consistency, self._pinned) as requested,
            self._snapshots.for_reads(requested) as consistency,
        ):
            results, sources = await self._atomic_reads.read(
                consistency,
                lambda level: self._batches.read(self._context(level, call.principal), request.urns),
                is_by_key=True,
            )
        parts: list[bytes] = []
        size = 0
        for urn, stored, error in results:
            if error is not None:
                part = self._encode_error(urn, error, with_key=False)
            elif size + len(stored or b"") > self._response_bytes_max:
                part = self._encode_error(urn, batch_response_limit(self._response_bytes_max), with_key=False)
            else:
                assert stored is not None
                name = values.name_of(stored)
                part = b'{"urn":"%b","version":%d,%b"doc":%b}' % (
                    urn.encode(),
                    values.version_of(stored),
                    b'"name":%b,' % _encode(name) if name else b"",
                    values.document_of(stored),
                )
            size += len(part)
            parts.append(part)
        return Response(200, b'{"items":[%b]}' % b",".join(parts), multi_shard_headers(sources))

    async def put(self, call: Call) -> Response:
        """Write many entities."""
        call.query()
        key = call.idempotency_key()
        request = decode_body(_put_decoder, await call.body(), strict=self._rules.strict, by_item=True)
        self._check_count(request.items)
        call.use_urns([item.urn for item in request.items])
        writes = await parse_puts(request.items, self._rules, self._document_bytes_max)
        return await self._write(call, WriteOp.PUT, writes, key, writer_in_body(request.writer_schema))

    async def delete(self, call: Call) -> Response:
        """Delete many entities."""
        call.query()
        key = call.idempotency_key()
        request = decode_body(_delete_decoder, await call.body(), strict=self._rules.strict)
        urns, items = request.urns, request.items
        if isinstance(urns, msgspec.UnsetType) == isinstance(items, msgspec.UnsetType):
            raise ThemisServerError(
                ErrorCode.INVALID_BODY, "the body must have exactly one of urns and items", pointer=""
            )
        if not isinstance(urns, msgspec.UnsetType):
            self._check_count(urns)
            writes = [WriteItem(urn) for urn in urns]
        else:
            assert not isinstance(items, msgspec.UnsetType)
            self._check_count(items)
            writes = parse_deletes(items)
        call.use_urns([item.urn for item in writes], deletes=True)
        return await self._write(call, WriteOp.DELETE, writes, key)

    def _check_count(self, items: Sequence[object]) -> None:
        if len(items) > self._items_max:
            raise too_many_items(len(items), self._items_max)

    async def _write(
        self, call: Call, op: WriteOp, items: list[WriteItem], key: str | None, writer: Shape | None = None
    ) -> Response:
        tag = call.write_tag(key, items[0].urn if items else "")
        context = self._context(principal=call.principal, write=tag)
        results, replayed, sources = await self._batches.write(context, op, items, key, writer)
        if sources.has_replays:
            results = await with_undone_items(self._gateway, key, tag.id, results)
        refusals = (one.error for one in results if one.error is not None and "quota" in one.error.fields)
        if (refusal := next(refusals, None)) is not None:
            call.count_refusal(refusal)
        body = b",".join(self._encode_results(results, with_key=key is not None))
        head = tag.header() + multi_shard_headers(sources, read=False)
        if replayed:
            head += "Idempotency-Replayed: true\r\n"
        if self._batches.is_ordered(context, op, results):
            head += "Themis-Ordered: true\r\n"
        return Response(200, b'{"items":[%b]}' % body, head)

    def _encode_results(self, results: Sequence[ItemResult], *, with_key: bool) -> list[bytes]:
        return [
            b'{"urn":"%b","version":%d}' % (result.urn.encode(), result.version)
            if result.error is None
            else self._encode_error(result.urn, result.error, with_key=with_key)
            for result in results
        ]

    @staticmethod
    def _encode_error(urn: str, error: ThemisServerError, *, with_key: bool) -> bytes:
        # The URN is untrusted input, so it goes through the encoder.
        return b'{"urn":%b,"error":%b}' % (_encode(urn), _encode(item_error(error, with_key=with_key)))
