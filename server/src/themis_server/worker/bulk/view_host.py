"""The worker's side of a `PinnedView`."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, TypeVar

from themis_server.storage.engine import RangeReader
from themis_server.storage.rewinding import RewoundView, Undo
from themis_server.storage.runs.workspace import Workspace

R = TypeVar("R")


class ViewHost:
    """A view, and optionally an object that reads it in steps."""

    def __init__(self, view: RangeReader) -> None:
        self._view = view
        self._kept: object = None

    @classmethod
    def open(cls, workspace: Workspace) -> ViewHost:
        """Open the present state."""
        return cls(workspace.view())

    def rewind(self, undo: Undo) -> None:
        """Show the pinned state from now on."""
        self._view = RewoundView(self._view, undo)

    def read(self, function: Callable[[RangeReader], R]) -> R:
        """Return a function of the view."""
        return function(self._view)

    def keep(self, create: Callable[[RangeReader], object]) -> None:
        """Create the object."""
        self._kept = create(self._view)

    def step(self, method: Callable[[Any], R]) -> R:
        """Return a function of the object."""
        return method(self._kept)
