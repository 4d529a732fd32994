from __future__ import annotations

import math

import pytest
from hypothesis import given
from hypothesis import strategies as st
from prometheus_client import Metric, generate_latest
from prometheus_client.parser import text_string_to_metric_families

from themis_server.observability.metrics import Kind, MetricSpec, Registry, retain, set_total, value_of

pytestmark = pytest.mark.medium

OPERATION = MetricSpec("requests_total", Kind.COUNTER, "Requests.", ("operation", "status"))
DEPTH = MetricSpec("depth", Kind.GAUGE, "Depth.")
SECONDS = MetricSpec("took_seconds", Kind.HISTOGRAM, "Time.", (), (0.1, 1))


def fail(name: str, failed: Exception) -> None:
    raise AssertionError(name) from failed


def parsed(registry: Registry) -> dict[str, Metric]:
    return {one.name: one for one in text_string_to_metric_families(generate_latest(registry).decode())}


def test_a_scrape_has_the_defined_series_and_bounds_and_no_others() -> None:
    registry = Registry(fail)
    registry.counter(OPERATION).labels("getEntity", "200").inc(3)
    registry.gauge(DEPTH).set(True)
    histogram = registry.histogram(SECONDS)
    for value in (0.05, 0.5, 0.5, 7.0):
        histogram.observe(value)

    assert generate_latest(registry).decode() == (
        "# HELP requests_total Requests.\n"
        "# TYPE requests_total counter\n"
        'requests_total{operation="getEntity",status="200"} 3.0\n'
        "# HELP depth Depth.\n"
        "# TYPE depth gauge\n"
        "depth 1.0\n"
        "# HELP took_seconds Time.\n"
        "# TYPE took_seconds histogram\n"
        'took_seconds_bucket{le="0.1"} 1.0\n'
        'took_seconds_bucket{le="1"} 3.0\n'
        'took_seconds_bucket{le="+Inf"} 4.0\n'
        "took_seconds_count 4.0\n"
        "took_seconds_sum 8.05\n"
    )


@given(st.lists(st.floats(0, 5), max_size=50))
def test_buckets_are_cumulative_and_end_in_the_count(values: list[float]) -> None:
    registry = Registry(fail)
    histogram = registry.histogram(SECONDS)
    for value in values:
        histogram.observe(value)

    samples = parsed(registry)["took_seconds"].samples

    buckets = [sample.value for sample in samples if sample.name.endswith("_bucket")]
    assert buckets == [sum(value <= bound for value in values) for bound in (0.1, 1.0, math.inf)]
    assert [sample.value for sample in samples if sample.name.endswith("_count")] == [len(values)]


def test_hooks_run_before_every_scrape() -> None:
    registry = Registry(fail)
    gauge = registry.gauge(DEPTH)
    registry.before_scrape(gauge.inc)

    assert [parsed(registry)["depth"].samples[0].value for _ in range(3)] == [1, 2, 3]


def test_a_failing_metric_is_reported_and_omitted() -> None:
    failures: dict[str, Exception] = {}
    registry = Registry(failures.__setitem__)
    registry.counter(OPERATION).labels("a", "200").inc()
    registry.gauge(DEPTH).set_function(lambda: 1 // 0)

    def broken() -> None:
        raise OSError("gone")

    registry.before_scrape(broken)

    text = generate_latest(registry).decode()

    assert "depth" not in text
    assert 'requests_total{operation="a",status="200"} 1' in text
    assert [type(failed) for failed in failures.values()] == [OSError, ZeroDivisionError]
    assert any("broken" in name for name in failures)


def test_a_name_is_defined_once() -> None:
    registry = Registry(fail)
    registry.counter(OPERATION)

    with pytest.raises(ValueError, match="defined already"):
        registry.counter(OPERATION)


def test_a_copied_total_replaces_the_one_before() -> None:
    counter = Registry(fail).counter(OPERATION).labels("a", "200")

    set_total(counter, 5)
    set_total(counter, 7)

    assert value_of(counter) == 7


def test_children_that_are_not_retained_are_gone() -> None:
    registry = Registry(fail)
    gauge = registry.gauge(MetricSpec("size", Kind.GAUGE, "Size.", ("shard",)))
    for shard in "abc":
        gauge.labels(shard).set(1)

    retain(gauge, {"b", "never there"})

    assert [sample.labels for sample in parsed(registry)["size"].samples] == [{"shard": "b"}]
