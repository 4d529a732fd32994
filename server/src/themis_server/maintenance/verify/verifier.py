"""Verifies a shard. It keeps no state: a cursor names the replicas' scans, so any node can continue."""

from __future__ import annotations

import asyncio
import base64
import secrets
from collections import Counter
from collections.abc import Awaitable, Callable, Iterator, Mapping
from typing import Final, NamedTuple

import msgspec
from xxhash import xxh3_64_hexdigest

from themis_server._generated.placement import TokenTable
from themis_server.errors import ErrorCode, ThemisServerError, no_leader, not_ready
from themis_server.gateway.routing.cluster_health import ClusterHealth
from themis_server.maintenance.verify.replicas import OPEN, SCAN, Capture, Opened, ReplicaScans
from themis_server.maintenance.verify.scan import ScanReport
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.topology.model import Shard, Topology
from themis_server.metadata.topology.shard_changes import require_shard
from themis_server.storage.hash_ranges import HashRanges, Ranges

PROBLEMS_MAX: Final = 100


class _Cursor(msgspec.Struct, array_like=True, frozen=True):
    shard_id: str
    id: str
    opened: Opened
    is_moving: bool


class Verification(NamedTuple):
    """The result of a verification, or its progress if it has a `cursor`."""

    cursor: str | None
    position: int
    is_moving: bool
    reports: Mapping[str, ScanReport]
    problems: list[str]


class ShardVerifier:
    """Serves verification requests; `latest` returns the topology from the metadata store."""

    def __init__(
        self, scans: ReplicaScans, latest: Callable[[], Awaitable[Topology]], health: ClusterHealth, catalog: Catalog
    ) -> None:
        self._scans = scans
        self._latest = latest
        self._health = health
        self._catalog = catalog

    async def start(self, name: str, *, checksums: bool) -> Verification:
        """Start to verify the leader of a shard, or with `checksums` all of its replicas.

        Raises:
            ThemisServerError: shard_not_found; not_ready, no_leader and others after which it may be repeated.
        """
        topology = await self._latest()
        shard = require_shard(topology, name)
        leader = self._health.leader(shard.group)
        if leader is None:
            raise no_leader(name)
        owned, moving = _ranges(topology, shard)
        request = Capture(
            secrets.token_hex(16), shard.group, owned, moving, tuple(sorted(shard.node_ids)) if checksums else ()
        )
        opened = await self._scans.call(leader.node_id, OPEN, request, Opened)
        if _ranges(await self._latest(), shard) != (owned, moving):
            raise not_ready(f"a move of {name} has just begun or ended")
        return await self._advance(_Cursor(name, request.id, opened, bool(moving)))

    async def resume(self, name: str, cursor: str) -> Verification:
        """Continue a verification; raises invalid_cursor, snapshot_lost, node_unreachable."""
        try:
            decoded = msgspec.msgpack.decode(base64.urlsafe_b64decode(cursor), type=_Cursor)
        except (ValueError, msgspec.MsgspecError):
            decoded = None
        if decoded is None or decoded.shard_id != name or not decoded.opened.nodes:
            raise ThemisServerError(ErrorCode.INVALID_CURSOR, f"the cursor is not from a verification of {name}")
        return await self._advance(decoded)

    async def _advance(self, cursor: _Cursor) -> Verification:
        opened = cursor.opened
        found = await asyncio.gather(*[self._scans.call(node, SCAN, cursor.id, ScanReport) for node in opened.nodes])
        reports = dict(zip(opened.nodes, found, strict=True))
        if not all(report.is_complete for report in found):
            encoded = base64.urlsafe_b64encode(msgspec.msgpack.encode(cursor)).decode()
            return Verification(encoded, opened.position, cursor.is_moving, reports, [])
        names = {
            collection.id: f"{namespace}/{name}"
            for namespace, named in self._catalog.collections.items()
            for name, collection in named.items()
        }
        problems = [f"{node_id}: it could not be compared: {why}" for node_id, why in opened.missing.items()]
        for node_id, collection, text in _problems(reports):
            where = f", collection {names.get(collection, collection)}" if collection else ""
            problems.append(f"{node_id}{where}: {text}")
        if len(problems) > PROBLEMS_MAX:
            problems[PROBLEMS_MAX:] = [f"and {len(problems) - PROBLEMS_MAX:,} more"]
        return Verification(None, opened.position, cursor.is_moving, reports, problems)


def checksum(report: ScanReport) -> str | None:
    """Return the checksum of all rows of a replica; None until its scan is complete."""
    return xxh3_64_hexdigest(msgspec.msgpack.encode(report.checksums)) if report.checksums else None


def _ranges(topology: Topology, shard: Shard) -> tuple[Ranges, Ranges]:
    """Return the ranges that a shard owns, and those of the move that it takes part in."""
    active = [move for move in topology.moves if move.is_active and shard.group in (move.source, move.target)]
    owned = HashRanges(TokenTable.from_wire(topology.tokens).ranges(shard.shard_id))
    return owned.pairs, active[0].ranges if active else ()


def _problems(reports: Mapping[str, ScanReport]) -> Iterator[tuple[str, int, str]]:
    """Yield (node, collection, text) for the replicas' own findings, and where one differs from most others."""
    for node_id, report in reports.items():
        yield from [(node_id, finding.collection, finding.text) for finding in report.findings]
    sums = {
        node_id: {(collection, kind): value for collection, kind, value in report.checksums}
        for node_id, report in reports.items()
        if report.checksums
    }
    for part in sorted({part for its in sums.values() for part in its}):
        ((usual, _),) = Counter([its.get(part) for its in sums.values()]).most_common(1)
        agreeing = [node_id for node_id, its in sums.items() if its.get(part) == usual]
        for node_id in sorted(sums.keys() - agreeing):
            yield node_id, part[0], f"its {part[1]} differ from those on {', '.join(agreeing)}"
