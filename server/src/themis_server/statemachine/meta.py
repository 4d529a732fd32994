"""The metadata state machine (Raft group 0): a small key-value store with revisions, transactions and leases.

Modeled on etcd: every change increments the store's revision, and each key records the revision that last modified it.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple

import msgspec

from themis_server.statemachine import version
from themis_server.statemachine.commands.command import (
    Compare,
    LeaseEnd,
    LeaseGrant,
    MetadataOp,
    MetadataTransaction,
    Result,
    TransactionResult,
    UnreadableEntry,
    decode_entry,
)
from themis_server.statemachine.commands.moves import Phase
from themis_server.statemachine.state.index_dependencies import VersionVector
from themis_server.statemachine.state.intents import Intent
from themis_server.statemachine.state.machine import load_state, save_state
from themis_server.storage import keys
from themis_server.storage.engine import Overlay, Reader
from themis_server.storage.ownership import UNASSIGNED, ShardOwnership

GROUP = 0
_LEASES = "\x00leases/"


class StoredValue(msgspec.Struct, array_like=True, frozen=True):
    """A metadata value, the revision that set it, and the lease that holds it (0 for none)."""

    value: bytes
    revision: int
    lease: int = 0


class MetadataChange(msgspec.Struct, frozen=True):
    """A change reported to watchers: the new value, or None if the key was removed."""

    key: str
    value: bytes | None
    revision: int


class Lease(NamedTuple):
    """A lease as of its last renewal. `revision` is that of its record, which each renewal rewrites."""

    number: int
    ttl_ms: int
    revision: int


class _Lease(msgspec.Struct, array_like=True, frozen=True):
    ttl_ms: int
    expires_ms: int


_encoder = msgspec.msgpack.Encoder()
_stored_decoder = msgspec.msgpack.Decoder(StoredValue)
_lease_decoder = msgspec.msgpack.Decoder(_Lease)


def read(reader: Reader, key: str) -> StoredValue | None:
    """Return a metadata value."""
    raw = reader.get(keys.metadata(key))
    return None if raw is None else _stored_decoder.decode(raw)


def read_prefix(reader: Reader, prefix: str) -> dict[str, StoredValue]:
    """Return the metadata under `prefix`, in key order."""
    start = keys.metadata(prefix)
    found = reader.scan(start, keys.after_prefix(start))
    return {key[len(keys.METADATA_PREFIX) :].decode(): _stored_decoder.decode(raw) for key, raw in found}


def read_revision(reader: Reader) -> int:
    """Return the revision of the whole store."""
    return int.from_bytes(reader.get(keys.METADATA_REVISION_KEY) or b"")


def leases(reader: Reader) -> list[Lease]:
    """Return all leases."""
    return [
        Lease(int(key[len(_LEASES) :]), _lease_decoder.decode(stored.value).ttl_ms, stored.revision)
        for key, stored in read_prefix(reader, _LEASES).items()
    ]


def expiry(lease: Lease) -> MetadataTransaction:
    """Return a transaction that marks a lease as expired, unless it has been renewed in the meantime."""
    key = _lease_key(lease.number)
    record = _encoder.encode(_Lease(lease.ttl_ms, expires_ms=0))
    return MetadataTransaction((Compare(key, lease.revision),), (MetadataOp(key, record),))


class MetadataMachine:
    """Applies the committed entries of group 0, and keeps the changes until they are collected for watchers."""

    def __init__(self, reader: Reader) -> None:
        self.state = load_state(reader, GROUP)
        self.changes: list[MetadataChange] = []

    @property
    def ownership(self) -> ShardOwnership:
        """Never assigned: the metadata is not sharded."""
        return UNASSIGNED

    @property
    def move_phase(self) -> Phase:
        """Always idle."""
        return Phase.IDLE

    @property
    def index_dependencies(self) -> Mapping[int, VersionVector]:
        """Always empty: the metadata has no indexes."""
        return {}

    @property
    def commit_vectors(self) -> None:
        """The metadata has no transactions that span groups."""
        return None

    @property
    def intents(self) -> tuple[Intent, ...]:
        """Always empty: the metadata takes no part in two-phase commit."""
        return ()

    def apply(self, index: int, term: int, payload: bytes, overlay: Overlay) -> list[Result]:
        """Apply one committed entry and return the result of each of its commands, in order."""
        results: list[Result] = []
        if payload:
            entry = decode_entry(payload)
            now_ms = version.to_unix_ms(entry.proposed)
            for command in entry.commands:
                if isinstance(command, MetadataTransaction):
                    results.append(self._transact(command, overlay))
                elif isinstance(command, LeaseGrant):
                    results.append(self._grant(command, now_ms, overlay))
                elif isinstance(command, LeaseEnd):
                    results.append(self._end(command, now_ms, overlay))
                else:
                    raise UnreadableEntry(
                        f"the metadata group received a {type(command).__name__} command, which is for data shards"
                    )
        self.state.applied_index, self.state.applied_term = index, term
        save_state(overlay, GROUP, self.state)
        return results

    def collect_changes(self) -> list[MetadataChange]:
        """Return the changes since the last call, in order."""
        changes, self.changes = self.changes, []
        return changes

    def _transact(self, command: MetadataTransaction, overlay: Overlay) -> TransactionResult:
        revision = read_revision(overlay)
        for compare in command.compares:
            stored = read(overlay, compare.key)
            if (0 if stored is None else stored.revision) != compare.revision:
                return TransactionResult(False, revision)
        if any(op.lease and read(overlay, _lease_key(op.lease)) is None for op in command.ops):
            return TransactionResult(False, revision)
        return TransactionResult(True, self._change(list(command.ops), overlay))

    def _change(self, ops: list[MetadataOp], overlay: Overlay) -> int:
        revision = read_revision(overlay) + 1
        overlay.put(keys.METADATA_REVISION_KEY, revision.to_bytes(8))
        for op in ops:
            if op.value is None:
                overlay.delete(keys.metadata(op.key))
            else:
                overlay.put(keys.metadata(op.key), _encoder.encode(StoredValue(op.value, revision, op.lease)))
            self.changes.append(MetadataChange(op.key, op.value, revision))
        return revision

    def _grant(self, command: LeaseGrant, now_ms: int, overlay: Overlay) -> TransactionResult:
        lease = command.lease
        if lease and read(overlay, _lease_key(lease)) is None:
            return TransactionResult(False, read_revision(overlay), lease)
        lease = lease or read_revision(overlay) + 1  # revisions never repeat, so neither do the numbers of leases
        record = _encoder.encode(_Lease(command.ttl_ms, now_ms + command.ttl_ms))
        return TransactionResult(True, self._change([MetadataOp(_lease_key(lease), record)], overlay), lease)

    def _end(self, command: LeaseEnd, now_ms: int, overlay: Overlay) -> TransactionResult:
        key = _lease_key(command.lease)
        stored = read(overlay, key)
        if stored is None:
            return TransactionResult(False, read_revision(overlay), command.lease)
        if command.only_if_expired and _lease_decoder.decode(stored.value).expires_ms > now_ms:
            return TransactionResult(False, read_revision(overlay), command.lease)
        held = [name for name, other in read_prefix(overlay, "").items() if other.lease == command.lease]
        return TransactionResult(
            True, self._change([MetadataOp(name, None) for name in [*held, key]], overlay), command.lease
        )


def _lease_key(lease: int) -> str:
    return f"{_LEASES}{lease}"
