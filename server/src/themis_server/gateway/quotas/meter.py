"""Measures what namespaces use in the whole cluster. The leader of each shard reports its bytes.

Peer method (MessagePack; fields may be added, with defaults):

    quota.usage     the collection ids by namespace; returns a `NodeUsage` for each namespace
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Mapping, Sequence, Set
from functools import partial
from typing import Final, NamedTuple, TypeVar

import msgspec

from themis_server.errors import not_ready
from themis_server.gateway.quotas.definitions import DefinitionSizes
from themis_server.gateway.quotas.requests import RequestQuotas
from themis_server.gateway.routing.cluster_health import ClusterHealth
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.gateway.routing.replica_selection import Routing
from themis_server.metadata.catalog.catalog import Catalog, Collection
from themis_server.metadata.catalog.records import CopyState, Uniqueness
from themis_server.metadata.ddl.indexes import NewIndex
from themis_server.metadata.topology.model import Node
from themis_server.peer import Handler
from themis_server.peer.identity import Identity
from themis_server.shard.reads.index_sizes import IndexPart, IndexSizes
from themis_server.shard.reads.point_sizes import PointSizes
from themis_server.shard.replica import Replica
from themis_server.storage.keys import METADATA_GROUP
from themis_server.storage.placement import slot_of
from themis_server.timeseries.rows import SERIES_MODEL

T = TypeVar("T")
R = TypeVar("R")

METHOD: Final = "quota.usage"
_CATALOG: Final = "catalog"
_SCAN_WAIT_S: Final = 1.0
_REPORT_ROUNDS: Final = 10
"""A report asks this often while scans are in progress. A write asks once."""
_INTENT_WAIT_S: Final = 1.0
_YIELD_EVERY: Final = 500


class _Wanted(msgspec.Struct, frozen=True):
    """The collections of a namespace; the called node's catalog may not have them yet."""

    collections: list[int]
    time_series: list[int]
    indexes: list[IndexPart] = []


class NodeUsage(msgspec.Struct, frozen=True):
    """What a namespace uses on one node."""

    stored_bytes: dict[str, int]
    """By shard, for those that the node leads."""
    unscanned: list[str]
    """The shards whose points or indexes are not included yet."""
    requests: int
    queries: int


class Usage(NamedTuple):
    """What a namespace uses; requests and queries are those of the busiest node."""

    stored_bytes: dict[str, int | None]
    """By shard, and in the catalog; None for a shard that no node has reported."""
    requests: int
    queries: int
    missing: list[str]
    """The nodes that did not respond, and the shards that are not or not fully measured."""


_decode_wanted: Final = msgspec.msgpack.Decoder(dict[str, _Wanted]).decode
_decode_usage: Final = msgspec.msgpack.Decoder(dict[str, NodeUsage]).decode


