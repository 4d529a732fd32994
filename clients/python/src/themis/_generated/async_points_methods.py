"""What `AsyncThemisClient` does with points of time series, beyond what is one operation each.

Generated from its sync twin by `python -m tools.codegen`: do not edit.
"""

from __future__ import annotations

from themis import points as flows
from themis._generated.models import TimeUnit
from themis.methods import AsyncMethods
from themis.points import Points, Tags

__all__ = ["AsyncPointsMethods"]


class AsyncPointsMethods(AsyncMethods):
    """Appending points."""

    async def append_points(
        self,
        *given: str | Points,
        collection: str | None = None,
        points: Points | None = None,
        tags: Tags = None,
        unit: TimeUnit | None = None,
        namespace: str | None = None,
        timeout: float | None = None,
    ) -> int:
        """Append points to time series; returns how many.

            client.append_points("cpu", [{"time": datetime.now(UTC), "usage": 12.5}], tags={"host": "a"})
            client.append_points("cpu", {"time": times, "host": hosts, "usage": values}, tags=["host"])
            client.append_points("metrics", "cpu", tags={"host": "a"}, points=points)  # in the namespace metrics

        A series is made with its first points, and so is the collection. Points may come late, and in any order. Of the
        same series and time the last value of each field counts, so appending them again changes nothing. Many points
        go in several requests; when one fails, those before it are written.

        Args:
            *given: The collection, or its namespace and the collection; then the points.
            collection: A collection of model timeseries.
            points: Rows, `[{"time": ..., "usage": ...}]`, or columns, `{"time": [...], "usage": [...]}`. A time is a
                datetime (in UTC, if it has no zone), a number of milliseconds since 1970, or a text as ISO 8601 has it.
                Values are numbers, texts or booleans; None where a point has none. Or whole series, as `query_points`
                returns them.
            tags: What tells the series from others; or the names of the members of each point that do.
            unit: What a number stands for that is a time: s, ms, us or ns. By default ms.
            namespace: Where the collection is, instead of the client's.
            timeout: Seconds for all of it.

        Raises:
            ConfigurationError: These are no points.
        """
        names, points = flows.parted(given, points)
        namespace, collection = flows.collection_named(names, namespace, collection)
        return await self._run(flows.append(self._core, collection, points, tags, unit, namespace, timeout))
