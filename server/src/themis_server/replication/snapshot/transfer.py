"""Runs snapshot transfers over peer RPC: a task for each outgoing snapshot, and handlers for incoming ones.

    Raft thread           main loop                       worker threads
    request  -> Pins
    outgoing ------------> task: Sender -> pacer -> PeerCalls         reads chunks (one thread)
                          handlers  <-  PeerCalls                     stages chunks (one thread)
    install, destroy      <- deliver

The two threads mostly wait for a bulk worker each. This is the only module of the package with an event loop. The
protocol itself is in `sender` and `receiver`.
"""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Awaitable, Callable, Iterator, Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from typing import Final, Literal, Protocol

import themis_native
from themis_server.admission.controller import AdmissionController, JobPacer
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError, shutting_down
from themis_server.observability.log import get_logger
from themis_server.peer.errors import PeerFailed, PeerRefused
from themis_server.peer.identity import Identity, PeerAddress
from themis_server.replication.log import HardState
from themis_server.replication.ports import DONATED, ReceivedContent, SnapshotOffer
from themis_server.replication.snapshot.destroy import destroy
from themis_server.replication.snapshot.install import install
from themis_server.replication.snapshot.manifest import MalformedMessage
from themis_server.replication.snapshot.pins import Pin, Pins
from themis_server.replication.snapshot.receiver import Deliver, Receiver
from themis_server.replication.snapshot.sender import Sender
from themis_server.replication.snapshot.source import WINDOW_MAX, Source
from themis_server.replication.snapshot.staging import PendingSnapshot
from themis_server.replication.snapshot.throttle import Throttle
from themis_server.storage.engine import Engine
from themis_server.storage.errors import CorruptionError, ViewLost
from themis_server.worker.bulk.pool import BulkPool

_METHOD: Final = "snap."
_EXPIRE_EVERY_S: Final = 1.0
_RETRY_FIRST_S: Final = 0.1
_RETRY_MAX_S: Final = 2.0
_WINDOW_BYTES: Final = 4 << 20
"""In flight to one node. Queries share the connection, and wait behind it."""
_PACED_SHARE_MIN: Final = 1 / 8
"""Of the rate limit. A transfer may be restoring redundancy, so the pauses for clients never slow it further."""
_log = get_logger(__name__)


class Calls(Protocol):
    """Calls to other nodes: `PeerCalls`."""

    async def call(
        self,
        to: PeerAddress,
        method: str,
        payload: bytes,
        *,
        timeout_s: float,
        lane: Literal["calls", "bulk"] = "calls",
    ) -> bytes:
        """Return the response; raises `PeerFailed` or `PeerRefused`."""
        ...


@dataclass(frozen=True)
class TransferLimits:
    """Sizes, rates and timeouts of snapshot transfers. The first four are settings."""

    chunk_bytes: int = 1 << 20
    bytes_per_s: int = 256 << 20
    snapshots_max: int = 4
    queue_bytes_max: int = 64 << 20
    call_timeout_s: float = 10.0
    stall_s: float = 30.0
    """A transfer fails if it makes no progress, or waits for a slot, for this long."""
    linger_s: float = 10.0
    """How long a state stays pinned for another replica that may need it."""
    idle_s: float = 60.0
    """An incoming transfer that is idle for this long is removed."""


@dataclass
class TransferCounts:
    """Totals since startup, for metrics."""

    sent: int = 0
    sent_bytes: int = 0
    failed: int = 0
    received: int = 0
    received_bytes: int = 0
    installed: int = 0


