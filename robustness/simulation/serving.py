"""Serves client requests in a simulated process: writes, and reads at the requested consistency.

The rules are those of `themis_server.shard`; this module adds what the checks need besides the response.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Final

import orjson

from robustness.simulation.plan import MAX_LAG_MS
from themis_server.errors import ThemisServerError
from themis_server.shard.consistency.read_guard import Level, ReadGrant, ReadRequirement
from themis_server.shard.replica import Replica
from themis_server.statemachine.meta import GROUP as METADATA_GROUP
from themis_server.statemachine.state.machine import load_state
from themis_server.storage import values

if TYPE_CHECKING:
    from robustness.simulation.clients import Attempt, Operation
    from robustness.simulation.process import Process

COLLECTION: Final = 1
"""The collection of the entities that `clients.py` writes."""
ACCOUNTS: Final = 2
"""The collection of `bank.py`."""
_Found = tuple[int, bytes | None, list[bytes]]
_UNLIMITED = 1 << 30
_READ_TIMEOUT_S = 2.0
_LEVELS = {"strong": Level.STRONG, "bounded": Level.BOUNDED, "eventual": Level.EVENTUAL}


@dataclass(frozen=True, slots=True)
class ReadResponse:
    """The answer to a read."""

    index: int
    """The applied index of the state that served the read."""
    session: int
    """The version that the answer says the reader has seen."""
    version: int
    document: Any
    listed: list[bytes]
    """The keys that a scan of the shard found at the same time."""
    fresh_us: float | None
    """It claims to include everything that was acknowledged before this time; None: it claims nothing."""
    removed: bool
    """Whether the replica knew that it had been removed from its group."""
    torn: bool
    """Whether a snapshot was replacing the replica's state."""

    def __str__(self) -> str:
        return f"entry {self.index}: {self.version} {self.document}"


class RequestHandler:
    """The requests of one process. Belongs to its main loop."""

    def __init__(self, process: Process) -> None:
        self._process = process
        self._open: dict[Attempt, None] = {}

    def end(self) -> None:
        """Stop with the process. Waiting clients see their connections break."""
        world = self._process.world
        for attempt in self._open:
            world.after(world.network.latency_us(), attempt.client.lost, attempt)
        self._open.clear()

    def request(self, attempt: Attempt) -> None:
        """A client's request arrives."""
        self._open[attempt] = None
        self._process.loop.call_soon(lambda: self._process.loop.create_task(self._serve(attempt)))

    async def _serve(self, attempt: Attempt) -> None:
        operation = attempt.operation
        try:
            answer = await self._carry_out(operation)
        except (ThemisServerError, TimeoutError, LookupError) as error:
            answer = error
        if attempt in self._open:
            del self._open[attempt]
            self._process.world.after(
                self._process.world.network.latency_us(), attempt.client.answered, attempt, answer
            )

    async def _carry_out(self, operation: Operation) -> object:
        replica = self._process.replicas.get(operation.group)
        if replica is None:
            raise LookupError("no replica here")
        if operation.command:
            return await replica.propose(operation.command)
        need = _need(
            operation.kind, operation.max_lag_ms, operation.session_version, operation.key, operation.ranges_since
        )
        began_s = self._process.node.clock.monotonic_s()
        found, serve = await replica.read(lambda: _take(replica, operation.key), need, _READ_TIMEOUT_S)
        # A leader can be deposed unawares after its barrier, so its lag of 0 holds for the start of a strong read.
        is_leaders = need.level == Level.STRONG and serve.role == "leader"
        return self._read_answer(found, serve, replica, began_s if is_leaders else None)

    def _read_answer(
        self, found: _Found, serve: ReadGrant, replica: Replica, as_of_s: float | None = None
    ) -> ReadResponse:
        clock = self._process.node.clock
        fresh_us = None
        if serve.lag_ms is not None:
            fresh_us = clock.true_us((clock.monotonic_s() if as_of_s is None else as_of_s) - serve.lag_ms / 1000)
        index, stored, listed = found
        is_torn = bool(replica.view.installs & 1)
        return ReadResponse(index, serve.version, *unpacked(stored), listed, fresh_us, replica.view.removed, is_torn)

    def probe(self) -> None:
        """Serve reads that need no barrier during a sync of the Raft thread, as the main loop may."""
        for group, replica in self._process.replicas.items():
            if group == METADATA_GROUP or (not replica.view.is_leader and self._process.node.random.random() < 0.5):
                continue
            world = self._process.world
            key = world.keys[group][self._process.node.random.randrange(world.plan.keys)]
            kind = "strong" if replica.view.is_leader else self._process.node.random.choice(("bounded", "eventual"))
            since = world.moving.routes.ranges_since[group]
            need = _need(kind, self._process.node.random.choice(MAX_LAG_MS), 0, key, since)
            try:
                done = self._process.loop.inside(lambda: replica.read_now(lambda: _take(replica, key), need))  # noqa: B023
            except ThemisServerError:
                continue
            if done is not None:
                read = self._read_answer(*done, replica)
                at_us = self._process.world.now_us + self._process.node.clock.inside_us
                self._process.world.at(at_us, self._probed, group, key, kind, read)

    def _probed(self, group: int, key: bytes, kind: str, read: ReadResponse) -> None:
        if not self._process.dead:  # a process killed during the sync served only the earlier reads
            self._process.world.checks.probed(self._process.id, group, key, kind, read)


def _need(kind: str, max_lag_ms: int, version: int, key: bytes, ranges_since: int) -> ReadRequirement:
    return ReadRequirement(_LEVELS[kind], max_lag_ms, version, None, COLLECTION.to_bytes(4) + key, ranges_since)


def _take(replica: Replica, key: bytes) -> _Found:
    """Read the applied index, the value of a key, and all keys from storage."""
    pairs, _ = replica.page(COLLECTION, None, _UNLIMITED, _UNLIMITED)
    index = load_state(replica.storage, replica.group).applied_index
    return index, replica.get(COLLECTION, key), [uuid for uuid, _ in pairs]


def unpacked(stored: bytes | None) -> tuple[int, Any]:
    """Return version and document of a stored entity; (0, None) for none."""
    return (0, None) if stored is None else (values.version_of(stored), orjson.loads(values.document_of(stored)))
