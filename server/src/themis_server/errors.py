"""The server's exception types.

Every layer raises `ThemisServerError` with a code from spec/errors.yaml; only the HTTP layer translates it to a status
and a media type. Codes, titles and statuses come from the generated table, so this module only decides which fields an
error carries.

`StartRefusedError` reports to the operator why a node cannot start.
"""

from __future__ import annotations

from typing import Final

from themis_server._generated.errors import ERRORS, ErrorCode, ErrorInfo
from themis_server._generated.urn import InvalidUrn

__all__ = [
    "ERRORS",
    "ErrorCode",
    "ErrorInfo",
    "StartRefusedError",
    "ThemisServerError",
    "body_too_large",
    "collection_not_found",
    "disk_full",
    "entity_not_found",
    "namespace_not_found",
    "no_leader",
    "not_ready",
    "outcome_unknown",
    "precondition_failed",
    "shutting_down",
    "too_many_items",
    "too_many_requests",
    "wrong_shard",
]

_RETRY_SOON_S: Final = 1


class ThemisServerError(Exception):
    """An error that is returned to the client.

    Args:
        code: the error code in spec/errors.yaml.
        detail: one human-readable sentence about this occurrence; no secrets, no document contents.
        fields: extra members of the problem document (`parameter`, `pointer`, `position`, `limit`, `version`,
            `owner`, `epoch`, `retry_after_s`, `allowed`, `expected`, and `retryable` to override the code's).
    """

    __slots__ = ("code", "detail", "fields", "replayed")

    def __init__(self, code: ErrorCode, detail: str, /, **fields: object) -> None:
        super().__init__(code, detail)
        self.code = code
        self.detail = detail
        self.fields: dict[str, object] = fields
        self.replayed = False
        """Whether this is the stored outcome of an earlier request with the same idempotency key."""

    def __reduce__(self) -> tuple[object, ...]:
        """Include the slots, which the pickle of an exception omits."""
        return type(self), self.args, {"fields": self.fields, "replayed": self.replayed}

    def __str__(self) -> str:
        """Return `code: detail`, for logs."""
        return f"{self.code}: {self.detail}"

    def __repr__(self) -> str:
        """Return a constructor call that shows every field."""
        extra = "".join(f", {name}={value!r}" for name, value in self.fields.items())
        return f"ThemisServerError({self.code!s}, {self.detail!r}{extra})"

    @property
    def info(self) -> ErrorInfo:
        """The entry of spec/errors.yaml."""
        return ERRORS[self.code]

    @property
    def status(self) -> int:
        """The HTTP status of the response or of the batch item."""
        return ERRORS[self.code].status

    @property
    def title(self) -> str:
        """The short, stable title of the error code."""
        return ERRORS[self.code].title

    def retryable(self, *, with_key: bool) -> bool:
        """Return whether the request is safe to retry unchanged; `with_key`: it had an Idempotency-Key."""
        verdict = ERRORS[self.code].retryable
        return with_key if verdict == "with_key" else verdict == "yes"


class StartRefusedError(Exception):
    """The node cannot start; the message (one or two lines) gives the reason and the remedy.

    Raised for problems that an operator can fix: a port in use, a directory locked by another process, a newer on-disk
    format, a corrupt log. The CLI prints the message without a traceback and exits with 1.
    """


# Constructors for errors that are frequent under load or that have required fields.


def invalid_urn(error: InvalidUrn) -> ThemisServerError:
    """Return the error for an invalid URN."""
    return ThemisServerError(ErrorCode.INVALID_URN, str(error.detail), position=error.position)


def entity_not_found(urn: str) -> ThemisServerError:
    """Return the error for a missing entity."""
    return ThemisServerError(ErrorCode.ENTITY_NOT_FOUND, f"There is no entity {urn}.")


def forbidden(detail: str) -> ThemisServerError:
    """Return the error for a caller who lacks a right."""
    return ThemisServerError(ErrorCode.FORBIDDEN, detail)


