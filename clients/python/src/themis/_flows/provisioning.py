"""Flows that wrap the creation of a collection (`exist_ok`) or an index (`wait`), a conversion (`wait`), an undo."""

from __future__ import annotations

import re
from collections.abc import Iterable
from contextlib import suppress
from typing import Final

import msgspec

from themis._core.core import Core
from themis._core.flow import Flow, Sleep
from themis._core.options import IdempotencyKey
from themis._flows.arguments import namespace_of
from themis._flows.calls import call_operation, timeout_of
from themis._generated.models import (
    Collection,
    CollectionCreate,
    Index,
    Model,
    Namespace,
    NamespaceCreate,
    PlacementStatus,
    Undo,
    UndoRequest,
)
from themis.errors import (
    AlreadyExists,
    ApiError,
    ModelMismatch,
    NamespaceNotFound,
    TimeoutError,
    TransportError,
    UndoFailed,
    api_error,
)

__all__ = ["ensure_collection", "has_expressions", "or_existing", "undo", "until_converted", "until_ready"]

_PAUSE_S_MIN: Final = 0.02
_PAUSE_S_MAX: Final = 0.5
_UNDO_WAIT_S_MAX: Final = 2.0
_EXPRESSION: Final = re.compile(
    r"^\(| [*+%?<>] |[=!<>]=|&&|\|\||\w\*\w|\b((date|is|to)_\w+|abs|ceil|"
    r"char_length|concat|concat_separator|contains|count|first|floor|has|in_range|"
    r"last|left|length|lower|max|md5|min|not_null|nth|reverse|right|round|sha\d+|"
    r"split|starts_with|substitute|substring|sum|[lr]?trim|typename|upper)\(",
    re.IGNORECASE,
)


def or_existing(
    core: Core, creation: Flow[Collection], name: str, exist_ok: bool, namespace: str | None, timeout_s: float | None
) -> Flow[Collection]:
    """Create a collection; with `exist_ok`, describe the one of that name and model if there is one."""
    began = core.clock()
    try:
        return (yield from creation)
    except AlreadyExists:
        if not exist_ok:
            raise
    path = {"namespace": namespace_of(core, namespace), "collection": name}
    return (yield from call_operation(core, "getCollection", Collection, timeout_s, path=path, began=began))


def ensure_collection(core: Core, name: str, model: Model, timeout_s: float | None) -> Flow[None]:
    """Create a collection and its namespace, unless they exist."""
    path, body = {"namespace": core.options.namespace}, CollectionCreate(name=name, model=model)
    with suppress(AlreadyExists, ModelMismatch):
        try:
            yield from call_operation(core, "createCollection", Collection, timeout_s, path=path, body=body, key=None)
        except NamespaceNotFound:
            with suppress(AlreadyExists):
                namespace = NamespaceCreate(name=core.options.namespace)
                yield from call_operation(core, "createNamespace", Namespace, timeout_s, body=namespace, key=None)
            yield from call_operation(core, "createCollection", Collection, timeout_s, path=path, body=body, key=None)


def until_ready(
    core: Core,
    creation: Flow[Index],
    collection: str,
    wait: bool | None,
    namespace: str | None,
    timeout_s: float | None,
) -> Flow[Index]:
    """Create an index; with `wait`, the default for a unique one, poll it until it is built or has failed."""
    began, pause_s = core.clock(), _PAUSE_S_MIN
    deadline = began + timeout_of(core, timeout_s)
    index = yield from creation
    path = {"namespace": namespace_of(core, namespace), "collection": collection, "index": index.name}
    while (index.unique if wait is None else wait) and index.state != "ready":
        if index.error is not None:
            raise api_error(index.error.status, msgspec.to_builtins(index.error), attempts=1, request_id="-")
        progress = f"the index {index.name} is {index.progress:.0%} built and still building"
        pause_s = yield from _pause(core, pause_s, deadline, progress)
        index = yield from call_operation(core, "getIndex", Index, timeout_s, path=path, began=began)
    return index


def until_converted(
    core: Core, start: Flow[PlacementStatus], wait: bool | None, timeout_s: float | None
) -> Flow[PlacementStatus]:
    """Start a conversion; with `wait`, poll it until it has ended."""
    began, pause_s = core.clock(), _PAUSE_S_MIN
    deadline = began + timeout_of(core, timeout_s)
    status = yield from start
    path, subject = {"namespace": status.namespace}, f"the conversion of {status.namespace}"
    while wait and status.state not in ("idle", "done"):
        reason = f" ({status.error})" if status.error else ""
        if status.state in ("failed", "canceled"):
            detail = f"{subject} ended as {status.state}{reason}; it stays {status.placement}"
            raise api_error(409, {"code": "conversion_conflict", "detail": detail}, attempts=1, request_id="-")
        progress = f"{subject} has copied {status.copied_entities} of {status.total_entities} entities and goes on"
        pause_s = yield from _pause(core, pause_s, deadline, progress + reason)
        status = yield from call_operation(core, "getPlacement", PlacementStatus, timeout_s, path=path, began=began)
    return status


def undo(core: Core, request: UndoRequest, key: IdempotencyKey, timeout_s: float | None) -> Flow[Undo]:
    """Start an undo, and wait for its end. Raises UndoFailed."""
    began, path = core.clock(), {"namespace": core.options.namespace}
    deadline = began + timeout_of(core, timeout_s)
    result = yield from call_operation(core, "undoWrite", Undo, timeout_s, path=path, body=request, key=key)
    job = {**path, "job_id": result.job_id}
    try:
        while result.state in ("running", "paused", "canceling"):
            yield from _pause(core, _PAUSE_S_MIN, deadline, f"the job {result.job_id} is {result.state}")
            wait_s = min(_UNDO_WAIT_S_MAX, core.options.retry.attempt_timeout_s / 2, (deadline - core.clock()) / 2)
            query = {"max_wait_ms": max(int(wait_s * 1000), 0)}
            result = yield from call_operation(core, "getUndo", Undo, timeout_s, path=job, query=query, began=began)
    except (ApiError, TimeoutError, TransportError) as error:
        error.outcome_unknown = True
        error.add_note(f"The undo goes on: admin.get_undo({result.job_id!r}) has its outcome.")
        raise
    core.report(result.write_id, True)
    if result.state in ("done", "preview"):
        return result
    detail = f"the undo of {request.write_id} ended as {result.state}" + (f": {result.error}" if result.error else "")
    failure = UndoFailed(detail)
    failure.undo = result
    raise failure


def _pause(core: Core, pause_s: float, deadline: float, progress: str) -> Flow[float]:
    """Sleep between two polls, and return the next pause."""
    # Leave time for the request after the pause.
    if core.clock() + 2 * pause_s >= deadline:
        raise TimeoutError(f"{progress}: use a longer timeout", attempts=1, request_id="-")
    yield Sleep(pause_s)
    return min(2 * pause_s, _PAUSE_S_MAX)


def has_expressions(given: bool | None, fields: Iterable[object]) -> bool | None:
    """Return `given`, or without it True if a field of an index looks like an expression."""
    return True if given is None and any(_EXPRESSION.search(str(field)) for field in fields) else given
