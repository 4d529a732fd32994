"""Two ways to call a cluster, raw HTTP and the SDK; both classify the outcome of each request.

A raw caller chooses the node, the consistency and the session, and sees who answered. The SDK routes and retries as
users' programs do. Invariant: a write is "refused" only if none of its attempts can have taken effect.
"""

from __future__ import annotations

import asyncio
import random
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final, Literal, Protocol
from urllib.parse import quote

import msgspec

from robustness.history import FAILED_CONDITION, Consistency, Outcome
from themis import AsyncThemisClient
from themis.errors import ApiError, PreconditionFailed, ThemisError, TimeoutError, TransportError
from themis.retry import RetryBudget, RetryPolicy
from themis.transport.message import Endpoint, FailureKind, Request, Response, TransportFailure
from themis.transport.streams import StreamTransport
from themis.urn import Urn
from tools import credentials

MODEL: Final = "document"
NAMESPACE: Final = "chaos"
_ABSENT: Final = frozenset({"entity_not_found", "collection_not_found", "namespace_not_found"})
_MAYBE_DONE: Final = frozenset({500, 502, 504})
_RETRYABLE_STATUSES: Final = frozenset({408, 421, 429, 500, 502, 503, 504, 507})
_CONDITION_WITHOUT_VERSION: Final = f"{FAILED_CONDITION}_without_version"
_SHORTEST_ATTEMPT_S: Final = 0.01

Document = dict[str, Any]


@dataclass(frozen=True)
class CallResult:
    """The result of a call.

    `version` is the version written, read, or reported by a failed condition (None: the key is absent). `document` is
    what a read found.
    """

    outcome: Outcome
    version: int | None = None
    document: Document | None = None
    code: str = ""
    node: str = ""
    role: str = ""
    lag_ms: float | None = None
    attempts: int = 1


@dataclass(frozen=True)
class Freshness:
    """How fresh a read must be; `session` sends what the caller has seen."""

    consistency: Consistency = "strong"
    max_lag_ms: int | None = None
    session: bool = False


STRONG: Final = Freshness()


@dataclass(frozen=True)
class Condition:
    """A write's precondition: the entity has a version, or is `absent`."""

    version: int | None = None
    absent: bool = False


ALWAYS: Final = Condition()


class Caller(Protocol):
    """Sends one request with its retries, and returns errors of the cluster as results."""

    async def get(self, urn: str, freshness: Freshness = STRONG) -> CallResult:
        """Read an entity."""
        ...

    async def put(
        self, urn: str, document: Document, condition: Condition = ALWAYS, *, session: bool = False
    ) -> CallResult:
        """Write an entity."""
        ...

    async def close(self) -> None:
        """Close connections."""
        ...


class RawCaller:
    """A caller that uses plain HTTP.

    It uses one node until that stops responding, and then the next. A retryable request is resent unchanged, with the
    same idempotency key, until `timeout_s` has passed.
    """

    def __init__(
        self,
        endpoints: Sequence[str],
        rng: random.Random,
        *,
        timeout_s: float = 8.0,
        attempt_timeout_s: float = 2.0,
        pinned: bool = False,
    ) -> None:
        """Prepare a caller.

        Args:
            endpoints: URLs of nodes, tried in turn from the first.
            rng: Generates keys and backoff delays.
            timeout_s: For a request with all its attempts.
            attempt_timeout_s: For one attempt.
            pinned: Ask the first node only, and once.
        """
        self._endpoints = [Endpoint.parse(endpoint) for endpoint in endpoints]
        self._rng = rng
        self._timeout_s = timeout_s
        self._attempt_timeout_s = timeout_s if pinned else attempt_timeout_s
        self._pinned = pinned
        self._current = 0
        self._transport = StreamTransport(pool_size=4, connect_timeout_s=min(1.0, attempt_timeout_s))
        self._session: dict[str, int] = {}

    async def get(self, urn: str, freshness: Freshness = STRONG) -> CallResult:
        """Read an entity."""
        query = []
        if freshness.consistency != "strong":
            query.append(f"consistency={freshness.consistency}")
        if freshness.max_lag_ms is not None:
            query.append(f"max_lag_ms={freshness.max_lag_ms}")
        headers = self._session_header() if freshness.session else {}
        target = f"/entity/{quote(urn, safe='')}" + ("?" + "&".join(query) if query else "")
        return await self._ask("GET", target, headers, b"", freshness.session)

    async def put(
        self, urn: str, document: Document, condition: Condition = ALWAYS, *, session: bool = False
    ) -> CallResult:
        """Write an entity."""
        headers = {"Content-Type": "application/json", "Idempotency-Key": f"chaos-{self._rng.getrandbits(96):024x}"}
        if condition.version is not None:
            headers["If-Match"] = f'"{condition.version}"'
        if condition.absent:
            headers["If-None-Match"] = "*"
        if session:
            headers |= self._session_header()
        body = msgspec.json.encode(document)
        return await self._ask("PUT", f"/entity/{quote(urn, safe='')}", headers, body, session)

    def _session_header(self) -> dict[str, str]:
        if not self._session:
            return {}
        return {"Themis-Session": ",".join(f"{shard}:{version}" for shard, version in sorted(self._session.items()))}

    async def _ask(
        self, method: str, target: str, headers: Mapping[str, str], body: bytes, session: bool
    ) -> CallResult:
        deadline_s = time.monotonic() + self._timeout_s
        attempts = 0
        maybe_done = False
        result = CallResult("refused", code="timeout")
        while (left_s := deadline_s - time.monotonic()) > _SHORTEST_ATTEMPT_S:
            attempts += 1
            endpoint = self._endpoints[self._current]
            request = Request(method, endpoint, target, {**headers, **credentials.authorization()}, body)
            again = True
            try:
                response = await self._transport.asend(request, min(self._attempt_timeout_s, left_s))
            except TransportFailure as failure:
                result = CallResult("refused", code=f"transport_{failure.kind}")
                maybe_done |= failure.sent
                if failure.kind != FailureKind.LOST or not failure.reused:
                    self._current = (self._current + 1) % len(self._endpoints)
            else:
                result = _read_answer(method, response)
                again = response.status in _RETRYABLE_STATUSES
                maybe_done |= response.status in _MAYBE_DONE
                if result.outcome == "ok" and session:
                    self._note_session(response.headers.get("themis-session", ""))
                if again and response.status != 429:
                    self._current = (self._current + 1) % len(self._endpoints)
            if not again or self._pinned:
                break
            await asyncio.sleep(self._rng.uniform(0.0, min(0.2, 0.02 * 2.0**attempts)))
        if (
            result.outcome == "refused"
            and maybe_done
            and method != "GET"
            and result.code not in (FAILED_CONDITION, _CONDITION_WITHOUT_VERSION)
        ):
            result = replace(result, outcome="unknown", version=None)
        return replace(result, attempts=max(attempts, 1))

    def _note_session(self, header: str) -> None:
        for part in filter(None, header.split(",")):
            shard, _, version = part.strip().rpartition(":")
            self._session[shard] = max(self._session.get(shard, 0), int(version))

    async def close(self) -> None:
        """Close connections."""
        await self._transport.aclose()


