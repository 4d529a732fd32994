"""Index build over a million documents: its duration and its impact on other work at full load."""

from __future__ import annotations

import math
import time
from collections.abc import Iterator
from typing import Final

import msgspec

from benchmarks import process, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold, paired_ratio
from benchmarks.load import requests, wrk
from benchmarks.load.orders import Index, order_rows, urns
from benchmarks.load.preload import BATCH
from benchmarks.load.rows import store
from benchmarks.load.wrk import Load
from tools.demo.entities import uuid5

_TIMES_STORED: Final = 10
_MILLION_S: Final = Threshold(120, at_least=False)
_LEFT: Final = Threshold(0.9)
_READERS: Final = 16
_WRITERS: Final = 64
_AREAS: Final = 20_000
_CORNERS: Final = 100
_STATIONS: Final = 100
_MORE_ROUNDS: Final = 8
_WINDOW_S: Final = 0.5
"""A machine's speed drifts by more than a build takes, so rounds are short and many."""
_DROPPED_S: Final = 1.25
"""By then every shard has let go of an index, even on a busy node."""
_QUIET_S: Final = 60.0


def run(bench: Bench) -> list[Figure]:
    """Build alone, beside reads and beside writes; and over polygons and arrays, which cost far more than numbers."""
    count = _TIMES_STORED * bench.stored
    reads, writes = _reads(bench), _writes(bench)
    with servers.themis(bench.scratch / "node") as node:
        bench.say(f"storing {count:,} orders and {_AREAS:,} areas")
        store(node.port, urns("orders"), order_rows("orders", range(count)))
        store(node.port, urns("areas"), _areas())
        totals = Index(node.port, "orders", "total")
        costly = [Index(node.port, "areas", "shape", "geo"), Index(node.port, "areas", "stations[*]")]
        figures = []
        for name, load, index in [("PUTs", writes, totals), *[("GETs", reads, index) for index in (totals, *costly)]]:
            bench.say(f"{name} with and without a build over {index.collection}.{index.field} in turn")
            process.wait_until_quiet(node.pid, timeout_s=_QUIET_S)
            figures.append(_left_for(bench, name, load, index))
        for beside, other in (("alone", None), ("beside GETs", reads), ("beside PUTs", writes)):
            bench.say(f"a whole build {beside}")
            process.wait_until_quiet(node.pid, timeout_s=_QUIET_S)
            figures.append(_whole(beside, other, totals, count))
        return figures


def _reads(bench: Bench) -> Load:
    gets = (requests.get(f"/entity/{urns('orders')}{uuid}") for uuid, _ in order_rows("orders", range(BATCH)))
    return Load(requests.write_file(bench.scratch / "get.requests", gets), _READERS)


def _writes(bench: Bench) -> Load:
    """Write to another collection: what an index adds to the writes of its own stays when it is built."""
    puts = (
        requests.send("PUT", f"/entity/{urns('carts')}{uuid}", document)
        for uuid, document in order_rows("carts", range(bench.stored))
    )
    return Load(requests.write_file(bench.scratch / "put.requests", puts), _WRITERS)


def _areas() -> Iterator[tuple[str, bytes]]:
    turns = [math.tau * (corner % _CORNERS) / _CORNERS for corner in range(_CORNERS + 1)]
    for number in range(_AREAS):
        east, north = number % 200 / 2, number // 200 / 2
        ring = [[round(east + math.cos(turn) / 5, 6), round(north + math.sin(turn) / 5, 6)] for turn in turns]
        stations = [(number + station * 997) * 7919 % 100_003 for station in range(_STATIONS)]
        area = {"shape": {"type": "Polygon", "coordinates": [ring]}, "stations": stations}
        yield uuid5(f"areas/{number}"), msgspec.json.encode(area)


def _left_for(bench: Bench, name: str, load: Load, index: Index) -> Figure:
    """Under a load that never ends, begin a build and give it up, again and again."""
    alone: list[float] = []
    beside: list[float] = []
    with wrk.WrkProcess(index.port, load) as running:
        for _ in range(_MORE_ROUNDS * bench.effort.rounds):
            time.sleep(_DROPPED_S)
            alone.append(running.bytes_per_s(_WINDOW_S))
            index.create()
            while not (before := index.progress()):
                time.sleep(0.05)
            beside.append(running.bytes_per_s(_WINDOW_S))
            if not before < (after := index.progress()) < 1:
                raise servers.ServerError(f"a build was to go on for a whole round; it went from {before} to {after}")
            index.drop()
        report = running.end()
    slowed, free = [
        Series(f"{name} {when}", "requests/s", tuple([rate / report.answer_bytes for rate in rates]))
        for when, rates in (("beside a build", beside), ("alone", alone))
    ]
    what = f"{name} while an index over {index.collection}.{index.field} is built, of {name} alone"
    note = f"p99 of all rounds {report.p99_us / 1000:.1f} ms"
    return Figure(what, paired_ratio(beside, alone), "ratio per s", _LEFT, (slowed, free), note)


def _whole(beside: str, load: Load | None, index: Index, count: int) -> Figure:
    note = ""
    if load is None:
        took_s = index.build()
    else:
        with wrk.WrkProcess(index.port, load) as running:
            took_s = index.build()
            report = running.end()
        note = f"{report.requests_per_s:,.0f} requests a second meanwhile, p99 {report.p99_us / 1000:.1f} ms"
    index.drop()
    return Figure(f"a million documents indexed {beside}", took_s * 1_000_000 / count, "s", _MILLION_S, note=note)
