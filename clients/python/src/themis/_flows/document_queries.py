"""Reads and writes by filter, and update operators, as flows. The server validates them and translates them to AQL."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final, TypeAlias, TypedDict, cast

import msgspec

from themis._codec.filters import (
    ELEMENTS,
    Projection,
    SortOrder,
    check_ranges,
    projection_members,
    sort_paths,
    with_patterns,
)
from themis._codec.json_codec import Document, decode_document, encode_document
from themis._codec.pydantic_models import dump_model, is_model, partial_members
from themis._codec.typed_decoding import SYSTEM_ATTRIBUTES
from themis._core.core import OPERATION, Call, Core
from themis._core.flow import Flow
from themis._core.options import IdempotencyKey
from themis._flows.calls import has_typed_writes, key_header, read_level
from themis._flows.document_codec import UNTYPED_CODEC, DocumentCodec
from themis._flows.document_readers import DocumentReader, ResumingReader
from themis._flows.edges import is_edge
from themis._flows.entities import IfMatch, versions_of
from themis._flows.keys import Address, CollectionKeys, EntityKey, PrimaryKeyValue, resolve_address
from themis._flows.named_errors import with_name
from themis._flows.page import Page
from themis._flows.queries import CursorReader, Sender
from themis._flows.query_result import emit_warnings, note_write
from themis._generated.operations import Operation
from themis.errors import ConfigurationError, EncodingError, EntityNotFound

__all__ = ["DocumentQueries", "FieldPaths", "Filter", "UpdateOperators", "Updates", "update_list"]

Filter: TypeAlias = Mapping[str, Any]
"""Conditions by dotted path, such as `{"age": {"$gte": 18}}`."""

FieldPaths: TypeAlias = str | Sequence[str]
"""One dotted path, or several."""

_READ: Final = OPERATION["readDocuments"]
_WRITE: Final = OPERATION["writeDocuments"]


class UpdateOperators(TypedDict, total=False):
    """The changes of `update`, `update_many` and `update_where`, each by dotted path.

    Attributes:
        set: Values to store; None is stored as null. Of a pydantic model, the fields that were set.
        unset: Attributes to remove.
        inc: Numbers to add, exactly. A missing or null attribute counts as 0.
        min: Values to store if they are less than the current ones.
        max: Values to store if they are greater than the current ones.
        push: An element to append to each array, or several as `{"$each": [...]}` with `$position`, `$sort`, `$slice`.
        add_to_set: Like `push`, for elements that the array lacks.
        pull: An element to remove wherever it occurs, several as `{"$each": [...]}`, or a condition on the elements.
        set_on_insert: Values to store only if `upsert` creates the document.
    """

    set: Document | None
    unset: FieldPaths | None
    inc: Mapping[str, Any] | None
    min: Mapping[str, Any] | None
    max: Mapping[str, Any] | None
    push: Mapping[str, Any] | None
    add_to_set: Mapping[str, Any] | None
    pull: Mapping[str, Any] | None
    set_on_insert: Document | None


Updates: TypeAlias = Mapping[Any, UpdateOperators] | Iterable[tuple[EntityKey, UpdateOperators]]
"""Operators by key, or (key, operators) tuples, which may repeat a key."""


def update_list(updates: Updates) -> list[tuple[EntityKey, UpdateOperators]]:
    """List the updates of `update_many`. Raises ConfigurationError."""
    given: list[Any] = list(cast("Mapping[Any, Any]", updates).items() if isinstance(updates, Mapping) else updates)
    for item in given:
        pair = cast("Sequence[object]", item) if isinstance(item, tuple | list) else ()
        if len(pair) != 2 or not isinstance(pair[1], Mapping):
            raise ConfigurationError(
                f'update_many takes keys with their operators, such as {{"ida": {{"inc": {{"n": 1}}}}}}, '
                f"not {item!r:.80}: for a filter, call update_where"
            )
    return given


@dataclass(frozen=True, slots=True)
class DocumentQueries:
    """The operations on one collection.

    Attributes:
        core: The client, with the timeout and the read consistency of the call.
        namespace: The collection's namespace.
        collection: Its name.
        codec: Translates the requests and decodes the documents.
        idempotency_key: The key of a write.
        send: Replaces the plain request, for example by a statement of a transaction.
        in_transaction: Whether writes are only buffered, so that their requests can be repeated.
    """

    core: Core
    namespace: str
    collection: str
    codec: DocumentCodec = UNTYPED_CODEC
    idempotency_key: IdempotencyKey = False
    send: Sender | None = None
    in_transaction: bool = False

    def find(
        self,
        filter: Filter | None,
        sort: SortOrder | None,
        limit: int | None,
        fields: Projection | None,
        after: str | None,
        skip: int = 0,
    ) -> Flow[Page[Any]]:
        """A page of the matching documents."""
        return self._find("find", sort, fields, skip, filter=filter, limit=limit, after=after)

    def _find(
        self, op: str, sort: SortOrder | None, fields: Projection | None, skip: int, **members: Any
    ) -> Flow[Page[Any]]:
        codec = self.codec if fields is None else UNTYPED_CODEC  # a part of a document is not of its type
        return self._read(op, codec, sort=sort_paths(sort), skip=skip or None, **projection_members(fields), **members)

    def find_one(
        self, filter: Filter | None, sort: SortOrder | None, fields: Projection | None, skip: int = 0
    ) -> Flow[Any]:
        """The first matching document, or None."""
        found = yield from self._find("find_one", sort, fields, skip, filter=filter)
        return found[0] if found else None

    def find_by_keys(self, keys: Sequence[str], stored_filter: Filter | None) -> Flow[dict[str, dict[str, Any]]]:
        """Those of the documents that match a filter, by key. They are not decoded yet."""
        if not keys:
            return {}
        untyped, by_key = (
            replace(self, core=self.codec.reading(self.core), codec=UNTYPED_CODEC),
            {"_key": {"$in": keys}},
        )
        rows = yield from untyped._read(
            "find", None, filter={"$and": [by_key, stored_filter]} if stored_filter else by_key
        )
        return {row["_key"]: row for row in rows}

    def reader(self, filter: Filter | None, sort: SortOrder | None) -> CursorReader:
        """A cursor over the matching documents, which are not decoded yet."""
        call = self.read_call(_READ, op="find", filter=filter, sort=sort_paths(sort))
        core = self.codec.reading(self.core)
        if self.send is not None or core.options.read.consistency == "snapshot":  # a rerun would read another state
            return DocumentReader(core, call, self.send)
        return ResumingReader(core, call, is_sorted=bool(sort))

    def count(self, filter: Filter | None) -> Flow[int]:
        """The number of matching documents."""
        return int((yield from self._read("count", None, filter=filter))[0])

    def update(
        self, where: Address | PrimaryKeyValue, operators: UpdateOperators, if_match: IfMatch | None, upsert: bool
    ) -> Flow[Any]:
        """Change one document, and return it."""
        versions = [] if if_match is None else versions_of(if_match, "if_match")
        if len(versions) > 1:
            raise ConfigurationError(f"if_match of an update must be one version, not {len(versions)}")
        if upsert and if_match is not None:
            raise ConfigurationError("if_match requires an existing document, so it cannot be combined with upsert")
        if not isinstance(where, Address):
            where, _ = yield from resolve_address(self.core, where, None)
        members = {"upsert": True, "model": where.urn.model} if upsert else {"if_match": next(iter(versions), None)}
        changes = self._stored_changes(operators, where.key, upsert)
        try:
            return (yield from self._write("update", self.codec, key=where.key, changes=changes, **members))[0]
        except EntityNotFound as error:
            raise with_name(error, where) from None

    def update_many(
        self, keys: CollectionKeys, updates: Sequence[tuple[EntityKey, UpdateOperators]], upsert: bool
    ) -> Flow[int]:
        """Change some documents together, and return the number of updates."""
        if not updates:
            return 0
        address_of = yield from keys.resolver(self.core, [key for key, _ in updates], None)
        named = [(address_of(key).key, each) for key, each in updates]
        items = [{"key": key, "changes": self._stored_changes(each, key, upsert)} for key, each in named]
        members = {"upsert": True, "model": address_of(updates[0][0]).urn.model} if upsert else {}
        return int((yield from self._write("update_many", None, items=items, **members))[0])

    def needs_check(self, operators: UpdateOperators, key: EntityKey) -> bool:
        """Whether the type may refuse the result of an update. Under the caller's key, it must be one request."""
        if self.codec.kind is None or isinstance(self.idempotency_key, str):
            return False
        if not self.codec.checker(key).depends_on_stored(self._changes(operators)):
            return False
        self._stored_changes(operators, str(key), upsert=False)  # raises before the transaction sends anything
        return True

    def creates_edge(self, operators: UpdateOperators) -> bool:
        """Whether an upsert would create an edge."""
        changes = self._changes(operators)
        return is_edge(self.codec.fields.paths({**changes.get("set", {}), **changes.get("set_on_insert", {})}))

    def update_where(self, filter: Filter, operators: UpdateOperators, *, in_batches: bool = False) -> Flow[int]:
        """Change the matching documents, and return their number."""
        changes = self._stored_changes(operators, None, upsert=False)
        write = self._write("update_where", None, filter=filter, changes=changes, in_batches=in_batches or None)
        return int((yield from write)[0])

    def delete_where(self, filter: Filter, *, in_batches: bool = False) -> Flow[int]:
        """Delete the matching documents, and return their number."""
        return int((yield from self._write("delete_where", None, filter=filter, in_batches=in_batches or None))[0])

    def _changes(self, operators: Mapping[str, Any]) -> dict[str, Any]:
        known = UpdateOperators.__annotations__
        if unknown := sorted(operators.keys() - known):
            raise ConfigurationError(f"unknown update operator {unknown[0]!r}: use {', '.join(known)}")
        changes = {name: value for name, value in operators.items() if value is not None}
        if "unset" in changes:
            changes["unset"] = _list(changes["unset"])
        for name in ("set", "set_on_insert"):
            if name in changes:
                changes[name] = self.codec.assignments(changes[name], only_set=name == "set")
            if name in changes and not isinstance(model := changes[name], Mapping):
                changes[name] = _fields_of(model, only_set=name == "set")
        return changes

    def _stored_changes(self, operators: Mapping[str, Any], key: str | None, upsert: bool) -> dict[str, Any]:
        """Translate update operators for the server, and check them against the type."""
        changes = self._changes(operators)
        if (codec := self.codec).kind is not None:
            changes = codec.fields.changes(changes)
            codec.checker(key).update(changes)
            if upsert and not isinstance(self.idempotency_key, str):  # a repeat must send the same request
                changes = codec.with_varying_defaults(changes)
        check_ranges(None, changes)
        if "pull" in changes:
            changes["pull"] = with_patterns(changes["pull"])
        return changes

    def _read(self, op: str, codec: DocumentCodec | None, **members: Any) -> Flow[Page[Any]]:
        return self._fetch(self.read_call(_READ, op=op, **members), codec)

    def read_call(self, operation: Operation, **members: Any) -> Call:
        """The request of a read whose body names the collection, at this consistency."""
        read = self.core.options.read
        headers: dict[str, str] = {}
        consistency, max_lag_ms = read_level(self.core, read, headers)
        call = self._call(operation, headers, consistency=consistency, max_lag_ms=max_lag_ms, **members)
        return msgspec.structs.replace(call, any_replica=read.any_replica and consistency != "strong")

    def _write(self, op: str, codec: DocumentCodec | None, **members: Any) -> Flow[Page[Any]]:
        headers = key_header(self.core, self.idempotency_key)
        if "delete" not in op and (schema := self.codec.writer_schema) and (yield from has_typed_writes(self.core)):
            members["writer_schema"] = msgspec.Raw(schema.encode())
        call, by_filter = self._call(_WRITE, headers, op=op, **members), op.endswith("_where")
        call = msgspec.structs.replace(
            call,
            repeatable=bool(headers) or self.in_transaction,
            is_long_running=by_filter,
            outlasts_timeout=by_filter and self.core.options.has_default_timeout and not self.in_transaction,
        )
        return (yield from self._fetch(call, codec))

    def _encoded(self, **members: Any) -> dict[str, Any]:
        """Translate the members of a request for the server."""
        if self.codec.kind is not None:
            members = self.codec.fields.request(members)
        body = {name: value for name, value in members.items() if value is not None}
        if "filter" in body:
            check_ranges(body["filter"])
            body["filter"] = with_patterns(body["filter"])
        return body

    def _call(self, operation: Operation, headers: dict[str, str], **members: Any) -> Call:
        options = self.core.options
        body = {"namespace": self.namespace, "collection": self.collection, **self._encoded(**members)}
        # Servers that know `update_many` match elements by default.
        if "filter" in body or "sort" in body or "pull" in body.get("changes", ()):
            body["array_matching"] = ELEMENTS
        return Call(
            operation,
            operation.path,
            options.timeout_s,
            {"Content-Type": "application/json", **headers},
            encode_document(body, "an argument"),
            is_long_running=True,
            namespace=self.namespace,
        )

    def _fetch(self, call: Call, codec: DocumentCodec | None) -> Flow[Page[Any]]:
        reader = DocumentReader(self.core if codec is None else codec.reading(self.core), call, self.send)
        rows = yield from reader.fetch_all()
        emit_warnings(rows.warnings)
        if codec is None:
            return Page(rows, reader.next_cursor)
        try:
            return Page(map(codec.decode, rows), reader.next_cursor)
        except EncodingError as error:
            note_write(error, rows.stats)
            raise


