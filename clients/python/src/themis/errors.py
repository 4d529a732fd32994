"""Every error the SDK raises, in one tree.

    ThemisError
    ├── InvalidUrn                  also a ValueError; in themis.urn
    ├── ConfigurationError          also a ValueError: options that cannot work
    ├── EncodingError               also a ValueError: data that has no JSON form, or does not fit its type
    ├── ClientClosed                also a RuntimeError: the client was closed
    ├── TransactionEnded            also a RuntimeError: a transaction was used after its end
    ├── TransportError              no response: unreachable, connection lost, not HTTP
    ├── TimeoutError                also builtins.TimeoutError: the call's deadline passed
    ├── IncompleteListing           a node did not contribute to a listing
    ├── UndoFailed                  `db.undo` failed, met conflicts or was canceled
    ├── BatchError                  items of a batch failed (raise_for_errors)
    └── ApiError                    the server responded with an error
        ├── BadRequest              400, 405, 408, 413, 414, 415, 431: the request is at fault
        │   ├── TooLarge            413: a limit, named in `limit`
        │   ├── SchemaViolation     422: the document violates the schema; see `violations`
        │   └── QueryError          a failed query, with its line and column
        │       └── QueryConflict   also a Conflict: a concurrent write
        ├── Unauthorized            401
        ├── Forbidden               403
        ├── NotFound                404
        │   ├── EntityNotFound
        │   ├── NamespaceNotFound
        │   └── CollectionNotFound
        ├── Conflict                409
        │   ├── AlreadyExists       namespace_exists, collection_exists, graph_exists
        │   ├── ForeignKeyViolation the write would leave a `child` without its `parent`
        │   ├── ModelMismatch       collection_model_mismatch
        │   ├── TransactionConflict something that a transaction read has changed
        │   ├── UniqueViolation     another document has that value of a unique index
        │   └── NamespaceNotEmpty
        ├── PositionExpired         410: a change feed cannot continue; start over
        ├── PreconditionFailed      412; `version` is the current one, None if there is no entity
        │   └── DuplicateKey        also an AlreadyExists: `insert` of a `key` that is taken
        ├── IdempotencyKeyReused    422
        ├── WrongShard              421; normally followed, never seen
        ├── TooManyRequests         429; `retry_after_s`
        └── ServerError             5xx
            ├── Unavailable         503: not_ready, shutting_down, no_leader, node_unreachable, ...
            │   ├── LagExceeded         no replica is fresh enough; `limit`, `lag_ms`
            │   └── SessionNotReached   no replica has what this client has seen
            ├── OutcomeUnknown      504: the write may or may not have happened
            └── DiskFull            507

The error of a call reports the number of `attempts`, the `request_id`, and whether a write may have been applied
regardless (`outcome_unknown`). No error holds a token or a document.
"""

from __future__ import annotations

import builtins
from collections.abc import Sequence
from typing import TYPE_CHECKING, Any, Final, cast
from unicodedata import east_asian_width

from themis._base.base_error import ThemisError

if TYPE_CHECKING:
    from themis._base.batch_outcomes import BatchFailure, PutManyResult
    from themis._generated.models import Undo, Violation

__all__ = [
    "AlreadyExists",
    "ApiError",
    "BadRequest",
    "BatchError",
    "ClientClosed",
    "CollectionNotFound",
    "ConfigurationError",
    "Conflict",
    "DiskFull",
    "DuplicateKey",
    "EncodingError",
    "EntityNotFound",
    "Forbidden",
    "ForeignKeyViolation",
    "IdempotencyKeyReused",
    "IncompleteListing",
    "LagExceeded",
    "ModelMismatch",
    "NamespaceNotEmpty",
    "NamespaceNotFound",
    "NotFound",
    "OutcomeUnknown",
    "PositionExpired",
    "PreconditionFailed",
    "PutManyError",
    "QueryConflict",
    "QueryError",
    "SchemaViolation",
    "ServerError",
    "SessionNotReached",
    "ThemisError",
    "TimeoutError",
    "TooLarge",
    "TooManyRequests",
    "TransactionConflict",
    "TransactionEnded",
    "TransportError",
    "Unauthorized",
    "Unavailable",
    "UndoFailed",
    "UniqueViolation",
    "WrongShard",
    "api_error",
]