def model_mismatch(namespace: str, collection: str, model: str, requested: str) -> ThemisServerError:
    """Return the error for a URN whose model is not that of its collection."""
    return ThemisServerError(
        ErrorCode.COLLECTION_MODEL_MISMATCH,
        f"collection {collection!r} of namespace {namespace!r} is of model {model}, not {requested}; "
        "a collection gets its model when it is created, or from its first write",
        expected=model,
    )


def namespace_converting(name: str) -> ThemisServerError:
    """Return the error for a write to a namespace whose placement is being changed."""
    detail = f"namespace {name!r} is read-only while it is converted to another placement; retry later"
    return ThemisServerError(ErrorCode.NAMESPACE_CONVERTING, detail, retry_after_s=1)


def namespace_converted(name: str) -> ThemisServerError:
    """Return the error for a read that a conversion has overtaken."""
    detail = f"namespace {name!r} was converted to another placement during this request; send it again"
    return ThemisServerError(ErrorCode.NAMESPACE_CONVERTING, detail, retry_after_s=0)


def namespace_not_found(namespace: str) -> ThemisServerError:
    """Return the error for a missing namespace."""
    return ThemisServerError(ErrorCode.NAMESPACE_NOT_FOUND, f"there is no namespace {namespace!r}")


def collection_not_found(namespace: str, collection: str) -> ThemisServerError:
    """Return the error for a missing collection."""
    return ThemisServerError(
        ErrorCode.COLLECTION_NOT_FOUND, f"there is no collection {collection!r} in namespace {namespace!r}"
    )


def duplicate_key(entity: str, version: int) -> ThemisServerError:
    """Return the error for creating an entity that already exists; `entity` is its `_id`."""
    return ThemisServerError(ErrorCode.PRECONDITION_FAILED, f"{entity} already exists.", version=version)


def precondition_failed(version: int | None) -> ThemisServerError:
    """Return the error for a failed If-Match or If-None-Match; `version` is None if there is no entity."""
    state = "the entity does not exist" if version is None else f"the entity is at version {version}"
    return ThemisServerError(
        ErrorCode.PRECONDITION_FAILED, f"The precondition does not hold: {state}.", version=version
    )


def snapshot_lost(why: str) -> ThemisServerError:
    """Return the error for a read from a snapshot that no longer exists."""
    return ThemisServerError(
        ErrorCode.SNAPSHOT_LOST, f"the snapshot is lost: {why}; start the read again", retry_after_s=1
    )


def key_reused() -> ThemisServerError:
    """Return the error for an idempotency key that another request has used."""
    return ThemisServerError(ErrorCode.IDEMPOTENCY_KEY_REUSED, "the Idempotency-Key was used by a different request")


def lock_timeout(shard_id: str) -> ThemisServerError:
    """Return the error for a request that gave up waiting for a transaction."""
    return ThemisServerError(
        ErrorCode.LOCK_TIMEOUT,
        f"an entity in {shard_id} stayed locked by an unfinished transaction; nothing was written, so retry",
        retry_after_s=0,
    )


def reservation_timeout(shard_id: str) -> ThemisServerError:
    """Return the error for a command that gave up waiting for a reservation."""
    detail = f"an entity in {shard_id} is reserved by a running transaction; nothing was written, so retry"
    return ThemisServerError(ErrorCode.LOCK_TIMEOUT, detail, retry_after_s=0, reserved=True)


def is_reservation_timeout(error: object) -> bool:
    """Whether an error is a `reservation_timeout`. A reservation ends before a request does, so writers wait on."""
    return isinstance(error, ThemisServerError) and "reserved" in error.fields


def oversized(shard_id: str, bytes_max: int) -> ThemisServerError:
    """Return the error for a command that its sender must split."""
    detail = f"one step would replace more than {bytes_max} bytes in {shard_id}; it was not written, so send less"
    return ThemisServerError(ErrorCode.TRANSACTION_TOO_LARGE, detail, limit=bytes_max, oversized=True)


def is_oversized(error: object) -> bool:
    """Whether an error is `oversized`."""
    return isinstance(error, ThemisServerError) and "oversized" in error.fields


