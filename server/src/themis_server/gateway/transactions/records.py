"""Small replicated records with compare-and-swap, for query idempotency journals and locks."""

from __future__ import annotations

from themis_server.errors import ThemisServerError
from themis_server.gateway.documents.commands import digest, rules_too_old
from themis_server.gateway.request.idempotency_keys import SERVER_POOL
from themis_server.gateway.routing.router import Router
from themis_server.gateway.transactions.service import Identity, unwrap_value, wrap_value
from themis_server.gateway.writes.path import WritePath
from themis_server.statemachine.commands.command import CompareAndSwap, Mutate, MutateResult, Status, Write, WriteOp
from themis_server.statemachine.idempotency.idempotency import checksum
from themis_server.storage.placement import PlacementKey, slot_key


def identity_of(name: str, fingerprint: bytes, slot: int | None = None) -> Identity:
    """Return where a record is stored. A transaction with this identity creates it, or is replayed if it exists."""
    if slot is not None:  # its own digest: records of one name in two slots may meet in one shard
        return Identity(digest(f"record in {slot}\n{name}"), fingerprint, slot_key(slot))
    place = digest(f"record\n{name}")
    return Identity(place, fingerprint, PlacementKey(place))


class Records:
    """Each record is stored like an idempotency key, in the shard that owns the hash of its name, or its slot."""

    def __init__(self, router: Router, writes: WritePath) -> None:
        self._router = router
        self._writes = writes

    async def swap(
        self,
        name: str,
        fingerprint: bytes,
        expected: bytes | None,
        wanted: bytes,
        slot: int | None = None,
        pool: bytes = SERVER_POOL,
    ) -> bytes:
        """Set a record if it has the expected value (None: only read it); return its value afterwards, empty if absent.

        Raises:
            ThemisServerError: idempotency_key_reused, if it was created with another fingerprint; or the shard's error.
        """
        (place, _, anchor), limits = identity_of(name, fingerprint, slot), self._writes.commands.limits
        swap = CompareAndSwap(b"" if expected is None else checksum(wrap_value(expected)), wrap_value(wanted))

        async def attempt(table_epoch: int) -> MutateResult:
            command = Mutate(
                (Write(WriteOp.CHECK, 0, anchor, b""),),  # makes the shard check that it owns the hash
                limits.document_bytes_max,
                place,
                fingerprint,
                self._writes.commands.now_ms() + limits.idempotency_retention_ms,
                limits.idempotency_records_max,
                table_epoch=table_epoch,
                swap=swap,
                pool=limits.pool(pool),
                retention_ms=limits.idempotency_retention_ms,
            )
            proposed = await self._writes.propose_one(self._router.owner(anchor), command)
            if isinstance(proposed, ThemisServerError):
                raise proposed
            return proposed[0]

        result = await self._writes.retrier.follow_moves(attempt)
        (outcome,) = result.outcomes
        if outcome.status == Status.RULES_TOO_OLD:
            raise rules_too_old()
        return wanted if outcome.status == Status.CHECKED else unwrap_value(result.value)