_SHOWN_REASONS: Final = 3
_UNKNOWN = "; the outcome is unknown: the write may have happened"


class ConfigurationError(ThemisError, ValueError):
    """An invalid client option or call argument."""


class EncodingError(ThemisError, ValueError):
    """A value has no JSON form, or does not fit the type of its handle or query. Unless `applied`, nothing was written.

    Attributes:
        key: The key of the document, if it is known.
        field: The dotted path of the attribute that does not fit, if it is known.
        applied: Whether the call has written, and only its result does not fit.
        write_id: The id of that write.
        position: In a change feed, the position after the change that does not fit.
    """

    key: str | None = None
    field: str | None = None
    applied = False
    write_id: str | None = None
    position: str | None = None

    def __str__(self) -> str:
        return ("the write was applied, but " if self.applied else "") + super().__str__()


class IncompleteListing(ThemisError):
    """Some nodes did not respond, so their items are missing from a listing."""


class UndoFailed(ThemisError):
    """An undo has failed, for example because of conflicts, or was canceled.

    Attributes:
        undo: Its outcome, with the conflicts and what it has written.
    """

    undo: Undo


class ClientClosed(ThemisError, RuntimeError):
    """The client was closed before or during the call.

    Attributes:
        outcome_unknown: Whether a write that was awaiting a retry may have been applied.
    """

    outcome_unknown = False

    def __str__(self) -> str:
        return super().__str__() + (_UNKNOWN if self.outcome_unknown else "")


class TransactionEnded(ThemisError, RuntimeError):
    """A transaction was used after it was committed or discarded."""


class _CallError(ThemisError):
    """The base class of the errors of one logical call.

    Attributes:
        message: The description, without the attempt count and request ID.
        attempts: The number of requests sent.
        request_id: The ID of those requests, as logged by the servers.
        outcome_unknown: Whether a write may have been applied despite the error.
    """

    def __init__(self, message: str, *, attempts: int, request_id: str, outcome_unknown: bool = False) -> None:
        super().__init__(message)
        self.message = message
        self.attempts = attempts
        self.request_id = request_id
        self.outcome_unknown = outcome_unknown

    def __str__(self) -> str:
        times = "1 attempt" if self.attempts == 1 else f"{self.attempts} attempts"
        unknown = _UNKNOWN if self.outcome_unknown else ""
        return f"{self.message}{unknown} [{times}, request {self.request_id}]"

    def __reduce__(self) -> tuple[Any, ...]:
        # Exceptions with keyword arguments do not survive pickling by themselves (process pools, task queues).
        return _restore, (type(self), self.args, self.__dict__)


def _restore(kind: type[_CallError], args: tuple[Any, ...], state: dict[str, Any]) -> _CallError:
    error = kind.__new__(kind, *args)
    error.__dict__.update(state)
    return error


class TransportError(_CallError):
    """No valid response was received.

    Attributes:
        kind: connect, lost or protocol.
        endpoint: The last endpoint tried.
    """

    def __init__(
        self, message: str, *, kind: str, endpoint: str, attempts: int, request_id: str, outcome_unknown: bool = False
    ) -> None:
        super().__init__(message, attempts=attempts, request_id=request_id, outcome_unknown=outcome_unknown)
        self.kind = kind
        self.endpoint = endpoint


class TimeoutError(_CallError, builtins.TimeoutError):
    """The deadline of the call (`timeout`) passed, all attempts and waits included."""


class ApiError(_CallError):
    """The server responded with an error.

    Attributes:
        code: The stable code from spec/errors.yaml (see `themis.ErrorCode`); "" without a problem document.
        status: The HTTP status.
        title: A human-readable summary of the error type.
        detail: A human-readable description of this occurrence.
        retryable: Whether the same request may succeed later. The SDK has already used up its retries.
        problem: The full problem document, with code-specific members such as position, pointer, limit or allowed.
    """

    def __init__(
        self,
        *,
        code: str,
        status: int,
        title: str,
        detail: str,
        retryable: bool,
        attempts: int,
        request_id: str,
        problem: dict[str, Any] | None = None,
        outcome_unknown: bool = False,
    ) -> None:
        message = f"{status} {code or title}: {detail or title}"
        super().__init__(message, attempts=attempts, request_id=request_id, outcome_unknown=outcome_unknown)
        self.code = code
        self.status = status
        self.title = title
        self.detail = detail
        self.retryable = retryable
        self.problem: dict[str, Any] = problem or {}