def ranges_moved(shard_id: str, epoch: int) -> ThemisServerError:
    """Return the error for a read that must be routed again, by the token table of `epoch`."""
    detail = f"keys have moved to or from {shard_id} during the read; retry"
    return ThemisServerError(ErrorCode.STALE_EPOCH, detail, epoch=epoch, retry_after_s=0)


def wrong_shard(owner: str | None, epoch: int) -> ThemisServerError:
    """Return the error for a key owned by another node (`owner`: its endpoint, if known) as of topology `epoch`."""
    whom = "another node" if owner is None else owner
    return ThemisServerError(
        ErrorCode.WRONG_SHARD, f"This key belongs to {whom} since topology epoch {epoch}.", owner=owner, epoch=epoch
    )


def body_too_large(limit: int) -> ThemisServerError:
    """Return the error for a request body of more than `limit` bytes."""
    return ThemisServerError(ErrorCode.BODY_TOO_LARGE, f"The body is larger than {limit} bytes.", limit=limit)


def too_many_items(given: int, limit: int) -> ThemisServerError:
    """Return the error for a batch of more than `limit` items."""
    return ThemisServerError(
        ErrorCode.TOO_MANY_ITEMS, f"The batch has {given} items, at most {limit} are allowed.", limit=limit
    )


def batch_response_limit(limit: int) -> ThemisServerError:
    """Return the error for a batch item that does not fit in a response of `limit` bytes."""
    return ThemisServerError(
        ErrorCode.BATCH_RESPONSE_LIMIT,
        "the response size limit is reached; request this item again in a smaller batch",
        limit=limit,
    )


def too_many_requests(detail: str, *, retry_after_s: int = _RETRY_SOON_S) -> ThemisServerError:
    """Return the error for a full queue; `detail` names the limit."""
    return ThemisServerError(ErrorCode.TOO_MANY_REQUESTS, detail, retry_after_s=retry_after_s)


def no_leader(shard_id: str, *, retry_after_s: int = _RETRY_SOON_S) -> ThemisServerError:
    """Return the error for a shard that currently has no leader."""
    return ThemisServerError(
        ErrorCode.NO_LEADER, f"Shard {shard_id} has no leader at the moment.", retry_after_s=retry_after_s
    )


def data_damaged(what: str = "data that the request needs") -> ThemisServerError:
    """Return the error for a read of damaged files."""
    detail = (
        f"{what} is damaged on a node's disk; retry while it is rebuilt from another replica, or restore a backup if "
        "`themis-admin status` reports that there is none"
    )
    return ThemisServerError(ErrorCode.DATA_DAMAGED, detail, retry_after_s=_RETRY_SOON_S)


def not_ready(detail: str, *, retry_after_s: int = _RETRY_SOON_S) -> ThemisServerError:
    """Return the error for a node that is still starting; `detail` names what it is waiting for."""
    return ThemisServerError(ErrorCode.NOT_READY, detail, retry_after_s=retry_after_s)


def shutting_down(*, retry_after_s: int = _RETRY_SOON_S) -> ThemisServerError:
    """Return the error for a node that is shutting down."""
    return ThemisServerError(
        ErrorCode.SHUTTING_DOWN, "The node is shutting down and takes no new requests.", retry_after_s=retry_after_s
    )


def outcome_unknown(detail: str) -> ThemisServerError:
    """Return the error for a write that may or may not have been applied; never report that as a failure."""
    return ThemisServerError(ErrorCode.OUTCOME_UNKNOWN, detail)


def disk_full(free_bytes: int, reserve_bytes: int, needed_bytes: int = 0) -> ThemisServerError:
    """Return the error for a write rejected because it would use the disk reserve; reads still work."""
    refused = f"a write that needs {needed_bytes} is refused" if needed_bytes else "writes are refused"
    return ThemisServerError(
        ErrorCode.DISK_FULL,
        f"The disk has {free_bytes} bytes left and {reserve_bytes} are kept in reserve: {refused}. "
        "Delete data, or make room on the disk.",
        limit=reserve_bytes,
        retry_after_s=10,
    )
