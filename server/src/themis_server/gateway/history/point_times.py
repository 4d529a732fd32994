"""Works out when restore points were taken, although clocks may have been wrong. Pure.

The time of a round is the median of its nodes' clocks. If that disagrees with the time that has elapsed since the last
point, a clock was set, and a new `Era` begins. Within an era, the labels (dates) of points rise with their versions.
A point of an earlier era has several possible times, since nothing tells whether the clock was set wrong or corrected.
"""

from __future__ import annotations

from collections.abc import Sequence
from math import inf
from typing import NamedTuple

from themis_server.shard.protocol.snapshot_wire import ClockReading, RoundTime
from themis_server.statemachine.history.restore_points import CLOCK_STEP_MS, Era


class Labeled(NamedTuple):
    """What a search keeps of a stored point."""

    rank: int
    label_ms: int
    era: Era
    group: int
    key: bytes


class Dated(NamedTuple):
    """A point, and the times between which its state came about."""

    point: Labeled
    earliest_ms: float
    latest_ms: float


def present(readings: Sequence[ClockReading]) -> RoundTime:
    """Return the stamp of this moment, with the least label that a point may get."""
    median = sorted(readings, key=lambda one: one.unix_ms)[(len(readings) - 1) // 2]
    now_ms = median.unix_ms
    witness = min(readings, key=lambda one: inf if one.last is None else one.elapsed_ms)
    if (last := witness.last) is None:
        return RoundTime(Era(now_ms, now_ms, 0), now_ms, 0)
    step_ms = now_ms - last.taken_ms - (median if median.last == last else witness).elapsed_ms
    if abs(step_ms) > CLOCK_STEP_MS:
        return RoundTime(Era(last.era.run, now_ms, last.era.skew_ms + step_ms), now_ms, 0)
    return RoundTime(last.era, now_ms, last.label_ms)


def dated(points: Sequence[Labeled], now: RoundTime) -> list[Dated]:
    """Return all stored points in version order, each with the bounds of its time."""
    ordered = _in_order(points)
    times = _possible_times(ordered, now)
    misdated = _misdated_runs(ordered, times) - {now.era.run}
    earliest_ms, found = -inf, []
    for point, possible in zip(ordered, times, strict=True):
        if possible and point.era.run not in misdated:
            found.append(Dated(point, earliest_ms := min(possible), max(possible)))
        else:
            found.append(Dated(point, earliest_ms, inf))
    # A state is no younger than any point that includes it.
    latest_ms: dict[int, float] = {}
    bound_ms: float = now.taken_ms
    for one in reversed(found):
        latest_ms[one.point.rank] = bound_ms = min(bound_ms, one.latest_ms)
    return [one._replace(latest_ms=latest_ms[one.point.rank]) for one in found]


def _in_order(points: Sequence[Labeled]) -> list[Labeled]:
    began = {one.era.run: one.rank for one in sorted(points, reverse=True)}
    return sorted(points, key=lambda one: (one.rank, began[one.era.run], one.label_ms - one.era.skew_ms))


def _possible_times(ordered: Sequence[Labeled], now: RoundTime) -> list[list[int]]:
    """Date each point by its own clock and by the present one; in an ended run, by its first and last instead."""
    first = {one.era.run: one.era.skew_ms for one in reversed(ordered)} | {now.era.run: now.era.skew_ms}
    last = {one.era.run: one.era.skew_ms for one in ordered} | {now.era.run: now.era.skew_ms}
    times = []
    for _, label_ms, era, _, _ in ordered:
        possible = [label_ms - era.skew_ms + skew_ms for skew_ms in (era.skew_ms, first[era.run], last[era.run])]
        times.append([one for one in possible if one <= now.taken_ms + CLOCK_STEP_MS])
    return times


def _misdated_runs(ordered: Sequence[Labeled], times: Sequence[Sequence[int]]) -> set[int]:
    """Return the runs whose times lie ahead, or contradict the order: a clock was set while no node was running."""
    ahead = {one.era.run for one, possible in zip(ordered, times, strict=True) if not possible}
    # Runs may take turns, as with nodes of release 0.8. So of two points of one state, only that of a run which ended
    # there is known to be the earlier.
    ended = {one.era.run: one.rank for one in ordered if one.era.run}
    misdated, rank = set(ahead), 0
    reached = seen = 0, 0
    for point, possible in zip(ordered, times, strict=True):
        if (run := point.era.run) in ahead:
            continue
        if point.rank > rank:
            reached, rank = seen, point.rank
        if reached[0] > max(possible) + CLOCK_STEP_MS:
            misdated |= {reached[1], run}
        seen = max(seen, (min(possible), run))
        if ended.get(run) == rank:
            reached = max(reached, (min(possible), run))
    return misdated