def _read_answer(method: str, response: Response) -> CallResult:
    """Classify one response. The retry loop accounts for a 5xx that may hide a write."""
    headers = response.headers
    lag = headers.get("themis-lag-ms")
    node, role = headers.get("themis-node", ""), headers.get("themis-role", "")
    lag_ms = float(lag) if lag is not None else None
    if response.status in (200, 201):
        version = int(headers["etag"].strip('"'))
        document = msgspec.json.decode(response.body) if method == "GET" else None
        return CallResult("ok", version, document, "", node, role, lag_ms)
    try:
        problem = msgspec.json.decode(response.body)
    except msgspec.DecodeError:
        problem = {}
    code = str(problem.get("code", f"status_{response.status}"))
    if method == "GET" and response.status == 404 and code in _ABSENT:
        return CallResult("ok", None, None, "", node, role, lag_ms)
    if code == FAILED_CONDITION and "version" in problem:
        return CallResult("refused", problem["version"], None, code, node, role, lag_ms)
    # A failed condition without a version is a plain refusal, and does not show that the key is absent.
    code = _CONDITION_WITHOUT_VERSION if code == FAILED_CONDITION else code
    return CallResult("refused", None, None, code, node, role, lag_ms)


def sdk_client(
    endpoints: Sequence[str],
    timeout_s: float = 8.0,
    attempt_timeout_s: float = 2.0,
    retries_max: int = 20,
    *,
    has_keys: bool = True,
) -> AsyncThemisClient:
    """Return a client with a short attempt timeout and a long overall timeout."""
    return AsyncThemisClient(
        endpoints,
        namespace=NAMESPACE,
        timeout=timeout_s,
        retry=RetryPolicy(retries_max, backoff_max_s=0.3, attempt_timeout_s=attempt_timeout_s),
        retry_budget=RetryBudget(ratio=10.0),  # The load must continue while a shard has no leader.
        idempotency_keys=has_keys,
        connect_timeout=1.0,
        refresh_interval=2.0,
    )


class SdkCaller:
    """A caller that uses the SDK's routing and retries. It reports the role and lag, but not the node."""

    def __init__(
        self, endpoints: Sequence[str], *, timeout_s: float = 8.0, attempt_timeout_s: float = 2.0, retries_max: int = 20
    ) -> None:
        self._client = sdk_client(endpoints, timeout_s, attempt_timeout_s, retries_max)

    async def get(self, urn: str, freshness: Freshness = STRONG) -> CallResult:
        """Read an entity."""
        try:
            found = await self._client.get_entity_by_urn(
                urn,
                consistency=None if freshness.consistency == "strong" else freshness.consistency,
                max_lag_ms=freshness.max_lag_ms,
            )
        except ThemisError as error:
            return result_of(error)
        if found is None:
            return CallResult("ok")
        return CallResult("ok", found.version, found.doc, role=found.role or "", lag_ms=found.lag_ms)

    async def put(
        self, urn: str, document: Document, condition: Condition = ALWAYS, *, session: bool = False
    ) -> CallResult:
        """Write an entity."""
        absent: Literal["*"] | None = "*" if condition.absent else None
        try:
            done = await self._client.put_by_urn(urn, document, if_match=condition.version, if_none_match=absent)
        except ThemisError as error:
            return result_of(error)
        return CallResult("ok", done.version)

    async def close(self) -> None:
        """Close connections."""
        await self._client.aclose()


def result_of(error: ThemisError) -> CallResult:
    """Return what an error of the SDK says about the call."""
    attempts = getattr(error, "attempts", 1) or 1
    if isinstance(error, PreconditionFailed) and "version" in error.problem:
        return CallResult("refused", error.problem["version"], code=FAILED_CONDITION, attempts=attempts)
    unknown = isinstance(error, ApiError | TransportError | TimeoutError) and error.outcome_unknown
    code = error.code if isinstance(error, ApiError) else type(error).__name__
    code = _CONDITION_WITHOUT_VERSION if code == FAILED_CONDITION else code
    return CallResult("unknown" if unknown else "refused", code=code, attempts=attempts)


def urn_of(collection: str, uuid: str) -> str:
    """Return the URN of a key."""
    return str(Urn(MODEL, NAMESPACE, collection, uuid))
