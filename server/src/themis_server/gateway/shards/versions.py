"""Raises the versions of shards, so that one version separates earlier writes from later ones in all of them."""

from __future__ import annotations

from collections.abc import Sequence

from themis_server.errors import ThemisServerError
from themis_server.gateway.documents.commands import rules_too_old
from themis_server.gateway.routing.replica_selection import Placement
from themis_server.gateway.shards.operations import Shards
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.statemachine.commands.command import AdvanceVersion, StepStatus


async def advance(shards: Shards, collections: Sequence[int] = ()) -> int:
    """Raise every shard, or those of some collections, to a version above their writes so far; return it."""
    counts = shards.responses(await shards.count(collections, STRONG))
    version = 1 + max([counted.version for _, counted in counts])
    await advance_to(shards, version, collections)
    return version


async def advance_to(shards: Shards, version: int, collections: Sequence[int] = ()) -> None:
    """Raise shards to a version; raises `ThemisServerError` if one is unavailable."""

    async def send(places: list[Placement]) -> None:
        for result in await shards.transact([(place.group, AdvanceVersion(version)) for place in places]):
            if isinstance(result, ThemisServerError):
                raise result
            if result[0].status == StepStatus.RULES_TOO_OLD:
                raise rules_too_old()

    await shards.on_every_shard(send, collections)
