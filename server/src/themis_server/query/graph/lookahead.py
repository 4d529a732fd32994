"""Speeds up a traversal that must reach given vertices at some depth, as a cycle must, over edges that are in memory.

Many paths share their last vertex but one. Its steps to the targets are found once, and if it has none, no path to it
is built.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import lru_cache
from typing import Final, TypeAlias

from themis_server.query.graph.adjacency import Hop
from themis_server.query.graph.targets import Targets

Neighbors: TypeAlias = Callable[[Sequence[str]], Iterator[Iterable[Hop]]]
"""Yields the steps from each of some vertices."""

_VERTICES_MAX: Final = 1 << 13
"""About 2 MiB."""


def with_lookahead(before: Neighbors, last: Neighbors, targets: Targets) -> tuple[Neighbors, Neighbors]:
    """Return faster forms of the steps at the depth of the targets (`last`), and of those at the depth `before` it."""

    @lru_cache(_VERTICES_MAX)
    def last_steps(vertex: str) -> tuple[Hop, ...]:
        return tuple(next(last([vertex])))

    def useful(hops: Iterable[Hop]) -> Iterable[Hop]:
        # A shorter path may be a result if it ends at a target itself.
        return hops and (hop for hop in hops if last_steps(hop[0]) or targets.admits(hop[0]))

    return lambda vertices: map(useful, before(vertices)), lambda vertices: map(last_steps, vertices)
