"""Describes what a copy from the history creates: the earlier documents, under the present definitions."""

from __future__ import annotations

import msgspec
from msgspec.structs import replace

from themis_server.backup.definitions import CollectionDefinition, Definitions, describe_part
from themis_server.backup.errors import listed
from themis_server.backup.plan import without_expiry
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.jobs.record import Job
from themis_server.metadata.catalog.catalog import Catalog, Collection
from themis_server.metadata.catalog.keys import COLLECTIONS, namespace_key
from themis_server.metadata.catalog.quotas import check_collections
from themis_server.metadata.stores.protocol import MetadataStore
from themis_server.statemachine.history.restore_points import RestorePoint


class CopyTask(msgspec.Struct, frozen=True):
    """Stored in the record of its job."""

    namespace: str
    collections: list[int]
    point: RestorePoint
    new_name: str
    is_of_namespace: bool
    """Whether `new_name` is that of a namespace, rather than of a collection in the same one."""
    where: str
    created_ms: int
    """Tells a namespace that the job has created."""
    is_whole: bool = False
    """Whether it has all rows of all collections of the namespace, so that their references hold."""
    notes: list[str] = []
    fingerprint: bytes = b""
    """Of the request, for its idempotency key."""

    @property
    def target_namespace(self) -> str:
        """Where the collections are created."""
        return self.new_name if self.is_of_namespace else self.namespace


def task_of(job: Job) -> CopyTask:
    """Return the task in a job's record."""
    return msgspec.json.decode(str(job.payload["task"]), type=CopyTask)


def source_of(catalog: Catalog, number: int) -> Collection:
    """Return a collection that is being copied; raises history_unavailable."""
    if (collection := catalog.by_id.get(number)) is None:
        raise ThemisServerError(ErrorCode.HISTORY_UNAVAILABLE, "a collection has been dropped, truncated or replaced")
    return collection


async def require_free(catalog: Catalog, store: MetadataStore, task: CopyTask) -> None:
    """Raise unless the name of a copy is free, and a quota leaves room for it."""
    if task.is_of_namespace:
        if task.new_name in catalog.namespaces:
            detail = f"the namespace {task.new_name!r} already exists; choose another name for the copy"
            raise ThemisServerError(ErrorCode.NAMESPACE_EXISTS, detail)
    elif task.new_name in catalog.collections.get(task.namespace, {}):
        detail = f"the collection {task.new_name!r} already exists; choose another name for the copy"
        raise ThemisServerError(ErrorCode.COLLECTION_EXISTS, detail)
    elif task.namespace in catalog.quotas:
        await check_collections(store, namespace_key(task.namespace), f"{COLLECTIONS}{task.namespace}/", task.new_name)


def definitions_of(catalog: Catalog, task: CopyTask, notes: list[str]) -> Definitions:
    """Return the definitions of a copy, in the order of their sources' ids, and note what they leave out."""
    source = describe_part(catalog, task.namespace, [source_of(catalog, number) for number in task.collections])
    target, record = task.target_namespace, source.namespaces[task.namespace]
    collections = [replace(_frozen(one, task), namespace=target) for one in source.collections]
    if names := [one.name for one in source.collections if without_expiry(one) != one]:
        notes.append(f"the TTL indexes of {listed(names)} are left out, so that nothing in the copy expires")
    has_keys = any([one.schema and one.schema.foreign_keys for one in source.collections])
    if not task.is_whole and (has_keys or (task.is_of_namespace and source.graphs)):
        notes.append("the copy is not of the whole namespace, so it has no foreign keys and no graphs")
    if not task.is_of_namespace:
        return Definitions({target: record}, [replace(one, name=task.new_name) for one in collections])
    notes.append(f"{target} gets no grants or roles, and URNs still name {task.namespace}, except at the ends of edges")
    graphs = [replace(one, namespace=target) for one in source.graphs if task.is_whole]
    queries = [replace(one, namespace=target) for one in source.queries]
    return Definitions({target: replace(record, created_ms=0)}, collections, graphs, queries)


def _frozen(definition: CollectionDefinition, task: CopyTask) -> CollectionDefinition:
    """Return a definition under which the copy stays as it was, and is valid."""
    schema = definition.schema
    if schema is not None and not task.is_whole:
        schema = replace(schema, foreign_keys=())
    return replace(without_expiry(definition), record=replace(definition.record, cascades=()), schema=schema)
