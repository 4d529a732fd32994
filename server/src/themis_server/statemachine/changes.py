"""The interface through which statistics, change events, indexes and time series observe entity writes."""

from __future__ import annotations

from typing import NamedTuple, Protocol

from themis_server.statemachine.command import Write
from themis_server.storage.engine import Overlay


class EntityChange(NamedTuple):
    """An entity's stored form before and after a write (None: it does not exist)."""

    write: Write
    before: bytes | None
    after: bytes | None
    version: int
    """The key of the change event. It is also the entity's new version, except for a resolved write intent, whose
    entity got an earlier one when it was prepared.
    """


class ChangeListener(Protocol):
    """Maintains derived data in the same atomic write batch as the change."""

    def on_change(self, change: EntityChange, overlay: Overlay) -> None:
        """Handle one change."""
        ...

    def flush(self, overlay: Overlay) -> None:
        """Add buffered updates to the batch. Called after the last change of a command."""
        ...

    def rollback(self) -> None:
        """Discard the changes since the last `flush`: the command failed and its writes are rolled back."""
        ...

    def drop(self, collection: int, version: int, overlay: Overlay) -> None:
        """Handle the permanent removal of all entities of a collection."""
        ...
