"""Batch reads and writes: split by shard, run concurrently, with one result per item in request order."""

from __future__ import annotations

import asyncio
from collections import defaultdict
from collections.abc import Mapping, Sequence
from collections.abc import Set as AbstractSet
from typing import Final

import msgspec

from themis_server._generated.urn import InvalidUrn, split_urn, uuid_to_bytes
from themis_server.errors import ErrorCode, ThemisServerError, batch_response_limit, entity_not_found, invalid_urn
from themis_server.gateway.documents.commands import outcome_error
from themis_server.gateway.entities.batch_writes import INVALID_DOCUMENT, BatchWriter, WriteGroup
from themis_server.gateway.entities.urn_columns import UrnColumns
from themis_server.gateway.pacer import SLICE
from themis_server.gateway.request.bindings import batch_bindings
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.provenance import Provenance, ServedBy
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, Resolver
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.transactions.foreign_keys.write_order import prerequisites
from themis_server.gateway.writes.path import Applied, ItemResult
from themis_server.query.policies.compiled import CompiledRestriction, read_filter
from themis_server.schema.writer_schema import Shape
from themis_server.shard.consistency.barriers import wait_for_barriers
from themis_server.shard.consistency.read_guard import Consistency, Level, ReadGrant, ReadRequirement, is_strong
from themis_server.shard.replica import BARRIER_WAIT_S, Replica, owned_rows
from themis_server.statemachine.commands.command import SUCCEEDED, Write, WriteOp
from themis_server.storage.errors import CorruptionError
from themis_server.storage.ownership import ShardOwnership
from themis_server.storage.pages import values_within
from themis_server.storage.placement import placement_key, placement_text

_UUID_CHARACTERS: Final = 36
_FOLLOWER_READS_MIN: Final = 8
"""From so many keys on, one barrier for all local replicas costs less than a request to each leader."""


class WriteItem(msgspec.Struct, frozen=True):
    """One write of a batch; `error` is set if the API layer has already rejected it."""

    urn: str
    document: bytes = b""
    expect: tuple[int, ...] | None = None
    error: ThemisServerError | None = None
    name: str = ""
    """The name to store with the entity; if empty, it keeps the one it has."""


ReadResult = tuple[str, bytes | None, ThemisServerError | None]
"""The result of one read: its URN, its stored form (see `storage.values`), or an error.

A plain tuple: at 5 us an item, a named one would cost 5 % of a batch.
"""


_Handles = dict[str, CollectionHandle]
"""The collections of a batch, by URN prefix."""


class _RemoteReads:
    """The reads of one shard that go through the dispatcher."""

    __slots__ = ("names", "places", "positions")

    def __init__(self) -> None:
        self.positions: list[int] = []
        self.names: list[str] = []
        self.places: list[bytes] = []


