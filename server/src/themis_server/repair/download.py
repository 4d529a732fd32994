"""Finds the peers that have an intact replica of a group, and downloads one (see `donor`)."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Sequence
from functools import partial
from typing import Final, TypeVar

import msgspec

from themis_server.errors import ThemisServerError, not_ready
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.metadata.topology.model import Node, Topology, group_name
from themis_server.repair.donor import OPEN, PROBE, READ, Offer, Piece
from themis_server.replication.snapshot.adoption import StatePosition
from themis_server.replication.snapshot.builder import CorruptSnapshot
from themis_server.replication.snapshot.manifest import FORMAT_MAX
from themis_server.replication.snapshot.staging import Staging
from themis_server.replication.snapshot.throttle import Throttle
from themis_server.storage import keys
from themis_server.storage.engine import Engine
from themis_server.threads import finish_in_thread
from themis_server.worker.bulk.tasks import BulkTasks

T = TypeVar("T")

_PROBE_S: Final = 2.0
_CALL_S: Final = 30.0


class RepairBlockedError(Exception):
    """The repair cannot go on now; the message tells an operator why."""


class Downloader:
    """The client of other nodes' `Donor`. Event loop only; methods raise `RepairBlockedError`."""

    def __init__(
        self, me: str, topology: Callable[[], Topology], calls: NodeCalls, throttle: Throttle, bulk: BulkTasks
    ) -> None:
        self._me = me
        self._topology = topology
        self._calls = calls
        self._throttle = throttle
        self._bulk = bulk

    def _peers(self, group: int) -> list[Node]:
        topology = self._topology()
        places = [one for shard in topology.shards if shard.group == group for one in (*shard.replicas, *shard.before)]
        names = {place.node_id for place in (topology.metadata if group == keys.METADATA_GROUP else places)}
        return [node for node in topology.nodes if node.node_id in names and node.node_id != self._me]

    async def find_donors(self, group: int, lowest_index: int) -> list[Node]:
        """Return the peers with an intact replica that has applied `lowest_index`, the most current first."""
        peers = self._peers(group)
        if not peers:
            raise RepairBlockedError(f"{group_name(group)} has no other replica; restore a backup")
        applied: dict[str, int] = {}
        failures: dict[str, str] = {}

        async def probe(node: Node) -> None:
            try:
                index = await self._call(node, PROBE, group, int, _PROBE_S)
                _check_index(index, lowest_index)
                applied[node.node_id] = index
            except ThemisServerError as error:
                failures[node.node_id] = error.detail

        await asyncio.gather(*map(probe, peers))
        if not applied:
            raise _no_donor(group, failures)
        return sorted([node for node in peers if node.node_id in applied], key=lambda node: -applied[node.node_id])

    async def download(
        self, group: int, lowest_index: int, donors: Sequence[Node], target: Engine, between: Callable[[], None]
    ) -> StatePosition:
        """Replace a group's state in `target` by that of the first donor that can send all of it.

        `between` is called on a thread before each chunk is written.
        """
        failures = {}
        for node in donors:
            try:
                offer = await self._call(node, OPEN, group, Offer)
                _check_index(offer.position.index, lowest_index)
                if offer.manifest.format > FORMAT_MAX:
                    raise not_ready("its replica has the format of a later release; upgrade this node")
                await self._receive(node, offer, target, between)
            except ThemisServerError as error:
                failures[node.node_id] = error.detail
            except CorruptSnapshot as error:
                failures[node.node_id] = str(error)
            else:
                return offer.position
        raise _no_donor(group, failures)

    async def _receive(self, node: Node, offer: Offer, target: Engine, between: Callable[[], None]) -> None:
        staging = Staging(target, offer.manifest, bulk=self._bulk)
        try:
            while True:
                piece = await self._call(node, READ, (offer.manifest.name, staging.totals.chunks), Piece)
                await finish_in_thread(between)
                if piece.chunk is None:
                    break
                await finish_in_thread(partial(staging.add, piece.chunk))
                await self._throttle.wait(len(piece.chunk.pairs))
            staged = await finish_in_thread(partial(staging.end, piece.totals))
            await finish_in_thread(lambda: list(target.replace(keys.group_ranges(offer.manifest.group), staged.load)))
        finally:
            await finish_in_thread(staging.discard)

    async def _call(self, node: Node, method: str, request: object, response: type[T], timeout_s: float = _CALL_S) -> T:
        answer = await self._calls.call(node, method, msgspec.msgpack.encode(request), timeout_s=timeout_s, lane="bulk")
        return msgspec.msgpack.decode(answer, type=response)


def _check_index(index: int, lowest_index: int) -> None:
    if index < lowest_index:
        raise not_ready("its replica is too far behind")


def _no_donor(group: int, failures: dict[str, str]) -> RepairBlockedError:
    reasons = "; ".join(f"{node_id}: {why}" for node_id, why in sorted(failures.items()))
    return RepairBlockedError(
        f"no intact replica of {group_name(group)} is available ({reasons}); bring one back, or restore a backup"
    )
