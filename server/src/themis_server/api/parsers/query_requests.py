"""Parses the body of a query request into a `QueryRequest`, applying the configured defaults.

Applications repeat the same options with different texts, bind parameters and namespaces. The options are cached as a
template, so that most requests only need a shallow parse.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Annotated, Any, Final, TypeVar

import msgspec

from themis_server._generated import models
from themis_server.api.calls.call import Call
from themis_server.api.calls.consistency import MAX_LAG_MS_DEFAULT, level_of
from themis_server.api.messages.codec import check_integers, decode_body
from themis_server.config import Query as Settings
from themis_server.coordinator import failures
from themis_server.coordinator.inline.statements import StatementCache
from themis_server.coordinator.request import QueryRequest
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request import session
from themis_server.shard.consistency.read_guard import Consistency
from themis_server.storage.attributes import is_ordinary_document
from themis_server.worker.processes.offload import OffloadLimitError, offload

T = TypeVar("T")

_NAMESPACE: Final = "default"
_ROWS: Final = 1000
_IDLE_TTL_S: Final = 60
_WARNINGS: Final = 10
RUNTIME_PER_WRITE_S: Final = 0.001
"""Extends the default time limit, so that it does not stop a large write halfway while that makes progress."""
_DETACHED_RUNTIME_S: Final = 86_400.0
_MS_PER_S: Final = 1000
_NO_PARAMS: Final = msgspec.Raw(b"{}")

INLINE_BYTES_MAX: Final = 256 << 10
_DEPTH_MAX: Final = 64
_CACHEABLE_BYTES_MAX: Final = 4096
"""Bounds the size of the options in a template."""
_Name = Annotated[str, msgspec.Meta(pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]


class _ShallowRequest(msgspec.Struct, forbid_unknown_fields=True, gc=False):
    """A shallowly parsed request: `options` stays raw JSON."""

    query: str
    params: msgspec.Raw = _NO_PARAMS
    namespace: _Name = _NAMESPACE
    batch_size: int = _ROWS
    options: msgspec.Raw = msgspec.Raw()


class _ParamsOnly(msgspec.Struct):
    params: dict[str, Any]


_request_decoder: Final = msgspec.json.Decoder(models.QueryRequest)
_detached_decoder: Final = msgspec.json.Decoder(models.DetachedQueryRequest)
_decode_shallow: Final = msgspec.json.Decoder(_ShallowRequest).decode
_DECODE_ERRORS: Final = (msgspec.MsgspecError, UnicodeDecodeError, RecursionError)
_decode_params: Final = msgspec.json.Decoder(dict[str, Any]).decode
_params_decoder: Final = msgspec.json.Decoder(_ParamsOnly)
_replace: Final = msgspec.structs.replace


class QueryRequestParser:
    """Parses query request bodies and caches their templates."""

    def __init__(self, settings: Settings, statements: StatementCache, *, strict_json: bool) -> None:
        self._settings = settings
        self._strict_json = strict_json
        self._templates = statements.templates
        self._cacheable_bytes_max = min(_CACHEABLE_BYTES_MAX, settings.text_bytes_max)

    async def run(self, call: Call, raw: bytes, parse: Callable[[QueryRequestParser], QueryRequest]) -> QueryRequest:
        """Apply a method to the body `raw`, in a helper process if that would build many values."""
        if len(raw) <= INLINE_BYTES_MAX or (not self._strict_json and is_ordinary_document(raw, _DEPTH_MAX)):
            return parse(self)
        try:
            with call.reserve_body(raw):
                work = partial(_parse_anew, self._settings, parse, strict=self._strict_json)
                return await offload(f"user {call.principal.user}", work)
        except OffloadLimitError as error:
            detail = f"parsing the body takes more than {error}; send fewer bind parameters"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/params") from None

    def parse(self, raw: bytes, token: str | None) -> QueryRequest:
        """Parse a request body, using the template cache; `token` is the session token, if any.

        Raises:
            ThemisServerError: the body or the token is invalid.
        """
        if self._strict_json or len(raw) > self._cacheable_bytes_max:
            return self.parse_uncached(raw, token)
        try:
            parts = _decode_shallow(raw)
        except _DECODE_ERRORS:
            return self.parse_uncached(raw, token)  # reports the precise error, if there is one
        key = (parts.batch_size, bytes(parts.options))
        template = self._templates.get(key)
        if template is None or not parts.query:
            request = self.parse_uncached(raw, token)
            consistency = request.consistency._replace(session={})
            self._templates[key] = _replace(request, text="", params=b"", consistency=consistency)
            return request
        params = _params(parts.params, raw)
        consistency = template.consistency if token is None else _with_session(template, token)
        return _replace(template, text=parts.query, params=params, namespace=parts.namespace, consistency=consistency)

    def parse_uncached(self, raw: bytes, token: str | None, *, explain: bool = False) -> QueryRequest:
        """Like `parse`, without the cache."""
        return self.from_model(
            decode_body(_request_decoder, raw, strict=self._strict_json), raw, token, explain=explain
        )

    def parse_detached(self, raw: bytes) -> QueryRequest:
        """Parse the body of a detached query, which has some of the members of any other."""
        options = _or(decode_body(_detached_decoder, raw, strict=self._strict_json).options, None)
        request = self.parse_uncached(raw, None)
        has_limit = options is not None and options.max_runtime_ms is not msgspec.UNSET
        return request if has_limit else _replace(request, runtime_s=_DETACHED_RUNTIME_S)

    def from_model(
        self, request: models.QueryRequest, raw: bytes, token: str | None, *, explain: bool = False
    ) -> QueryRequest:
        """Build the `QueryRequest` from the decoded model of the body `raw`."""
        settings = self._settings
        size = len(request.query.encode())
        if size > settings.text_bytes_max:
            raise failures.text_too_long(size, settings.text_bytes_max)
        options = _or(request.options, models.QueryOptions())
        if _or(options.in_batches, False) and _or(options.atomic, False):
            raise batches_refused("an atomic query")
        return QueryRequest(
            text=request.query,
            params=_params(_or(request.params, _NO_PARAMS), raw),
            namespace=_or(request.namespace, _NAMESPACE),
            rows_max=_or(request.batch_size, _ROWS),
            runtime_s=_or(options.max_runtime_ms, settings.runtime_max_s * _MS_PER_S) / _MS_PER_S,
            runtime_per_write_s=0.0 if _or(options.max_runtime_ms, 0) else RUNTIME_PER_WRITE_S,
            memory_bytes_max=_or(options.memory_limit, settings.memory_bytes_max),
            idle_ttl_s=_or(options.idle_ttl_s, _IDLE_TTL_S),
            query_id=_or(request.query_id, ""),
            explain=explain,
            materialize=not _or(options.stream, True) or _or(options.full_count, False),
            count=_or(options.count, False),
            full_count=_or(options.full_count, False),
            profile=_or(options.profile, False),
            atomic=_or(options.atomic, False),
            in_batches=_or(options.in_batches, False),
            fail_on_warning=_or(options.fail_on_warning, False),
            max_warning_count=_or(options.max_warning_count, _WARNINGS),
            rules=tuple(_or(_or(options.optimizer, models.QueryOptimizer()).rules, [])),
            use_cache=_or(options.cache, True) and not explain and not _or(options.profile, False),
            consistency=Consistency(
                level_of(_or(options.consistency, "strong")),
                _or(options.max_lag_ms, MAX_LAG_MS_DEFAULT),
                {} if token is None else session.parse(token),
            ),
        )


def batches_refused(what: str) -> ThemisServerError:
    """Return the error for the option `in_batches` on `what`, such as "a script"."""
    detail = f"{what} commits all its writes together; drop in_batches, or run the statement as a plain query"
    return ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/options/in_batches")


def _parse_anew(
    settings: Settings, parse: Callable[[QueryRequestParser], QueryRequest], *, strict: bool
) -> QueryRequest:
    return parse(QueryRequestParser(settings, StatementCache(), strict_json=strict))


def _params(given: msgspec.Raw, body: bytes) -> bytes:
    """Validate the bind parameters and return them as raw JSON, for the worker to decode."""
    raw = bytes(given)
    if not raw.startswith(b"{"):
        if raw == b"null":
            return b"{}"
        raise ThemisServerError(ErrorCode.INVALID_BODY, "params must be a JSON object", pointer="/params")
    if is_ordinary_document(b'{"params":%b}' % raw, _DEPTH_MAX):
        return raw
    try:
        _decode_params(raw)
    except _DECODE_ERRORS:
        decode_body(_params_decoder, body, strict=False)  # raises with the location in the body
        raise
    check_integers(raw)
    return raw


def _with_session(template: QueryRequest, token: str) -> Consistency:
    """Return the template's consistency requirement, extended with a session token."""
    return template.consistency._replace(session=session.parse(token))


def _or(given: T | msgspec.UnsetType, default: T) -> T:
    """Return `given`, or `default` if it is unset."""
    return default if isinstance(given, msgspec.UnsetType) else given
