"""Range moves between the shards of in-process nodes, run by the real move service."""

import asyncio
from contextlib import asynccontextmanager

from themis_server.clock import SystemClock
from themis_server.maintenance.moves.service import MoveService
from themis_server.maintenance.moves.workers import MoveWorkers
from themis_server.metadata.topology import moves
from themis_server.metadata.topology.model import Pace, shard_id
from themis_server.storage.hash_ranges import HashRanges


class Moves:
    """Keeps the topology of some nodes in memory. Nodes in `stale` do not hear of its changes."""

    def __init__(self, nodes):
        self.nodes = nodes
        self.topology = nodes[0].topology.current
        self.stale = []

    async def change(self, transition):
        await asyncio.sleep(0)
        self.topology = transition(self.topology)
        self.announce()
        return self.topology

    def announce(self):
        for node in self.nodes:
            if node not in self.stale:
                node.topology.update(self.topology)
                node.routing_changes.announce()

    async def begin(self, source, target, every=1):
        """Begin to move every n-th range of a shard; return the move's id."""
        owned = next(node for node in self.nodes if node not in self.stale).topology.shard_map.ranges(shard_id(source))
        ranges = HashRanges(owned.pairs[::every])
        return (await self.change(lambda topology: moves.begin(topology, source, target, ranges, Pace()))).epoch

    async def ended(self, move_id):
        async with asyncio.timeout(30):
            while self.topology.move(move_id).is_active:
                await asyncio.sleep(0.001)
        return self.topology.move(move_id)

    async def move(self, source, target, every=1):
        """Move ranges, and return once the move is done."""
        ended = await self.ended(await self.begin(source, target, every))
        assert ended.state == "done", ended.error


def move_service(node, change):
    """Return the move service of a node."""
    workers = MoveWorkers(node.ingestion, SystemClock(), backoff_s=0)
    return MoveService(node.shards, change, node.state.snapshot, SystemClock(), workers)


@asynccontextmanager
async def moving(*nodes):
    """Run the move services of some nodes."""
    control = Moves(nodes)
    services = [move_service(node, control.change) for node in nodes]
    tasks = [asyncio.create_task(one.run()) for one in services]
    try:
        yield control
    finally:
        for task in tasks:
            task.cancel()
        for outcome in await asyncio.gather(*tasks, return_exceptions=True):
            if isinstance(outcome, Exception):
                raise outcome