class BadRequest(ApiError):
    """The request itself is at fault; sending it again will not help."""


class TooLarge(BadRequest):
    """413: beyond a limit of the server, which `limit` names where the server does."""

    @property
    def limit(self) -> int | None:
        """The limit that was exceeded, in bytes or items depending on `code`."""
        return _integer(self.problem.get("limit"))


class QueryError(BadRequest):
    """A query was invalid, failed or was stopped; `code` says which.

    Its string form shows the offending line with a caret under the position.

    Attributes:
        query: The query text.
    """

    query: str = ""

    @property
    def line(self) -> int | None:
        """The 1-based line of the error in the query; None if it has no position."""
        return _integer(self.problem.get("line"))

    @property
    def column(self) -> int | None:
        """The 1-based column in that line, in characters."""
        return _integer(self.problem.get("column"))

    @property
    def error_num(self) -> int | None:
        """The AQL error number."""
        return _integer(self.problem.get("error_num"))

    @property
    def writes_executed(self) -> int:
        """The number of documents that the query wrote before it failed."""
        return _integer(self.problem.get("writes_executed")) or 0

    def __str__(self) -> str:
        excerpt = _source_excerpt(self.query, self.line or 0, self.column or 0)
        return f"{super().__str__()}\n{excerpt}" if excerpt else super().__str__()


class Unauthorized(ApiError):
    """401: no token, or one that is not accepted (any more)."""


class Forbidden(ApiError):
    """403: the token is good, the permission is missing."""


class NotFound(ApiError):
    """404."""


class EntityNotFound(NotFound):
    """There is no entity with this URN."""


class NamespaceNotFound(NotFound):
    """There is no such namespace (and it is not made by a write)."""


class CollectionNotFound(NotFound):
    """There is no such collection (and it is not made by a write)."""


class Conflict(ApiError):
    """409: the request conflicts with the state of the catalog."""


class AlreadyExists(Conflict):
    """A namespace or collection of this name exists."""


class ModelMismatch(Conflict):
    """The collection exists with another model."""


class ForeignKeyViolation(Conflict):
    """The write would leave a document that refers to a missing one. Nothing was written."""

    @property
    def constraint(self) -> str:
        """The name of the foreign key, or of the graph with integrity."""
        return _text(self.problem.get("constraint"))

    @property
    def child(self) -> str:
        """The `_id` of the referring document."""
        return _text(self.problem.get("child"))

    @property
    def parent(self) -> str | None:
        """The `_id` that it refers to; None if its value cannot be a key."""
        return _text(self.problem.get("parent")) or None


class NamespaceNotEmpty(Conflict):
    """The namespace has collections; `force=True` drops them with it."""


class TransactionConflict(Conflict):
    """A transaction read something that has changed since, or lost against another one. Nothing was written."""


class UniqueViolation(Conflict):
    """Another document has the same value in a unique index, or such an index was created over duplicates."""

    @property
    def index(self) -> str:
        """The name of the index."""
        return _text(self.problem.get("index"))

    @property
    def fields(self) -> list[str]:
        """The fields of the index."""
        return list(self.problem.get("fields") or ())

    @property
    def values(self) -> list[Any]:
        """The duplicate value of each field; one of more than 256 characters is cut."""
        return list(self.problem.get("values") or ())

    @property
    def existing_key(self) -> str:
        """The key of the document that has the value."""
        return _text(self.problem.get("existing_key"))


class QueryConflict(QueryError, Conflict):
    """A query's write hit a concurrent change. The `DuplicateKey` of a query is one too."""


class PositionExpired(ApiError):
    """410: a change feed cannot continue from its position without a gap. Start over with `since="start"`."""


class PreconditionFailed(ApiError):
    """412: the entity does not have the expected version."""

    @property
    def version(self) -> int | None:
        """The version the entity has now; None if it does not exist."""
        return _integer(self.problem.get("version"))


