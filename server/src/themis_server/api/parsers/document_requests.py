"""Parses `DocumentRead` and `DocumentWrite` bodies into statements and their query requests."""

from __future__ import annotations

import asyncio
from typing import Final

import msgspec
from msgspec import UNSET

from themis_server._generated import models
from themis_server._generated.names import InvalidName, Key, key_of
from themis_server.api.messages.codec import DocumentRules, check_at_most, check_document, decode_body
from themis_server.api.parsers.query_requests import QueryRequestParser
from themis_server.api.parsers.writer_schemas import writer_in_body
from themis_server.coordinator.documents import statements
from themis_server.coordinator.documents.projection import PATHS_MAX, Projection, parse_fields, parse_projection
from themis_server.coordinator.documents.statements import DocumentStatement, PageShape, Selection
from themis_server.coordinator.documents.updater import DocumentUpdate, DocumentUpdates
from themis_server.coordinator.request import QueryRequest
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.resolution.resolver import QualifiedName
from themis_server.gateway.transactions.transaction import WRITES_MAX
from themis_server.gateway.transactions.write_buffer import too_large
from themis_server.query.filters.elements import array_matching_of
from themis_server.query.update_operators import (
    FieldChange,
    UpdateOperatorError,
    parse_changes,
    with_array_matching,
    with_shapes,
    with_starts,
    with_writer,
)
from themis_server.schema.writer_schema import Shape
from themis_server.storage import exact_json

_COMMON_MEMBERS: Final = ("op", "namespace", "collection", "consistency", "max_lag_ms", "array_matching")
_MEMBERS: Final = {
    "find": ("filter", "sort", "fields", "projection", "skip", "limit", "after"),
    "find_one": ("filter", "sort", "fields", "projection", "skip"),
    "count": ("filter",),
    "translate": ("filter",),
    "update": ("key", "changes", "if_match", "upsert", "model", "writer_schema"),
    "update_many": ("items", "upsert", "model", "writer_schema"),
    "update_where": ("filter", "changes", "in_batches", "writer_schema"),
    "delete_where": ("filter", "in_batches"),
}
_ENVELOPE_DEPTH: Final = 3
"""The levels that a body adds to the values in it."""

SORT_PATHS_MAX: Final = 16
_read_decoder: Final = msgspec.json.Decoder(models.DocumentRead)
_write_decoder: Final = msgspec.json.Decoder(models.DocumentWrite)
_encode: Final = exact_json.encode


class DocumentRequestParser:
    """Parses the bodies of operations on documents; raises `ThemisServerError`."""

    def __init__(self, queries: QueryRequestParser, rules: DocumentRules) -> None:
        self._queries = queries
        self._strict = rules.strict
        self._body_rules = DocumentRules(rules.depth_max + _ENVELOPE_DEPTH, strict=False)

    def read(self, raw: bytes, token: str | None) -> tuple[DocumentStatement, QueryRequest]:
        """Parse a `DocumentRead`; `token` is the session token, if any."""
        body = decode_body(_read_decoder, raw, strict=self._strict)
        selection = self._target(body, raw)
        check_at_most(body.sort or (), "/sort", SORT_PATHS_MAX)
        check_at_most(body.fields or (), "/fields", PATHS_MAX)
        sort, projection, skip = body.sort or [], _projection(body), body.skip or 0
        if body.op == "count":
            statement = statements.count(selection)
        elif body.op == "translate":
            statement = statements.translate(selection)
        elif body.op == "find_one":
            statement = statements.find_one(selection, sort, projection, skip)
        else:
            after = None if body.after is UNSET else body.after
            statement = statements.find(selection, sort, projection, body.limit or None, after, skip)
        options = models.QueryOptions(consistency=body.consistency, max_lag_ms=body.max_lag_ms)
        return statement, self.request(statement, options, token)

    async def write(self, raw: bytes, token: str | None) -> tuple[DocumentStatement, QueryRequest]:
        """Parse a `DocumentWrite`."""
        body = decode_body(_write_decoder, raw, strict=self._strict)
        selection = self._target(body, raw)
        if body.op == "delete_where":
            statement = statements.delete_where(selection)
        elif body.op == "update_many":
            statement = await _update_many(body, selection)
        else:
            statement = _update(body, selection)
        return statement, self.request(statement, models.QueryOptions(in_batches=body.in_batches), token)

    def _target(self, body: models.DocumentRead | models.DocumentWrite, raw: bytes) -> Selection:
        """Like `selection`, and refuse the members that its `op` does not take."""
        selection = self.selection(body, raw)
        allowed = _MEMBERS[body.op]
        for name in body.__struct_fields__:
            if getattr(body, name) is not UNSET and name not in allowed and name not in _COMMON_MEMBERS:
                raise _invalid(f"{body.op} does not take {name}; it takes {', '.join(allowed)}", name)
        return selection

    def selection(
        self, body: models.DocumentRead | models.DocumentWrite | models.SearchRequest, raw: bytes
    ) -> Selection:
        """Validate what all bodies share, and return the collection and the filter."""
        check_document(raw, self._body_rules)
        where = {} if body.filter is UNSET else exact_json.decode(body.filter)
        if not isinstance(where, dict):
            raise _invalid('filter must be an object, such as {"lang": "en"}', "filter")
        collection = QualifiedName(body.namespace or "default", body.collection)
        return Selection(collection, where, array_matching_of(body.array_matching))

    def request(self, statement: DocumentStatement, options: models.QueryOptions, token: str | None) -> QueryRequest:
        """Return the query that runs a statement."""
        params = _encode(statement.params)
        query = models.QueryRequest(
            query=statement.text,
            params=msgspec.Raw(params),
            namespace=statement.collection.namespace,
            batch_size=statement.result.limit + 2 if isinstance(statement.result, PageShape) else UNSET,
            options=options,
        )
        return self._queries.from_model(query, params, token)


