"""Takes the steps of unique and global index builds by hand, as their jobs would."""

import asyncio

from themis_server.errors import ThemisServerError
from themis_server.gateway.transactions.global_indexes.builder import GlobalIndexBuilder
from themis_server.gateway.transactions.unique.builder import UniqueIndexBuilder
from themis_server.metadata.catalog_records import CopyState, Uniqueness


async def _step_each(builder, builds) -> bool:
    for build in builds:
        try:
            await builder.step(*build)
        except ThemisServerError:  # left for the next call
            await asyncio.sleep(0.001)
    return bool(builds)


class UniqueSteps(UniqueIndexBuilder):
    async def run_once(self) -> bool:
        """Advance each unfinished build by one step; return whether there was any."""
        found = [(one.id, index) for one in self._catalog.by_id.values() for index in one.unique]
        return await _step_each(self, [(n, index.number) for n, index in found if index.uniqueness != Uniqueness.HOLDS])


class GlobalSteps(GlobalIndexBuilder):
    async def run_once(self) -> bool:
        """Advance each unfinished build by one step; return whether there was any."""
        found = [(one.id, index) for one in self._catalog.by_id.values() for index in one.global_indexes]
        return await _step_each(self, [(n, index.number) for n, index in found if index.copy_state != CopyState.READY])
