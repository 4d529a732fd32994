"""The order in which a batch writes its collections: concurrent writes would look for parents that are on their way."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence

from themis_server.metadata.catalog.foreign_keys import ForeignKeys
from themis_server.schema.cascades import OnDelete

Stages = list[list[list[int]]]
"""Stages run one after another, their components concurrently. A component lists collection ids."""


def prerequisites(keys: ForeignKeys, collections: Sequence[int], *, deletes: bool) -> dict[int, set[int]]:
    """Return, for each collection, those whose writes its own may depend on. It may be among them."""
    if not deletes:
        given = set(collections)
        return {
            child: given & {parent for key in keys.by_child.get(child, ()) for parent in key.parents.values()}
            for child in collections
        }

    def cascades(parent: int) -> list[int]:
        return [key.child for key in keys.by_parent.get(parent, ()) if key.on_delete == OnDelete.CASCADE]

    deleted = {one: _reachable(one, cascades) for one in collections}
    found = {}
    for one in collections:
        affected = [key for parent in deleted[one] for key in keys.by_parent.get(parent, ())]
        children = {key.child for key in affected}
        obstacles = {key.child for key in affected if key.on_delete != OnDelete.CASCADE}
        found[one] = (
            {other for other in collections if other in children or obstacles & deleted[other]} if affected else set()
        )
    return found


def in_stages(keys: ForeignKeys, collections: Sequence[int], *, deletes: bool) -> Stages:
    """Order collections: parents first, or children for deletes.

    Collections that depend on each other form one component, whose items keep the order of the batch.
    """
    direct = prerequisites(keys, collections, deletes=deletes)
    needed = {one: _reachable(one, direct.__getitem__) for one in collections}
    # The members of a component reach the same collections, and more of them than any component that they need.
    stages: dict[int, dict[frozenset[int], list[int]]] = {}
    for one, reached in needed.items():
        stages.setdefault(len(reached), {}).setdefault(reached, []).append(one)
    return [list(stages[size].values()) for size in sorted(stages)]


def _reachable(start: int, successors: Callable[[int], Iterable[int]]) -> frozenset[int]:
    found, pending = {start}, [start]
    while pending:
        new = set(successors(pending.pop())) - found
        found |= new
        pending += new
    return frozenset(found)
