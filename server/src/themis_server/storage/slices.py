"""Lets the Raft thread wait for the disk in slices, between which it serves other groups."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Final

WAIT_S: Final = 0.0002
"""How long a slice waits for a background thread: short enough not to stall others, long enough not to spin."""


def run_in_background(*calls: Callable[[], None]) -> Iterator[None]:
    """Run GIL-releasing calls in order on a background thread; yield until they have finished."""
    with ThreadPoolExecutor(1, "storage-aside") as thread:
        futures = [thread.submit(call) for call in calls]
        running = threading.Lock()  # far cheaper to poll than a future
        running.acquire()
        thread.submit(running.release)
        while not running.acquire(timeout=WAIT_S):
            yield
        for call in futures:
            call.result()
