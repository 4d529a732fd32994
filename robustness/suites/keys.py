"""Operations on single keys: registers, inserts, a bank in one document, sessions and bounded reads."""

from __future__ import annotations

import asyncio
import contextlib
from collections.abc import Coroutine, Sequence
from typing import Any, Final

import msgspec

from robustness.checkers import Verdict, bank, linearizability, load, sessions, sets, staleness, versions
from robustness.checkers.bank import Bank
from robustness.cluster import Node
from robustness.faults import blocking
from robustness.history import Operation
from robustness.suites import Findings, RoundSetup, compare_replicas, drain
from robustness.survey import SurveyFailed, listed, listing
from robustness.workloads import loads
from robustness.workloads.callers import Caller, RawCaller, SdkCaller
from robustness.workloads.client import VALUE, Client
from robustness.workloads.keys import KeyRing

_REGISTER_CLIENTS: Final = 5
_REGISTER_KEYS: Final = 10
_PROBE_CLIENT: Final = 900
_LAST_CLIENT: Final = 990
_PROBE_TIMEOUT_S: Final = 20.0


class KeySuite:
    """The clients of one round, and their checkers."""

    def __init__(self, setup: RoundSetup) -> None:
        """Create the clients without starting them."""
        self.collections = {kind: setup.collection(kind) for kind in ("register", "inserts", "bank", "session")}
        self.shared = loads.WorkloadContext(asyncio.Event(), setup.pause_s)
        self._setup = setup
        self._cluster = setup.cluster
        self._rng = setup.rng
        table = setup.table
        self._clients: list[Client] = []
        self._tasks: list[asyncio.Task[None]] = []
        self._probes = 0
        self.register_ring = KeyRing(_REGISTER_KEYS, self._rng("register"), table)
        self._rings = {kind: KeyRing(8, self._rng(kind), table) for kind in ("inserts", "bank", "session")}

    def _client(self, number: int, kind: str, caller: Caller) -> Client:
        made = Client(number, caller, self._setup.recorder, self._setup.table, self.collections[kind])
        self._clients.append(made)
        return made

    def _raw(self, number: int, *, pinned: Node | None = None) -> RawCaller:
        endpoints = list(self._cluster.endpoints)
        start = number % len(endpoints)
        order = [pinned.endpoint] if pinned is not None else endpoints[start:] + endpoints[:start]
        if pinned is not None:
            return RawCaller(order, self._rng(number), timeout_s=_PROBE_TIMEOUT_S, pinned=True)
        return RawCaller(order, self._rng(number))

    async def start(self) -> None:
        """Start the clients."""
        shared = self.shared
        work: list[Coroutine[Any, Any, None]] = []
        for number in range(_REGISTER_CLIENTS):
            caller: Caller = SdkCaller(self._cluster.endpoints) if number % 2 == 0 else self._raw(number)
            client = self._client(number, "register", caller)
            work.append(loads.register(client, self.register_ring, self._rng(f"r{number}"), shared))
        for number in (10, 11):
            caller = SdkCaller(self._cluster.endpoints) if number % 2 == 0 else self._raw(number)
            client = self._client(number, "inserts", caller)
            work.append(loads.inserts(client, self._rings["inserts"], self._rng(f"i{number}"), shared))
        for number in (20, 21):
            caller = SdkCaller(self._cluster.endpoints) if number % 2 == 0 else self._raw(number)
            client = self._client(number, "bank", caller)
            work.append(loads.bank(client, self._rings["bank"], self._rng(f"b{number}"), shared))
        for number in (30, 31):
            client = self._client(number, "session", self._raw(number))
            work.append(loads.session(client, self._rings["session"], self._rng(f"s{number}"), shared))
        client = self._client(40, "session", self._raw(40))
        work.append(loads.bounded(client, self._rings["session"], self._rng("l40"), shared))
        self._tasks = [asyncio.create_task(each) for each in work]

    def probe(self, node: Node) -> None:
        """Start reading some active keys from one node only."""
        for key in self.register_ring.keys[:_REGISTER_KEYS]:
            self._probes += 1
            client = self._client(_PROBE_CLIENT + self._probes, "register", self._raw(0, pinned=node))
            self._tasks.append(asyncio.create_task(_one_read(client, key)))

    def has_enough(self) -> bool:
        """Whether as many operations are ok as the round asks for."""
        return sum(each.ok for each in self._operations()) >= self._setup.operations

    async def finish(self) -> list[str]:
        """Stop the clients and wait for them; returns their unexpected exceptions."""
        self.shared.stop.set()
        return await drain(self._tasks)

    async def judge(self, begun: int, ended: int) -> Findings:
        """Read the final state, and run the checkers."""
        during = self._operations()
        verdicts = [load.check(during, (ended - begun) / 1e9, self._setup.minimum), *await self._verdicts(during)]
        return Findings(during, verdicts, load.longest_gaps(during, begun, ended))

    def _operations(self) -> list[Operation]:
        return self._setup.recorder.of_round(self._setup.name)

    async def _verdicts(self, during: Sequence[Operation]) -> list[Verdict]:
        last = await self._read_last(during)
        operations = self._operations()
        of = {
            "register": [each for each in operations if each.client < 10 or each.client >= _PROBE_CLIENT],
            "inserts": [each for each in operations if 10 <= each.client < 20],
            "bank": [each for each in operations if 20 <= each.client < 30 or each.client == _LAST_CLIENT + 1],
            "session": [each for each in operations if 30 <= each.client < 50],
        }
        verdicts = [
            await blocking(linearizability.check, operations),
            versions.check(operations),
            bank.check(of["bank"], self.shared.banks, last),
            sessions.check(of["session"]),
            staleness.check(of["session"]),
        ]
        try:
            inserted = await listing(self._cluster.endpoints[0], self.collections["inserts"], "strong")
            verdicts.append(sets.check(of["inserts"], listed(inserted)))
            verdicts.append(await compare_replicas(self._cluster, list(self.collections.values())))
        except SurveyFailed as failure:
            verdicts.append(Verdict("survey", "fail", (str(failure),), 0))
        return verdicts

    async def _read_last(self, operations: Sequence[Operation]) -> dict[str, Bank]:
        """Read every register and bank once more, and return the banks."""
        client = self._client(_LAST_CLIENT, "register", self._raw(0))
        for key in sorted({each.key for each in operations if each.client < 10}):
            await client.read(key)
        teller = self._client(_LAST_CLIENT + 1, "bank", self._raw(0))
        found: dict[str, Bank] = {}
        for key in self.shared.banks:
            _, document = await teller.read(key)
            if document is not None:
                found[key] = msgspec.convert({k: v for k, v in document.items() if k != VALUE}, Bank)
        return found

    async def close(self) -> None:
        """Close all connections."""
        self.shared.stop.set()
        for client in self._clients:
            with contextlib.suppress(Exception):
                await client.close()


async def _one_read(client: Client, key: str) -> None:
    await client.read(key)
