"""The interface for shard requests to one node, implemented for this node (`local`) and for peers (`remote`)."""

from __future__ import annotations

from typing import Protocol

from themis_server.shard.protocol.history_wire import HistoryPart, HistoryResult
from themis_server.shard.protocol.scatter_wire import ProbePart, ScatterRequest, ScatterResponse
from themis_server.shard.protocol.snapshot_wire import SnapshotResult, SnapshotStep
from themis_server.shard.protocol.wire import (
    ChangePart,
    ChangeResult,
    CountPart,
    CountResult,
    DropPart,
    DropResult,
    Failure,
    FeedPart,
    FeedResult,
    LookupPart,
    LookupResult,
    MutatePart,
    PagePart,
    PageResult,
    PointsPart,
    PointsResult,
    ProbeResult,
    ReadPart,
    ReadResult,
    ShardRequest,
    WatchPart,
    WatchResult,
    WriteResult,
)
from themis_server.statemachine.commands.command import StepResult
from themis_server.statemachine.commands.moves import MoveResult


class ShardHost(Protocol):
    """Returns one result for each part of a request, in order.

    A failed part yields a `Failure`. Every method raises `Rejected` if the node cannot be reached, in which case
    nothing happened, and `ResponseLost` if the request was sent but no response arrived.
    """

    async def read(self, request: ShardRequest[ReadPart]) -> list[ReadResult | Failure]:
        """Read entities."""
        ...

    async def page(self, request: ShardRequest[PagePart]) -> list[PageResult | Failure]:
        """Read pages of collections in key order."""
        ...

    async def count(self, request: ShardRequest[CountPart]) -> list[CountResult | Failure]:
        """Count entities of collections."""
        ...

    async def points(self, request: ShardRequest[PointsPart]) -> list[PointsResult | Failure]:
        """Read points of series."""
        ...

    async def scatter(self, request: ScatterRequest, timeout_s: float) -> ScatterResponse | None:
        """Run short probes in several shards together; None if they must be asked one by one."""
        ...

    async def probe(self, request: ShardRequest[ProbePart]) -> list[ProbeResult | Failure]:
        """Run probes of any length, shard by shard."""
        ...

    async def lookup(self, request: ShardRequest[LookupPart]) -> list[LookupResult | Failure]:
        """Look up entities by an index."""
        ...

    async def snapshot(self, request: ShardRequest[SnapshotStep]) -> list[SnapshotResult | Failure]:
        """Run steps of a snapshot."""
        ...

    async def feed(self, request: ShardRequest[FeedPart]) -> list[FeedResult | Failure]:
        """Read the change feeds of collections."""
        ...

    async def history(self, request: ShardRequest[HistoryPart]) -> list[HistoryResult | Failure]:
        """Read the history."""
        ...

    async def watch(self, request: ShardRequest[WatchPart]) -> list[WatchResult | Failure]:
        """Wait for a write to a collection in any of several shards."""
        ...

    async def mutate(self, request: ShardRequest[MutatePart]) -> list[WriteResult | Failure]:
        """Write entities."""
        ...

    async def transact(self, request: ShardRequest[MutatePart]) -> list[StepResult | Failure]:
        """Run steps of transactions."""
        ...

    async def move(self, request: ShardRequest[MutatePart]) -> list[MoveResult | Failure]:
        """Run steps of range moves."""
        ...

    async def drop(self, request: ShardRequest[DropPart]) -> list[DropResult | Failure]:
        """Remove collections from shards."""
        ...

    async def change(self, request: ShardRequest[ChangePart]) -> list[ChangeResult | Failure]:
        """Change the metadata."""
        ...
