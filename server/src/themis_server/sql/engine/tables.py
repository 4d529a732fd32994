"""Gets the tables of a statement from the node: first without the points of time series, then with those it reads."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import TypeVar

from msgspec.structs import replace

from themis_server.schema.sql_names import folded
from themis_server.sql.engine import pushdown
from themis_server.sql.engine.channel import Channel
from themis_server.sql.engine.database import Database
from themis_server.sql.messages import NeedTables, Table, TableDescription, Tables

T = TypeVar("T")


class _ColumnsChanged(Exception):
    """A write has changed the columns for which a statement was planned."""


def named_tables(needs: NeedTables, tables: Sequence[Table]) -> list[TableDescription]:
    """Return the tables that a statement reads, without those that it only lists."""
    named = set(map(folded, needs.names))
    return [one.description for one in tables if one.description is not None and folded(one.name) in named]


class TableLoader:
    """Serves both dialects, one statement at a time."""

    def __init__(self, channel: Channel, database: Database) -> None:
        self._channel, self._database = channel, database
        self._defers_points = True
        self._deferred: tuple[NeedTables, Sequence[Table]] | None = None

    def starting(self, start: Callable[[], T]) -> T:
        """Call what starts a statement. If columns change meanwhile, call it again, and load all points at once."""
        try:
            return self._attempt(start, defers_points=True)
        except _ColumnsChanged:
            return self._attempt(start, defers_points=False)

    def _attempt(self, start: Callable[[], T], *, defers_points: bool) -> T:
        self._database.end_transaction()
        self._defers_points, self._deferred = defers_points, None
        return start()

    @property
    def lacks_points(self) -> bool:
        """Whether the views serve only for planning, so that `load_points` must precede the execution."""
        return self._deferred is not None

    def load(self, needs: NeedTables) -> Sequence[Table]:
        """Make the tables that a statement needs the database's views, and return them."""
        tables, descriptors = self._ask(replace(needs, defers_points=self._defers_points))
        if any([one.lacks_points for one in tables]):
            named = set(map(folded, needs.names))
            tables = [
                replace(one, query=pushdown.stand_in(one.description))
                if one.description is not None and folded(one.name) in named
                else one
                for one in tables
            ]
            self._deferred = needs, tables
        self._database.use_tables(tables, descriptors, needs)
        return tables

    def load_points(self, query: str) -> None:
        """Complete the tables for a query that has literals in place of its parameters, and is about to run."""
        assert self._deferred is not None
        (needs, planned), self._deferred = self._deferred, None
        self._database.begin_transaction()  # so the plan and the execution have the same now()
        series = [one.description for one in planned if one.lacks_points and one.description is not None]
        wanted = pushdown.selections(self._database.connection, query, series)
        tables, descriptors = self._ask(replace(needs, selections=wanted))
        self._database.use_tables(tables, descriptors, needs)
        if [one.description for one in tables] != [one.description for one in planned]:
            raise _ColumnsChanged

    def _ask(self, needs: NeedTables) -> tuple[Sequence[Table], dict[str, int]]:
        self._channel.send(needs)
        tables = self._channel.receive()
        assert isinstance(tables, Tables)
        return tables.tables, dict(zip(tables.files, self._channel.take_descriptors(), strict=True))
