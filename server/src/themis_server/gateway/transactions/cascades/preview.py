"""Counts what a delete would do to other documents, without locks or writes."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from contextlib import aclosing
from typing import Final, NamedTuple

from themis_server.gateway.request.viewer import CallerRights
from themis_server.gateway.transactions.cascades.ancestry import collection_of
from themis_server.gateway.transactions.constraint_inspector import ConstraintInspector
from themis_server.metadata.catalog.catalog import Collection
from themis_server.query.commit.constraints import Child
from themis_server.schema.cascades import Cascade, OnDelete

REFERENCES_MAX: Final = 20_000


class DeletePreview(NamedTuple):
    """The visible children that a delete reaches."""

    documents: Counter[tuple[int, str]]
    """By collection id and action."""
    is_complete: bool


async def preview_delete(
    inspector: ConstraintInspector, collection: Collection, uuids: Sequence[bytes], viewer: CallerRights | None
) -> DeletePreview:
    """Follow the foreign keys from some documents, up to `REFERENCES_MAX` times. Raises `ThemisServerError`."""
    entity_keys, visible = [collection.id.to_bytes(4) + uuid for uuid in uuids], set[bytes]()
    if viewer is not None and (rows := viewer.restriction(collection.namespace, collection.name)) is not None:
        found = zip(entity_keys, await inspector.read(entity_keys), strict=True)
        entity_keys = [key for key, stored in found if rows.visible(key[4:], stored) is not None]
    requested = dict.fromkeys(entity_keys, 0)
    deleted = dict(requested)
    cascade, followed = Cascade[Child](deleted), 0
    for level in cascade.levels(requested):
        async with aclosing(inspector.children(list(level), {collection.id}, viewer)) as pages:
            async for page in pages:
                for child in page:
                    cascade.follow(child)
                visible.update([child.key for child in page if child.id])
                if (followed := followed + len(page)) > REFERENCES_MAX:
                    break
        if followed > REFERENCES_MAX:
            break
    fates: set[tuple[bytes, str]] = {(child.key, child.on_delete) for child, _ in cascade.survivors() if child.id}
    fates |= {(key, OnDelete.CASCADE) for key in visible & deleted.keys() - requested.keys()}
    return DeletePreview(Counter([(collection_of(key), action) for key, action in fates]), followed <= REFERENCES_MAX)
