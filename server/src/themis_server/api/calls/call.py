"""`Call`: a handler's view of a request, with parameters and body validated against the spec."""

from __future__ import annotations

import asyncio
import re
from collections.abc import Coroutine, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, contextmanager, suppress
from functools import cache
from typing import TYPE_CHECKING, Any, Final, Protocol, TypeVar
from urllib.parse import parse_qsl, unquote

import msgspec
from aiohttp import web
from aiohttp.http import HttpVersion11

from themis_server._generated.errors import ErrorCode
from themis_server._generated.operations import Operation, Param
from themis_server._generated.patterns import rule_of
from themis_server._generated.urn import InvalidUrn, split_urn
from themis_server.api.calls.metering import Meter, namespaces_of
from themis_server.api.messages.request import Request
from themis_server.config import Limits
from themis_server.errors import ThemisServerError, body_too_large, invalid_urn
from themis_server.gateway.request.collection_usage import CollectionUsage
from themis_server.gateway.request.idempotency_keys import IdempotencyKey
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.observability.redaction import redact_text
from themis_server.security.rights import NOBODY, Principal
from themis_server.statemachine.commands.pools import KeyOrigin

if TYPE_CHECKING:
    from themis_server.metadata.catalog.access import Mode

ANY_MEDIA_TYPE: Final = "*/*"
# Beside its documents, a transaction has the URNs, names and versions of up to 20,000 operations.
_TRANSACTION_OVERHEAD_BYTES: Final = 12 * 1024 * 1024
SMALL_BODY_BYTES_MAX: Final = 64 << 10
_SAVED_QUERY_ROWS: Final = frozenset({"getSavedQueryJson", "getSavedQueryCsv"})
_REFUSED_BODY_WAIT_S: Final = 1.0
_TARGET_LENGTH_MAX: Final = 512
_IDEMPOTENCY_KEY: Final = re.compile(r"[\x21-\x7e]{1,255}")
_INTEGER: Final = re.compile(r"-?[0-9]{1,19}")
_WIDE_CHARSET: Final = re.compile(r'charset="?utf-(?:16|32)', re.IGNORECASE)
_ESCAPE: Final = re.compile(r"%(?![0-9A-Fa-f]{2})")
_GENERATED_PREFIX: Final = "7e315db0"
_GENERATED_KEY: Final = re.compile(rf"{_GENERATED_PREFIX}[0-9a-f]{{24}}(?:\..+\.[0-9a-f]{{16}})?")
"""A fixed prefix and 24 random hex digits, and a suffix if the key is for a part of a batch."""


QueryValue = str | int | bool
T = TypeVar("T")


class BodyBudget:
    """Limits the total bytes of bodies in flight, and so the memory that slow clients can hold."""

    def __init__(self, bytes_max: int, what: str = "request bodies") -> None:
        self._bytes_max = bytes_max
        self._what = what
        self._reserved = 0

    def check(self, size: int) -> None:
        """Raise too_many_requests if `size` more bytes would exceed the budget."""
        if self._reserved + size > self._bytes_max:
            raise ThemisServerError(
                ErrorCode.TOO_MANY_REQUESTS,
                f"too many bytes of {self._what} in flight (limit {self._bytes_max}); retry later",
                limit=self._bytes_max,
                retry_after_s=1,
            )

    def reserve(self, size: int) -> None:
        """Reserve bytes, or raise too_many_requests."""
        self.check(size)
        self._reserved += size

    def release(self, size: int) -> None:
        """Release reserved bytes."""
        self._reserved -= size


@cache
def _body_limit(kind: str | None, limits: Limits) -> int:
    if kind == "entity":
        return limits.body_bytes_max
    if kind == "transaction":
        return min(limits.batch_bytes_max + _TRANSACTION_OVERHEAD_BYTES, limits.bodies_bytes_max)
    if kind == "query":
        return min(max(limits.query_bytes_max, limits.body_bytes_max), limits.bodies_bytes_max)
    return limits.batch_bytes_max if kind == "batch" else SMALL_BODY_BYTES_MAX


