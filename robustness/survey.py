"""Lists the contents of an idle cluster, both cluster-wide and per node."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Final

import msgspec
from tenacity import (
    AsyncRetrying,
    retry_if_exception_type,
    retry_if_result,
    stop_after_delay,
    wait_fixed,
)

from robustness.checkers.replicas import ReplicaEntity, checksum
from robustness.checkers.sets import ListedKey
from robustness.history import Consistency
from robustness.workloads.callers import NAMESPACE
from robustness.workloads.client import VALUE
from themis.transport.message import Endpoint, Request, TransportFailure
from themis.transport.streams import StreamTransport
from tools import credentials

_PAGE: Final = 1000
_TIMEOUT_S: Final = 20.0
_POLL_S: Final = 0.2


class SurveyFailed(Exception):
    """A node failed to list its contents; the message has its response."""


async def listing(endpoint: str, collection: str, consistency: Consistency) -> list[ReplicaEntity]:
    """Return everything of a collection, as a node lists it; empty if there is no such collection.

    Raises:
        SurveyFailed: The node did not answer, or not with a list.
    """
    transport = StreamTransport(pool_size=1)
    found: list[ReplicaEntity] = []
    cursor = ""
    try:
        while True:
            target = (
                f"/namespaces/{NAMESPACE}/collections/{collection}/entities?limit={_PAGE}"
                f"&consistency={consistency}{cursor}"
            )
            request = Request("GET", Endpoint.parse(endpoint), target, credentials.authorization())
            try:
                answer = await transport.asend(request, _TIMEOUT_S)
            except TransportFailure as failure:
                raise SurveyFailed(f"{endpoint}: {failure}") from failure
            if answer.status == 404:
                return []
            if answer.status != 200:
                raise SurveyFailed(f"{endpoint} answered {answer.status} {answer.body[:200]!r}")
            page: dict[str, Any] = msgspec.json.decode(answer.body)
            found += [
                ReplicaEntity(item["urn"], item["version"], msgspec.json.encode(item["doc"], order="deterministic"))
                for item in page["items"]
            ]
            if not page.get("cursor"):
                return found
            cursor = f"&cursor={page['cursor']}"
    finally:
        await transport.aclose()


async def when_quiet(
    endpoints: Mapping[str, str], collections: Sequence[str], timeout_s: float
) -> Mapping[str, list[ReplicaEntity]]:
    """Return each node's local contents once they are equal, or after `timeout_s`.

    Args:
        endpoints: URLs by node id.
        collections: What is listed.
        timeout_s: How long replicas may take to catch up; after it, what differs is returned as it is.

    Raises:
        SurveyFailed: A node still fails to list its contents at the timeout.
    """

    async def contents() -> dict[str, list[ReplicaEntity]]:
        return {
            node_id: [copy for name in collections for copy in await listing(endpoint, name, "eventual")]
            for node_id, endpoint in endpoints.items()
        }

    return await AsyncRetrying(
        retry=retry_if_exception_type(SurveyFailed)
        | retry_if_result(lambda by_node: len({checksum(copies) for copies in by_node.values()}) > 1),
        stop=stop_after_delay(timeout_s),
        wait=wait_fixed(_POLL_S),
        retry_error_callback=lambda state: state.outcome and state.outcome.result(),
    )(contents)


def listed(copies: Sequence[ReplicaEntity]) -> list[ListedKey]:
    """Convert a listing to the input of the set checker."""
    return [
        ListedKey(copy.urn.rpartition(":")[2], copy.version, str(msgspec.json.decode(copy.document)[VALUE]))
        for copy in copies
    ]
