"""The retry loop of writes, and the recovery that it shares with transactions.

A shard applies nothing of a command that it rejects. There are four such rejections, each with one remedy:

    stale_epoch             the shard does not own a key        wait for a newer token table
    schema_changed          validated against an old schema     wait for the catalog, validate again
    collection_not_found    the collection was dropped          resolve its name again
    lock_timeout            a transaction holds a lock          wait in the shard's lock queue again
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Sequence
from typing import Final, TypeVar

from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError, is_reservation_timeout
from themis_server.gateway.resolution.resolver import CollectionHandle, Resolver
from themis_server.gateway.routing import rerouting
from themis_server.gateway.routing.router import Router

T = TypeVar("T")
_Target = TypeVar("_Target", CollectionHandle, None)

ATTEMPTS_MAX: Final = 20
"""A patch of a document with a schema is validated again whenever another write to it comes first."""
_REJECTIONS: Final = (
    ErrorCode.STALE_EPOCH,
    ErrorCode.SCHEMA_CHANGED,
    ErrorCode.COLLECTION_NOT_FOUND,
    ErrorCode.LOCK_TIMEOUT,
)


def is_rejection(error: ThemisServerError) -> bool:
    """Whether a shard applied nothing of a command because of a lock, or a stale topology or catalog here."""
    return error.code in _REJECTIONS


class Retrier:
    """Repeats what shards reject because this node was stale. Event loop only."""

    def __init__(self, resolver: Resolver, router: Router, clock: Clock) -> None:
        self._resolver = resolver
        self.former_ids = resolver.former_ids
        self._router = router
        self._now_s = clock.monotonic_s

    async def run(
        self, handle: _Target, attempt: Callable[[_Target, int], Awaitable[tuple[T, ThemisServerError | None]]]
    ) -> tuple[T, ThemisServerError | None]:
        """Repeat an attempt until no shard rejects it, or no remedy is left; return what the last one returned.

        An attempt gets the collection and the token table's epoch, and returns its result and why to retry, if at all.

        Raises:
            ThemisServerError: what the attempt raises, or the collection cannot be resolved any more.
        """
        attempts = 0
        while True:
            table_epoch = self._router.table_epoch
            result, rejection = await attempt(handle, table_epoch)
            attempts += not is_reservation_timeout(rejection)
            if rejection is None or self._is_exhausted(handle, attempts):
                return result, rejection
            recovered = await self.recover(rejection, table_epoch, _listed(handle))
            if recovered is None:
                return result, rejection
            if handle is not None:
                (handle,) = recovered

    async def follow_moves(self, operation: Callable[[int], Awaitable[T]]) -> T:
        """Like `run`, for an operation that resolves no name and raises its errors: only stale_epoch has a remedy."""

        async def attempt(_: None, table_epoch: int) -> tuple[T | ThemisServerError, ThemisServerError | None]:
            try:
                return await operation(table_epoch), None
            except ThemisServerError as error:
                return error, error if rerouting.has_moved(error) else None

        result, _ = await self.run(None, attempt)
        if isinstance(result, ThemisServerError):
            raise result
        return result

    def _is_exhausted(self, handle: CollectionHandle | None, attempts: int) -> bool:
        if handle is None:
            return attempts == rerouting.ATTEMPTS_MAX
        return attempts == ATTEMPTS_MAX or self._now_s() > handle.context.deadline_s

    async def recover(
        self, rejection: ThemisServerError, table_epoch: int, handles: Sequence[CollectionHandle]
    ) -> list[CollectionHandle] | None:
        """Catch up with a shard that rejected a command; return the handles resolved again, or None without a remedy.

        Raises:
            ThemisServerError: a collection cannot be resolved any more.
        """
        if rejection.code == ErrorCode.STALE_EPOCH and not await self._router.newer_table(table_epoch):
            return None
        if rejection.code == ErrorCode.COLLECTION_NOT_FOUND:
            if len(handles) == 1 and (replacement := await self._resolver.replacement(handles[0])) is not None:
                return [replacement]
            await self._resolver.await_current()  # it may be a parent, a child or an index that was dropped
        elif isinstance(revision := rejection.fields.get("revision"), int):
            await self._resolver.await_revision(revision)
        return [await self._resolver.refresh(handle) for handle in handles]


def _listed(handle: CollectionHandle | None) -> list[CollectionHandle]:
    return [] if handle is None else [handle]
