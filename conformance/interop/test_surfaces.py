"""The SDKs have the same methods and options, except for those that the manual lists with a reason."""

from __future__ import annotations

import copy
import re
from collections.abc import Collection
from fnmatch import fnmatchcase

import pytest

from conformance.interop.surfaces import CLASSES, Surface, differences, read_all
from tools import tree

_PAGE = "docs/reference/sdks.md"
Difference = tuple[str, str]


def listed() -> set[Difference]:
    """Return each pattern of the manual's table, with each SDK that lacks it."""
    section = (tree.ROOT / _PAGE).read_text(encoding="utf-8").partition("## Differences between the SDKs")[2]
    found: set[Difference] = set()
    for names, sdks in re.findall(r"^\| (`.+?) \| (.+?) \| \S.+ \|$", section, re.MULTILINE):
        for method, options in re.findall(r"`([\w.*]+)(?:\((.+?)\))?`", names):
            patterns = [f"{method}({option})" for option in options.split(", ")] if options else [method]
            found |= {(pattern, sdk) for pattern in patterns for sdk in sdks.split(", ")}
    return found


def _covers(entry: Difference, difference: Difference) -> bool:
    # The `*` of a method does not reach into the options.
    return (
        entry[1] == difference[1]
        and ("(" in entry[0]) == ("(" in difference[0])
        and fnmatchcase(difference[0], entry[0])
    )


def unexplained(found: Collection[Difference], entries: Collection[Difference]) -> set[Difference]:
    return {difference for difference in found if not any(_covers(entry, difference) for entry in entries)}


def outdated(found: Collection[Difference], entries: Collection[Difference]) -> set[Difference]:
    return {entry for entry in entries if not any(_covers(entry, difference) for difference in found)}


@pytest.fixture(scope="module")
def sdks() -> dict[str, Surface]:
    return read_all()


def test_every_difference_is_listed(sdks: dict[str, Surface]) -> None:
    assert sorted(unexplained(differences(sdks), listed())) == [], f"add each to its SDK, or with a reason to {_PAGE}"


def test_every_listed_difference_exists(sdks: dict[str, Surface]) -> None:
    assert sorted(outdated(differences(sdks), listed())) == [], f"remove each from {_PAGE}"


@pytest.mark.parametrize("sdk", ["Python", "JavaScript", "Java"])
def test_a_planted_difference_is_found(sdks: dict[str, Surface], sdk: str) -> None:
    assert all(sdks[sdk][owner] for owner in CLASSES)
    planted = copy.deepcopy(sdks)
    del planted[sdk]["collection"]["truncate"]
    planted[sdk]["db"]["transaction"].accepted.remove("timeout")
    assert unexplained(differences(planted), listed()) == {
        ("collection.truncate", sdk),
        ("db.transaction(timeout)", sdk),
    }


def test_a_closed_gap_is_found(sdks: dict[str, Surface]) -> None:
    planted = copy.deepcopy(sdks)
    planted["Java"]["db"]["sql"].accepted.add("frame")
    assert outdated(differences(planted), listed()) == {("db.sql(frame)", "Java")}
