from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from themis_server.query.values import zones
from themis_server.query.values.calendar import TIMESTAMP_MAX, TIMESTAMP_MIN, format_iso8601, parse_date

HOUR = 3_600_000


def era(zone: str, date: str) -> tuple[str, float, str | None, str | None]:
    """Return name, offset in hours, beginning and end."""
    found, moment = zones.find(zone), parse_date(date)
    assert found is not None
    assert moment is not None
    seen = zones.period_at(found, moment)
    begin, end = (None if at is None else format_iso8601(at) for at in (seen.begin, seen.end))
    return seen.name, seen.offset_ms / HOUR, begin, end


@pytest.mark.parametrize(
    ("zone", "date", "expected"),
    [
        # Changes that the zone's file lists, the last one of them, and those that follow from its rule.
        ("Europe/Berlin", "1970", ("CET", 1, "1949-10-02T01:00:00.000Z", "1980-04-06T01:00:00.000Z")),
        ("Asia/Tokyo", "2024", ("JST", 9, "1951-09-08T15:00:00.000Z", None)),
        ("America/New_York", "2096-07-01", ("EDT", -4, "2096-03-11T07:00:00.000Z", "2096-11-04T06:00:00.000Z")),
        ("Etc/UTC", "2024", ("UTC", 0, None, None)),
    ],
)
def test_clocks_ran_alike_from_one_change_to_the_next(
    zone: str, date: str, expected: tuple[str, float, str | None, str | None]
) -> None:
    assert era(zone, date) == expected


@pytest.mark.medium
@given(
    st.integers(TIMESTAMP_MIN, TIMESTAMP_MAX),
    st.sampled_from(["Europe/Berlin", "America/Sao_Paulo", "Africa/Casablanca"]),
)
def test_every_timestamp_of_the_calendar_has_an_offset_of_less_than_a_day(moment: int, name: str) -> None:
    zone = zones.find(name)
    assert zone is not None

    assert abs(zones.offset_at(zone, moment)) < 15 * HOUR
    assert abs(zones.to_utc(zone, moment) - moment) < 15 * HOUR


def test_a_day_that_began_at_one_o_clock_has_no_midnight() -> None:
    # The clocks in São Paulo were set forward at midnight on 4 November 2018.
    zone, midnight = zones.find("America/Sao_Paulo"), parse_date("2018-11-04")
    assert zone is not None
    assert midnight is not None

    assert format_iso8601(zones.to_utc(zone, midnight)) == "2018-11-04T03:00:00.000Z"
