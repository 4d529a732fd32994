"""Gets the tables of a statement from the node."""

from __future__ import annotations

from themis_server.sql.engine.channel import Channel
from themis_server.sql.engine.database import Database
from themis_server.sql.messages import NeedTables, Table, Tables


class TableLoader:
    """Serves both dialects, one statement at a time."""

    def __init__(self, channel: Channel, database: Database) -> None:
        self._channel, self._database = channel, database

    def load(self, needs: NeedTables) -> tuple[Table, ...]:
        """Make the tables that a statement needs the database's views, and return them."""
        self._channel.send(needs)
        tables = self._channel.receive()
        assert isinstance(tables, Tables)
        descriptors = dict(zip(tables.files, self._channel.take_descriptors(), strict=True))
        self._database.use_tables(tables.tables, descriptors, needs)
        return tables.tables
