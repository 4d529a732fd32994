"""Looks up several values of a global index, or of unique ones, as of one moment, for IN, OR and foreign keys.

Their shards are read at different times, so a document that changes from one value to another could be missed. That
change removes a claim or a copy, which raises the version vector of its shard
(`statemachine.state.index_dependencies`). So the vectors are read first, and the result counts only if the lookups
see no higher ones.

The copies of one foreign key tolerate most writes. A document that changes its spelling is missed only if one shard
shows that transaction and another does not. Reads wait for intents, so it reached the latter after the vectors were
read, and has raised that shard's version in the vector of the former.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Mapping, Sequence
from itertools import chain
from typing import Final

import msgspec

from themis_server.gateway.reads.read_session import ReadSession
from themis_server.gateway.request.provenance import Provenance
from themis_server.indexes.secondary.routes import IndexRoute, RoutedLookup, RoutedMatches
from themis_server.statemachine.state.index_dependencies import VersionVector
from themis_server.storage.placement import placement_key

_ATTEMPTS_MAX: Final = 3

LookUp = Callable[[ReadSession, Sequence[RoutedLookup]], Awaitable[Mapping[RoutedLookup, RoutedMatches | None]]]


class _VectorRecorder(Provenance):
    """Also keeps the highest dependencies apart from the versions that were read."""

    value_shards: Mapping[int, str] = {}
    """The shards of the values, by Raft group."""
    vector: dict[int, int] = msgspec.field(default_factory=dict)
    mutual: list[tuple[int, int]] = msgspec.field(default_factory=list)
    """The dependencies of those shards on each other."""

    def add_dependencies(self, vector: VersionVector, shard_ids: tuple[str, ...] = ()) -> None:
        super().add_dependencies(vector)
        self.vector = dict(sorted([*self.vector.items(), *vector]))
        shards = self.value_shards
        self.mutual += [
            (group, version) for group, version in vector if group in shards and (shards[group],) != shard_ids
        ]


async def read_unions(
    reads: ReadSession,
    collection: int,
    hidden: Mapping[IndexRoute, int],
    unions: Sequence[RoutedLookup],
    look_up: LookUp,
) -> dict[RoutedLookup, RoutedMatches | None]:
    """Return the matches in scan order; None after a concurrent change, or if reading all shards is as cheap."""
    results: dict[RoutedLookup, RoutedMatches | None] = dict.fromkeys(unions)
    keys = dict.fromkeys([(hidden[one.route], key) for union in unions for one in union.parts for key in one.keys])
    shard_map, are_keys = reads.shard_map, all([one.is_one_key for one in unions])
    shards = {shard_map.groups[one]: one for one in [shard_map.owner(placement_key(*key)) for key in keys]}
    if len(unions) > 1 and (not are_keys or len(shards) == len(shard_map.groups)):  # a join has many values
        return results
    if not are_keys and 2 * len(keys) > len(shard_map.groups):
        return results
    # The reader of copies merges ordered matches and adds up counts.
    pending = {one: [one] if one.is_one_key and not one.route.is_unique else one.by_value() for one in unions}
    recorded = reads.latest()
    recorded.provenance = recorder = _VectorRecorder(reads.provenance.local_node_id, value_shards=shards)
    await asyncio.gather(
        *[recorded.read(one, b"".join([key for of, key in keys if of == one])) for one in hidden.values()]
    )
    for _ in range(_ATTEMPTS_MAX if are_keys else 1):
        if not any(results.values()):
            recorder.stamps.clear()  # no result comes from the reads so far
        before, attempted, pending = recorder.vector, pending, {}
        served = await look_up(recorded.latest(), list(dict.fromkeys(chain.from_iterable(attempted.values()))))
        for union, lookups in attempted.items():
            if len(found := list(filter(None, map(served.get, lookups)))) < len(lookups):
                continue
            matches = found[0] if len(found) == 1 else _merged(reads, collection, found)
            if recorder.vector == before or _has_all_spellings(union, matches, recorder.mutual, before):
                results[union] = matches
            else:
                pending[union] = lookups
        if not pending:
            break
    if not any(results.values()):
        recorder.stamps.clear()
    reads.provenance.merge(recorder)
    reads.advance(recorder)
    return results


def _has_all_spellings(
    union: RoutedLookup, matches: RoutedMatches, mutual: Sequence[tuple[int, int]], before: Mapping[int, int]
) -> bool:
    """Whether the matches of a foreign key are right despite concurrent writes to their shards."""
    if not union.is_one_key or matches.is_merged:  # a document that has left and returned may be there twice
        return False
    if union.route.is_unique:  # no other document can take a spelling of a key that has a holder
        return len(matches.pairs) == 1
    return all([version <= before.get(group, 0) for group, version in mutual])


def _merged(reads: ReadSession, collection: int, found: Sequence[RoutedMatches]) -> RoutedMatches:
    shard_map, pairs = reads.shard_map, dict([pair for one in found for pair in one.pairs])
    order = sorted([(shard_map.groups[shard_map.owner(placement_key(collection, uuid))], uuid) for uuid in pairs])
    return RoutedMatches([(uuid, pairs[uuid]) for _, uuid in order], claims=found[0].claims)
