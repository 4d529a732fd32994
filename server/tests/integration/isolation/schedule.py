"""Runs scripts in a chosen interleaving, against a whole node that shares the test's event loop.

The node is unchanged, except that a test can delay a step of two-phase commit or a query's lookup, and learns when a
request begins to wait for a write intent. So no interleaving depends on timing.
"""

from __future__ import annotations

import asyncio
import itertools
from collections.abc import Mapping
from typing import Any

import pytest

from server.tests.integration.isolation import scripts
from server.tests.integration.isolation.scripts import GATES, ROWS, Interface, Script, Step
from themis import AsyncThemisClient
from themis_server.coordinator.workers.data_service import QueryDataService
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.transactions.recovery import TransactionRecovery
from themis_server.shard import replica
from themis_server.shard.proposals.lock_queue import LockQueue

_gate_numbers = itertools.count()


class Gate:
    """Stops those who pass it until it is opened."""

    def __init__(self) -> None:
        self.reached = asyncio.Event()
        self.opened = asyncio.Event()

    async def pass_through(self) -> None:
        self.reached.set()
        await self.opened.wait()


class Party:
    """A script that has begun."""

    def __init__(self, task: asyncio.Task[list[Any] | None], gate: Gate) -> None:
        self.task = task
        self.gate = gate

    async def finish(self) -> list[Any] | None:
        """Let it go on, and return its reads; None if it failed."""
        self.gate.opened.set()
        return await self.task


class Schedule:
    """The parties of one scenario. Those that write use one interface, those that only read may use another."""

    def __init__(
        self,
        db: AsyncThemisClient,
        keys: Mapping[int, str],
        writers: Interface,
        readers: Interface,
        monkeypatch: pytest.MonkeyPatch,
    ) -> None:
        self._db = db
        self._keys = keys
        self._writers = writers
        self._readers = readers
        self._pauses: dict[str, Gate] = {}
        self._commands: dict[type, Gate] = {}
        self._blocked = asyncio.Event()
        self._intercept(monkeypatch)

    async def writer(self, *steps: Step) -> Party:
        """Run a script until it pauses, waits for a write intent, or ends."""
        return await self._begin(self._writers, steps)

    async def reader(self, *steps: Step) -> Party:
        """The same, for a script that only reads."""
        return await self._begin(self._readers, steps)

    async def write(self, *steps: Step) -> None:
        """Run a script that must commit."""
        assert await (await self.writer(*steps)).finish() is not None

    async def read(self, *steps: Step) -> list[Any] | None:
        """Run a script that only reads."""
        return await (await self.reader(*steps)).finish()

    async def held_before(self, command: type, *steps: Step) -> Party:
        """Run a transaction until its coordinator is about to send a command. Its write intents are then open."""
        gate = self._commands[command] = Gate()
        party = await self._begin(scripts.transaction, steps, gate)
        await gate.reached.wait()
        return party

    async def values(self) -> list[int]:
        """Return the values of rows 1 and 2."""
        return [row["value"] for row in await self._db.collection(ROWS).get_many([self._keys[1], self._keys[2]])]

    async def _begin(self, interface: Interface, steps: tuple[Step, ...], gate: Gate | None = None) -> Party:
        gate = gate or Gate()
        script = Script(steps, self._keys, gate.pass_through, f"gate-{next(_gate_numbers)}")
        self._pauses[f'"{GATES}/{script.gate}"'] = gate
        self._blocked.clear()
        task = asyncio.ensure_future(interface(self._db, script))
        # An intent that no test holds is resolved at once, so waiting for it is no place to stop.
        stops = [gate.reached, *([self._blocked] if self._is_holding() else [])]
        waits = [asyncio.create_task(event.wait()) for event in stops]
        await asyncio.wait([task, *waits], return_when=asyncio.FIRST_COMPLETED)
        for wait in waits:
            wait.cancel()
        assert gate.reached.is_set() or scripts.Pause() not in steps, f"the script did not pause: {task}"
        return Party(task, gate)

    def _is_holding(self) -> bool:
        return any(gate.reached.is_set() and not gate.opened.is_set() for gate in self._commands.values())

    def _intercept(self, monkeypatch: pytest.MonkeyPatch) -> None:
        transact, begin, find = Shards.transact, QueryDataService.__init__, QueryDataService._find
        propose_when_free, blocking_intents = LockQueue.propose_when_free, replica.blocking_intents

        async def delayed_transact(shards, commands, *rest):
            for _, command in commands:
                if (gate := self._commands.get(type(command))) is not None and not gate.reached.is_set():
                    await gate.pass_through()
            return await transact(shards, commands, *rest)

        def begin_with_gates(service, services, request, *rest):
            begin(service, services, request, *rest)
            service.gates = [gate for name, gate in self._pauses.items() if name in request.text]

        async def delayed_find(service, request):
            """A query pauses when it resolves `GATES`, because one that has a view asks for no document."""
            for gate in service.gates if request.name == GATES else ():
                await gate.pass_through()
            return await find(service, request)

        async def observed_queue(*arguments):
            self._blocked.set()
            return await propose_when_free(*arguments)

        def observed_intents(*arguments):
            if found := blocking_intents(*arguments):
                self._blocked.set()
            return found

        async def leave_intents_open(_):
            """Recovery would end a held transaction after some time."""

        monkeypatch.setattr(Shards, "transact", delayed_transact)
        monkeypatch.setattr(QueryDataService, "__init__", begin_with_gates)
        monkeypatch.setattr(QueryDataService, "_find", delayed_find)
        monkeypatch.setattr(LockQueue, "propose_when_free", observed_queue)
        monkeypatch.setattr(replica, "blocking_intents", observed_intents)
        monkeypatch.setattr(TransactionRecovery, "resolve_once", leave_intents_open)
