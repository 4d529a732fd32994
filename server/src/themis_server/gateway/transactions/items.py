"""The writes of a transaction: those that its caller requests, their net effect, and those that constraints add."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import NamedTuple

import msgspec

from themis_server.errors import ThemisServerError
from themis_server.gateway.documents.write_guard import GuardedWrite
from themis_server.gateway.request.viewer import CallerRights
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.gateway.writes.path import all_bound_to, bound_to
from themis_server.metadata.catalog.catalog import Collection
from themis_server.statemachine.commands.command import (
    Outcome,
    Write,
)
from themis_server.storage import values
from themis_server.storage.placement import PlacementKey, placement_key

ItemFailure = Outcome | ThemisServerError


class Item(msgspec.Struct, frozen=True, gc=False):
    """A write or a check, with the collection that its caller was authorized for."""

    handle: CollectionHandle
    write: Write
    entity_key: bytes
    """4 bytes of collection id and 16 of uuid."""
    is_own_check: bool = False
    """Whether the server checks a version that it has read, which may be that of a hidden document."""

    @staticmethod
    def of(
        handle: CollectionHandle,
        op: int,
        uuid: bytes,
        document: bytes = b"",
        expect: tuple[int, ...] | None = None,
        name: str = "",
    ) -> Item:
        """Return an item with a new write."""
        collection = handle.collection
        write = Write(op, collection.id, uuid, document, expect, collection.record.options.change_feed, name)
        return Item(handle, write, collection.id.to_bytes(4) + uuid)

    @staticmethod
    def bound(handle: CollectionHandle, write: Write) -> Item:
        """Return an item with a write that was made before its collection was resolved."""
        write = bound_to(handle.collection, write)
        return Item(handle, write, write.collection.to_bytes(4) + write.uuid)

    @staticmethod
    def all_bound(handle: CollectionHandle, writes: Iterable[Write]) -> list[Item]:
        """Return `bound` for each write, without a call for each."""
        prefix = handle.collection.id.to_bytes(4)
        return [Item(handle, write, prefix + write.uuid) for write in all_bound_to(handle.collection, writes)]

    def with_handle(self, handle: CollectionHandle) -> Item:
        """Return it for its collection, resolved again."""
        return msgspec.structs.replace(Item.bound(handle, self.write), is_own_check=self.is_own_check)

    def visible_version(self, stored: bytes | None) -> int:
        """Return the version of its entity as the caller sees it; 0 if there is none."""
        if (restriction := self.handle.restriction) is not None and not self.is_own_check:
            return GuardedWrite(restriction, self.handle.collection, self.write, stored).version
        return 0 if stored is None else values.version_of(stored)

    @property
    def placement(self) -> PlacementKey:
        """The placement key of its entity."""
        return placement_key(self.handle.collection.id, self.write.uuid)


class RowChange(msgspec.Struct, frozen=True, gc=False):
    """The net effect of a transaction on an entity of a collection with constraints."""

    collection: Collection
    uuid: bytes
    name: str
    before: bytes | None
    """The committed document (JSON); None if there is none."""
    after: bytes | None
    origin: int
    """The position of the requested item that caused it."""
    is_renamed: bool = False
    """Whether `name` differs from the committed one."""

    def is_noticed(self, viewer: CallerRights | None) -> bool:
        """Whether a caller sees a difference."""
        if (
            viewer is None
            or (restriction := viewer.restriction(self.collection.namespace, self.collection.name)) is None
        ):
            return True
        old, new = [None if one is None else values.pack(0, one, self.name) for one in (self.before, self.after)]
        return restriction.visible(self.uuid, old) != restriction.visible(self.uuid, new)


class DerivedWrite(NamedTuple):
    """An unconditional write of hidden data, which does not count against the limits of the transaction."""

    write: Write
    complete: Callable[[Mapping[bytes, Outcome]], Write] | None = None
    """Set if `write` is a draft: returns the final one, given the outcomes of all other writes."""
