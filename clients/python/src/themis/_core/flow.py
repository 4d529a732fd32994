"""The SDK's sans-I/O design: logic is written as generators that yield I/O requests.

A *flow* is a generator that yields an *effect* (send a request, sleep) and is resumed with its result or exception. All
SDK logic is written once, as flows; `ThemisClient` and `AsyncThemisClient` differ only in the driver that executes the
effects. Tests drive flows from a script, without sockets.
"""

from __future__ import annotations

from collections.abc import Awaitable, Generator
from typing import Any, Protocol, TypeAlias, TypeVar

import msgspec

from themis._base.cancellation import CancellationToken
from themis.transport.message import Request

__all__ = ["AsyncRunner", "Effect", "FetchToken", "Flow", "Gather", "LoadTopology", "Runner", "Send", "Sleep"]

_T = TypeVar("_T")


class Send(msgspec.Struct, frozen=True):
    """Send one request. Result: `Response`. Raises `TransportFailure`."""

    request: Request
    timeout_s: float


class Sleep(msgspec.Struct, frozen=True):
    """Wait. Result: None. A thread is woken by `cancellation`; a task is canceled instead."""

    seconds: float
    cancellation: CancellationToken | None = None


class LoadTopology(msgspec.Struct, frozen=True):
    """Try to load the topology; concurrent loads are coalesced. Result: None."""

    timeout_s: float
    is_refresh: bool = True
    """Whether to replace the topology; otherwise one that another thread has just loaded will do."""


class FetchToken(msgspec.Struct, frozen=True):
    """Call the user's token callback. `stale` is the rejected token, or None for the first fetch.

    The driver stores the token in `core.token` before another fetch can start. Result: the token, or None on timeout
    (enforceable only for an async callback, or while waiting for another caller's fetch).
    """

    stale: str | None
    timeout_s: float


class Gather(msgspec.Struct, frozen=True):
    """Run flows concurrently, at most `parallel` at once. Result: their values or exceptions, in order."""

    flows: list[Flow[Any]]
    parallel: int


Effect: TypeAlias = Send | Sleep | LoadTopology | FetchToken | Gather
Flow: TypeAlias = Generator[Effect, Any, _T]


class Runner(Protocol):
    """Runs flows."""

    def __call__(self, flow: Flow[_T], /) -> _T:
        """Run one to its end."""
        ...


class AsyncRunner(Protocol):
    """Runs flows on an event loop."""

    def __call__(self, flow: Flow[_T], /) -> Awaitable[_T]:
        """Run one to its end."""
        ...
