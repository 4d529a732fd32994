"""Removes the runs and loads of closed tickets. A run stays for a while if another replica may still ask for it."""

from __future__ import annotations

import asyncio
import math
from typing import NamedTuple

from themis_server.errors import ThemisServerError
from themis_server.shard.ingestion.context import CLOSED, IngestionContext
from themis_server.shard.ingestion.stager import Stager
from themis_server.statemachine.commands.ingestion import parse_file_name
from themis_server.statemachine.ingestion import load_ticket
from themis_server.statemachine.version import VERSION_MAX
from themis_server.storage.errors import CorruptRun


class _Retained(NamedTuple):
    until_s: float
    size_bytes: int


class Sweeper:
    """Removes this node's runs and loads that no replica needs any more. Event loop only."""

    def __init__(self, context: IngestionContext, stager: Stager) -> None:
        self._context = context
        self._stager = stager
        self._retained: dict[str, _Retained] = {}
        """The oldest first."""

    def closed_through(self, group: int) -> int:
        """Return the number up to which this node has used up or voided all tickets of a group."""
        view = self._context.views().get(group)
        if view is None:
            return VERSION_MAX
        installs, version = view.installs, view.version  # first: a ticket up to that version is visible
        if installs & 1 or group in self._context.replicas.quarantined:
            return 0
        ticket = load_ticket(self._context.state, group)
        if view.installs != installs:
            return 0
        return version if ticket is None else ticket.number - 1

    async def sweep(self) -> None:
        """Remove what is due; raises `EngineError`."""
        context, stager = self._context, self._stager
        closed = [name for name in sorted(stager.names) if self._is_closed(name)]
        if closed:
            await context.in_thread(context.state.sync)  # otherwise a crash could reopen their tickets
        for name in filter(self._is_closed, closed):
            size_bytes = await context.in_thread(self._discard_load, name)
            stager.names.discard(name)
            self._retained[name] = _Retained(asyncio.get_running_loop().time() + context.limits.retain_s, size_bytes)
        if self._retained:
            await self._remove_runs()

    def _is_closed(self, name: str) -> bool:
        group, number = parse_file_name(name)
        return name not in self._stager.staging and number <= self.closed_through(group)

    def _discard_load(self, name: str) -> int:
        """Return the size of the run that remains."""
        self._context.state.discard_load(name)
        try:
            info = self._context.state.runs.info(name)
        except CorruptRun:
            self._context.state.runs.remove(name)
            return 0
        return 0 if info is None else info.size_bytes

    async def _remove_runs(self) -> None:
        context = self._context
        groups = sorted({parse_file_name(name)[0] for name in self._retained})
        slowest = dict(zip(groups, await asyncio.gather(*map(self._closed_by_all, groups)), strict=True))
        room = context.limits.retain_bytes if context.has_room() else 0
        for name, retained in reversed(list(self._retained.items())):
            group, number = parse_file_name(name)
            if number > slowest[group] and asyncio.get_running_loop().time() < retained.until_s:
                room -= retained.size_bytes
                if room > 0:
                    continue
            if self._is_closed(name):  # a repair can take a replica back
                await context.in_thread(context.state.runs.remove, name)
            else:
                self._stager.names.add(name)
            del self._retained[name]

    async def _closed_by_all(self, group: int) -> float:
        try:
            numbers = [await self._context.call(node, CLOSED, group, int) for node in self._context.peers_of(group)]
        except ThemisServerError:
            return 0
        return min(numbers, default=math.inf)
