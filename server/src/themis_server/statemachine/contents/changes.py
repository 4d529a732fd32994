"""The interface through which statistics, change events, indexes and time series observe entity writes."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Protocol

import msgspec

from themis_server.statemachine.commands.command import Write
from themis_server.storage.engine import Overlay


class EntityChange(msgspec.Struct, frozen=True, gc=False):
    """An entity's stored form before and after a write (None: it does not exist)."""

    write: Write
    key: bytes
    """The storage key of the entity."""
    before: bytes | None
    after: bytes | None
    version: int
    """The key of the change event. It is also the entity's new version, except for a resolved write intent, whose
    entity got an earlier one when it was prepared.
    """


class ChangeListener(Protocol):
    """Maintains derived data in the same atomic write batch as the change."""

    def on_changes(self, changes: Sequence[EntityChange], overlay: Overlay) -> None:
        """Handle the changes of a command that has succeeded, in order."""
        ...

    def drop(self, collection: int, version: int, overlay: Overlay) -> None:
        """Handle the permanent removal of all entities of a collection."""
        ...
