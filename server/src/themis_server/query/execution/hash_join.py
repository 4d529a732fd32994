"""Collections that are in memory to be joined."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import Any

from themis_server.query.execution.scan import Matched, Read, scanned
from themis_server.query.run import Run
from themis_server.query.store import Collection, Predicate

Fill = Callable[[dict[Any, list[Any]], Iterable[Any]], None]
"""Puts entities into a table, each under its key."""


class Joined:
    """A collection by the values of some expressions: read once, when the first row asks."""

    __slots__ = ("_collection", "_fill", "_found", "_matched", "_read", "_run", "_tests")

    def __init__(
        self,
        run: Run,
        collection: Collection,
        read: Read,
        fill: Fill,
        tests: Sequence[tuple[int, Predicate]] = (),
        matched: Sequence[Matched] = (),
    ) -> None:
        """Prepare; `tests` and `matched` are as for `scanned`."""
        self._run = run
        self._collection = collection
        self._read = read
        self._fill = fill
        self._tests = tests
        self._matched = matched
        self._found: dict[Any, list[Any]] | None = None

    def __call__(self) -> dict[Any, list[Any]]:
        """Return the entities by their keys."""
        if self._found is None:
            found: dict[Any, list[Any]] = {}
            self._fill(found, scanned(self._run, self._collection, self._read, self._tests, self._matched))
            self._found = found
        return self._found
