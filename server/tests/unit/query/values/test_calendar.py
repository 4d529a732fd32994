from __future__ import annotations

import pytest

from themis_server.query.values.calendar import TIMESTAMP_MAX, TIMESTAMP_MIN, format_iso8601, parse_date


@pytest.mark.parametrize(
    ("text", "written"),
    [
        ("2024", "2024-01-01T00:00:00.000Z"),
        ("2024-2Z", "2024-02-01T00:00:00.000Z"),
        ("2024-2-9", "2024-02-09T00:00:00.000Z"),
        ("2024-02-09 10:11", "2024-02-09T10:11:00.000Z"),
        ("2024-02-09T10:11:12.5", "2024-02-09T10:11:12.500Z"),
        ("2024-02-09T10:11:12.1239999z", "2024-02-09T10:11:12.123Z"),
        ("2024-02-09T10:11:12+05:30", "2024-02-09T04:41:12.000Z"),
        ("2024-02-09T23:11:12-0100", "2024-02-10T00:11:12.000Z"),
        ("2024-02-09T24:00:00Z", "2024-02-10T00:00:00.000Z"),
        ("2024-2-29", "2024-02-29T00:00:00.000Z"),
        ("0-1-1", "0000-01-01T00:00:00.000Z"),
        ("+002024-02-09", "2024-02-09T00:00:00.000Z"),
        (" 2024 ", "2024-01-01T00:00:00.000Z"),
    ],
)
def test_dates_may_be_written_in_several_ways(text: str, written: str) -> None:
    moment = parse_date(text)

    assert moment is not None
    assert format_iso8601(moment) == written


@pytest.mark.parametrize(
    "text",
    [
        "2024-00-01", "2024-01-00", "2024-01-32", "2024-1-1T1:02:03", "2024-01-01T25:00:00", "2024-01-01T24:00:01",
        "2024-01-01T10:60:00", "2024-01-01T10:00:60", "2024-01-01T10", "2024-01-01+01:00", "2024/01/01",
        "20240101", "2024-W05-1T13:24:12.000Z", "2024-01-01T10:00:00.000X", "-0001-01-01", "10000-01-01",
        "9999-12-31T23:59:59-00:01", "0000-01-01T00:00:00+00:01", "٢٠٢٤",
        "2024-02-30", "2023-02-29T01:02:03.004Z", "1900-2-29", "2026-04-31T24:00",
    ],
)  # fmt: skip
def test_what_is_no_date_of_the_years_0_to_9999_is_not_read(text: str) -> None:
    assert parse_date(text) is None


def test_numbers_are_timestamps_within_the_same_years() -> None:
    assert [parse_date(TIMESTAMP_MIN), parse_date(TIMESTAMP_MAX), parse_date(1.9)] == [TIMESTAMP_MIN, TIMESTAMP_MAX, 1]
    assert [format_iso8601(TIMESTAMP_MIN), format_iso8601(TIMESTAMP_MAX)] == [
        "0000-01-01T00:00:00.000Z",
        "9999-12-31T23:59:59.999Z",
    ]
    assert [parse_date(TIMESTAMP_MIN - 1), parse_date(TIMESTAMP_MAX + 1), parse_date(True), parse_date(None)] == [
        None
    ] * 4
