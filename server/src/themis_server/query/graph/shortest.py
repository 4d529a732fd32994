"""Paths of the fewest edges, each of which weighs 1.

They are searched from both ends, a depth at a time: where these meet first is half-way. The smaller side goes on, but
if it reaches very many, as at a hub, both take turns until one has its next depth.
"""

from __future__ import annotations

from collections.abc import Iterator
from collections.abc import Set as AbstractSet
from itertools import cycle
from typing import Final, NamedTuple

from themis_server.query.graph.adjacency import Way
from themis_server.query.graph.network import Network
from themis_server.query.graph.paths import NOTHING, Path, joined, traced, unweighted
from themis_server.query.graph.walking import Trail

_TURN: Final = 500
_TURN_EACH: Final = 64
"""A turn is so many new vertices, and so many more for each of the larger side: most depths take a single one."""


class _Side(NamedTuple):
    """What was reached from one end: the way back from each vertex, and `others` that are as short."""

    reached: dict[str, Way | None]
    others: dict[str, list[Way]]


class _Depth(NamedTuple):
    """What one side reaches by one more edge; at the `middles` it meets the other."""

    back: bool
    found: _Side
    middles: list[str]


def shortest(
    network: Network,
    start: str,
    end: str,
    vertices: AbstractSet[object] = NOTHING,
    edges: AbstractSet[object] = NOTHING,
) -> Path | None:
    """Return one of them. (A `paths.Finder`.)"""
    (before, behind), middles = _meeting(network, start, end, vertices, edges, every=False)
    return joined(traced(before.reached, middles[0]), traced(behind.reached, middles[0])) if middles else None


def all_shortest(network: Network, start: str, end: str) -> Iterator[Path]:
    """Yield all of them."""
    (before, behind), middles = _meeting(network, start, end, NOTHING, NOTHING, every=True)
    for middle in middles:
        for first in _all_traced(before, middle):
            for second in _all_traced(behind, middle):
                yield joined(first, second)


def _meeting(
    network: Network, start: str, end: str, vertices: AbstractSet[object], edges: AbstractSet[object], *, every: bool
) -> tuple[list[_Side], list[str]]:
    """Return both sides and where they meet: at `every` such vertex and by every way, or by the first."""
    sides = [_Side({start: None}, {}), _Side({end: None}, {})]
    fronts, avoids = [[start], [end]], bool(vertices or edges)

    def further(back: bool) -> Iterator[_Depth | None]:
        """Yield None after each turn, and at last the depth. Only new vertices count: edges may come twice or once."""
        mine, theirs, front = sides[back].reached, sides[not back].reached, fronts[back]
        depth = _Depth(back, _Side({}, {}), [])
        found, others = depth.found
        turn = _TURN + _TURN_EACH * max(map(len, fronts))
        for vertex, ways in zip(front, network.around(front, back=back), strict=True):
            for near, edge, weight in ways:
                if near in mine or (avoids and (near in vertices or edge in edges)):
                    continue
                if near in found:
                    if every:
                        others.setdefault(near, []).append((vertex, edge, weight))
                    continue
                found[near] = (vertex, edge, weight)
                if near in theirs:
                    depth.middles.append(near)
                    if not every:
                        yield depth
                if not len(found) % turn:
                    yield None
        yield depth

    middles = [start] if start == end else []
    while not middles and all(fronts):
        smaller = len(fronts[1]) < len(fronts[0])
        turns = map(next, cycle([further(smaller), further(not smaller)]))
        back, found, middles = next(filter(None, turns))
        sides[back].reached.update(found.reached)
        sides[back].others.update(found.others)
        fronts[back] = list(found.reached)
    return sides, middles


def _all_traced(side: _Side, middle: str) -> Iterator[Path]:
    """Yield every path from a vertex back to the first."""
    stack = [Trail(middle)]
    while stack:
        trail = stack.pop()
        first = side.reached[trail.vertex]
        if first is None:
            yield unweighted(trail)
            continue
        ways = [first, *side.others.get(trail.vertex, ())]
        stack += [Trail(near, edge, trail.depth + 1, 0, trail) for near, edge, _ in reversed(ways)]
