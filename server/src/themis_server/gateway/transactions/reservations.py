"""Reservations: locks with a short lease on what a starving transaction used, taken before it runs again.

They only keep other writers away. The commit validates its reads all the same, so a reservation may expire or be lost.
A client renews the lease while its function runs, so the reservation of a client that is gone ends within one lease.

Where a caller is restricted, it reserves only documents that it may change. A range could hold those of others.
"""

from __future__ import annotations

import asyncio
from collections.abc import Collection, Mapping, Sequence
from typing import Final, NamedTuple

from themis_server._generated.urn import uuid_to_bytes
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError, is_reservation_timeout
from themis_server.gateway.documents.write_guard import WriteGuard, guard_of
from themis_server.gateway.request.access import AccessControl
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.resolution.resolver import Action, Resolver
from themis_server.gateway.routing.replica_selection import Routing
from themis_server.gateway.transactions.coordinator import Reply
from themis_server.gateway.transactions.driver import Driver
from themis_server.gateway.transactions.foreign_keys.children import Reader
from themis_server.gateway.transactions.read_set import EMPTY_COLLECTION, ReadSet, ReadValidation
from themis_server.gateway.transactions.tokens import ReservationToken
from themis_server.gateway.writes.retry import Retrier
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.catalog.catalog import Collection as CatalogCollection
from themis_server.query.commit.reads import StatementReads
from themis_server.security.restrictions import Restriction
from themis_server.statemachine.commands.command import (
    Prepare,
    RenewReservation,
    Resolve,
    StepResult,
    StepStatus,
    Write,
    WriteOp,
    WriteSet,
)
from themis_server.statemachine.commands.read_checks import ReadChecks
from themis_server.storage.placement import entity_placement

WHOLE_COLLECTIONS_AFTER: Final = 5
"""Conflicts, after which the transaction evidently reads other documents each time."""
REQUEST_TIMEOUT_SHARE: Final = 0.9
"""No reservation lasts longer than this part of the request timeout, so that it fails no write that waits for it."""
_LEASE_MS: Final = 500
_RENEWALS_PER_LEASE: Final = 4
_RENEWAL_TIMEOUT_S: Final = 0.25
"""A shard without a leader must not delay the next renewal in the others."""
_MARGIN_MAX_MS: Final = 2000
_MARGIN_MIN_MS: Final = 250
_DOUBLINGS_MAX: Final = 10
_TOTAL_MAX_MS: Final = 3_600_000
_SLOW_MS: Final = 3000
_TIME_BYTES: Final = 8
_WAIT_S: Final = 30.0
_WRITERS_TURN_S: Final = 0.25


class LeaseTerms(NamedTuple):
    """How long a reservation lasts without a renewal, and for how long its holder may renew it."""

    lease_ms: int
    renew_for_ms: int = 0

    @property
    def renew_every_ms(self) -> int:
        """The pause between two renewals."""
        return self.lease_ms // _RENEWALS_PER_LEASE


