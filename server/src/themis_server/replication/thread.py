"""The Raft thread: an event loop that runs the driver, generates ticks and hosts the streams to other nodes.

This is the only place where replication deals with threads. Requests from other threads arrive through a queue, with
one wake-up per batch; completions leave through `deliver`, once per iteration. A log sync blocks this loop on purpose,
so that whatever arrives meanwhile shares the next sync. Nothing else may block it, so the slow state sync before a log
compaction runs on a second thread.
"""

from __future__ import annotations

import asyncio
import threading
import time
from collections import deque
from collections.abc import Awaitable, Callable, Coroutine, Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from typing import Any, NamedTuple, TypeVar

import msgspec
import uvloop

from themis_server.replication.driver import Driver
from themis_server.replication.group import Completion, Proposal, Stalled, Stopped
from themis_server.replication.ports import ReceivedContent
from themis_server.replication.views import GroupView
from themis_server.replication.work import ReceivedSnapshot, Work
from themis_server.storage.engine import Engine
from themis_server.storage.errors import DiskFull

_SPACE_CHECK_S = 0.2
_MAINTENANCE_S = 0.5
_IDLE_AFTER_S = 2.0
_HAND_OVER_S = 2.0
_HAND_OVER_CHECK_S = 0.01
_NOTIFY_COMMIT_S = 0.01
"""Followers learn the commit index within twice this time, even if no entries follow."""
_TASK_STEP_S = 0.002
"""The interval between iterations while only a replica task (installation or removal) is running."""
_GATHER_S = 0.002
_GATHER_FROM = 8
"""With this many pending writes, iterations start at least `_GATHER_S` apart, so that arrivals share one at almost no
extra cost. With fewer, an iteration starts as soon as anything arrives.
"""
T = TypeVar("T")


class _Propose(msgspec.Struct):
    group: int
    proposal: Proposal


class _Barrier(NamedTuple):
    group: int
    handle: object


class _Refresh(NamedTuple):
    pass


class _Call(NamedTuple):
    function: Callable[[Driver], Any]
    future: Future[Any]
    reads: bool = False
    """The function is read-only, so it may be called in the middle of an iteration."""


class _Compact(NamedTuple):
    due: dict[int, int]


class _StopRequested(Exception):
    """Interrupts the wait for disk space when the node is stopping."""


