"""A node's part in verifying a shard. The payloads are MessagePack.

    verify.open     on the leader: have the replicas capture views at one log position
    verify.capture  capture a view once a log position is applied
    verify.scan     scan a view for a while, and report

Positions of an idle shard agree at once. Otherwise the leader holds its node's writes until they do, as for a snapshot.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import Any, Final, TypeVar

import msgspec

from themis_server.admission.controller import JobPacer
from themis_server.errors import ErrorCode, ThemisServerError, no_leader, not_ready, snapshot_lost
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.gateway.routing.replica_selection import Routing
from themis_server.maintenance.verify.scan import Finding, Scan, ScanReport
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.topology.model import shard_id
from themis_server.metadata.topology.transitions import node_not_found
from themis_server.peer import Handler
from themis_server.peer.identity import Identity
from themis_server.shard.consistency.read_guard import is_state_intact
from themis_server.shard.proposals.write_hold import WriteHold
from themis_server.shard.replica import Replica
from themis_server.statemachine.state.machine import load_state
from themis_server.storage import keys
from themis_server.storage.engine import Reader
from themis_server.storage.errors import CorruptionError, ViewLost
from themis_server.storage.hash_ranges import HashRanges, Ranges
from themis_server.threads import finish_in_thread
from themis_server.worker.bulk.pinned_view import PinnedView, PinRanges
from themis_server.worker.bulk.tasks import WorkerLost

T = TypeVar("T")

OPEN: Final = "verify.open"
CAPTURE: Final = "verify.capture"
SCAN: Final = "verify.scan"

SCANS_MAX: Final = 16
_IDLE_S: Final = 60.0
_CALL_TIMEOUT_S: Final = 10.0
_CATCH_UP_S: Final = 2.0
_ATTEMPTS_MAX: Final = 4
_ROUNDS_MAX: Final = 5
_SCAN_S: Final = 1.0


class Capture(msgspec.Struct, frozen=True):
    """A request to capture a shard at `position` or later, for the verification `id`. `nodes` is for the leader."""

    id: str
    group: int
    owned: Ranges
    moving: Ranges
    nodes: tuple[str, ...] = ()
    position: int = 0


class Opened(msgspec.Struct, frozen=True):
    """The log position of the views, the nodes that have one, and for each other node the reason."""

    position: int
    nodes: tuple[str, ...]
    missing: dict[str, str]


@dataclass
class _OpenScan:
    view: PinnedView
    create_scan: Callable[[Reader], Scan]
    expiry: asyncio.TimerHandle
    pacer: JobPacer
    lock: asyncio.Lock = field(default_factory=asyncio.Lock)
    report: ScanReport = field(default_factory=lambda: ScanReport(0, 0, is_complete=False))
    started: asyncio.Future[None] | None = None

    async def advance(self) -> None:
        """Scan for about `_SCAN_S`. A worker may take longer than a call to open the view."""
        loop = asyncio.get_running_loop()
        if self.started is None:
            self.started = loop.run_in_executor(None, self.view.keep, self.create_scan)
        await asyncio.wait([self.started], timeout=_SCAN_S)
        if self.started.done():
            self.started.result()
            self.pacer.resume()
            until_s = loop.time() + _SCAN_S
            while loop.time() < until_s and not self.report.is_complete:
                self.report = await finish_in_thread(partial(self.view.step, Scan.step))
                await self.pacer.pause()


class ReplicaScans:
    """The views that this node keeps for verifications, and the calls to those of other nodes. Event loop only."""

    def __init__(self, routing: Routing, catalog: Catalog, calls: NodeCalls, pin: PinRanges, hold: WriteHold) -> None:
        self._routing = routing
        self._catalog = catalog
        self._calls = calls
        self._pin = pin
        self._hold = hold
        self._scans: dict[str, _OpenScan] = {}
        self._methods: dict[str, tuple[type, Callable[[Any], Awaitable[object]]]] = {
            OPEN: (Capture, self._open),
            CAPTURE: (Capture, self._capture),
            SCAN: (str, self._scan),
        }

    def handlers(self) -> dict[str, Handler]:
        """Return the peer methods."""

        def handler(method: str) -> Handler:
            async def handle(_: Identity, payload: bytes) -> bytes:
                return await self._serve(method, payload)

            return handle

        return {method: handler(method) for method in self._methods}

    async def call(self, node_id: str, method: str, request: Capture | str, result: type[T]) -> T:
        """Call a method on a node, which may be this one."""
        payload, node = msgspec.msgpack.encode(request), self._routing.topology.current.node(node_id)
        if node is None:
            raise ThemisServerError(ErrorCode.NODE_UNREACHABLE, node_not_found(node_id).detail)
        if node_id == self._routing.me:
            return msgspec.msgpack.decode(await self._serve(method, payload), type=result)
        response = await self._calls.read(node, method, payload, timeout_s=_CALL_TIMEOUT_S)
        return msgspec.msgpack.decode(response, type=result)

    async def _serve(self, method: str, payload: bytes) -> bytes:
        kind, serve = self._methods[method]
        return msgspec.msgpack.encode(await serve(msgspec.msgpack.decode(payload, type=kind)))

    async def _open(self, request: Capture) -> Opened:
        me, replica = self._routing.me, self._routing.replicas.by_group.get(request.group)
        if replica is None or not replica.view.is_leader:
            raise no_leader(shard_id(request.group))
        await replica.read_barrier()
        position = await self._capture(request)
        others = [node_id for node_id in request.nodes if node_id != me]
        # Without a hold first, so that writes never wait for a replica that is down or far behind.
        found = dict(zip(others, await self._capture_all(others, request, position), strict=True))
        missing = {node_id: result.detail for node_id, result in found.items() if isinstance(result, ThemisServerError)}
        nodes = (me, *[node_id for node_id in others if node_id not in missing])
        if all(found[node_id] == position for node_id in nodes[1:]):
            return Opened(position, nodes, missing)
        for _ in range(_ATTEMPTS_MAX):
            if agreed := await self._agree(nodes, request, _applied(replica)):
                return Opened(agreed, nodes, missing)
        raise not_ready(f"the replicas of {replica.shard_id} did not reach the same log position in time")

    async def _agree(self, nodes: Sequence[str], request: Capture, position: int) -> int:
        """Capture all replicas under a hold, again while earlier writes still arrive; return the position, or 0."""
        holder = request.id.encode()
        self._hold.acquire(holder)
        try:
            for _ in range(_ROUNDS_MAX):
                results = await self._capture_all(nodes, request, position)
                positions = [result for result in results if isinstance(result, int)]
                if len(positions) == len(nodes) and len(set(positions)) == 1:
                    return positions[0]
                if len(positions) < len(nodes) or holder not in self._hold.holders:
                    break
                position = max(positions)
        finally:
            self._hold.release(holder)
        await asyncio.sleep(self._hold.max_s)  # let the held writes through
        return 0

    async def _capture_all(
        self, nodes: Sequence[str], request: Capture, position: int
    ) -> list[int | ThemisServerError]:
        async def capture(node_id: str) -> int | ThemisServerError:
            try:
                return await self.call(node_id, CAPTURE, msgspec.structs.replace(request, position=position), int)
            except ThemisServerError as error:
                return error

        return list(await asyncio.gather(*map(capture, nodes)))

    async def _capture(self, request: Capture) -> int:
        replica = self._routing.replicas.by_group.get(request.group)
        if replica is None:
            raise not_ready("it has no replica yet")
        state = replica.view
        if not await replica.applied.watch(lambda: _applied(replica) >= request.position, _CATCH_UP_S):
            raise not_ready(f"it is {request.position - _applied(replica):,} log entries behind")
        self._close(request.id)
        if sum([not scan.report.is_complete for scan in self._scans.values()]) >= SCANS_MAX:
            detail = f"a node already runs {SCANS_MAX} verifications, which is the limit; wait for them to end"
            raise ThemisServerError(ErrorCode.TOO_MANY_REQUESTS, detail, limit=SCANS_MAX, retry_after_s=1)
        installs, awaited = state.installs, state.awaited_ticket
        view = self._pin(keys.group_ranges(request.group))
        if awaited or state.awaited_ticket:
            view.release()
            raise not_ready("it is ingesting a bulk load")
        if not is_state_intact(state, installs):
            view.release()
            raise not_ready("it is installing a snapshot")
        owned, moving, collections = HashRanges(request.owned), HashRanges(request.moving), set(self._catalog.by_id)
        scan = partial(Scan, group=request.group, owned=owned, moving=moving, collections=collections)
        pacer = self._routing.pacer("verification", ())
        self._scans[request.id] = _OpenScan(view, scan, self._close_later(request.id), pacer)
        return load_state(view, request.group).applied_index

    async def _scan(self, scan_id: str) -> ScanReport:
        opened = self._scans.get(scan_id)
        if opened is None:
            raise snapshot_lost(f"the verification was idle for {_IDLE_S:g} s, or its node restarted")
        opened.expiry.cancel()
        opened.expiry = self._close_later(scan_id)
        async with opened.lock:
            try:
                await opened.advance()
            except WorkerLost as error:
                self._close(scan_id)
                raise snapshot_lost(str(error)) from None
            except ViewLost:
                self._close(scan_id)
                raise snapshot_lost("the storage of a replica was reopened") from None
            except CorruptionError as error:
                self._close(scan_id)
                return ScanReport(0, 0, is_complete=True, findings=[Finding(0, f"its files are damaged: {error}")])
        if opened.report.is_complete:
            opened.view.release()
        return opened.report

    def _close_later(self, scan_id: str) -> asyncio.TimerHandle:
        return asyncio.get_running_loop().call_later(_IDLE_S, self._close, scan_id)

    def _close(self, scan_id: str) -> None:
        opened = self._scans.pop(scan_id, None)
        if opened is not None:
            opened.expiry.cancel()
            opened.view.release()


def _applied(replica: Replica) -> int:
    return load_state(replica.engine, replica.group).applied_index
