"""Measures the speed of this host, which on a shared one can halve within minutes."""

from __future__ import annotations

import time


def calibration_s(steps: int) -> float:
    """Return the CPU time of a fixed loop."""
    begun_s = time.thread_time()
    sum(number * number % 7 for number in range(steps))
    return time.thread_time() - begun_s
