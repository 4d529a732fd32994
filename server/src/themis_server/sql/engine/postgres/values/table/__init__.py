"""The rows of the table of signatures, by family. `signatures` explains their notation."""

from themis_server.sql.engine.postgres.values.signatures import SIGNATURES
from themis_server.sql.engine.postgres.values.table import (
    aggregates,
    arrays,
    intervals,
    json_access,
    json_building,
    number_formats,
    numbers,
    patterns,
    strings,
    time_formats,
    times,
)

ROWS = [row for rows in SIGNATURES.values() for row in rows if row.body != "refuse"]
"""What is admitted, without the rows that the catalog adds."""

__all__ = [
    "ROWS",
    "aggregates",
    "arrays",
    "intervals",
    "json_access",
    "json_building",
    "number_formats",
    "numbers",
    "patterns",
    "strings",
    "time_formats",
    "times",
]
