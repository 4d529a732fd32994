"""Finds the jobs that exclude an operation on a collection, by the table in `exclusions`.

A job is detected by what it has put into the catalog, not by its job record. The transaction of a change can compare
those catalog keys. A rebalance is likewise detected by its single key.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Final

from themis_server.errors import ThemisServerError
from themis_server.metadata.catalog.catalog import Catalog, Collection
from themis_server.metadata.catalog.exclusions import EXCLUSIONS, Operation


def conflict(catalog: Catalog, operation: Operation, collections: Iterable[Collection]) -> ThemisServerError | None:
    """Return the error for an operation that a job excludes from one of some collections."""
    for collection in collections:
        for kind, code in EXCLUSIONS[operation].items():
            for why in _JOBS[kind](catalog, collection):
                return ThemisServerError(code, f"cannot {operation} {collection.namespace}/{collection.name}: {why}")
    return None


def require_allowed(catalog: Catalog, operation: Operation, collections: Iterable[Collection]) -> None:
    """Raise the `conflict`, if there is one."""
    if (error := conflict(catalog, operation, collections)) is not None:
        raise error


def _restores(_: Catalog, collection: Collection) -> Iterator[str]:
    if collection.record.staged_for:
        yield "it is an unfinished restore or import; finish or drop it first"


def _cascades(catalog: Catalog, collection: Collection) -> Iterator[str]:
    ancestors, seen = [collection], {collection.id}
    for ancestor in ancestors:
        for cascade in ancestor.record.cascades:
            yield f"{cascade.id} is being deleted with its children; wait for that delete"
        parents = catalog.foreign_keys.parents_of(ancestor.id) - seen
        ancestors += [catalog.by_id[number] for number in parents]
        seen |= parents


def _index_builds(catalog: Catalog, collection: Collection) -> Iterator[str]:
    defined = catalog.indexes.get(collection.id)
    for index in () if defined is None else defined.record.indexes:
        if index.failure is None and not index.is_built:
            yield f"its index {index.name} is being built; wait for it"


def _schema_changes(catalog: Catalog, collection: Collection) -> Iterator[str]:
    for change in catalog.schema_changes.active.values():
        if change.namespace == collection.namespace:
            yield f"its namespace has the schema change {change.name}; wait for that job, or cancel it"


def _conversions(catalog: Catalog, collection: Collection) -> Iterator[str]:
    if collection.namespace in catalog.converting:
        yield "its namespace is being converted; wait for that"


_JOBS: Final[Mapping[str, Callable[[Catalog, Collection], Iterator[str]]]] = {
    "restore": _restores,
    "cascade": _cascades,
    "index_build": _index_builds,
    "conversion": _conversions,
    "schema_change": _schema_changes,
}
