"""Enforces unique indexes: a transaction claims the values that it adds and releases those that it removes."""

from __future__ import annotations

import asyncio
from collections.abc import Iterable, Mapping, Sequence
from itertools import groupby
from operator import attrgetter
from typing import Final

import msgspec

from themis_server.errors import ThemisServerError, not_ready
from themis_server.gateway.transactions.items import RowChange
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.gateway.transactions.unique.aliases import AliasFinder, read_claims
from themis_server.gateway.transactions.unique.claims import IndexClaims, Value, conditional_write, parse
from themis_server.gateway.transactions.write_buffer import too_large
from themis_server.indexes.secondary.routes import Holder, holder_of
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.records import Uniqueness
from themis_server.statemachine.commands.command import WriteOp

CLAIMS_MAX: Final = 100_000
"""How many values of unique indexes a transaction may add or remove."""
_YIELD_EVERY: Final = 200
_PUT, _DELETE, _CHECK = map(int, (WriteOp.PUT, WriteOp.DELETE, WriteOp.CHECK))
_origin: Final = attrgetter("origin")


class _Delta(msgspec.Struct, frozen=True, gc=False):
    """What a change of a document does to its unique values, each given by the entity key of its claim."""

    origin: int
    holder: Holder
    indexes: Sequence[IndexClaims]
    after: dict[bytes, Value]
    added: dict[bytes, Value]
    removed: list[bytes]


class UniqueConstraint:
    """The `Constraint` of all unique indexes. It must follow those that add changes."""

    def __init__(self, aliases: AliasFinder) -> None:
        self._aliases = aliases
        self.is_recovering = False
        """Whether any index may have lost claims, although the catalog does not say so yet."""

    def covers(self, collection: Collection) -> bool:
        """Whether a collection has a unique index."""
        return bool(collection.unique)

    async def enforce(self, transaction: Transaction) -> None:
        """Reject the changes that would duplicate a value, and stage the claims of the others."""
        deltas = await _deltas(transaction)
        added, removed = dict[bytes, Value](), list[bytes]()
        for delta in deltas:
            added |= delta.added
            removed += delta.removed
        self._require_claims(added.values())
        keys = list(added.keys() | removed)
        aliases = await self._aliases.lock(transaction, added)
        stored = await read_claims(transaction, keys, aliases)
        committed = {key: None if claim is None else holder_of(claim) for key, claim in stored.items()}
        ledger = _Ledger(committed, aliases)
        for unit in _units(deltas, independent=transaction.is_independent):
            if transaction.is_independent and unit[0].origin in transaction.failures:
                continue
            for origin, key, error in ledger.apply(unit):
                transaction.reject(origin, error)
                # Its later children must claim nothing. Earlier ones have, so they fail in the next attempt.
                failed = transaction.reject_dependents(origin, origin)
                if transaction.is_independent and ledger.holders[key] != committed[key]:
                    transaction.displaced.update(failed)
        for key, holder in ledger.holders.items():
            # An unchanged claim is checked: the builder may be about to claim a value that is being removed.
            op = _CHECK if holder == committed[key] else _DELETE if holder is None else _PUT
            transaction.buffer(conditional_write(op, key, stored[key], holder))

    def _require_claims(self, added: Iterable[Value]) -> None:
        """Raise not_ready if a new value cannot be checked. Unlike a rejection, that is not recorded under a key."""
        for claims in {value.claims for value in added}:
            if self.is_recovering or claims.index.is_rebuilding:
                raise not_ready(
                    f"the unique index {claims.index.name} of {claims.collection.name} is being rebuilt after a "
                    "recovery or for a primary key, and cannot check new values; retry when it is ready"
                )


