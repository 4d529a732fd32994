"""The documents that violate a schema or a graph, as the API describes them."""

from __future__ import annotations

from collections.abc import Sequence

import msgspec

from themis_server._generated import models
from themis_server.gateway.ddl.violations import explain
from themis_server.gateway.facade import Gateway
from themis_server.metadata.catalog.catalog import Collection


async def violating_documents(
    gateway: Gateway, collections: Sequence[Collection], revision: int, urns: Sequence[str]
) -> list[models.ViolatingDocument] | None:
    """Describe the documents of some URNs; None if there are no URNs. Raises as `explain`."""
    if not urns:
        return None
    return [
        models.ViolatingDocument(
            collection=found.collection,
            key=found.key,
            violations=[models.Violation(**msgspec.structs.asdict(one)) for one in found.violations],
        )
        for collection in collections
        for found in await explain(gateway, collection, revision, urns)
    ]
