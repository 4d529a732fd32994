"""The retry loop of one logical call: attempts, backoff, redirects and the deadline. Sans-I/O, for both clients.

    perform(core, call)
      ├─ no topology yet?          yield LoadTopology; fail if a node is too old
      ├─ a colocated namespace?    route by its placement key
      ├─ a replica read?           attach the session token
      ├─ choose a node             router.choose: leader, nearby replica, or any live node
      ├─ yield Send ──────────────▶ Response ──▶ expected? return it
      │                             421: redirect to the owner      401: refresh the token, once
      │                             retryable: wait (full jitter, Retry-After), check budget and deadline, retry
      └─ TransportFailure          back off from the node; retry if the request is repeatable

A request is *repeatable* if it only reads, carries an idempotency key, cannot have reached the server, or the server
marks the error retryable. Otherwise the caller gets the error with `outcome_unknown`.

Every response also updates the topology epoch, the leader hint for the entity's shard, placements and the session.
"""

from __future__ import annotations

from typing import Any, Final

from themis._core.acting import acting_unsupported
from themis._core.attempt import (
    CallState,
    choose_endpoint,
    observe_headers,
    update_routing,
    with_placement,
    with_session,
)
from themis._core.core import Call, Core, Reply, problem_of, resolves_doubt
from themis._core.flow import FetchToken, Flow, LoadTopology, Send, Sleep
from themis._core.retry_limiter import QUEUE_TIMEOUT, RetryLimiter
from themis.errors import (
    ApiError,
    ClientClosed,
    ConfigurationError,
    ThemisError,
    TimeoutError,
    TransportError,
    api_error,
)
from themis.hooks import RequestEnd, RequestRetry, RequestStart, logger
from themis.retry import parse_retry_after
from themis.transport.message import (
    ACTING_HEADER,
    ACTING_PREFIX,
    Endpoint,
    FailureKind,
    Request,
    Response,
    TransportFailure,
)

__all__ = ["perform"]

_REDIRECTS_MAX: Final = 3
_TOPOLOGY_TIMEOUT_S: Final = 5.0
_SILENCE_S_MIN: Final = 10.0
_TIMER_RESOLUTION_S: Final = 0.01
# Statuses that a proxy may return itself, without a problem document.
_GATEWAY_STATUSES: Final = frozenset({429, 502, 503, 504})

# Headers that hooks cannot set.
_RESERVED_HEADERS: Final = frozenset({"authorization", "connection", "content-length", "host", "transfer-encoding"})

# Errors specific to the node, not the shard: another node may be tried immediately.
_NODE_SPECIFIC_CODES: Final = frozenset(
    {"shutting_down", "not_ready", "node_unreachable", "stale_epoch", "lag_exceeded", "session_not_reached"}
)
_BARE_503_CODE: Final = "session_not_reached"


def perform(core: Core, call: Call) -> Flow[Reply]:
    """Run one logical call. Returns an expected response or raises TransportError, TimeoutError or ApiError."""
    core.options.read.check_operation(call.operation.operation_id)
    began = core.clock()
    deadline = (began if call.began is None else call.began) + call.timeout_s
    deadline = min(deadline, core.deadline)
    any_replica = call.any_replica or (call.read.any_replica and not call.to_leader)
    state = CallState(deadline, core.new_id(), any_replica, RetryLimiter(core, call.operation, call.retries_max))
    core.options.budget.earn()
    if not core.hooks:
        try:
            return (yield from _attempt_until_done(core, call, state, {}))
        except ClientClosed as closed:
            closed.outcome_unknown = state.outcome_unknown
            raise
    operation = call.operation
    propagated: dict[str, str] = {}
    core.hooks.start(RequestStart(operation.operation_id, operation.method, call.target, state.request_id, propagated))
    error: BaseException | None = None
    try:
        return (yield from _attempt_until_done(core, call, state, propagated))
    except BaseException as caught:
        error = caught
        if isinstance(caught, ClientClosed):
            caught.outcome_unknown = state.outcome_unknown
        raise
    finally:
        endpoint = state.endpoint.url if state.endpoint is not None else ""
        duration_s = core.clock() - began
        core.hooks.end(
            RequestEnd(
                operation.operation_id, state.request_id, endpoint, state.attempts, state.status, error, duration_s
            )
        )


