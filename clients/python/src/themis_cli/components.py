"""Orders the things that refer to each other: rows, or collections."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

__all__ = ["strong_components"]


def strong_components(parents: Sequence[Sequence[int]]) -> list[list[int]]:
    """Return the strongly connected components of a graph, parents first, each in postorder (Kosaraju's algorithm)."""
    children: list[list[int]] = [[] for _ in parents]
    for child, its_parents in enumerate(parents):
        for parent in its_parents:
            children[parent].append(child)
    order = [node for tree in _depth_first(parents, range(len(parents))) for node in tree]
    rank = {node: at for at, node in enumerate(order)}
    return [sorted(tree, key=rank.__getitem__) for tree in _depth_first(children, reversed(order))][::-1]


def _depth_first(edges: Sequence[Sequence[int]], roots: Iterable[int]) -> Iterator[list[int]]:
    """Yield the trees of a depth-first search, each in postorder."""
    seen = bytearray(len(edges))
    for root in roots:
        if seen[root]:
            continue
        seen[root] = True
        tree, path = list[int](), [(root, iter(edges[root]))]
        while path:
            node = next((one for one in path[-1][1] if not seen[one]), None)
            if node is None:
                tree.append(path.pop()[0])
            else:
                seen[node] = True
                path.append((node, iter(edges[node])))
        yield tree
