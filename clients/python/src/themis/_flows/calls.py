"""Generic API calls, as flows: builds a request from arguments and decodes the response into a model.

All generated methods and many hand-written ones use these. The operation table determines routing and whether a call
may be retried.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final, Protocol, TypeAlias, TypeVar, cast
from urllib.parse import quote

import msgspec

from themis._base.cancellation import CancellationToken
from themis._base.write_info import OnWrite
from themis._codec.filters import ELEMENTS
from themis._codec.json_codec import FloatHook, encode_request, json_decoder
from themis._core.core import OPERATION, Call, Core, Reply
from themis._core.flow import FetchToken, Flow, LoadTopology
from themis._core.options import STRONG, Consistency, IdempotencyKey, ReadOptions, check_idempotency_key, check_timeout
from themis._core.retry_loop import perform
from themis._core.session import HEADER
from themis._generated.models import DetachedQueryOptions, DetachedQueryRequest, SearchRequest, VectorSearch
from themis.placement import key_hash
from themis.urn import Urn

__all__ = ["call_operation", "fetch_all_pages"]

_T = TypeVar("_T")

Value: TypeAlias = str | int | bool | Urn | None
"""A path or query parameter; None is omitted."""

_PAGE_SIZE: Final = 1000
_TOPOLOGY_TIMEOUT_S: Final = 5.0
# After these, a name may belong to a collection of another model than the cached one.
_FREEING_NAMES: Final = frozenset({"dropCollection", "dropNamespace", "renameCollection"})
# These wait for disks and replicas, and giving up costs far more than waiting.
_LONG_RUNNING: Final = frozenset({"loadEntities"})


class _Listing(Protocol[_T]):
    """One page of a listing."""

    @property
    def items(self) -> list[_T]:
        """The items of the page."""
        ...

    @property
    def cursor(self) -> str | None:
        """Where the next page begins; None after the last."""
        ...


def call_operation(
    core: Core,
    operation_id: str,
    kind: type[_T],
    timeout_s: float | None,
    *,
    path: Mapping[str, Value] | None = None,
    query: Mapping[str, Value] | None = None,
    body: msgspec.Struct | msgspec.Raw | None = None,
    read: ReadOptions = STRONG,
    key: IdempotencyKey = False,
    began: float | None = None,
    long_poll: CancellationToken | None = None,
    snapshot: str | None = None,
    on_write: OnWrite = None,
) -> Flow[_T]:
    """Call an operation and decode its response. Pass `key=False` unless it accepts an idempotency key."""
    operation, core = OPERATION[operation_id], core.reporting_to(on_write)
    headers = key_header(core, key)
    repeatable = operation.idempotent or bool(headers)
    if snapshot is not None:
        headers["Themis-Transaction"] = snapshot
    if isinstance(body, DetachedQueryRequest):
        body = _with_client_options(core, body)
    if isinstance(body, SearchRequest):
        body = _with_client_defaults(core, body, headers)
    if isinstance(body, VectorSearch) and body.filter is not None:
        body = msgspec.structs.replace(body, array_matching=body.array_matching or ELEMENTS)
    if body is not None:
        headers["Content-Type"] = "application/json"
    path = path or {}
    urn = path.get("urn")
    namespace = urn.namespace if isinstance(urn, Urn) else path.get("namespace") or getattr(body, "namespace", None)
    is_single_entity = operation.routing == "urn" and isinstance(urn, Urn)
    call = Call(
        operation,
        target_of(operation_id, path, query or {}, read),
        timeout_of(core, timeout_s),
        headers,
        b"" if body is None else encode_request(body),
        key_hash(urn.uuid) if isinstance(urn, Urn) else None,
        repeatable=repeatable,
        read=read,
        one_entity=is_single_entity,
        began=began,
        namespace=namespace if isinstance(namespace, str) else "",
        long_poll=long_poll,
        is_long_running=operation_id in _LONG_RUNNING,
        fails_if_silent=operation_id in _LONG_RUNNING,
    )
    reply = yield from perform(core, call)
    if operation_id in _FREEING_NAMES:
        core.models.clear()
    core.report(reply.write_id, reply.undoable)
    return decode_body(reply, kind, core.float_hook)


def _with_client_options(core: Core, request: DetachedQueryRequest) -> DetachedQueryRequest:
    """Apply what the client applies to any query: the options of `with_options`."""
    given = msgspec.structs.asdict(request.options or DetachedQueryOptions())
    for name, value in given.items():
        given[name] = getattr(core.options.query.options, name, None) if value is None else value
    return msgspec.structs.replace(request, options=DetachedQueryOptions(**given))


def _with_client_defaults(core: Core, request: SearchRequest, headers: dict[str, str]) -> SearchRequest:
    """Apply what the client applies to a `find`: its consistency, its session and its array matching."""
    read = core.options.read.override(request.consistency, request.max_lag_ms)
    consistency, max_lag_ms = read_level(core, read, headers)
    matching = request.array_matching or ELEMENTS
    return msgspec.structs.replace(request, consistency=consistency, max_lag_ms=max_lag_ms, array_matching=matching)


def read_level(core: Core, read: ReadOptions, headers: dict[str, str]) -> tuple[Consistency | None, int | None]:
    """Return the consistency and lag bound for a request body, and add the session to the headers of a replica read."""
    if read.any_replica and core.session is not None:
        seen = core.session.whole()
        if seen is None:
            # Never truncate the session token; a strong read satisfies any session.
            return "strong", None
        if seen:
            headers[HEADER] = seen
    return read.consistency, read.max_lag_ms


def fetch_all_pages(
    core: Core,
    operation_id: str,
    kind: type[_Listing[_T]],
    timeout_s: float | None,
    *,
    path: Mapping[str, Value] | None = None,
    query: Mapping[str, Value] | None = None,
    read: ReadOptions = STRONG,
) -> Flow[list[_T]]:
    """Fetch all pages of a listing within one timeout."""
    began = core.clock()
    found: list[_T] = []
    cursor: str | None = None
    while True:
        paging: dict[str, Value] = {**(query or {}), "limit": _PAGE_SIZE, "cursor": cursor}
        page = yield from call_operation(
            core, operation_id, kind, timeout_s, path=path, query=paging, read=read, began=began
        )
        found += page.items
        cursor = page.cursor
        if cursor is None:
            return found


def ensure_topology(core: Core, deadline: float) -> Flow[None]:
    """Try to load the first topology, for a call whose requests depend on it."""
    if core.router.wants_topology:
        if core.token_is_fetched and core.token is None:
            # Loading the topology needs the token too. If the fetch times out, each request reports that.
            yield FetchToken(None, deadline - core.clock())
        yield LoadTopology(min(deadline - core.clock(), _TOPOLOGY_TIMEOUT_S), is_refresh=False)


def has_typed_writes(core: Core) -> Flow[bool]:
    """Whether all nodes take a writer schema in a body, and the collection of a sequence. Those of 0.8 refuse them."""
    yield from ensure_topology(core, min(core.clock() + core.options.timeout_s, core.deadline))
    return core.router.view is None or core.router.view.node_before((0, 9)) is None


def target_of(
    operation_id: str, path: Mapping[str, Value], query: Mapping[str, Value], read: ReadOptions = STRONG
) -> str:
    """Path and query of a request, percent-encoded, with the parameters of `read` at the end."""
    target = OPERATION[operation_id].path
    for name, value in path.items():
        target = target.replace(f"{{{name}}}", quote(str(value), safe=""))
    given = [f"{name}={_format_parameter(value)}" for name, value in query.items() if value is not None]
    return with_query(target, given + read.parameters())


def with_query(target: str, parameters: list[str]) -> str:
    """A path with its query, if any."""
    return f"{target}?{'&'.join(parameters)}" if parameters else target


def _format_parameter(value: Value) -> str:
    return str(value).lower() if isinstance(value, bool) else quote(str(value), safe="")


def decode_body(reply: Reply, kind: type[_T], float_hook: FloatHook = None) -> _T:
    """Decode the body of a reply as a model."""
    try:
        body: _T = json_decoder(cast("Any", kind), float_hook).decode(reply.response.body)
    except msgspec.DecodeError as error:
        raise reply.malformed(f"its body is not a valid {kind.__name__}: {error}") from error
    return body


def timeout_of(core: Core, timeout_s: float | None) -> float:
    """The call's own time limit, or the client's."""
    return core.options.timeout_s if timeout_s is None else check_timeout(timeout_s)


def _generated_key(core: Core) -> str:
    """The prefix tells the server that the key is needed only for the retries of one call."""
    return "7e315db0" + core.new_id()[8:]


def key_header(core: Core, key: IdempotencyKey) -> dict[str, str]:
    """The Idempotency-Key of one logical write: the caller's, a new one, or none."""
    if key is None:
        return {"Idempotency-Key": _generated_key(core)} if core.options.idempotency_keys else {}
    if key is False:
        return {}
    return {"Idempotency-Key": check_idempotency_key(key)}
