"""An empty DuckDB whose settings allow no file but those of the node, and whose views are the collections."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final

import duckdb

from themis_server.schema.sql_names import FILE_PREFIX, folded, identifier, literal
from themis_server.sql.engine import decimals
from themis_server.sql.engine.files import DescriptorFiles
from themis_server.sql.engine.postgres import values
from themis_server.sql.engine.postgres.catalog.tables import CATALOG_DATABASE
from themis_server.sql.messages import Configure, NeedTables, Table

SCHEMA: Final = "public"

_VIEWS_MAX: Final = 64
_USER_KEYWORDS: Final = ("current_user", "current_role", "session_user", "user")
"""DuckDB's own all give 'duckdb'."""
_SESSION: Final = f"USE memory.{SCHEMA}; SET TimeZone = 'UTC'; SET errors_as_json = true"
_SETTINGS: Final[dict[str, str | bool | int | float | list[str]]] = {
    "threads": 1,
    "async_threads": 0,
    "temp_directory": "",
    "python_enable_replacements": False,
    "autoinstall_known_extensions": False,
    "autoload_known_extensions": False,
    "allow_community_extensions": False,
    "allow_persistent_secrets": False,
    # As in PostgreSQL:
    "ieee_floating_point_ops": False,
    "default_null_order": "nulls_last_on_asc_first_on_desc",
}


class Database:
    """The fork server makes one, and each process configures its copy."""

    def __init__(self) -> None:
        self.connection = self._root = duckdb.connect(config=_SETTINGS)
        self._files = DescriptorFiles()
        self._views: dict[str, str] = {}
        self._committed_views: dict[str, str] | None = None
        """Set during a transaction."""
        self._time_zone = "UTC"
        self.connection.register_filesystem(self._files)
        self.connection.execute(f"CREATE SCHEMA {SCHEMA}; SET GLOBAL parquet_metadata_cache = true; {_SESSION}")
        # Without threads for I/O, a recursive query would wait forever for what it prefetches.
        self.connection.execute("SET GLOBAL disable_parquet_prefetching = true")
        self.connection.execute(f"ATTACH ':memory:' AS {CATALOG_DATABASE} (HIDDEN true)")
        decimals.install(self.connection)
        values.install(self.connection)
        for name in _USER_KEYWORDS:
            self.connection.execute(f"CREATE MACRO {identifier(name)}() AS nullif(getvariable('user'), '')")

    def configure(self, limits: Configure) -> None:
        """Set the user, and bound the memory and the files that it spills to, after the fork."""
        self.connection = self._root.cursor()  # with random numbers of its own
        self.connection.execute(_SESSION)
        self.connection.execute(
            f"SET memory_limit = '{limits.memory_bytes_max}B'; SET temp_directory = {literal(limits.spill_directory)};"
            f" SET max_temp_directory_size = '{limits.spill_bytes_max}B'; SET VARIABLE user = {literal(limits.user)}"
        )

    def lock(self) -> None:
        """Forbid other files, extensions, and any change of a setting but the time zone."""
        self.connection.execute(
            f"SET allowed_directories = ['{FILE_PREFIX}']; SET enable_external_access = false;"
            " SET allowed_configs = ['TimeZone']; SET lock_configuration = true"
        )

    def use_time_zone(self, name: str) -> None:
        """Set the zone in which instants are shown and truncated."""
        if name != self._time_zone:
            self.connection.execute(f"SET TimeZone = {literal(name)}")
            self._time_zone = name

    def begin_transaction(self) -> None:
        """Fix `now()` until `end_transaction`."""
        self.connection.begin()
        self._committed_views = self._views.copy()

    def end_transaction(self) -> None:
        """Roll back the transaction, if there is one. A statement that has failed in it allows no commit."""
        if self._committed_views is not None:
            self._views, self._committed_views = self._committed_views, None
            self.connection.rollback()

    def use_tables(self, tables: Sequence[Table], descriptors: Mapping[str, int], needs: NeedTables) -> None:
        """Make some tables the only ones among those that a statement needs. It owns the descriptors.

        Other views stay, without their files: creating one costs as much as a short statement.
        """
        self._files.replace(descriptors)
        wanted, named = {table.name: table.query for table in tables}, set(map(folded, needs.names))
        sees_all = needs.reads_catalog or len(self._views) > _VIEWS_MAX
        changed = [name for name, query in self._views.items() if wanted.get(name) != query]
        for name in [name for name in changed if sees_all or name in wanted or folded(name) in named]:
            self.connection.execute(f"DROP VIEW {identifier(name)}")
            del self._views[name]
        for name in wanted.keys() - self._views.keys():
            self.connection.execute(f"CREATE VIEW {identifier(name)} AS {wanted[name]}")
            self._views[name] = wanted[name]
