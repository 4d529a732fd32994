"""The metrics history: seven days at decreasing resolution, saved across restarts."""

from __future__ import annotations

from contextlib import AsyncExitStack
from itertools import pairwise

import msgspec
import pytest

from themis_server.clock import ManualClock
from themis_server.coordinator.monitoring.query_metrics import QueryMetrics
from themis_server.coordinator.workers.admission import AdmissionQueue
from themis_server.observability.history import HISTORY_METRICS, INTERVAL_MS, SPANS, MetricsHistory, Row, step_of
from themis_server.observability.instruments import Instruments
from themis_server.observability.sampling import Sampler

NAMES = list(HISTORY_METRICS)


def row(end_ms: int, **figures: float) -> Row:
    return end_ms, tuple([figures.get(name) for name in NAMES])


def figure(rows: tuple[Row, ...], name: str) -> list[float | None]:
    return [values[NAMES.index(name)] for _, values in rows]


@pytest.fixture
def history() -> MetricsHistory:
    """Eight days of a node that answers a request more in each row, and has a slow one each minute."""
    made = MetricsHistory()
    for number in range(1, 8 * 86_400_000 // INTERVAL_MS + 1):
        made.add(row(number * INTERVAL_MS, requests_per_s=float(number % 12), p99_ms=50.0 if number % 12 == 3 else 1.0))
    return made


@pytest.mark.medium
def test_older_rows_have_a_coarser_resolution(history: MetricsHistory) -> None:
    now_ms = 8 * 86_400_000
    for minutes, step_ms, count in ((15, 5000, 180), (16, 60_000, 15), (360, 60_000, 359), (10_080, 600_000, 1007)):
        rows = history.rows(minutes, now_ms)
        assert (step_of(minutes), len(rows)) == (step_ms, count)
        assert {after[0] - before[0] for before, after in pairwise(rows)} == {step_ms}
    assert set(figure(history.rows(360, now_ms), "requests_per_s")) == {5.5}, "the mean of a minute"
    assert set(figure(history.rows(10_080, now_ms), "p99_ms")) == {50.0}, "the worst of ten minutes"
    assert set(figure(history.rows(10_080, now_ms), "rss_bytes")) == {None}


@pytest.mark.medium
def test_the_history_survives_a_restart(history: MetricsHistory) -> None:
    again = MetricsHistory()
    again.load(history.encode())
    for minutes in (15, 360, 10_080):
        assert again.rows(minutes, 8 * 86_400_000) == history.rows(minutes, 8 * 86_400_000)
    other = MetricsHistory()
    other.load(msgspec.msgpack.encode([["p99_ms", "of_another_release"], {INTERVAL_MS: [[1, [2.5, 3.5]]]}]))
    assert other.rows(1, 2) == (row(1, p99_ms=2.5),)
    with pytest.raises(msgspec.MsgspecError):
        other.load(b"damaged")


def test_a_row_holds_the_change_since_the_previous_one() -> None:
    clock, history, instruments = ManualClock(unix_ms=0), MetricsHistory(), Instruments("test")
    operation = instruments.operation("getEntity")
    operation.begin()
    operation.end(200, 0.3)  # before it began
    sampler = Sampler(instruments, clock, history)
    for number in range(100):
        operation.begin()
        operation.end(500 if number < 10 else 200, 0.001)
    clock.advance(5)
    sampler.sample()
    sampler.sample()
    clock.advance(5)
    sampler.sample()
    rows = history.rows(15, clock.unix_ms())
    assert figure(rows, "requests_per_s") == [20.0, 0.0]
    assert figure(rows, "errors_per_s") == [2.0, 0.0]
    (p99_ms, idle) = figure(rows, "p99_ms")
    assert p99_ms is not None
    assert p99_ms < 10
    assert idle is None


def test_there_are_not_more_rows_than_a_chart_can_show() -> None:
    assert sum(SPANS.values()) < 2000


def test_the_lag_of_a_minute_is_its_greatest() -> None:
    clock, history, instruments = ManualClock(unix_ms=0), MetricsHistory(), Instruments("test")
    sampler = Sampler(instruments, clock, history)
    for lag in (3, 40, None, 0):
        instruments.cluster.reachable_lag_entries = lag
        clock.advance(20)
        sampler.sample()
    assert figure(history.rows(15, clock.unix_ms()), "lag_entries") == [3, 40, None, 0]
    assert figure(history.rows(360, clock.unix_ms()), "lag_entries") == [40]


async def test_a_row_holds_the_most_concurrent_queries_of_its_interval_without_any_scrape() -> None:
    clock, history, instruments = ManualClock(unix_ms=0), MetricsHistory(), Instruments("test")
    admission = AdmissionQueue(running_max=4, waiting_max=0, wait_s=60)
    metrics = QueryMetrics(instruments, admission, list, lambda: 0)
    sampler = Sampler(instruments, clock, history)

    def sample() -> None:
        clock.advance(5)
        sampler.sample()

    async with admission.slot():
        async with AsyncExitStack() as brief:
            for _ in range(2):
                await brief.enter_async_context(admission.slot())
        sample()
        sample()
    sample()  # it ended during this interval
    sample()
    metrics.count_inline()
    sample()
    sample()
    assert figure(history.rows(15, clock.unix_ms()), "queries") == [3, 1, 1, 0, 1, 0]