class _Ledger:
    """The holders of some claims as the changes of a transaction are applied."""

    def __init__(self, committed: Mapping[bytes, Holder | None], aliases: Mapping[bytes, Sequence[bytes]]) -> None:
        self.holders = dict(committed)
        self._aliases = aliases
        self._held: dict[tuple[bytes, bytes], list[bytes]] = {}
        """The committed claims of each (collection id of claims, document)."""
        for key, holder in committed.items():
            if holder is not None:
                self._held.setdefault((key[:4], holder.uuid), []).append(key)

    def apply(self, unit: Sequence[_Delta]) -> list[tuple[int, bytes, ThemisServerError]]:
        """Apply changes together, so that they may swap values; or none, and return each (origin, claim, error)."""
        changed = self._released(unit) if self._held else {}
        violations = []
        for delta in unit:
            if (conflict := self._conflict(delta, changed)) is not None:
                violations.append((delta.origin, *conflict))
            else:
                for key in delta.added:
                    changed[key] = delta.holder
        if not violations:
            self.holders |= changed
        return violations

    def _released(self, unit: Sequence[_Delta]) -> dict[bytes, Holder | None]:
        return {
            key: None
            for delta in unit
            for claims in delta.indexes
            for key in self._held.get((claims.prefix, delta.holder.uuid), ())
            if key not in delta.after
        }

    def _conflict(
        self, delta: _Delta, changed: Mapping[bytes, Holder | None]
    ) -> tuple[bytes, ThemisServerError] | None:
        """Return the first claim that a change needs and another document holds, with its error."""
        for own, value in delta.added.items():
            for key in self._aliases.get(own, (own,)):
                holder = changed.get(key, self.holders.get(key))
                if holder is not None and holder.uuid != delta.holder.uuid:
                    if key in changed:
                        return key, value.claims.collision(value.shown, holder.key, delta.holder.key)
                    return key, value.claims.violation(value.shown, holder.key)
        return None


def _units(deltas: list[_Delta], *, independent: bool) -> list[list[_Delta]]:
    """Group the changes that succeed or fail together, in the order of the request."""
    ordered = sorted(deltas, key=_origin)
    return [list(unit) for _, unit in groupby(ordered, _origin)] if independent or not ordered else [ordered]


async def _deltas(transaction: Transaction) -> list[_Delta]:
    indexes: dict[tuple[int, int], list[IndexClaims]] = {}
    deltas, claims = [], 0
    for count, change in enumerate(transaction.changes.values(), 1):
        if count % _YIELD_EVERY == 0:
            await asyncio.sleep(0)
        collection = change.collection
        if not collection.unique:
            continue
        # A transaction may have resolved one collection twice, with a new index in between.
        definition = collection.id, id(collection.unique)
        if definition not in indexes:
            indexes[definition] = [IndexClaims(collection, index) for index in collection.unique]
        try:
            deltas.append(delta := _delta(change, indexes[definition]))
        except ThemisServerError as error:
            transaction.reject(change.origin, error)
            continue
        claims += len(delta.added) + len(delta.removed)
        if claims > CLAIMS_MAX:
            for one in transaction.changes.values():
                transaction.reject(one.origin, too_large("changes too many values of unique indexes", CLAIMS_MAX))
            return []
    return deltas


def _delta(change: RowChange, indexes: Sequence[IndexClaims]) -> _Delta:
    old, new = parse(change.before), parse(change.after)
    holder = Holder(change.uuid, change.name)
    held: dict[bytes, Value] = {}
    added: dict[bytes, Value] = {}
    removed: list[bytes] = []
    for claims in indexes:
        if (after := claims.values_of(new)) is None:
            raise claims.too_many_values(holder.key)
        held |= after
        # A document with too many values is older than the index, and has no claims.
        if old is not None and (before := claims.values_of(old)):
            if claims.index.uniqueness != Uniqueness.LOADING:
                removed += before.keys() - after.keys()
            after = {key: value for key, value in after.items() if key not in before}
        if claims.checks_values:
            added |= after
    return _Delta(change.origin, holder, indexes, held, added, removed)
