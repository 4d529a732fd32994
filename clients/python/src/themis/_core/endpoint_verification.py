"""Verifies that the endpoints advertised in the topology belong to the same cluster as the seed endpoints.

From behind a forwarded port or on another network, an advertised address may lead to a different database, or nowhere.
Each is therefore probed in the background, without a token, and used only once it reports the expected cluster ID.
Until then the seeds serve all requests, since any node accepts any request.
"""

from __future__ import annotations

from typing import Final

import msgspec

from themis._core.core import OPERATION, Core
from themis._core.flow import Flow, Send
from themis._generated.models import Health
from themis.hooks import logger
from themis.transport.message import Request, Response, TransportFailure

__all__ = ["verify_endpoints"]

_LIVE: Final = OPERATION["getLive"]
_PROBE_TIMEOUT_S: Final = 2.0
_decoder: Final = msgspec.json.Decoder(Health)


def verify_endpoints(core: Core) -> Flow[None]:
    """Probe each unverified endpoint for its cluster ID."""
    router = core.router
    for endpoint in router.unverified_endpoints():
        headers = {**core.headers, "X-Request-Id": core.new_id()}
        try:
            response: Response = yield Send(Request(_LIVE.method, endpoint, _LIVE.path, headers), _PROBE_TIMEOUT_S)
        except TransportFailure as failure:
            router.record_failure(endpoint)
            logger.debug("advertised endpoint %s is unreachable: %s", endpoint.url, failure)
            continue
        cluster_id = _cluster_id(response)
        if cluster_id is None:
            router.record_failure(endpoint)
            logger.debug("advertised endpoint %s reports no cluster ID", endpoint.url)
        elif not router.record_cluster_id(endpoint, cluster_id):
            logger.info("advertised endpoint %s belongs to another cluster and is not used", endpoint.url)


def _cluster_id(response: Response) -> str | None:
    if response.status != 200:
        return None
    try:
        return _decoder.decode(response.body).cluster_id
    except msgspec.DecodeError:
        return None
