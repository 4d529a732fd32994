"""Erases a document from the history of all shards (see `statemachine.history.erasure`)."""

from __future__ import annotations

import asyncio
import secrets
from collections.abc import Awaitable, Callable
from typing import Final

from msgspec.structs import replace

from themis_server.errors import ThemisServerError
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.shards.operations import Shards
from themis_server.metadata.catalog.catalog import Collection
from themis_server.query.policies.compiled import compile_policies
from themis_server.statemachine.commands.history import EraseHistory, Path

_ID_BYTES: Final = 8


class Eraser:
    """Event loop only."""

    def __init__(self, shards: Shards, catalog_sync: CatalogSync) -> None:
        self._shards = shards
        self._catalog_sync = catalog_sync
        self._catalog = catalog_sync.catalog
        self.notify_nodes: Callable[[int, bytes], Awaitable[None]] = lambda *_: asyncio.sleep(0)
        """Tells the nodes of an erasure, by its collection and its id."""

    async def erase(self, collection: int, uuid: bytes) -> bool:
        """Erase what all acknowledged writes have recorded of a document, and return whether there was anything.

        Raises:
            ThemisServerError: not every shard has confirmed it; it is safe to retry.
        """
        await self._catalog_sync.confirm_if_available()
        await self._shards.await_intents([collection])  # a write gets its record when it is resolved
        command = EraseHistory(collection, uuid, secrets.token_bytes(_ID_BYTES))
        if (found := self._catalog.live_or_retained(collection)) is not None:
            command = self._described(command, found)
        commands = [(place.group, command) for place in self._shards.routing.all_placements()]
        was_found = False
        while commands:
            results, groups, commands = await self._shards.transact(commands), [group for group, _ in commands], []
            for group, result in zip(groups, results, strict=True):
                if isinstance(result, ThemisServerError):
                    raise result
                was_found |= any(result[0].value[:1])
                if start := result[0].value[1:]:
                    commands.append((group, replace(command, start=start)))
        await self.notify_nodes(collection, command.id)
        return was_found

    def _described(self, command: EraseHistory, collection: Collection) -> EraseHistory:
        converted, namespace = collection.record.converted, self._catalog.namespaces.get(collection.namespace)
        return replace(
            command,
            former=() if converted is None else tuple([number for number, _ in converted.former]),
            namespace_created_ms=0 if namespace is None else namespace.record.created_ms,
            kept=self._policy_paths(collection),
        )

    def _policy_paths(self, collection: Collection) -> tuple[Path, ...] | None:
        """Return what the row policies of a collection read; None if it has none."""
        roles = self._catalog.access.roles.get(collection.namespace, {}).values()
        policies = filter(None, [role.collections.get(collection.name) for role in roles])
        reading = tuple([policy for policy in policies if policy.where and "read" in policy.allow])
        return compile_policies(reading).read_paths if reading else None
