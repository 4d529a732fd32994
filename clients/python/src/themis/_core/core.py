"""The state that the calls of a client share, and what a call and its reply consist of. It does no I/O."""

from __future__ import annotations

import inspect
import math
import os
import random
import re
import time
from collections.abc import Callable
from copy import copy
from dataclasses import replace
from typing import Any, Final, Protocol, cast

import msgspec

from themis._base.cancellation import CancellationToken
from themis._base.write_info import OnWrite, WriteInfo
from themis._codec.exact_float import parse_float
from themis._core.colocation import PlacementCache
from themis._core.feed_registry import FeedRegistry
from themis._core.flow import Flow
from themis._core.locality import Locality
from themis._core.options import STRONG, Options, ReadOptions
from themis._core.router import Router
from themis._core.session import Session
from themis._generated.operations import OPERATIONS, Operation
from themis.errors import (
    ApiError,
    ConfigurationError,
    TransportError,
    api_error,
)
from themis.hooks import HookList
from themis.transport.message import Endpoint, FailureKind, Response

__all__ = ["OPERATION", "Call", "Core", "Reply", "problem_of", "resolves_doubt"]

OPERATION: Final[dict[str, Operation]] = {operation.operation_id: operation for operation in OPERATIONS}
"""The generated operation table, by operationId."""

_CODE: Final = re.compile(r"[a-z][a-z0-9_]{0,63}")

_problem_decoder = msgspec.json.Decoder(dict[str, Any])


class Call(msgspec.Struct, frozen=True):
    """One logical call, ready to be sent.

    Attributes:
        operation: Its entry in the operation table.
        target: Path and query.
        timeout_s: The timeout of the whole call.
        headers: Headers in addition to the client's defaults.
        key_hash: The key's hash, for routing; None for any node.
        endpoint: The only node to use; None lets the router choose.
        expected: Non-2xx statuses to return instead of raising.
        repeatable: Whether it may be resent after it may have reached a server.
        read: The read consistency; its parameters are at the end of `target`.
        one_entity: Whether it addresses a single entity, so that the responding node is a replica of its shard.
        first: For a replica read, the nearby replica to try first unless it is backed off.
        to_leader: Send a replica read to the leader, because replicas could not serve it.
        retries_max: Overrides the retry policy's limit.
        began: The start of `timeout_s` if the call continues an earlier one; None for now.
        once: Never resend once it may have arrived, even if the error is marked retryable.
        is_long_running: Each attempt gets the whole remaining time, and a timeout does not mark the node as failed.
        outlasts_timeout: The timeout ends retries, but not the wait for a node that is alive.
        fails_if_silent: A silent node of a cluster ends it with a TransportError, so that its query can run again.
        anonymous: It goes without the client's token, and without the topology, which needs that.
        namespace: The namespace that it addresses, if any. If that is colocated, its hash replaces `key_hash`.
        any_replica: Route it like a replica read, whatever `read` is: a query has its consistency in the body.
        long_poll: Marks a request that waits for changes, and interrupts it.
    """

    operation: Operation
    target: str
    timeout_s: float
    headers: dict[str, str] = {}
    body: bytes = b""
    key_hash: int | None = None
    endpoint: Endpoint | None = None
    expected: frozenset[int] = frozenset()
    repeatable: bool = True
    read: ReadOptions = STRONG
    one_entity: bool = False
    first: Endpoint | None = None
    to_leader: bool = False
    retries_max: int | None = None
    began: float | None = None
    once: bool = False
    is_long_running: bool = False
    outlasts_timeout: bool = False
    fails_if_silent: bool = False
    anonymous: bool = False
    namespace: str = ""
    any_replica: bool = False
    long_poll: CancellationToken | None = None


class Reply(msgspec.Struct, frozen=True):
    """The final response of a call, with the endpoint, attempt count and request ID.

    `follows_doubt`: an earlier attempt may have been applied.
    """

    response: Response
    endpoint: Endpoint
    attempts: int
    request_id: str
    is_write: bool
    follows_doubt: bool = False

    @property
    def write_id(self) -> str | None:
        """The id of the write that it acknowledges."""
        return self.response.headers.get("themis-write-id")

    @property
    def undoable(self) -> bool:
        """Whether the history has that write."""
        headers = self.response.headers
        return "themis-write-id" in headers and headers.get("themis-undoable") != "false"

    def malformed(self, what: str) -> TransportError:
        """Return the error for a 2xx response that breaks the API contract. A write may have been applied."""
        return TransportError(
            f"{self.endpoint.url} responded with {self.response.status}, but {what}",
            kind=FailureKind.PROTOCOL.value,
            endpoint=self.endpoint.url,
            attempts=self.attempts,
            request_id=self.request_id,
            outcome_unknown=self.is_write,
        )

    def error(self) -> ApiError:
        """Return the error for an expected status that has an unexpected problem code."""
        problem = problem_of(self.response)
        return api_error(self.response.status, problem, attempts=self.attempts, request_id=self.request_id)

    def problem_code(self) -> str:
        """The code of the problem document, "" if there is none."""
        code = problem_of(self.response).get("code")
        return code if isinstance(code, str) else ""