class QuotaMeter:
    """Asks all nodes for the usage of namespaces. Event loop only."""

    def __init__(
        self,
        routing: Routing,
        catalog: Catalog,
        requests: RequestQuotas,
        points: PointSizes,
        indexes: IndexSizes,
        health: ClusterHealth,
        calls: NodeCalls,
    ) -> None:
        self._routing = routing
        self._catalog = catalog
        self._definitions = DefinitionSizes(catalog)
        self._requests = requests
        self._points = points
        self._indexes = indexes
        self._health = health
        self._calls = calls

    def handlers(self) -> dict[str, Handler]:
        """Return the peer methods."""

        async def usage(_: Identity, payload: bytes) -> bytes:
            return msgspec.msgpack.encode(await self._of_node(_decode_wanted(payload)))

        return {METHOD: usage}

    async def stored_bytes(self, namespace: str) -> Mapping[str, int | None]:
        """Return `Usage.stored_bytes` of a namespace."""
        return (await self._ask_holders(namespace, self._wanted(namespace), rounds=1)).stored_bytes

    async def collection_size(self, collection: Collection) -> tuple[int, bool]:
        """Return the bytes of a collection with its indexes, and whether all its shards are fully measured."""
        wanted = _Wanted([], [])
        _add_collection(wanted, collection)
        shards, usage = self._shards(wanted), await self._ask_holders(collection.namespace, wanted)
        return sum([usage.stored_bytes.get(shard) or 0 for shard in shards]), set(shards).isdisjoint(usage.missing)

    async def estimate(self, namespace: str, indexes: Sequence[NewIndex]) -> int:
        """Return the bytes that indexes would take once they are built; raises not_ready."""
        wanted = _Wanted([], [], [part for index in indexes for part in _parts_of_new(index)])
        shards, usage = self._shards(wanted), await self._ask_holders(namespace, wanted)
        if missing := [shard for shard in shards if shard in usage.missing]:
            raise not_ready(f"the quota needs the index's size, which is not known yet in {', '.join(missing)}; retry")
        return sum([usage.stored_bytes.get(shard) or 0 for shard in shards])

    async def _ask_holders(self, namespace: str, wanted: _Wanted, rounds: int = _REPORT_ROUNDS) -> Usage:
        holders = {node_id for shard in self._shards(wanted) for node_id in self._routing.placement(shard).nodes}
        nodes = [node for node in self._routing.topology.current.nodes if node.node_id in holders]
        return (await self._measure({namespace: wanted}, nodes, rounds))[namespace]

    async def measure(self, namespaces: Sequence[str]) -> dict[str, Usage]:
        """Return the usage of namespaces."""
        return await self._measure(
            {name: self._wanted(name) for name in namespaces}, self._routing.topology.current.nodes, _REPORT_ROUNDS
        )

    async def _measure(self, wanted: Mapping[str, _Wanted], nodes: Sequence[Node], rounds: int) -> dict[str, Usage]:
        shards = {name: self._shards(one) for name, one in wanted.items()}
        others = [node for node in nodes if node.node_id != self._routing.me]
        running = [node for node in others if self._health.health(node.node_id).health != "down"]
        local, remote = await asyncio.gather(
            self._of_node(wanted), self._calls.read_each(running, METHOD, msgspec.msgpack.encode(wanted), _decode_usage)
        )
        responses = [local, *[response for response in remote.values() if response is not None]]
        if rounds > 1 and any([usage.unscanned for response in responses for usage in response.values()]):
            return await self._measure(wanted, nodes, rounds - 1)
        silent = [node.node_id for node in others if remote.get(node.node_id) is None]
        usages = {name: _merged([response[name] for response in responses], shards[name], silent) for name in wanted}
        for name, usage in usages.items():
            usage.stored_bytes[_CATALOG] = self._definitions.total(name)
        return usages

    def _shards(self, wanted: _Wanted) -> list[str]:
        """Return the shards whose statistics can count a namespace; around a cutover, either end of a move may."""
        view = self._routing.topology
        moving = {group for move in view.current.moves if move.is_active for group in (move.source, move.target)}
        owners = set(view.shard_map.shards_of([*wanted.collections, *[part.collection for part in wanted.indexes]]))
        return [shard.shard_id for shard in view.current.shards if shard.shard_id in owners or shard.group in moving]

    def _wanted(self, namespace: str) -> _Wanted:
        wanted = _Wanted([], [])
        for collection in self._catalog.collections.get(namespace, {}).values():
            _add_collection(wanted, collection)
        return wanted

    async def _of_node(self, wanted: Mapping[str, _Wanted]) -> dict[str, NodeUsage]:
        hosted = self._routing.replicas.by_group
        counted = {number for one in wanted.values() for number in one.collections}
        parts = [part for one in wanted.values() for part in one.indexes]
        counted.update([part.collection for part in parts])
        locked = [replica for replica in hosted.values() if replica.view.is_leader and replica.view.intents]
        await asyncio.gather(*[_await_intents(replica, counted) for replica in locked])
        led = [replica for group, replica in hosted.items() if group != METADATA_GROUP and replica.view.is_leader]
        self._points.retain(hosted, self._catalog.by_id)
        series = [number for one in wanted.values() for number in one.time_series]
        scans = [scan for replica in led for number in series if (scan := self._points.refresh(replica, number))]
        for replica in led:
            scans += filter(None, await _map_paced(partial(self._indexes.refresh, replica), parts))
        if scans:
            await asyncio.wait(scans, timeout=_SCAN_WAIT_S)
        usage = {}
        for name, one in wanted.items():
            sizes, unscanned = {}, []
            for replica in led:
                scanned = [self._points.size(replica, number) for number in one.time_series]
                scanned += await _map_paced(partial(self._indexes.size, replica), one.indexes)
                sizes[replica.shard_id] = await _entity_bytes(replica, one.collections) + sum(filter(None, scanned))
                if None in scanned or any([self._points.is_outdated(replica, number) for number in one.time_series]):
                    unscanned.append(replica.shard_id)
            usage[name] = NodeUsage(sizes, unscanned, *self._requests.usage(name))
        return usage


