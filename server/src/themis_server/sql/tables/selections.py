"""Turns the points that a process asks for into a request to a worker. It can only leave out points for itself."""

from __future__ import annotations

from themis_server.sql.messages import PointSelection
from themis_server.timeseries.ranges import covering
from themis_server.timeseries.times import TIME_MAX, TIME_MIN
from themis_server.worker.protocol.table_messages import TAG, PreparedTable, WantedPoints


def wanted_points(table: PreparedTable, selection: PointSelection | None) -> WantedPoints:
    """Return the points for the columns of a table; all of them without a selection."""
    if selection is None:
        return WantedPoints(table.columns, ((TIME_MIN, TIME_MAX),))
    ranges = [(max(start, TIME_MIN), min(end, TIME_MAX)) for start, end in selection.ranges]
    # In a column of another type, a value can have several spellings.
    texts = {one.name: one.attribute or "" for one in table.columns if one.type == "VARCHAR"}
    filtered = [(texts.get(name, ""), values) for name, values in selection.texts]
    tags = [(attribute.removeprefix(TAG), values) for attribute, values in filtered if attribute.startswith(TAG)]
    return WantedPoints(table.columns, covering([one for one in ranges if one[0] < one[1]]), tuple(tags))
