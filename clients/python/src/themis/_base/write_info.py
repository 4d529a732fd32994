"""What `on_write` is told about a write."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import TypeAlias

__all__ = ["OnWrite", "WriteInfo"]


@dataclass(frozen=True, slots=True)
class WriteInfo:
    """A write that the server has acknowledged.

    Attributes:
        write_id: Its id in the history, which `db.undo` takes.
        undoable: False if it has given up its history, because a disk is short.
    """

    write_id: str
    undoable: bool


OnWrite: TypeAlias = Callable[[WriteInfo], object] | None
"""Called for each acknowledged write of a call, in the caller's thread or task, before the call returns."""
