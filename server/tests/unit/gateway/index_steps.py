"""Takes the steps of unique and global index builds by hand, as their jobs would."""

import asyncio

from themis_server.errors import ThemisServerError
from themis_server.maintenance.routed_indexes import builder
from themis_server.metadata.catalog.records import CopyState, Uniqueness


async def unpaced():
    pass


class Steps:
    def __init__(self, node):
        self._node, self._builds = node, {}

    async def run_once(self) -> bool:
        """Advance each unfinished build by one step; return whether there was any."""
        node = self._node
        found = [(one.id, hidden_id) for one in node.catalog.by_id.values() for hidden_id in self.unfinished(one)]
        for ids in found:
            build = self._builds.setdefault(ids, builder.RoutedIndexBuild(node.gateway, *ids, asyncio.Lock(), unpaced))
            try:
                if dropped := await build.step():
                    await node.changes.remove_dropped(dropped)
            except ThemisServerError:  # left for the next call
                await asyncio.sleep(0.001)
        return bool(found)

    async def progress(self, handle, index):
        return await builder.progress(self._node.gateway, handle.collection, index)


class UniqueSteps(Steps):
    def unfinished(self, collection):
        return [index.claims for index in collection.unique if index.uniqueness != Uniqueness.HOLDS]


class GlobalSteps(Steps):
    def unfinished(self, collection):
        return [index.copies for index in collection.global_indexes if index.copy_state != CopyState.READY]
