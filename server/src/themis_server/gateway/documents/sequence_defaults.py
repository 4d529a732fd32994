"""Gives documents the numbers of the sequences that their schema names, before they are validated.

Numbers are committed on their own, for a whole batch at once, so a write that fails leaves a gap.
"""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import Awaitable, Callable, Iterable, Sequence
from itertools import count

from msgspec.structs import replace

from themis_server._generated.urn import UrnPrefix, uuid_from_bytes
from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.gateway.pacer import Pacer
from themis_server.metadata.catalog.catalog import Catalog, Collection
from themis_server.metadata.catalog.collection import SEQUENCES
from themis_server.metadata.catalog.conflicts import retry_conflicts
from themis_server.metadata.catalog.records import CollectionOptions
from themis_server.metadata.catalog.schemas import Schema
from themis_server.schema.generated import with_values
from themis_server.storage.writes import Write, WriteOp

TakeNumbers = Callable[[str, str, int], Awaitable[int]]
"""Takes so many consecutive numbers of a namespace's sequence, and returns the first."""


async def no_sequences(namespace: str, sequence: str, count: int) -> int:
    """The `TakeNumbers` of a node that is still starting."""
    raise not_ready("this node does not serve sequences yet; retry")


async def create_sequences(catalog: Catalog, namespace: str, now_ms: int) -> None:
    """Create a namespace's collection of sequences unless it exists, also where writes create no collections."""
    prefix = UrnPrefix("document", namespace, SEQUENCES)
    try:
        await retry_conflicts(lambda: catalog.create_collection(prefix, CollectionOptions(), now_ms))
    except ThemisServerError as error:
        if error.code != ErrorCode.COLLECTION_EXISTS:
            raise


async def with_numbers(
    take: TakeNumbers, namespace: str, schema: Schema | None, writes: Sequence[Write]
) -> Sequence[Write]:
    """Return writes to one collection with the numbers that their documents lack, which ascend in their order.

    Raises:
        ThemisServerError: not_ready; schema_violation, if a sequence is exhausted or suspended.
    """
    if schema is None or not schema.sequences:
        return writes
    lacking, pacer = dict[int, list[str]](), Pacer()
    for at, write in enumerate(writes):
        if pacer.is_due(write.document):
            await asyncio.sleep(0)
        if write.op == WriteOp.PUT:
            lacking[at] = schema.lacking_numbers(write.document, uuid_from_bytes(write.uuid), write.name)
    needed = Counter([schema.sequences[attribute] for attributes in lacking.values() for attribute in attributes])
    numbers = {sequence: count(await take(namespace, sequence, size)) for sequence, size in needed.items()}
    numbered = list(writes)
    for at, attributes in lacking.items():
        if values := {attribute: next(numbers[schema.sequences[attribute]]) for attribute in attributes}:
            if pacer.is_due(writes[at].document):
                await asyncio.sleep(0)
            numbered[at] = replace(writes[at], document=with_values(writes[at].document, values))
    return numbered


async def with_numbers_in(take: TakeNumbers, collections: Iterable[Collection], writes: list[Write]) -> None:
    """Like `with_numbers`, in place, for writes to several collections."""
    for collection in collections:
        if collection.schema is not None and collection.schema.sequences:
            positions = [at for at, write in enumerate(writes) if write.collection == collection.id]
            own = await with_numbers(take, collection.namespace, collection.schema, [writes[at] for at in positions])
            for at, write in zip(positions, own, strict=True):
                writes[at] = write
