"""Keeps the writes of open transactions between their statements, so that each statement sends only the new ones.

The client has them all, so an entry may be lost at any time. Each statement that succeeds gives its entry a new random
key: a client that presents it has received that statement's reads, and a repeated request cannot apply a write twice.
"""

from __future__ import annotations

import secrets
from collections.abc import Awaitable, Callable, Iterator, Mapping, Sequence
from typing import Final, NamedTuple, TypeVar

from cachetools import FIFOCache

from themis_server._generated.urn import UrnPrefix, uuid_from_bytes
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.transactions.operations import TransactionItem
from themis_server.gateway.transactions.pending_writes import PendingWrites, ReplayContext
from themis_server.query.commit.pending import OpenTransaction, parse_write_set_name
from themis_server.query.store import Collection
from themis_server.query.writes.placeholders import PREFIXES
from themis_server.storage.writes import Write, WriteOp

T = TypeVar("T")

OPERATIONS_MIN: Final = 8
"""Fewer writes, below `_BYTES_MIN`, are as cheap to send again."""
_BYTES_MIN: Final = 16 << 10
_CAPACITY_BYTES: Final = 64 << 20
_IDLE_S: Final = 10.0
"""The commit may go to another node, so only time tells that a transaction has ended."""
_RANDOM_BYTES: Final = 4096


class _CachedWrites(NamedTuple):
    writes: PendingWrites
    applied: int
    """How many operations of the next request it already has, from statements that have failed."""
    memory_bytes: int
    used_s: float


class WriteSetCache:
    """Runs statements on top of the writes of their transactions. Event loop only."""

    def __init__(self, node: ReplayContext, clock: Clock) -> None:
        self._node = node
        self._now_s = clock.monotonic_s
        self._prefixes = _random_prefixes()
        self._entries = FIFOCache[str, _CachedWrites](_CAPACITY_BYTES, getsizeof=lambda entry: entry.memory_bytes)
        """A statement takes its entry out, so the first is the least recently used."""

    async def run(
        self,
        context: RequestContext,
        write_set: str,
        operations: Sequence[TransactionItem],
        read_count: int,
        statement: Callable[[OpenTransaction], Awaitable[T]],
    ) -> T:
        """Run a statement after the writes that `write_set` names, if any, and `operations`.

        Raises:
            ThemisServerError: write_set_unknown, or as `PendingWrites.extend` and the statement do.
        """
        if not write_set and not operations:
            return await statement(OpenTransaction(next(self._prefixes), read_count=read_count))
        key, has_reported_bases = parse_write_set_name(write_set)
        if write_set:
            entry = self._entries.pop(key, None)
            if entry is None or entry.applied > len(operations) or not await entry.writes.is_current(context):
                detail = "this node has not cached the transaction's writes; send all operations, without write_set"
                raise ThemisServerError(ErrorCode.WRITE_SET_UNKNOWN, detail)
            writes, applied = entry.writes, entry.applied
            if not applied:
                writes.acknowledge(has_reported_bases)
        else:
            is_large = len(operations) >= OPERATIONS_MIN or sum([len(one.document) for one in operations]) >= _BYTES_MIN
            writes, applied = self._begin(context, is_cached=is_large), 0
        await writes.extend(context, operations[applied:])
        next_key = secrets.token_hex(16) if writes.is_cached else ""
        try:
            result = await statement(writes.for_statement(read_count, next_key))
        except ThemisServerError:
            self._keep(key, writes, len(operations))
            raise
        self._keep(next_key, writes, 0)
        return result

    async def replay(
        self, context: RequestContext, collections: Mapping[int, Collection], steps: Sequence[Write]
    ) -> OpenTransaction:
        """Return what the steps of a script leave; one without a document deletes. They are not cached."""
        prefixes = {number: UrnPrefix(one.model, one.namespace, one.name).text for number, one in collections.items()}
        operations = []
        for step in steps:
            op = WriteOp.PUT if step.document else WriteOp.DELETE
            urn = prefixes[step.collection] + uuid_from_bytes(step.uuid)
            operations.append(TransactionItem(op, urn, step.document, name=step.name, is_update=True))
        writes = self._begin(context, is_cached=False)
        await writes.extend(context, operations)
        return writes.for_statement(0, "")

    def _begin(self, context: RequestContext, *, is_cached: bool) -> PendingWrites:
        viewer = self._node.service.viewer_of(context.principal)
        return PendingWrites(self._node, next(self._prefixes), viewer, is_cached=is_cached)

    def _keep(self, key: str, writes: PendingWrites, applied: int) -> None:
        now_s = self._now_s()
        while (oldest := next(iter(self._entries.items()), None)) and oldest[1].used_s + _IDLE_S < now_s:
            del self._entries[oldest[0]]
        if key and (size := writes.memory_bytes) <= _CAPACITY_BYTES:
            self._entries[key] = _CachedWrites(writes, applied, size, now_s)


def _random_prefixes() -> Iterator[int]:
    """Yield prefixes that no document can anticipate, with one system call for many."""
    while True:
        for number in memoryview(secrets.token_bytes(_RANDOM_BYTES)).cast("Q"):
            yield PREFIXES[number % len(PREFIXES)]
