"""Variable scoping.

A block (a query or subquery) sees the variables of the enclosing blocks. Its own variables are of two kinds: those
declared before its first FOR, which stay visible, and loop variables, which a COLLECT hides.
"""

from __future__ import annotations

from difflib import get_close_matches
from itertools import count

from themis_server.query.errors import Number, QueryError
from themis_server.query.planner.steps import Variable

_PSEUDO = ("OLD", "NEW")
"""Every write operation redeclares these."""


class _Frame:
    def __init__(self) -> None:
        self.before: dict[str, Variable] = {}
        self.loops: dict[str, Variable] | None = None


class Scopes:
    """The stack of scopes at one point of the query, outermost first."""

    def __init__(self) -> None:
        self._frames: list[_Frame] = []
        self._ids = count(1)

    def open(self) -> None:
        """Begin a block."""
        self._frames.append(_Frame())

    def close(self) -> None:
        """End a block with its variables."""
        self._frames.pop()

    def begin_loop(self) -> None:
        """Note that a FOR has begun in this block."""
        frame = self._frames[-1]
        if frame.loops is None:
            frame.loops = {}

    def new(self, name: str, at: int = 0) -> Variable:
        """Create a variable without adding it to a scope."""
        return Variable(id=next(self._ids), name=name, at=at)

    def declare(self, name: str, at: int) -> Variable:
        """Create a variable and add it to the current scope."""
        if name not in _PSEUDO and self.find(name) is not None:
            raise QueryError(
                Number.VARIABLE_REDECLARED, f"variable {name} is already declared; choose another name", at
            )
        variable = self.new(name, at)
        frame = self._frames[-1]
        (frame.before if frame.loops is None else frame.loops)[name] = variable
        return variable

    def find(self, name: str) -> Variable | None:
        """Return the variable of a name."""
        for frame in reversed(self._frames):
            if frame.loops is not None and name in frame.loops:
                return frame.loops[name]
            if name in frame.before:
                return frame.before[name]
        return None

    def collectable(self) -> list[Variable]:
        """Return the variables that a COLLECT gathers: those of the loops, or without a loop all of the block."""
        frame = self._frames[-1]
        found = frame.before if frame.loops is None else frame.loops
        return [variable for name, variable in found.items() if not name.startswith("#")]

    def end_loops(self) -> None:
        """Hide the loop variables after a COLLECT."""
        frame = self._frames[-1]
        if frame.loops is not None:
            frame.loops = {}

    def suggest(self, name: str, others: list[str]) -> str:
        """Return a "did you mean" suffix for an error message; empty if no name is close."""
        known = [*others]
        for frame in self._frames:
            known += [*frame.before, *(frame.loops or ())]
        found = get_close_matches(name, [other for other in known if not other.startswith("#")], 1, 0.7)
        return f"; did you mean {found[0]}?" if found else ""
