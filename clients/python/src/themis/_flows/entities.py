"""Operations on one entity, as flows."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from enum import Enum
from typing import Annotated, Any, Final, Generic, Literal, TypeAlias, TypeVar
from urllib.parse import quote, unquote
from uuid import NAMESPACE_OID, uuid4, uuid5

import msgspec

from themis._base.document_type import DocumentT
from themis._codec.arrays import as_builtin
from themis._codec.json_codec import Document, FloatHook, decode_document, encode_document, json_decoder
from themis._codec.typed_decoding import decoder_of
from themis._core.acting import end_user
from themis._core.core import OPERATION, Call, Core, Reply
from themis._core.flow import Flow
from themis._core.options import STRONG, IdempotencyKey, ReadOptions
from themis._core.retry_loop import perform
from themis._flows.calls import key_header, timeout_of
from themis._flows.documents import encode_for, has_only_revision, split_address
from themis._flows.keys import Address, CollectionKeys, PrimaryKeyValue, resolve_address
from themis._flows.named_errors import duplicate_key, with_name
from themis.errors import (
    ConfigurationError,
    EntityNotFound,
    PreconditionFailed,
    SchemaViolation,
)
from themis.placement import key_hash
from themis.urn import Urn

__all__ = ["NOT_MODIFIED", "Entity", "IfMatch", "NotModified", "VersionMatch", "WriteResult"]

_T = TypeVar("_T")

VERSION_MAX: Final = (1 << 53) - 1

VersionMatch: TypeAlias = int | str | Iterable[int | str]
"""One version or `_rev`, several, or "*" for any."""

IfMatch: TypeAlias = VersionMatch


class NotModified(Enum):
    """The type of NOT_MODIFIED."""

    NOT_MODIFIED = "not modified"

    def __bool__(self) -> Literal[False]:
        return False


NOT_MODIFIED: Final = NotModified.NOT_MODIFIED
"""Returned by a conditional read if the entity still has the given version. Falsy."""


class Entity(msgspec.Struct, Generic[DocumentT], frozen=True):
    """An entity as it was read.

    Attributes:
        urn: Its URN.
        version: Its version, for `if_match` and `if_none_match`.
        doc: The document.
        role: The role of the replica that served the read; None if not reported.
        lag_ms: The upper bound on that replica's lag in milliseconds; None if not reported.
        node: The ID of that replica's node; None if not reported.
        name: The entity's name; None if it has none.
    """

    urn: Urn
    version: int
    doc: DocumentT
    role: str | None = None
    lag_ms: int | None = None
    node: str | None = None
    name: str | None = None

    @property
    def key(self) -> str:
        """Its name, or its uuid if it has none."""
        return self.name or self.urn.uuid


class WriteResult(msgspec.Struct, frozen=True):
    """The result of a successful write. Always truthy.

    Attributes:
        urn: The entity written.
        version: Its new version; for a delete, the version of the deletion.
        created: Whether the entity is new; None if not reported (batches).
        replayed: Whether this replays an earlier request with the same idempotency key.
        name: The name used in the call; None if a UUID was used.
        write_id: Its id in the history, by which an admin can undo it; None if not reported.
        undoable: Whether the history has it.
        document: What it has stored, if that was asked for.
    """

    urn: Urn
    version: int
    created: bool | None = None
    replayed: bool = False
    name: str | None = None
    write_id: str | None = None
    undoable: bool = False
    document: dict[str, Any] | None = None

    @property
    def key(self) -> str:
        """That name, or else its uuid."""
        return self.name or self.urn.uuid

    def __bool__(self) -> Literal[True]:
        return True


class PutOptions(msgspec.Struct, frozen=True, gc=False):
    """What a handle adds to a put: the JSON of its writer schema, and whether it wants the stored document."""

    writer_schema: str | None = None
    returns_document: bool = False


_PLAIN_PUT: Final = PutOptions()

EntityRef: TypeAlias = Address | PrimaryKeyValue | Urn | str
"""An entity reference: a resolved address, a URN or an ID."""

_GET: Final = OPERATION["getEntity"]
_HEAD: Final = OPERATION["headEntity"]
_BEFORE_URN: Final = _GET.path.removesuffix("{urn}")
_JSON: Final = "application/json"
_MERGE_PATCH: Final = "application/merge-patch+json"
_READ_EXPECTED: Final = frozenset({304, 404})
_DELETE_EXPECTED: Final = frozenset({404})
# A 404 of these codes means "no such entity"; any other (a wrong base path, a proxy) is an error.
_ABSENT_CODES: Final = frozenset({"entity_not_found", "collection_not_found", "namespace_not_found"})
_ETAG: Final = re.compile(r'"([1-9][0-9]{0,15})"')


def get(
    core: Core, where: EntityRef, read: ReadOptions, timeout_s: float | None, kind: type[_T] | None = None
) -> Flow[dict[str, Any] | _T | None]:
    """The document, of a type if one is given; None when there is no such entity."""
    if not isinstance(where, Address):
        where, timeout_s = yield from resolve_address(core, where, timeout_s)
    urn = where.urn
    reply = yield from perform(core, _read_call(core, _GET.operation_id, urn, read, {}, timeout_s))
    if reply.response.status == 404:
        _check_absent(reply)
        return None
    return _decoded(core, reply, where, kind)


def get_entity(
    core: Core,
    where: EntityRef,
    read: ReadOptions,
    if_none_match: VersionMatch | None,
    timeout_s: float | None,
) -> Flow[Entity[Any] | NotModified | None]:
    """The document with its version, NOT_MODIFIED, or None."""
    if not isinstance(where, Address):
        where, timeout_s = yield from resolve_address(core, where, timeout_s)
    urn = where.urn
    headers = {} if if_none_match is None else {"If-None-Match": format_etags(if_none_match, "if_none_match")}
    reply = yield from perform(core, _read_call(core, _GET.operation_id, urn, read, headers, timeout_s))
    response = reply.response
    if response.status == 404:
        _check_absent(reply)
        return None
    if response.status == 304:
        if if_none_match is None:
            raise reply.malformed("the request was not conditional")
        return NOT_MODIFIED
    lag = response.headers.get("themis-lag-ms", "")
    return Entity(
        urn,
        _version(reply),
        _document(reply, core.float_hook),
        response.headers.get("themis-role"),
        int(lag) if lag.isascii() and lag.isdigit() else None,
        response.headers.get("themis-node"),
        _name(reply),
    )


def get_encoded(core: Core, urn: Urn) -> Flow[tuple[int, bytes | None]]:
    """The version and the JSON of a document by a strong read; 0 and None when there is no such entity."""
    reply = yield from perform(core, _read_call(core, _GET.operation_id, urn, STRONG, {}, None))
    if reply.response.status == 404:
        _check_absent(reply)
        return 0, None
    _document(reply)  # raises for a malformed body
    return _version(reply), reply.response.body


def exists(core: Core, where: EntityRef, read: ReadOptions, timeout_s: float | None) -> Flow[bool]:
    """Whether there is such an entity."""
    if not isinstance(where, Address):
        where, timeout_s = yield from resolve_address(core, where, timeout_s)
    urn = where.urn
    reply = yield from perform(core, _read_call(core, _HEAD.operation_id, urn, read, {}, timeout_s))
    if reply.response.status != 404:
        return True
    # A response to HEAD has its code only in a header, which a proxy may drop.
    if reply.problem_code() not in ("", *_ABSENT_CODES):
        raise reply.error()
    return False


def put(
    core: Core,
    where: EntityRef,
    data: Document,
    if_match: IfMatch | None,
    if_none_match: Literal["*"] | None,
    idempotency_key: IdempotencyKey,
    timeout_s: float | None,
    options: PutOptions = _PLAIN_PUT,
) -> Flow[WriteResult]:
    """Create or replace an entity. A name is sent along and stored with it."""
    if not isinstance(where, Address):
        where, timeout_s = yield from resolve_address(core, where, timeout_s)
    headers = {"Content-Type": _JSON}
    if if_match is not None:
        headers["If-Match"] = format_etags(if_match, "if_match")
    if if_none_match is not None:
        if if_none_match != "*":
            raise ConfigurationError("if_none_match of a write must be '*' (create only if the entity does not exist)")
        headers["If-None-Match"] = "*"
    call = _put_call(core, where, headers, encode_for(data, where), idempotency_key, timeout_s, options)
    reply = yield from perform(core, call)
    return _write_result(core, reply, where, created=reply.response.status == 201)


def _put_call(
    core: Core,
    where: Address,
    headers: dict[str, str],
    body: bytes,
    idempotency_key: IdempotencyKey,
    timeout_s: float | None,
    options: PutOptions,
) -> Call:
    if options.writer_schema is not None:
        headers["Themis-Writer-Schema"] = options.writer_schema
    call = _write_call(core, "putEntity", where.urn, headers, body, idempotency_key, timeout_s)
    target = call.target
    if where.name:
        target = f"{target}?name={quote(where.name, safe='')}"
    if options.returns_document:
        target += "&return_document=true" if where.name else "?return_document=true"
    return msgspec.structs.replace(call, target=target)


def insert(
    core: Core,
    keys: CollectionKeys,
    data: Document,
    idempotency_key: IdempotencyKey,
    timeout_s: float | None,
    options: PutOptions = _PLAIN_PUT,
    *,
    by_handle: bool = False,
) -> Flow[WriteResult]:
    """Create an entity under a new UUID, derived from the caller's idempotency key if there is one.

    If the collection has a primary key, the server reports the key to use instead. A typed document's own
    `_key` comes first, and with `by_handle` also a mapping's.
    """
    if by_handle or not isinstance(data, Mapping) or has_only_revision(data):
        where, data = split_address(data, keys)
        if where is not None:
            return (yield from create(core, where, data, idempotency_key, timeout_s, options))
    scope = NAMESPACE_OID if core.acting is None else uuid5(NAMESPACE_OID, end_user(core.acting))
    uuid = uuid5(scope, str(idempotency_key)) if idempotency_key else uuid4()
    urn = keys.address(uuid).urn
    headers = {"Content-Type": _JSON, "If-None-Match": "*"}
    call = _put_call(core, Address(urn), headers, encode_document(data), idempotency_key, timeout_s, options)
    try:
        # The UUID is private to this call, so a retry is safe even without an idempotency key.
        reply = yield from perform(core, msgspec.structs.replace(call, repeatable=True))
    except PreconditionFailed as error:
        if error.attempts == 1:
            raise
        stored = (yield from get(core, Address(urn), STRONG, timeout_s)) if options.returns_document else None
        return WriteResult(urn, error.problem.get("version") or 0, created=True, document=stored)
    except SchemaViolation as error:
        key = error.problem.get("key")
        if not isinstance(key, str):
            raise
        return (yield from create(core, keys.address(key), data, idempotency_key, timeout_s, options))
    return _write_result(core, reply, Address(urn), created=True)


def create(
    core: Core, where: Address, data: Document, key: IdempotencyKey, timeout_s: float | None, options: PutOptions
) -> Flow[WriteResult]:
    """Create an entity under a given key. Raises DuplicateKey."""
    try:
        return (yield from put(core, where, data, None, "*", key, timeout_s, options))
    except PreconditionFailed as taken:
        raise duplicate_key(taken, where.urn.collection, where.key) from None


def patch(
    core: Core,
    where: EntityRef,
    changes: Document,
    if_match: IfMatch | None,
    idempotency_key: IdempotencyKey,
    timeout_s: float | None,
) -> Flow[WriteResult]:
    """Merge changes into an existing entity (RFC 7396)."""
    if not isinstance(where, Address):
        where, timeout_s = yield from resolve_address(core, where, timeout_s)
    urn = where.urn
    headers = {"Content-Type": _MERGE_PATCH}
    if if_match is not None:
        headers["If-Match"] = format_etags(if_match, "if_match")
    body = encode_for(changes, where)
    call = _write_call(core, "patchEntity", urn, headers, body, idempotency_key, timeout_s)
    try:
        reply = yield from perform(core, call)
    except EntityNotFound as error:
        raise with_name(error, where) from None
    return _write_result(core, reply, where, created=False)


def delete(
    core: Core, where: EntityRef, if_match: IfMatch | None, idempotency_key: IdempotencyKey, timeout_s: float | None
) -> Flow[WriteResult | None]:
    """Delete; None when there was nothing to delete."""
    if not isinstance(where, Address):
        where, timeout_s = yield from resolve_address(core, where, timeout_s)
    urn = where.urn
    headers = {} if if_match is None else {"If-Match": format_etags(if_match, "if_match")}
    call = _write_call(core, "deleteEntity", urn, headers, b"", idempotency_key, timeout_s, _DELETE_EXPECTED)
    reply = yield from perform(core, call)
    if reply.response.status == 404:
        _check_absent(reply)
        return None
    return _write_result(core, reply, where, created=False)


def _read_call(
    core: Core, operation_id: str, urn: Urn, read: ReadOptions, headers: dict[str, str], timeout_s: float | None
) -> Call:
    target = _BEFORE_URN + urn.quoted()
    if read is not STRONG and (parameters := read.parameters()):
        target = f"{target}?{'&'.join(parameters)}"
    return Call(
        OPERATION[operation_id],
        target,
        timeout_of(core, timeout_s),
        headers,
        key_hash=key_hash(urn.uuid),
        expected=_READ_EXPECTED,
        read=read,
        one_entity=True,
        namespace=urn.namespace,
    )


def _write_call(
    core: Core,
    operation_id: str,
    urn: Urn,
    headers: dict[str, str],
    body: bytes,
    idempotency_key: IdempotencyKey,
    timeout_s: float | None,
    expected: frozenset[int] = frozenset(),
) -> Call:
    headers.update(key_header(core, idempotency_key))
    return Call(
        OPERATION[operation_id],
        _BEFORE_URN + urn.quoted(),
        timeout_of(core, timeout_s),
        headers,
        body,
        key_hash(urn.uuid),
        expected=expected,
        repeatable="Idempotency-Key" in headers,
        one_entity=True,
        namespace=urn.namespace,
    )


def _check_absent(reply: Reply) -> None:
    if reply.problem_code() not in _ABSENT_CODES:
        raise reply.error()


def parse_etag(text: str) -> int | None:
    """The version in a strong entity tag, None when it is none."""
    found = _ETAG.fullmatch(text)
    version = int(found[1]) if found is not None else 0
    return version if 0 < version <= VERSION_MAX else None


def format_etags(match: VersionMatch, what: str) -> str:
    """The value of If-Match or If-None-Match; raises ConfigurationError, which says `what`."""
    return ", ".join(f'"{version}"' for version in versions_of(match, what)) or "*"


def versions_of(match: VersionMatch, what: str) -> list[int]:
    """The versions that a condition accepts; empty for "*". Raises ConfigurationError, which says `what`."""
    given = as_builtin(match)
    if given == "*":
        return []
    versions: list[int] = []
    for each in [given] if isinstance(given, int | str) else given:
        version = parse_etag(f'"{each}"')
        if version is None:
            raise ConfigurationError(f"{what} must be a version, a list of versions, or '*', not {each!r}")
        versions.append(version)
    if not versions:
        raise ConfigurationError(f"{what} must contain at least one version")
    return versions


def _version_if_any(reply: Reply) -> int | None:
    # A proxy that compresses makes a tag weak; it is the same version.
    return parse_etag(reply.response.headers.get("etag", "").removeprefix("W/"))


def _version(reply: Reply) -> int:
    version = _version_if_any(reply)
    if version is None:
        raise reply.malformed("its ETag is not a version")
    return version


def _name(reply: Reply) -> str | None:
    return unquote(reply.response.headers.get("themis-name", "")) or None


def _decoded(core: Core, reply: Reply, where: Address, kind: type[_T] | None) -> dict[str, Any] | _T:
    if kind is None:
        return _document(reply, core.float_hook)
    key, version = _name(reply) or where.key, _version_if_any(reply)
    document: _T = decoder_of(kind).decode_entity(reply.response.body, where.label, key, version)
    return document


def _document(reply: Reply, float_hook: FloatHook = None) -> dict[str, Any]:
    try:
        return decode_document(reply.response.body, float_hook)
    except msgspec.DecodeError as error:
        raise reply.malformed(f"its body is not a JSON object: {error}") from error


class _Written(msgspec.Struct, frozen=True):
    version: Annotated[int, msgspec.Meta(ge=1, le=VERSION_MAX)]
    document: dict[str, Any] | None = None


def _write_result(core: Core, reply: Reply, where: Address, *, created: bool) -> WriteResult:
    try:
        written: _Written = json_decoder(_Written, core.float_hook).decode(reply.response.body)
    except msgspec.DecodeError as error:
        raise reply.malformed(f"its body is not a write result: {error}") from error
    replayed = reply.response.headers.get("idempotency-replayed") == "true"
    write_id, undoable = reply.write_id, reply.undoable
    if core.on_write is not None:
        core.report(write_id, undoable)
    return WriteResult(
        where.urn, written.version, created, replayed, where.name or None, write_id, undoable, written.document
    )