class CallGate(Protocol):
    """What a call asks of the `Gate` that admitted it."""

    def mode_for(self, call: Call) -> Mode:
        """Return the access mode that applies to a call."""

    def may_predate_mode(self, origin: KeyOrigin) -> bool:
        """Whether an idempotency key may have been first used under another access mode."""

    async def recheck(self, call: Call) -> None:
        """Raise if a call that has waited would not be admitted now."""

    async def guard(self, call: Call, work: Coroutine[Any, Any, T]) -> T:
        """Await a read, and cancel it as soon as its call would no longer be admitted."""


class Call(msgspec.Struct, eq=False):
    """One request to one operation."""

    request: Request
    headers: Mapping[str, str]
    operation: Operation
    _defaults: dict[str, QueryValue]
    raw_path_values: list[str]
    path: str
    _query: str
    _limits: Limits
    _budget: BodyBudget
    request_id: str
    _gate: CallGate
    _meter: Meter
    is_acting: bool = False
    """Whether it has the header that names an end user."""
    principal: Principal = NOBODY
    """The caller, once the gate has admitted the call."""
    key_owner: Principal | None = None
    """After a change to the mode open, the caller to whom its Idempotency-Key belonged before."""
    rights_digest: str | None = None
    """What its caller could see when it first waited (`Gate.guard`)."""
    would_be_refused: bool = False
    """Whether the gate has reported that, in the mode observe."""
    namespaces: Sequence[str] = ()
    """For the audit log, like the next four: the namespaces that it names outside its path."""
    urns: Sequence[str] = ()
    details: Mapping[str, str] = {}
    received: bytes = b""
    usage: CollectionUsage | None = None

    def access_mode(self) -> Mode:
        """Return the access mode that applies to the caller."""
        return self._gate.mode_for(self)

    def urn(self) -> tuple[str, str]:
        """Return the URN of the path as (normalised text up to the uuid, uuid in lower case)."""
        text = self.raw_path_values[0].replace("%3A", ":")
        if "%" in text:
            text = decode_percent(text)
        try:
            return split_urn(text)
        except InvalidUrn as error:
            raise invalid_urn(error) from None

    def path_values(self) -> list[str]:
        """Return the path parameters, decoded and checked against the spec."""
        decoded = [decode_percent(raw) for raw in self.raw_path_values]
        for param, value in zip(self.operation.path_params, decoded, strict=True):
            _check_text(param, value)
        return decoded

    def query(self, free_prefix: str | None = None) -> dict[str, QueryValue]:
        """Return the query parameters, typed and checked against the spec; defaults filled in.

        Those whose names begin with `free_prefix` need no declaration, and stay text.
        """
        if not self._query:
            return self._defaults
        declared = {param.name: param for param in self.operation.query_params}
        values = dict(self._defaults)
        seen = set()
        for pair in self._query.split("&"):
            if not pair:
                continue
            raw_name, _, raw_value = pair.partition("=")
            name = decode_percent(raw_name.replace("+", " "))
            param = declared.get(name)
            if param is None and not (free_prefix and name.startswith(free_prefix)):
                known = ", ".join([*declared, f"{free_prefix}NAME"] if free_prefix else declared) or "none"
                raise ThemisServerError(
                    ErrorCode.INVALID_PARAMETER,
                    f"this operation has no query parameter {name[:64]!r}; it has: {known}",
                    parameter=name[:64],
                )
            if name in seen:
                raise ThemisServerError(
                    ErrorCode.INVALID_PARAMETER, f"the query parameter {name} occurs twice", parameter=name
                )
            seen.add(name)
            text = decode_percent(raw_value.replace("+", " "))
            values[name] = text if param is None else _parse_parameter(param, text)
        return values

    def token_parameter(self) -> str | None:
        """Return the query parameter `token`, or "", if the operation runs a saved query; otherwise None."""
        runs_saved_query = self.operation.operation_id in _SAVED_QUERY_ROWS
        return dict(parse_qsl(self._query)).get("token", "") if runs_saved_query else None

    def password_parameter(self) -> str:
        """Return the query parameter `p` if the operation is one of InfluxDB 1, or "". The query is not validated."""
        takes_password = any(param.name == "p" for param in self.operation.query_params)
        return dict(parse_qsl(self._query)).get("p", "") if takes_password else ""

    def redacted_target(self) -> str:
        """Return the path for a log, with the query only if it names what is changed: InfluxDB's has passwords."""
        has_query = self._query and self.path.startswith(("/access/", "/namespaces/", "/api/admin/"))
        has_query = has_query and self.token_parameter() is None
        return redact_text(f"{self.path}?{self._query}" if has_query else self.path, _TARGET_LENGTH_MAX)

    def header_list(self, name: str) -> str | None:
        """Return a header that is a list: its lines joined, as RFC 9110 (section 5.3) reads them."""
        return ", ".join(self.request.headers.getall(name)) if name in self.headers else None

    def idempotency_key(self) -> IdempotencyKey | None:
        """Return the Idempotency-Key, checked, and scoped to the user so that nobody gets another's response."""
        keys = self.request.headers.getall("Idempotency-Key", None)
        if keys is None:
            return None
        key = keys[0]
        if len(keys) > 1:
            raise ThemisServerError(
                ErrorCode.INVALID_HEADER, "a request may have only one Idempotency-Key", parameter="Idempotency-Key"
            )
        if not _IDEMPOTENCY_KEY.fullmatch(key):
            raise ThemisServerError(
                ErrorCode.INVALID_HEADER,
                "an Idempotency-Key must have 1 to 255 visible ASCII characters",
                parameter="Idempotency-Key",
            )
        caller, origin = self.principal.actor or self.principal, _key_origin(key)
        if self.principal.acting is not None:
            key = f"{self.principal.acting.digest} {key}"
        user_id = caller.user_id
        scoped = f"{user_id} {key}" if user_id else key  # a client's key has no space
        if (owner := (self.key_owner or caller).user_id) and self._gate.may_predate_mode(origin):
            return IdempotencyKey(scoped, origin, key if user_id else f"{owner} {key}")
        return IdempotencyKey(scoped, origin)

    def write_tag(self, key: str | None, target: str, *, is_single: bool = False) -> WriteTag:
        """Return the tag of what it writes, given its idempotency key; see `WriteTag.of`."""
        return self.request.origin.write or WriteTag.of(self.principal.user, key, target, is_single=is_single)

    @contextmanager
    def reserve_body(self, body: bytes) -> Iterator[None]:
        """Charge a body to the budget while its request is queued; raises too_many_requests."""
        self._budget.reserve(len(body))
        try:
            yield
        finally:
            self._budget.release(len(body))

    def use(self, namespace: str) -> None:
        """Declare the namespace that the body or the query names, and charge its quota; raises rate_limited."""
        self.namespaces = (namespace,)
        if self._meter.limits:
            self._meter.charge(self, self.namespaces)

    def use_for_query(self, namespace: str) -> None:
        """Like `use`, for the namespace in which a query runs."""
        self.namespaces = (namespace,)
        if self._meter.limits:
            self._meter.charge(self, self._meter.quotas.namespaces_of_query(self.principal, namespace))

    def use_urns(self, urns: Sequence[str], *, deletes: bool = False) -> None:
        """Like `use`, for the namespaces of URNs. A call that only `deletes` is not refused."""
        self.urns = urns
        if self._meter.limits:
            self._meter.charge(self, set(namespaces_of(urns)), deletes=deletes)

    def as_query(self, namespace: str) -> AbstractContextManager[object]:
        """Like `use`, for a query that needs no worker: inside the context it counts as a concurrent query."""
        self.use(namespace)
        return self._meter.query(self, namespace)

    def count_refusal(self, error: ThemisServerError) -> None:
        """Count the refusal of some items by a quota in the metrics."""
        self._meter.count_refusal(error)

    async def recheck(self) -> None:
        """Raise `ThemisServerError` if the caller has lost the right to this call."""
        await self._gate.recheck(self)

    async def while_permitted(self, work: Coroutine[Any, Any, T]) -> T:
        """Await a read that waits for long, and raise `ThemisServerError` as soon as the caller loses the right."""
        return await self._gate.guard(self, work)

    async def cancel_on_disconnect(self, work: Coroutine[Any, Any, T]) -> T:
        """Await `work`, canceling it if the client disconnects.

        Raises:
            ThemisServerError: from `work`, or request_timeout after a disconnect.
        """
        task = asyncio.ensure_future(work)
        disconnected = False

        def leave() -> None:
            nonlocal disconnected
            disconnected = True
            task.cancel()

        self.request.on_disconnect = leave
        if (transport := self.request.transport) is not None and transport.is_closing():
            leave()
        try:
            return await task
        except asyncio.CancelledError:
            if not disconnected:
                raise
            raise ThemisServerError(ErrorCode.REQUEST_TIMEOUT, "the client disconnected") from None
        finally:
            self.request.on_disconnect = None

    @property
    def has_body(self) -> bool:
        """Whether the request announces a body; without one it needs no Content-Type."""
        return int(self.headers.get("Content-Length") or 0) > 0 or "Transfer-Encoding" in self.headers

    async def body(self, *, encodings: Sequence[str] = ()) -> bytes:
        """Return the body. Media type, encoding and declared size are checked before it is read.

        Args:
            encodings: the Content-Encodings that the caller decodes; the body is returned undecoded.
        """
        request, headers = self.request, self.headers
        limit = self.body_limit()
        encoding = headers.get("Content-Encoding")
        if encoding and encoding.lower() not in encodings:
            raise ThemisServerError(
                ErrorCode.CONTENT_ENCODING_UNSUPPORTED,
                f"this operation takes bodies with the Content-Encoding {' or '.join(encodings)}"
                if encodings
                else "this operation does not accept compressed bodies; send it without Content-Encoding",
                allowed=list(encodings) or ["identity"],
            )
        if headers.get("Content-Type") not in self.operation.request_media_types:
            self._check_media_type()
        raw = request.buffered_body()
        if raw is not None:
            if len(raw) > limit:
                raise body_too_large(limit)
            self.received = raw
            return raw
        length = headers.get("Content-Length")
        if length is not None and int(length) > limit:
            raise body_too_large(limit)
        # Only check, do not reserve: a client that declares a large body and sends nothing would block other writers.
        self._budget.check(limit if length is None else int(length))
        self._send_continue()
        self.received = raw = await self._read_body(limit)
        await self.recheck()  # a client could hold back its body until after a revocation
        return raw

    async def receive_small_body(self) -> None:
        """Set `received` for a refused call, if its body is small and on its way."""
        if 0 < int(self.headers.get("Content-Length") or 0) <= SMALL_BODY_BYTES_MAX and "Expect" not in self.headers:
            with suppress(ThemisServerError, TimeoutError):  # the refusal is the response in any case
                async with asyncio.timeout(_REFUSED_BODY_WAIT_S):
                    self.received = self.request.buffered_body() or await self._read_body(SMALL_BODY_BYTES_MAX)

    def _send_continue(self) -> None:
        """Send 100 Continue if the client is waiting for it (RFC 9110, section 10.1.1)."""
        request = self.request
        waits = self.headers.get("Expect", "").lower() == "100-continue" and request.version >= HttpVersion11
        if waits and request.transport is not None:
            request.transport.write(b"HTTP/1.1 100 Continue\r\n\r\n")

    async def _read_body(self, limit: int) -> bytes:
        chunks, size = [], 0
        content = self.request.content
        try:
            async with asyncio.timeout(self._limits.body_timeout_s):
                while chunk := await content.readany():
                    if size + len(chunk) > limit:
                        raise body_too_large(limit)
                    self._budget.reserve(len(chunk))
                    size += len(chunk)
                    chunks.append(chunk)
        except TimeoutError:
            raise ThemisServerError(
                ErrorCode.REQUEST_TIMEOUT,
                f"the body did not arrive within {self._limits.body_timeout_s} s",
                limit=int(self._limits.body_timeout_s),
            ) from None
        except (web.RequestPayloadError, OSError) as error:
            raise ThemisServerError(ErrorCode.BAD_REQUEST, f"the body is truncated or badly framed: {error}") from None
        finally:
            self._budget.release(size)
        return b"".join(chunks)

    def use_limits(self, limits: Limits, budget: BodyBudget) -> None:
        """Read the body under other limits than those for clients."""
        self._limits, self._budget = limits, budget

    def body_limit(self) -> int:
        """Return how many bytes a body may have."""
        return _body_limit(self.operation.body_limit, self._limits)

    def _check_media_type(self) -> None:
        allowed = list(self.operation.request_media_types)
        given = self.headers.get("Content-Type")
        if ANY_MEDIA_TYPE in allowed:
            if _WIDE_CHARSET.search(given or ""):
                raise ThemisServerError(ErrorCode.UNSUPPORTED_MEDIA_TYPE, "the body must be UTF-8", allowed=allowed)
            return
        if given is None:
            # Browsers let any page POST without a Content-Type to any address, including loopback, with no preflight.
            raise ThemisServerError(ErrorCode.UNSUPPORTED_MEDIA_TYPE, "the body has no Content-Type", allowed=allowed)
        media_type, _, parameters = given.partition(";")
        if media_type.strip().lower() not in allowed:
            raise ThemisServerError(
                ErrorCode.UNSUPPORTED_MEDIA_TYPE,
                f"the Content-Type is {media_type.strip()[:64]!r}; this operation takes {' or '.join(allowed)}",
                allowed=allowed,
            )
        for parameter in parameters.replace(" ", "").lower().split(";"):
            name, _, value = parameter.partition("=")
            if name != "charset" or value.strip('"') == "utf-8":
                continue
            raise ThemisServerError(
                ErrorCode.UNSUPPORTED_MEDIA_TYPE, "the charset of JSON must be UTF-8 (RFC 8259)", allowed=allowed
            )