class _LocalReads:
    """The reads that local replicas serve, as parallel lists."""

    __slots__ = ("bytes_left", "collections", "keys", "names", "positions", "replicas", "shard_ids")

    def __init__(self, replicas: dict[str, Replica], bytes_left: int) -> None:
        self.replicas = replicas
        self.bytes_left = bytes_left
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
        shards: Shards,
        writer: BatchWriter,
        *,
        response_bytes_max: int,
    ) -> None:
        """Reading stops once the entities of a batch have `response_bytes_max` bytes."""
        self._resolver = resolver
        self._shards = shards
        self._writer = writer
        self._me = shards.routing.me
        self._response_bytes_max = response_bytes_max

    # Reading

    async def read(self, context: RequestContext, urns: Sequence[str]) -> tuple[list[ReadResult], Provenance]:
        """Read what the caller sees of entities: local ones in batches, the others with few requests to each node.

        Raises:
            ThemisServerError: snapshot_lost. It fails all items, because a retry of some would read another snapshot.
        """
        results: list[ReadResult | None] = [None] * len(urns)
        provenance = Provenance(self._me)
        consistency, handles = context.consistency, _Handles()
        replicas = (
            {} if consistency.level == Level.SNAPSHOT else self._local_replicas(is_strong(consistency), len(urns))
        )
        local = _LocalReads(replicas, self._response_bytes_max)
        remote: dict[str, _RemoteReads] = {}
        unknown: list[int] = []
        for start in range(0, len(urns), SLICE):
            if start:
                await asyncio.sleep(0)
            self._route(context, handles, urns, start, results, local, remote, unknown)
        if unknown:
            await self._find_collections(context, handles, urns, unknown, results, remote)
        if local.positions:
            if remote and not is_strong(consistency):  # remote reads first, or local results would age meanwhile
                await self._read_remote(handles, remote, consistency, results, provenance)
                remote = {}
            await self._read_local(local, results, remote, provenance)
        if remote:
            await self._read_remote(handles, remote, consistency, results, provenance)
        found = [result for result in results if result is not None]
        if consistency.level == Level.SNAPSHOT:
            for _, _, error in found:
                if error is not None and error.code == ErrorCode.SNAPSHOT_LOST:
                    raise error
        filters = {prefix: rows for prefix, handle in handles.items() if (rows := read_filter(handle.restriction))}
        for start in range(0, len(found), SLICE) if filters else ():
            if start:
                await asyncio.sleep(0)
            found[start : start + SLICE] = [_visible(filters, result) for result in found[start : start + SLICE]]
        return found, provenance

    def _route(
        self,
        context: RequestContext,
        handles: _Handles,
        urns: Sequence[str],
        start: int,
        results: list[ReadResult | None],
        local: _LocalReads,
        remote: dict[str, _RemoteReads],
        unknown: list[int],
    ) -> None:
        """Separate the reads that local replicas serve from the others."""
        shard_of = self._shards.routing.shard_map_for(context.consistency).shard_of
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
                handle = handles.get(prefix) or self._resolver.resolve_cached(
                    context, prefix, Action.READ, enforces=True
                )
                collection = collections[prefix] = None if handle is None else handle.collection.id
                if handle is not None:
                    handles[prefix] = handle
            if collection is None:
                unknown.append(position)
                continue
            shard_id = shard_of(placement_text(collection, uuid))
            replica = local.replicas.get(shard_id)
            if replica is None:
                _add_remote(remote, shard_id, position, prefix + uuid, collection, uuid)
                continue
            local.keys.append(replica.key_prefix(collection) + uuid_to_bytes(uuid))
            local.positions.append(position)
            local.names.append(prefix + uuid)
            local.shard_ids.append(shard_id)
            local.collections[prefix] = collection

    async def _read_local(
        self,
        local: _LocalReads,
        results: list[ReadResult | None],
        remote: dict[str, _RemoteReads],
        provenance: Provenance,
    ) -> None:
        """Read locally after one wait for all read barriers; reads whose barrier fails become remote."""
        used = {shard_id: local.replicas[shard_id] for shard_id in set(local.shard_ids)}
        need, proofs = ReadRequirement(collections=local.collections.values()), {}
        for shard_id, replica in used.items():
            if not replica.is_current:
                wait_s = None if replica.view.is_leader else BARRIER_WAIT_S  # after that, its leader is asked
                proofs[shard_id] = replica.begin_barrier(need, must_lead=False, timeout_s=wait_s)
        if proofs:
            await wait_for_barriers(list(proofs.values()), None)
        proven = {shard_id for shard_id, proof in proofs.items() if not proof.cancelled() and not proof.exception()}
        for start in range(0, len(local.positions), SLICE):
            if start:
                await asyncio.sleep(0)
            self._read_slice(local, start, used, proven, results, remote, provenance)

    def _read_slice(
        self,
        local: _LocalReads,
        start: int,
        used: Mapping[str, Replica],
        proven: AbstractSet[str],
        results: list[ReadResult | None],
        remote: dict[str, _RemoteReads],
        provenance: Provenance,
    ) -> None:
        before = {shard_id: replica.capture_start(confirmed=shard_id in proven) for shard_id, replica in used.items()}
        owned = [(replica.group, before[shard_id].ownership) for shard_id, replica in used.items()]
        engine = owned_rows(next(iter(used.values())).storage, owned)
        wanted, invalid = local.keys[start : start + SLICE], set[str]()
        try:
            values, local.bytes_left = values_within(engine, wanted, local.bytes_left)
        except CorruptionError:  # other replicas serve them
            values, invalid = [None] * len(wanted), set(used)
        end = start + len(values)
        for at in range(end, min(start + SLICE, len(local.keys))):
            results[local.positions[at]] = (local.names[at], None, batch_response_limit(self._response_bytes_max))
        # The read guard runs after the read: the shard may have changed meanwhile.
        need = ReadRequirement(collections=local.collections.values(), is_stamped=True)
        for shard_id, replica in used.items():
            verdict = replica.check_read(need, before[shard_id])
            if isinstance(verdict, ReadGrant):
                provenance.add(
                    ServedBy(self._me, shard_id, verdict.role, verdict.lag_ms, verdict.version, (), verdict.stamps)
                )
            else:
                invalid.add(shard_id)
        all_valid, current = not invalid, not self._resolver.may_be_stale
        places = zip(
            local.positions[start:end], local.names[start:end], local.shard_ids[start:end], values, strict=True
        )
        for position, urn, shard_id, stored in places:
            is_final = stored is not None or (current and _owns(before[shard_id].ownership, local.collections, urn))
            if is_final and (all_valid or shard_id not in invalid):
                results[position] = (urn, stored, None if stored is not None else entity_not_found(urn))
            else:
                prefix, uuid = urn[:-_UUID_CHARACTERS], urn[-_UUID_CHARACTERS:]
                _add_remote(remote, shard_id, position, urn, local.collections[prefix], uuid)

    def _local_replicas(self, strong: bool, count: int) -> dict[str, Replica]:
        """Return the local replicas to try: sole voters and, for a strong read, leaders or even all."""
        if strong and count >= _FOLLOWER_READS_MIN:
            return dict(self._shards.routing.replicas.by_shard)
        return {
            shard_id: replica
            for shard_id, replica in self._shards.routing.replicas.by_shard.items()
            if (strong and replica.view.is_leader) or replica.view.leads_alone
        }

    async def _find_collections(
        self,
        context: RequestContext,
        handles: _Handles,
        urns: Sequence[str],
        unknown: Sequence[int],
        results: list[ReadResult | None],
        remote: dict[str, _RemoteReads],
    ) -> None:
        """Resolve the collections that this node's catalog lacks."""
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
                shard_id = self._owner(context.consistency, handle.collection.id, uuid)
                _add_remote(remote, shard_id, position, prefix + uuid, handle.collection.id, uuid)

    def _owner(self, consistency: Consistency, collection: int, uuid: str) -> str:
        return self._shards.routing.shard_map_for(consistency).shard_of(placement_text(collection, uuid))

    async def _resolve(
        self, context: RequestContext, prefix: str, action: Action
    ) -> CollectionHandle | ThemisServerError:
        try:
            return await self._resolver.resolve(context, prefix, action, enforces=True)
        except ThemisServerError as error:
            return error

    async def _read_remote(
        self,
        handles: _Handles,
        remote: dict[str, _RemoteReads],
        consistency: Consistency,
        results: list[ReadResult | None],
        provenance: Provenance,
    ) -> None:
        fetched = await self._shards.read_many(
            {shard_id: b"".join(items.places) for shard_id, items in remote.items()},
            consistency,
            self._response_bytes_max,
        )
        dropped: list[tuple[int, str, str, int]] = []
        for shard_id, items in remote.items():
            result = fetched[shard_id]
            if result.served is not None:
                provenance.add(result.served)
            values = result.values
            for at, (position, urn) in enumerate(zip(items.positions, items.names, strict=True)):
                if at >= len(values):
                    assert result.error is not None
                    results[position] = (urn, None, result.error)
                    continue
                stored = values[at]
                results[position] = (urn, stored, None if stored is not None else entity_not_found(urn))
                if (
                    stored is None
                    and result.dropped
                    and (read := int.from_bytes(items.places[at][:4])) in result.dropped
                ):
                    dropped.append((position, urn[:-_UUID_CHARACTERS], urn[-_UUID_CHARACTERS:], read))
        if dropped:
            await self._read_replacements(handles, dropped, consistency, results, provenance)

    async def _read_replacements(
        self,
        handles: _Handles,
        dropped: list[tuple[int, str, str, int]],
        consistency: Consistency,
        results: list[ReadResult | None],
        provenance: Provenance,
    ) -> None:
        """Repeat reads of dropped collections in the collections that have their names now."""
        found: dict[str, int | ThemisServerError] = {}
        for prefix in {prefix for _, prefix, _, _ in dropped}:
            try:
                handles[prefix] = await self._resolver.replacement(handles[prefix]) or handles[prefix]
                found[prefix] = handles[prefix].collection.id
            except ThemisServerError as error:
                found[prefix] = error
        remote: dict[str, _RemoteReads] = {}
        for position, prefix, uuid, read in dropped:
            collection = found[prefix]
            if isinstance(collection, ThemisServerError):
                results[position] = (prefix + uuid, None, collection)
            elif collection != read:
                shard_id = self._owner(consistency, collection, uuid)
                _add_remote(remote, shard_id, position, prefix + uuid, collection, uuid)
        if remote:
            await self._read_remote(handles, remote, consistency, results, provenance)

    # Writing

    async def write(
        self,
        context: RequestContext,
        op: WriteOp,
        items: Sequence[WriteItem],
        key: str | None,
        writer: Shape | None = None,
    ) -> tuple[list[ItemResult], bool, Provenance]:
        """Write entities independently; return the results, whether all were replayed, and the shards' versions."""
        context, urns = msgspec.structs.replace(context, bindings=batch_bindings()), UrnColumns()
        for start in range(0, len(items), SLICE):
            if start:
                await asyncio.sleep(0)
            urns.extend([item.urn for item in items[start : start + SLICE]])
        groups, errors = await self._group(context, op, items, urns)
        provenance, replayed, versions = Provenance(self._me), set[bool](), [0] * len(items)
        named = set(filter(None, urns.prefixes)) | {urns.texts[at][:-_UUID_CHARACTERS] for at in urns.errors}
        written = await self._writer.write(groups, sorted(set(map(str.lower, named))), key, provenance, writer)
        for at, result in written.items():
            if isinstance(result, Applied):
                outcome = result.outcome
                versions[at] = outcome.version
                replayed.add(result.replayed)
                if outcome.status not in SUCCEEDED:
                    limits = self._writer.limits
                    errors[at] = outcome_error(outcome, result.collection, urns.texts[at], limits, result.write)
                continue
            if result.code == ErrorCode.IDEMPOTENCY_KEY_REUSED:
                raise result
            errors[at] = result
            if result.replayed or result.code not in INVALID_DOCUMENT:
                replayed.add(result.replayed)
        provenance.has_replays = True in replayed
        return list(map(ItemResult, urns.texts, versions, errors)), replayed == {True}, provenance

    def is_ordered(self, context: RequestContext, op: WriteOp, results: Sequence[ItemResult]) -> bool:
        """Whether constraints make the order of such writes matter, among the collections that a batch has written."""
        prefixes = {result.urn[:-_UUID_CHARACTERS] for result in results if result.error is None}
        handles = [self._resolver.resolve_cached(context, prefix, Action.WRITE, enforces=True) for prefix in prefixes]
        collections, deletes = [handle.collection for handle in handles if handle is not None], op is WriteOp.DELETE
        if len(collections) < len(handles) or (not deletes and any([one.unique for one in collections])):
            return True
        return any(
            prerequisites(self._resolver.foreign_keys, [one.id for one in collections], deletes=deletes).values()
        )

    async def _group(
        self, context: RequestContext, op: WriteOp, items: Sequence[WriteItem], urns: UrnColumns
    ) -> tuple[list[WriteGroup], list[ThemisServerError | None]]:
        """Group items by collection; also return for each item why it cannot be written, or None."""
        errors = [item.error for item in items]
        for at, invalid in urns.errors.items():
            errors[at] = invalid_urn(invalid)
        by_prefix: dict[str, list[int]] = defaultdict(list)
        for at, prefix in enumerate(urns.prefixes):
            if errors[at] is None:  # an invalid item must not create its collection
                by_prefix[prefix].append(at)
        action = Action.CREATE_OR_WRITE if op is WriteOp.PUT else Action.WRITE
        groups: list[WriteGroup] = []
        unavailable: ThemisServerError | None = None  # an unavailable metadata store is tried only once
        for count, (prefix, positions) in enumerate(by_prefix.items(), 1):
            if count % SLICE == 0:
                await asyncio.sleep(0)
            handle = (
                self._resolver.resolve_cached(context, prefix, action, enforces=True)
                or unavailable
                or await self._resolve(context, prefix, action)
            )
            if isinstance(handle, CollectionHandle):
                groups.append(_write_group(handle, op, positions, items, urns.uuids))
                continue
            if handle.code == ErrorCode.METADATA_UNAVAILABLE:
                unavailable = handle
            for at in positions:
                errors[at] = handle
        return groups, errors


