"""Looks up several values of a unique or global index as of one moment, for IN and OR.

Their shards are read at different times, so a document that changes from one value to another could be missed. That
change removes a claim or a copy, which raises the version vector of its shard (`statemachine.index_dependencies`). So
the vectors are read first, and the result counts only if the lookups see no higher ones.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping, Sequence

from msgspec.structs import replace

from themis_server.gateway.provenance import Provenance
from themis_server.gateway.read_session import ReadSession
from themis_server.indexes.secondary.entries import Span
from themis_server.indexes.secondary.routes import RoutedLookup, RoutedMatches
from themis_server.statemachine.index_dependencies import VersionVector
from themis_server.storage.placement import placement_key

LookUp = Callable[[ReadSession, Sequence[RoutedLookup]], Awaitable[Mapping[RoutedLookup, RoutedMatches | None]]]


class _VectorRecorder(Provenance):
    """Also keeps the highest dependencies apart from the versions that were read."""

    def __init__(self, me: str) -> None:
        super().__init__(me)
        self.vector: dict[int, int] = {}

    def add_dependencies(self, vector: VersionVector) -> None:
        super().add_dependencies(vector)
        self.vector = dict(sorted([*self.vector.items(), *vector]))


async def read_union(
    reads: ReadSession, collection: int, hidden: int, union: RoutedLookup, look_up: LookUp
) -> RoutedMatches | None:
    """Return the matches in scan order; None after a concurrent change, or if reading all shards is as cheap."""
    spans: dict[bytes, tuple[Span, ...]] = {}
    for key, span in zip(union.keys, union.spans, strict=True):
        spans[key] = (*spans.get(key, ()), span)
    shard_map = reads.shard_map
    if 2 * len(spans) > len(shard_map.groups):
        return None
    lookups = [replace(union, keys=(key,) * len(some), spans=some, is_union=False) for key, some in spans.items()]
    first, second, recorder = reads.latest(), reads.latest(), _VectorRecorder(reads.provenance.local_node_id)
    first.provenance = second.provenance = recorder
    await first.read(hidden, b"".join(spans))
    before = recorder.vector
    found = list(filter(None, (await look_up(second, lookups)).values()))
    reads.provenance.merge(recorder)
    reads.advance(recorder)
    if recorder.vector != before or len(found) < len(lookups):
        return None
    pairs = dict([pair for one in found for pair in one.pairs])
    order = sorted([(shard_map.groups[shard_map.owner(placement_key(collection, uuid))], uuid) for uuid in pairs])
    return RoutedMatches([(uuid, pairs[uuid]) for _, uuid in order], claims=found[0].claims)
