"""Online index builds: the leader of each shard applies index definitions and backfills new indexes.

The definitions and the build cursors are in the shard's replicated state, so a new leader simply continues.
"""

from __future__ import annotations

from collections.abc import AsyncIterator

from themis_server.errors import ThemisServerError
from themis_server.metadata.catalog import Catalog, Collection
from themis_server.shard.replica import Replica
from themis_server.shard.replicas import Replicas
from themis_server.shard.step_sizes import StepSizes
from themis_server.statemachine.command import SetIndexes, encode_command
from themis_server.statemachine.rules import INDEXES
from themis_server.storage.keys import METADATA_GROUP


class IndexBuilder:
    """The background job that builds indexes. Event loop only."""

    def __init__(self, replicas: Replicas, catalog: Catalog, sizes: StepSizes) -> None:
        self._replicas = replicas
        self._catalog = catalog
        self._sizes = sizes
        self._done: dict[tuple[int, int], tuple[int, int]] = {}
        """The (revision, rules version) at which the indexes of each (shard, collection) led here were complete."""

    async def steps(self) -> AsyncIterator[float]:
        """Run one step in each unfinished shard; after each, yield about how many steps this node applies meanwhile.

        That includes the shards that other nodes lead, which progress likewise. Failures are retried on the next run.
        """
        led = [
            replica
            for replica in self._replicas.by_group.values()
            if replica.view.is_leader and replica.view.rules >= INDEXES and replica.group != METADATA_GROUP
        ]
        wanted = {
            (replica.group, number): (replica, self._catalog.by_id[number], indexes.revision)
            for number, indexes in self._catalog.indexes.items()
            if number in self._catalog.by_id
            for replica in led
        }
        self._done = {build_key: state for build_key, state in self._done.items() if build_key in wanted}
        for build_key, (replica, collection, revision) in wanted.items():
            state = revision, replica.view.rules  # a new rules version may clear an index
            if self._done.get(build_key) == state:
                continue
            try:
                has_worked = await _step(replica, collection, revision, self._sizes)
            except ThemisServerError:
                continue
            if has_worked:
                yield len(self._replicas.by_shard) / len(led)
            else:
                self._done[build_key] = state
        if all(
            self._done.get(build_key) == (revision, led_replica.view.rules)
            for build_key, (led_replica, _, revision) in wanted.items()
        ):
            self._sizes.forget()


async def _step(replica: Replica, collection: Collection, revision: int, sizes: StepSizes) -> bool:
    """Advance a collection's indexes in one shard by one step; return whether there was anything to do."""
    for index in collection.global_indexes:
        if await _step(replica, collection.copies_of(index), revision, sizes):
            return True
    layout = replica.indexes(collection.id)
    if layout.revision < revision:
        command = SetIndexes(collection.id, revision, collection.namespace, collection.indexes)
        await replica.propose(encode_command(command))
        return True
    incomplete = next((built for built in layout.built if not built.is_complete), None)
    if incomplete is None:
        return False
    await replica.propose(encode_command(sizes.next_step(collection.id, incomplete.index.number)))
    return True
