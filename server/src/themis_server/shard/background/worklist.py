"""The collections that a background job has to look at in the shards that this node leads.

A job that polled the catalog would take time in proportion to all collections, even when idle.
"""

from __future__ import annotations

from collections.abc import Callable

from themis_server.metadata.catalog.catalog import Catalog, Collection
from themis_server.shard.replica import Replica
from themis_server.shard.replicas import Replicas


class Worklist:
    """Pairs of a shard and a collection that it can hold. Event loop only.

    A finished pair is due again when the collection's definition changes, or the shard's leader, rules or ranges.
    """

    def __init__(
        self, replicas: Replicas, catalog: Catalog, concerns: Callable[[Collection], bool], rules_min: int = 0
    ) -> None:
        self._replicas = replicas
        self._catalog = catalog
        self._concerns = concerns
        self._rules_min = rules_min
        self._states: dict[int, object] = {}
        self._due: dict[int, dict[int, Collection]] = {}
        """By group and collection id."""
        self._changed: set[int] = set()
        catalog.subscribers.append(self._changed)

    def led(self) -> list[Replica]:
        """Return the shards in which the job runs."""
        replicas = self._replicas.by_shard.values()
        return [replica for replica in replicas if replica.view.is_leader and replica.view.rules >= self._rules_min]

    def due(self) -> list[tuple[Replica, Collection]]:
        """Return the unfinished pairs."""
        led, by_id, earlier = self.led(), self._catalog.by_id, self._states
        self._states = {one.group: (one, one.view.term, one.view.rules, one.ownership) for one in led}
        self._due = {group: due for group, due in self._due.items() if self._states.get(group) == earlier[group]}
        for replica in led:
            changed = self._changed if replica.group in self._due else by_id
            due, ranges = self._due.setdefault(replica.group, {}), replica.ownership.ranges
            for number in changed:
                if number in by_id and self._concerns(by_id[number]) and ranges.may_hold(number):
                    due[number] = by_id[number]
                else:
                    due.pop(number, None)
        self._changed.clear()
        return [(replica, collection) for replica in led for collection in self._due[replica.group].values()]

    def finish(self, replica: Replica, collection: Collection) -> None:
        """Record that a pair from the latest call of `due` needs no more work."""
        self._due[replica.group].pop(collection.id, None)
