"""The endpoints that find, update and delete documents without AQL, and that of sequences."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import partial

from msgspec.structs import replace

from themis_server._generated.urn import UrnPrefix
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.handlers.query import await_worker, query_response
from themis_server.api.messages.response import Response
from themis_server.api.parsers.document_requests import DocumentRequestParser, parse_key
from themis_server.api.results.replays import check_replayed_query
from themis_server.coordinator.documents.runner import DocumentRunner
from themis_server.coordinator.documents.sequences import Sequences
from themis_server.coordinator.documents.statements import DocumentStatement
from themis_server.coordinator.documents.updater import DocumentUpdate
from themis_server.coordinator.request import QueryRequest
from themis_server.errors import ErrorCode, ThemisServerError, forbidden
from themis_server.gateway.documents.write_guard import guard_of
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request import session
from themis_server.gateway.request.idempotency_keys import origin_of
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, QualifiedName
from themis_server.security.rights import SYSTEM


class DocumentHandlers:
    """Serves the operations on documents, and sequences."""

    def __init__(
        self, gateway: Gateway, parser: DocumentRequestParser, runner: DocumentRunner, sequences: Sequences
    ) -> None:
        self._gateway = gateway
        self.parser = parser
        self._runner = runner
        self._sequences = sequences

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"readDocuments": self.read, "writeDocuments": self.write, "nextValue": self.next_value}

    async def read(self, call: Call) -> Response:
        """Find or count documents."""
        call.query()
        raw = await call.body()
        statement, request = self.parser.read(raw, call.header_list(session.HEADER))
        call.use(request.namespace)
        return await self.respond(statement, call, raw, replace(request, principal=call.principal))

    async def write(self, call: Call) -> Response:
        """Update or delete documents."""
        call.query()
        raw, key = await call.body(), call.idempotency_key()
        statement, request = await self.parser.write(raw, call.header_list(session.HEADER))
        call.use(request.namespace)
        if updates := statement.updates:
            call.urns = self._urns(call, updates)
        request = replace(
            request,
            principal=call.principal,
            idempotency_key=key and str(key),
            former_key=key and key.former,
            key_origin=origin_of(key),
        )
        return await self.respond(statement, call, raw, request)

    def _urns(self, call: Call, updates: Sequence[DocumentUpdate]) -> list[str]:
        """Return the URNs for the audit log."""
        context, update = self._gateway.context(principal=call.principal), updates[0]
        handle = self._gateway.resolver.resolve_cached(context, update.collection, Action.DESCRIBE, enforces=True)
        prefix = UrnPrefix(update.model, *update.collection) if handle is None else handle.collection.prefix
        return [prefix.text + one.key.uuid for one in updates]

    async def respond(self, statement: DocumentStatement, call: Call, raw: bytes, request: QueryRequest) -> Response:
        """Run a statement that was parsed from the body `raw`."""
        first = await self._runner.run(statement, request, partial(await_worker, call, raw))
        if first.is_replay:
            await check_replayed_query(self._gateway, request, first)
        return query_response(first)

    async def next_value(self, call: Call) -> Response:
        """Return the next number of a sequence."""
        collection = call.query().get("collection")
        namespace, name = call.path_values()
        if collection is None:
            await self._gateway.access.require(call.principal, "use_sequences", namespace)
        else:
            await self._require_insert(call, QualifiedName(namespace, str(collection)), name)
        # Neither gives a right to the collection that stores the sequences.
        is_writer = self._gateway.access.allows(call.principal, "write_all", namespace)
        context = self._gateway.context(principal=call.principal if is_writer else SYSTEM)
        value, replayed = await self._sequences.next_value(context, namespace, parse_key(name), call.idempotency_key())
        return Response(200, b'{"value":%d}' % value, "Idempotency-Replayed: true\r\n" if replayed else "")

    async def _require_insert(self, call: Call, name: QualifiedName, sequence: str) -> None:
        """Raise unless the caller may insert into a collection, and would see a number of the sequence there."""
        resolver, context = self._gateway.resolver, self._gateway.context(principal=call.principal)
        handle = await resolver.resolve(context, name, Action.WRITE, enforces=True)
        if not _shows_numbers(handle, sequence):
            await resolver.await_current()
            handle = await resolver.resolve(context, name, Action.WRITE, enforces=True)
        if handle.restriction is not None and "insert" not in guard_of(handle.restriction).privileges:
            raise forbidden(f"a number for {name.collection} needs the privilege insert on it; ask an admin for a role")
        if not _shows_numbers(handle, sequence):
            detail = f"the schema of {name.collection} takes no number from {sequence}; leave out collection"
            raise ThemisServerError(ErrorCode.INVALID_PARAMETER, detail, parameter="collection")


def _shows_numbers(handle: CollectionHandle, sequence: str) -> bool:
    """Whether a sequence generates an attribute of a collection that is not hidden, or that is part of the key."""
    if (schema := handle.collection.schema) is None:
        return False
    hidden = frozenset[str]() if handle.restriction is None else guard_of(handle.restriction).guarded_fields
    shown = schema.sequences.keys() - hidden.difference(schema.primary_key)
    return sequence in map(schema.sequences.get, shown)
