from __future__ import annotations

from datetime import UTC, datetime
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from server.tests.unit.query.functions.helpers import NOW_MS, call, warned
from themis_server.query.errors import Number
from themis_server.query.values import zones

MOMENTS = st.integers(-62_135_596_800_000, 253_402_300_799_999)
"""Of the years 1 to 9999, which Python has, too."""


@pytest.mark.medium
@given(MOMENTS)
def test_the_parts_of_a_date_are_those_of_pythons_calendar(moment: int) -> None:
    shown = datetime.fromtimestamp(moment // 1000, UTC)

    names = ("YEAR", "MONTH", "DAY", "HOUR", "MINUTE", "SECOND", "DAYOFYEAR", "DAYOFWEEK", "ISOWEEK")
    assert [call(f"DATE_{name}", moment) for name in names] == [
        shown.year, shown.month, shown.day, shown.hour, shown.minute, shown.second,
        shown.timetuple().tm_yday, shown.isoweekday() % 7, shown.isocalendar().week,
    ]  # fmt: skip
    assert call("DATE_MILLISECOND", moment) == moment % 1000


@pytest.mark.medium
@given(st.integers(-62_167_219_200_000, 253_402_300_799_999))
def test_a_date_written_and_read_again_is_the_same(moment: int) -> None:
    written = call("DATE_ISO8601", moment)

    assert call("IS_DATESTRING", written)
    assert call("DATE_TIMESTAMP", written) == moment


def test_the_year_0_has_a_leap_day() -> None:
    assert call("DATE_ISO8601", "0000-02-29") == "0000-02-29T00:00:00.000Z"
    assert call("DATE_DAYS_IN_MONTH", "0000-2") == 29
    assert call("DATE_ISOWEEKYEAR", "0000-01-01") == {"week": 52, "year": -1}


@pytest.mark.parametrize("value", [None, True, [], {}, "", "today", "2020-13-01", 253_402_300_800_000, -1e300])
def test_what_is_no_date_is_null_with_a_warning(value: Any) -> None:
    for name in ("DATE_YEAR", "DATE_MINUTE", "DATE_ISOWEEK", "DATE_TIMESTAMP", "DATE_ISO8601"):
        assert warned(name, value) == Number.INVALID_DATE_VALUE


def test_only_string_is_a_date_string() -> None:
    assert call("IS_DATESTRING", "2015-02-31") is False
    assert call("IS_DATESTRING", 1_399_472_349_522) is False


def test_parts_that_are_too_much_go_on_in_the_next_and_negative_ones_do_not() -> None:
    assert call("DATE_ISO8601", 2016, 14, 1, 25, 61) == "2017-02-02T02:01:00.000Z"
    assert call("DATE_TIMESTAMP", "1970", "1", 2) == 86_400_000
    for wrong in ((2016, 1, -1), (-1, 1, 1), (10_000, 1, 1), (9999, 12, 32)):
        assert warned("DATE_TIMESTAMP", *wrong) == Number.INVALID_DATE_VALUE
    assert warned("DATE_TIMESTAMP", 2016, 2) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


def test_a_time_zone_shows_another_day() -> None:
    new_year = "2016-12-31T23:00:00.000Z"

    names = ("YEAR", "MONTH", "DAY", "HOUR", "DAYOFWEEK", "DAYOFYEAR", "QUARTER", "LEAPYEAR", "DAYS_IN_MONTH")
    assert [call(f"DATE_{name}", new_year) for name in names] == [2016, 12, 31, 23, 6, 366, 4, True, 31]
    assert [call(f"DATE_{name}", new_year, "Europe/Berlin") for name in names] == [2017, 1, 1, 0, 0, 1, 1, False, 31]


@pytest.mark.parametrize("zone", ["Berlin", "europe/berlin", "../zones", "", 1])
def test_an_unknown_time_zone_is_rejected(zone: Any) -> None:
    assert warned("DATE_HOUR", 0, zone) == Number.INVALID_DATE_VALUE
    assert warned("DATE_UTCTOLOCAL", 0, zone) == Number.INVALID_DATE_VALUE


def test_a_date_that_a_time_zone_pushes_out_of_the_calendar_is_rejected() -> None:
    assert warned("DATE_YEAR", "9999-12-31T23:30:00Z", "Europe/Berlin") == Number.INVALID_DATE_VALUE
    assert warned("DATE_UTCTOLOCAL", "0000-01-01", "America/New_York") == Number.INVALID_DATE_VALUE
    assert warned("DATE_LOCALTOUTC", "0000-01-01", "Europe/Berlin") == Number.INVALID_DATE_VALUE


@pytest.mark.medium
@given(MOMENTS, st.sampled_from(["Europe/Berlin", "Asia/Kathmandu", "America/St_Johns", "Etc/UTC"]))
def test_local_time_leads_back_to_its_timestamp_or_to_an_equal_one_before(moment: int, zone: str) -> None:
    if moment < -62_135_596_800_000 + 86_400_000 or moment > 253_402_300_799_999 - 86_400_000:
        return
    local = call("DATE_UTCTOLOCAL", moment, zone)
    back = call("DATE_TIMESTAMP", call("DATE_LOCALTOUTC", local, zone))

    assert back <= moment
    assert call("DATE_UTCTOLOCAL", back, zone) == local


def test_when_clocks_are_changed_no_time_is_without_a_timestamp() -> None:
    # On 26 March 2023 the clocks in Berlin went from 2:00 to 3:00, on 29 October from 3:00 back to 2:00.
    assert call("DATE_LOCALTOUTC", "2023-03-26T02:30:00", "Europe/Berlin") == "2023-03-26T01:30:00.000Z"
    assert call("DATE_LOCALTOUTC", "2023-10-29T02:30:00", "Europe/Berlin") == "2023-10-29T00:30:00.000Z"


def test_details_give_the_period_of_the_offset() -> None:
    assert call("DATE_UTCTOLOCAL", "2023-07-01", "Europe/Berlin", True) == {
        "local": "2023-07-01T02:00:00.000",
        "tzdb": zones.VERSION,
        "zoneInfo": {
            "name": "CEST",
            "begin": "2023-03-26T01:00:00.000Z",
            "end": "2023-10-29T01:00:00.000Z",
            "dst": True,
            "offset": 7200,
        },
    }
    utc = call("DATE_LOCALTOUTC", "2023-07-01", "Etc/UTC", True)
    assert utc["zoneInfo"] == {"name": "UTC", "begin": None, "end": None, "dst": False, "offset": 0}


@pytest.mark.parametrize(
    ("form", "text"),
    [
        ("%yyyyyy %yyyy %yy %y", "+000099 0099 99 99"),
        ("%mmmm %mmm %mm %m%&m", "March Mar 03 3m"),
        ("%wwww %www %w", "Thursday Thu 4"),
        ("%dd.%d %hh:%h %ii:%i %ss:%s %fff:%f", "05.5 07:7 08:8 09:9 010:10"),
        ("%xxx %x %kk %k %q %l %a", "064 64 10 10 1 0 31"),
        ("%YYYY 100%% %! %", "0099 100% ! "),
        ("", ""),
    ],
)
def test_a_form_has_placeholders_of_several_lengths(form: str, text: str) -> None:
    assert call("DATE_FORMAT", "99-03-05T07:08:09.010Z", form) == text


def test_a_format_has_both_local_time_and_the_timestamp() -> None:
    shown = call("DATE_FORMAT", 0, "%hh:%ii %z %t", "Asia/Kathmandu")

    assert shown == "05:30 1970-01-01T00:00:00.000Z 0"
    assert warned("DATE_FORMAT", 0, None) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


def test_now_is_when_the_query_began() -> None:
    assert call("DATE_NOW") == NOW_MS


@pytest.mark.medium
def test_all_time_zones_have_a_name_in_the_list() -> None:
    names = call("DATE_TIMEZONES")

    assert call("DATE_TIMEZONE") in names
    assert names == sorted(set(names))
    assert all(zones.find(name) is not None for name in names)