def lease_terms(conflicts: int, duration_ms: int, renewal_gap_ms: int) -> LeaseTerms:
    """Return terms that cover what earlier attempts needed, and no function that hangs.

    A conflict despite reserving whole collections suggests that the function has become slower. A gap between renewals
    is that of a function that blocks its client's event loop, or of an overloaded machine.
    """
    doublings = min(max(conflicts - WHOLE_COLLECTIONS_AFTER, 0), _DOUBLINGS_MAX)
    margin_ms = max(min(_MARGIN_MIN_MS + 2 * duration_ms, _MARGIN_MAX_MS), duration_ms // 2)
    total_ms = min((duration_ms + margin_ms) << doublings, _TOTAL_MAX_MS)
    lease_ms = min(max(_LEASE_MS, 2 * renewal_gap_ms), total_ms)
    return LeaseTerms(lease_ms, total_ms - lease_ms)


class Reservations:
    """Makes, renews and releases reservations. Event loop only."""

    def __init__(
        self,
        resolver: Resolver,
        catalog: Catalog,
        retrier: Retrier,
        routing: Routing,
        driver: Driver,
        access: AccessControl,
        read: Reader,
        clock: Clock,
    ) -> None:
        self._topology = routing.topology
        self._resolver = resolver
        self._catalog = catalog
        self._retrier = retrier
        self._driver = driver
        self._access = access
        self._read = read
        self._now_s = clock.monotonic_s

    async def for_client(
        self,
        context: RequestContext,
        statements: Sequence[StatementReads],
        entities: Mapping[tuple[str, str], bool],
        conflicts: int,
        terms: LeaseTerms,
    ) -> ReservationToken | None:
        """Like `reserve`. `entities` says by URN prefix and uuid whether each was written, or only read."""
        reads, written = ReadSet(self._resolver, context), []
        await reads.add(statements)
        for (prefix, uuid), is_written in entities.items():
            if (handle := self._resolver.resolve_cached(context, prefix, Action.WRITE, enforces=True)) is not None:
                key = handle.collection.id.to_bytes(4) + uuid_to_bytes(uuid)
                reads.collections[handle.collection.id], reads.versions[key] = handle.collection, 0
                written += [key] if is_written else []
        return await self.reserve(context, reads, written, conflicts, terms)

    async def reserve(
        self,
        context: RequestContext,
        reads: ReadSet,
        written: Collection[bytes],
        conflicts: int,
        terms: LeaseTerms,
        earlier: ReservationToken | None = None,
    ) -> ReservationToken | None:
        """Reserve reads and entities that the caller may write, as old as an `earlier` one; None if that fails."""
        seed, deadline_s = self._driver.new_id(), min(context.deadline_s, self._now_s() + _WAIT_S)
        if earlier is not None:
            seed = earlier.seed[:_TIME_BYTES] + seed[_TIME_BYTES:]
        if written and self._access.restrictions(context.principal) is not None:
            written = await self._changeable(context, written)
        table_epoch = self._topology.table_epoch
        own = ReservationToken(seed).id
        write_sets = self._write_sets(context, reads, written, own, is_whole=conflicts >= WHOLE_COLLECTIONS_AFTER)
        if not write_sets:
            return None
        # Competitors queue in the first shard while they hold nothing, and then mostly find the others free.
        first, *others = sorted(write_sets)
        token = ReservationToken(seed, frozenset(write_sets))

        async def prepare(groups: list[int]) -> list[Reply]:
            commands = {
                one: Prepare(own, 1, first, own, terms.lease_ms, write_sets[one], True, one != first) for one in groups
            }
            return [reply for reply in (await self._driver.send(commands)).values() if not _is_prepared(reply)]

        follows_another = False
        while self._now_s() < deadline_s:
            if not (failures := await prepare([first])):
                failures = await prepare(others) if others else []
                if not failures and not (follows_another and sum(terms) > _SLOW_MS):
                    return token
                await self.release(token)
                if not failures:  # the writers that have waited for one slow transaction must not wait for the next
                    follows_another = False
                    await asyncio.sleep(_WRITERS_TURN_S)
            moved = [
                one for one in failures if isinstance(one, ThemisServerError) and one.code == ErrorCode.STALE_EPOCH
            ]
            if moved and await self._retrier.recover(moved[0], table_epoch, ()) is not None:
                return await self.reserve(context, reads, written, conflicts, terms, token)
            follows_another |= any(map(is_reservation_timeout, failures))
            if not all([isinstance(one, ThemisServerError) and one.code == ErrorCode.LOCK_TIMEOUT for one in failures]):
                break
        return None

    def _restriction(self, context: RequestContext, collection: CatalogCollection) -> Restriction | None:
        return self._access.restriction(context.principal, collection.namespace, collection.name, writes=True)

    async def _changeable(self, context: RequestContext, entity_keys: Collection[bytes]) -> list[bytes]:
        kept, guards = list[bytes](), dict[bytes, WriteGuard]()
        for key in entity_keys:
            if (collection := self._catalog.by_id.get(int.from_bytes(key[:4]))) is None:
                continue
            if (restriction := self._restriction(context, collection)) is None:
                kept.append(key)
            else:
                guards[key] = guard_of(restriction)
        found = zip(guards.items(), await self._read(list(guards)), strict=True)
        return kept + [key for (key, guard), stored in found if guard.may_change(key[4:], stored)]

    def _write_sets(
        self, context: RequestContext, reads: ReadSet, written: Collection[bytes], own: bytes, *, is_whole: bool
    ) -> dict[int, WriteSet]:
        shard_map = self._topology.shard_map
        known = map(self._catalog.by_id.get, {int.from_bytes(key[:4]) for key in written})
        used = {one.id: one for one in known if one is not None} | reads.collections
        writable = {number for number, one in used.items() if self._restriction(context, one) is None}
        ranges = [(one, EMPTY_COLLECTION) for one in writable] if is_whole else [*reads.ranges, *reads.extents]
        versions = {key: 0 for key in reads.versions if int.from_bytes(key[:4]) in writable}
        checks = ReadValidation(versions, [one for one in ranges if one[0] in writable], shard_map).checks
        locks: dict[int, list[Write]] = {group: [] for group in checks}
        for key in sorted(set(written)):
            group = shard_map.groups[shard_map.owner(entity_placement(key))]
            locks.setdefault(group, []).append(Write(WriteOp.CHECK, int.from_bytes(key[:4]), key[4:], b""))
        return {
            group: WriteSet(tuple(some), 0, 0, shard_map.epoch, 0, checks.get(group, ReadChecks({}, [])), own)
            for group, some in locks.items()
        }

    async def renew(self, token: ReservationToken) -> None:
        """Start the lease of a reservation again. In a shard where that fails, it runs out."""
        await self._driver.send(
            dict.fromkeys(self._groups(token), RenewReservation(token.id)), None, _RENEWAL_TIMEOUT_S
        )

    def release(self, token: ReservationToken) -> asyncio.Future[None]:
        """Start to release a reservation. If that fails, its lease runs out."""
        return asyncio.shield(self._driver.send_soon(dict.fromkeys(self._groups(token), Resolve(token.id))))

    def _groups(self, token: ReservationToken) -> list[int]:
        return sorted(token.groups.intersection(self._topology.groups.values()))


def _is_prepared(reply: Reply) -> bool:
    return isinstance(reply, StepResult) and reply.status == StepStatus.PREPARED
