"""A node's admission controller, and the pacers through which its background jobs take their pauses."""

from __future__ import annotations

import asyncio
import math
from collections.abc import Awaitable, Callable, Collection, Sequence
from contextlib import AbstractContextManager
from time import sleep
from typing import Final, Literal, TypeAlias, get_args

from themis_server.admission import limiter
from themis_server.admission.limiter import INITIAL_SHARE, PERIOD_S, WINDOW_S, QueueLoad, ShareLimiter
from themis_server.clock import Clock

JobKind: TypeAlias = Literal[
    "move",
    "snapshot",
    "index_build",
    "backup",
    "scrub",
    "verification",
    "reclamation",
    "conversion",
    "validation",
    "cascade",
    "restore",
    "key_rotation",
    "repair",
    "import",
    "query",
    "downsampling",
    "schema_change",
    "undo",
]
LoadSensor: TypeAlias = Callable[[], AbstractContextManager[Callable[[], Sequence[QueueLoad]]]]
"""Measures during a block, and yields a function that returns the load since its last call."""

BURST_S: Final = 0.1
"""The work that a job does before its first pause, so that small jobs never wait."""
_ACTIVE_S: Final = 3.0
"""A share is kept up to date for this long after it was needed."""
_PAUSE_MIN_S: Final = 0.001
"""The resolution of the event loop's timers."""
_PAUSE_MAX_S: Final = 1.0
_SETTLE_S: Final = 0.08
"""The start of a baseline window is not measured: steps are still ending, and the nodes' clocks differ."""
_GIL_HANDOFF_S: Final = 0.00002


class AdmissionController:
    """Grants background jobs a share of the time; all of it unless `run` is running. Event loop only."""

    def __init__(self, clock: Clock) -> None:
        self.now_s = clock.monotonic_s
        self._unix_ms = clock.unix_ms
        self.share = 1.0
        """What this node grants."""
        self.request_delay_s = 0.0
        """How long client requests have waited while jobs ran, in total."""
        self.worked_s: dict[JobKind, float] = dict.fromkeys(get_args(JobKind), 0.0)
        self.paused_s: dict[JobKind, float] = dict.fromkeys(get_args(JobKind), 0.0)
        self.pausing = 0
        """How many jobs are in a pause."""
        self._initial_share = 1.0
        self._is_needed = asyncio.Event()
        self._needed_s = -math.inf
        self._nodes_needed_s: dict[str, float] = {}
        self._node_shares: dict[str, float] = {}

    def pacer(self, kind: JobKind, nodes: Callable[[], Collection[str]] = tuple) -> JobPacer:
        """Return the pacer of a job that begins now; `nodes` returns the ids of the nodes that it gives work to."""
        return JobPacer(self, kind, nodes)

    def share_with(self, nodes: Collection[str] = ()) -> float:
        """Return the least share that this node and some others grant, and keep theirs up to date for a while."""
        self._needed_s = now_s = self.now_s()
        if not self._is_needed.is_set():
            self._is_needed.set()
            self.share = self._initial_share
        self._nodes_needed_s.update(dict.fromkeys(nodes, now_s))
        return min([self.share, *[self._node_shares.get(node_id, 1.0) for node_id in nodes]])

    def baseline_left_s(self) -> float:
        """Return how much longer throttled jobs must stop for the measurement of the baseline; mostly 0."""
        return max(WINDOW_S - self._unix_ms() / 1000 % PERIOD_S, 0.0)

    async def run(self, sensor: LoadSensor, fetch_share: Callable[[str], Awaitable[float]], share_min: float) -> None:
        """Adjust the shares while jobs need them, until canceled. `fetch_share` asks a node, and must not raise."""
        self._initial_share = max(INITIAL_SHARE, share_min)
        while True:
            await self._is_needed.wait()
            try:
                with sensor() as collect:
                    await self._regulate(collect, fetch_share, share_min)
            finally:
                self._is_needed.clear()
                self._node_shares.clear()
                self.share = 1.0

    async def _regulate(
        self,
        collect: Callable[[], Sequence[QueueLoad]],
        fetch_share: Callable[[str], Awaitable[float]],
        share_min: float,
    ) -> None:
        async def follow(node_id: str) -> None:
            while self.now_s() < self._nodes_needed_s[node_id] + _ACTIVE_S:
                self._node_shares[node_id] = await fetch_share(node_id)
                await asyncio.sleep(WINDOW_S)
            del self._node_shares[node_id], self._nodes_needed_s[node_id]

        async def measure(duration_s: float) -> tuple[Sequence[QueueLoad], float]:
            began_s = self.now_s()
            await asyncio.sleep(duration_s)
            queues = collect()
            self.request_delay_s += limiter.total_delay_s(queues)
            return queues, max(self.now_s() - began_s, duration_s)

        law, earlier_share = ShareLimiter(share_min), self.share
        async with asyncio.TaskGroup() as tasks:
            while self.now_s() < self._needed_s + _ACTIVE_S or self._node_shares:
                for node_id in self._nodes_needed_s.keys() - self._node_shares.keys():
                    self._node_shares[node_id] = self._initial_share
                    tasks.create_task(follow(node_id))
                left_s = WINDOW_S - self._unix_ms() / 1000 % WINDOW_S + _PAUSE_MIN_S
                if left_s < _SETTLE_S:
                    await measure(left_s)  # too short to tell anything
                elif not self.baseline_left_s() or self.share >= 1:
                    law.observe(*await measure(left_s))
                    earlier_share, self.share = self.share, law.share
                else:
                    await measure(_SETTLE_S)
                    # The jobs of other nodes learn a window later that they are throttled.
                    if earlier_share < 1 and (left_s := self.baseline_left_s()) >= _SETTLE_S:
                        law.observe_baseline(*await measure(left_s))


