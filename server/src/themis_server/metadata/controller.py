"""The placement controller: runs the placer on one node of the cluster, elected through a leased key.

    /coordinator   the id of the elected node, under its lease

The key, log events and status output call this role "coordinator"; it is unrelated to the query coordinator. Two nodes
that both believe they are elected do no harm: the topology changes by compare-and-swap, and the loser replans from the
winner's result.
"""

from __future__ import annotations

import asyncio
import contextlib
from collections.abc import Awaitable, Callable
from typing import Final

from themis_server.clock import Clock
from themis_server.errors import ThemisServerError
from themis_server.metadata import placer
from themis_server.metadata.membership.nodes import NodeReports
from themis_server.metadata.placer import Observations, Settings
from themis_server.metadata.placer.leaders import Transfer
from themis_server.metadata.stores.protocol import MetadataStore, Put
from themis_server.metadata.topology import transitions
from themis_server.metadata.topology.manager import TopologyManager
from themis_server.metadata.topology.model import CurrentTopology, Topology
from themis_server.observability.log import get_logger

KEY: Final = "/coordinator"

_STEP_S: Final = 1.0
_IDLE_PLANS_EVERY_S: Final = 10.0
_REASONS_LOGGED_MAX: Final = 20
_FAILURES_MAX: Final = 3
_BACKOFF_S: Final = 10.0

_log = get_logger(__name__)
_warnings = _log.limited(burst=3, interval_s=60.0)