def _add_collection(wanted: _Wanted, collection: Collection) -> None:
    """Add all that a collection stores. Claims and copies that are being built count with their final size."""
    part = partial(IndexPart, collection.id, collection.namespace)
    wanted.collections.extend([collection.id, *collection.log_ids])
    wanted.indexes.extend(map(part, collection.declared_indexes))
    wanted.indexes.extend([part(index.index, "segments", index.dimensions) for index in collection.search_indexes])
    if collection.record.model == SERIES_MODEL:
        wanted.time_series.append(collection.id)
    for index in [one for one in collection.unique if one.number != collection.successor]:
        if index.uniqueness == Uniqueness.HOLDS:
            wanted.collections.append(index.claims)
        else:
            wanted.indexes.append(part(index.index, "claims"))
    for index in [one for one in collection.global_indexes if one.number != collection.successor]:
        if index.copy_state == CopyState.READY:
            wanted.collections.append(index.copies)
            wanted.indexes.append(IndexPart(index.copies, collection.namespace, collection.copies_of(index).indexes[0]))
        else:
            wanted.indexes.append(part(index.index, "copies"))


def _parts_of_new(new: NewIndex) -> list[IndexPart]:
    part = partial(IndexPart, new.collection.id, new.collection.namespace, new.record.index)
    parts = [] if new.has_entries else [part("segments" if new.record.is_search else "entries", new.record.dimensions)]
    if new.record.uniqueness is not None:
        parts.append(part("claims"))
    if new.record.is_global and slot_of(new.collection.id) is None:
        parts.append(part("copies"))
    return parts


async def _await_intents(replica: Replica, collections: Set[int]) -> None:
    """Wait briefly for the current intents: a transaction is acknowledged before its writes reach the statistics."""
    view = replica.view
    pending = {intent.version for intent in view.intents if not intent.collections.isdisjoint(collections)}
    await replica.applied.watch(lambda: all(one.version not in pending for one in view.intents), _INTENT_WAIT_S)


async def _entity_bytes(replica: Replica, collections: Sequence[int]) -> int:
    # A size can be negative until `size_measurer` has run.
    return sum([max(stats.size_bytes, 0) for stats in await _map_paced(replica.stats, collections)])


async def _map_paced(function: Callable[[T], R], items: Sequence[T]) -> list[R]:
    results = []
    for item in items:
        results.append(function(item))
        if len(results) % _YIELD_EVERY == 0:
            await asyncio.sleep(0)
    return results


def _merged(nodes: Sequence[NodeUsage], shards: Sequence[str], silent: Sequence[str]) -> Usage:
    # During an election two nodes may report a shard.
    sizes = {
        shard: max([node.stored_bytes[shard] for node in nodes if shard in node.stored_bytes], default=None)
        for shard in shards
    }
    unscanned = {shard for node in nodes for shard in node.unscanned}
    missing = [*silent, *[shard for shard, size in sizes.items() if size is None or shard in unscanned]]
    return Usage(sizes, max([node.requests for node in nodes]), max([node.queries for node in nodes]), missing)
