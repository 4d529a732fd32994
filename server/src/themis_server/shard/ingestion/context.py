"""What the parts of the ingestion service share, and their messages (MessagePack; fields are only ever appended)."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Coroutine, Mapping
from concurrent.futures import Executor
from dataclasses import dataclass, field
from typing import Any, Final, Literal, TypeVar

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.metadata.topology.model import Topology, shard_id
from themis_server.observability.log import get_logger
from themis_server.peer.errors import PeerFailed, PeerRefused, PeerUnreachable
from themis_server.peer.identity import PeerAddress
from themis_server.replication.snapshot.throttle import Throttle
from themis_server.replication.snapshot.transfer import Calls
from themis_server.replication.views import GroupView
from themis_server.shard.replicas import Replicas
from themis_server.statemachine.commands.command import SetIndexes
from themis_server.statemachine.commands.ingestion import OpenIngest
from themis_server.storage.engine import Engine
from themis_server.worker.bulk.tasks import BulkTasks

T = TypeVar("T")

INGEST, STAGE, READ, CLOSED, DONATE = "run.ingest", "run.stage", "run.read", "run.closed", "run.donate"
Outcome = Literal["pending", "applied", "rejected", "not_leader"]
_log: Final = get_logger(__name__)


class Submission(msgspec.Struct, array_like=True, frozen=True):
    """Asks a leader to ingest a run of the sender."""

    id: str
    group: int
    run_name: str
    request: OpenIngest
    indexes: SetIndexes | None
    is_poll: bool = False


class Pages(msgspec.Struct, array_like=True, frozen=True):
    """Undecoded pages of a run, and the position of the next ones; None after the last."""

    pages: list[bytes]
    position: int | None
    pause_s: float = 0.0
    """What the sender's rate limit demands. The receiver waits, so that a low limit cannot make a call time out."""


@dataclass(frozen=True)
class IngestionLimits:
    """Times and sizes of ingestions."""

    call_timeout_s: float = 10.0
    """Also how long a leader is looked for. Work that takes more than half of it is polled."""
    straggler_s: float = 2.0
    """How long a leader waits for the other replicas once a majority has staged a run."""
    crowded_s: float = 30.0
    """How long a replica puts off reporting its load while compactions are behind."""
    retry_s: float = 0.5
    sweep_s: float = 1.0
    retain_s: float = 600.0
    retain_bytes: int = 1 << 30
    """For how long, and how much of, its ingested runs a node keeps for replicas that lag behind."""


@dataclass
class IngestionContext:
    """A node's resources. Event loop only."""

    me: int
    state: Engine
    tasks: BulkTasks
    replicas: Replicas
    views: Callable[[], Mapping[int, GroupView]]
    """Of the running and the quarantined replicas; unlike `replicas`, they are complete from the start."""
    calls: Calls | None
    address: Callable[[int], PeerAddress | None]
    topology: Callable[[], Topology | None]
    executor: Executor | None = None
    has_room: Callable[[], bool] = lambda: True
    is_crowded: Callable[[], bool] = lambda: False
    """Whether level 0 of the state has too many files to take more."""
    flush_ahead: Callable[[], None] | None = None
    """Flushes a large memtable, which a group would otherwise wait for during its ingestion. It blocks."""
    throttle: Throttle | None = None
    """The rate limit that the runs which a node sends share with its snapshots."""
    limits: IngestionLimits = field(default_factory=IngestionLimits)
    on_failure: Callable[[BaseException], None] = lambda error: _log.error("ingestion.failed", exc=error)
    background: set[asyncio.Task[Any]] = field(default_factory=set)

    def nodes_of(self, group: int) -> list[int]:
        """Return the nodes that have or should have a replica of a group, the leader first if it is known."""
        view, topology = self.views().get(group), self.topology()
        found = set() if view is None else set(view.members.all)
        if topology is not None and (shard := topology.shard(shard_id(group))) is not None:
            found |= {node.raft_id for node in topology.nodes if node.node_id in shard.node_ids}
        return sorted(found, key=lambda node: (view is None or node != view.leader, node))

    def peers_of(self, group: int) -> list[int]:
        """Like `nodes_of`, without this node."""
        return [node for node in self.nodes_of(group) if node != self.me]

    async def call(self, node: int, method: str, request: object, kind: type[T]) -> T:
        """Call another node; raises node_unreachable (nothing happened), not_ready, or that node's error."""
        try:
            if self.calls is None or (address := self.address(node)) is None:
                raise PeerUnreachable("its address is unknown")
            response = await self.calls.call(
                address,
                method,
                msgspec.msgpack.encode(request),
                timeout_s=self.limits.call_timeout_s,
                lane="bulk" if method == READ else "calls",
            )
        except PeerUnreachable as error:
            detail = f"a node that takes part in an ingestion cannot be reached ({error})"
            raise ThemisServerError(ErrorCode.NODE_UNREACHABLE, detail, retry_after_s=1) from None
        except PeerFailed as error:
            raise not_ready(f"a node that takes part in an ingestion did not respond ({error}); retry") from None
        except PeerRefused as error:
            raise error.as_error() or not_ready(error.detail) from None
        return msgspec.msgpack.decode(response, type=kind)

    async def in_thread(self, call: Callable[..., T], *arguments: object) -> T:
        """Run blocking file I/O."""
        return await asyncio.get_running_loop().run_in_executor(self.executor, call, *arguments)

    def spawn(self, work: Coroutine[Any, Any, T]) -> asyncio.Task[T]:
        """Start work that outlives the call that asked for it."""
        task = asyncio.create_task(work, name="ingestion")
        self.background.add(task)
        task.add_done_callback(self._ended)
        return task

    def _ended(self, task: asyncio.Task[Any]) -> None:
        self.background.discard(task)
        error = None if task.cancelled() else task.exception()
        if error is not None and not isinstance(error, ThemisServerError):  # those go to whoever still waits
            self.on_failure(error)

    async def poll(self, task: asyncio.Task[T], pending: T) -> T:
        """Return the result of a task, or `pending` before the caller's timeout."""
        await asyncio.wait([task], timeout=self.limits.call_timeout_s / 2)
        return task.result() if task.done() else pending
