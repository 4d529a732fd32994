"""Topology, health and metrics requests, as flows."""

from __future__ import annotations

from typing import Final

import msgspec

from themis._core.core import OPERATION, Call, Core
from themis._core.flow import Flow
from themis._core.retry_loop import perform
from themis._core.topology import TopologyView
from themis._flows.calls import decode_body, timeout_of
from themis._generated.models import Topology
from themis.errors import ConfigurationError, TimeoutError, TransportError
from themis.transport.message import Endpoint

__all__ = ["NodeHealth"]

_TOPOLOGY: Final = OPERATION["getTopology"]
_READY: Final = OPERATION["getReady"]
_METRICS: Final = OPERATION["getMetrics"]
_NOT_READY: Final = frozenset({503})


class NodeHealth(msgspec.Struct, frozen=True):
    """The health of one node. Truthy when it accepts requests.

    Attributes:
        endpoint: The node that was checked.
        live: Whether it responded at all.
        ready: Whether it accepts requests.
        reason: Empty if ready; otherwise an error code (`not_ready`, `shutting_down`) or the transport error.
    """

    endpoint: str
    live: bool
    ready: bool
    reason: str = ""

    def __bool__(self) -> bool:
        return self.ready


def topology(core: Core, timeout_s: float | None) -> Flow[Topology]:
    """GET /topology, and update the client's routing from it."""
    reply = yield from perform(core, Call(_TOPOLOGY, _TOPOLOGY.path, timeout_of(core, timeout_s)))
    found = decode_body(reply, Topology)
    try:
        core.router.install(TopologyView(found), reply.endpoint)
    except ValueError as error:
        raise reply.malformed(f"the topology is invalid: {error}") from error
    return found


def health(core: Core, endpoint: str | None, timeout_s: float | None) -> Flow[NodeHealth]:
    """GET /health/ready of one node, without retries."""
    try:
        node = core.router.choose(None) if endpoint is None else Endpoint.parse(endpoint)
    except ValueError as error:
        raise ConfigurationError(str(error)) from None
    call = Call(
        _READY,
        _READY.path,
        timeout_of(core, timeout_s),
        endpoint=node,
        expected=_NOT_READY,
        retries_max=0,
    )
    try:
        reply = yield from perform(core, call)
    except (TransportError, TimeoutError) as error:
        return NodeHealth(node.url, live=False, ready=False, reason=error.message)
    if reply.response.status == 503:
        return NodeHealth(node.url, live=True, ready=False, reason=reply.problem_code() or "status_503")
    return NodeHealth(node.url, live=True, ready=True)


def metrics(core: Core, timeout_s: float | None) -> Flow[str]:
    """GET /metrics, as text."""
    call = Call(_METRICS, _METRICS.path, timeout_of(core, timeout_s), {"Accept": "text/plain"})
    reply = yield from perform(core, call)
    return reply.response.body.decode("utf-8", "replace")
