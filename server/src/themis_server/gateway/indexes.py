"""How far indexes are built, over all shards."""

from __future__ import annotations

from collections.abc import Mapping

from themis_server.gateway.shards import Shards
from themis_server.metadata.catalog import Collection
from themis_server.shard.read_guard import STRONG


async def parts_built(shards: Shards, collection: Collection) -> Mapping[int, float]:
    """Return which part of a collection each of its indexes has, by its number: 1 only if every shard is done.

    Raises:
        ThemisServerError: some shards cannot be asked; it names them.
    """
    if not collection.indexes:
        return {}
    numbers = [index.number for index in collection.indexes]
    found: dict[int, list[tuple[int, float]]] = {number: [] for number in numbers}
    for _, counted in shards.answered(await shards.count([collection.id], STRONG, with_indexes=True)):
        (parts,) = counted.built or ({},)
        for number in numbers:
            found[number].append((counted.counts[0], parts.get(number, 0.0)))
    return {number: _together(parts) for number, parts in found.items()}


def _together(parts: list[tuple[int, float]]) -> float:
    if all(part == 1 for _, part in parts):
        return 1.0
    entities = sum(count for count, _ in parts)
    # What has everything but a shard that was not told yet is not done.
    return min(sum(count * part for count, part in parts) / entities, 0.9999) if entities else 0.0