class DriverThread:
    """Owns the driver once started. Every public method may be called from any thread, unless it says otherwise."""

    def __init__(
        self,
        make_driver: Callable[[Callable[[], None]], Driver],
        state: Engine,
        *,
        tick_ms: int,
        deliver: Callable[[list[Completion]], None],
        fatal: Callable[[BaseException], None],
        waiting: Callable[[], int] = lambda: 0,
    ) -> None:
        """Prepare the thread.

        Args:
            make_driver: creates the driver, given the function that waits for disk space.
            state: the engine that is synced before a log is compacted.
            tick_ms: length of a Raft tick, milliseconds.
            deliver: receives completions, on this thread.
            fatal: receives the error that ended the driver; the node must stop at once.
            waiting: returns the number of pending proposals of this node; called on this thread.
        """
        self.loop: asyncio.AbstractEventLoop = uvloop.new_event_loop()
        """The event loop on which all Raft work runs."""
        self.driver = make_driver(self._wait_for_space)
        self.leaders_moved: Callable[[], object] = lambda: None
        """Called on this thread when `Driver.leaders_version` has grown."""
        self._state = state
        self._tick_s = tick_ms / 1000
        self._deliver = deliver
        self._fatal = fatal
        self._waiting = waiting
        self._inbox: deque[_Propose | _Barrier | _Refresh | _Call | _Compact | ReceivedSnapshot] = deque()
        self._work = Work()
        self._woken = False
        self._again = False
        self._gathering = False
        self._gathered = False
        self._notify_scheduled = False
        self._task_scheduled = False
        self._failed = False
        self._hidden = False
        self._leaders_version = 0
        self._last_write_s = 0.0
        self._next_tick_s = 0.0
        self._next_maintenance_s = 0.0
        self._stopping = threading.Event()
        self._closers: list[Callable[[], Awaitable[None]]] = []
        self._syncer = ThreadPoolExecutor(1, "state-sync")
        self._trims_all = False
        self._sync: Future[None] | None = None
        self._thread = threading.Thread(target=self._run, name="replication", daemon=True)

    @property
    def views(self) -> Mapping[int, GroupView]:
        """The view of each group, readable without a call to the Raft thread."""
        return self.driver.views

    def start(self) -> None:
        """Start the thread. Leaders of single-voter groups are elected before this returns."""
        completions = self.driver.start()
        assert not completions, "no request can be pending before the start"
        self._thread.start()

    # From any thread

    def propose(self, group: int, command: bytes, handle: object) -> None:
        """Queue an encoded command; its outcome is delivered under `handle`."""
        self._inbox.append(_Propose(group, Proposal(command, handle)))
        self._wake()

    def barrier(self, group: int, handle: object) -> None:
        """Queue a read barrier.

        It completes when this replica has applied every earlier acknowledged write, as confirmed by the leader.
        """
        self._inbox.append(_Barrier(group, handle))
        self._wake()

    def refresh(self) -> None:
        """Run a read barrier on every replica, for upcoming reads: see `GroupView.fresh_at_s`."""
        self._inbox.append(_Refresh())
        self._wake()

    def call(self, function: Callable[[Driver], T]) -> Future[T]:
        """Call `function` with the driver between two iterations; it must be short."""
        future: Future[T] = Future()
        self._inbox.append(_Call(function, future))
        self._wake()
        return future

    def trim_logs(self) -> None:
        """Have the next maintenance discard all the log entries that it can, as on an idle node."""
        self._trims_all = True

    def inspect(self, function: Callable[[Driver], T]) -> Future[T]:
        """Like `call`, for a read-only function, which also runs while the disk is full."""
        future: Future[T] = Future()
        self._inbox.append(_Call(function, future, reads=True))
        self._wake()
        return future

    def snapshot(self, group: int, sender: int, message: bytes, staged: ReceivedContent) -> None:
        """Queue the Raft message of a snapshot whose content has arrived."""
        self._inbox.append(ReceivedSnapshot(group, sender, message, staged))
        self._wake()

    def run(self, coroutine: Coroutine[Any, Any, T]) -> Future[T]:
        """Run a coroutine on the Raft loop: streams to other nodes are started there."""
        return asyncio.run_coroutine_threadsafe(coroutine, self.loop)

    def on_stop(self, close: Callable[[], Awaitable[None]]) -> None:
        """Await `close` on the Raft loop at shutdown, after the last iteration."""
        self._closers.append(close)

    def stop(self, *, transfer: bool = False) -> None:
        """Finish the queued work, and return when the thread has ended.

        With `transfer`, first transfer the groups that others can lead, for at most two seconds. Proposals that are
        still pending then complete with an unknown outcome.
        """
        if self._thread.is_alive() and not self._stopping.is_set():
            if transfer:
                self.hand_over()
            self._stopping.set()
            with suppress(RuntimeError):  # the loop has ended by itself
                self.loop.call_soon_threadsafe(self._finish)
        if self._thread.ident is not None:
            self._thread.join()
        elif not self.loop.is_closed():
            self.loop.close()
        self._syncer.shutdown(wait=True)

    def hand_over(self) -> None:
        """Transfer every group that another node can lead; return when done, or after two seconds.

        Requests are still served meanwhile.
        """
        deadline_s = time.monotonic() + _HAND_OVER_S
        left = self.call(_begin_hand_over)
        while (
            self._wait_for_count(left) and time.monotonic() < deadline_s and not self._stopping.wait(_HAND_OVER_CHECK_S)
        ):
            left = self.call(_left_to_hand_over)

    def _wait_for_count(self, left: Future[int]) -> int:
        try:
            return left.result(timeout=_HAND_OVER_S)
        except (TimeoutError, Stopped):
            return 0

    def _wake(self) -> None:
        # Items are appended before this check, and the flag is reset before the queue is drained, so none is missed.
        if not self._woken:
            self._woken = True
            try:
                self.loop.call_soon_threadsafe(self._on_wake)
            except RuntimeError:  # the loop has ended
                self._reject_calls()

    # From the streams, on the Raft loop

    def envelope(self, sender: int, payload: bytes) -> None:
        """Accept an envelope from a peer. On the Raft loop only. Raises `MalformedEnvelope`."""
        self._work.add_envelope(sender, payload)
        self._schedule_iteration()

    def connected(self, peer: int, version: int) -> None:
        """A stream to a peer is established with this protocol version. On the Raft loop only."""
        self._work.connected.append((peer, version))
        self._schedule_iteration()

    def disconnected(self, peer: int) -> None:
        """A stream to or from a peer broke. On the Raft loop only."""
        self._work.disconnected.append(peer)
        self._schedule_iteration()

    def _schedule_iteration(self) -> None:
        if not self._again:
            self._again = True
            self.loop.call_soon(self._on_again)

    # The loop

    def _run(self) -> None:
        asyncio.set_event_loop(self.loop)
        now_s = self.loop.time()
        self._last_write_s = now_s
        self._next_tick_s = now_s + self._tick_s
        self._next_maintenance_s = now_s + _MAINTENANCE_S
        self.loop.call_at(self._next_tick_s, self._on_tick)
        if self._inbox:  # requests queued before the start
            self.loop.call_soon(self._on_wake)
        try:
            self.loop.run_forever()
            self.loop.run_until_complete(self._close())
        finally:
            self._reject_calls()
            self.loop.close()

    async def _close(self) -> None:
        for close in self._closers:
            await close()
        tasks = asyncio.all_tasks() - {asyncio.current_task()}
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)

    def _on_wake(self) -> None:
        if self._gathering:
            self._gathered = True  # `_woken` stays set: further items need no wake-up before the iteration
            return
        self._woken = False
        if self._inbox:  # otherwise an earlier iteration drained it
            self._iterate()

    def _on_again(self) -> None:
        self._again = False
        if self._gathering:
            self._gathered = True
        else:
            self._iterate()

    def _gather(self) -> None:
        self._gathering = True
        self.loop.call_later(_GATHER_S, self._on_gathered)  # measured from the start of this event loop pass

    def _on_gathered(self) -> None:
        self._gathering = False
        if self._gathered:
            self._gathered = self._woken = False
            self._iterate()

    def _on_notify_timer(self) -> None:
        self._notify_scheduled = False
        self._work.notify_commits = True
        self._schedule_iteration()

    def _on_task_timer(self) -> None:
        self._task_scheduled = False
        self._schedule_iteration()

    def _on_tick(self) -> None:
        now_s = self.loop.time()
        self._work.ticks = 1  # ticks missed while the process was paused are not made up
        self._next_tick_s += self._tick_s
        if self._next_tick_s <= now_s:
            self._next_tick_s = now_s + self._tick_s
        self.loop.call_at(self._next_tick_s, self._on_tick)
        self._iterate()
        if now_s >= self._next_maintenance_s:
            self._next_maintenance_s = now_s + _MAINTENANCE_S
            self._guarded(lambda: self._start_maintenance(idle=now_s - self._last_write_s > _IDLE_AFTER_S))

    def _iterate(self) -> None:
        self._guarded(self._run_iteration)

    def _guarded(self, step: Callable[[], None]) -> None:
        if self._failed:
            return
        try:
            step()
        except _StopRequested:
            self._failed = True
            self._deliver(self.driver.take_undelivered() + self.driver.abandon(Work(), Stopped()))
            self.loop.stop()
        except BaseException as error:
            self._failed = True
            self.loop.stop()
            self._fatal(error)

    def _run_iteration(self) -> None:
        work, self._work = self._work, Work()
        calls, compact = self._collect(work)
        for call in calls:
            self._call(call)
        driver = self.driver
        if work.proposals:
            self._last_write_s = self.loop.time()
        completions = driver.run_once(work)
        if completions or work.proposals or driver.applied_something:
            self._deliver(completions)  # even without waiters: the metadata may have changed
        if compact:
            driver.compact(compact)
        if self._hidden:
            self._hidden = False
            driver.show_leaders()
        self._notify_leader_change()
        if driver.has_more:
            self._schedule_iteration()
        elif driver.has_tasks and not self._task_scheduled:
            self._task_scheduled = True
            self.loop.call_later(_TASK_STEP_S, self._on_task_timer)
        if driver.has_commits_to_notify and not self._notify_scheduled:
            self._notify_scheduled = True
            self.loop.call_later(_NOTIFY_COMMIT_S, self._on_notify_timer)
        if not self._gathering and self._waiting() >= _GATHER_FROM:
            self._gather()

    def _notify_leader_change(self) -> None:
        if self.driver.leaders_version != self._leaders_version:
            self._leaders_version = self.driver.leaders_version
            self.leaders_moved()

    def _collect(self, work: Work) -> tuple[list[_Call], dict[int, int]]:
        """Drain the queue into `work`; return the calls and compactions, which are handled separately."""
        calls: list[_Call] = []
        compact: dict[int, int] = {}
        inbox = self._inbox
        while inbox:
            item = inbox.popleft()
            if isinstance(item, _Propose):
                queued = work.proposals.get(item.group)
                if queued is None:
                    work.proposals[item.group] = [item.proposal]
                else:
                    queued.append(item.proposal)
            elif isinstance(item, _Barrier):
                work.barriers.append((item.group, item.handle))
            elif isinstance(item, _Refresh):
                work.refresh = True
            elif isinstance(item, ReceivedSnapshot):
                work.snapshots.append(item)
            elif isinstance(item, _Call):
                calls.append(item)
            else:
                compact = item.due
        return calls, compact

    def _call(self, call: _Call) -> None:
        if not call.future.set_running_or_notify_cancel():
            return
        try:
            result = call.function(self.driver)
        except Exception as error:
            call.future.set_exception(error)
        else:
            call.future.set_result(result)

    def _finish(self) -> None:
        """Run a last iteration for the queued work, abandon the rest, and stop the loop."""

        def last_iteration() -> None:
            self._run_iteration()
            leftover = self.driver.abandon(Work(), Stopped())
            if leftover:
                self._deliver(leftover)
            self._failed = True
            self.loop.stop()

        self._guarded(last_iteration)

    def _reject_calls(self) -> None:
        calls, _ = self._collect(Work())
        for call in calls:
            if call.future.set_running_or_notify_cancel():
                call.future.set_exception(Stopped())

    def _start_maintenance(self, *, idle: bool) -> None:
        if self._sync is not None:
            if not self._sync.done():
                return
            self._sync.result()  # a sync error stops the node, like any error here
        due = self.driver.compaction_due(idle=idle or self._trims_all)
        self._trims_all = False
        if due:
            self._sync = self._syncer.submit(self._make_durable, due)

    def _make_durable(self, due: dict[int, int]) -> None:
        with suppress(DiskFull):  # the driver opens the state again when it next writes
            self._state.sync()
            self._inbox.append(_Compact(due))
            self._wake()

    def _wait_for_space(self) -> None:
        """Reject queued requests, abandon pending proposals, and wait briefly.

        Called by the driver during an iteration. Incoming messages stay in the sockets meanwhile and this node sends
        nothing, so other nodes soon take over its groups.
        """
        self._hidden = True
        self.driver.hide_leaders()
        self._notify_leader_change()
        work = Work()
        calls, _ = self._collect(work)
        for call in calls:
            if call.reads:
                self._call(call)
            else:
                self._inbox.append(call)
        self._inbox.extend(work.snapshots)
        abandoned = self.driver.abandon(work, Stalled())
        if abandoned:
            self._deliver(abandoned)
        if self._stopping.wait(_SPACE_CHECK_S):
            raise _StopRequested


def _begin_hand_over(driver: Driver) -> int:
    driver.hand_over()
    return _left_to_hand_over(driver)


def _left_to_hand_over(driver: Driver) -> int:
    return driver.transferable_groups + driver.waits_for_entries
