"""Says what is wrong with the documents that a validation has found: its scans keep only their UUIDs."""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from functools import partial
from typing import Final, NamedTuple

from themis_server._generated.urn import uuid_from_bytes, uuid_to_bytes
from themis_server.errors import ErrorCode
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.transactions.foreign_keys.validation import ProvenValues
from themis_server.gateway.transactions.unique.aliases import is_within
from themis_server.metadata.catalog import schema_calls
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.foreign_keys import ForeignKey, InvalidReference
from themis_server.metadata.catalog.schemas import Schema
from themis_server.schema.subschemas import pointer_of
from themis_server.schema.validator import Violation
from themis_server.storage import exact_json, values
from themis_server.storage.pages import Pair
from themis_server.worker.processes.offload import OffloadLimitError

_BYTES_MAX: Final = 4 << 20
_VALIDATION_S_MAX: Final = 1.0
"""A description lists fewer documents if they are this large, or this slow to validate."""
_BATCH: Final = 20
_VIOLATIONS_MAX: Final = 10
"""Of one document."""


class ViolatingDocument(NamedTuple):
    """A stored document, and the rules that it violates."""

    collection: str
    key: str
    violations: list[Violation]


async def explain(
    gateway: Gateway, collection: Collection, revision: int, urns: Sequence[str]
) -> list[ViolatingDocument]:
    """Return, by key, those of some documents that still violate the schema or the graph of a catalog revision.

    The URNs of other collections are skipped. The caller must be allowed to read the collection.

    Raises:
        ThemisServerError: a shard is unreachable.
    """
    rows = await _read(gateway, [urn for urn in urns if urn.startswith(collection.prefix.text)])
    keys = gateway.catalog_sync.catalog.foreign_keys.defined_at(revision, [collection.id])
    violated = await gateway.references.violations(collection, keys, rows, ProvenValues()) if keys and rows else {}
    now_s, found = asyncio.get_running_loop().time, []
    end_s = now_s() + _VALIDATION_S_MAX
    for uuid, stored in rows:
        document = values.document_of(stored)
        violations = [_of_reference(collection, key, document) for key in violated.get((uuid, stored), ())]
        if collection.schema is not None and collection.schema.revision == revision:
            violations += await _of_schema(collection.namespace, collection.schema, document, uuid_from_bytes(uuid))
        if violations:
            key = values.name_of(stored) or uuid_from_bytes(uuid)
            found.append(ViolatingDocument(collection.name, key, violations[:_VIOLATIONS_MAX]))
        if now_s() > end_s:
            break
    return sorted(found, key=lambda one: one.key)


async def _read(gateway: Gateway, urns: Sequence[str]) -> list[Pair]:
    rows, size = list[Pair](), 0
    for start in range(0, len(urns), _BATCH):
        results, _ = await gateway.batches.read(BACKGROUND, urns[start : start + _BATCH])
        for urn, stored, error in results:
            if error is not None and error.code not in (ErrorCode.ENTITY_NOT_FOUND, ErrorCode.BATCH_RESPONSE_LIMIT):
                raise error
            if stored is not None:
                rows.append((uuid_to_bytes(urn.rpartition(":")[2]), stored))
                if (size := size + len(stored)) > _BYTES_MAX:
                    return rows
    return rows


async def _of_schema(namespace: str, schema: Schema, document: bytes, uuid: str) -> list[Violation]:
    try:
        work = partial(Schema.stored_violations, document=document, uuid=uuid)
        return await schema_calls.call(namespace, schema, document, work)
    except OffloadLimitError as error:
        return [schema_calls.over_limit(error)]


def _of_reference(child: Collection, key: ForeignKey, document: bytes) -> Violation:
    try:
        reference = key.reference(exact_json.decode_value(document))
        assert reference is not None
        message = f"it refers to {reference.id}, which does not exist"
        if any([is_within(key, index.fields) for index in child.unique]):
            message += ", or to which another document refers against a unique index"
    except InvalidReference as error:
        message = str(error)
    path = key.fields[0].split(".")
    return Violation(path[0], pointer_of(path), key.name, message)
