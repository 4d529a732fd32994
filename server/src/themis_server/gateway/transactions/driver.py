"""Runs the coordinator's exchanges against the shards, and issues transaction ids."""

from __future__ import annotations

import asyncio
import math
from collections.abc import Mapping
from random import Random
from typing import Final, TypeVar, cast

from themis_server.clock import Clock
from themis_server.errors import ThemisServerError
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.routing.trace import untraced
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.transactions.coordinator import Exchange, Phase, Reply, TransactionCoordinator, is_unfinished
from themis_server.metadata.topology.model import shard_id
from themis_server.statemachine.commands.command import Resolve, StepResult, TransactionCommand

T = TypeVar("T")

_RELEASE_TIMEOUT_S: Final = 2.0
"""After this, recovery in the shard itself is as fast as further retries."""
_ABORT_WAIT_S: Final = 0.25
_RESOLVE_TIMEOUT_S: Final = 5.0
_APPLYING_MAX: Final = 3
"""Shards that apply a piece at the same time. A node's other writes wait for all of them."""
_US_PER_MS: Final = 1000


class Driver:
    """The I/O of transactions on one node. Event loop only."""

    def __init__(self, shards: Shards, clock: Clock) -> None:
        self._shards = shards
        self._clock = clock
        self.random = Random()
        """The source of ids and of backoff jitter. The simulator seeds it."""
        self._offset_us = 0
        self._last_us = 0
        self._releases: set[asyncio.Task[None]] = set()
        self._unsent: list[tuple[int, TransactionCommand]] = []
        self._next_release: asyncio.Task[None] | None = None
        """The task that will send `_unsent`, until it starts."""

    def new_id(self) -> bytes:
        """Return the id of a transaction that starts now. The ids of one node increase."""
        self._last_us = max(self._clock.unix_ms() * _US_PER_MS + self._offset_us, self._last_us + 1)
        return self._last_us.to_bytes(8) + self.random.randbytes(8)

    def catch_up(self, newest_us: int) -> None:
        """Start later transactions after `newest_us`: this node's clock is behind that of another."""
        self._offset_us = max(self._offset_us, newest_us + 1 - self._clock.unix_ms() * _US_PER_MS)

    async def send(
        self,
        commands: Mapping[int, TransactionCommand],
        provenance: Provenance | None = None,
        timeout_s: float = math.inf,
    ) -> dict[int, Reply]:
        """Send commands to shards; add the versions that they report to `provenance`."""
        replies: dict[int, Reply] = {}
        for group, result in zip(commands, await self._shards.transact(list(commands.items()), timeout_s), strict=True):
            if isinstance(result, ThemisServerError):
                replies[group] = result
                continue
            replies[group], node_id = result
            if provenance is not None:
                provenance.add_write(node_id, shard_id(group), result[0].version)
        return replies

    async def run(self, exchange: Exchange[T], provenance: Provenance | None = None, timeout_s: float = math.inf) -> T:
        """Run an exchange to its end and return its result."""
        try:
            commands = next(exchange)
            while True:
                commands = exchange.send(await self.send(commands, provenance, timeout_s))
        except StopIteration as finished:
            return cast("T", finished.value)

    async def release(self, coordinator: TransactionCoordinator, tag: WriteTag | None = None) -> None:
        """Release a transaction's locks in the background. After an abort, wait briefly: a retry would meet them.

        One that was prepared in steps takes longer to apply than a read would wait, so it is applied first.
        """
        if coordinator.splits and coordinator.phase is Phase.COMMITTED:
            await self.apply(coordinator.release(), tag)
        elif (task := self.start_release(coordinator)) is not None and coordinator.phase is not Phase.COMMITTED:
            await asyncio.wait([task], timeout=_ABORT_WAIT_S)

    async def apply(
        self, unresolved: dict[int, Resolve], tag: WriteTag | None, provenance: Provenance | None = None
    ) -> None:
        """Resolve intents piece by piece, and empty `unresolved`. An unreachable shard is left to recovery."""
        while unresolved:
            count = _APPLYING_MAX if any([one.committed for one in unresolved.values()]) else len(unresolved)
            due = dict(list(unresolved.items())[:count])
            for group, reply in (await self.send(due, provenance, _RESOLVE_TIMEOUT_S)).items():
                del unresolved[group]
                if tag is not None and isinstance(reply, StepResult):
                    tag.is_unrecorded |= reply.is_unrecorded
                if is_unfinished(reply):  # in turns, so that every shard soon knows of the commit
                    unresolved[group] = due[group]

    def start_release(self, coordinator: TransactionCoordinator) -> asyncio.Task[None] | None:
        """Start to release a transaction's locks; None if there is nothing to send."""
        commands = coordinator.release()
        return self.send_soon(commands) if commands else None

    def send_soon(self, commands: Mapping[int, TransactionCommand]) -> asyncio.Task[None]:
        """Send releases. Commits complete in batches, so those of one event loop iteration share their requests."""
        self._unsent += commands.items()
        if self._next_release is None:
            self._next_release = task = asyncio.create_task(self._send_releases(), name="resolve-intents")
            self._releases.add(task)
            task.add_done_callback(self._releases.discard)
        return self._next_release

    async def _send_releases(self) -> None:
        commands, self._unsent, self._next_release = self._unsent, [], None
        with untraced():
            while commands:
                results = zip(commands, await self._shards.transact(commands, _RELEASE_TIMEOUT_S), strict=True)
                commands = [one for one, result in results if isinstance(result, tuple) and is_unfinished(result[0])]
