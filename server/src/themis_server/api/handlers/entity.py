"""Single-entity operations by URN or key: GET, HEAD, PUT, PATCH and DELETE, and POST with a generated uuid."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping
from typing import NamedTuple
from uuid import uuid4

from themis_server._generated.names import InvalidName, key_of
from themis_server._generated.urn import UrnPrefix, parse_prefix
from themis_server.api.calls.call import Call
from themis_server.api.calls.consistency import ErrorWithHeaders, consistency_of, read_headers, write_headers
from themis_server.api.calls.placement import routing_key
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import DocumentRules, check_document, parse_if_match, parse_if_none_match
from themis_server.api.messages.response import Response
from themis_server.api.parsers.names import name_header, validate_name
from themis_server.api.parsers.writer_schemas import HEADER, writer_in_header
from themis_server.api.results.replays import check_replayed_items
from themis_server.errors import ErrorCode, ThemisServerError, entity_not_found, precondition_failed
from themis_server.gateway.documents.commands import ABSENT, PRESENT
from themis_server.gateway.entities.single import Written
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.idempotency_keys import uuid_of_idempotency_key
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.resolution.resolver import Action, QualifiedName
from themis_server.gateway.writes.path import ItemResult
from themis_server.shard.consistency.read_guard import STRONG, Consistency, Level
from themis_server.statemachine.commands.command import WriteOp
from themis_server.storage import values


class _Address(NamedTuple):
    """An entity's URN prefix, its uuid, and the name to store with a write (empty: none)."""

    prefix: str
    uuid: str
    name: str = ""


