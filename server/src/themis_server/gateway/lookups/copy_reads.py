"""Reads the copies of a global index, with one probe in the shard of each value.

Where a partial copy does not suffice, its document is read a moment later. If its indexed values have changed by then,
the lookup starts again: leaving it out would give a wrong top-k.
"""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from functools import lru_cache
from itertools import compress
from typing import Final

from msgspec.structs import replace

from themis_server.gateway.reads.read_session import ReadSession
from themis_server.indexes.secondary.digests import digest_of
from themis_server.indexes.secondary.entries import Index, ScanOrder
from themis_server.indexes.secondary.lookup import MATCHES_ALWAYS_ALLOWED
from themis_server.indexes.secondary.ordered import position_of
from themis_server.indexes.secondary.routes import CURSOR_UUID, RoutedLookup, RoutedMatches
from themis_server.query.indexing.claims import value_digests
from themis_server.query.indexing.copies import original_of
from themis_server.query.indexing.extractor import EntryExtractor
from themis_server.query.scatter.probes import IndexProbe, Matches, Status, merge_matches
from themis_server.query.store import Collection
from themis_server.storage.placement import placement_key

_ATTEMPTS_MAX: Final = 3
_SHORT_BYTES_MAX: Final = 1 << 20
_BYTES_MAX: Final = 8 << 20
_LONG_LOOKUPS_MAX: Final = 4
_YIELD_EVERY: Final = 500

_Results = dict[RoutedLookup, RoutedMatches | None]


def _first_matches(found: Matches, order: ScanOrder | None) -> Matches:
    """Keep the wanted matches of several shards, and none that an unread entry of one of them could precede."""
    if order is None:
        return found
    positions, horizon = [position_of(key, order) for key in found.keys], found.horizon
    if 0 < order.wanted < len(positions) and (last := sorted(positions)[order.wanted - 1]) < max(positions):
        horizon = last if horizon is None else min(horizon, last)
    kept = [horizon is None or position <= horizon for position in positions]
    keys, values = list(compress(found.keys, kept)), list(compress(found.values, kept))
    return replace(found, keys=keys, values=values, horizon=horizon)


@lru_cache(1024)
def _empty_key(index: Index, namespace: str) -> bytes:
    """Return the routing key of a document without attributes; empty if the index omits it."""
    found = EntryExtractor(index, namespace).field_values({})
    return digest_of(found[0][:1], index.is_legacy) if found else b""


