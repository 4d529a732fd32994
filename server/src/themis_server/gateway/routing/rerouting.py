"""What a read does when hash ranges move while it runs.

    keys                    are read again from their new owners
    a page of one shard     is assembled from the shards that now have its ranges, so a long scan just goes on
    anything else           starts over with the new shard map

A read learns of a move by the error stale_epoch, which the dispatcher gives only once this node has the new map.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Iterator, Sequence
from typing import Final, NamedTuple, TypeVar

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request.provenance import ServedBy
from themis_server.gateway.routing.replica_selection import Placement, Routing
from themis_server.shard.protocol.wire import PageResult
from themis_server.storage.placement import placement_key

T = TypeVar("T")

ATTEMPTS_MAX: Final = 100
"""Each attempt but the last was overtaken by another cutover."""


class PageRequest(NamedTuple):
    """A request for the entities of one shard that follow `after`."""

    place: Placement
    collection: int
    after: bytes | None
    limit: int
    bytes_max: int


def has_moved(error: ThemisServerError | None) -> bool:
    """Whether the final error of a read says that it must be routed again."""
    return error is not None and error.code == ErrorCode.STALE_EPOCH


async def repeat_after_moves(read: Callable[[], Awaitable[T]]) -> T:
    """Run a read, which looks up the placements itself, until no cutover overtakes it."""
    for _ in range(ATTEMPTS_MAX - 1):
        try:
            return await read()
        except ThemisServerError as error:
            if not has_moved(error):
                raise
    return await read()


async def moved_page(
    routing: Routing,
    read_pages: Callable[[Sequence[PageRequest]], Awaitable[list[tuple[PageResult, ServedBy]]]],
    request: PageRequest,
) -> tuple[PageResult, ServedBy]:
    """Return the page that a shard would have if it still owned the ranges of the request's placement."""
    assert request.place.shard_map is not None
    ranges, current = request.place.shard_map.ranges(request.place.shard_id), routing.topology.shard_map
    holders = set(current.owners(ranges))
    owners = [place for place in routing.placements(current, [request.collection]) if place.shard_id in holders]
    if not owners:
        return PageResult("leader", 0, 0, [], False), ServedBy(routing.me, request.place.shard_id, "leader", 0, 0)
    request = request._replace(bytes_max=max(request.bytes_max // len(owners), 1))
    while True:
        pages = await read_pages([request._replace(place=owner) for owner in owners])
        # Up to here every owner has been read.
        end = min([page.pairs[-1][0] for page, _ in pages if page.more], default=None)
        pairs = sorted(
            [
                pair
                for page, _ in pages
                for pair in page.pairs
                if (end is None or pair[0] <= end) and placement_key(request.collection, pair[0]) in ranges
            ]
        )
        if pairs or end is None:
            more = end is not None or len(pairs) > request.limit
            dropped = any([page.dropped for page, _ in pages])
            merged = msgspec.structs.replace(pages[0][0], pairs=pairs[: request.limit], more=more, dropped=dropped)
            return merged, served_by_all([served for _, served in pages])
        request = request._replace(after=end)


def served_by_all(served: Sequence[ServedBy]) -> ServedBy:
    """Combine the responses of several shards into one."""
    return msgspec.structs.replace(served[0], others=(*served[0].others, *served[1:]))


def split(joined: bytes, size: int) -> Iterator[bytes]:
    """Yield the keys of equal size that were concatenated."""
    return (joined[at : at + size] for at in range(0, len(joined), size))