def _attempt_until_done(core: Core, call: Call, state: CallState, propagated: dict[str, str]) -> Flow[Reply]:
    router = core.router
    headers = {**core.headers, **call.headers, "X-Request-Id": state.request_id}
    if core.acting is not None:
        headers[ACTING_HEADER] = core.acting
    if propagated:
        headers = {**_filter_hook_headers(propagated, headers), **headers}
    redirect: Endpoint | None = None
    token_renewed, stale_retried = call.anonymous, False
    waited_after: ApiError | TransportError | TimeoutError | None = None
    while True:
        # Fetch the token first: the topology load needs it, and a hanging callback must not block that shared load.
        if core.token_is_fetched and not call.anonymous:
            if core.token is None:
                yield from _renew_token(core, call, state, None)
            elif core.login is not None and core.login.claim_renewal(core.clock()):
                yield from _renew_early(core, state)
        remaining = state.deadline - core.clock()
        if call.endpoint is None and router.wants_topology and not call.anonymous:
            yield LoadTopology(min(remaining, _TOPOLOGY_TIMEOUT_S), is_refresh=False)
            remaining = state.deadline - core.clock()
        if router.refusal is not None and call.endpoint is None and not state.attempts and not call.anonymous:
            raise ConfigurationError(router.refusal)
        state.key_hash = with_placement(core, call, headers)
        # Before choosing the node: this may upgrade the read to a strong one, which goes to the leader.
        target = with_session(core, call, state, headers) if call.read.any_replica else call.target
        endpoint = call.endpoint or redirect or choose_endpoint(core, call, state)
        redirect = state.avoid = None
        state.endpoint = endpoint
        token = None if call.anonymous else core.token
        if token is not None:
            headers["Authorization"] = f"Bearer {token}"
        if remaining <= 0:
            # If a backoff overran the deadline on a busy machine, the error before it is more useful than a timeout.
            raise waited_after or _timeout_error(call, state, "")
        waited_after = None
        if call.one_entity and not state.attempts and router.is_cluster and router.stalls.record_request(endpoint):
            core.refresh_wanted()
        state.attempts += 1
        state.status = None
        silence_s = _silence_s(core, call, state) if call.is_long_running else None
        request = Request(
            call.operation.method,
            endpoint,
            target if core.acting is None else ACTING_PREFIX + target,
            headers,
            call.body,
            call.long_poll,
            call.outlasts_timeout,
            silence_s,
        )
        try:
            response: Response = yield Send(request, _attempt_s(core, call, state, remaining))
        except TransportFailure as failure:
            error: ApiError | TransportError | TimeoutError
            error, repeatable = _classify_failure(core, call, state, failure)
            error.__cause__ = failure
            if failure.reused and repeatable and not stale_retried:
                # The server had closed the idle connection. That is not a node failure; retry on a new connection.
                stale_retried = True
                _report_retry(core, call, state, failure.kind.value, 0.0)
                continue
            reason, retry_after_s = failure.kind.value, None
            cause = QUEUE_TIMEOUT if failure.kind is FailureKind.TIMEOUT and not failure.sent else reason
            state.avoid = endpoint
        else:
            state.status = status = response.status
            if call.one_entity:
                router.stalls.record_response(endpoint, status)
            observe_headers(core, call, state, response)
            if status == 404 and core.acting is not None and problem_of(response).get("code") == "route_not_found":
                raise acting_unsupported(endpoint)
            if status < 300 or status in call.expected:
                router.record_response(endpoint)
                is_write = not call.operation.idempotent
                return Reply(response, endpoint, state.attempts, state.request_id, is_write, state.outcome_unknown)
            problem = problem_of(response)
            if problem.get("code") == "shutting_down":
                # The node responded but is shutting down, so count a failure rather than a recovery.
                router.record_failure(endpoint)
            else:
                router.record_response(endpoint)
            if status == 401 and core.token_is_fetched and not token_renewed:
                token_renewed = True
                if problem.get("code") != "login_failed" and (yield from _replace_token(core, call, state, token)):
                    _report_retry(core, call, state, "token_refresh", 0.0)
                    continue
            if status == 421 and call.endpoint is None:
                redirect = None if call.once else _redirect_target(core, state, problem)
                if redirect is not None:
                    _report_retry(core, call, state, "wrong_shard", 0.0)
                    continue
                yield LoadTopology(min(state.deadline - core.clock(), _TOPOLOGY_TIMEOUT_S))
            rejection, repeatable = _classify_status(call, state, response, problem)
            error = rejection
            state.avoid = endpoint
            state.tried.add(endpoint)
            reason = cause = rejection.code or f"status_{status}"
            retry_after_s = parse_retry_after(response.headers.get("retry-after"), core.wall_clock())
            # A response to HEAD has its code only in a header, which a proxy may drop.
            is_bare_503 = status == 503 and call.operation.method == "HEAD" and not rejection.code
            code = _BARE_503_CODE if is_bare_503 else rejection.code
            update_routing(core, state, code)
            if code in _NODE_SPECIFIC_CODES and router.has_another(state.tried):
                # Retry-After applies only when there is no other node to try.
                retry_after_s = None
        if not repeatable:
            raise error
        wait_s = state.limiter.next_wait_s({cause}, retry_after_s, state.deadline - remaining, state.deadline)
        if wait_s is None:
            raise error
        _report_retry(core, call, state, reason, wait_s)
        yield Sleep(wait_s, call.long_poll)
        waited_after = error


