"""The leader's part in an ingestion. A shard has one ticket, so its ingestions take turns."""

from __future__ import annotations

import asyncio
from collections import defaultdict
from functools import partial
from typing import Final

from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.replication import run_tasks
from themis_server.shard.consistency.read_guard import is_state_intact
from themis_server.shard.ingestion.context import STAGE, IngestionContext, Outcome, Submission
from themis_server.shard.ingestion.stager import Stager, file_errors
from themis_server.shard.replica import Replica
from themis_server.statemachine import rules
from themis_server.statemachine.commands.command import encode_command
from themis_server.statemachine.commands.ingestion import (
    CancelIngest,
    IngestCommand,
    IngestResult,
    IngestRun,
    Ticket,
)
from themis_server.statemachine.contents import collection_stats
from themis_server.statemachine.ingestion import load_ticket

_OUTCOME_KEPT_S: Final = 60.0


class Proposer:
    """Event loop only. After a `ThemisServerError`, a run may or may not be ingested."""

    def __init__(self, context: IngestionContext, stager: Stager) -> None:
        self._context = context
        self._stager = stager
        self._turns: defaultdict[int, asyncio.Lock] = defaultdict(asyncio.Lock)
        self._submitted: dict[str, asyncio.Task[Outcome]] = {}

    async def submit(self, sender: int, submission: Submission) -> Outcome:
        """Begin an ingestion, or ask again for its outcome."""
        if (task := self._submitted.get(submission.id)) is None:
            if submission.is_poll:
                raise not_ready("the leader of a shard has restarted during an ingestion; retry")
            replica = self._context.replicas.by_group.get(submission.group)
            if replica is None or not replica.view.is_leader:
                return "not_leader"
            if replica.view.rules < rules.SORTED_RUNS:  # a replica of an earlier release could not decode the entry
                return "rejected"
            task = self._submitted[submission.id] = self._context.spawn(self._in_turn(replica, sender, submission))
        return await self._context.poll(task, "pending")

    async def cancel_abandoned(self, replica: Replica) -> None:
        """Void a ticket that a failed attempt or an earlier leader has left, so that its files can be removed."""
        if not self._turns[replica.group].locked() and (ticket := load_ticket(self._context.state, replica.group)):
            await _propose(replica, CancelIngest(ticket.number))

    async def _in_turn(self, replica: Replica, sender: int, submission: Submission) -> Outcome:
        try:
            async with self._turns[replica.group]:
                with file_errors():
                    return "applied" if await self._ingest(replica, sender, submission) else "rejected"
        finally:
            asyncio.get_running_loop().call_later(_OUTCOME_KEPT_S, self._submitted.pop, submission.id)

    async def _ingest(self, replica: Replica, sender: int, submission: Submission) -> bool:
        collection = submission.request.collection
        if submission.indexes and not (replica.stats(collection).entities or replica.indexes(collection).revision):
            await replica.propose(encode_command(submission.indexes))
        if (ticket := await _propose(replica, submission.request)) is None:
            return False
        await self._stager.fetch(ticket, sender, submission.run_name)
        if ticket.request.is_new and await self._may_overlap(replica, ticket):
            await _propose(replica, CancelIngest(ticket.number))
            return False
        await self._stage_everywhere(replica, ticket)
        return await _propose(replica, IngestRun(ticket.number)) is not None

    async def _may_overlap(self, replica: Replica, ticket: Ticket) -> bool:
        if not collection_stats.decode(ticket.statistics).entities:
            return False
        installs, task = replica.view.installs, partial(run_tasks.overlaps_state, ticket)
        overlaps = await self._context.tasks.run(task, size_bytes=ticket.request.run.size_bytes)
        return overlaps or not is_state_intact(replica.view, installs)

    async def _stage_everywhere(self, replica: Replica, ticket: Ticket) -> None:
        """Return when this replica and a majority have the load, and the others have had time for it."""
        context, members = self._context, replica.view.members
        tasks = {node: context.spawn(self._stage_at(node, ticket)) for node in sorted(members.all - {context.me})}
        try:
            await asyncio.shield(self._stager.stage(ticket))
            while True:
                errors = {node: task.exception() for node, task in tasks.items() if task.done()}
                staged = {context.me, *[node for node, error in errors.items() if error is None]}
                waiting = [task for task in tasks.values() if not task.done()]
                if 2 * len(staged & members.voters) > len(members.voters):
                    break
                if not waiting:
                    raise _no_majority(replica, [error for error in errors.values() if error is not None])
                await asyncio.wait(waiting, return_when=asyncio.FIRST_COMPLETED)
            if waiting:
                await asyncio.wait(waiting, timeout=context.limits.straggler_s)
        finally:
            for task in tasks.values():
                task.cancel()

    async def _stage_at(self, node: int, ticket: Ticket) -> None:
        while not await self._context.call(node, STAGE, ticket, bool):
            pass  # each call waits


async def _propose(replica: Replica, command: IngestCommand) -> Ticket | None:
    result = await replica.propose(encode_command(command))
    assert isinstance(result, IngestResult)
    return result.ticket


def _no_majority(replica: Replica, errors: list[BaseException]) -> ThemisServerError:
    for error in errors:
        if isinstance(error, ThemisServerError) and error.code == ErrorCode.DISK_FULL:
            return error
    return not_ready(f"too few replicas of {replica.shard_id} have received a bulk load: {'; '.join(map(str, errors))}")
