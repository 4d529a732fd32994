"""The flight queries for each database: AQL, SQL over jsonb and MongoDB pipelines.

All return the same rows, which is verified. SQL returns each row as one JSON value, a pipeline as a document without
`_id`.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any


@dataclass(frozen=True, slots=True)
class BenchmarkQuery:
    """A question; `collection` is the one that the pipeline begins with, if it has one."""

    name: str
    aql: str
    sql: str
    pipeline: list[dict[str, Any]] = field(default_factory=list)
    collection: str = "flights"


GROUP = BenchmarkQuery(
    "filter + group",
    """
    FOR f IN flights
      FILTER f.dep_delay > 60
      COLLECT c = f.carrier AGGREGATE n = COUNT(), d = AVG(f.dep_delay)
      RETURN {c, n, d}
    """,
    """
    SELECT json_build_object('c', doc->>'carrier', 'n', count(*), 'd', avg((doc->>'dep_delay')::int))
    FROM flights WHERE (doc->>'dep_delay')::int > 60 GROUP BY doc->>'carrier' ORDER BY doc->>'carrier'
    """,
    [
        {"$match": {"dep_delay": {"$gt": 60}}},
        {"$group": {"_id": "$carrier", "n": {"$sum": 1}, "d": {"$avg": "$dep_delay"}}},
        {"$sort": {"_id": 1}},
        {"$project": {"_id": 0, "c": "$_id", "n": 1, "d": 1}},
    ],
)
TOP = BenchmarkQuery(
    "the ten latest",
    "FOR f IN flights SORT f.arr_delay DESC LIMIT 10 RETURN {late: f.arr_delay}",
    """
    SELECT json_build_object('late', (doc->>'arr_delay')::int)
    FROM flights ORDER BY (doc->>'arr_delay')::int DESC NULLS LAST LIMIT 10
    """,
    [{"$sort": {"arr_delay": -1}}, {"$limit": 10}, {"$project": {"_id": 0, "late": "$arr_delay"}}],
)
DISTINCT = BenchmarkQuery(
    "count of distinct values",
    "FOR f IN flights FILTER f.tailnum != null COLLECT AGGREGATE n = COUNT_DISTINCT(f.tailnum) RETURN {n}",
    "SELECT json_build_object('n', count(DISTINCT doc->>'tailnum')) FROM flights",
    [{"$match": {"tailnum": {"$ne": None}}}, {"$group": {"_id": "$tailnum"}}, {"$count": "n"}],
)
JOIN = BenchmarkQuery(
    "join of flights and planes",
    """
    FOR f IN flights
      FOR p IN planes
        FILTER p.tailnum == f.tailnum
        COLLECT maker = p.manufacturer WITH COUNT INTO n
        SORT n DESC, maker LIMIT 5
        RETURN {maker, n}
    """,
    """
    SELECT json_build_object('maker', maker, 'n', n) FROM (
      SELECT p.doc->>'manufacturer' AS maker, count(*) AS n
      FROM flights f JOIN planes p ON p.doc->>'tailnum' = f.doc->>'tailnum'
      GROUP BY 1 ORDER BY 2 DESC, 1 LIMIT 5) made
    """,
    [
        # Planes are counted first: else each flight would be a look-up of its own, for half a minute.
        {"$group": {"_id": "$tailnum", "flights": {"$sum": 1}}},
        {"$lookup": {"from": "planes", "localField": "_id", "foreignField": "tailnum", "as": "plane"}},
        {"$unwind": "$plane"},
        {"$group": {"_id": "$plane.manufacturer", "n": {"$sum": "$flights"}}},
        {"$sort": {"n": -1, "_id": 1}},
        {"$limit": 5},
        {"$project": {"_id": 0, "maker": "$_id", "n": 1}},
    ],
)
