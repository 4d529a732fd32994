"""Time series tasks, beside VictoriaMetrics."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from typing import Any, Final

import numpy as np

from benchmarks import process
from benchmarks.bench import Bench
from benchmarks.figures import Figure
from benchmarks.load import readings
from benchmarks.load.readings import BEGIN_MS, CENTERS, DAY_MS, DAYS, END_MS, PER_DAY, STEP_MS, Values
from benchmarks.models import tasks
from benchmarks.models.tasks import Node, Params, PeerCall, Task, equal_to
from benchmarks.peers import victoria
from benchmarks.peers.victoria import RangeSeries, VictoriaMetrics

DAILY_AVERAGES: Final = """
FOR p IN POINTS(cpu, null, null, null, {every: "1d", aggregates: ["avg"], by: []}) SORT p.time RETURN p.usage_avg"""
_PEER: Final = "VictoriaMetrics"
_MINUTE_MS: Final = 60_000
_HOUR_MS: Final = 60 * _MINUTE_MS
_LAST_DAY: Final = {"start": END_MS - DAY_MS, "end": END_MS}
_METER_POINTS: Final = 6
_METERS_PER_SITE: Final = 20
_METERS_PER_REQUEST: Final = 2000
_HIGH: Final = 80
_PACKED_AFTER_S: Final = 50
"""Every 15 s, a node compacts the past days that have had no writes for 30 s."""

Ask = Callable[[str, int, int, int, Callable[[list[RangeSeries]], Any]], PeerCall | None]


def run(bench: Bench) -> list[Figure]:
    """Measure the tasks on 10 hosts for a month and 10,000 short series, or on five times as many."""
    meters = bench.stored // (2 if bench.is_long else 10)
    hosts = max(meters // 1000, CENTERS)
    usage = np.array([readings.usage(host) for host in range(hosts)])
    sent = np.random.default_rng(1).integers(0, 100, (hosts, 2 * PER_DAY)).cumsum(axis=1).astype(np.float64)
    with tasks.Peers(bench) as peers, tasks.node(bench) as node:
        peer = peers.start(_PEER, victoria.running(bench.scratch))
        bench.say(f"storing {usage.size:,} points")
        for collection, field, series in _requests(usage, sent, meters):
            readings.append(node.port, tasks.NAMESPACE, collection, series)
            if peer:
                peer.append(field, series)
        sites = {f"s{site}": {"meters": list(map(_meter, _meters_of(site, meters)))} for site in range(5)}
        node.db.collection("sites").put_many(sites)
        if peer:
            peer.flush()
        settle(node)
        ask = partial(_peer_call, peer)
        chosen = [
            *_recent(ask, usage, sent),
            *_long(ask, usage),
            *_meters(ask, meters),
            *_uncompacted(node, usage),
            *_upkeep(node, usage),
        ]
        data = f"{usage.size:,} generated points of {hosts} hosts, and {meters:,} series of {_METER_POINTS} points"
        return [*tasks.figures(tasks.measure_all(bench, node, chosen), data), *peers.missing]


def settle(node: Node) -> None:
    """Wait until a node has compacted the points of past days."""
    time.sleep(_PACKED_AFTER_S)
    process.wait_until_quiet(node.pid, timeout_s=tasks.QUIET_S)


def _requests(usage: Values, sent: Values, meters: int) -> Iterator[tuple[str, str, list[dict[str, Any]]]]:
    for collection, field, all_values in (("cpu", "usage", usage), ("net", "sent", sent)):
        for host, values in enumerate(all_values):
            yield from ((collection, field, [piece]) for piece in readings.pieces(host, field, values))
    times = list(range(END_MS - _METER_POINTS * STEP_MS, END_MS, STEP_MS))
    for first in range(0, meters, _METERS_PER_REQUEST):
        some = range(first, min(first + _METERS_PER_REQUEST, meters))
        series = [{"tags": {"meter": _meter(one)}, "time": times, "values": {"kw": _kw(one)}} for one in some]
        yield "meters", "kw", series


def _meter(number: int) -> str:
    return f"m{number:06}"


def _kw(meter: int) -> list[float]:
    return [meter + step / 4 for step in range(_METER_POINTS)]


def _meters_of(site: int, meters: int) -> Sequence[int]:
    return range(site, meters, meters // _METERS_PER_SITE)[:_METERS_PER_SITE]


def _peer_call(
    peer: VictoriaMetrics | None,
    query: str,
    start_ms: int,
    end_ms: int,
    step_ms: int,
    shape: Callable[[list[RangeSeries]], Any],
) -> PeerCall | None:
    if peer is None:
        return None
    return PeerCall(_PEER, lambda params: shape(peer.windows(query % params, start_ms, end_ms, step_ms)), peer.pid)


def _flat(found: list[RangeSeries]) -> list[float]:
    """Return the values by series and time."""
    ordered = sorted(found, key=lambda one: [one.labels.get(tag, "") for tag in ("host", "dc", "meter")])
    return [value for one in ordered for value in one.values]


def _is(expected: Any) -> tasks.Grader:
    values = np.ravel(expected).tolist()
    return equal_to(lambda _: values)


def _recent(ask: Ask, usage: Values, sent: Values) -> Iterator[Task]:
    """Yield what a dashboard asks about the last hour or day."""
    hosts, day, start = len(usage), usage[:, -PER_DAY:], END_MS - DAY_MS
    each_host = [{**_LAST_DAY, "n": host, **readings.tags(host)} for host in range(CENTERS)]
    yield Task(
        "one host's hour",
        f"FOR p IN POINTS(cpu, {END_MS - _HOUR_MS}, null, {{host: @host}}) RETURN p.usage",
        [{"number": host, **readings.tags(host)} for host in range(CENTERS)],
        equal_to(lambda params: usage[params["number"], -360:].tolist()),
        ask('usage{host="%(host)s"}', END_MS - _HOUR_MS, END_MS, STEP_MS, _flat),
    )
    yield Task(
        "a day's averages by data center",
        """FOR p IN POINTS(cpu, @start, @end, null, {every: "5m", aggregates: ["avg"], by: ["dc"]})
           SORT p.dc, p.time RETURN p.usage_avg""",
        [_LAST_DAY],
        _is([day[center::CENTERS].reshape(-1, 288, 30).mean(axis=(0, 2)) for center in range(CENTERS)]),
        ask("avg by (dc) (avg_over_time(usage[5m]))", start, END_MS, 5 * _MINUTE_MS, _flat),
    )
    yield Task(
        "a day's percentiles",
        """FOR p IN POINTS(cpu, @start, @end, null, {every: "1h", aggregates: ["p99"]})
           SORT p.host, p.time RETURN p.usage_p99""",
        [_LAST_DAY],
        _is(np.percentile(day.reshape(hosts, 24, -1), 99, axis=2)),
        ask("quantile_over_time(0.99, usage[1h])", start, END_MS, _HOUR_MS, _flat),
    )
    yield Task(
        "a day's rates",
        """FOR p IN POINTS(net, @start, @end, null, {every: "1h", aggregates: ["rate"]})
           SORT p.host, p.time RETURN p.sent_rate""",
        [_LAST_DAY],
        _is(np.diff(sent[:, PER_DAY - 1 :: 360]) / 3600),
        ask("rate(sent[1h])", start, END_MS, _HOUR_MS, _flat),
    )
    yield Task(
        "a day's top five",
        """FOR p IN POINTS(cpu, @start, @end, null, {every: "1d", aggregates: ["avg"]})
           SORT p.usage_avg DESC LIMIT 5 RETURN p.usage_avg""",
        [_LAST_DAY],
        _is(np.sort(day.mean(axis=1))[::-1][:5]),
        ask("topk(5, avg_over_time(usage[1d]))", start, END_MS, DAY_MS, lambda all_: sorted(_flat(all_), reverse=True)),
    )
    yield Task(
        "a day's moving average",
        """FOR p IN POINTS(cpu, @start, @end, {host: @host}, {every: "1m", aggregates: ["avg"]})
           WINDOW {preceding: 4} AGGREGATE smooth = AVG(p.usage_avg) LIMIT 4, 1440 RETURN smooth""",
        each_host,
        equal_to(lambda params: np.convolve(day[params["n"]], np.ones(30) / 30, "valid")[::6].tolist()),
        ask('avg_over_time(usage{host="%(host)s"}[5m])', start + 4 * _MINUTE_MS, END_MS, _MINUTE_MS, _flat),
    )


def _long(ask: Ask, usage: Values) -> Iterator[Task]:
    """Yield the tasks whose range is several days, or open."""
    daily, start = usage.reshape(len(usage), DAYS, -1).mean(axis=2), END_MS - 3 * DAY_MS
    yield Task(
        "daily averages per host",
        """FOR p IN POINTS(cpu, null, null, null, {every: "1d", aggregates: ["avg"]})
           SORT p.host, p.time RETURN p.usage_avg""",
        grade=_is(daily),
        peer=ask("avg_over_time(usage[1d])", BEGIN_MS, END_MS, DAY_MS, _flat),
    )
    yield Task(
        "daily averages over all hosts",
        DAILY_AVERAGES,
        grade=_is(daily.mean(axis=0)),
        peer=ask("avg(avg_over_time(usage[1d]))", BEGIN_MS, END_MS, DAY_MS, _flat),
    )
    yield Task(
        "latest values, without a start",
        'FOR p IN POINTS(cpu, null, null, null, {aggregates: ["last"]}) SORT p.host RETURN p.usage_last',
        grade=_is(usage[:, -1]),
        peer=ask("last_over_time(usage[5m])", END_MS - STEP_MS, END_MS, STEP_MS, _flat),
    )
    yield Task(
        "value filter over three days",
        f"FOR p IN POINTS(cpu, {start}) FILTER p.usage > {_HIGH} COLLECT WITH COUNT INTO high RETURN high",
        grade=_is(np.count_nonzero(usage[:, -3 * PER_DAY :] > _HIGH)),
        peer=ask(f"sum(count_gt_over_time(usage[3d], {_HIGH}))", start, END_MS, 3 * DAY_MS, _flat),
    )

    def are_points(_params: Params, rows: list[list[Any]]) -> float:
        stored = [usage[int(host[-4:]), (at - BEGIN_MS) // STEP_MS] for host, at, _ in rows]
        return float(len(set(map(tuple, rows))) == 5 and stored == [value for *_, value in rows])

    yield Task("any five points", "FOR p IN POINTS(cpu) LIMIT 5 RETURN [p.host, p.time, p.usage]", grade=are_points)


def _meters(ask: Ask, meters: int) -> Iterator[Task]:
    """Yield the tasks that select a few of very many series."""
    start = END_MS - _METER_POINTS * STEP_MS
    yield Task(
        "one of many series",
        "FOR p IN POINTS(meters, null, null, {meter: @meter}) RETURN p.kw",
        [{"meter": _meter(one), "number": one} for one in range(7, meters, meters // 5)],
        equal_to(lambda params: _kw(params["number"])),
        ask('kw{meter="%(meter)s"}', start, END_MS, STEP_MS, _flat),
        tasks.TOP_READS,
    )
    sites = [(f"s{site}", _meters_of(site, meters)) for site in range(5)]
    yield Task(
        "join with twenty of those",
        """FOR meter IN DOCUMENT("sites", @site).meters
           FOR p IN POINTS(meters, null, null, {meter}) RETURN p.kw""",
        [{"site": site, "numbers": some, "names": "|".join(map(_meter, some))} for site, some in sites],
        equal_to(lambda params: [value for one in params["numbers"] for value in _kw(one)]),
        ask('kw{meter=~"%(names)s"}', start, END_MS, STEP_MS, _flat),
        tasks.TOP_READS,
    )


def _uncompacted(node: Node, usage: Values) -> Iterator[Task]:
    """Yield tasks on an hour that has arrived minute by minute. It is tomorrow's, so it stays in rows for a while."""
    hour, begin_ms = usage[:, :360], (time.time_ns() // 10**6 // DAY_MS + 1) * DAY_MS
    for minute, values in enumerate(np.split(hour, 60, axis=1)):
        times = list(range(first := begin_ms + minute * _MINUTE_MS, first + _MINUTE_MS, STEP_MS))
        series = [
            {"tags": readings.tags(host), "time": times, "values": {"usage": own}}
            for host, own in enumerate(values.tolist())
        ]
        readings.append(node.port, tasks.NAMESPACE, "live", series)
    yield Task(
        "one host's hour, before compaction",
        "FOR p IN POINTS(live, null, null, {host: @host}) RETURN p.usage",
        [{"number": host, **readings.tags(host)} for host in range(CENTERS)],
        equal_to(lambda params: hour[params["number"]].tolist()),
    )
    yield Task(
        "latest values, before compaction",
        'FOR p IN POINTS(live, null, null, null, {aggregates: ["last"]}) SORT p.host RETURN p.usage_last',
        grade=_is(hour[:, -1]),
    )


def _upkeep(node: Node, usage: Values) -> Iterator[Task]:
    def downsample(params: Params) -> list[float]:
        node.db.admin.downsample_points("cpu", "cpu_hourly", every="1h", aggregates=["avg"], **params)
        return list(node.db.query("FOR p IN POINTS(cpu_hourly) SORT p.host, p.time RETURN p.usage_avg"))

    hourly = usage[:, -PER_DAY:].reshape(len(usage), 24, -1).mean(axis=2)
    yield Task("downsampling a day", downsample, [_LAST_DAY], _is(hourly))
    yield Task("PromQL")
