"""Online index builds: the leader of each shard applies index definitions and backfills new indexes.

The definitions and the build cursors are in the shard's replicated state, so a new leader simply continues.
"""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Callable, Iterator, Sequence
from typing import Final, NamedTuple

from themis_server.errors import ThemisServerError
from themis_server.indexes.secondary.lookup import is_complete
from themis_server.metadata.catalog.catalog import Catalog, Collection
from themis_server.metadata.ddl.indexes import record_of
from themis_server.shard.background.step_sizes import StepSizes
from themis_server.shard.background.worklist import Worklist
from themis_server.shard.replica import Replica
from themis_server.shard.replicas import Replicas
from themis_server.statemachine.commands.command import SetIndexes, encode_command
from themis_server.statemachine.commands.moves import Phase
from themis_server.statemachine.rules import CHECKED_DAYS, COMPUTED_INDEXES, EXACT_INDEXES, INDEXES
from themis_server.storage import keys
from themis_server.storage.errors import CorruptionError

_BATCH_DOCUMENTS: Final = 128
"""The steps of small collections share a log entry up to this many. A definition counts as one."""


class _Due(NamedTuple):
    replica: Replica
    collection: Collection
    revision: int
    """That of its indexes in the catalog."""


class IndexBuilder:
    """The part of index builds that runs in the shards led here. Event loop only."""

    def __init__(self, replicas: Replicas, catalog: Catalog, sizes: StepSizes) -> None:
        self._replicas = replicas
        self._catalog = catalog
        self._sizes = sizes
        self._worklist = Worklist(replicas, catalog, lambda collection: collection.id in catalog.indexes, INDEXES)
        self._unfinished: dict[tuple[int, int], list[int]] = {}
        """By group and collection, the numbers of the indexes that the last step has left incomplete."""
        self.is_paused: Callable[[int, int], bool] = lambda _collection, _number: False

    def unfinished(self) -> set[tuple[int, int]]:
        """Return the collection ids and numbers of the indexes that need more than one step, apart from moves."""
        return {(collection, number) for (_, collection), numbers in self._unfinished.items() for number in numbers}

    def is_built_here(self, collection: int, number: int) -> bool:
        """Whether an index is complete in all of this node's replicas that may hold its collection."""
        holders = [one for one in self._replicas.by_shard.values() if one.ownership.ranges.may_hold(collection)]
        try:
            return all(is_complete(one.storage, [one.group], collection, number) for one in holders)
        except CorruptionError:  # the engine has reported it, and the job registry must go on to run the repair
            return False

    async def steps(self) -> AsyncIterator[int]:
        """Run one step in each unfinished shard, and yield its group. Failures are retried on the next run."""
        led, indexes = self._worklist.led(), self._catalog.indexes
        due = self._worklist.due() + [(replica, one) for replica in led for one in self._arriving(replica)]
        pairs = {(replica.group, one.id) for replica, one in due}
        self._unfinished = {pair: numbers for pair, numbers in self._unfinished.items() if pair in pairs}
        is_idle = True
        work = [_Due(replica, one, indexes[one.id].revision if one.id in indexes else 0) for replica, one in due]
        for batch in self._batches(work):
            attempts = list(map(self._attempt, batch))
            outcomes = [await attempts[0]] if len(batch) == 1 else await asyncio.gather(*attempts)
            is_idle &= all([outcome is False for outcome in outcomes])
            if any(outcomes):
                yield batch[0].replica.group
        if is_idle:
            self._sizes.forget()

    def _batches(self, work: Sequence[_Due]) -> Iterator[list[_Due]]:
        """Group the steps of each shard."""
        batch, documents = list[_Due](), 0
        for one in work:
            added = 1 if self._lacks_definitions(*one) else 1 + one.replica.stats(one.collection.id).entities
            if batch and (one.replica is not batch[0].replica or documents + added > _BATCH_DOCUMENTS):
                yield batch
                batch, documents = [], 0
            batch.append(one)
            documents += added
        if batch:
            yield batch

    async def _attempt(self, due: _Due) -> bool | None:
        """Return whether there was anything to do; None if that has failed."""
        try:
            has_worked = await self._step(*due)
        except ThemisServerError:
            return None
        if not has_worked and (due.replica.group, due.collection.id) not in self._unfinished:  # else it is paused
            self._worklist.finish(due.replica, due.collection)
        return has_worked

    def _lacks_definitions(self, replica: Replica, collection: Collection, revision: int) -> bool:
        if (layout := replica.indexes(collection.id)).revision >= revision:
            return False
        # The stages of a schema change leave the entries as they are, and its end sets the definitions again.
        is_staged = any([index.is_staged for index in record_of(self._catalog, collection.id).indexes])
        return not is_staged or tuple([built.index for built in layout.built]) != collection.indexes

    def _arriving(self, replica: Replica) -> list[Collection]:
        """Return the collections whose indexes only a move's cutover awaits.

        They are colocated and not owned yet, a bulk load has set indexes that the catalog still lacks, or a drop
        retains them.
        """
        if replica.view.move_phase != Phase.IMPORTING:
            return []
        catalog, owned = self._catalog, replica.ownership.ranges
        stored = [int.from_bytes(key[-4:]) for key, _ in replica.engine.scan(*keys.indexes_range(replica.group))]
        live = [
            catalog.by_id[n] for n in stored if n in catalog.by_id and not (n in catalog.indexes and owned.may_hold(n))
        ]
        return live + [catalog.drops.retained[n].collection() for n in stored if n in catalog.drops.retained]

    async def _step(self, replica: Replica, collection: Collection, revision: int) -> bool:
        """Advance a collection's indexes in one shard by one step; return whether there was anything to do."""
        if replica.view.rules < COMPUTED_INDEXES and any([index.is_computed for index in collection.indexes]):
            return False  # it is due again when the rules change
        if replica.view.rules < EXACT_INDEXES and not all([index.is_legacy for index in collection.indexes]):
            return False
        if replica.view.rules < CHECKED_DAYS and any([index.checks_days for index in collection.indexes]):
            return False
        for index in collection.global_indexes:
            if await self._step(replica, collection.copies_of(index), revision):
                return True
        if self._lacks_definitions(replica, collection, revision):
            command = SetIndexes(collection.id, revision, collection.namespace, collection.indexes)
            await replica.propose(encode_command(command))
            return True
        is_moving = replica.view.move_phase == Phase.IMPORTING  # the cutover awaits every index, also a paused one
        left = _incomplete(replica, collection)
        due = next((number for number in left if is_moving or not self.is_paused(collection.id, number)), None)
        try:
            if due is not None:
                await replica.propose(encode_command(self._sizes.next_step(collection.id, due)))
                left = _incomplete(replica, collection)
        finally:
            self._unfinished.pop((replica.group, collection.id), None)
            if left and not is_moving:
                self._unfinished[replica.group, collection.id] = left
        return due is not None


def _incomplete(replica: Replica, collection: Collection) -> list[int]:
    return [built.index.number for built in replica.indexes(collection.id).built if not built.is_complete]
