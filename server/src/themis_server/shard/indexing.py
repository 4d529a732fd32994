"""Every shard is told which indexes its collections have, and builds them, by the node that leads it.

All that has to be known is in the state of the shard: which indexes it has, and up to where each is built. So whoever
leads just goes on.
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


class Indexing:
    """Belongs to the event loop."""

    def __init__(self, replicas: Replicas, catalog: Catalog, sizes: StepSizes) -> None:
        self._replicas = replicas
        self._catalog = catalog
        self._sizes = sizes
        self._done: dict[tuple[int, int], tuple[int, int]] = {}
        """Shards and collections led here whose indexes are complete, as of which revision and rules."""

    async def steps(self) -> AsyncIterator[float]:
        """Do one step in each shard that lacks something; after each, yield about how many this node applies meanwhile.

        That counts the shards that others lead, which go on likewise. What does not work now is left for the next time.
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
        self._done = {place: state for place, state in self._done.items() if place in wanted}
        for place, (replica, collection, revision) in wanted.items():
            state = revision, replica.view.rules  # new rules may empty an index
            if self._done.get(place) == state:
                continue
            try:
                has_worked = await _step(replica, collection, revision, self._sizes)
            except ThemisServerError:
                continue
            if has_worked:
                yield len(self._replicas.by_shard) / len(led)
            else:
                self._done[place] = state
        if all(self._done.get(place) == (revision, one.view.rules) for place, (one, _, revision) in wanted.items()):
            self._sizes.forget()


async def _step(replica: Replica, collection: Collection, revision: int, sizes: StepSizes) -> bool:
    """Bring the indexes of a collection in one shard a step further; return whether there was anything to do."""
    layout = replica.indexes(collection.id)
    if layout.revision < revision:
        command = SetIndexes(collection.id, revision, collection.namespace, collection.indexes)
        await replica.propose(encode_command(command))
        return True
    lacking = next((built for built in layout.built if not built.is_complete), None)
    if lacking is None:
        return False
    await replica.propose(encode_command(sizes.next_step(collection.id, lacking.index.number)))
    return True