def _write_group(
    handle: CollectionHandle, op: WriteOp, positions: list[int], items: Sequence[WriteItem], uuids: Sequence[bytes]
) -> WriteGroup:
    collection, code = handle.collection.id, int(op)  # each write is encoded three times, and an enum slowly
    writes = [
        Write(code, collection, uuids[at], items[at].document, items[at].expect, True, items[at].name)
        for at in positions
    ]
    return WriteGroup(handle, positions, writes)


def _owns(ownership: ShardOwnership, collections: Mapping[str, int], urn: str) -> bool:
    prefix, uuid = urn[:-_UUID_CHARACTERS], urn[-_UUID_CHARACTERS:]
    return placement_key(collections[prefix], uuid_to_bytes(uuid)) in ownership.ranges


def _visible(filters: Mapping[str, CompiledRestriction], result: ReadResult) -> ReadResult:
    urn, stored, _ = result
    if stored is None or (rows := filters.get(urn[:-_UUID_CHARACTERS])) is None:
        return result
    shown = rows.visible(uuid_to_bytes(urn[-_UUID_CHARACTERS:]), stored)
    return urn, shown, entity_not_found(urn) if shown is None else None


def _add_remote(
    remote: dict[str, _RemoteReads], shard_id: str, position: int, urn: str, collection: int, uuid: str
) -> None:
    items = remote.get(shard_id)
    if items is None:
        items = remote[shard_id] = _RemoteReads()
    items.positions.append(position)
    items.names.append(urn)
    items.places.append(collection.to_bytes(4) + uuid_to_bytes(uuid))
