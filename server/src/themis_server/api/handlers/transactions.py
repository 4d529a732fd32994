"""Transactions: their begin, renewal, commit and rollback."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final

import msgspec
from msgspec import UNSET

from themis_server._generated.models import (
    TransactionBegin,
    TransactionHandle,
    TransactionRenewal,
    TransactionRequest,
    TransactionRetry,
    TransactionRollback,
)
from themis_server._generated.urn import InvalidUrn, split_urn
from themis_server.api.calls.call import Call
from themis_server.api.calls.consistency import multi_shard_headers
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import DocumentRules, check_at_most, decode_body
from themis_server.api.messages.response import Response
from themis_server.api.parsers.transaction_operations import located, parse_operations
from themis_server.api.results.replays import check_replayed_items
from themis_server.config import Limits
from themis_server.errors import ErrorCode, ThemisServerError, invalid_urn
from themis_server.gateway.facade import Gateway
from themis_server.gateway.transactions.reservations import lease_terms
from themis_server.gateway.transactions.tokens import (
    ReservationToken,
    SnapshotToken,
    decode_token,
    encode_token,
)
from themis_server.query.commit.reads import READS_MAX, StatementReads
from themis_server.statemachine.commands.command import WriteOp

_decoder: Final = msgspec.json.Decoder(TransactionRequest)

_begin_decoder: Final = msgspec.json.Decoder(TransactionBegin)
_renewal_decoder: Final = msgspec.json.Decoder(TransactionRenewal)
_rollback_decoder: Final = msgspec.json.Decoder(TransactionRollback)


class TransactionHandlers:
    """Serves transactions."""

    def __init__(self, gateway: Gateway, rules: DocumentRules, limits: Limits) -> None:
        self._gateway = gateway
        self._transactions = gateway.transactions
        self._reservations = gateway.reservations
        self._snapshots = gateway.pinned_snapshots
        self._read_tokens = gateway.read_tokens
        self._context = gateway.context
        self._rules = rules
        self._document_bytes_max = limits.body_bytes_max

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {
            "commitTransaction": self.commit,
            "beginTransaction": self.begin,
            "renewTransaction": self.renew,
            "rollbackTransaction": self.rollback,
        }

    async def commit(self, call: Call) -> Response:
        """Validate all operations, then apply all of them or none."""
        call.query()
        key = call.idempotency_key()
        request = decode_body(_decoder, await call.body(), strict=self._rules.strict, by_item=True)
        token = None if request.token is UNSET else decode_token(request.token, call.principal)
        if isinstance(token, SnapshotToken):
            detail = "a read-only transaction has nothing to commit; end it with a rollback"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/token")
        try:
            return await self._commit(call, request, key, b"" if token is None else token.id)
        finally:
            if token is not None and request.mode != "preview":
                self._reservations.release(token)

    async def _commit(self, call: Call, request: TransactionRequest, key: str | None, reservation: bytes) -> Response:
        reads = await self._reads(call, request.reads or (), "/reads")
        deletes = {operation.op for operation in request.operations} - {"check"} == {"delete"}
        call.use_urns([operation.urn for operation in request.operations], deletes=deletes)
        if request.mode == "preview":
            call.details = {"mode": "preview"}
        if not request.operations and reads and reads[0].collections:
            call.use_for_query(reads[0].collections[0].namespace)
        items = await parse_operations(
            request.operations, request.writer_schemas or (), self._rules, self._document_bytes_max
        )
        tag = call.write_tag(key, items[0].urn if items else "")
        tag.statement = tag.statement or "transaction"
        results, replayed, sources = await self._transactions.execute(
            self._context(principal=call.principal, write=tag),
            items,
            key,
            "simultaneous" if request.mode is UNSET else request.mode,
            reads,
            reservation,
        )
        body = b",".join([b'{"urn":"%b","version":%d}' % (result.urn.encode(), result.version) for result in results])
        head = multi_shard_headers(sources, read=False)
        if request.mode != "preview" and any([item.op != WriteOp.CHECK for item in items]):
            head += tag.header()
        if replayed:
            written = [result for result, item in zip(results, items, strict=True) if item.op != WriteOp.CHECK]
            await check_replayed_items(self._gateway, key, tag.id, written)
            head += "Idempotency-Replayed: true\r\n"
        return Response(200, b'{"items":[%b]}' % body, head)

    async def begin(self, call: Call) -> Response:
        """Open a snapshot, or make a reservation."""
        call.query()
        request = decode_body(_begin_decoder, await call.body(), strict=self._rules.strict)
        if request.read_only and request.retry is not UNSET:
            detail = "a read-only transaction never conflicts; leave out retry"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/retry")
        handle = TransactionHandle()
        if request.read_only:
            handle = TransactionHandle(
                token=encode_token(SnapshotToken(await self._snapshots.open(call.principal.user)), call.principal)
            )
        elif request.retry is not UNSET:
            handle = await self._reserve(call, request.retry)
        return Response(200, msgspec.json.encode(handle))

    async def _reserve(self, call: Call, retry: TransactionRetry) -> TransactionHandle:
        check_at_most(retry.read or (), "/retry/read", READS_MAX)
        check_at_most(retry.written or (), "/retry/written", READS_MAX)
        urns = dict.fromkeys(retry.read or (), False) | dict.fromkeys(retry.written or (), True)
        call.use_urns(list(urns))
        try:
            entities = {split_urn(urn): is_written for urn, is_written in urns.items()}
        except InvalidUrn as invalid:
            raise located(invalid_urn(invalid), "/retry") from None
        context = self._context(principal=call.principal)
        reads = await self._reads(call, retry.reads or (), "/retry/reads")
        terms = lease_terms(retry.conflicts, retry.duration_ms, retry.renewal_gap_ms or 0)
        if (token := await self._reservations.for_client(context, reads, entities, retry.conflicts, terms)) is None:
            return TransactionHandle()
        if not terms.renew_for_ms:
            return TransactionHandle(token=encode_token(token, call.principal))
        return TransactionHandle(
            token=encode_token(token, call.principal),
            renew_every_ms=terms.renew_every_ms,
            renew_for_ms=terms.renew_for_ms,
        )

    async def renew(self, call: Call) -> Response:
        """Renew the lease of a reservation."""
        call.query()
        body = decode_body(_renewal_decoder, await call.body(), strict=self._rules.strict)
        token = decode_token(body.token, call.principal)
        if not isinstance(token, ReservationToken):
            detail = "a read-only transaction has no reservation; its reads renew its snapshot"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/token")
        await self._reservations.renew(token)
        return Response(204)

    async def rollback(self, call: Call) -> Response:
        """Release a snapshot or a reservation."""
        call.query()
        body = decode_body(_rollback_decoder, await call.body(), strict=self._rules.strict)
        token = decode_token(body.token, call.principal)
        await (
            self._snapshots.close(token.snapshot)
            if isinstance(token, SnapshotToken)
            else self._reservations.release(token)
        )
        return Response(204)

    async def _reads(self, call: Call, texts: Sequence[str], pointer: str) -> Sequence[StatementReads]:
        check_at_most(texts, pointer, READS_MAX)
        return await self._read_tokens.decode(texts, call.principal, pointer) if texts else ()
