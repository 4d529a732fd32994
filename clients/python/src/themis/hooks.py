"""Hooks for observing the SDK's requests, for logging, metrics and tracing.

Subclass `Hooks` and override the methods you need. Hooks run in the calling thread or task, between the steps of a
call, so keep them short. An exception in a hook is logged and otherwise ignored.

Events never contain a token, a header value or a document.
"""

from __future__ import annotations

import logging
from collections.abc import Callable, Sequence
from typing import Final, TypeVar

import msgspec

__all__ = ["Hooks", "RequestEnd", "RequestRetry", "RequestStart"]

logger: Final = logging.getLogger("themis")

_Event = TypeVar("_Event")


class RequestStart(msgspec.Struct, frozen=True):
    """A logical call begins.

    Attributes:
        operation: The operation's name in the API description, e.g. `getEntity`.
        method: The HTTP method.
        target: Path and query, percent-encoded.
        request_id: The same for all attempts of the call; servers log it.
        headers: Starts empty and may be filled, to carry a trace along (`traceparent`); names the SDK itself sends win.
    """

    operation: str
    method: str
    target: str
    request_id: str
    headers: dict[str, str]


class RequestRetry(msgspec.Struct, frozen=True):
    """An attempt failed and will be retried.

    Attributes:
        operation: The operation's name in the API description.
        request_id: The same for all attempts of the call.
        endpoint: The node of the failed attempt.
        attempt: The 1-based attempt number.
        reason: A server error code, a transport failure kind (`connect`, `lost`, `timeout`), or `token_refresh`.
        status: The HTTP status; None without a response.
        wait_s: Seconds until the next attempt.
    """

    operation: str
    request_id: str
    endpoint: str
    attempt: int
    reason: str
    status: int | None
    wait_s: float


class RequestEnd(msgspec.Struct, frozen=True):
    """A logical call ended with a status, an error, or both (an ApiError).

    Attributes:
        operation: The operation's name in the API description.
        request_id: The same for all attempts of the call.
        endpoint: The node of the last attempt.
        attempts: The number of requests sent.
        status: The HTTP status of the last attempt; None without a response.
        error: The exception that the call raises, if any.
        duration_s: Seconds since the call started, including waits.
    """

    operation: str
    request_id: str
    endpoint: str
    attempts: int
    status: int | None
    error: BaseException | None
    duration_s: float


class Hooks:
    """The base class of hooks. Override the methods you need."""

    def on_request_start(self, start: RequestStart) -> None:
        """A logical call begins, before its first attempt."""

    def on_request_retry(self, retry: RequestRetry) -> None:
        """Another attempt follows."""

    def on_request_end(self, end: RequestEnd) -> None:
        """The call is over."""


class HookList:
    """Dispatches events to a client's hooks and isolates the call from their exceptions."""

    __slots__ = ("_hooks",)

    def __init__(self, hooks: Sequence[Hooks]) -> None:
        self._hooks = tuple(hooks)

    def __bool__(self) -> bool:
        return bool(self._hooks)

    def start(self, event: RequestStart) -> None:
        """Dispatch the start of a call."""
        for hook in self._hooks:
            _invoke(hook.on_request_start, event)

    def retry(self, event: RequestRetry) -> None:
        """Dispatch a retry."""
        for hook in self._hooks:
            _invoke(hook.on_request_retry, event)

    def end(self, event: RequestEnd) -> None:
        """Dispatch the end of a call."""
        for hook in self._hooks:
            _invoke(hook.on_request_end, event)


def _invoke(method: Callable[[_Event], None], event: _Event) -> None:
    try:
        method(event)
    except Exception:
        logger.exception("a hook failed in %s", getattr(method, "__qualname__", method))