class SnapshotTransfers:
    """The `SnapshotManager` of a node's driver. Create it on the main loop; methods are grouped by thread."""

    def __init__(
        self,
        log: Engine,
        state: Engine,
        calls: Calls,
        address: Callable[[int], PeerAddress | None],
        clock: Clock,
        limits: TransferLimits,
        *,
        name_prefix: str,
        sent: Callable[[int, int, bool], None],
        released: Callable[[int, bytes], None],
        deliver: Deliver,
        wanted: Callable[[int], bool] = lambda group: True,
        room: Callable[[], bool] = lambda: True,
        bulk: BulkPool | None = None,
    ) -> None:
        """Connect the parts.

        Args:
            log: the raft/ database.
            state: the data/ database, as the driver writes to it (so that caches are invalidated).
            calls: the RPC client.
            address: resolves a Raft id; None if unknown.
            clock: the time source.
            limits: sizes, rates and timeouts.
            name_prefix: the prefix of snapshot names; see `Pins`.
            sent: receives (group, to, succeeded), for `Driver.snapshot_sent` on its thread.
            released: receives (group, manifest) of a snapshot that is no longer available: `Driver.snapshot_released`.
            deliver: receives each complete snapshot: `DriverThread.snapshot`. Called on a worker thread.
            wanted: whether this node has a replica of a group. Called on a worker thread.
            room: whether the disk has space for more. Likewise.
            bulk: reads and writes the rows of large snapshots; None to do so in this process.
        """
        self.counts = TransferCounts()
        self._log = log
        self._state = state
        self._calls = calls
        self._address = address
        self._limits = limits
        self._sent = sent
        self._released = released
        self._deliver = deliver
        self._loop = asyncio.get_running_loop()
        self._pins = Pins(
            state, clock, prefix=name_prefix, pins_max=limits.snapshots_max, linger_s=limits.linger_s, bulk=bulk
        )
        self._receiver = Receiver(
            state,
            clock,
            self._arrived,
            incoming_max=limits.snapshots_max,
            idle_s=limits.idle_s,
            wanted=wanted,
            room=room,
            bulk=bulk,
        )
        self._clock = clock
        self.throttle = Throttle(limits.bytes_per_s, clock)
        self.admission = AdmissionController(clock)
        """Paces the transfers. The node sets its own, once it has one."""
        self._slots = asyncio.Semaphore(limits.snapshots_max)
        self._reading = ThreadPoolExecutor(1, "snapshot-read")
        self._receiving = ThreadPoolExecutor(1, "snapshot-receive")
        self._tasks: dict[tuple[int, int], asyncio.Task[str]] = {}
        self._expiring: asyncio.Task[None] | None = None
        self._closed = False

    # For the driver, on its thread

    def request(self, group: int, to: int, lowest_index: int, membership: bytes) -> SnapshotOffer | None:
        """Pin the group's state for replica `to`, or return the one that is pinned; None: not now."""
        return None if self._closed else self._pins.request(group, lowest_index, membership)

    def outgoing(self, group: int, to: int, message: bytes, manifest: bytes) -> None:
        """Send a snapshot to replica `to`, with the Raft message last; the outcome goes to `sent`."""
        pin = self._pins.acquire(group, manifest)
        if pin is None or self._closed:
            self._released(group, manifest)
            self._sent(group, to, False)
        else:
            self._loop.call_soon_threadsafe(self._start, to, message, pin)

    def install(
        self, group: int, staged: ReceivedContent, snapshot: themis_native.Snapshot, hard_state: HardState
    ) -> Iterator[None]:
        """Return the slices of an installation; see `install.install`."""
        assert isinstance(staged, PendingSnapshot), "only a PendingSnapshot can be installed"
        slices = install(self._log, self._state, group, staged, snapshot, hard_state)
        return self._counted(staged, slices)

    def _counted(self, staged: PendingSnapshot, slices: Iterator[None]) -> Iterator[None]:
        started_s = self._clock.monotonic_s()
        yield from slices
        self.counts.installed += 1
        _log.info(
            "snapshot.installed",
            group=staged.manifest.group,
            index=staged.manifest.index,
            bytes=staged.totals.size_bytes,
            took_s=round(self._clock.monotonic_s() - started_s, 3),
        )

    def destroy(self, group: int, hard_state: HardState) -> Iterator[None]:
        """Return the steps of a removal; see `destroy.destroy`."""
        self._withdraw(group)
        self._later(partial(self._receiver.forget, group))
        yield from destroy(self._log, self._state, group, hard_state)

    def _withdraw(self, group: int) -> None:
        for released in self._pins.forget(group):
            self._released(*released)

    def discard(self, staged: ReceivedContent) -> None:
        """Delete staged content that Raft did not use."""
        assert isinstance(staged, PendingSnapshot), "only a PendingSnapshot can be discarded"
        self._later(partial(self._state.discard_load, staged.load))

    def _later(self, cleanup: Callable[[], None]) -> None:
        if not self._closed:
            self._receiving.submit(cleanup).add_done_callback(_log_cleanup_failure)

    # On the main loop

    def start(self) -> None:
        """Start expiring idle pins and abandoned transfers."""
        self._expiring = asyncio.create_task(self._expire(), name="snapshots-expire")

    async def close(self) -> None:
        """End every transfer and release every view: after the driver stopped, before the databases are closed.

        Idempotent.
        """
        if self._closed:
            return
        self._closed = True
        tasks: list[asyncio.Task[str] | asyncio.Task[None]] = list(self._tasks.values())
        if self._expiring is not None:
            tasks.append(self._expiring)
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)
        self._receiving.submit(self._receiver.abandon)
        for executor in (self._reading, self._receiving):
            await asyncio.to_thread(executor.shutdown)
        self._pins.release_all()

    @property
    def outgoing_count(self) -> int:
        """How many snapshots are being sent, or wait for it."""
        return len(self._tasks)

    @property
    def mismatched(self) -> int:
        """How many incoming snapshots were dropped because their Raft message described other content."""
        return self._receiver.mismatched

    def handlers(self) -> Mapping[str, Callable[[Identity, bytes], Awaitable[bytes]]]:
        """Return the methods that other nodes call, for lane "bulk"."""
        return {_METHOD + verb: partial(self._handle, verb) for verb in ("begin", "chunk", "end")}

    async def _handle(self, verb: str, peer: Identity, payload: bytes) -> bytes:
        if self._closed:
            raise shutting_down()
        try:
            return await self._loop.run_in_executor(self._receiving, self._receiver.handle, verb, peer.raft_id, payload)
        except MalformedMessage as error:
            raise ThemisServerError(ErrorCode.INVALID_BODY, f"cannot decode snap.{verb}: {error}") from error

    def _arrived(self, group: int, sender: int, message: bytes, staged: PendingSnapshot) -> None:
        self.counts.received += 1
        self.counts.received_bytes += staged.totals.size_bytes
        _log.info("snapshot.received", group=group, index=staged.manifest.index, bytes=staged.totals.size_bytes)
        self._deliver(group, sender, message, staged)

    def _start(self, to: int, message: bytes, pin: Pin) -> None:
        key = pin.manifest.group, to
        if self._closed or (message == DONATED and key in self._tasks):  # its replica asks until it has one
            self._pins.done(pin)
            return
        older = self._tasks.pop(key, None)
        if older is not None:
            older.cancel()
        sender = Sender(pin.sources.setdefault(to, Source(pin.view, pin.manifest, self._limits.chunk_bytes)), message)
        task = asyncio.create_task(self._run(sender, pin, to), name=f"snapshot-{key[0]}-to-{to}")
        self._tasks[key] = task
        # Not in the task: one that is cancelled before its first step never enters it.
        task.add_done_callback(lambda ended: self._ended(ended, to, sender, pin))

    async def _run(self, sender: Sender, pin: Pin, to: int) -> str:
        """Wait for a slot and run a transfer; return the reason for its failure, or "" on success."""
        try:
            await self._loop.run_in_executor(self._reading, pin.view.prepare)  # it costs more with every write
            return await self._run_in_slot(sender, to)
        except (ViewLost, CorruptionError) as error:
            self._withdraw(pin.manifest.group)  # otherwise Raft would request the same view forever
            return str(error)

    async def _run_in_slot(self, sender: Sender, to: int) -> str:
        try:
            async with asyncio.timeout(self._limits.stall_s):
                await self._slots.acquire()
        except TimeoutError:
            return "timed out waiting for other snapshot transfers"
        calls: deque[asyncio.Task[bytes | str]] = deque()
        try:
            return await self._transfer(sender, to, calls)
        finally:
            _abandon(calls)
            self._slots.release()

    def _ended(self, task: asyncio.Task[str], to: int, sender: Sender, pin: Pin) -> None:
        self._pins.done(pin)
        group, manifest = pin.manifest.group, pin.provided.manifest
        if self._tasks.get((group, to)) is not task:
            return  # superseded by another transfer, which reports its own outcome
        del self._tasks[group, to]
        if sender.succeeded:
            self.counts.sent += 1
            _log.info("snapshot.sent", group=group, index=pin.manifest.index, to=to, chunks=sender.progress)
        else:
            self.counts.failed += 1
            why = "the node is stopping" if task.cancelled() else str(task.exception() or task.result())
            _log.warning("snapshot.failed", group=group, index=pin.manifest.index, to=to, why=why)
            if not self._pins.offers(group, manifest):
                self._released(group, manifest)
        self._sent(group, to, sender.succeeded)

    async def _transfer(self, sender: Sender, to: int, calls: deque[asyncio.Task[bytes | str]]) -> str:
        """Run a transfer to its end; return the reason for its failure, or "" on success."""
        pacer = self.admission.pacer("snapshot", lambda: [one.node_id for one in [self._address(to)] if one])
        retry_s = _RETRY_FIRST_S
        progress, give_up_s = 0, self._clock.monotonic_s() + self._limits.stall_s
        while True:
            await self._fill_window(sender, to, calls, pacer)
            why = await self._settle_oldest(sender, calls)
            if sender.ended:
                return sender.failure
            now_s = self._clock.monotonic_s()
            if sender.progress != progress:
                progress, give_up_s = sender.progress, now_s + self._limits.stall_s
                retry_s = _RETRY_FIRST_S
            elif now_s >= give_up_s:
                return why or "the transfer stalled: no chunk was acknowledged in time"
            if why:
                await asyncio.sleep(retry_s)
                retry_s = min(2 * retry_s, _RETRY_MAX_S)
                pacer.resume()

    async def _fill_window(
        self, sender: Sender, to: int, calls: deque[asyncio.Task[bytes | str]], pacer: JobPacer
    ) -> None:
        """Start calls, so that reading, the network and the receiver's worker all work at once."""
        limits = self._limits
        sharing = sum([receiver == to for _, receiver in self._tasks])
        window_bytes = min(_WINDOW_BYTES, limits.queue_bytes_max // 2)
        window = min(window_bytes // limits.chunk_bytes, WINDOW_MAX) // sharing
        while not calls or len(calls) < window:
            if (request := await self._loop.run_in_executor(self._reading, sender.request)) is None:
                return
            verb, payload = request
            slowest_s = len(self._tasks) * len(payload) / (limits.bytes_per_s * _PACED_SHARE_MIN)
            await pacer.pause(self.throttle.take(len(payload)), slowest_s)
            calls.append(asyncio.create_task(self._call(to, verb, payload)))

    async def _settle_oldest(self, sender: Sender, calls: deque[asyncio.Task[bytes | str]]) -> str:
        """Give the sender the outcome of the oldest call; return the reason to back off, or ""."""
        # Its time begins only now: on a slow network it has waited behind the earlier ones.
        done, _ = await asyncio.wait([calls[0]], timeout=self._limits.call_timeout_s)
        outcome = calls.popleft().result() if done else "the receiver did not respond in time"
        if isinstance(outcome, str):
            sender.lost()
        why = outcome if isinstance(outcome, str) else sender.on_response(outcome)
        if not sender.in_flight:
            _abandon(calls)
        return why

    async def _call(self, to: int, verb: str, payload: bytes) -> bytes | str:
        """Return the response, or the reason why there is none."""
        if (address := self._address(to)) is None:
            return "the node's address is unknown"
        try:
            response = await self._calls.call(
                address, _METHOD + verb, payload, timeout_s=WINDOW_MAX * self._limits.call_timeout_s, lane="bulk"
            )
        except (PeerFailed, PeerRefused) as error:
            return str(error)
        self.counts.sent_bytes += len(payload)
        return response

    async def _expire(self) -> None:
        while True:
            await asyncio.sleep(_EXPIRE_EVERY_S)
            for released in self._pins.expire():
                self._released(*released)
            await self._loop.run_in_executor(self._receiving, self._receiver.expire)


def _abandon(calls: deque[asyncio.Task[bytes | str]]) -> None:
    while calls:
        calls.pop().cancel()


def _log_cleanup_failure(cleanup: Future[None]) -> None:
    error = None if cleanup.cancelled() else cleanup.exception()
    if error is not None:
        _log.warning("snapshot.tidy_failed", why=str(error))
