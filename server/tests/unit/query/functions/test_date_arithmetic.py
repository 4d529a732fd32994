from __future__ import annotations

from datetime import UTC, datetime, timedelta
from typing import Any
from zoneinfo import ZoneInfo

import pytest
from hypothesis import given
from hypothesis import strategies as st

from server.tests.unit.query.functions.helpers import call, warned
from themis_server.query.errors import Number

DAY = 86_400_000
MOMENTS = st.integers(0, 4_000_000_000_000)
FIXED_UNITS = st.sampled_from(["weeks", "days", "hours", "minutes", "seconds", "milliseconds"])


@pytest.mark.medium
@given(MOMENTS, st.integers(-1000, 1000), FIXED_UNITS)
def test_what_is_added_is_the_difference_and_can_be_subtracted(moment: int, amount: int, unit: str) -> None:
    later = call("DATE_ADD", moment, amount, unit)

    assert call("DATE_DIFF", moment, later, unit) == amount
    assert call("DATE_TIMESTAMP", call("DATE_SUBTRACT", later, amount, unit)) == moment


@pytest.mark.parametrize(
    ("date", "amount", "unit", "result"),
    [
        ("2024-01-31", 1, "month", "2024-02-29T00:00:00.000Z"),
        ("2026-03-31T08:00:00Z", -1, "month", "2026-02-28T08:00:00.000Z"),
        ("2026-08-31", 1, "quarter", "2026-11-30T00:00:00.000Z"),
        ("2026-01-31", 1.5, "months", "2026-03-15T00:00:00.000Z"),
        ("2026-03-01", -0.25, "months", "2026-02-21T12:00:00.000Z"),
        ("2026-01-01", 0.1, "years", "2026-02-07T00:00:00.000Z"),
        ("2024-02-29", 1, "year", "2025-02-28T00:00:00.000Z"),
        ("2024-02-29", 4, "y", "2028-02-29T00:00:00.000Z"),
        ("2024-03-01", -1, "D", "2024-02-29T00:00:00.000Z"),
        ("2024-01-01", -13, "months", "2022-12-01T00:00:00.000Z"),
        ("2024-01-01", 1.5, "days", "2024-01-02T12:00:00.000Z"),
        ("2024-01-01T12:34:56.789Z", 1, "w", "2024-01-08T12:34:56.789Z"),
    ],
)
def test_a_day_that_a_month_does_not_have_is_its_last(date: str, amount: float, unit: str, result: str) -> None:
    assert call("DATE_ADD", date, amount, unit) == result
    assert call("DATE_SUBTRACT", date, -amount, unit) == result


def test_months_are_added_to_the_local_date_and_before_days() -> None:
    assert call("DATE_ADD", "2026-01-31", "P1M1D") == "2026-03-01T00:00:00.000Z"
    assert call("DATE_ADD", "2026-01-30T23:30:00Z", 1, "month", "Europe/Berlin") == "2026-02-27T23:30:00.000Z"


def test_a_day_is_one_of_the_calendar_and_an_hour_one_of_the_clock() -> None:
    # The clocks in Berlin were set forward at 1:00 UTC on 26 March 2023.
    before = "2023-03-25T23:00:00.000Z"

    assert call("DATE_ADD", before, 1, "day", "Europe/Berlin") == "2023-03-26T22:00:00.000Z"
    assert call("DATE_ADD", before, 24, "hours", "Europe/Berlin") == "2023-03-26T23:00:00.000Z"
    assert call("DATE_ADD", before, "P1DT1H", "Europe/Berlin") == "2023-03-26T23:00:00.000Z"
    assert call("DATE_SUBTRACT", "2023-03-26T22:00:00.000Z", "P1D", "Europe/Berlin") == before


@pytest.mark.parametrize("duration", ["", "P", "PT", "P1", "1D", "-P1D", "P1H", "P1DT", "PT1S1M", "P1.5D", "p1d"])
def test_what_is_no_duration_is_rejected(duration: str) -> None:
    assert warned("DATE_ADD", 0, duration) == Number.INVALID_DATE_VALUE


@pytest.mark.parametrize(
    ("arguments", "number"),
    [
        ((0, 1), Number.FUNCTION_ARGUMENT_TYPE_MISMATCH),
        ((0, 1, "fortnight"), Number.FUNCTION_ARGUMENT_TYPE_MISMATCH),
        ((0, None, "day"), Number.FUNCTION_ARGUMENT_TYPE_MISMATCH),
        (("x", 1, "day"), Number.INVALID_DATE_VALUE),
        ((0, 1, "day", "x"), Number.INVALID_DATE_VALUE),
        ((0, 9000, "years"), Number.INVALID_DATE_VALUE),
        ((0, 1e308, "years"), Number.INVALID_DATE_VALUE),
        ((0, "P999999999Y"), Number.INVALID_DATE_VALUE),
    ],
)
def test_what_cannot_be_added_is_null_with_a_warning(arguments: tuple[Any, ...], number: Number) -> None:
    assert warned("DATE_ADD", *arguments) == number


def test_a_difference_is_truncated_unless_fractions_are_requested() -> None:
    assert call("DATE_DIFF", 0, 1.9 * DAY, "days") == 1
    assert call("DATE_DIFF", 1.9 * DAY, 0, "days") == -1
    assert call("DATE_DIFF", 0, 1.5 * DAY, "days", True) == 1.5
    assert call("DATE_DIFF", "2000", "2400", "months") == 4800


