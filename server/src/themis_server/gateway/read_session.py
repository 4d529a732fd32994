"""What one query reads by key, and how fresh that has to be.

A strong read proves once for each shard that it is current. Whatever the query reads of that shard afterwards includes
what the proof was about, so any replica that has come as far may answer it.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Sequence
from functools import lru_cache, partial
from typing import Final, TypeVar

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode
from themis_server.gateway.provenance import Provenance, ServedBy
from themis_server.gateway.router import Router
from themis_server.gateway.shards import Shards, is_strong, need_of
from themis_server.gateway.snapshot import Here
from themis_server.indexes.secondary.entries import Span
from themis_server.indexes.secondary.lookup import Pairs, lookup_documents
from themis_server.metadata import catalog
from themis_server.query.store import Collection
from themis_server.shard.read_guard import STRONG, Before, Consistency, Level, Need
from themis_server.shard.refusal import Refused
from themis_server.shard.replica import Replica

T = TypeVar("T")

UUID_BYTES: Final = 16
_FETCHED_BYTES_MAX: Final = 8 << 20
_collection: Final = lru_cache(1024)(Collection)
"""The same object each time: that two of them are the same is then seen at once."""


class NotProven(Exception):
    """What is here may be read once it is known to be current: see `Reads.prove_here`."""


class Reads:
    """Reads entities for one query, and remembers what it has seen of each shard."""

    def __init__(self, router: Router, shards: Shards, asked: Consistency) -> None:
        self._router = router
        self._shards = shards
        self._asked = asked
        self._is_strong = is_strong(asked)
        self.session = dict(asked.session)
        """What later reads have to include."""
        self._proven: set[str] = set()
        self.sources = Provenance(shards.routing.me)
        """Who answered, and what was seen of each shard."""

    def consistency(self, *shard_ids: str) -> Consistency:
        """Return how fresh the next read of some shards has to be."""
        if self._is_strong and not self._proven.issuperset(shard_ids):
            return self._asked
        level = Level.EVENTUAL if self._is_strong else self._asked.level
        return Consistency(level, self._asked.max_lag_ms, self.session)

    def refresh(self) -> None:
        """Have the reads from now on include all that is acknowledged by now, whatever was asked for."""
        self._asked, self._is_strong = STRONG, True
        self._proven.clear()

    def saw(self, served: ServedBy) -> None:
        """Take note of an answer."""
        self.sources.add(served)
        if self._is_strong:
            self._proven.add(served.shard_id)
            if served.version > self.session.get(served.shard_id, 0):
                self.session[served.shard_id] = served.version

    def fetch_now(self, collection: Collection, uuids: Sequence[bytes]) -> list[bytes] | None:
        """Return entities that are there and that this node may answer without waiting; None if not all are."""
        found: list[bytes] = []
        me = self.sources.local_node_id
        for uuid in uuids:
            replica = self._router.replica_of(uuid_from_bytes(uuid))
            if replica is None:
                return None
            if self._is_strong and (stored := replica.get_by_lease(collection.id, uuid)) is not None:
                found.append(stored)
                self.saw(ServedBy(me, replica.shard_id, "leader", 0, replica.view.version_ahead))
                continue
            need = need_of(replica.shard_id, self.consistency(replica.shard_id))
            try:
                done = replica.read_now(partial(replica.get, collection.id, uuid), need)
            except Refused:
                return None
            stored, served = done or (None, None)
            if stored is None or served is None:
                return None
            found.append(stored)
            self.saw(ServedBy(me, replica.shard_id, served.role, served.lag_ms, served.version))
        return found

    def found_now(self, collection: Collection, index: int, spans: Sequence[Span], count_max: int) -> Pairs | None:
        """Return the entities with entries in some spans of an index, as a scan would.

        None if this node cannot say it, or they are more than `count_max`.

        Raises:
            NotProven: it can, after a wait.
        """

        def read(replicas: Sequence[Replica]) -> Pairs | None:
            shards = [replica.group for replica in replicas]
            return lookup_documents(replicas[0].engine, shards, collection.id, index, spans, count_max)

        return self.all_now(collection, read)

    def all_now(self, collection: Collection, read_all: Callable[[Sequence[Replica]], T | None]) -> T | None:
        """Return what is read of a collection from replicas of all shards at once; None if that cannot be done here.

        Raises:
            NotProven: it can, after a wait.
        """
        replicas = self._shards.routing.all_here()
        if replicas is None:
            return None
        begun: list[tuple[Replica, Need, Before]] = []
        same = None if self.session or self._proven else need_of("", self._asked)
        for replica in replicas:
            need = same or need_of(replica.shard_id, self.consistency(replica.shard_id))
            before = replica.begin_read(need)
            if before is None:
                raise NotProven
            begun.append((replica, need, before))
        found, seen = read_all(replicas), list[ServedBy]()
        try:
            for replica, need, before in begun:
                read = replica.end_read(need, before)
                if read is None:
                    raise NotProven
                seen.append(
                    ServedBy(self.sources.local_node_id, replica.shard_id, read.role, read.lag_ms, read.version)
                )
        except Refused:
            return None
        if len(self._shards.routing.topology.current.nodes) > 1 and any(
            [one.is_dropped(collection.id) for one in replicas]
        ):
            return None  # this node has yet to hear of it, and of what has the name now
        if found is not None:
            for served in seen:
                self.saw(served)
        return found

    async def prove_here(self, here: Here, shards: Container[int], timeout_s: float) -> tuple[Replica, ...]:
        """Return the replicas of this node, of some shards, that are proven as current as they need to be."""
        wanted = [
            (replica, need_of(shard_id, self.consistency(shard_id)))
            for shard_id, replica in self._shards.routing.replicas.by_shard.items()
            if replica.group in shards
        ]
        found = await here.readable(wanted, timeout_s)
        for served in found.values():
            self.saw(served)
        return tuple(found)

    async def fetch(self, collection: Collection, uuids: bytes) -> list[bytes | None]:
        """Return entities in the order asked, fewer if they are too large; raises `ThemisServerError`."""
        values, dropped = await self._read(collection, uuids)
        if dropped and (instead := await self.replaced(collection)) is not None:
            values, _ = await self._read(instead, uuids)
        return values

    async def _read(self, collection: Collection, uuids: bytes) -> tuple[list[bytes | None], bool]:
        """Return entities, and whether the collection was dropped."""
        shard_of, prefix = self._router.shard_of, collection.id.to_bytes(4)
        wanted: dict[str, list[bytes]] = {}
        order: list[str] = []
        for at in range(0, len(uuids), UUID_BYTES):
            uuid = uuids[at : at + UUID_BYTES]
            shard = shard_of(uuid_from_bytes(uuid))
            wanted.setdefault(shard, []).append(prefix + uuid)
            order.append(shard)
        places = {shard: b"".join(some) for shard, some in wanted.items()}
        fetched = await self._shards.read_many(places, self.consistency(*wanted), _FETCHED_BYTES_MAX)
        for got in fetched.values():
            if got.served is not None:
                self.saw(got.served)
        found = {shard: iter(got.values) for shard, got in fetched.items()}
        values: list[bytes | None] = []
        nothing = object()
        for shard in order:
            value = next(found[shard], nothing)
            if value is nothing:  # the answer is full, or the shard cannot be read
                error = fetched[shard].error
                if error is not None and (error.code != ErrorCode.BATCH_RESPONSE_LIMIT or not values):
                    raise error
                break
            values.append(value)  # type: ignore[arg-type]
        return values, any(collection.id in got.dropped for got in fetched.values())

    async def replaced(self, collection: Collection) -> Collection | None:
        """Return the collection that has the name of one that a shard says was dropped; None if it is that one yet.

        Raises:
            ThemisServerError: there is none.
        """
        router = self._router
        old = await router.named(collection.namespace, collection.name)
        if old.id == collection.id:
            await router.renewed(old)
        new = await router.named(collection.namespace, collection.name)
        return None if new.id == collection.id else as_known(new)


def _key(found: catalog.Collection) -> tuple[str, ...]:
    """Return what keys are made of, if that is for the query to do."""
    return () if found.schema is None or found.schema.generates_keys else found.schema.primary_key


def as_known(found: catalog.Collection, *, finds_rows: bool = True) -> Collection:
    """Return a collection as queries know it; `finds_rows`: by its primary key, where that leads to all rows."""
    schema = found.schema
    row = schema.primary_key if finds_rows and schema is not None and schema.all_conform else ()
    return _collection(found.id, found.name, found.namespace, found.record.model, found.indexes, _key(found), row)
