"""Decides what deletes do to the documents that refer to them. It has no I/O: the caller finds the children.

    1  cascade     a child goes with the first deleted parent that reaches it, breadth first, so a cycle ends
    2  set null    applies to the children that are left
    3  restrict    is violated only by a child that is left

Documents are given by their entity keys. A *cause* is the caller's number for a requested delete.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from enum import StrEnum
from typing import Generic, Protocol, TypeVar


class OnDelete(StrEnum):
    """What the delete of a parent does to its children."""

    RESTRICT = "restrict"
    CASCADE = "cascade"
    SET_NULL = "set_null"


class _Child(Protocol):
    @property
    def key(self) -> bytes: ...

    @property
    def parent(self) -> bytes: ...

    @property
    def on_delete(self) -> str: ...


class _Causes(Protocol):
    def __contains__(self, key: bytes, /) -> bool: ...

    def __setitem__(self, key: bytes, cause: int, /) -> None: ...


ChildT = TypeVar("ChildT", bound=_Child)


class Cascade(Generic[ChildT]):
    """The effect of deletes that happen at the same time."""

    def __init__(self, cascaded: _Causes | None = None) -> None:
        """`cascaded` receives the cause of each document that goes with a parent; it may be a table that spills."""
        self.depth = 0
        """Of the current level, below the requested deletes."""
        self.referrers: list[tuple[ChildT, int]] = []
        """The children under set null and restrict, each with the cause of its parent's delete."""
        self._cascaded: _Causes = dict[bytes, int]() if cascaded is None else cascaded
        self._level: Mapping[bytes, int] = {}
        self._below: dict[bytes, int] = {}

    def levels(self, deleted: Mapping[bytes, int]) -> Iterator[Mapping[bytes, int]]:
        """Yield the requested deletes with their causes, then what goes with them. `follow` the children of each."""
        self._level, self.depth = deleted, 0
        while self._level:
            self._below = {}
            yield self._level
            self._level, self.depth = self._below, self.depth + 1

    def follow(self, child: ChildT) -> bool:
        """Take a child of the current level that no write has deleted or moved; return whether this deletes it."""
        cause = self._level[child.parent]
        if child.on_delete != OnDelete.CASCADE:
            self.referrers.append((child, cause))
            return False
        if child.key in self._cascaded:
            return False
        self._cascaded[child.key] = self._below[child.key] = cause
        return True

    def survivors(self) -> list[tuple[ChildT, int]]:
        """After the last level, return the `referrers` that are left: those to set null, then those that restrict."""
        left = [(child, cause) for child, cause in self.referrers if child.key not in self._cascaded]
        return sorted(left, key=lambda one: one[0].on_delete == OnDelete.RESTRICT)
