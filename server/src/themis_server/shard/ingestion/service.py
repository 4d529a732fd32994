"""A node's ingestion service: submits runs to leaders, serves other nodes, and frees the groups that wait for a run."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import suppress
from functools import partial
from itertools import count
from typing import Any, Final

import msgspec
from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError, no_leader, not_ready
from themis_server.metadata.topology.model import shard_id
from themis_server.observability.log import get_logger
from themis_server.peer import Handler, Identity
from themis_server.replication.driver import Driver
from themis_server.replication.ingestion import Ingestions
from themis_server.replication.outcome import Busy, NotLeader
from themis_server.replication.views import GroupView
from themis_server.shard.ingestion.context import (
    CLOSED,
    DONATE,
    INGEST,
    READ,
    STAGE,
    IngestionContext,
    Pages,
    Submission,
)
from themis_server.shard.ingestion.proposer import Proposer
from themis_server.shard.ingestion.stager import RunLostError, Stager, file_errors, no_room
from themis_server.shard.ingestion.sweeper import Sweeper
from themis_server.statemachine.commands.command import SetIndexes
from themis_server.statemachine.commands.ingestion import OpenIngest, Ticket
from themis_server.storage.errors import EngineError

_IDLE_SWEEPS: Final = 10
"""A node without files looks for abandoned tickets once in so many sweeps."""
_BACKOFF_MAX: Final = 8
_log: Final = get_logger(__name__).limited()

OnDriver = Callable[[Callable[[Driver], Any]], Awaitable[Any]]
"""Calls a function between two iterations of the driver."""


class IngestionService:
    """Event loop only, except for `on_hold`."""

    def __init__(self, context: IngestionContext, ingestions: Ingestions, on_driver: OnDriver, instance: str) -> None:
        """`instance` is unique to this run of this node."""
        self.runs, self.tasks, self.spawn = context.state.runs, context.tasks, context.spawn
        self._context = context
        self._ingestions = ingestions
        self._on_driver = on_driver
        self._ids = (f"{instance}-{number}" for number in count())
        self._loop = asyncio.get_running_loop()
        self._stager = Stager(context)
        self._proposer = Proposer(context, self._stager)
        self._sweeper = Sweeper(context, self._stager)
        self._is_closed = False
        self._behind: set[GroupView] = set()
        """The replicas that have met an entry without having its run, until they have caught up."""

    def start(self) -> None:
        """Start removing unneeded files, and giving up the leadership of replicas that are behind."""
        self._context.spawn(self._maintain())

    async def close(self) -> None:
        """End all work: before the driver stops. Idempotent."""
        self._is_closed = True
        tasks = list(self._context.background)
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)
        if self._context.executor is not None:
            await asyncio.to_thread(self._context.executor.shutdown)

    def require_room(self) -> None:
        """Raise disk_full unless this node may write a run."""
        if not self._context.has_room():
            raise no_room()

    async def ingest(self, group: int, run_name: str, request: OpenIngest, indexes: SetIndexes | None = None) -> bool:
        """Have a shard ingest a run of this node, which the caller removes afterwards; False if it is rejected.

        The `indexes` are set first, if the shard has nothing of the collection yet.

        Raises:
            ThemisServerError: the run may or may not be ingested, even later.
        """
        context, submission = self._context, Submission(next(self._ids), group, run_name, request, indexes)
        give_up_s = self._loop.time() + context.limits.call_timeout_s
        while self._loop.time() < give_up_s:
            for node in context.nodes_of(group):
                try:
                    outcome = await self._submit(node, submission)
                except ThemisServerError as error:
                    if error.code != ErrorCode.NODE_UNREACHABLE:
                        raise
                    continue
                while outcome == "pending":
                    outcome = await self._submit(node, replace(submission, is_poll=True))
                if outcome != "not_leader":
                    return outcome == "applied"
            await asyncio.sleep(context.limits.retry_s)
        raise no_leader(shard_id(group))

    async def _submit(self, node: int, submission: Submission) -> str:
        if node == self._context.me:
            return await self._proposer.submit(node, submission)
        return await self._context.call(node, INGEST, submission, str)

    # Groups that wait for a run

    def on_hold(self, view: GroupView, ticket: Ticket) -> None:
        """Get a group what it needs to apply its next entry. Called on the driver's thread."""
        self._loop.call_soon_threadsafe(self._start_supply, view, ticket)

    def problem(self) -> str | None:
        """Say which replicas are behind. Their logs are complete, so their leaders cannot tell."""
        shards = sorted([shard_id(view.group) for view in self._behind if view.awaited_ticket])
        return f"its replicas of {', '.join(shards)} wait for the files of a bulk load" if shards else None

    def _start_supply(self, view: GroupView, ticket: Ticket) -> None:
        if not self._is_closed:
            self._context.spawn(self._supply(view, ticket))

    async def _supply(self, view: GroupView, ticket: Ticket) -> None:
        failures, verify = 0, ticket.file_name in self._stager.inherited
        if ticket.file_name not in {*self._stager.names, *self._stager.staging}:
            self._behind.add(view)
        while view.awaited_ticket == ticket.number and not view.installs & 1:
            try:
                await asyncio.shield(self._stager.stage(ticket))
                await self._on_driver(lambda _: self._ingestions.begin(ticket, verify=verify))
                return
            except ThemisServerError as error:
                failures += 1
                self._behind.add(view)
                _log.warning("ingestion.waiting", group=ticket.shard, why=error.detail)
                if isinstance(error, RunLostError) and failures > 1:  # a snapshot costs far more than another try
                    await self._request_snapshot(view)
            await asyncio.sleep(self._context.limits.retry_s * min(failures, _BACKOFF_MAX))

    async def _request_snapshot(self, view: GroupView) -> None:
        # The leader comes first: it may be sending a snapshot already, which another donor's would supersede.
        for node in self._context.peers_of(view.group):
            with suppress(ThemisServerError):
                if await self._context.call(node, DONATE, (view.group, view.applied + 1), bool):
                    return

    async def _hand_over(self, view: GroupView) -> None:
        """Transfer the leadership of a replica that is behind to a voter that is further."""
        for node in sorted(view.members.voters - {self._context.me}):
            with suppress(ThemisServerError):
                if 0 < view.awaited_ticket <= await self._context.call(node, CLOSED, view.group, int):
                    await self._on_driver(partial(_transfer, view.group, node))
                    return

    async def _maintain(self) -> None:
        for number in count(1):
            await asyncio.sleep(self._context.limits.sweep_s)
            self._behind = {view for view in self._behind if view.awaited_ticket}
            for view in sorted(self._behind, key=lambda view: view.group):
                if view.is_leader:
                    await self._hand_over(view)
            try:
                await self._sweeper.sweep()
                if self._stager.names or number % _IDLE_SWEEPS == 0:
                    await self._cancel_abandoned()
            except (EngineError, OSError) as error:
                _log.warning("ingestion.sweep_failed", why=str(error))

    async def _cancel_abandoned(self) -> None:
        for replica in list(self._context.replicas.by_shard.values()):
            if replica.view.is_leader and not replica.view.awaited_ticket:
                with suppress(ThemisServerError):  # the next sweep, or the next leader, tries again
                    await self._proposer.cancel_abandoned(replica)

    # Peer methods

    def handlers(self) -> dict[str, Handler]:
        """Return the methods that other nodes call."""
        return {
            INGEST: partial(_handle, self._proposer.submit, Submission),
            STAGE: partial(_handle, self._stage, Ticket),
            READ: partial(_handle, self._read, tuple[str, int]),
            CLOSED: partial(_handle, self._closed_through, int),
            DONATE: partial(_handle, self._donate, tuple[int, int]),
        }

    async def _stage(self, _sender: int, ticket: Ticket) -> bool:
        if ticket.shard not in self._context.replicas.by_group:
            raise not_ready(f"a node has no replica of {shard_id(ticket.shard)} yet")
        self.require_room()
        return await self._context.poll(self._stager.stage(ticket), False)

    async def _read(self, _sender: int, request: tuple[str, int]) -> Pages:
        pages, position = await self._context.in_thread(self.runs.read_pages, *request)
        throttle = self._context.throttle
        return Pages(pages, position, 0.0 if throttle is None else throttle.take(sum(map(len, pages))))

    async def _closed_through(self, _sender: int, group: int) -> int:
        return self._sweeper.closed_through(group)

    async def _donate(self, sender: int, request: tuple[int, int]) -> bool:
        (group, index), donate = request, self._ingestions.donate
        return bool(await self._on_driver(lambda driver: donate(driver.groups.get(group), sender, index)))


def _transfer(group: int, to: int, driver: Driver) -> None:
    with suppress(NotLeader, Busy):  # it is tried again if it is still needed
        driver.transfer_leader(group, to)


async def _handle(serve: Callable[[int, Any], Awaitable[object]], kind: type, peer: Identity, payload: bytes) -> bytes:
    try:
        request: object = msgspec.msgpack.decode(payload, type=kind)
    except msgspec.MsgspecError as error:
        raise ThemisServerError(ErrorCode.INVALID_BODY, f"cannot decode a message of an ingestion: {error}") from None
    with file_errors():
        return msgspec.msgpack.encode(await serve(peer.raft_id, request))
