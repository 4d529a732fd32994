"""The order in which a batch writes its collections: concurrent writes would look for parents that are on their way."""

from __future__ import annotations

from collections.abc import Sequence

from themis_server.metadata.foreign_keys import ForeignKeys


def in_stages(keys: ForeignKeys, collections: Sequence[int], *, deletes: bool) -> list[list[int]]:
    """Group collection ids into stages, to be written one after another: parents first, or children for deletes.

    Collections that refer to each other keep the order in which they are given.
    """
    waits_for: dict[int, set[int]] = {collection: set() for collection in collections}
    for child in collections:
        for key in keys.by_child.get(child, ()):
            for parent in key.parents.values():
                if parent != child and parent in waits_for:
                    later, earlier = (parent, child) if deletes else (child, parent)
                    waits_for[later].add(earlier)
    stages = []
    while waits_for:
        stage = [one for one, earlier in waits_for.items() if waits_for.keys().isdisjoint(earlier)] or [
            next(iter(waits_for))
        ]
        stages.append(stage)
        for collection in stage:
            del waits_for[collection]
    return stages
