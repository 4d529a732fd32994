"""The saved queries that the console opens with, one for each kind of visualization, and two in SQL."""

from __future__ import annotations

from typing import Any, Final, Literal, NamedTuple

from themis import AsyncThemisClient


class SampleSavedQuery(NamedTuple):
    """A question, and how its rows are shown."""

    name: str
    title: str
    view: Literal["table", "json", "chart", "graph", "map"]
    query: str
    params: dict[str, Any]
    language: Literal["aql", "sql"] = "aql"


READY: Final = (
    SampleSavedQuery(
        "planes_by_maker",
        "Planes by maker",
        "table",
        """\
FOR p IN planes
  COLLECT maker = p.manufacturer
    AGGREGATE fleet = COUNT(), seats = AVG(p.seats), oldest = MIN(p.year)
  SORT fleet DESC
  RETURN {maker, planes: fleet, seats: ROUND(seats), oldest}""",
        {},
    ),
    SampleSavedQuery(
        "routes",
        "Routes from JFK",
        "graph",
        """\
FOR start IN airports
  FILTER start.faa == @airport
  FOR destination, route IN OUTBOUND start connections
    FILTER destination != null
    RETURN route""",
        {"airport": "JFK"},
    ),
    SampleSavedQuery(
        "airports",
        "Where the airports are",
        "map",
        """\
FOR a IN airports
  FILTER a.lat < 50 AND a.lon > -130 AND a.lon < 0 AND a.alt >= @feet
  RETURN {name: a.name, faa: a.faa, feet: a.alt, lat: a.lat, lon: a.lon}""",
        {"feet": 100},
    ),
    SampleSavedQuery(
        "delay_by_hour",
        "Delay by hour of the day",
        "chart",
        """\
FOR f IN flights
  FILTER f.dep_delay != null
  COLLECT hour = f.hour AGGREGATE departure = AVG(f.dep_delay), arrival = AVG(f.arr_delay)
  RETURN {hour, departure, arrival}  // minutes late""",
        {},
    ),
    SampleSavedQuery(
        "flight_with_weather",
        "The longest delay, with its weather",
        "json",
        """\
FOR f IN flights
  SORT f.dep_delay DESC
  LIMIT 1
  LET sky = FIRST(FOR w IN weather FILTER w.origin == f.origin AND w.time_hour == f.time_hour RETURN w)
  RETURN {
    flight: {carrier: f.carrier, from: f.origin, to: f.dest, at: f.time_hour, minutes_late: f.dep_delay},
    weather: KEEP(sky, "temp", "wind_speed", "precip", "visib")
  }""",
        {},
    ),
    SampleSavedQuery(
        "market_shares",
        "Shares of the airlines",
        "table",
        """\
SELECT a.name AS airline, count(*) AS flights,
  round(100 * count(*) / sum(count(*)) OVER (), 1) AS percent
FROM flights f JOIN airlines a ON a.carrier = f.carrier
WHERE f.dest = $destination
GROUP BY a.name ORDER BY flights DESC""",
        {"destination": "LAX"},
        "sql",
    ),
    SampleSavedQuery(
        "delay_by_day",
        "Delay by day, with a moving average",
        "chart",
        """\
SELECT make_date(year, month, day) AS date, avg(dep_delay) AS minutes,
  avg(minutes) OVER (ORDER BY date ROWS 13 PRECEDING) AS two_weeks
FROM flights
GROUP BY date ORDER BY date""",
        {},
        "sql",
    ),
)


async def save(db: AsyncThemisClient) -> None:
    """Save those that are not there; what somebody has changed stays."""
    known = {query.name for query in await db.list_saved_queries()}
    for name, title, view, query, params, language in READY:
        if name not in known:
            await db.save_query(name, query, title=title, params=params, view=view, language=language)