class DuplicateKey(PreconditionFailed, AlreadyExists):
    """`insert`, or a query's INSERT, found that an entity with the document's key already exists."""

    @property
    def key(self) -> str:
        """The key."""
        return _text(self.problem.get("key"))


class _DuplicateKeyError(DuplicateKey, QueryConflict):
    """The `DuplicateKey` of a query, which also has a position and `writes_executed`."""


class IdempotencyKeyReused(ApiError):
    """422: the key was used for another request."""


class SchemaViolation(BadRequest):
    """422: the document violates its collection's schema. Nothing was written."""

    @property
    def violations(self) -> list[Violation]:
        """All violations in the document."""
        # Imported here because the generator of the models imports this module.
        from themis._generated.models import Violation

        given = self.problem.get("violations")
        members = cast("Sequence[Any]", given) if isinstance(given, list) else ()
        found = [cast("dict[str, Any]", item) for item in members if isinstance(item, dict)]
        return [Violation(**{name: _text(item.get(name)) for name in Violation.__struct_fields__}) for item in found]


class WrongShard(ApiError):
    """421: the node does not own the key. The SDK follows `owner`; this is seen only when it leads nowhere."""

    @property
    def owner(self) -> str | None:
        """The key's owner according to that node."""
        owner = self.problem.get("owner")
        return owner if isinstance(owner, str) else None

    @property
    def epoch(self) -> int | None:
        """The epoch of that node's topology."""
        return _integer(self.problem.get("epoch"))


class TooManyRequests(ApiError):
    """429: the server is protecting itself."""

    @property
    def retry_after_s(self) -> float | None:
        """The wait that the server requested, in seconds."""
        value = self.problem.get("retry_after_s")
        return float(value) if isinstance(value, int | float) else None


class ServerError(ApiError):
    """5xx."""


class Unavailable(ServerError):
    """503: the node cannot serve this now."""


class LagExceeded(Unavailable):
    """No reachable replica could guarantee the lag bound of a bounded read."""

    @property
    def limit(self) -> int | None:
        """The maximum allowed lag, in milliseconds."""
        return _integer(self.problem.get("limit"))

    @property
    def lag_ms(self) -> int | None:
        """The smallest lag that a replica could guarantee, in milliseconds; None if none could."""
        return _integer(self.problem.get("lag_ms"))


class SessionNotReached(Unavailable):
    """No reachable replica has caught up with this client's session.

    If this persists, the cluster was replaced or restored from a backup: call `forget_session()`.
    """


class OutcomeUnknown(ServerError):
    """504: the write was accepted, but not confirmed in time: it may or may not have happened."""


class DiskFull(ServerError):
    """507: no space on the node (disk_full, retried) or in the namespace (quota_exceeded, not retried)."""


class BatchError(ThemisError):
    """Some items of a batch failed. The others succeeded.

    Attributes:
        failures: The failed items, in input order.
        asked: The number of items in the batch.
    """

    def __init__(self, failures: Sequence[BatchFailure], asked: int) -> None:
        super().__init__(failures, asked)
        self.failures = list(failures)
        self.asked = asked

    @property
    def outcome_unknown(self) -> bool:
        """Whether one of the failed items may have been written. Its own error says so too."""
        return any(getattr(failure.error, "outcome_unknown", False) for failure in self.failures)

    def __str__(self) -> str:
        summary = summarize_failures(self.failures, len(self.failures))
        return (
            f"{len(self.failures)} of {self.asked} items failed: {summary}; {self.asked - len(self.failures)} succeeded"
        )


class PutManyError(BatchError):
    """`put_many` could not write some documents. The others are written.

    Attributes:
        failures: The first 10,000 failures, in input order.
        failed: The total number of failures.
        asked: The number of documents consumed. Consumption stops after too many failures or a failed request.
        written: What was written.
    """

    def __init__(self, failures: Sequence[BatchFailure], asked: int, failed: int, written: PutManyResult) -> None:
        super().__init__(failures, asked)
        self.failed = failed
        self.written = written

    def __reduce__(self) -> tuple[Any, ...]:
        # The constructor takes more arguments than the base class's.
        return type(self), (self.failures, self.asked, self.failed, self.written)

    def __str__(self) -> str:
        which = summarize_failures(self.failures, self.failed)
        verdict = "were not confirmed" if self.outcome_unknown else "were not written"
        return f"{self.failed:,} of {self.asked:,} documents {verdict}: {which}; {self.written.written:,} were written"


