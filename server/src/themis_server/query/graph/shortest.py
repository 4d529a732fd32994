"""Unweighted shortest paths, by bidirectional breadth-first search.

The side with the smaller frontier expands one level. If that level grows very large, as at a hub, both sides alternate
until one completes its level.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from collections.abc import Set as AbstractSet
from itertools import cycle
from typing import Final, NamedTuple

from themis_server.query.graph.adjacency import Hop
from themis_server.query.graph.paths import NOTHING, Path, Trail, join_paths, trace_back, unweighted_path
from themis_server.query.graph.view import GraphUnion, Passing

_SLICE_BASE: Final = 500
_SLICE_PER_VERTEX: Final = 64
"""New vertices per slice: a base, plus this many per vertex of the larger frontier. Most levels take one slice."""


class PathTests(NamedTuple):
    """The conditions on all edges and vertices of a path."""

    passing: Passing
    admits: Callable[[str], bool]
    """Tests one vertex."""


class _Side(NamedTuple):
    """The search state from one end: each vertex's predecessor, and `others` that are equally short."""

    reached: dict[str, Hop | None]
    others: dict[str, list[Hop]]


class _Level(NamedTuple):
    """One expanded level of a side; it meets the other side at `meeting_points`."""

    back: bool
    found: _Side
    meeting_points: list[str]


def shortest_path(
    graph: GraphUnion,
    start: str,
    end: str,
    vertices: AbstractSet[object] = NOTHING,
    edges: AbstractSet[object] = NOTHING,
) -> Path | None:
    """Return one shortest path (a `paths.PathFinder`)."""
    (forward, backward), meeting_points = _search_until_met(graph, start, end, vertices, edges, every=False)
    return (
        join_paths(trace_back(forward.reached, meeting_points[0]), trace_back(backward.reached, meeting_points[0]))
        if meeting_points
        else None
    )


def all_shortest_paths(graph: GraphUnion, start: str, end: str, tests: PathTests | None = None) -> Iterator[Path]:
    """Yield all shortest paths of the graph, or those of them that pass some tests."""
    (forward, backward), meeting_points = _search_until_met(graph, start, end, NOTHING, NOTHING, every=True)
    if tests is not None:
        meeting_points = list(filter(tests.admits, meeting_points))
        forward, backward = [_restricted(side, meeting_points, tests.passing) for side in (forward, backward)]
        meeting_points = [one for one in meeting_points if one in forward.reached and one in backward.reached]
    for meeting_point in meeting_points:
        for first in _trace_all(forward, meeting_point):
            for second in _trace_all(backward, meeting_point):
                yield join_paths(first, second)


def _search_until_met(
    graph: GraphUnion, start: str, end: str, vertices: AbstractSet[object], edges: AbstractSet[object], *, every: bool
) -> tuple[list[_Side], list[str]]:
    """Search until the sides meet; return both and the meeting points: all with `every`, else the first."""
    sides = [_Side({start: None}, {}), _Side({end: None}, {})]
    frontiers, avoids = [[start], [end]], bool(vertices or edges)

    def expand(back: bool) -> Iterator[_Level | None]:
        """Yield None after each slice, then the level. Slices count new vertices, since sources may omit parallel
        edges.
        """
        visited, opposite, frontier = sides[back].reached, sides[not back].reached, frontiers[back]
        depth = _Level(back, _Side({}, {}), [])
        found, others = depth.found
        slice_size = _SLICE_BASE + _SLICE_PER_VERTEX * max(map(len, frontiers))
        for vertex, hops in zip(frontier, graph.neighbors(frontier, back=back), strict=True):
            for neighbor, edge, weight in hops:
                if neighbor in visited or (avoids and (neighbor in vertices or edge in edges)):
                    continue
                if neighbor in found:
                    if every:
                        others.setdefault(neighbor, []).append((vertex, edge, weight))
                    continue
                found[neighbor] = (vertex, edge, weight)
                if neighbor in opposite:
                    depth.meeting_points.append(neighbor)
                    if not every:
                        yield depth
                if not len(found) % slice_size:
                    yield None
        yield depth

    meeting_points = [start] if start == end else []
    while not meeting_points and all(frontiers):
        smaller = len(frontiers[1]) < len(frontiers[0])
        slices = map(next, cycle([expand(smaller), expand(not smaller)]))
        back, found, meeting_points = next(filter(None, slices))
        sides[back].reached.update(found.reached)
        sides[back].others.update(found.others)
        frontiers[back] = list(found.reached)
    return sides, meeting_points


def _restricted(side: _Side, meeting_points: Sequence[str], passing: Passing) -> _Side:
    """Keep only the steps of those paths from the meeting points to the origin whose steps all pass."""
    steps: dict[str, list[Hop]] = {}
    level = meeting_points
    while level:
        for vertex in level:
            first = side.reached[vertex]
            steps[vertex] = [] if first is None else list(passing([first, *side.others.get(vertex, ())]))
        level = list(dict.fromkeys([hop[0] for vertex in level for hop in steps[vertex]]))
    kept = _Side({}, {})
    for vertex in reversed(steps):  # from the origin outwards
        if side.reached[vertex] is None:
            kept.reached[vertex] = None
        elif hops := [hop for hop in steps[vertex] if hop[0] in kept.reached]:
            kept.reached[vertex], kept.others[vertex] = hops[0], hops[1:]
    return kept


def _trace_all(side: _Side, meeting_point: str) -> Iterator[Path]:
    """Yield every path from a vertex back to the origin."""
    stack = [Trail(meeting_point)]
    while stack:
        trail = stack.pop()
        first = side.reached[trail.vertex]
        if first is None:
            yield unweighted_path(trail)
            continue
        hops = [first, *side.others.get(trail.vertex, ())]
        stack += [Trail(neighbor, edge, trail.depth + 1, 0, trail) for neighbor, edge, _ in reversed(hops)]
