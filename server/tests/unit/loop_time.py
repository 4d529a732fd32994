"""Keeps the stalls of a busy host from using up the short time limits of a test."""

from __future__ import annotations

import asyncio
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final
from unittest.mock import patch

STEP_S_MAX: Final = 0.05


@contextmanager
def without_stalls() -> Iterator[None]:
    """Advance the running loop's time by at most `STEP_S_MAX` between readings. Something must wake it that often."""
    loop = asyncio.get_running_loop()
    real_time = loop.time
    read_s, stalled_s = real_time(), 0.0

    def time() -> float:
        nonlocal read_s, stalled_s
        earlier_s, read_s = read_s, real_time()
        stalled_s += max(read_s - earlier_s - STEP_S_MAX, 0)
        return read_s - stalled_s

    with patch.object(loop, "time", time):
        yield
