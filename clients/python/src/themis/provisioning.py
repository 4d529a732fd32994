"""Flows that wrap the creation of a collection (`exist_ok`) or an index (`wait`)."""

from __future__ import annotations

from typing import Final

import msgspec

from themis._generated.models import Collection, Index
from themis.arguments import namespace_of
from themis.calls import call_operation, timeout_of
from themis.core import Core
from themis.errors import AlreadyExists, TimeoutError, api_error
from themis.flow import Flow, Sleep

__all__ = ["or_existing", "until_ready"]

_PAUSE_S_MIN: Final = 0.02
_PAUSE_S_MAX: Final = 0.5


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
        # Leave time for the request after the pause.
        if core.clock() + 2 * pause_s >= deadline:
            message = f"the index {index.name} is {index.progress:.0%} built and still building: use a longer timeout"
            raise TimeoutError(message, attempts=1, request_id="-")
        yield Sleep(pause_s)
        index = yield from call_operation(core, "getIndex", Index, timeout_s, path=path, began=began)
        pause_s = min(2 * pause_s, _PAUSE_S_MAX)
    return index
