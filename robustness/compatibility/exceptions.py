"""Reads `exceptions.toml`, and judges the results of released tests by it."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from pathlib import Path

import msgspec

from robustness.compatibility.suites import Outcome, Selection
from tools.sdks import Sdk


class Exemption(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A reason, and the tests that it applies to, each with its releases."""

    reason: str
    tests: dict[str, list[str]]


class Exclusion(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Test files that are not run, and why. Without `releases` it applies to all."""

    reason: str
    files: list[str]
    releases: list[str] | None = None


class Exceptions(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The content of `exceptions.toml`, whose comments explain the lists."""

    corrected: list[Exemption] = []
    incidental: list[Exemption] = []
    skipped: list[Exemption] = []
    any_message: dict[Sdk, list[str]] = {}
    excluded: list[Exclusion] = []

    def excludes(self, release: str, file: str) -> bool:
        """Whether a release's test file is not run."""
        return any(file in each.files and release in (each.releases or [release]) for each in self.excluded)

    def expected_failures(self, release: str) -> set[str]:
        """Return the tests of a release that must fail, as `FILE::NAME`."""
        return _tests([*self.corrected, *self.incidental], release)

    def selection(self, release: str, sdk: Sdk, files: Sequence[str]) -> Selection:
        """Return how to run some test files of a release."""
        return Selection(files, sorted(_tests(self.skipped, release)), release in self.any_message.get(sdk, ()))

    def problems(self, release: str, files: Sequence[str], outcomes: Sequence[Outcome]) -> Iterator[str]:
        """Yield each failure that is not listed, each listed test that did not fail, and each file without results."""
        expected = {test for test in self.expected_failures(release) if test.partition("::")[0] in files}
        seen = set()
        for outcome in outcomes:
            test = f"{outcome.file}::{outcome.name}"
            entries = {entry for entry in expected if _covers(entry, test)}
            seen |= entries
            if outcome.failure and not entries:
                yield f"{test} fails:\n{outcome.failure}"
            elif entries and not outcome.failure:
                yield f"{test} passes: remove it from exceptions.toml"
        for test in sorted(expected - seen):
            yield f"{test} did not run: remove it from exceptions.toml"
        for file in sorted(set(files) - {outcome.file for outcome in outcomes}):
            yield f"{file} ran no test"


def _covers(entry: str, test: str) -> bool:
    return re.fullmatch(re.escape(entry).replace(r"\*", ".*") + r"([(\[].*)?", test) is not None


def _tests(exemptions: Sequence[Exemption], release: str) -> set[str]:
    return {test for each in exemptions for test, releases in each.tests.items() if release in releases}


def load() -> Exceptions:
    """Read the list."""
    return msgspec.toml.decode(Path(__file__).with_suffix(".toml").read_bytes(), type=Exceptions)
