"""Enforces unique indexes: a transaction claims the values that it adds and releases those that it removes."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping, Sequence
from typing import Final, NamedTuple

from themis_server.errors import ThemisServerError, not_ready
from themis_server.gateway.transactions.transaction import RowChange, Transaction, too_large
from themis_server.gateway.transactions.unique.aliases import AliasFinder, read_claims
from themis_server.gateway.transactions.unique.claims import IndexClaims, Value, conditional_write, parse
from themis_server.indexes.secondary.routes import Holder, holder_of
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.records import Uniqueness
from themis_server.statemachine.command import WriteOp

CLAIMS_MAX: Final = 100_000
"""How many values of unique indexes a transaction may add or remove."""
_YIELD_EVERY: Final = 200


class _Delta(NamedTuple):
    """What a change of a document does to its unique values, each given by the entity key of its claim."""

    origin: int
    holder: Holder
    claim_ids: list[bytes]
    """The collection ids of the claims of its indexes."""
    after: set[bytes]
    added: dict[bytes, Value]
    removed: set[bytes]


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
        self._require_claims(deltas)
        keys = list({key for delta in deltas for key in (*delta.added, *delta.removed)})
        aliases = await self._aliases.lock(transaction, {key: one for d in deltas for key, one in d.added.items()})
        stored = await read_claims(transaction, keys, aliases)
        committed = {key: holder_of(claim) for key, claim in stored.items()}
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
            op = WriteOp.CHECK if holder == committed[key] else WriteOp.DELETE if holder is None else WriteOp.PUT
            transaction.stage(conditional_write(op, key, stored[key], holder))

    def _require_claims(self, deltas: Sequence[_Delta]) -> None:
        """Raise not_ready if a new value cannot be checked. Unlike a rejection, that is not recorded under a key."""
        for claims in {value.claims for delta in deltas for value in delta.added.values()}:
            if self.is_recovering or claims.index.is_rebuilding:
                raise not_ready(
                    f"the unique index {claims.index.name} of {claims.collection.name} is being rebuilt after a "
                    "recovery, and cannot check new values; retry when it is ready"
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
        changed: dict[bytes, Holder | None] = {
            key: None
            for delta in unit
            for claim_id in delta.claim_ids
            for key in self._held.get((claim_id, delta.holder.uuid), ())
            if key not in delta.after
        }
        violations = []
        for delta in unit:
            spelled = [(alias, one) for key, one in delta.added.items() for alias in self._aliases.get(key, (key,))]
            for key, value in spelled:
                holder = changed.get(key, self.holders.get(key))
                if holder is not None and holder.uuid != delta.holder.uuid:
                    if key in changed:
                        error = value.claims.collision(value.shown, holder.key, delta.holder.key)
                    else:
                        error = value.claims.violation(value.shown, holder.key)
                    violations.append((delta.origin, key, error))
                    break
            else:
                changed |= dict.fromkeys(delta.added, delta.holder)
        if not violations:
            self.holders |= changed
        return violations


def _units(deltas: list[_Delta], *, independent: bool) -> list[list[_Delta]]:
    """Group the changes that succeed or fail together, in the order of the request."""
    units: dict[int, list[_Delta]] = {}
    for delta in sorted(deltas, key=lambda delta: delta.origin):
        units.setdefault(delta.origin if independent else 0, []).append(delta)
    return list(units.values())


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
    claim_ids = [claims.index.claims.to_bytes(4) for claims in indexes]
    delta = _Delta(change.origin, Holder(change.uuid, change.name), claim_ids, set(), {}, set())
    for claims in indexes:
        # A document with too many values is older than the index, and has no claims.
        before, after = claims.values_of(old) or {}, claims.values_of(new)
        if after is None:
            raise claims.too_many_values(delta.holder.key)
        delta.after.update(after)
        if claims.index.uniqueness != Uniqueness.LOADING:
            delta.removed.update(before.keys() - after.keys())
        if claims.index.is_claiming or claims.index.is_rebuilding:
            delta.added.update({key: value for key, value in after.items() if key not in before})
    return delta
