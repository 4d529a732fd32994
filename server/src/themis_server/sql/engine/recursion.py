"""Lets Python follow the deepest syntax trees of both dialects."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final

_FRAMES_MAX: Final = 10_000
"""DuckDB admits 1,000 levels and the port a chain of 2,000 operators, and each level takes several frames."""


@contextmanager
def deep_recursion() -> Iterator[None]:
    """Raise the recursion limit for a while."""
    before = sys.getrecursionlimit()
    sys.setrecursionlimit(max(before, _FRAMES_MAX))
    try:
        yield
    finally:
        sys.setrecursionlimit(before)