class PlacementController:
    """Runs for election and, while elected, computes placement plans and applies them. Event loop only.

    Args:
        store: Holds the election key.
        view: This node's view of the topology.
        topology_manager: Changes the topology.
        nodes: The node reports; its `changed` callback should call `wake`.
        node_id: This node.
        settings: The placer's settings.
        clock: The monotonic clock.
        lease_s: How long an unresponsive controller keeps the role.
        transfer: Requests a leadership transfer; a failed one is retried by a later plan.
        may_finalize: Returns whether to finalize an upgrade that all nodes have reached.
    """

    def __init__(
        self,
        store: MetadataStore,
        view: CurrentTopology,
        topology_manager: TopologyManager,
        nodes: NodeReports,
        node_id: str,
        settings: Settings,
        clock: Clock,
        lease_s: float,
        transfer: Callable[[Transfer], Awaitable[None]],
        may_finalize: Callable[[], bool] = lambda: True,
    ) -> None:
        self._may_finalize = may_finalize
        self._store = store
        self._view = view
        self._topology_manager = topology_manager
        self._nodes = nodes
        self._node_id = node_id
        self._settings = settings
        self._clock = clock
        self._lease_s = lease_s
        self._transfer = transfer
        self._lease = 0
        self._renew_at_s = 0.0
        self._requested_transfers: dict[int, tuple[float, str]] = {}
        self._transfers: set[asyncio.Task[None]] = set()
        self._wakeup = asyncio.Event()
        self._plan_at_s = 0.0
        self._planned_epoch = 0
        self._failures = 0
        self._backoff_until_s = 0.0

    @property
    def active(self) -> bool:
        """Whether this node believes it is the elected controller."""
        return self._lease != 0

    def wake(self) -> None:
        """Schedule a new plan because something changed."""
        self._plan_at_s = 0.0
        self._wakeup.set()

    async def run(self) -> None:
        """Run one step per second, or sooner when woken, until canceled."""
        while True:
            await self.step()
            # Before Python 3.12 wait_for swallows a cancellation that comes together with the wake-up.
            with contextlib.suppress(TimeoutError):
                async with asyncio.timeout(_STEP_S):
                    await self._wakeup.wait()
            await asyncio.sleep(_STEP_S / 10)  # batch changes that arrive together into one plan
            self._wakeup.clear()

    async def step(self) -> None:
        """Acquire or renew the lease, and plan if a plan is due."""
        try:
            await (self._renew() if self._lease else self._acquire())
            if self._lease and self._nodes.loaded and self._due():
                await self._plan()
                self._failures = 0
        except ThemisServerError as error:
            _warnings.warning("coordinator.failed", why=str(error))
            self._failures += 1
            if self._lease and self._failures >= _FAILURES_MAX:
                await self._resign()

    async def stop(self) -> None:
        """Release the lease at shutdown."""
        lease, self._lease = self._lease, 0
        for task in self._transfers:
            task.cancel()
        if lease:
            with contextlib.suppress(ThemisServerError):
                await self._store.end_lease(lease)

    # Election

    async def _acquire(self) -> None:
        if self._clock.monotonic_s() < self._backoff_until_s or await self._store.get(KEY, stale=True) is not None:
            return
        requested_s = self._clock.monotonic_s()
        lease = await self._store.grant_lease(self._lease_s)
        if await self._store.transaction({KEY: 0}, [Put(KEY, self._node_id.encode(), lease)]) is None:
            await self._store.end_lease(lease)
            return
        self._lease = lease
        self._renew_at_s = requested_s + self._lease_s / 3
        self.wake()
        _log.info("coordinator.elected", node=self._node_id)

    async def _resign(self) -> None:
        """Step down for a while: what fails here (on a full disk, for example) may succeed on another node."""
        self._failures = 0
        self._backoff_until_s = self._clock.monotonic_s() + _BACKOFF_S
        _warnings.warning("coordinator.resigned", node=self._node_id)
        await self.stop()

    async def _renew(self) -> None:
        if self._clock.monotonic_s() < self._renew_at_s:
            return
        requested_s = self._clock.monotonic_s()
        if await self._store.keep_lease(self._lease, self._lease_s):
            self._renew_at_s = requested_s + self._lease_s / 3
        else:
            self._lease = 0
            _log.info("coordinator.lost", node=self._node_id)

    # Planning

    def _due(self) -> bool:
        """Return whether to plan: on every step while changes are in progress, periodically otherwise."""
        return (
            self._clock.monotonic_s() >= self._plan_at_s
            or self._view.epoch != self._planned_epoch
            or bool(self._nodes.absent_since_s(self._view.current))
        )

    async def _plan(self) -> None:
        now_s = self._clock.monotonic_s()
        if transitions.raise_release(self._view.current) is not self._view.current and self._may_finalize():
            reached = await self._topology_manager.change(transitions.raise_release)
            _log.info("cluster.release.reached", release=reached.release, epoch=reached.epoch)
        plan = self._compute_plan(self._view.current, now_s)
        self._planned_epoch = self._view.epoch
        if plan.topology is not None:
            topology = await self._topology_manager.change(
                lambda current: self._compute_plan(current, now_s).topology or current
            )
            for reason in plan.reasons[:_REASONS_LOGGED_MAX]:
                _log.info("placement.changed", epoch=topology.epoch, why=reason)
            if len(plan.reasons) > _REASONS_LOGGED_MAX:
                _log.info("placement.changed", epoch=topology.epoch, more=len(plan.reasons) - _REASONS_LOGGED_MAX)
        for transfer in plan.transfers:
            self._requested_transfers[transfer.group] = (now_s, transfer.target)
            task = asyncio.create_task(self._move_leader(transfer), name=f"transfer-{transfer.group}")
            self._transfers.add(task)
            task.add_done_callback(self._transfers.discard)
        idle = plan.topology is None and not plan.transfers
        self._plan_at_s = now_s + (_IDLE_PLANS_EVERY_S if idle else 0.0)

    def _compute_plan(self, topology: Topology, now_s: float) -> placer.Plan:
        observed = Observations(self._nodes.reports, self._nodes.absent_since_s(topology), self._requested_transfers)
        return placer.plan(topology, observed, now_s, self._settings)

    async def _move_leader(self, transfer: Transfer) -> None:
        try:
            await self._transfer(transfer)
        except ThemisServerError as error:
            _warnings.warning("transfer.failed", group=transfer.group, target=transfer.target, why=str(error))
