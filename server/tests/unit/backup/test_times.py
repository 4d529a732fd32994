"""The times that `restore --to` takes."""

from __future__ import annotations

import argparse
import time
from collections.abc import Iterator

import pytest

from themis_server.cli.admin.backup import parse_time


@pytest.fixture(autouse=True)
def central_europe() -> Iterator[None]:
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3")
        time.tzset()
        yield
    time.tzset()


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("2026-12-23", "2026-12-22 23:00:00"),
        ("2026-12-23 14:00", "2026-12-23 13:00:00"),
        ("2026-12-23 14:00:05 -0500", "2026-12-23 19:00:05"),
        ("2026-12-23T14:00:00.125Z", "2026-12-23 14:00:00.125000"),
        ("2026-10-25 02:30+01:00", "2026-10-25 01:30:00"),
    ],
)
def test_a_time_is_local_unless_it_has_an_offset(text: str, expected: str) -> None:
    assert str(parse_time(text)) == f"{expected}+00:00"


@pytest.mark.parametrize(
    "text",
    ["2026-12-23 14.30", "2026-12-23+02:00", "17981201000", "2026-10-25 02:30", "2026-03-29 02:30", "2026-02-30", ""],
)
def test_a_time_that_could_be_misread_is_refused(text: str) -> None:
    with pytest.raises(argparse.ArgumentTypeError):
        parse_time(text)
