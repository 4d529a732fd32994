"""The errors of foreign keys. Children and parents are given by their `_id`."""

from __future__ import annotations

from typing import Final

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.transactions.write_buffer import too_large
from themis_server.metadata.catalog.foreign_keys import ForeignKey

CASCADE_DEPTH_MAX: Final = 100
"""Each level takes several round trips, during which the locks are held."""
DELETE_ALONE: Final = "delete the parent outside a transaction"
DELETED: Final = "is deleted by the same transaction"


class ForeignKeyError(ThemisServerError):
    """A foreign_key_violation, with what it takes to redact it for a restricted caller."""

    key: ForeignKey
    is_of_delete = False
    """Whether the caller has deleted the parent, rather than written the child."""
    quotes_child = False
    """Whether it may have any value of the child."""


def id_of(collection: str, name: str, uuid: bytes) -> str:
    """Return the `_id` of an entity."""
    return f"{collection}/{name or uuid_from_bytes(uuid)}"


def violation(key: ForeignKey, detail: str, child: str, **fields: str) -> ForeignKeyError:
    """Return a foreign_key_violation with the members that programs read."""
    detail = f"{key} is violated: {detail}"
    error = ForeignKeyError(ErrorCode.FOREIGN_KEY_VIOLATION, detail, constraint=key.name, child=child, **fields)
    error.key = key
    return error


def orphan(key: ForeignKey, child: str, parent: str, problem: str) -> ThemisServerError:
    """Return the error for a write of a child whose parent has a problem, such as "does not exist"."""
    return violation(key, f"{child} refers to {parent}, which {problem}", child, parent=parent)


def undeletable(key: ForeignKey, child: str, parent: str, cause: ThemisServerError | None = None) -> ThemisServerError:
    """Return the error for a delete that a child prevents; `cause` is why set null would make that invalid."""
    problem = "still refers to it" if cause is None else f"cannot lose its reference, because {cause.detail}"
    error = violation(key, f"{parent} cannot be deleted: {child} {problem}", child, parent=parent)
    error.is_of_delete, error.quotes_child = True, cause is not None
    return error


def ambiguous_rewrite(key: ForeignKey, child: str, parent: str) -> ThemisServerError:
    """Return the error for a parent that is deleted and put again, by a transaction without a cascade timing."""
    detail = (
        f"{parent} is deleted and written again while {child} depends on it; set the transaction's option cascades "
        "to 'deferred' to keep its children, or to 'immediate' to apply on_delete to them"
    )
    error = violation(key, detail, child, parent=parent)
    error.is_of_delete = True
    return error


def check_depth(depth: int) -> None:
    """Raise transaction_too_large if a cascade may not delete rows so many levels below the requested one."""
    if depth > CASCADE_DEPTH_MAX:
        raise too_large(f"cascades through more than {CASCADE_DEPTH_MAX} levels", CASCADE_DEPTH_MAX)


def with_cascades(error: ThemisServerError, **fields: int) -> ThemisServerError:
    """Reword a transaction_too_large that is due to cascades. With the parent's `version` it can go on alone."""
    detail = f"with the cascades of its deletes, {error.detail}, delete children first, or {DELETE_ALONE}"
    return ThemisServerError(error.code, detail, **error.fields, **fields)
