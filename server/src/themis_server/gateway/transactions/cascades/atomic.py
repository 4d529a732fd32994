"""Runs a delete with all its cascades as one large transaction. It goes on if its request runs out of time."""

from __future__ import annotations

import asyncio
from typing import Final

from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.transactions.cascades.job import final_options
from themis_server.gateway.transactions.items import Item
from themis_server.gateway.transactions.large.transaction import LargeServices, LargeTransaction, RefusedItemsError
from themis_server.statemachine.commands.command import Status

_WAIT_S: Final = 24.0
"""A request ends after this, so that an SDK hears of it within its default timeout."""
_DEADLINE_SHARE: Final = 0.9
_RETRY_AFTER_S: Final = 1
_ATTEMPTS_MAX: Final = 5
_RETRIED: Final = (ErrorCode.TRANSACTION_CONFLICT, ErrorCode.SCHEMA_CHANGED)


class AtomicDeletes:
    """Those of a node. A repeated request joins its delete here, and waits for its locks on any other node."""

    def __init__(self, services: LargeServices, clock: Clock) -> None:
        self._services = services
        self._now_s = clock.monotonic_s
        self._running: dict[tuple[bytes, int], asyncio.Task[ThemisServerError | None]] = {}

    async def delete(self, item: Item, version: int) -> ThemisServerError | None:
        """Delete a root that was found in a version; None once that has left its receipt, or the root has changed."""
        if (task := self._running.get(name := (item.entity_key, version))) is None:
            task = self._running[name] = asyncio.create_task(self._run(item, version), name="large-delete")
            task.add_done_callback(lambda _: self._running.pop(name))
        wait_s = min(_WAIT_S, _DEADLINE_SHARE * (item.handle.context.deadline_s - self._now_s()))
        await asyncio.wait([task], timeout=max(wait_s, 0))
        if task.done():
            return task.result()
        detail = "the delete has many cascades, and goes on in the background; repeat the request to wait for it"
        return ThemisServerError(ErrorCode.OUTCOME_UNKNOWN, detail, retry_after_s=_RETRY_AFTER_S)

    async def _run(self, item: Item, version: int) -> ThemisServerError | None:
        options, written, priority = final_options(item.entity_key, version), [item.write.collection], b""
        assert options.identity is not None
        for attempt in range(_ATTEMPTS_MAX):
            large = LargeTransaction(self._services, item.handle.context, options.identity.anchor, priority)
            priority = large.priority
            try:
                await large.open(written, written if attempt else ())
                outcomes = await large.add([item], has_deletes=True)
                if outcomes[0].status == Status.DELETED:
                    await large.finish()
                    await large.commit(options, Provenance(self._services.service.shards.routing.me), outcomes)
            except RefusedItemsError as refused:
                return next((one for one in refused.failures.values() if isinstance(one, ThemisServerError)), None)
            except ThemisServerError as error:
                if error.code not in _RETRIED:
                    return error
                if error.code == ErrorCode.SCHEMA_CHANGED:
                    break  # the caller resolves the collection again
            else:
                break
            finally:
                large.cancel()
        return None
