"""Connected components. Each function labels every vertex with one of the vertices of its component."""

from __future__ import annotations

from collections.abc import Iterator

import numpy as np

from themis_server.query.graph.numbered_graph import Arcs, Numbers


def weak_components(arcs: Arcs) -> Numbers:
    """Label the components without regard to direction, by hooking and pointer jumping (Shiloach and Vishkin 1982)."""
    parents, one, other = np.arange(arcs.size), arcs.sources, arcs.targets
    while len(one):
        np.minimum.at(parents, np.maximum(one, other), np.minimum(one, other))
        while not np.array_equal(grandparents := parents[parents], parents):
            parents = grandparents
        one, other = parents[one], parents[other]
        is_between = one != other
        one, other = one[is_between], other[is_between]
    return parents


def strong_components(arcs: Arcs) -> Numbers:
    """Label the sets of vertices that all reach each other (Tarjan 1972).

    This is not vectorized, because the algorithms that can be take quadratic time on long chains.
    """
    size, offsets, targets = arcs.size, arcs.offsets().data, arcs.targets.data
    found = np.empty(size, np.int64)
    labels = found.data
    # 0 before a vertex is visited; then the earliest visit that it is known to reach; `done` once it is labeled.
    lows, done = np.zeros(size, np.int64).data, size + 1
    unlabeled: list[int] = []
    path: list[tuple[int, int, Iterator[int]]] = []

    def visit(vertex: int) -> None:
        unlabeled.append(vertex)
        lows[vertex] = len(unlabeled)
        path.append((vertex, len(unlabeled), iter(targets[offsets[vertex] : offsets[vertex + 1]])))

    for root in range(size):
        if not lows[root]:
            visit(root)
        while path:
            vertex, position, neighbors = path[-1]
            for neighbor in neighbors:
                if not (low := lows[neighbor]):
                    visit(neighbor)
                    break
                if low < lows[vertex]:
                    lows[vertex] = low
            else:
                path.pop()
                if lows[vertex] < position:
                    parent = path[-1][0]
                    lows[parent] = min(lows[parent], lows[vertex])
                    continue
                while len(unlabeled) >= position:
                    member = unlabeled.pop()
                    labels[member], lows[member] = vertex, done
    return found