class EntityHandlers:
    """Serves single entities."""

    def __init__(self, gateway: Gateway, rules: DocumentRules) -> None:
        self._gateway = gateway
        self._entities = gateway.entities
        self._resolver = gateway.resolver
        self._context = gateway.context
        self._rules = rules

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {
            "getEntity": self.get,
            "headEntity": self.get,
            "putEntity": self.put,
            "patchEntity": self.patch,
            "deleteEntity": self.delete,
            "getByKey": self.get_by_key,
            "headByKey": self.get_by_key,
            "putByKey": self.put_by_key,
            "patchByKey": self.patch_by_key,
            "deleteByKey": self.delete_by_key,
            "insertEntity": self.insert,
        }

    def get(self, call: Call) -> Awaitable[Response]:
        """Return the document as it is stored.

        HEAD uses the same handler; the body is omitted when the response is serialized.
        """
        return self._get(call, *call.urn())

    def get_by_key(self, call: Call) -> Awaitable[Response]:
        """Return the document with a key."""
        return self._by_key(call, self._get, consistency_of(call, call.query()))

    async def _by_key(
        self, call: Call, handle: Callable[[Call, str, str], Awaitable[Response]], consistency: Consistency = STRONG
    ) -> Response:
        """Handle a request by URN, and report a missing entity by the key that the request gives."""
        prefix, uuid, name = await self._address(call, consistency)
        try:
            return await handle(call, prefix, uuid)
        except ThemisServerError as error:
            if name and error.code == ErrorCode.ENTITY_NOT_FOUND:
                error.detail = entity_not_found(f"{parse_prefix(prefix).collection}/{name}").detail
            raise

    async def _get(self, call: Call, prefix: str, uuid: str) -> Response:
        consistency = consistency_of(call, call.query())
        if consistency is not STRONG and consistency.level == Level.SNAPSHOT:
            consistency = STRONG  # one entity is always one state
        context = self._context(consistency, call.principal)
        routed_by = "" if consistency is STRONG else routing_key(call, uuid)
        found = await self._entities.read(context, prefix, uuid, routed_by)
        stored = found.stored
        if stored is None:
            raise ErrorWithHeaders(entity_not_found(prefix + uuid), read_headers(found.served))
        version = values.version_of(stored)
        # The ETag is the same for all that see the document, so a cache could give one the fields of another.
        cache = "no-store" if found.is_restricted or call.is_acting else found.collection.cache_control
        head = f'ETag: "{version}"\r\nCache-Control: {cache}\r\n{name_header(stored)}{read_headers(found.served)}'
        condition = call.header_list("If-Match")
        if condition is not None:
            versions = parse_if_match(condition, of_write=False)
            if versions is not None and version not in versions:
                raise ErrorWithHeaders(precondition_failed(version), read_headers(found.served))
        condition = call.header_list("If-None-Match")
        if condition is not None:
            versions = parse_if_none_match(condition)
            if versions is None or version in versions:
                return Response(304, head=head)
        return Response(200, values.document_of(stored), head)

    def put(self, call: Call) -> Awaitable[Response]:
        """Create or replace an entity."""
        query = call.query()
        prefix, uuid = call.urn()
        name = query.get("name", "")
        assert isinstance(name, str)
        if name:
            name = validate_name(name, uuid)
        return self._put(call, prefix, uuid, name, query["return_document"])

    async def put_by_key(self, call: Call) -> Response:
        """Create or replace the entity with a key."""
        return await self._put(call, *await self._address(call, creates=True), call.query()["return_document"])

    async def _put(self, call: Call, prefix: str, uuid: str, name: str, returns: object) -> Response:
        document = await call.body()
        check_document(document, self._rules)
        key = call.idempotency_key()
        tag = call.write_tag(key, prefix + uuid, is_single=True)
        written = await self._entities.write(
            self._context(STRONG, call.principal, tag),
            WriteOp.PUT,
            prefix,
            uuid,
            document,
            _expected_versions(call),
            key,
            name,
            writer=writer_in_header(call.header_list(HEADER) or "") if HEADER in call.headers else None,
        )
        if written.replayed:
            await self._check_replay(key, tag, prefix + uuid, written)
        response = _write_response(
            written, tag, prefix + uuid, 201 if written.created else 200, f'ETag: "{written.version}"\r\n'
        )
        return await self._with_document(response, call, prefix, written) if returns else response

    async def _with_document(self, response: Response, call: Call, prefix: str, written: Written) -> Response:
        if document := await self._entities.document_after(self._context(STRONG, call.principal), prefix, written):
            response.body = b'%b,"document":%b}' % (response.body[:-1], document)
        return response

    async def patch(self, call: Call) -> Response:
        """Merge a patch (RFC 7396) into an entity."""
        call.query()
        return await self._patch(call, *call.urn())

    async def patch_by_key(self, call: Call) -> Response:
        """Merge a patch into the entity with a key."""
        return await self._by_key(call, self._patch)

    async def _patch(self, call: Call, prefix: str, uuid: str) -> Response:
        document = await call.body()
        check_document(document, self._rules, patch=True)
        key = call.idempotency_key()
        tag = call.write_tag(key, prefix + uuid, is_single=True)
        written = await self._entities.write(
            self._context(STRONG, call.principal, tag),
            WriteOp.PATCH,
            prefix,
            uuid,
            document,
            _expected_versions(call),
            key,
        )
        if written.replayed:
            await self._check_replay(key, tag, prefix + uuid, written)
        return _write_response(written, tag, prefix + uuid, 200, f'ETag: "{written.version}"\r\n')

    async def delete(self, call: Call) -> Response:
        """Delete an entity."""
        call.query()
        return await self._delete(call, *call.urn())

    async def delete_by_key(self, call: Call) -> Response:
        """Delete the entity with a key."""
        return await self._by_key(call, self._delete)

    async def _delete(self, call: Call, prefix: str, uuid: str) -> Response:
        key = call.idempotency_key()
        tag = call.write_tag(key, prefix + uuid, is_single=True)
        written = await self._entities.write(
            self._context(STRONG, call.principal, tag), WriteOp.DELETE, prefix, uuid, b"", _expected_versions(call), key
        )
        if written.replayed:
            await self._check_replay(key, tag, prefix + uuid, written)
        return _write_response(written, tag, prefix + uuid, 200)

    async def insert(self, call: Call) -> Response:
        """Create an entity under a new uuid; a retry with the same idempotency key gets the same uuid."""
        query = call.query()
        namespace, collection = call.path_values()
        document = await call.body()
        check_document(document, self._rules)
        key = call.idempotency_key()
        uuid = str(uuid4()) if key is None else uuid_of_idempotency_key(key)
        prefix = await self._prefix(self._context(principal=call.principal), namespace, collection, str(query["model"]))
        tag = call.write_tag(key, prefix + uuid, is_single=True)
        context = self._context(STRONG, call.principal, tag)
        writer = writer_in_header(call.header_list(HEADER) or "") if HEADER in call.headers else None
        written = await self._entities.write(
            context, WriteOp.PUT, prefix, uuid, document, ABSENT, key, is_new=True, writer=writer
        )
        if written.replayed:
            await self._check_replay(key, tag, prefix + written.uuid, written)
        response = _write_response(written, tag, prefix + written.uuid, 201, f'ETag: "{written.version}"\r\n')
        return await self._with_document(response, call, prefix, written) if query["return_document"] else response

    async def _check_replay(self, key: str | None, tag: WriteTag, urn: str, written: Written) -> None:
        await check_replayed_items(self._gateway, key, tag.id, [ItemResult(urn, written.version, None)])

    async def _address(self, call: Call, consistency: Consistency = STRONG, *, creates: bool = False) -> _Address:
        """Resolve the key in the path to an entity address."""
        query = call.query()
        namespace, collection, text = call.path_values()
        try:
            key = key_of(text)
        except InvalidName as error:
            raise ThemisServerError(ErrorCode.INVALID_NAME, str(error)) from None
        context = self._context(consistency, call.principal)
        prefix = await self._prefix(context, namespace, collection, str(query["model"]) if creates else None)
        return _Address(prefix, key.uuid, key.name)

    async def _prefix(self, context: RequestContext, namespace: str, collection: str, model: str | None) -> str:
        """Return a collection's URN prefix; for a missing collection, that of `model` if one is given."""
        resolver, name = self._resolver, QualifiedName(namespace, collection)
        try:
            found = resolver.resolve_cached(context, name, Action.READ, enforces=True) or await resolver.resolve_read(
                context, name
            )
        except ThemisServerError as error:
            if model is None or error.code not in (ErrorCode.COLLECTION_NOT_FOUND, ErrorCode.NAMESPACE_NOT_FOUND):
                raise
            return UrnPrefix(model, namespace, collection).text
        return found.collection.prefix.text


def _expected_versions(call: Call) -> tuple[int, ...] | None:
    """Return the versions that a write's conditions allow (see statemachine.command.Write)."""
    if "If-Match" not in call.headers and "If-None-Match" not in call.headers:
        return None
    if_match = call.header_list("If-Match")
    if_none_match = call.header_list("If-None-Match")
    if if_none_match is not None:
        if if_none_match.strip() != "*":
            raise ThemisServerError(
                ErrorCode.INVALID_HEADER,
                'on a write, If-None-Match takes only "*": the entity must not exist',
                parameter="If-None-Match",
            )
        if if_match is not None:
            raise ThemisServerError(
                ErrorCode.INVALID_HEADER, "If-Match and If-None-Match cannot be combined", parameter="If-None-Match"
            )
        return ABSENT
    assert if_match is not None
    return parse_if_match(if_match) or PRESENT


def _write_response(written: Written, tag: WriteTag, urn: str, status: int, etag: str = "") -> Response:
    head = etag + tag.header() + write_headers(written.served, written.session)
    if written.replayed:
        head += "Idempotency-Replayed: true\r\n"
    return Response(status, f'{{"urn":"{urn}","version":{written.version}}}'.encode(), head)
