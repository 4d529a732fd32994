"""Erases a document from the history of all shards."""

from __future__ import annotations

from themis_server.errors import ThemisServerError
from themis_server.gateway.shards.operations import Shards
from themis_server.statemachine.history_commands import EraseHistory


async def erase(shards: Shards, collection: int, uuid: bytes) -> bool:
    """Erase what all acknowledged writes have recorded of a document, and return whether there was anything.

    Raises:
        ThemisServerError: not every shard has confirmed it; it is safe to retry.
    """
    await shards.await_intents([collection])  # a write gets its record when it is resolved
    commands = [(place.group, EraseHistory(collection, uuid)) for place in shards.routing.all_placements()]
    was_found = False
    for result in await shards.transact(commands):
        if isinstance(result, ThemisServerError):
            raise result
        was_found |= bool(result[0].value)
    return was_found