def test_a_difference_in_time_zones_is_that_of_clocks_on_the_wall() -> None:
    noon = "2024-01-01T12:00:00.000Z"

    assert call("DATE_DIFF", noon, noon, "hours", True, "Asia/Kathmandu", "America/Los_Angeles") == -13.75
    assert call("DATE_DIFF", noon, noon, "hours", "Asia/Kathmandu", "America/Los_Angeles") == -13
    assert call("DATE_DIFF", noon, noon, "hours", "Asia/Kathmandu") == 0
    assert warned("DATE_DIFF", noon, noon, "hours", "nowhere") == Number.INVALID_DATE_VALUE
    assert warned("DATE_DIFF", noon, None, "hours") == Number.INVALID_DATE_VALUE


def test_dates_agree_in_a_range_of_units() -> None:
    one, two = "2001-02-03T04:05:06.007Z", "2011-02-03T14:05:06.007Z"

    assert call("DATE_COMPARE", one, two, "months", "days") is True
    assert call("DATE_COMPARE", one, two, "minute", "f") is True
    assert call("DATE_COMPARE", one, two, "year") is False
    assert call("DATE_COMPARE", one, two, "m", "h") is False
    assert call("DATE_COMPARE", one, two, "m", "h", "America/New_York", "Asia/Shanghai") is False
    assert warned("DATE_COMPARE", one, two, "days", "months") == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH
    assert warned("DATE_COMPARE", one, two, "weeks") == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


@pytest.mark.parametrize(
    ("unit", "begin"),
    [
        ("year", "2024-01-01T00:00:00.000Z"),
        ("months", "2024-05-01T00:00:00.000Z"),
        ("d", "2024-05-17T00:00:00.000Z"),
        ("hour", "2024-05-17T13:00:00.000Z"),
        ("i", "2024-05-17T13:45:00.000Z"),
        ("s", "2024-05-17T13:45:10.000Z"),
        ("f", "2024-05-17T13:45:10.123Z"),
    ],
)
def test_a_date_is_truncated_to_a_unit(unit: str, begin: str) -> None:
    assert call("DATE_TRUNC", "2024-05-17T13:45:10.123Z", unit) == begin


def test_a_local_day_begins_at_midnight_there_though_clocks_were_changed_since() -> None:
    assert call("DATE_TRUNC", "2023-03-26T12:00:00Z", "day", "Europe/Berlin") == "2023-03-25T23:00:00.000Z"
    assert call("DATE_ROUND", "2023-03-26T12:00:00Z", 1, "day", "Europe/Berlin") == "2023-03-25T23:00:00.000Z"
    assert call("DATE_TRUNC", "2023-03-26T12:00:00Z", "month", "Europe/Berlin") == "2023-02-28T23:00:00.000Z"
    # 2:30 came twice that night: the hour of the second one is not that of the first.
    assert call("DATE_TRUNC", "2023-10-29T01:30:00Z", "hour", "Europe/Berlin") == "2023-10-29T01:00:00.000Z"


def test_time_is_cut_into_equal_pieces_before_1970_too() -> None:
    assert call("DATE_ROUND", "2000-04-10T11:39:29Z", 15, "minutes") == "2000-04-10T11:30:00.000Z"
    assert call("DATE_ROUND", "1969-12-31T23:59:00Z", 15, "minutes") == "1969-12-31T23:45:00.000Z"
    for wrong in ((0, "days"), (1.5, "days"), (None, "days"), (1, "months"), (1, None)):
        assert warned("DATE_ROUND", 0, *wrong) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


_DAYS = st.dates(datetime(2019, 1, 1).date(), datetime(2029, 1, 1).date())
_DATETIMES = st.builds(lambda day, hour: datetime(day.year, day.month, day.day, hour), _DAYS, st.sampled_from([0, 13]))


@pytest.mark.medium
@given(_DATETIMES, _DATETIMES)
def test_months_quarters_and_years_are_counted_on_the_calendar(one: datetime, other: datetime) -> None:
    start, end = sorted((one, other))
    months = 12 * (end.year - start.year) + end.month - start.month - ((end.day, end.hour) < (start.day, start.hour))

    for unit, length in (("months", 1), ("quarters", 3), ("years", 12)):
        assert call("DATE_DIFF", str(start), str(end), unit) == months // length
        assert call("DATE_DIFF", str(end), str(start), unit) == -(months // length)
        assert 0 <= call("DATE_DIFF", str(start), str(end), unit, True) - months // length < 1


@pytest.mark.parametrize(
    ("start", "end", "unit", "expected"),
    [
        ("2026-01-01", "2027-01-01", "y", 1),
        ("2026-02-01", "2026-02-15", "m", 0.5),
        ("2026-01-31", "2026-02-28", "m", 28 / 29),
        ("2026-01-31", "2026-03-01", "m", 1),
        ("2024-02-29", "2025-03-01", "y", 1),
        ("2026-07-01", "2026-01-01", "q", -2),
    ],
)
def test_a_fraction_is_a_share_of_the_period_that_has_begun(start: str, end: str, unit: str, expected: float) -> None:
    assert call("DATE_DIFF", start, end, unit, True) == expected


@pytest.mark.medium
@given(_DATETIMES, st.sampled_from(["UTC", "Europe/Berlin", "Pacific/Auckland"]))
def test_weeks_start_on_monday_and_quarters_every_three_months(moment: datetime, zone: str) -> None:
    day = moment.replace(tzinfo=UTC).astimezone(ZoneInfo(zone)).replace(hour=0)
    starts = {"week": day - timedelta(day.weekday()), "quarter": day.replace(month=(day.month - 1) // 3 * 3 + 1, day=1)}

    for unit, start in starts.items():
        assert datetime.fromisoformat(call("DATE_TRUNC", str(moment), unit, zone)) == start.astimezone(UTC)
