"""The table of which jobs exclude which other jobs and catalog changes. `running_jobs` finds those jobs."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Final, Literal, TypeAlias

from themis_server.errors import ErrorCode, ThemisServerError, namespace_converting
from themis_server.metadata.catalog.keys import COLLECTIONS

Operation: TypeAlias = Literal[
    "alter", "rebalance", "convert", "truncate", "rename", "redefine", "recover", "resume a cascade in"
]

EXCLUSIONS: Final[Mapping[Operation, Mapping[str, ErrorCode]]] = {
    "alter": {"conversion": ErrorCode.NAMESPACE_CONVERTING},  # any change of the catalog's collections, also a drop
    "rebalance": {"rebalance": ErrorCode.REBALANCE_CONFLICT},
    "convert": dict.fromkeys(("schema_change", "restore", "cascade", "index_build"), ErrorCode.CONVERSION_CONFLICT),
    "truncate": {"restore": ErrorCode.RESTORE_CONFLICT, "cascade": ErrorCode.REQUIRED_BY_CONSTRAINT},
    "rename": {"restore": ErrorCode.RESTORE_CONFLICT, "cascade": ErrorCode.REQUIRED_BY_CONSTRAINT},
    "redefine": {"cascade": ErrorCode.SCHEMA_CHANGE_CONFLICT},  # by a schema change, which may refuse its next step
    "recover": {"conversion": ErrorCode.NAMESPACE_CONVERTING},  # it may yet refill the collection
    "resume a cascade in": {"restore": ErrorCode.RESTORE_CONFLICT},  # some children may not be published yet
}
"""For each operation, the kinds of job that exclude it, and the error that it gets."""


def require_compatible(operation: Operation, kind: str, detail: str, **fields: Any) -> None:
    """Refuse an operation if it is excluded by a job that the caller has found itself."""
    if (code := EXCLUSIONS[operation].get(kind)) is not None:
        raise ThemisServerError(code, detail, **fields)


def require_alterable(converting: Iterable[str], keys: Sequence[str]) -> None:
    """Refuse a change that compares the catalog key of a collection, even a new one, in a `converting` namespace."""
    for name in converting:
        if any([key.startswith(f"{COLLECTIONS}{name}/") for key in keys]):
            read_only = namespace_converting(name)
            require_compatible("alter", "conversion", read_only.detail, **read_only.fields)