def _fields_of(model: Document, *, only_set: bool) -> dict[str, Any]:
    """The values of a typed document, without system attributes; with `only_set`, by path those that were set."""
    is_partial = only_set and is_model(model)
    encoded = encode_document(dump_model(model, only_set=True) if is_partial else model)
    members = {
        name: value for name, value in decode_document(encoded, msgspec.Raw).items() if name not in SYSTEM_ATTRIBUTES
    }
    # Raw values pass through no serializer a second time.
    paths = _by_path(members, "", model if is_partial else None)
    return {path: msgspec.Raw(msgspec.json.encode(value)) for path, value in paths}


def _by_path(members: dict[str, Any], prefix: str, model: Any) -> Iterator[tuple[str, Any]]:
    partial = partial_members(model)
    for name, value in members.items():
        if name in partial and value.__class__ is dict:
            yield from _by_path(value, f"{_field_path(prefix, name)}.", partial[name])
        else:
            yield _field_path(prefix, name), value


def _field_path(prefix: str, name: str) -> str:
    """Append an attribute to a dotted path. Raises ConfigurationError if that would address another one."""
    if "." in name:
        raise ConfigurationError(
            f"the attribute {name!r:.80} has a dot, so no path can address it: pass a mapping, or use put"
        )
    return prefix + name


def _list(paths: FieldPaths | None) -> list[str] | None:
    return [paths] if isinstance(paths, str) else None if paths is None else list(paths)
