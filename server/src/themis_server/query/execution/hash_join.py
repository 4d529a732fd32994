"""The build side of a hash join."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import Any

from themis_server.query.execution.scan import Read, SemiJoinFilter, scan_collection
from themis_server.query.run import Run
from themis_server.query.store import Collection, Predicate

Fill = Callable[[dict[Any, list[Any]], Iterable[Any]], None]
"""Inserts entities into a table under their join keys."""


class HashTable:
    """A collection by join key, built on the first probe."""

    __slots__ = ("_collection", "_fill", "_predicates", "_read", "_run", "_semi_joins", "_table")

    def __init__(
        self,
        run: Run,
        collection: Collection,
        read: Read,
        fill: Fill,
        predicates: Sequence[tuple[int, Predicate]] = (),
        semi_joins: Sequence[SemiJoinFilter] = (),
    ) -> None:
        """`predicates` and `semi_joins` are passed to `scan_collection`."""
        self._run = run
        self._collection = collection
        self._read = read
        self._fill = fill
        self._predicates = predicates
        self._semi_joins = semi_joins
        self._table: dict[Any, list[Any]] | None = None

    def __call__(self) -> dict[Any, list[Any]]:
        """Return the entities by their keys."""
        if self._table is None:
            table: dict[Any, list[Any]] = {}
            self._fill(
                table, scan_collection(self._run, self._collection, self._read, self._predicates, self._semi_joins)
            )
            self._table = table
        return self._table
