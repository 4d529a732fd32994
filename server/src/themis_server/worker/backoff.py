"""How long a query waits after a conflict, and when it gives up."""

from __future__ import annotations

import time
from random import Random
from typing import Final

_GROWTH_MAX: Final = 4
"""Waits grow no further, so that a query that has lost often is not outrun by new ones for ever."""
_WAIT_MAX_S: Final = 0.25
_USABLE: Final = 0.9
"""The part of its time after which a query begins no new try: it says why, instead of being ended."""


class Backoff:
    """Randomised waits, in proportion to how long a try takes."""

    def __init__(self, runtime_s: float) -> None:
        self._began_s = time.monotonic()
        self._deadline_s = self._began_s + runtime_s * _USABLE
        self._conflicts = 0
        self._random: Random | None = None

    def reset(self) -> None:
        """Note that something was written: what took until now will not be done again."""
        self._conflicts, self._began_s = 0, time.monotonic()

    def wait(self) -> bool:
        """Wait before the next try; False if that would not end in time."""
        now_s = time.monotonic()
        took_s = now_s - self._began_s
        self._random = self._random or Random()
        wait_s = self._random.uniform(0, min(took_s * min(self._conflicts, _GROWTH_MAX), _WAIT_MAX_S))
        # The second try may be far shorter than the first: it may concern only the documents with a conflict.
        if now_s + wait_s + (took_s if self._conflicts else 0) > self._deadline_s:
            return False
        time.sleep(wait_s)
        self._conflicts, self._began_s = self._conflicts + 1, time.monotonic()
        return True
