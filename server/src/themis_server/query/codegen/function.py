"""A Python function while it is being written."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

ONCE: Final = "for _ in ONCE"
"""The head of a loop that is none."""


class Function:
    """A function: other functions that it defines, what it does first, and its loops, one inside the other."""

    def __init__(self, name: str, parameters: str = "") -> None:
        self.name = name
        self._head = f"def {name}({parameters}):"
        self.functions: list[Function] = []
        self._first: list[str] = []
        self._body: list[str] = []
        self._level = 0
        self.loops = 0
        """How many loops are open."""
        self.repeats = True
        """Whether what is written next may run several times in one execution."""

    def first(self, line: str) -> None:
        """Write a line that runs before all loops."""
        self._first.append(line)

    def line(self, line: str) -> None:
        """Write a line into the innermost loop."""
        self._body.append(f"{' ' * self._level}{line}")

    def loop(self, head: str) -> None:
        """Open a loop; what follows is inside it."""
        self.line(f"{head}:")
        self._level += 1
        self.loops += 1
        self.repeats = self.repeats or head != ONCE

    def leave(self) -> None:
        """Close all loops."""
        self._level = self.loops = 0

    def text(self, level: int = 0) -> Iterator[str]:
        """Yield the lines of the function."""
        yield f"{' ' * level}{self._head}"
        for function in self.functions:
            yield from function.text(level + 1)
        for line in (*self._first, *self._body):
            yield f"{' ' * (level + 1)}{line}"
        if not self._first and not self._body:
            yield f"{' ' * (level + 1)}pass"