class JobPacer:
    """Paces one job, which calls `pause` after each step. The time between pauses counts as its work."""

    def __init__(self, controller: AdmissionController, kind: JobKind, nodes: Callable[[], Collection[str]]) -> None:
        self._controller = controller
        self._kind = kind
        self._list_nodes = nodes
        self._nodes: Collection[str] = ()
        self._listed_s = -math.inf
        self._resumed_s = self._handed_off_s = controller.now_s()
        self._unpaid_s = -BURST_S
        """The work for which it has not paused yet."""

    def share(self) -> float:
        """Return the share of the time that the nodes of the job grant."""
        if (now_s := self._controller.now_s()) >= self._listed_s + WINDOW_S:
            self._nodes, self._listed_s = self._list_nodes(), now_s
        return self._controller.share_with(self._nodes)

    def resume(self) -> None:
        """Do not count the time since the last pause: the job has waited for something else."""
        self._resumed_s = self._controller.now_s()

    async def pause(self, at_least_s: float = 0.0, at_most_s: float = _PAUSE_MAX_S) -> None:
        """Wait until the job may go on.

        Args:
            at_least_s: What a rate limit demands.
            at_most_s: The longest wait for its share. A step that was itself held up must not stall the job.
        """
        controller = self._controller
        began_s = now_s = controller.now_s()
        controller.worked_s[self._kind] += began_s - self._resumed_s
        self._unpaid_s += began_s - self._resumed_s
        is_past_burst = self._unpaid_s >= -_PAUSE_MIN_S
        controller.pausing += 1
        try:
            while self._unpaid_s > 0:
                share, left_s = self.share(), began_s + at_most_s - now_s
                if share >= 1 or left_s < _PAUSE_MIN_S:
                    self._unpaid_s = 0.0
                    break
                rate = share / (1 - share) / controller.pausing  # the jobs of a node divide its share
                if self._unpaid_s / rate < _PAUSE_MIN_S:
                    break
                await asyncio.sleep(min(self._unpaid_s / rate, left_s, WINDOW_S))
                before_s, now_s = now_s, controller.now_s()
                self._unpaid_s = max(self._unpaid_s - (now_s - before_s) * rate, -_PAUSE_MIN_S)
            if is_past_burst and (left_s := controller.baseline_left_s()) and self.share() < 1:
                await asyncio.sleep(left_s)
                now_s = controller.now_s()
        finally:
            controller.pausing -= 1
        controller.paused_s[self._kind] += now_s - began_s
        if began_s + at_least_s > now_s:
            await asyncio.sleep(began_s + at_least_s - now_s)
        elif now_s == began_s:
            await self.give_way()
        self.resume()

    async def give_way(self) -> None:
        """Let the work that is waiting run, on the event loop and on other threads, without a pause."""
        if (now_s := self._controller.now_s()) >= self._handed_off_s + _PAUSE_MIN_S:
            # A busy loop releases the GIL only for an instant. That wakes the Raft thread too late to take it, and
            # restarts the timer after which it could demand it.
            self._handed_off_s = now_s
            sleep(_GIL_HANDOFF_S)
        await asyncio.sleep(0)
