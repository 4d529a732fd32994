"""The rows of the table of signatures, by family. `signatures` explains their notation."""

from themis_server.sql.engine.postgres.values.table import (
    aggregates,
    arrays,
    json_access,
    json_building,
    number_formats,
    numbers,
    patterns,
    strings,
    time_formats,
    times,
)

__all__ = [
    "aggregates",
    "arrays",
    "json_access",
    "json_building",
    "number_formats",
    "numbers",
    "patterns",
    "strings",
    "time_formats",
    "times",
]
