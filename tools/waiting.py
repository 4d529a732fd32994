"""Polling, for tools, tests and benchmarks."""

from __future__ import annotations

import operator
from collections.abc import Callable
from typing import TypeVar, cast

import tenacity

_T = TypeVar("_T")


def wait_for(
    probe: Callable[[], _T | None],
    what: str,
    timeout_s: float = 60.0,
    every_s: float = 0.01,
    *,
    details: Callable[[], str] | None = None,
) -> _T:
    """Return the first true value of `probe`, whose exceptions end the wait. Raises TimeoutError with the `details`."""
    polling = tenacity.Retrying(
        retry=tenacity.retry_if_result(operator.not_),
        stop=tenacity.stop_after_delay(timeout_s),
        wait=tenacity.wait_fixed(every_s),
    )
    try:
        return cast("_T", polling(probe))
    except tenacity.RetryError:
        raise TimeoutError(f"waited {timeout_s:g} s for {what}" + (f": {details()}" if details else "")) from None
