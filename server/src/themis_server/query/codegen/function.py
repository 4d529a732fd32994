"""A builder for the source code of a Python function."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final

ONCE: Final = "for _ in ONCE"
"""The header of a single-iteration loop."""


class FunctionBuilder:
    """Accumulates a function's nested functions, its prologue, and a body of nested loops."""

    def __init__(self, name: str, parameters: str = "") -> None:
        self.name = name
        self._head = f"def {name}({parameters}):"
        self.functions: list[FunctionBuilder] = []
        self._first: list[str] = []
        self._body: list[str] = []
        self._level = 0
        self.loops = 0
        """How many loops are open."""
        self.has_looped = False
        """Whether a loop that may run several times has been opened."""
        self.repeats = True
        """Whether the next line may run more than once per execution."""

    def prologue(self, line: str) -> None:
        """Append a line to the prologue, which runs before all loops."""
        self._first.append(line)

    def line(self, line: str) -> None:
        """Write a line into the innermost loop."""
        self._body.append(f"{' ' * self._level}{line}")

    def loop(self, head: str) -> None:
        """Open a loop; what follows is inside it."""
        self.line(f"{head}:")
        self._level += 1
        self.loops += 1
        self.has_looped = self.has_looped or head != ONCE
        self.repeats = self.repeats or self.has_looped

    @contextmanager
    def block(self, head: str) -> Iterator[None]:
        """Write the lines of a clause that is no loop."""
        self.line(f"{head}:")
        self._level += 1
        yield
        self._level -= 1

    def close_loops(self) -> None:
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
