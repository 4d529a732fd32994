"""A node whose standby can stop receiving one group, and the promotion of that standby."""

from __future__ import annotations

import asyncio
import math
from collections.abc import Awaitable, Callable
from contextlib import suppress
from functools import partial
from pathlib import Path
from types import SimpleNamespace
from typing import Any, Final, NamedTuple

from msgspec.structs import replace

from server.tests.memory_engine import MemoryEngine
from server.tests.unit.inprocess import SHARDS
from server.tests.unit.jobs.world import World
from themis_server.clock import ManualClock
from themis_server.errors import ThemisServerError, not_ready
from themis_server.maintenance.constraint_recovery import ConstraintRecovery
from themis_server.metadata.recovery.quorum_loss import Configuration, make_plan
from themis_server.node.recovery.quorum_loss import OpenDirectory, apply_promotion, survey_directory
from themis_server.node.storage.local_values import DiskMetadataCache
from themis_server.node.tasks import cancel_all
from themis_server.storage import keys
from themis_server.storage.engine import Overlay

_LOST: Final = "lost"
_LOST_RAFT_ID: Final = 99
_ROUND_TRIP_S: Final = 0.02
_TIMEOUT_S: Final = 1.0
_UPKEEP_S: Final = 0.25
_INDEX_MAX: Final = (1 << 64) - 2


class _Copy(NamedTuple):
    """What the two databases have of one group."""

    log: list[tuple[bytes, bytes]]
    state: list[tuple[bytes, bytes]]


class Site(World):
    """From `arm` on it counts proposals. The standby stops receiving the group of the one numbered `cut`."""

    def __init__(self, scenario: Any, clock: ManualClock, cut: int | None) -> None:
        super().__init__(scenario, clock)
        self.exists = True
        """Whether there is a standby."""
        self.proposals = -math.inf
        self.cut_s = math.inf
        """The standby has all that was acknowledged before this time."""
        self.lagging: dict[int, _Copy] = {}
        self.on_armed: Callable[[], Awaitable[None]] = partial(asyncio.sleep, 0)
        self.requests: asyncio.Future[Any] = asyncio.gather()
        """What clients and operators have asked of this node."""
        self._cut = cut

    def standby(self) -> Any:
        """Return what the server takes for its standby sites."""
        return _Standby(self)

    async def arm(self) -> None:
        """Declare that the standby has the data that the workload begins with. Idempotent."""
        if self.proposals < 0:
            await self.on_armed()
            self.proposals = 0

    def propose(self, group: int, command: bytes, handle: object) -> None:
        """Propose a command, which may be the first that the standby misses."""
        if self.proposals == self._cut:
            self.lagging[group], self.cut_s = self._copy(group), self.clock.monotonic_s()
        self.proposals += 1
        super().propose(group, command, handle)

    async def open(self) -> None:
        """Add the loops that delete what is obsolete, at a high rate, and those that follow a recovery."""
        await super().open()
        self.recovery = ConstraintRecovery(self.gateway, DiskMetadataCache(self.state), self.changes.remove_dropped)
        upkeep = self.recovery.run_once, self.changes.finish_drops, self.gateway.transaction_recovery.expire_once
        self._loops.remove(self.changes.finish_drops)
        self._loops.extend(
            [partial(_repeat, step) for step in (*upkeep, partial(self.db.versions.restore, self.catalog))]
        )

    async def promote(self) -> None:
        """Lose the node, and start its standby as `themis-server recover promote` does."""
        self.is_dead = True
        copies = {group: self._copy(group) for group in range(SHARDS + 1)} | self.lagging
        for _ in range(2):  # the proposals in flight wake some tasks again
            await cancel_all(asyncio.all_tasks() - {asyncio.current_task()})
            await asyncio.sleep(_UPKEEP_S)
        await self.stop()
        self.log, self.state = MemoryEngine(), MemoryEngine()
        for copy in copies.values():
            for engine, pairs in zip((self.log, self.state), copy, strict=True):
                overlay = Overlay(engine)
                overlay.pending.update(pairs)
                engine.write(overlay)
        self._apply_plan()
        self.is_dead = self.exists = False
        self.restarts += 1
        await self._start()
        self.run_loops()

    def _copy(self, group: int) -> _Copy:
        log = list(self.log.scan(*keys.log_range(group, 0, _INDEX_MAX)))
        log += [(key, value) for key in (keys.hard_state(group), keys.log_start(group)) if (value := self.log.get(key))]
        return _Copy(log, [pair for span in keys.group_ranges(group) for pair in self.state.scan(*span)])

    def _apply_plan(self) -> None:
        """The copies are those of a sole voter, so the survey is changed into that of a learner at another site."""
        identity = SimpleNamespace(cluster="", node_id=self.me.node_id, raft_id=self.me.raft_id, instance="")
        opened = OpenDirectory(identity, self.log, self.state)  # type: ignore[arg-type]
        survey = survey_directory(opened)
        (me,), members = survey.topology.nodes, Configuration((_LOST_RAFT_ID,), learners=(self.me.raft_id,))
        lost = replace(me, node_id=_LOST, raft_id=_LOST_RAFT_ID, datacenter=_LOST)
        survey = replace(
            survey,
            topology=replace(
                survey.topology, primary=_LOST, nodes=(lost, replace(me, kind="read_replica", is_standby=True))
            ),
            groups=tuple([replace(copy, configurations=(members,)) for copy in survey.groups]),
        )
        apply_promotion(Path(), opened, make_plan([survey], [_LOST], primary=me.datacenter), discards_all=False)


class _Standby:
    def __init__(self, site: Site) -> None:
        self._site = site

    @property
    def exists(self) -> bool:
        return self._site.exists

    async def barrier(self) -> None:
        if self.exists and self._site.lagging:
            await asyncio.sleep(_TIMEOUT_S)
            raise not_ready("the standby lags")
        await asyncio.sleep(_ROUND_TRIP_S * self.exists)


async def _repeat(step: Callable[[], Awaitable[None]]) -> None:
    while True:
        with suppress(ThemisServerError):  # as in the server, the next round tries again
            await step()
        await asyncio.sleep(_UPKEEP_S)