def _projection(body: models.DocumentRead) -> Projection | None:
    if body.projection is UNSET:
        return None if body.fields is UNSET else parse_fields(body.fields)
    if body.fields is not UNSET:
        raise _invalid("fields and projection cannot be combined: give one of them", "projection")
    return decode_projection(body.projection)


def decode_projection(json: msgspec.Raw) -> Projection:
    """Parse the member `projection`; raises invalid_body."""
    if not isinstance(mapping := msgspec.json.decode(json), dict):
        raise _invalid('projection must be an object, such as {"password": 0}', "projection")
    return parse_projection(mapping)


def _changes(
    given: models.DocumentChanges | msgspec.UnsetType, selection: Selection, writer: Shape | None, *, upsert: bool
) -> tuple[bytes, list[FieldChange]]:
    """Return update operators as JSON, and parsed."""
    try:
        json = with_array_matching(_encode(given or {}), selection.array_matching)
        changes = parse_changes(json)
        if writer is not None and (started := with_starts(json, changes, writer)) is not json:
            json, changes = started, parse_changes(started)
    except UpdateOperatorError as error:
        raise _invalid(str(error), "changes") from None
    if not upsert and any([change.operator == "set_on_insert" for change in changes]):
        raise _invalid("set_on_insert has no effect without upsert: set upsert, or use set", "changes")
    return json, changes if writer is None else with_shapes(changes, writer)


async def _update_many(body: models.DocumentWrite, selection: Selection) -> DocumentStatement:
    if not body.items:
        raise _invalid("update_many needs at least one update", "items")
    if len(body.items) > WRITES_MAX:
        raise too_large(f"has {len(body.items)} updates", WRITES_MAX)
    updates, pacer, upsert, model = list[DocumentUpdate](), Pacer(), bool(body.upsert), body.model or "document"
    writer = writer_in_body(body.writer_schema)
    for at, given in enumerate(body.items):
        key = parse_key(given.key)
        try:
            json, changes = _changes(given.changes, selection, writer, upsert=upsert)
        except ThemisServerError as error:
            raise _invalid(f"the update of {given.key!r}: {error.detail}", f"items/{at}/changes") from None
        updates.append(DocumentUpdate(selection.collection, key, changes, None, upsert, model, writer))
        if pacer.is_due(json):
            await asyncio.sleep(0)
    return statements.update_many(DocumentUpdates(updates))


def _update(body: models.DocumentWrite, selection: Selection) -> DocumentStatement:
    collection, writer, upsert = selection.collection, writer_in_body(body.writer_schema), bool(body.upsert)
    json, changes = _changes(body.changes, selection, writer, upsert=upsert)
    if body.op == "update_where":
        if body.writer_schema is not UNSET and any([one.shape for one in changes]):
            json = with_writer(json, body.writer_schema)
        is_typed = any([one.starts or one.shape for one in changes])
        return statements.update_where(selection, json)._replace(is_typed=is_typed)
    if body.key is UNSET:
        raise _invalid("update needs the key of a document", "key")
    if_match = None if body.if_match is UNSET else body.if_match
    return statements.update(
        DocumentUpdate(collection, parse_key(body.key), changes, if_match, upsert, body.model or "document", writer)
    )


def parse_key(text: str) -> Key:
    """Parse a name or a uuid; raises invalid_name."""
    try:
        return key_of(text)
    except InvalidName as error:
        raise ThemisServerError(ErrorCode.INVALID_NAME, str(error)) from None


def _invalid(detail: str, member: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=f"/{member}")
