"""Looks for the documents that a new vector index would never find, because their vectors do not fit it."""

from __future__ import annotations

from typing import Final

from msgspec.structs import replace

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode
from themis_server.gateway.facade import Gateway
from themis_server.jobs.execution import Execution
from themis_server.maintenance.routed_indexes.range_scan import RangeScan
from themis_server.maintenance.routed_indexes.targets import handle_of
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.records import BuildFailure, IndexRecord
from themis_server.storage import values

_EXAMPLES_MAX: Final = 10


async def check_vectors(
    gateway: Gateway, collection: Collection, index: IndexRecord, execution: Execution
) -> IndexRecord:
    """Return the index as checked, with what was found as its `violation`; raises `ThemisServerError`."""
    service, attribute = gateway.transaction_service, index.vector_attribute
    await service.fence(collection, gateway.catalog_sync.catalog.revision)  # from here on, writers refuse such vectors
    total = sum((await gateway.scanner.count(handle_of(collection)))[0].values())
    scan, count, examples = RangeScan(service.shards, collection.id, None, execution.checkpoint), 0, list[str]()
    while not scan.is_finished:
        execution.report(min(scan.rows_read, total), total, "checking the vectors")
        for uuid, stored in sorted(await scan.read()):
            if (problem := attribute.problem(values.document_of(stored))) is not None:
                count += 1
                if count <= _EXAMPLES_MAX:
                    examples.append(f"that of {values.name_of(stored) or uuid_from_bytes(uuid)} {problem}")
    if not count:
        return replace(index, is_checked=True)
    detail = (
        f"the vector index {index.name} needs {index.dimensions} numbers in {attribute.name}, so it cannot find "
        f"{count:,} of the documents of {collection.name}: {', '.join(examples)}; "
        "replace or remove these vectors, then create the index again"
    )
    failure = BuildFailure(ErrorCode.SCHEMA_VIOLATION, detail, {"violations": []}, [])
    return replace(index, is_checked=True, violation=failure)
