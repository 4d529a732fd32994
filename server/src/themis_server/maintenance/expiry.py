"""Deletes expired documents through the write path, so that constraints apply to them as to any other delete."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from prometheus_client import Counter

from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.resolution.resolver import Action
from themis_server.gateway.transactions.cascades.manager import CascadeError
from themis_server.gateway.writes.path import WriteOptions
from themis_server.metadata.catalog.catalog import Collection
from themis_server.observability.log import get_logger
from themis_server.security.rights import SYSTEM
from themis_server.statemachine.commands.command import Write, WriteOp

_OVERSIZED_PAUSE_S: Final = 300.0
"""A delete with a large cascade is refused only after much work, so it is not tried in every sweep."""
_WAIT_S: Final = 3.0
"""After this long the sweep goes on, and leaves large deletes to the background."""

_log: Final = get_logger(__name__).limited(burst=3, interval_s=60.0)


class ExpiryWriter:
    """Writes for `shard.background.ttl.TtlSweeper`. Event loop only."""

    def __init__(self, gateway: Gateway, clock: Clock, refused: Counter) -> None:
        self._gateway = gateway
        self._now_s = clock.monotonic_s
        self._refused = refused
        self._oversized: dict[tuple[int, bytes], float] = {}
        """When to try again, by collection and uuid."""

    async def delete(self, collection: Collection, versions: Mapping[bytes, int]) -> int:
        """Delete documents, by uuid, that still have these versions. Return how many deletes were refused for good."""
        gateway = self._gateway
        tag = WriteTag.new(statement="expiry")
        context = RequestContext(deadline_s=gateway.deadline_in(_WAIT_S), principal=SYSTEM, write=tag)
        handle = gateway.resolver.resolve_cached(context, collection.prefix.text, Action.WRITE)
        if handle is None or handle.collection.id != collection.id:
            return 0
        now_s = self._now_s()
        self._oversized = {entity: until_s for entity, until_s in self._oversized.items() if until_s > now_s}
        due = [uuid for uuid in versions if (collection.id, uuid) not in self._oversized]
        deletes = [Write(WriteOp.DELETE, handle.collection.id, uuid, b"", (versions[uuid],)) for uuid in due]
        options = WriteOptions(independent=True)
        results = await gateway.writes.write(handle, deletes, options, Provenance(gateway.routing.me))
        for uuid, result in zip(due, results, strict=True):
            is_too_large = isinstance(result, ThemisServerError) and result.code == ErrorCode.TRANSACTION_TOO_LARGE
            if is_too_large or isinstance(result, CascadeError):
                self._oversized[collection.id, uuid] = now_s + _OVERSIZED_PAUSE_S
        # After a transient error the next sweep finds the document again.
        refusals = [one for one in results if isinstance(one, ThemisServerError) and not one.retryable(with_key=True)]
        if refusals:
            self._refused.inc(len(refusals))
            where = f"{collection.namespace}/{collection.name}"
            _log.warning("ttl.refused", collection=where, documents=len(refusals), code=refusals[0].code)
        return len(refusals)
