"""Index build progress across all shards."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping, Sequence

from themis_server.derived.search_indexes import BuildStatus
from themis_server.gateway.shards.operations import Shards
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.shard.consistency.read_guard import STRONG

SearchStatus = Callable[[int, Sequence[IndexRecord]], Awaitable[Mapping[int, BuildStatus]]]
"""Returns how far the nodes have built the search indexes among a collection's indexes."""


async def build_progress(shards: Shards, collection: Collection) -> Mapping[int, float]:
    """Return the built fraction of each index by its number: 1 only if every shard is done.

    Raises:
        ThemisServerError: some shards are unreachable; it names them.
    """
    if not collection.indexes:
        return {}
    numbers = [index.number for index in collection.indexes]
    found: dict[int, list[tuple[int, float]]] = {number: [] for number in numbers}
    for _, counted in shards.responses(await shards.count([collection.id], STRONG, with_indexes=True)):
        (parts,) = counted.built or ({},)
        for number in numbers:
            found[number].append((counted.counts[0], parts.get(number, 0.0)))
    return {number: _weighted(parts) for number, parts in found.items()}


def _weighted(parts: list[tuple[int, float]]) -> float:
    if all(part == 1 for _, part in parts):
        return 1.0
    entities = sum(count for count, _ in parts)
    # An empty shard that lacks the index still makes it incomplete.
    return min(sum(count * part for count, part in parts) / entities, 0.9999) if entities else 0.0
