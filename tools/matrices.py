"""Large test matrices: run in full, unless CI asks for a fixed sample of each."""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from typing import TypeVar

T = TypeVar("T")

_EVERY = "TEST_ONE_OF"


def is_sampled(environment: Mapping[str, str] = os.environ) -> bool:
    """Whether a fixed sample is asked for."""
    return _EVERY in environment


def sample(cases: Sequence[T], environment: Mapping[str, str] = os.environ) -> Sequence[T]:
    """Return one of so many cases as `TEST_ONE_OF` says, the same each time; all without it."""
    return cases[:: int(environment.get(_EVERY, "1"))]
