"""Batches: split by shard, run side by side, answered item by item in the order asked."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping, Sequence
from collections.abc import Set as AbstractSet
from contextlib import suppress
from typing import Final, NamedTuple

from themis_server._generated.urn import InvalidUrn, split_urn, uuid_to_bytes
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError, batch_response_limit, entity_not_found
from themis_server.gateway.commands import outcome_error
from themis_server.gateway.context import RequestContext
from themis_server.gateway.features import Feature
from themis_server.gateway.provenance import Provenance, ServedBy
from themis_server.gateway.resolve import Action, CollectionHandle, Resolver
from themis_server.gateway.router import Router
from themis_server.gateway.shards import Shards
from themis_server.gateway.write import Applied, EntityWrite, WriteOptions, WritePath
from themis_server.shard.proof import settled
from themis_server.shard.read_guard import Consistency, Need, Serve, is_strong
from themis_server.shard.refusal import Refused
from themis_server.shard.replica import Replica
from themis_server.statemachine.command import WriteOp
from themis_server.storage.pages import values_within

SLICE: Final = 500
"""After so many items others get their turn:

a batch may take a tenth of a second, and a read should not wait for it.
"""


_UUID_CHARACTERS: Final = 36
_STRONG: Final = Need()
_INVALID_DOCUMENT: Final = (ErrorCode.SCHEMA_VIOLATION, ErrorCode.DOCUMENT_TOO_LARGE)
"""Errors of items that were never proposed, and so say nothing about a replay."""


class WriteItem(NamedTuple):
    """One write of a batch; `error` if the edge has refused it already."""

    urn: str
    document: bytes = b""
    expect: tuple[int, ...] | None = None
    error: ThemisServerError | None = None
    name: str = ""
    """The name to keep with the entity; without one it keeps the name that it has."""


class ItemResult(NamedTuple):
    """The end of one item: the URN (normalised, or as sent if it is none), and a version or an error."""

    urn: str
    version: int
    error: ThemisServerError | None


ReadResult = tuple[str, bytes | None, ThemisServerError | None]
"""The end of one item of a batch read: its URN, its stored form (see storage.values), or why there is none.

A plain tuple: at 5 us an item, naming its parts would cost a twentieth of a batch.
"""


_Handles = dict[str, CollectionHandle]
"""The collections of a batch, by URN prefix."""


class _WriteGroup(NamedTuple):
    """The writes of a batch to one collection."""

    handle: CollectionHandle
    items: list[tuple[int, str]]
    """The position and the URN of each mutation."""
    mutations: list[EntityWrite]


class _Far:
    """The items of a batch read that one shard has, and that this node cannot answer at once."""

    __slots__ = ("names", "places", "positions")

    def __init__(self) -> None:
        self.positions: list[int] = []
        self.names: list[str] = []
        self.places: list[bytes] = []


class _Near:
    """The items of a batch read that this node's replicas answer, as columns."""

    __slots__ = ("collections", "keys", "names", "positions", "replicas", "room", "shard_ids")

    def __init__(self, replicas: dict[str, Replica], room: int) -> None:
        self.replicas = replicas
        self.room = room
        self.positions: list[int] = []
        self.names: list[str] = []
        self.keys: list[bytes] = []
        self.shard_ids: list[str] = []
        self.collections: dict[str, int] = {}


