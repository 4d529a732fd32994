from __future__ import annotations

import io
import logging
import re

from prometheus_client.parser import text_string_to_metric_families

from themis_server.observability.definitions import ALL_METRICS
from themis_server.observability.instruments import Instruments
from themis_server.observability.log import configure
from themis_server.observability.metrics import value_of


def scraped(instruments: Instruments) -> dict[tuple[str, frozenset[tuple[str, str]]], float]:
    families = text_string_to_metric_families(instruments.render().decode())
    return {
        (sample.name, frozenset(sample.labels.items())): sample.value
        for family in families
        for sample in family.samples
    }


def test_a_request_is_in_flight_until_it_is_answered() -> None:
    instruments = Instruments("0.1.0")
    operation = instruments.operation("getEntity")

    operation.begin()
    operation.begin()
    operation.end(200, 0.003)

    figures = scraped(instruments)
    assert figures["themis_http_requests_in_flight", frozenset()] == 1
    assert figures["themis_http_requests_total", frozenset({("operation", "getEntity"), ("status", "200")})] == 1
    assert figures["themis_http_request_duration_seconds_count", frozenset({("operation", "getEntity")})] == 1
    bucket = frozenset({("operation", "getEntity"), ("le", "0.005")})
    assert figures["themis_http_request_duration_seconds_bucket", bucket] == 1


def test_an_unused_operation_has_error_counts_but_no_histogram() -> None:
    instruments = Instruments("0.1.0")
    instruments.operation("getEntity")

    assert {name for name, labels in scraped(instruments) if ("operation", "getEntity") in labels} == {
        "themis_http_requests_total"
    }


def test_an_operation_is_resolved_once_and_sums_its_statuses() -> None:
    instruments = Instruments("0.1.0")
    operation = instruments.operation("putEntity")

    for status in (200, 201, 201, 412, 503):
        operation.begin()
        operation.end(status, 0.01)

    assert instruments.operation("putEntity") is operation
    assert (operation.requests, operation.errors) == (5, 1)
    assert instruments.operations() == (operation,)


def test_server_errors_are_shown_as_zero_before_the_first_one() -> None:
    """Prometheus sees an increase only from one scrape to the next: a counter that begins with 1 has none."""
    instruments = Instruments("0.1.0")
    instruments.operation("getEntity")

    shown = {dict(labels)["status"]: value for (name, labels), value in scraped(instruments).items()
             if name == "themis_http_requests_total"}  # fmt: skip

    assert shown == {"500": 0, "503": 0, "504": 0, "507": 0}


def test_all_operations_together_have_one_distribution() -> None:
    instruments = Instruments("0.1.0")
    for name, seconds in (("getEntity", 0.001), ("putEntity", 0.1)):
        operation = instruments.operation(name)
        operation.begin()
        operation.end(200, seconds)

    assert instruments.all_durations().count == 2
    assert Instruments("0.1.0").all_durations().count == 0


def test_an_alias_in_milliseconds_scales_bounds_and_sum_but_not_counts() -> None:
    instruments = Instruments("0.1.0")
    instruments.read_path.replica_lag_seconds.observe(0.25)

    samples = scraped(instruments)

    assert samples["themis_replica_read_lag_seconds_sum", frozenset()] == 0.25
    assert samples["themis_replication_lag_ms_sum", frozenset()] == 250
    assert samples["themis_replication_lag_ms_bucket", frozenset({("le", "200.0")})] == 0
    assert samples["themis_replication_lag_ms_bucket", frozenset({("le", "500.0")})] == 1


def test_every_defined_metric_has_an_instrument() -> None:
    defined = re.findall(r"(?m)^# TYPE (\S+) (\S+)$", Instruments("0.1.0").render().decode())

    aliases = [(spec.alias.name, spec.kind) for spec in ALL_METRICS if spec.alias]
    assert sorted(defined) == sorted([(spec.name, spec.kind) for spec in ALL_METRICS] + aliases)


def test_lost_log_lines_are_shown(stream: io.StringIO) -> None:
    instruments = Instruments("0.1.0")
    handler = configure(stream=stream)
    instruments.watch_log(handler)

    stream.close()
    for _ in range(4):
        handler.handle(logging.LogRecord("aiohttp", logging.ERROR, "", 0, "nobody reads this", None, None))
    handler.flush()

    assert scraped(instruments)["themis_log_records_dropped_total", frozenset()] == 4


def test_a_failing_metric_is_counted_and_logged(stream: io.StringIO) -> None:
    configure(format="json", stream=stream)
    instruments = Instruments("0.1.0")
    instruments.ready.set_function(lambda: 1 // 0)

    figures = scraped(instruments)

    assert ("themis_ready", frozenset()) not in figures
    assert value_of(instruments.metric_failures) == 1
    assert '"event":"metric.failed"' in stream.getvalue()
    assert "ZeroDivisionError" in stream.getvalue()


def test_a_multiplexed_request_counts_as_its_parts_unless_it_is_refused() -> None:
    instruments = Instruments("0.1.0")
    carrier, part = instruments.operation("multiplex"), instruments.operation("getEntity")

    for operation in (carrier, carrier, part, part):
        operation.begin()
    assert scraped(instruments)["themis_http_requests_in_flight", frozenset()] == 2
    for operation, status in ((part, 200), (part, 404), (carrier, 200), (carrier, 503)):
        operation.end(status, 0.01)

    assert (part.requests, carrier.requests, carrier.errors) == (2, 1, 1)
    assert (instruments.all_durations().count, scraped(instruments)["themis_http_requests_in_flight", frozenset()]) == (
        3,
        0,
    )
    assert scraped(instruments)["themis_http_multiplexed_requests_total", frozenset()] == 1
