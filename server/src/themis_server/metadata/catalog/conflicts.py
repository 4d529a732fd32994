"""Repeats a change of the catalog that another one has overtaken."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import Final, TypeVar

from tenacity import AsyncRetrying, retry_if_exception, wait_random_exponential

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.polling import stop_after

T = TypeVar("T")

_RETRY_S: Final = 20.0
"""A time and not a count: each conflict means that another change has succeeded, and any number may be waiting."""
_BACKOFF_S: Final = 0.002
_BACKOFF_MAX_S: Final = 0.25


def is_conflict(error: BaseException) -> bool:
    """Whether an error is metadata_conflict."""
    return isinstance(error, ThemisServerError) and error.code == ErrorCode.METADATA_CONFLICT


async def retry_conflicts(change: Callable[[], Awaitable[T]]) -> T:
    """Call `change`, which must plan from the catalog as it is then, until it meets no conflict or the time is up."""

    async def attempt() -> T:  # tenacity awaits only what is declared async
        return await change()

    return await AsyncRetrying(
        retry=retry_if_exception(is_conflict),
        wait=wait_random_exponential(_BACKOFF_S, _BACKOFF_MAX_S),
        stop=stop_after(_RETRY_S),
        reraise=True,
    )(attempt)
