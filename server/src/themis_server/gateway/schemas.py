"""How far the schema of a collection is in force, over all shards, and what was there before that violates it."""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from contextlib import suppress
from typing import Final, NamedTuple

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ThemisServerError
from themis_server.gateway.shards import Shards
from themis_server.gateway.validation import revision_of
from themis_server.metadata.catalog import Collection
from themis_server.shard.conforming import FIRST_MAX
from themis_server.shard.read_guard import STRONG

_TOLD_S: Final = 10.0
_LOOK_EVERY_S: Final = 0.05
_LEARN_EVERY_S: Final = 2.0


class Standing(NamedTuple):
    """What all shards say of a schema."""

    in_force: bool
    """Whether every shard refuses what was not checked by it."""
    is_checked: bool
    """Whether all documents that were there before have been looked at."""
    violations: int
    first: Sequence[str]
    """URNs of the first of them."""


class SchemaMonitor:
    """Collects the status of a schema from all shards."""

    def __init__(self, shards: Shards) -> None:
        self._shards = shards

    async def status(self, collection: Collection) -> Standing:
        """Ask all shards.

        Raises:
            ThemisServerError: some cannot be asked; it names them.
        """
        revision = revision_of(collection)
        in_force, is_checked, violations = True, True, 0
        first: list[bytes] = []
        for _, counted in self._shards.answered(await self._shards.count([collection.id], STRONG, with_schemas=True)):
            ((told, found),) = counted.schemas or ((0, None),)
            in_force = in_force and told >= revision
            if found is None or found.revision != revision:
                is_checked = False
            else:
                violations += found.violations
                first += found.first
        urns = [collection.prefix.text + uuid_from_bytes(uuid) for uuid in sorted(first)[:FIRST_MAX]]
        return Standing(in_force, is_checked, violations, urns)

    async def check_primary_key(self, collection: Collection, now_s: float) -> None:
        """Find out whether every row is under its primary key, unless that is known or was asked a moment ago."""
        schema = collection.schema
        if (
            schema is None
            or not schema.primary_key
            or schema.all_conform
            or now_s < schema.conformance_checked_s + _LEARN_EVERY_S
        ):
            return
        schema.conformance_checked_s = now_s
        with suppress(ThemisServerError):  # whoever reads the collection will be told
            standing = await self.status(collection)
            schema.all_conform = standing.in_force and standing.is_checked and not standing.violations

    async def wait_until_active(self, collection: Collection) -> Standing:
        """Wait until every shard goes by the schema, but not for ever; return how it stands."""
        standing = await self.status(collection)
        waited_s = 0.0
        while not standing.in_force and waited_s < _TOLD_S:
            await asyncio.sleep(_LOOK_EVERY_S)
            waited_s += _LOOK_EVERY_S
            standing = await self.status(collection)
        return standing
