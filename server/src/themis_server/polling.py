"""Polls with tenacity, and gives it deadlines on other clocks: a simulated node must not read the real one."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from inspect import isawaitable
from typing import Any, TypeAlias, TypeVar, overload

from tenacity import (
    AsyncRetrying,
    RetryCallState,
    Retrying,
    retry_if_not_result,
    stop_after_delay,
    stop_never,
    wait_fixed,
)

T = TypeVar("T")
Stop: TypeAlias = Callable[[RetryCallState], bool]


def stop_at(deadline_s: float, now_s: Callable[[], float]) -> Stop:
    """Return tenacity's stop condition for a deadline on the clock `now_s`."""
    return lambda _: now_s() >= deadline_s


def stop_after(timeout_s: float) -> Stop:
    """Return tenacity's stop condition for a timeout that begins now, on the event loop's clock."""
    from asyncio import get_running_loop  # not above: `themis-server attach` has no use for it

    now_s = get_running_loop().time
    return stop_at(now_s() + timeout_s, now_s)


@overload
async def poll(
    check: Callable[[], Awaitable[T]], every_s: float, stop: Stop = ..., *, until: Callable[[T], bool] = ...
) -> T: ...
@overload
async def poll(check: Callable[[], T], every_s: float, stop: Stop = ..., *, until: Callable[[T], bool] = ...) -> T: ...
async def poll(
    check: Callable[[], Any], every_s: float, stop: Stop = stop_never, *, until: Callable[[Any], bool] = bool
) -> Any:
    """Call `check` until its result satisfies `until`, or `stop` holds; return the last result.

    An exception ends the polling. A call costs tens of microseconds, which is too much for every request.
    """

    async def attempt() -> Any:
        result = check()
        return await result if isawaitable(result) else result

    return await AsyncRetrying(
        retry=retry_if_not_result(until),
        wait=wait_fixed(every_s),
        stop=stop,
        retry_error_callback=_last_result,
    )(attempt)


def poll_blocking(check: Callable[[], T], every_s: float, timeout_s: float) -> T:
    """Call `check` until its result is true or the time is up, in a command; return the last result."""
    return Retrying(
        retry=retry_if_not_result(bool),
        wait=wait_fixed(every_s),
        stop=stop_after_delay(timeout_s),
        retry_error_callback=_last_result,
    )(check)


def _last_result(state: RetryCallState) -> Any:
    assert state.outcome is not None
    return state.outcome.result()