class _Credentials:
    """The bearer token, shared by all copies of a core so that one refresh serves them all."""

    __slots__ = ("token",)

    def __init__(self, token: str | None) -> None:
        self.token = token


class Login(Protocol):
    """What `themis._core.login.PasswordLogin`, which builds on this module, does for it."""

    def log_in(self, core: Core, timeout_s: float) -> Flow[str]: ...
    def claim_renewal(self, now: float) -> bool: ...
    def log_out(self, core: Core) -> Flow[None]: ...


class Core:
    """The state that all calls of a client share. It does no I/O.

    Args:
        options: The checked options.
        login: Provides the token, if the client has a password.
        clock: Monotonic seconds.
        wall_clock: Unix seconds; only for Retry-After dates.
        uniform: Uniform in [0, 1).
    """

    def __init__(
        self,
        options: Options,
        *,
        login: Login | None = None,
        clock: Callable[[], float] = time.monotonic,
        wall_clock: Callable[[], float] = time.time,
        uniform: Callable[[], float] = random.random,
    ) -> None:
        self.options = options
        self.clock = clock
        self.wall_clock = wall_clock
        self.uniform = uniform
        nearness = Locality(options.datacenter, options.rack)
        self.router = Router(options.endpoints, clock, uniform, nearness, options.discover)
        self.session = Session() if options.sessions else None
        self.placements = PlacementCache()
        self.feeds = FeedRegistry()
        self.hooks = HookList(options.hooks)
        self.models: dict[tuple[str, str], tuple[str, float]] = {}
        self.headers = {"User-Agent": options.user_agent, "Accept": "application/json, application/problem+json"}
        self._credentials = _Credentials(options.token if isinstance(options.token, str) else None)
        self.login = login
        self.token_is_fetched = login is not None or not isinstance(options.token, str | None)
        self.acting: str | None = None
        """The header that names the end user for whom this copy acts."""
        self.on_write: OnWrite = None
        self.deadline = math.inf
        """When all calls of this copy time out, on `clock`."""
        self.refresh_wanted: Callable[[], None] = _no_refresh
        self.float_hook: Callable[[str], Any] = parse_float
        """Parses the fractions in documents and rows."""

    @property
    def token(self) -> str | None:
        """The bearer token; None if there is none, or none yet."""
        return self._credentials.token

    @token.setter
    def token(self, token: str) -> None:
        self._credentials.token = token

    def with_options(self, **changes: Any) -> Core:
        """The same client with other options: it shares all state; raises ConfigurationError."""
        other = copy(self)
        other.options = replace(self.options, **changes)
        return other

    def acting_as(self, header: str) -> Core:
        """The same client, acting for an end user; raises ConfigurationError."""
        if self.acting is not None:
            raise ConfigurationError("this view already acts for an end user: call acting_as on the original")
        other = copy(self)
        other.acting = header
        return other

    def reporting_to(self, on_write: OnWrite) -> Core:
        """The same client, which tells a callback of its writes; raises ConfigurationError."""
        if on_write is None:
            return self
        if inspect.iscoroutinefunction(on_write) or not callable(cast("object", on_write)):
            raise ConfigurationError(f"on_write is not awaited, so it must be a plain function, not {on_write!r:.80}")
        other = copy(self)
        other.on_write = on_write
        return other

    def report(self, write_id: str | None, undoable: bool) -> None:
        """Tell `on_write` of a write, if there is one."""
        if self.on_write is not None and write_id is not None:
            self.on_write(WriteInfo(write_id, undoable))

    def until(self, deadline: float) -> Core:
        """The same client, with one deadline for all its calls."""
        other = copy(self)
        other.deadline = deadline
        return other

    def with_raw_numbers(self, parse: Callable[[str], Any] = msgspec.Raw) -> Core:
        """The same client, but the fractions in its results keep their text: as `parse` wraps it."""
        other = copy(self)
        other.float_hook = parse
        return other

    @staticmethod
    def new_id() -> str:
        """A random name for a request or a write: 32 hex digits."""
        return os.urandom(16).hex()


def _no_refresh() -> None:
    """The default `refresh_wanted` callback, until a driver installs its own."""


def resolves_doubt(status: int, code: str) -> bool:
    """Whether a final refusal shows that no earlier attempt was applied, which its idempotency key would have replayed.

    Only a refusal because of the stored data comes after the key is looked up.
    """
    return bool(code) and (status in (409, 412, 422) or code == "entity_not_found" or code.startswith("query_"))


def problem_of(response: Response) -> dict[str, Any]:
    """Return the problem document; for a response without a body (HEAD), the code from its headers."""
    if not response.body:
        code = response.headers.get("themis-error", "")
        return {"code": code} if _CODE.fullmatch(code) else {}
    if not response.headers.get("content-type", "").startswith("application/problem+json"):
        return {}
    try:
        return _problem_decoder.decode(response.body)
    except msgspec.DecodeError:
        return {}
