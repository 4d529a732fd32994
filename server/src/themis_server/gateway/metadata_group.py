"""Access to the embedded metadata from any node: writes go to the leader of group 0, reads use a read barrier."""

from __future__ import annotations

import asyncio
from typing import Final

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.routing.dispatcher import Dispatcher, Job, Operation
from themis_server.gateway.routing.replica_selection import Routing
from themis_server.shard.errors import Reason, Rejected, damaged
from themis_server.shard.protocol.host import ShardHost
from themis_server.shard.protocol.wire import ChangePart, ChangeResult, Failure, ShardRequest
from themis_server.statemachine.commands.command import TransactionResult

_PAUSE_S: Final = 0.02
"""The pause between attempts at a read barrier."""
_LEAST_WAIT_S: Final = 0.001
_NO_QUORUM: Final = (
    "this node finds no quorum, because too few nodes answer; start them, or try another node "
    "(`themis-admin status` names them)"
)


class MetadataGroup:
    """Client of Raft group 0, of which every node has a replica. Runs on the event loop."""

    def __init__(self, routing: Routing, dispatcher: Dispatcher, *, patience_s: float) -> None:
        """`patience_s` is how long a read waits for its barrier."""
        self._routing = routing
        self._dispatcher = dispatcher
        self._patience_s = patience_s

    async def change(self, command: bytes) -> TransactionResult:
        """Propose an encoded metadata command.

        Raises:
            ThemisServerError: metadata_unavailable (nothing happened), outcome_unknown, or the leader's error.
        """
        replica = self._routing.replicas.by_group.get(0)
        if replica is not None and replica.view.is_leader:
            try:
                return await replica.change(command)
            except ThemisServerError as error:
                # Nothing happened; the dispatcher finds the current or next leader.
                if not isinstance(error, Rejected) and error.code != ErrorCode.DISK_FULL:
                    raise
        job: Job[ChangePart, ChangeResult] = Job(self._routing.metadata(), ChangePart(0, command))
        await self._dispatcher.dispatch([job], Operation(_change, read=False, repeatable=False))
        if job.error is not None and job.error.code == ErrorCode.NO_LEADER:
            raise _unavailable(_NO_QUORUM)
        if job.error is not None:
            raise _unavailable(job.error.detail) if job.error.code in _NOTHING_HAPPENED else job.error
        assert job.response is not None
        return TransactionResult(job.response.succeeded, job.response.revision, job.response.lease)

    async def linearize(self) -> None:
        """Wait until the local replica has everything acknowledged before this call, retrying while there is no leader.

        Raises:
            ThemisServerError: metadata_unavailable.
        """
        loop = asyncio.get_running_loop()
        deadline_s = loop.time() + self._patience_s
        while True:
            replica = self._routing.replicas.by_group.get(0)
            if 0 in self._routing.replicas.quarantined:
                refused = damaged("the metadata group")
            elif replica is None:
                refused = Rejected(Reason.NOT_HOSTED, "this node has no replica of the metadata yet")
            else:
                try:
                    return await replica.read_barrier(max(deadline_s - loop.time(), _LEAST_WAIT_S))
                except TimeoutError:
                    why = f"no read barrier completed within {self._patience_s:g} s"
                    raise _unavailable(why if replica.view.leader else _NO_QUORUM) from None
                except Rejected as error:
                    refused = error
            if refused.reason == Reason.STOPPING:
                raise _unavailable(refused.detail) from refused
            if loop.time() >= deadline_s:
                raise _unavailable(
                    refused.detail if replica is None or replica.view.leader else _NO_QUORUM
                ) from refused
            await asyncio.sleep(_PAUSE_S)

    @property
    def is_alone(self) -> bool:
        """Whether this node is the only voter, so that its metadata cannot be stale."""
        replica = self._routing.replicas.by_group.get(0)
        return replica is not None and replica.view.leads_alone


_NOTHING_HAPPENED = {
    ErrorCode.NODE_UNREACHABLE,
    ErrorCode.WRONG_SHARD,
    ErrorCode.STALE_EPOCH,
    ErrorCode.DATA_DAMAGED,
}


async def _change(host: ShardHost, ask: ShardRequest[ChangePart]) -> list[ChangeResult | Failure]:
    return await host.change(ask)


def _unavailable(why: str) -> ThemisServerError:
    return ThemisServerError(
        ErrorCode.METADATA_UNAVAILABLE, f"the metadata store is unavailable: {why}", retry_after_s=1
    )