def _silence_s(core: Core, call: Call, state: CallState) -> float | None:
    """Return how long a long-running call waits for a silent node before it fails over; None if it stays."""
    silence_s = max(core.options.retry.attempt_timeout_s, _SILENCE_S_MIN)
    may_fail_over = core.router.is_cluster and (
        call.fails_if_silent or (call.repeatable and state.limiter.has_unlimited_failover)
    )
    return silence_s if may_fail_over and silence_s < call.timeout_s else None


def _attempt_s(core: Core, call: Call, state: CallState, remaining: float) -> float:
    """Return the timeout of an attempt. The last allowed attempt gets all the remaining time."""
    policy = core.options.retry
    if call.outlasts_timeout:
        return call.timeout_s
    # Calls with their own retry limit are health checks, which should fail fast.
    if call.is_long_running or (call.retries_max is None and state.limiter.retries >= policy.retries_max):
        return remaining
    return min(remaining, policy.attempt_timeout_s)


def _renew_token(core: Core, call: Call, state: CallState, stale: str | None) -> Flow[None]:
    if (yield FetchToken(stale, state.deadline - core.clock())) is None:
        raise _timeout_error(call, state, "")


def _renew_early(core: Core, state: CallState) -> Flow[None]:
    """Renew a session that is about to expire. If that fails, the call goes on with the old one."""
    try:
        yield FetchToken(core.token, (state.deadline - core.clock()) / 2)
    except ThemisError as error:
        logger.warning("the session could not be renewed: %s", error)


def _replace_token(core: Core, call: Call, state: CallState, stale: str | None) -> Flow[bool]:
    """Fetch a token after a 401. False if that fails for a write that may have been applied: its error must say so."""
    try:
        yield from _renew_token(core, call, state, stale)
    except Exception as error:
        if not state.outcome_unknown:
            raise
        logger.warning("the token could not be renewed: %s", error)
        return False
    return True


def _filter_hook_headers(propagated: dict[str, str], ours: dict[str, str]) -> dict[str, str]:
    """Drop the hook headers that the SDK sets itself, comparing names case-insensitively."""
    reserved = {name.lower() for name in ours} | _RESERVED_HEADERS
    return {name: value for name, value in propagated.items() if name.lower() not in reserved}


