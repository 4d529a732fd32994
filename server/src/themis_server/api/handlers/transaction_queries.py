"""The statements of transactions: POST /transactions/query and /transactions/script."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping
from functools import partial
from typing import Annotated, Any, Final

import msgspec
from msgspec.structs import replace

from themis_server._generated.models import TransactionOperation
from themis_server.api.calls.call import Call
from themis_server.api.calls.consistency import in_snapshot
from themis_server.api.calls.routes import Handler
from themis_server.api.handlers.documents import DocumentHandlers
from themis_server.api.handlers.query import QueryHandlers
from themis_server.api.messages.codec import DocumentRules, decode_body
from themis_server.api.messages.response import Response
from themis_server.api.parsers.query_requests import QueryRequestParser, batches_refused
from themis_server.api.parsers.transaction_operations import located, parse_operations
from themis_server.config import Limits
from themis_server.coordinator.request import QueryRequest
from themis_server.errors import ErrorCode, ThemisServerError, body_too_large
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.idempotency_keys import origin_of
from themis_server.gateway.request.viewer import CallerRights
from themis_server.gateway.transactions.tokens import SnapshotToken, decode_token
from themis_server.query.commit.pending import OpenTransaction
from themis_server.security.rights import Principal
from themis_server.shard.consistency.read_guard import STRONG


class _Body(msgspec.Struct, forbid_unknown_fields=True):
    """A `TransactionQuery` whose statement is left to its own parser."""

    statement: msgspec.Raw = msgspec.Raw()
    read: msgspec.Raw = msgspec.Raw()
    write: msgspec.Raw = msgspec.Raw()
    operations: Annotated[list[TransactionOperation], msgspec.Meta(max_length=20_000)] = []
    writer_schemas: Annotated[list[msgspec.Raw], msgspec.Meta(max_length=1000)] = []
    read_count: Annotated[int, msgspec.Meta(ge=0, lt=1 << 53)] = 0
    write_set: Annotated[str, msgspec.Meta(max_length=32_768)] = ""
    token: str | msgspec.UnsetType = msgspec.UNSET


_decoder: Final = msgspec.json.Decoder(_Body)
_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode
_Responder = Callable[[Call, bytes, QueryRequest], Awaitable[Response]]


class TransactionQueryHandlers:
    """Serves the statements of transactions."""

    def __init__(
        self,
        gateway: Gateway,
        queries: QueryHandlers,
        documents: DocumentHandlers,
        rules: DocumentRules,
        limits: Limits,
    ) -> None:
        self._gateway = gateway
        self._queries = queries
        self._documents = documents
        self._rules = rules
        self._document_bytes_max = limits.body_bytes_max

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"queryInTransaction": self.run, "runScript": self.run_script}

    async def run_script(self, call: Call) -> Response:
        """Run the statements of a script as one atomic query."""
        call.query()
        raw, key = await call.body(), call.idempotency_key()
        request = await self._queries.parser.run(call, raw, partial(QueryRequestParser.parse, raw=raw, token=None))
        call.use_for_query(request.namespace)
        if request.in_batches:
            raise batches_refused("a script")
        request = replace(
            request,
            is_script=True,
            atomic=True,
            consistency=STRONG,
            use_cache=False,
            principal=call.principal,
            idempotency_key=key and str(key),
            former_key=key and key.former,
            key_origin=origin_of(key),
        )
        return await self._queries.respond(call, raw, request)

    async def run(self, call: Call) -> Response:
        """Run a statement on a snapshot, or on top of a transaction's writes."""
        call.query()
        raw = await call.body()
        body = decode_body(_decoder, raw, strict=self._rules.strict, by_item=True)
        request, respond = await self._parse(call, body)
        call.use_for_query(request.namespace)
        token = None if body.token is msgspec.UNSET else decode_token(body.token, call.principal)
        if not isinstance(token, SnapshotToken):
            return await self._run_on_writes(call, raw, request, body, respond)
        if body.operations or body.write_set or body.write:
            detail = "a read-only transaction cannot write; begin one without read_only"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/write" if body.write else "/operations")
        async with in_snapshot(token.snapshot, self._gateway.pinned_snapshots) as consistency:
            return await respond(call, raw, replace(request, consistency=consistency, use_cache=False))

    async def _parse(self, call: Call, body: _Body) -> tuple[QueryRequest, _Responder]:
        given = [member for member in ("statement", "read", "write") if getattr(body, member)]
        if len(given) != 1:
            detail = f"the body must have exactly one of statement, read and write, got {len(given)}"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="")
        raw, documents = bytes(getattr(body, given[0])), self._documents
        respond: _Responder = self._queries.respond
        try:
            if body.statement:
                parse = partial(QueryRequestParser.parse, raw=raw, token=None)
                request = await self._queries.parser.run(call, raw, parse)
            elif len(raw) > self._document_bytes_max:
                raise body_too_large(self._document_bytes_max)
            else:
                parser = documents.parser
                statement, request = parser.read(raw, None) if body.read else await parser.write(raw, None)
                respond = partial(documents.respond, statement)
            if request.in_batches:
                raise batches_refused("a transaction")
        except ThemisServerError as error:
            raise (located(error, f"/{given[0]}") if error.code == ErrorCode.INVALID_BODY else error) from None
        return replace(request, principal=call.principal, consistency=STRONG, atomic=False), respond

    async def _run_on_writes(
        self, call: Call, raw: bytes, request: QueryRequest, body: _Body, respond: _Responder
    ) -> Response:
        items = await parse_operations(body.operations, body.writer_schemas, self._rules, self._document_bytes_max)

        def statement(transaction: OpenTransaction) -> Awaitable[Response]:
            return respond(call, raw, replace(request, validates_reads=True, transaction=transaction))

        gateway, principal = self._gateway, call.principal
        context, viewer = gateway.context(principal=principal), gateway.viewer_of(principal)
        try:
            response = await gateway.write_sets.run(context, body.write_set, items, body.read_count, statement)
        except ThemisServerError as error:
            if isinstance(reads := error.fields.get("reads"), str) and (
                viewer := viewer or gateway.viewer_of(principal)
            ):
                error.fields["reads"] = await gateway.read_tokens.encrypt(reads, principal, viewer)
            raise
        # Its roles may have changed while it ran.
        if (viewer := viewer or gateway.viewer_of(principal)) is not None:
            response.body = await self._with_encrypted_reads(response.body, principal, viewer)
        return response

    async def _with_encrypted_reads(self, result: bytes, principal: Principal, viewer: CallerRights) -> bytes:
        members: dict[str, Any] = _members(result)
        effects: dict[str, Any] = _members(members["transaction"])
        effects["read_count"] = 0  # it counts hidden documents
        if "reads" in effects:
            reads = msgspec.json.decode(effects["reads"])
            effects["reads"] = await self._gateway.read_tokens.encrypt(reads, principal, viewer)
        return msgspec.json.encode(members | {"transaction": effects})
