"""Creates, builds and drops indexes concurrently with the rest of the simulation.

Each command is proposed once, by the current leader. Builds can therefore stall at any step, and continue under other
leaders, from snapshots, or never.
"""

from __future__ import annotations

from random import Random
from typing import TYPE_CHECKING, Final

import orjson

from robustness.simulation.serving import COLLECTION
from themis_server.errors import ThemisServerError
from themis_server.indexes.secondary import layouts
from themis_server.indexes.secondary.entries import Index
from themis_server.query.indexing.extractor import EntryExtractor as EntryReader
from themis_server.statemachine.commands.command import BackfillIndex, SetIndexes, encode_command
from themis_server.statemachine.rules import INDEXES
from themis_server.storage import keys, values
from themis_server.storage.engine import Reader

if TYPE_CHECKING:
    from robustness.simulation.process import Process
    from robustness.simulation.world import World

_EVERY_US: Final = 120_000
_ALL_ENTITIES: Final = 100
NAMESPACE: Final = "simulated"
CHOICES: Final = (Index(1, ("by",), stored=("a",)), Index(2, ("a", "b")), Index(3, ("b",), sparse=True))


class IndexWorkload:
    """Creates indexes on the collection, and builds them step by step."""

    def __init__(self, world: World, random: Random) -> None:
        self._world = world
        self._random = random
        self._revision = 0

    def look(self) -> None:
        """Propose an index command to the leader of a random shard."""
        if self._world.operator.resting and self._world.moving.active is None:
            return
        random = self._random
        group = random.randint(1, self._world.plan.shards)
        leaders = [
            node.process
            for node in self._world.nodes.values()
            if node.process is not None and not node.paused and _leads(node.process, group)
        ]
        if leaders:
            self._propose(random.choice(leaders), group)
        self._world.after(_EVERY_US, self.look)

    def _propose(self, process: Process, group: int) -> None:
        random = self._random
        command: SetIndexes | BackfillIndex = BackfillIndex(COLLECTION, random.randint(1, 3), random.randint(1, 2))
        if self._world.plan.moves and (self._world.faults.over or random.random() < 0.6):
            # A cutover waits for the builds in its target.
            layout = layouts.decode(process.node.state.get(keys.indexes(group, COLLECTION)))
            number = next((built.index.number for built in layout.built if not built.is_complete), 1)
            command = BackfillIndex(COLLECTION, number, _ALL_ENTITIES)
        elif random.random() < 0.15 or not self._revision:
            self._revision += 1
            wanted = tuple([index for index in CHOICES if random.random() < 0.7])
            command = SetIndexes(COLLECTION, self._revision, NAMESPACE, wanted)

        async def propose() -> None:
            try:
                await process.replicas[group].propose(encode_command(command))
            except (ThemisServerError, LookupError) as error:
                self._world.note(process.id, "not indexed", command, error)

        process.loop.inside(lambda: process.loop.create_task(propose()))


def _leads(process: Process, group: int) -> bool:
    view = process.driver.views.get(group)
    return view is not None and view.is_leader and view.rules >= INDEXES


def wrong_entries(state: Reader, group: int, collection: int = COLLECTION) -> set[bytes]:
    """Return the surplus and the missing index entries of a shard."""
    layout = layouts.decode(state.get(keys.indexes(group, collection)))
    wanted = set()
    for built in layout.built:
        prefix = keys.index_prefix(group, collection, built.index.number)
        reader = EntryReader(built.index, NAMESPACE)
        for key, stored in state.scan(*keys.entity_range(group, collection)):
            if key[-16:] < built.cursor:
                entries = reader.entries(orjson.loads(values.document_of(stored)))
                wanted |= {prefix + entry + key[-16:] + reader.covering_value(stored) for entry in entries}
    return wanted ^ {key + excerpt for key, excerpt in state.scan(*keys.entries_range(group, collection))}
