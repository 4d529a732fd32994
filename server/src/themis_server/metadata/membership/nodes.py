"""Node liveness and health: every node writes a leased report about itself and watches the reports of all others.

    /nodes/{node_id}   a `NodeReport`, deleted when its lease expires

A node is healthy if its report lists no problems, degraded if it lists some, and down if there is no report.
"""

from __future__ import annotations

import asyncio
import contextlib
from collections.abc import Callable, Mapping
from typing import Final, Literal, TypeAlias

import msgspec

from themis_server.clock import Clock
from themis_server.errors import ThemisServerError
from themis_server.metadata.stores.protocol import Compacted, LeaseLost, MetadataStore
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology.model import NODES, NodeReport, Topology
from themis_server.observability.log import get_logger

NodeHealth: TypeAlias = Literal["healthy", "degraded", "down"]

_POLL_S: Final = 0.5
_RETRY_S: Final = 0.5
_DISK_STEP: Final = 0.05
"""The relative change in free disk space that triggers a new report."""

_log = get_logger(__name__).limited(burst=3, interval_s=60.0)


class Registration:
    """Keeps this node's report in the store. Event loop only.

    The report is polled twice a second and written when it changes; the lease is renewed three times per lease period.
    A lease lost during a long outage of the store or this node is replaced.

    Args:
        store: The metadata store.
        report: Returns the current report.
        lease_s: How long the node may be silent before it counts as down.
        clock: Measures the time between renewals.
    """

    def __init__(self, store: MetadataStore, report: Callable[[], NodeReport], lease_s: float, clock: Clock) -> None:
        self._store = store
        self._report = report
        self._lease_s = lease_s
        self._clock = clock
        self._lease = 0
        self._written: NodeReport | None = None
        self._renew_at_s = 0.0
        self.failure = ""
        """Why the store refused the last step; empty if it did not."""

    async def run(self) -> None:
        """Keep the report current until canceled."""
        while True:
            await self.step()
            await asyncio.sleep(min(_POLL_S, self._lease_s / 6))

    async def step(self) -> None:
        """Renew and write what is due."""
        try:
            if self._lease and self._clock.monotonic_s() >= self._renew_at_s:
                await self._renew()
            report = self._report()
            if self._written is None or _differs(self._written, report):
                await self._write(report)
        except LeaseLost:
            self._reset()
        except ThemisServerError as error:
            _log.warning("registration.failed", why=str(error))
            self.failure = error.detail
            return
        self.failure = ""

    async def stop(self) -> None:
        """Delete the report at shutdown, so that other nodes need not wait for the lease to expire."""
        lease = self._lease
        self._reset()
        if lease:
            with contextlib.suppress(ThemisServerError):
                await self._store.end_lease(lease)

    async def _renew(self) -> None:
        requested_s = self._clock.monotonic_s()
        if not await self._store.keep_lease(self._lease, self._lease_s):
            raise LeaseLost("the registration was lost")
        self._renew_at_s = requested_s + self._lease_s / 3

    async def _write(self, report: NodeReport) -> None:
        if not self._lease:
            self._lease = await self._store.grant_lease(self._lease_s)
            self._renew_at_s = self._clock.monotonic_s() + self._lease_s / 3
        await self._store.put(NODES + report.node_id, topologies.encode_report(report), lease=self._lease)
        self._written = report

    def _reset(self) -> None:
        self._lease = 0
        self._written = None


class NodeReports:
    """All node reports, as this node knows them. Event loop only.

    While the store is unreachable the reports stay unchanged: a failure on this node must not mark others down.

    Args:
        store: Holds the reports.
        clock: Measures how long nodes have been down.
        changed: Called after each change.
    """

    def __init__(self, store: MetadataStore, clock: Clock, changed: Callable[[], None] = lambda: None) -> None:
        self._store = store
        self._clock = clock
        self._changed = changed
        self._reports: dict[str, NodeReport] = {}
        self._absent_since_s: dict[str, float] = {}
        self.loaded = False
        """Whether the reports have been loaded; no node counts as down before that."""

    @property
    def reports(self) -> Mapping[str, NodeReport]:
        """The reports by node."""
        return self._reports

    def health(self, node_id: str) -> NodeHealth:
        """Return the health of a node."""
        report = self._reports.get(node_id)
        if report is not None:
            return report.health
        return "down" if self.loaded else "healthy"

    def absent_since_s(self, topology: Topology) -> Mapping[str, float]:
        """Return, for each node without a report, the monotonic time at which that was first observed."""
        now_s = self._clock.monotonic_s()
        absent = {node.node_id for node in topology.nodes} - self._reports.keys() if self.loaded else set()
        self._absent_since_s = {node_id: self._absent_since_s.get(node_id, now_s) for node_id in absent}
        return self._absent_since_s

    async def follow(self) -> None:
        """Watch the reports until canceled."""
        while True:
            try:
                listing = await self._store.list(NODES, stale=True)
                self._reports = {}
                for key, value in listing.values.items():
                    self._apply(key, value.data)
                self.loaded = True
                self._changed()
                async for event in self._store.watch(NODES, listing.revision):
                    self._apply(event.key, event.data)
                    self._changed()
            except Compacted:
                continue
            except ThemisServerError as error:
                _log.warning("nodes.follow.failed", why=str(error))
                await asyncio.sleep(_RETRY_S)

    def _apply(self, key: str, data: bytes | None) -> None:
        node_id = key.removeprefix(NODES)
        self._reports.pop(node_id, None)
        if data is None:
            return
        self._absent_since_s.pop(node_id, None)  # reset now, in case it goes down again before the next poll
        try:
            self._reports[node_id] = topologies.decode_report(data)
        except msgspec.MsgspecError as error:
            _log.error("node.report.unreadable", node=node_id, why=str(error))


def _differs(written: NodeReport, report: NodeReport) -> bool:
    """Return whether a report needs to be written; small changes in free space are ignored."""
    step = written.disk_free_bytes * _DISK_STEP
    if abs(report.disk_free_bytes - written.disk_free_bytes) > step:
        return True
    return msgspec.structs.replace(report, disk_free_bytes=written.disk_free_bytes) != written
