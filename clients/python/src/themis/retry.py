"""The retry policy and the retry budget.

The functions are pure: the clock and the random source are passed in. Three limits apply together: the retry count, the
call's deadline, and the *retry budget*, which all calls of a client share so that retries cannot multiply the load on a
struggling cluster. `retry_limiter` says which of them apply to failover.

Backoff uses full jitter (uniform between 0 and an exponentially growing cap), so that clients that failed together do
not retry together. See "Exponential Backoff And Jitter", AWS Architecture Blog, 2015.
"""

from __future__ import annotations

import re
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass
from datetime import UTC, datetime
from email.utils import parsedate_tz
from typing import Final

from themis.errors import ConfigurationError

__all__ = ["RetryBudget", "RetryPolicy", "parse_retry_after"]

_SHORT_YEAR: Final = re.compile(r"-\d\d ")
_BACKOFF_BASE_S: Final = 0.05
_BACKOFF_MAX_S: Final = 2.0


class _DefaultRetries(int):
    """A number of retries that the caller has not chosen."""


RETRIES_DEFAULT: Final = _DefaultRetries(3)


@dataclass(frozen=True, slots=True)
class RetryPolicy:
    """The retry count, backoff and per-attempt timeout of a call.

    Args:
        retries_max: Retries after the first attempt. Following a 421 redirect does not count, nor does failover
            unless you set this or the backoff.
        backoff_base_s: The first wait is random between 0 and this.
        backoff_max_s: The upper limit of a random wait.
        attempt_timeout_s: The timeout of one attempt, so that a hanging node does not use up the whole call. The last
            attempt may use all the remaining time.
    """

    retries_max: int = RETRIES_DEFAULT
    backoff_base_s: float = _BACKOFF_BASE_S
    backoff_max_s: float = _BACKOFF_MAX_S
    attempt_timeout_s: float = 10.0

    def __post_init__(self) -> None:
        if self.retries_max < 0:
            raise ConfigurationError("max_retries must be at least 0")
        # Negated so that NaN is rejected too.
        if not (self.backoff_base_s >= 0 and self.backoff_max_s >= 0):
            raise ConfigurationError("backoff_base_s and backoff_max_s must be at least 0 seconds")
        if not self.attempt_timeout_s > 0:
            raise ConfigurationError("attempt_timeout_s must be more than 0 seconds")

    @property
    def limits_failover(self) -> bool:
        """Whether `retries_max` also counts failover, because it or the backoff was set."""
        backoff = self.backoff_base_s, self.backoff_max_s
        return not isinstance(self.retries_max, _DefaultRetries) or backoff != (_BACKOFF_BASE_S, _BACKOFF_MAX_S)

    def wait_s(self, retry: int, retry_after_s: float | None, random: Callable[[], float]) -> float:
        """The wait before retry number `retry` (from 1), never shorter than the server asked for."""
        # 2**retry would be astronomical for a generous retries_max; 32 doublings reach any cap.
        cap = min(self.backoff_max_s, self.backoff_base_s * 2.0 ** min(retry - 1, 32))
        drawn = random() * cap
        return drawn if retry_after_s is None else max(drawn, retry_after_s)


class RetryBudget:
    """Tokens that retries consume and calls earn.

    Every call earns `ratio` of a token, every retry costs one, and at most `reserve` are saved. With the defaults a
    client may retry freely while failures are rare, and about one call in five while they are not. Shared by threads.

    Args:
        ratio: What a call earns, in tokens.
        reserve: How many tokens are saved at most, and how many there are at first.
    """

    __slots__ = ("_lock", "_tokens", "ratio", "reserve")

    def __init__(self, ratio: float = 0.2, reserve: float = 20.0) -> None:
        if not (ratio >= 0 and reserve >= 0):
            raise ConfigurationError("the ratio and reserve of a retry budget must not be negative")
        self.ratio = ratio
        self.reserve = reserve
        self._tokens = reserve
        self._lock = threading.Lock()

    def earn(self) -> None:
        """Credit the start of a call."""
        # Deliberately unlocked while full, the usual case; a stale read costs only a fraction of a token.
        if self._tokens < self.reserve:
            with self._lock:
                self._tokens = min(self.reserve, self._tokens + self.ratio)

    def spend(self) -> bool:
        """Pay for one retry. Returns False if the budget is exhausted."""
        with self._lock:
            if self._tokens < 1.0:
                return False
            self._tokens -= 1.0
            return True

    @property
    def tokens(self) -> float:
        """The current balance."""
        return self._tokens


def parse_retry_after(value: str | None, now_s: float) -> float | None:
    """Seconds to wait from a Retry-After header (RFC 9110, 10.2.3): a number, or a date against `now_s` (Unix)."""
    if not value:
        return None
    text = value.strip()
    if text.isascii() and text.replace(".", "", 1).isdigit():
        return float(text)
    date = parsedate_tz(text)
    if date is None:
        return None
    year, month, day, hour, minute, second, *_, zone_s = date
    if _SHORT_YEAR.search(text):
        # RFC 9110, 5.6.7: more than 50 years ahead, it is the latest such year that has passed.
        latest = time.gmtime(now_s).tm_year + 50
        year = latest - (latest - year) % 100
    try:
        # All three forms of a date are in UTC, whether they say so or not.
        moment = datetime(year, month, day, hour, minute, second, tzinfo=UTC)
    except ValueError:
        return None
    return max(0.0, moment.timestamp() - (zone_s or 0) - now_s)