class CopyReader:
    """Strong reads of one global index for one query."""

    def __init__(self, reads: ReadSession, collection: Collection, copies: int, attempt: int = 1) -> None:
        self._reads = reads
        self._collection = collection
        self._copies = copies
        self._attempt = attempt
        self._partial: set[bytes] = set()
        """The documents whose copies were found to be partial."""

    async def one(self, lookup: RoutedLookup) -> RoutedMatches | None:
        """Return the matches of a lookup; None if there are too many, or the copies are not where they were."""
        return (await self.many([lookup]))[lookup]

    async def many(self, lookups: Sequence[RoutedLookup]) -> _Results:
        """Like `one`, with one request to each shard; without some lookups after the first, if they do not fit."""
        results: _Results = {}
        if lookups[0].route.index.inputs:
            results = dict.fromkeys(filter(self._finds_cursor, lookups))
        wanted = {lookup: self._probes(lookup) for lookup in lookups if lookup not in results}
        by_shard: dict[str, list[IndexProbe]] = {}
        for probes in wanted.values():
            for shard_id, probe in probes:
                by_shard.setdefault(shard_id, []).append(probe)
        calls = [self._reads.scatter(some, (shard_id,), _SHORT_BYTES_MAX) for shard_id, some in by_shard.items()]
        responses = [await calls[0]] if len(calls) == 1 else await asyncio.gather(*calls)
        answers = {shard_id: iter(found) for shard_id, found in zip(by_shard, responses, strict=True)}
        long_lookups = 0
        for lookup, probes in wanted.items():
            parts = [next(answers[shard_id]) for shard_id, _ in probes]
            if any([part.status is Status.DEFERRED for part in parts]):
                continue
            long = [at for at, part in enumerate(parts) if part.status is Status.TOO_LONG or not all(part.values)]
            if long and (len(parts) == 1 or lookup.is_one_key):
                if (long_lookups := long_lookups + 1) > _LONG_LOOKUPS_MAX:
                    continue
                for at in long:
                    parts[at] = await self._read_long(lookup, *probes[at])
            results[lookup] = await self._matches(lookup, parts)
        if self._partial:
            await self._add_documents(results)
        return results

    def _finds_cursor(self, lookup: RoutedLookup) -> bool:
        """Whether it may match the cursor of the build, for which an expression has the value of an empty document."""
        key, owner = _empty_key(lookup.route.index, self._collection.namespace), self._reads.shard_map.owner
        return key in lookup.keys and len({owner(placement_key(self._copies, one)) for one in (key, CURSOR_UUID)}) == 1

    def _probes(self, lookup: RoutedLookup) -> list[tuple[str, IndexProbe]]:
        by_shard: dict[str, list[int]] = {}
        for at, key in enumerate(lookup.keys):
            by_shard.setdefault(self._reads.shard_map.owner(placement_key(self._copies, key)), []).append(at)
        return [(shard_id, self._probe(lookup, positions)) for shard_id, positions in by_shard.items()]

    def _probe(self, lookup: RoutedLookup, positions: Sequence[int]) -> IndexProbe:
        ranges = ((lookup.route.index.number, tuple([lookup.spans[at] for at in positions])),)
        if (order := lookup.order) is not None:
            order = order._replace(fixed_bytes=tuple([order.fixed_bytes[at] for at in positions]))
        return IndexProbe(self._copies, ranges, order, is_count=lookup.needs == "count")

    async def _read_long(self, lookup: RoutedLookup, shard_id: str, probe: IndexProbe) -> Matches:
        """Repeat a probe that is too long for the shard's event loop."""
        if probe.order is not None and 0 < (probe.order.surplus_max or 0) <= MATCHES_ALWAYS_ALLOWED:
            return Matches(Status.TOO_LONG)
        if probe.order is None and not probe.is_count:
            (counted,) = await self._reads.scatter([replace(probe, is_count=True)], (shard_id,), _SHORT_BYTES_MAX)
            if counted.status or counted.count > lookup.matches_max:
                return Matches(Status.TOO_LONG)
        # Only a covered long probe returns its values.
        (found,) = await self._reads.scatter([replace(probe, part_max=1.0, is_covered=True)], (shard_id,), _BYTES_MAX)
        return found

    async def _matches(self, lookup: RoutedLookup, parts: Sequence[Matches]) -> RoutedMatches | None:
        if any([part.status or not all(part.values) for part in parts]):
            return None
        shard_map, rows = self._reads.shard_map, []
        found = parts[0] if len(parts) == 1 else _first_matches(merge_matches(parts), lookup.order)
        for count, copy in enumerate(found.values, 1):
            if count % _YIELD_EVERY == 0:
                await asyncio.sleep(0)
            uuid, stored, version = original_of(copy)
            rows.append((shard_map.groups[shard_map.owner(placement_key(self._collection.id, uuid))], uuid, stored))
            if not version:
                self._partial.add(uuid)
        pairs = [(uuid, stored) for _, uuid, stored in sorted(rows)]
        is_merged = sum([bool(part.count or part.keys) for part in parts]) > 1
        return RoutedMatches(
            pairs, found.horizon is not None, found.count if lookup.needs == "count" else 0, is_merged=is_merged
        )

    async def _add_documents(self, results: _Results) -> None:
        """Replace partial copies by their documents, in the lookups that need those."""
        reads, collection = self._reads, self._collection
        wanted = {lookup: found for lookup, found in results.items() if found and lookup.needs == "documents"}
        uuids = list(dict.fromkeys([uuid for one in wanted.values() for uuid, _ in one.pairs if uuid in self._partial]))
        reads.reads_several |= bool(uuids)
        fetched = dict(zip(uuids, (await reads.read(collection.id, b"".join(uuids)))[0], strict=False))
        for lookup, found in wanted.items():
            digests = value_digests(lookup.route, collection.namespace)
            partial = [(uuid, copy) for uuid, copy in found.pairs if uuid in self._partial]
            if not all([uuid in fetched for uuid, _ in partial]):
                results[lookup] = None
            elif all([(stored := fetched[uuid]) and digests(stored) == digests(copy) for uuid, copy in partial]):
                pairs = [(uuid, fetched.get(uuid) or one) for uuid, one in found.pairs]
                results[lookup] = replace(found, pairs=pairs, has_fetched=bool(partial))
            elif self._attempt == _ATTEMPTS_MAX:
                results[lookup] = None
            else:
                results[lookup] = await CopyReader(reads.latest(), collection, self._copies, self._attempt + 1).one(
                    lookup
                )
                reads.advance(reads.provenance)
