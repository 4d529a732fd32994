"""Runs a round of a query's probes: groups them by the shards that they read, and sends all groups at once."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Sequence
from itertools import chain, compress

from themis_server.gateway.lookups.routed_reads import RoutedReader
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.indexes.secondary.routes import IndexRoute
from themis_server.query.scatter.probes import (
    DEFERRED,
    UNUSABLE,
    IndexProbe,
    KeyProbe,
    Matches,
    Probe,
    RoutedProbe,
    ScanProbe,
    Status,
    ValueProbe,
)
from themis_server.shard.reads.probe_reader import DOCUMENTS_MAX
from themis_server.storage.placement import placement_key


async def run_probes(
    reads: ReadSession, router: RoutedReader, probes: Sequence[Probe], bytes_max: int
) -> list[Matches]:
    """Return the result of each probe; raises `ThemisServerError`."""
    by_key = [probe for probe in probes if isinstance(probe, KeyProbe)]
    by_route: dict[tuple[int, IndexRoute], list[RoutedProbe]] = {}
    for routed in [probe for probe in probes if isinstance(probe, RoutedProbe)]:
        by_route.setdefault((routed.collection.id, routed.lookup.route), []).append(routed)
    others = [probe for probe in probes if isinstance(probe, IndexProbe | ScanProbe)]
    shards = {one: tuple(reads.shard_map.shards_of([one])) for one in {probe.collection for probe in others}}
    by_shards: dict[tuple[str, ...], list[IndexProbe | ScanProbe]] = {}
    for probe in others:
        by_shards.setdefault(shards[probe.collection], []).append(probe)
    calls: list[Awaitable[list[Matches]]] = [_fetch(reads, probe, bytes_max) for probe in by_key]
    calls += [_look_up(reads, router, some) for some in by_route.values()]
    calls += [reads.scatter(some, shard_ids, bytes_max) for shard_ids, some in by_shards.items()]
    if len(calls) == 1:
        return await calls[0]
    sent: list[Probe] = [*by_key, *chain.from_iterable(by_route.values()), *chain.from_iterable(by_shards.values())]
    results = dict(zip(sent, chain.from_iterable(await asyncio.gather(*calls)), strict=True))
    return [results[probe] for probe in probes]


async def _fetch(reads: ReadSession, probe: KeyProbe, bytes_max: int) -> list[Matches]:
    """After a strong scatter, ask few nodes. Ordinary replica reads would start periodic barriers on each."""
    shard_map, collection = reads.shard_map, probe.collection.id
    if len(probe.uuids) <= DOCUMENTS_MAX and reads.has_synced_all:
        entities = [(shard_map.groups[shard_map.owner(placement_key(collection, uuid))], uuid) for uuid in probe.uuids]
        found = await reads.scatter([ValueProbe(collection, tuple(entities))], tuple(shard_map.groups), bytes_max)
        if not found[0].status:
            return found
    values = await reads.fetch(probe.collection, b"".join(probe.uuids))
    return [Matches(Status.OK, len(values), list(compress(probe.uuids, values)), list(filter(None, values)))]


async def _look_up(reads: ReadSession, router: RoutedReader, probes: Sequence[RoutedProbe]) -> list[Matches]:
    served = await router.lookup_all(reads, probes[0].collection, [probe.lookup for probe in probes])
    results = {lookup: UNUSABLE if found is None else Matches(routed=found) for lookup, found in served.items()}
    return [results.get(probe.lookup, DEFERRED) for probe in probes]
