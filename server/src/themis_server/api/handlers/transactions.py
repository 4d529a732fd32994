"""Transactions: POST /transactions."""

from __future__ import annotations

import asyncio
from collections.abc import Generator, Mapping
from contextlib import contextmanager
from typing import Final

import msgspec
from msgspec import UNSET

from themis_server._generated.models import TransactionOperation, TransactionRequest
from themis_server.api.call import Call
from themis_server.api.codec import DocumentRules, check_document, check_size, decode_body
from themis_server.api.consistency import multi_shard_headers
from themis_server.api.names import validate_name
from themis_server.api.response import Response
from themis_server.api.routes import Handler
from themis_server.config import Limits
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.features import Feature
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.transactions.operations import TransactionItem
from themis_server.statemachine.command import WriteOp

_decoder: Final = msgspec.json.Decoder(TransactionRequest)

_OPS: Final = {"check": WriteOp.CHECK, "put": WriteOp.PUT, "patch": WriteOp.PATCH, "delete": WriteOp.DELETE}
_REQUIRED: Final = {"check": "if_match", "put": "doc", "patch": "doc"}
_FORBIDDEN: Final = {"check": ("doc", "name"), "patch": ("name",), "delete": ("doc", "name")}


class TransactionHandlers:
    """Serves transactions."""

    def __init__(self, gateway: Gateway, rules: DocumentRules, limits: Limits) -> None:
        self._transactions = gateway.transactions
        self._router = gateway.router
        self._context = gateway.context
        self._rules = rules
        self._document_bytes_max = limits.body_bytes_max

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"commitTransaction": self.commit}

    async def commit(self, call: Call) -> Response:
        """Validate all operations, then apply all of them or none."""
        call.query()
        key = call.idempotency_key()
        request = decode_body(_decoder, await call.body(), strict=self._rules.strict, by_item=True)
        if request.mode is not UNSET and not self._router.has(Feature.TRANSACTION_MODES):
            # As release 0.4 refuses it. A client then commits without it, which is safe only if no node accepts it.
            detail = "the member 'mode' can be used when all nodes have release 0.5; leave it out until then"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/mode")
        deletes = {operation.op for operation in request.operations} - {"check"} == {"delete"}
        call.use_urns([operation.urn for operation in request.operations], deletes=deletes)
        items: list[TransactionItem] = []
        pacer = Pacer()
        for index, operation in enumerate(request.operations):
            with _located(f"/operations/{index}"):
                items.append(self._item(operation))
            if pacer.is_due(items[-1].document):
                await asyncio.sleep(0)
        results, replayed, sources = await self._transactions.execute(
            self._context(principal=call.principal),
            items,
            key,
            "simultaneous" if request.mode is UNSET else request.mode,
        )
        body = b",".join([b'{"urn":"%b","version":%d}' % (result.urn.encode(), result.version) for result in results])
        head = multi_shard_headers(sources, read=False)
        if replayed:
            head += "Idempotency-Replayed: true\r\n"
        return Response(200, b'{"items":[%b]}' % body, head)

    def _item(self, operation: TransactionOperation) -> TransactionItem:
        _check_members(operation)
        op, document, name = _OPS[operation.op], b"", ""
        if operation.doc is not UNSET:
            document = bytes(operation.doc)
            with _located("/doc"):
                check_size(document, self._document_bytes_max)
                check_document(document, self._rules, patch=op is WriteOp.PATCH)
        if operation.name is not UNSET:
            with _located("/name"):
                name = validate_name(operation.name, operation.urn[-36:].lower())
        expect = None if operation.if_match is UNSET else (operation.if_match,)
        return TransactionItem(op, operation.urn, document, expect, name)


def _check_members(operation: TransactionOperation) -> None:
    required = _REQUIRED.get(operation.op)
    if required is not None and getattr(operation, required) is UNSET:
        raise ThemisServerError(ErrorCode.INVALID_BODY, f"a {operation.op} needs {required}")
    for member in _FORBIDDEN.get(operation.op, ()):
        if getattr(operation, member) is not UNSET:
            detail = f"a {operation.op} takes no {member}; leave it out"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=f"/{member}")


@contextmanager
def _located(pointer: str) -> Generator[None]:
    """Make the pointer of an error relative to the enclosing value."""
    try:
        yield
    except ThemisServerError as error:
        error.fields["pointer"] = f"{pointer}{error.fields.get('pointer', '')}"
        raise
