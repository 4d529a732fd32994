"""What a query is asked with: the body of a request becomes a question, with what it leaves open as it is configured.

Programs send one text again and again, with other values for its parameters. What was made of everything but the values
is kept, so a request that differs in nothing else is only cut into its parts.
"""

from __future__ import annotations

from typing import Any, Final, TypeVar

import msgspec

from themis_server._generated import models
from themis_server.api.codec import check_integers, decode_body
from themis_server.api.consistency import MAX_LAG_MS_DEFAULT, level_of
from themis_server.config import Query as Settings
from themis_server.coordinator import failures
from themis_server.coordinator.request import QueryRequest
from themis_server.coordinator.statements import StatementCache
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway import session
from themis_server.shard.read_guard import Consistency

T = TypeVar("T")

_NAMESPACE: Final = "default"
_ROWS: Final = 1000
_IDLE_TTL_S: Final = 60
_WARNINGS: Final = 10
_MS_PER_S: Final = 1000
_NO_PARAMS: Final = msgspec.Raw(b"{}")

_KEPT_BYTES_MAX: Final = 4096
"""Longer requests are mostly written by programs, with values in the text: they hardly come again."""


class _Parts(msgspec.Struct, forbid_unknown_fields=True, gc=False):
    """A request whose options are not looked into; what it does not name is as it would be without it."""

    query: str
    params: msgspec.Raw = _NO_PARAMS
    namespace: str = _NAMESPACE
    batch_size: int = _ROWS
    options: msgspec.Raw = msgspec.Raw()


class _Valued(msgspec.Struct):
    params: dict[str, Any]


_request: Final = msgspec.json.Decoder(models.QueryRequest)
_with_values: Final = msgspec.json.Decoder(_Parts).decode
_UNREADABLE: Final = (msgspec.MsgspecError, UnicodeDecodeError, RecursionError)
_values: Final = msgspec.json.Decoder(dict[str, Any]).decode
_valued: Final = msgspec.json.Decoder(_Valued)
_with: Final = msgspec.structs.replace


class Asking:
    """Reads the bodies of requests."""

    def __init__(self, settings: Settings, statements: StatementCache, *, strict_json: bool) -> None:
        self._settings = settings
        self._strict_json = strict_json
        self._statements = statements

    def asked(self, raw: bytes, token: str | None) -> QueryRequest:
        """Return the question of a request; `token` is that of its session, if it has one.

        Raises:
            ThemisServerError: the body is none of a query, or the token none of a session.
        """
        if self._strict_json or len(raw) > _KEPT_BYTES_MAX:
            return self.read(raw, token)
        try:
            parts = _with_values(raw)
        except _UNREADABLE:
            return self.read(raw, token)  # it says what is wrong, if anything is
        key = (parts.namespace, parts.batch_size, bytes(parts.options))
        statement = self._statements.get(parts.query)
        kept = None if statement is None or statement.template_key != key else statement.template
        if kept is None:
            asked = self.read(raw, token)
            statement = self._statements.get_or_add(parts.query)
            statement.template = _with(asked, params=b"", consistency=asked.consistency._replace(session={}))
            statement.template_key = key
            return asked
        params = _params(parts.params, raw)
        return (
            _with(kept, params=params) if token is None else _with(kept, params=params, consistency=_seen(kept, token))
        )

    def read(self, raw: bytes, token: str | None, *, explains: bool = False) -> QueryRequest:
        """Return the question of a request as `asked` does, whatever is known of others."""
        return self.of(decode_body(_request, raw, strict=self._strict_json), raw, token, explains=explains)

    def of(
        self, request: models.QueryRequest, raw: bytes, token: str | None, *, explains: bool = False
    ) -> QueryRequest:
        """Return the question of a request that was read from the body `raw`."""
        settings = self._settings
        size = len(request.query.encode())
        if size > settings.text_bytes_max:
            raise failures.text_too_long(size, settings.text_bytes_max)
        options = _or(request.options, models.QueryOptions())
        return QueryRequest(
            text=request.query,
            params=_params(_or(request.params, _NO_PARAMS), raw),
            namespace=_or(request.namespace, _NAMESPACE),
            rows_max=_or(request.batch_size, _ROWS),
            runtime_s=_or(options.max_runtime_ms, settings.runtime_max_s * _MS_PER_S) / _MS_PER_S,
            memory_bytes_max=_or(options.memory_limit, settings.memory_bytes_max),
            idle_ttl_s=_or(options.idle_ttl_s, _IDLE_TTL_S),
            query_id=_or(request.query_id, ""),
            explain=explains,
            materialize=not _or(options.stream, True) or _or(options.full_count, False),
            count=_or(options.count, False),
            full_count=_or(options.full_count, False),
            profile=_or(options.profile, False),
            fail_on_warning=_or(options.fail_on_warning, False),
            max_warning_count=_or(options.max_warning_count, _WARNINGS),
            rules=tuple(_or(_or(options.optimizer, models.QueryOptimizer()).rules, [])),
            use_cache=_or(options.cache, True) and not explains and not _or(options.profile, False),
            consistency=Consistency(
                level_of(_or(options.consistency, "strong")),
                _or(options.max_lag_ms, MAX_LAG_MS_DEFAULT),
                {} if token is None else session.parse(token),
            ),
        )


def _params(given: msgspec.Raw, body: bytes) -> bytes:
    """Return the values of parameters as they were sent: whoever runs the query reads them."""
    raw = bytes(given)
    if not raw.startswith(b"{"):
        raise ThemisServerError(ErrorCode.INVALID_BODY, "the values of parameters are an object", pointer="/params")
    try:
        _values(raw)
    except _UNREADABLE:
        decode_body(_valued, body, strict=False)  # it says where in the body that is
        raise
    check_integers(raw)
    return raw


def _seen(kept: QueryRequest, token: str) -> Consistency:
    """Return how fresh an answer must be that includes what a session has seen."""
    return kept.consistency._replace(session=session.parse(token))


def _or(given: T | msgspec.UnsetType, default: T) -> T:
    """Return what was given, or what holds without it."""
    return default if isinstance(given, msgspec.UnsetType) else given