class Batches:
    """Reads and writes of many entities each."""

    def __init__(
        self,
        resolver: Resolver,
        router: Router,
        shards: Shards,
        writes: WritePath,
        clock: Clock,
        *,
        response_bytes_max: int,
    ) -> None:
        """Reading stops once the entities of a batch have `response_bytes_max` bytes."""
        self._resolver = resolver
        self._router = router
        self._shards = shards
        self._writes = writes
        self._now_s = clock.monotonic_s
        self._me = shards.routing.me
        self._response_bytes_max = response_bytes_max

    # Reading

    async def read(self, context: RequestContext, urns: Sequence[str]) -> tuple[list[ReadResult], Provenance]:
        """Read entities: those of this node by batched reads of storage, the others with few requests to each node."""
        results: list[ReadResult | None] = [None] * len(urns)
        sources = Provenance(self._me)
        consistency, handles = context.consistency, _Handles()
        near = _Near(self._answering(is_strong(consistency)), self._response_bytes_max)
        far: dict[str, _Far] = {}
        unknown: list[int] = []
        for start in range(0, len(urns), SLICE):
            if start:
                await asyncio.sleep(0)
            self._sort(context, handles, urns, start, results, near, far, unknown)
        if unknown:
            await self._find_collections(context, handles, urns, unknown, results, far)
        if near.positions:
            if far and not is_strong(consistency):  # these may take a while, in which what is here would get older
                await self._read_far(handles, far, consistency, results, sources)
                far = {}
            await self._read_near(near, results, far, sources)
        if far:
            await self._read_far(handles, far, consistency, results, sources)
        return [result for result in results if result is not None], sources

    def _sort(
        self,
        context: RequestContext,
        handles: _Handles,
        urns: Sequence[str],
        start: int,
        results: list[ReadResult | None],
        near: _Near,
        far: dict[str, _Far],
        unknown: list[int],
    ) -> None:
        """Tell what this node's leaders answer, whatever the level, from what others have."""
        shard_of = self._router.table.shard_for_uuid
        collections: dict[str, int | None] = {}
        for position in range(start, min(start + SLICE, len(urns))):
            text = urns[position]
            try:
                prefix, uuid = split_urn(text)
            except InvalidUrn as error:
                results[position] = (text, None, invalid_urn(error))
                continue
            try:
                collection = collections[prefix]
            except KeyError:
                handle = handles.get(prefix) or self._resolver.resolve_cached(context, prefix, Action.READ)
                collection = collections[prefix] = None if handle is None else handle.collection.id
                if handle is not None:
                    handles[prefix] = handle
            if collection is None:
                unknown.append(position)
                continue
            shard_id = shard_of(uuid)
            replica = near.replicas.get(shard_id)
            if replica is None:
                _put_far(far, shard_id, position, prefix + uuid, collection, uuid)
                continue
            near.keys.append(replica.key_prefix(collection) + uuid_to_bytes(uuid))
            near.positions.append(position)
            near.names.append(prefix + uuid)
            near.shard_ids.append(shard_id)
            near.collections[prefix] = collection

    async def _read_near(
        self, near: _Near, results: list[ReadResult | None], far: dict[str, _Far], sources: Provenance
    ) -> None:
        """Read what is here, after one wait for what its shards have to prove; what cannot be proven becomes far."""
        used = {shard_id: near.replicas[shard_id] for shard_id in set(near.shard_ids)}
        now_s = self._now_s()
        proofs = {}
        for shard_id, replica in used.items():
            if replica.view.lease_until_s <= now_s:
                with suppress(Refused):  # deposed since the items were sorted: others are asked
                    proofs[shard_id] = replica.begin_proof(_STRONG)
        if proofs:
            await settled(list(proofs.values()), None)
        proven = {shard_id for shard_id, proof in proofs.items() if not proof.cancelled() and not proof.exception()}
        for start in range(0, len(near.positions), SLICE):
            if start:
                await asyncio.sleep(0)
            self._read_slice(near, start, used, proven, results, far, sources)

    def _read_slice(
        self,
        near: _Near,
        start: int,
        used: Mapping[str, Replica],
        proven: AbstractSet[str],
        results: list[ReadResult | None],
        far: dict[str, _Far],
        sources: Provenance,
    ) -> None:
        before = {shard_id: replica.before(proven=shard_id in proven) for shard_id, replica in used.items()}
        engine = next(iter(used.values())).engine
        values, near.room = values_within(engine, near.keys[start : start + SLICE], near.room)
        end = start + len(values)
        for at in range(end, min(start + SLICE, len(near.keys))):
            results[near.positions[at]] = (near.names[at], None, batch_response_limit(self._response_bytes_max))
        # After the read, as in shard.read_guard: who has lost its lease meanwhile has to prove what it answers.
        unsure: set[str] = set()
        for shard_id, replica in used.items():
            verdict = replica.judge(_STRONG, before[shard_id])
            if isinstance(verdict, Serve):
                sources.add(ServedBy(self._me, shard_id, verdict.role, verdict.lag_ms, verdict.version))
            else:
                unsure.add(shard_id)
        sure, current = not unsure, not self._resolver.may_be_stale
        places = zip(near.positions[start:end], near.names[start:end], near.shard_ids[start:end], values, strict=True)
        for position, urn, shard_id, stored in places:
            if (sure or shard_id not in unsure) and (stored is not None or current):
                results[position] = (urn, stored, None if stored is not None else entity_not_found(urn))
            else:
                prefix, uuid = urn[:-_UUID_CHARACTERS], urn[-_UUID_CHARACTERS:]
                _put_far(far, shard_id, position, urn, near.collections[prefix], uuid)

    def _answering(self, strong: bool) -> dict[str, Replica]:
        """Return the replicas of this node that answer: those that hold a lease, and for a strong read all leaders."""
        now_s = self._now_s()
        return {
            shard_id: replica
            for shard_id, replica in self._shards.routing.replicas.by_shard.items()
            if (strong and replica.view.is_leader) or replica.view.lease_until_s > now_s
        }

    async def _find_collections(
        self,
        context: RequestContext,
        handles: _Handles,
        urns: Sequence[str],
        unknown: Sequence[int],
        results: list[ReadResult | None],
        far: dict[str, _Far],
    ) -> None:
        """Look up what this node has not heard of: it may be new, and it may be nothing."""
        texts = {position: split_urn(urns[position]) for position in unknown}
        prefixes = list({prefix for prefix, _ in texts.values()})
        looked_up = await asyncio.gather(*[self._resolve(context, prefix, Action.READ) for prefix in prefixes])
        found = dict(zip(prefixes, looked_up, strict=True))
        for position, (prefix, uuid) in texts.items():
            handle = found[prefix]
            if isinstance(handle, ThemisServerError):
                results[position] = (urns[position], None, handle)
            else:
                handle = handles.setdefault(prefix, handle)
                _put_far(far, self._router.shard_of(uuid), position, prefix + uuid, handle.collection.id, uuid)

    async def _resolve(
        self, context: RequestContext, prefix: str, action: Action
    ) -> CollectionHandle | ThemisServerError:
        try:
            return await self._resolver.resolve(context, prefix, action)
        except ThemisServerError as error:
            return error

    async def _read_far(
        self,
        handles: _Handles,
        far: dict[str, _Far],
        consistency: Consistency,
        results: list[ReadResult | None],
        sources: Provenance,
    ) -> None:
        fetched = await self._shards.read_many(
            {shard_id: b"".join(items.places) for shard_id, items in far.items()},
            consistency,
            self._response_bytes_max,
        )
        misnamed: list[tuple[str, int, str, str, int]] = []
        for shard_id, items in far.items():
            got = fetched[shard_id]
            if got.served is not None:
                sources.add(got.served)
            values = got.values
            for at, (position, urn) in enumerate(zip(items.positions, items.names, strict=True)):
                if at >= len(values):
                    assert got.error is not None
                    results[position] = (urn, None, got.error)
                    continue
                stored = values[at]
                results[position] = (urn, stored, None if stored is not None else entity_not_found(urn))
                if stored is None and got.dropped and (read := int.from_bytes(items.places[at][:4])) in got.dropped:
                    misnamed.append((shard_id, position, urn[:-_UUID_CHARACTERS], urn[-_UUID_CHARACTERS:], read))
        if misnamed:
            await self._read_renamed(handles, misnamed, consistency, results, sources)

    async def _read_renamed(
        self,
        handles: _Handles,
        misnamed: list[tuple[str, int, str, str, int]],
        consistency: Consistency,
        results: list[ReadResult | None],
        sources: Provenance,
    ) -> None:
        """Read again what was looked for in collections that were dropped: others may have their names by now.

        This node may have heard of them since, so what counts is the number of the collection that was read.
        """
        found: dict[str, int | ThemisServerError] = {}
        for prefix in {prefix for _, _, prefix, _, _ in misnamed}:
            try:
                handles[prefix] = await self._resolver.replacement(handles[prefix]) or handles[prefix]
                found[prefix] = handles[prefix].collection.id
            except ThemisServerError as error:
                found[prefix] = error
        far: dict[str, _Far] = {}
        for shard_id, position, prefix, uuid, read in misnamed:
            collection = found[prefix]
            if isinstance(collection, ThemisServerError):
                results[position] = (prefix + uuid, None, collection)
            elif collection != read:
                _put_far(far, shard_id, position, prefix + uuid, collection, uuid)
        if far:
            await self._read_far(handles, far, consistency, results, sources)

    # Writing

    async def write(
        self, context: RequestContext, op: WriteOp, items: Sequence[WriteItem], key: str | None
    ) -> tuple[list[ItemResult], bool, Provenance]:
        """Write entities independently; return the results, whether all were replayed, and the shards' versions."""
        if any([item.name for item in items]):
            self._router.require(Feature.NAMES)
        results: dict[int, ItemResult] = {}
        groups = await self._group(context, op, items, results)
        provenance, options = Provenance(self._me), WriteOptions(key, independent=True)
        written = await asyncio.gather(
            *[self._writes.write(group.handle, group.mutations, options, provenance) for group in groups]
        )
        replayed, limits = list[bool](), self._writes.commands.limits
        for group, outcomes in zip(groups, written, strict=True):
            for (position, urn), result in zip(group.items, outcomes, strict=True):
                if isinstance(result, Applied):
                    error = outcome_error(result.outcome, result.collection, urn, limits, result.write)
                    results[position] = ItemResult(urn, result.outcome.version, error)
                    replayed.append(result.replayed)
                    continue
                if result.code == ErrorCode.IDEMPOTENCY_KEY_REUSED:
                    raise result
                results[position] = ItemResult(urn, 0, result)
                if result.code not in _INVALID_DOCUMENT:
                    replayed.append(False)
        return [results[position] for position in range(len(items))], bool(replayed) and all(replayed), provenance

    async def _group(
        self, context: RequestContext, op: WriteOp, items: Sequence[WriteItem], results: dict[int, ItemResult]
    ) -> list[_WriteGroup]:
        """Group items by collection; those that cannot be written get their result."""
        action = Action.CREATE_OR_WRITE if op is WriteOp.PUT else Action.WRITE
        groups: dict[str, _WriteGroup | ThemisServerError] = {}
        unavailable: ThemisServerError | None = None  # an unavailable metadata store is tried only once
        for position, item in enumerate(items):
            if position % SLICE == SLICE - 1:
                await asyncio.sleep(0)
            try:
                prefix, uuid = split_urn(item.urn)
            except InvalidUrn as error:
                results[position] = ItemResult(item.urn, 0, invalid_urn(error))
                continue
            group = item.error or groups.get(prefix)  # an invalid item must not create its collection
            if group is None:
                handle = (
                    self._resolver.resolve_cached(context, prefix, action)
                    or unavailable
                    or await self._resolve(context, prefix, action)
                )
                group = groups[prefix] = _WriteGroup(handle, [], []) if isinstance(handle, CollectionHandle) else handle
            if isinstance(group, ThemisServerError):
                if group.code == ErrorCode.METADATA_UNAVAILABLE:
                    unavailable = group
                results[position] = ItemResult(prefix + uuid, 0, group)
                continue
            group.items.append((position, prefix + uuid))
            group.mutations.append(EntityWrite(op, uuid_to_bytes(uuid), item.document, item.expect, item.name))
        return [group for group in groups.values() if isinstance(group, _WriteGroup)]


def _put_far(far: dict[str, _Far], shard_id: str, position: int, urn: str, collection: int, uuid: str) -> None:
    items = far.get(shard_id)
    if items is None:
        items = far[shard_id] = _Far()
    items.positions.append(position)
    items.names.append(urn)
    items.places.append(collection.to_bytes(4) + uuid_to_bytes(uuid))


def invalid_urn(error: InvalidUrn) -> ThemisServerError:
    """Return the error of a text that is no URN."""
    return ThemisServerError(ErrorCode.INVALID_URN, str(error.detail), position=error.position)