def summarize_failures(failures: Sequence[BatchFailure], count: int) -> str:
    """Summarize the first few of `count` failures."""
    shown = [
        f"{failure.key or f'number {failure.index + 1}'}: {_failure_message(failure)}"
        for failure in failures[:_SHOWN_REASONS]
    ]
    more = f"; and {count - len(shown):,} more" if count > len(shown) else ""
    return "; ".join(shown) + more


def _failure_message(failure: BatchFailure) -> str:
    error = failure.error
    if not isinstance(error, _CallError):
        return str(error)
    return error.message + (_UNKNOWN if error.outcome_unknown else "")


_DUPLICATE_KEY: Final = 1210
"""The AQL error number."""

_BY_CODE: dict[str, type[ApiError]] = {
    "entity_not_found": EntityNotFound,
    "namespace_not_found": NamespaceNotFound,
    "collection_not_found": CollectionNotFound,
    "namespace_exists": AlreadyExists,
    "collection_exists": AlreadyExists,
    "graph_exists": AlreadyExists,
    "collection_model_mismatch": ModelMismatch,
    "foreign_key_violation": ForeignKeyViolation,
    "namespace_not_empty": NamespaceNotEmpty,
    "outcome_unknown": OutcomeUnknown,
    "position_expired": PositionExpired,
    "lag_exceeded": LagExceeded,
    "session_not_reached": SessionNotReached,
    "schema_violation": SchemaViolation,
    "query_syntax": QueryError,
    "query_invalid": QueryError,
    "query_unsupported": QueryError,
    "query_failed": QueryError,
    "query_limit": QueryError,
    "query_stopped": QueryError,
    "query_conflict": QueryConflict,
    "transaction_conflict": TransactionConflict,
    "unique_violation": UniqueViolation,
}

_BY_STATUS: dict[int, type[ApiError]] = {
    401: Unauthorized,
    403: Forbidden,
    404: NotFound,
    409: Conflict,
    412: PreconditionFailed,
    413: TooLarge,
    421: WrongShard,
    422: IdempotencyKeyReused,
    429: TooManyRequests,
    503: Unavailable,
    507: DiskFull,
}


def api_error(
    status: int,
    problem: dict[str, Any],
    *,
    attempts: int,
    request_id: str,
    retryable: bool | None = None,
    outcome_unknown: bool = False,
) -> ApiError:
    """The error of the right class for a problem document, which may come from a proxy and be anything."""
    code = _text(problem.get("code"))
    kind = _BY_CODE.get(code) or _BY_STATUS.get(status)
    if kind is QueryConflict and problem.get("error_num") == _DUPLICATE_KEY:
        kind = _DuplicateKeyError
    if kind is None:
        kind = ServerError if status >= 500 else BadRequest if status >= 400 else ApiError
    return kind(
        code=code,
        status=status,
        title=_text(problem.get("title")) or f"HTTP {status}",
        detail=_text(problem.get("detail")),
        retryable=problem.get("retryable") is True if retryable is None else retryable,
        attempts=attempts,
        request_id=_text(problem.get("request_id")) or request_id,
        problem=problem,
        outcome_unknown=outcome_unknown or kind is OutcomeUnknown,
    )


def _text(value: object) -> str:
    return value if isinstance(value, str) else ""


def _integer(value: object) -> int | None:
    return value if isinstance(value, int) and not isinstance(value, bool) else None


_SHOWN_CHARS: Final = 100


def _source_excerpt(text: str, line: int, column: int) -> str:
    """Return a line of the text with a caret under one character; empty if the position is out of range."""
    lines = text.split("\n")
    if not (1 <= line <= len(lines) and 1 <= column <= len(lines[line - 1]) + 1):
        return ""
    shown = lines[line - 1].rstrip("\r")
    start = max(column - 1 - _SHOWN_CHARS // 2, 0)
    before = shown[start : column - 1]
    # Pad with whitespace of the same display width.
    under = "".join("\t" if char == "\t" else "\u3000" if east_asian_width(char) in "FW" else " " for char in before)
    return f"  {shown[start : start + _SHOWN_CHARS]}\n  {under}^ line {line}, column {column}"
