"""Loads the topology. This call iterates over nodes itself, because routing depends on its result."""

from __future__ import annotations

from typing import Final

from themis._core.core import OPERATION, Core
from themis._core.flow import FetchToken, Flow, Send
from themis._core.topology import TopologyView
from themis.hooks import logger
from themis.transport.message import Request, Response, TransportFailure

__all__ = ["load_topology"]

_ATTEMPT_S: Final = 0.5


def load_topology(core: Core, timeout_s: float, *, may_renew: bool = True) -> Flow[bool]:
    """Try the nodes in random order until one returns the topology. Returns False if none did.

    It raises only what fetching a token raises: without a topology, requests go to any node and are forwarded.
    """
    router = core.router
    deadline = core.clock() + timeout_s
    operation = OPERATION["getTopology"]
    order = router.refresh_order()
    for index, endpoint in enumerate(order):
        headers = {**core.headers, "X-Request-Id": core.new_id()}
        token = core.token
        if token is not None:
            headers["Authorization"] = f"Bearer {token}"
        held = router.view
        if held is not None and held.etag is not None:
            headers["If-None-Match"] = held.etag
        table_id = "none" if held is None or held.table_id is None else held.table_id
        headers["Accept"] = f"application/json; token-table={table_id}, application/problem+json"
        # Split the time so that a hanging node cannot use it all.
        remaining = deadline - core.clock()
        share = min(remaining / (len(order) - index), timeout_s / 2)
        allowed = min(remaining, max(share, _ATTEMPT_S))
        if allowed <= 0:
            break
        try:
            response: Response = yield Send(Request(operation.method, endpoint, operation.path, headers), allowed)
        except TransportFailure as failure:
            if not failure.reused:
                router.record_failure(endpoint)
            logger.debug("no topology from %s: %s", endpoint.url, failure)
            continue
        router.record_response(endpoint)
        # The first load leaves this to the call that waits for it.
        if response.status == 401 and core.token_is_fetched and held is not None and may_renew:
            if (yield FetchToken(token, deadline - core.clock())) is None:
                return False
            return (yield from load_topology(core, deadline - core.clock(), may_renew=False))
        if response.status == 304:
            if router.stale:
                continue
            return True
        if response.status != 200:
            logger.debug("no topology from %s: status %d", endpoint.url, response.status)
            continue
        try:
            view = TopologyView.decode(response.body, response.headers.get("etag"), held)
        except ValueError as error:
            logger.warning("invalid topology from %s: %s", endpoint.url, error)
            continue
        if router.install(view, endpoint):
            router.saw_epoch(view.epoch)
        if not router.stale:
            return True
    if router.view is not None:
        return False
    router.load_failed()
    return False
