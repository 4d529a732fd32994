"""Selects the rotation, matrix cases and seeds of a sample. `--full` and `pytest PATH` run all tests and cases."""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Final, TypeVar

from tools import tree

T = TypeVar("T")

ONE_OF: Final = 16
VARIABLE: Final = "TEST_ONE_OF"
ROTATION_VARIABLE: Final = "TEST_ROTATION"
_SOURCES: Final = {
    "server/src": "*.py",
    "server/native/src": "*.rs",
    "clients/python/src": "*.py",
    "clients/javascript/src": "*.ts",
    "clients/java/src/main": "*.java",
    "admin-ui/src": "*.ts*",
}
_BUILT: Final = "admin-ui/src/api/spec.d.ts"
"""A fresh clone lacks it."""
_ROTATION_BYTES: Final = 2048
_SEEDS_PER_ROTATION: Final = 1000


def rotation_of(root: Path) -> int:
    """Return the rotation of a tree, which moves by one for every 2 KiB that the product's sources grow or shrink.

    A hash would draw a new sample after every edit, so that any attempt at a fix would take the failing test out of it.
    """
    paths = {path for folder, pattern in _SOURCES.items() for path in (root / folder).rglob(pattern)}
    return sum(path.stat().st_size for path in paths - {root / _BUILT}) // _ROTATION_BYTES


ROTATION: Final = int(os.environ.get(ROTATION_VARIABLE) or rotation_of(tree.ROOT))
"""Selects the sample and the seeds. It depends on the tree alone, so CI runs what its author ran."""
SEED: Final = ROTATION * _SEEDS_PER_ROTATION


def seeds(count: int) -> range:
    """Return seeds that no other rotation has."""
    return range(SEED, SEED + count)


def one_of(environment: Mapping[str, str] = os.environ) -> int:
    """Return N, where one case in N is run."""
    return int(environment.get(VARIABLE, "1"))


def is_sampled(environment: Mapping[str, str] = os.environ) -> bool:
    """Whether this run is a sample."""
    return one_of(environment) > 1


def sample(cases: Sequence[T], environment: Mapping[str, str] = os.environ) -> Sequence[T]:
    """Return the cases of a matrix that are due: at least one, and each within `one_of` rotations."""
    step = max(1, min(one_of(environment), len(cases)))
    return cases[ROTATION % step :: step]
