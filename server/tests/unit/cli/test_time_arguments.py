"""The spellings of a time in every command that takes one."""

import argparse
import time
from datetime import UTC, datetime

import pytest

from themis_cli import changes_command
from themis_server.cli.admin.history_targets import format_time, parse_past_time
from themis_server.cli.admin.parser import _parser

NOW = datetime(2026, 7, 1, 22, 10, tzinfo=UTC)
"""Ten past midnight on 2 July in the tests' zone."""


@pytest.fixture(autouse=True)
def _central_europe():
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3")
        time.tzset()
        yield
    time.tzset()


@pytest.mark.parametrize(
    ("text", "utc"),
    [
        ("0:05", "2026-07-01 22:05"),
        ("23:55:10.5", "2026-07-01 21:55:10.5"),
        ("12:05 AM", "2026-07-01 22:05"),
        ("9:30pm", "2026-07-01 19:30"),
        ("21:00 UTC", "2026-07-01 21:00"),
        ("07:00+09:00", "2026-07-01 22:00"),
        ("14:00 -0700", "2026-07-01 21:00"),
        ("yesterday 9:00", "2026-07-01 07:00"),
        ("2026-01-05 14:02", "2026-01-05 13:02"),
        ("2026-07-01T14:02:10Z", "2026-07-01 14:02:10"),
        ("2026-07-01 14:02:10.250 +02:00", "2026-07-01 12:02:10.250"),
        ("2026-07-02", "2026-07-01 22:00"),
        ("2026-06-30 14:00:05 -0500", "2026-06-30 19:00:05"),
        ("2025-10-26 02:30+01:00", "2025-10-26 01:30"),
        ("2026-07-01 14:02:10.250 UTC (8 hours ago)", "2026-07-01 14:02:10.250"),
        ("90s", "2026-07-01 22:08:30"),
        ("10 minutes ago", "2026-07-01 22:00"),
        ("2h ago", "2026-07-01 20:10"),
    ],
)
def test_a_time_is_local_unless_it_has_a_zone(text, utc):
    assert parse_past_time(text, NOW) == datetime.fromisoformat(f"{utc}Z")


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        ("0:15", "in the future"),
        ("23:00 UTC", "in the future"),
        ("2025-10-26 02:30", "repeats or skips"),
        ("2026-03-29 02:30", "repeats or skips"),
        ("2026-06-23 14.30", "must be a time"),
        ("2026-06-23+02:00", "must be a time"),
        ("2026-02-30", "must be a time"),
        ("", "must be a time"),
        ("13:00 pm", "no hour 13"),
        ("25:00", "must be a time"),
        ("14:00 CET", "must be a time"),
        ("10", "must be a time"),
        ("5 months", "must be a time"),
    ],
)
def test_a_time_that_is_ambiguous_or_ahead_is_refused(text, problem):
    with pytest.raises(argparse.ArgumentTypeError, match=problem):
        parse_past_time(text, NOW)


@pytest.mark.parametrize("text", ["2026-01-05 13:02:00 UTC", "2026-01-05 2:02pm", "2026-01-05 14:02"])
def test_all_commands_read_a_time_alike(text):
    admin, changes = _parser(), argparse.ArgumentParser()
    changes_command.add_flags(changes)

    assert {
        admin.parse_args(["history", "revert", "app", "--to", text]).to,
        admin.parse_args(["history", "list", "app", "--since", text]).since,
        admin.parse_args(["backup", "restore", "folder", "--to", text]).to,
        datetime.fromisoformat(admin.parse_args(["audit", "list", "--until", text]).until),
        changes.parse_args(["orders", "--since", text]).since,
    } == {datetime(2026, 1, 5, 13, 2, tzinfo=UTC)}


def test_a_printed_time_has_its_offset():
    assert format_time(datetime(2001, 7, 1, tzinfo=UTC)).startswith("2001-07-01 02:00:00.000 +02:00 (")
