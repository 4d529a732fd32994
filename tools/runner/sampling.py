"""Chooses the tests of a sample: those whose turn it is, and those of changed code."""

from __future__ import annotations

import hashlib
import itertools
from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass
from enum import Enum, auto
from typing import Final

_SLICES: Final = 4
"""The slow tests of a file take their turns in so many slices. More would repeat its fixtures in more samples."""

_Place = tuple[int, ...]


class Frequency(Enum):
    """How often a test runs while its code does not change."""

    ALWAYS = auto()
    MEDIUM = auto()
    SLOW = auto()


@dataclass(frozen=True, slots=True)
class Candidate:
    """A test that may be in a sample."""

    name: str
    frequency: Frequency
    cost_s: float

    @property
    def file(self) -> str:
        """The test's file."""
        return self.name.partition("::")[0]


@dataclass(frozen=True, slots=True)
class Sample:
    """The chosen tests, and the files of changed code whose slow tests did not fit into the allowance."""

    tests: set[Candidate]
    incomplete_files: list[str]


@dataclass(frozen=True, slots=True)
class Sampling:
    """The size and the turn of a sample."""

    rotation: int
    slow_one_of: int
    medium_one_of: int
    allowance_s: float
    """For the slow tests that run because of a change. It keeps the sample short after a large one."""

    def choose(self, tests: Sequence[Candidate], changed: Collection[str], affected: Collection[str]) -> Sample:
        """Return the sample, given the changed files and the test files that they affect."""
        always, medium, slow = ([test for test in tests if test.frequency is one] for one in Frequency)
        chosen = {*always, *(test for test in medium if test.file in affected)}
        chosen.update(self._due(medium, self.medium_one_of, lambda test: (_hash(test.file),)))
        chosen.update(self._due(slow, self.slow_one_of, _place_of_slow))

        by_file = defaultdict(list)
        for test in sorted(slow, key=lambda test: _hash(f"{self.rotation} {test.name}")):
            by_file[test.file].append(test)
        of_changed = [own for file, own in by_file.items() if file in changed]
        of_affected = [own for file, own in by_file.items() if file in affected and file not in changed]
        required = [own[0] for own in of_changed if chosen.isdisjoint(own)]
        chosen.update(required)
        left_s = self.allowance_s - sum(test.cost_s for test in required)
        in_turns = filter(None, itertools.chain(*itertools.zip_longest(*of_changed)))
        incomplete = set()
        for test in [*in_turns, *(own[0] for own in of_affected if chosen.isdisjoint(own))]:
            if test in chosen:
                continue
            if test.cost_s <= left_s:
                chosen.add(test)
                left_s -= test.cost_s
            else:
                incomplete.add(test.file)
        return Sample(chosen, sorted(incomplete))

    def _due(
        self, tests: Sequence[Candidate], one_of: int, place_of: Callable[[Candidate], _Place]
    ) -> Iterator[Candidate]:
        """Line up the tests, cut the line into pieces of equal cost, and yield this rotation's piece.

        Tests of the same place stay together. A new test only shifts the cuts a little, so a fix is usually tested by
        the sample that failed.
        """
        line = defaultdict(list)
        for test in tests:
            line[place_of(test)].append(test)
        total_s, before_s = sum(test.cost_s for test in tests), 0.0
        for place in sorted(line):
            cost_s = sum(test.cost_s for test in line[place])
            if int((before_s + cost_s / 2) / total_s * one_of) == self.rotation % one_of:
                yield from line[place]
            before_s += cost_s


def _place_of_slow(test: Candidate) -> _Place:
    return _hash(test.name) % _SLICES, _hash(test.file), _hash(test.name)


def _hash(text: str) -> int:
    return int.from_bytes(hashlib.sha256(text.encode()).digest())