def decode_percent(text: str) -> str:
    """Return `text` with its percent-escapes decoded; bad escapes and bad UTF-8 are rejected, not replaced."""
    if not text.isascii():
        raise ThemisServerError(ErrorCode.BAD_REQUEST, "the path or query has bytes that must be percent-encoded")
    if "%" not in text:
        return text
    if _ESCAPE.search(text):
        raise ThemisServerError(
            ErrorCode.BAD_REQUEST, "the path or query has a % that is not followed by two hex digits"
        )
    try:
        return unquote(text, errors="strict")
    except UnicodeDecodeError:
        raise ThemisServerError(
            ErrorCode.BAD_REQUEST, "the path or query has percent-escapes that are not UTF-8"
        ) from None


def _parse_parameter(param: Param, text: str) -> QueryValue:
    if param.type == "integer":
        if not _INTEGER.fullmatch(text):
            raise _invalid_parameter(param, text, "an integer")
        number = int(text)
        if (param.minimum is not None and number < param.minimum) or (
            param.maximum is not None and number > param.maximum
        ):
            raise _invalid_parameter(param, text, f"within {param.minimum}..{param.maximum}")
        return number
    if param.type == "boolean":
        if text not in ("true", "false"):
            raise _invalid_parameter(param, text, "true or false")
        return text == "true"
    _check_text(param, text)
    return text


def _check_text(param: Param, text: str) -> None:
    if param.enum is not None and text not in param.enum:
        raise _invalid_parameter(param, text, f"one of {', '.join(param.enum)}", allowed=list(param.enum))
    if param.min_length is not None and len(text) < param.min_length:
        raise _invalid_parameter(param, text, f"at least {param.min_length} characters long")
    if param.max_length is not None and len(text) > param.max_length:
        raise _invalid_parameter(param, text, f"at most {param.max_length} characters long")
    if param.pattern is not None and not re.search(param.pattern, text):
        raise _invalid_parameter(param, text, rule_of(param.pattern))


def _invalid_parameter(param: Param, given: str, wanted: str, **fields: list[str]) -> ThemisServerError:
    return ThemisServerError(
        ErrorCode.INVALID_PARAMETER,
        f"{param.name} is {redact_text(given[:64])!r}; it must be {wanted}",
        parameter=param.name,
        **fields,
    )


def _key_origin(key: str) -> KeyOrigin:
    """Tell an Idempotency-Key that an SDK generated from one that its caller chose."""
    return KeyOrigin.GENERATED if _GENERATED_KEY.fullmatch(key) else KeyOrigin.CALLER
