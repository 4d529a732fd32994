"""The methods of a shard host as functions, for the dispatcher's operations."""

from __future__ import annotations

import math
from collections.abc import Awaitable, Callable
from typing import TypeVar

from themis_server.gateway.routing.dispatcher import Operation
from themis_server.shard.consistency.read_guard import (
    Consistency,
    requirement_for,
)
from themis_server.shard.protocol.history_wire import HistoryPart, HistoryResult
from themis_server.shard.protocol.host import ShardHost
from themis_server.shard.protocol.scatter_wire import ProbePart
from themis_server.shard.protocol.snapshot_wire import SnapshotResult, SnapshotStep
from themis_server.shard.protocol.wire import (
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
    WriteResult,
)
from themis_server.statemachine.commands.command import (
    StepResult,
)
from themis_server.statemachine.commands.moves import MoveResult

P = TypeVar("P")
R = TypeVar("R")


def reading(
    call: Callable[[ShardHost, ShardRequest[P]], Awaitable[list[R | Failure]]],
    consistency: Consistency,
    timeout_s: float = math.inf,
) -> Operation[P, R]:
    """Return the operation for reads at a consistency level."""
    need = requirement_for("", consistency)
    return Operation(call, need.level, need.max_lag_ms, timeout_s=timeout_s, snapshot=consistency.snapshot)


async def snapshot(host: ShardHost, request: ShardRequest[SnapshotStep]) -> list[SnapshotResult | Failure]:
    """Call `ShardHost.snapshot`."""
    return await host.snapshot(request)


async def read(host: ShardHost, request: ShardRequest[ReadPart]) -> list[ReadResult | Failure]:
    """Call `ShardHost.read`."""
    return await host.read(request)


async def page(host: ShardHost, request: ShardRequest[PagePart]) -> list[PageResult | Failure]:
    """Call `ShardHost.page`."""
    return await host.page(request)


async def points(host: ShardHost, request: ShardRequest[PointsPart]) -> list[PointsResult | Failure]:
    """Call `ShardHost.points`."""
    return await host.points(request)


async def lookup(host: ShardHost, request: ShardRequest[LookupPart]) -> list[LookupResult | Failure]:
    """Call `ShardHost.lookup`."""
    return await host.lookup(request)


async def feed(host: ShardHost, request: ShardRequest[FeedPart]) -> list[FeedResult | Failure]:
    """Call `ShardHost.feed`."""
    return await host.feed(request)


async def history(host: ShardHost, request: ShardRequest[HistoryPart]) -> list[HistoryResult | Failure]:
    """Call `ShardHost.history`."""
    return await host.history(request)


async def count(host: ShardHost, request: ShardRequest[CountPart]) -> list[CountResult | Failure]:
    """Call `ShardHost.count`."""
    return await host.count(request)


async def mutate(host: ShardHost, request: ShardRequest[MutatePart]) -> list[WriteResult | Failure]:
    """Call `ShardHost.mutate`."""
    return await host.mutate(request)


async def transact(host: ShardHost, request: ShardRequest[MutatePart]) -> list[StepResult | Failure]:
    """Call `ShardHost.transact`."""
    return await host.transact(request)


async def drop(host: ShardHost, request: ShardRequest[DropPart]) -> list[DropResult | Failure]:
    """Call `ShardHost.drop`."""
    return await host.drop(request)


async def move(host: ShardHost, request: ShardRequest[MutatePart]) -> list[MoveResult | Failure]:
    """Call `ShardHost.move`."""
    return await host.move(request)


async def probe(host: ShardHost, request: ShardRequest[ProbePart]) -> list[ProbeResult | Failure]:
    """Call `ShardHost.probe`."""
    return await host.probe(request)