def _classify_failure(
    core: Core, call: Call, state: CallState, failure: TransportFailure
) -> tuple[TransportError | TimeoutError, bool]:
    """Return the error for a transport failure, and whether the call may be retried."""
    endpoint = state.endpoint
    assert endpoint is not None
    pool_was_busy = failure.kind is FailureKind.TIMEOUT and not failure.sent
    state.tried.add(endpoint)
    is_still_running = call.is_long_running and not call.outlasts_timeout and failure.kind is FailureKind.TIMEOUT
    if is_still_running and _silence_s(core, call, state) is not None:
        is_still_running = core.clock() >= state.deadline - _TIMER_RESOLUTION_S
    if not failure.reused and not pool_was_busy and not is_still_running:
        core.router.record_failure(endpoint)
        core.refresh_wanted()
    if failure.sent and not call.operation.idempotent:
        state.outcome_unknown = True
    # A connect timeout normally means unreachable; if the call's deadline expired first, it is a call timeout.
    late = failure.kind is FailureKind.CONNECT and core.clock() >= state.deadline
    if call.fails_if_silent and failure.kind is FailureKind.TIMEOUT and failure.sent and not is_still_running:
        message = f"{endpoint.url}: {failure}"
        lost = TransportError(
            message, kind="lost", endpoint=endpoint.url, attempts=state.attempts, request_id=state.request_id
        )
        lost.outcome_unknown = state.outcome_unknown
        return lost, False  # another node would only forward the call there
    if failure.kind is FailureKind.TIMEOUT or late:
        return _timeout_error(call, state, f"{endpoint.url}: {failure}"), call.repeatable or not failure.sent
    error = TransportError(
        f"{endpoint.url}: {failure}",
        kind=failure.kind.value,
        endpoint=endpoint.url,
        attempts=state.attempts,
        request_id=state.request_id,
        outcome_unknown=state.outcome_unknown,
    )
    return error, call.repeatable or not failure.sent


def _classify_status(
    call: Call, state: CallState, response: Response, problem: dict[str, Any]
) -> tuple[ApiError, bool]:
    """Return the error for an error response, and whether the call may be retried."""
    status = response.status
    marked_retryable = problem.get("retryable") is True
    # A code taken from a header identifies the problem but says nothing about retries.
    has_problem = bool(problem and response.body)
    retryable = marked_retryable if has_problem else status in _GATEWAY_STATUSES and call.repeatable
    writes = not call.operation.idempotent
    if writes and status >= 500 and not (has_problem and status in (503, 507)):
        state.outcome_unknown = True
    unknown = state.outcome_unknown and (retryable or not resolves_doubt(status, str(problem.get("code", ""))))
    error = api_error(
        status,
        problem,
        attempts=state.attempts,
        request_id=state.request_id,
        retryable=retryable,
        outcome_unknown=unknown,
    )
    return error, retryable and not call.once


def _redirect_target(core: Core, state: CallState, problem: dict[str, Any]) -> Endpoint | None:
    """Return the redirect target of a 421; None if it is invalid, unverified or over the redirect limit."""
    owner = problem.get("owner")
    if state.redirects >= _REDIRECTS_MAX or not isinstance(owner, str):
        return None
    try:
        endpoint = Endpoint.parse(owner)
    except ValueError:
        return None
    core.refresh_wanted()
    if not core.router.is_trusted(endpoint):
        return None
    state.redirects += 1
    return endpoint


def _timeout_error(call: Call, state: CallState, detail: str) -> TimeoutError:
    message = f"{call.operation.operation_id} timed out after {call.timeout_s:g} s"
    return TimeoutError(
        f"{message} ({detail})" if detail else message,
        attempts=state.attempts,
        request_id=state.request_id,
        outcome_unknown=state.outcome_unknown,
    )


def _report_retry(core: Core, call: Call, state: CallState, reason: str, wait_s: float) -> None:
    endpoint = state.endpoint.url if state.endpoint is not None else ""
    operation_id = call.operation.operation_id
    logger.debug(
        "%s: attempt %d at %s: %s; retrying in %.3f s [request %s]",
        operation_id, state.attempts, endpoint, reason, wait_s, state.request_id,
    )  # fmt: skip
    if core.hooks:
        core.hooks.retry(
            RequestRetry(operation_id, state.request_id, endpoint, state.attempts, reason, state.status, wait_s)
        )
