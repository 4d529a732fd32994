"""The hand-written time-series methods of `AsyncThemisClient`.

Generated from its sync twin by `python -m tools.codegen`: do not edit.
"""

from __future__ import annotations

from themis._api.methods import AsyncMethods
from themis._flows import points as flows
from themis._flows.points import Points, Tags
from themis._generated.models import TimeUnit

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
        """Append points to time series. Returns the number appended.

            client.append_points("cpu", [{"time": datetime.now(UTC), "usage": 12.5}], tags={"host": "a"})
            client.append_points("cpu", {"time": times, "host": hosts, "usage": values}, tags=["host"])
            client.append_points("metrics", "cpu", tags={"host": "a"}, points=points)  # in the namespace metrics

        The first points create the series and the collection. Points may arrive late and in any order. For the same
        series and time, the last value of each field wins, so appending is idempotent. Large inputs are split into
        several requests; if one fails, the earlier ones remain written.

        Args:
            *given: The collection, or the namespace and the collection; then the points.
            collection: A collection of model timeseries.
            points: Rows, `[{"time": ..., "usage": ...}]`, or columns, `{"time": [...], "usage": [...]}`, or whole
                series as `query_points` returns them. A time is a datetime (UTC if naive), milliseconds since 1970,
                or an ISO 8601 string. Values are numbers (also `Decimal`), strings or booleans, or None if missing.
            tags: The tags that identify the series, or the names of the point attributes that hold them.
            unit: The unit of numeric times: s, ms (the default), us or ns.
            namespace: The namespace; by default the client's.
            timeout: Seconds for all requests together.

        Raises:
            ConfigurationError: The points are malformed.
        """
        names, points = flows.split_arguments(given, points)
        namespace, collection = flows.resolve_collection_arguments(names, namespace, collection)
        return await self._run(flows.append(self._core, collection, points, tags, unit, namespace, timeout))
