"""A two-hop traversal of the demo's routes: end-to-end latency on a small graph."""

from __future__ import annotations

import time
from collections.abc import Iterator
from itertools import count
from typing import Final

from benchmarks import rounds, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold
from themis import ThemisClient
from tools.demo import dataset

BAR: Final = Threshold(10, at_least=False)
_MS: Final = 1000
_AQL: Final = "FOR a IN 1..2 ANY 'airports/JFK' routes RETURN [a.name, @turn]"
"""Its rows differ each time, so no answer comes from memory."""


def run(bench: Bench) -> list[Figure]:
    """Ask for the end of every path, one question after the other, through the Python SDK."""
    routes = sorted({(row["origin"], row["dest"]) for row in _table("flights")})
    first = {end for start, end in routes if start == "JFK"}
    paths, turns = sum([end in first for _, end in routes]), count()
    with (
        servers.themis(bench.scratch / "node") as node,
        ThemisClient([f"http://{servers.HOST}:{node.port}"], namespace="flights") as db,
    ):
        airports = [{"_key": row["faa"], **row} for row in _table("airports")]
        edges = [{"_from": f"airports/{start}", "_to": f"airports/{end}"} for start, end in routes]
        db.query("FOR a IN @all INSERT a INTO airports", all=airports)
        db.create_collection("routes", "graph")
        db.query("FOR e IN @all INSERT e INTO routes", all=edges)

        def measure(duration_s: float, _number: int) -> float:
            began_s, times = time.monotonic(), 0
            while time.monotonic() - began_s < duration_s:
                found = db.query(_AQL, turn=next(turns))
                if len(found) != paths:
                    raise servers.ServerError(f"{len(found)} paths were found, of {paths}")
                times += 1
            return (time.monotonic() - began_s) / times * _MS

        (taken,) = rounds.alternate(bench.effort, [measure])
    series = Series(f"{paths} paths from JFK", "ms", tuple(taken))
    return [Figure(f"two hops over {len(routes)} routes", series.median, "ms", BAR, (series,))]


def _table(name: str) -> Iterator[dict[str, str]]:
    rows = dataset.rows(name)
    header = next(rows)
    return (dict(zip(header, row, strict=True)) for row in rows)
