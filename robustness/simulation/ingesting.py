"""Ingests sorted runs concurrently with the rest of the simulation, and damages their files.

The runs go to a collection of their own, which also gets plain writes to the same keys, and changing indexes.
"""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import Callable
from contextlib import suppress
from random import Random
from typing import TYPE_CHECKING, Any, Final, TypeVar

import orjson

from robustness.simulation.indexing import CHOICES, NAMESPACE, wrong_entries
from robustness.simulation.invariants import in_effective_order, require
from robustness.simulation.transfers import SimulatedExecutor
from server.tests.inline_tasks import InlineTasks
from server.tests.memory_engine import MemoryEngine
from themis_server.errors import ThemisServerError
from themis_server.peer.identity import PeerAddress
from themis_server.replication.driver import Driver
from themis_server.replication.group import Group
from themis_server.replication.ingestion import Ingestions
from themis_server.shard.ingestion.context import IngestionContext, IngestionLimits
from themis_server.shard.ingestion.service import IngestionService
from themis_server.statemachine import rules
from themis_server.statemachine.commands.command import (
    BackfillIndex,
    Command,
    Mutate,
    MutateResult,
    SetIndexes,
    Write,
    WriteOp,
    decode_entry,
    encode_command,
)
from themis_server.statemachine.commands.ingestion import FILE_PREFIX, IngestResult, IngestRun, NewEntities, OpenIngest
from themis_server.statemachine.contents import collection_stats
from themis_server.statemachine.ingestion import load_ticket
from themis_server.storage import keys, values
from themis_server.storage.errors import DiskFull
from themis_server.storage.ownership import FIRST_EPOCH
from themis_server.storage.runs.workspace import Workspace

if TYPE_CHECKING:
    from robustness.simulation.node import SimulatedNode
    from robustness.simulation.process import Process
    from robustness.simulation.world import World

T = TypeVar("T")

COLLECTION: Final = 77
_EVERY_US: Final = 150_000
_RACE_US: Final = 15_000
"""About as long as an ingestion takes."""
_LIMITS: Final = IngestionLimits(call_timeout_s=0.5, straggler_s=0.02, retry_s=0.05, sweep_s=0.1, retain_s=0.7)
_STEPS: Final = ("state run", "state load", "state ingest", "state discard")


class SimulatedWorkers(InlineTasks):
    """Bulk tasks take time, and may find the disk full."""

    def __init__(self, process: Process) -> None:
        super().__init__(process.node.state)
        self._process = process
        self._executor = SimulatedExecutor(process)

    async def run(self, task: Callable[[Workspace], T], *, size_bytes: int | None = None) -> T:
        """Return the result of a task."""
        if self._process.world.ingesting.happens("full_disks", 0.15):
            raise DiskFull("simulated")
        return await self._process.loop.run_in_executor(self._executor, task, self._workspace)


def make_ingestion(process: Process, ingestions: Ingestions) -> IngestionService:
    """Return the ingestion service of a process. On its loop."""

    def on_driver(call: Callable[[Driver], Any]) -> asyncio.Future[Any]:
        done = process.loop.create_future()
        process.on_driver(lambda driver: None if done.done() else done.set_result(call(driver)))
        return done

    context = IngestionContext(
        process.id,
        process.node.state,
        SimulatedWorkers(process),
        process.hosted,
        lambda: process.driver.views,
        process.calls,
        lambda raft_id: PeerAddress(f"n{raft_id}", raft_id, "simulated", 1),
        lambda: process.agent.view.current,
        SimulatedExecutor(process),  # type: ignore[arg-type]
        limits=_LIMITS,
        on_failure=process.loop.errors.append,
    )
    return IngestionService(context, ingestions, on_driver, f"{process.id}-{process.node.lives}")


class IngestWorkload:
    """Submits runs from any node, and at the end compares each replica with what the log says."""

    def __init__(self, world: World, random: Random) -> None:
        self._world = world
        self._random = random
        self._runs: dict[bytes, dict[bytes, bytes]] = {}
        """The documents of each run, by its digest."""
        self._told: dict[bytes, bool] = {}
        self._revision = 0
        self._staged: set[tuple[Group, str]] = set()
        self.counts: Counter[str] = Counter()

    def happens(self, fault: str, probability: float) -> bool:
        """Decide whether a fault strikes now."""
        world = self._world
        strikes = fault in world.plan.run_faults and not world.faults.over and self._random.random() < probability
        self.counts[fault] += strikes
        return strikes

    def look(self) -> None:
        """Submit a run, and arrange what races with it."""
        world, random = self._world, self._random
        if world.faults.over:
            return
        world.after(_EVERY_US, self.look)
        running = [node.process for node in world.nodes.values() if node.process is not None and not node.paused]
        if not running:
            return
        if "damaged_runs" not in world.plan.run_faults:
            self._check_staged(running)
        group, process, number = random.randint(1, world.plan.shards), random.choice(running), len(self._runs)
        # Now and then it shares a key with the one before.
        uuids = [(4 * number + at).to_bytes(16) for at in range(random.random() > 0.15, 5)]
        documents = {uuid: self._document() for uuid in uuids}
        process.loop.inside(lambda: process.loop.create_task(self._submit(process, group, documents)))
        if random.random() < 0.4:
            world.after(random.randrange(_RACE_US), self._interfere, group, random.choice(uuids))
        self.maybe_crash([one.node for one in running])

    def _check_staged(self, running: list[Process]) -> None:
        """A replica that has had the run of an open ticket must still have it."""
        for process in running:
            state = process.node.state
            for ticket in filter(None, [load_ticket(state, group) for group in process.driver.groups]):
                staged = process.driver.groups[ticket.shard], ticket.file_name
                if ticket.file_name in state.runs.names():
                    self._staged.add(staged)
                else:
                    require(staged not in self._staged, "a run stays while its ticket is open", ticket)

    def maybe_crash(self, nodes: list[SimulatedNode]) -> None:
        """Now and then, let one of some nodes lose power at a step of its next ingestion."""
        random = self._random
        if nodes and self.happens("crash_in_ingest", 0.15):
            random.choice(nodes).power.fail_after(random.randrange(8), random.choice(_STEPS))

    def _document(self) -> bytes:
        return orjson.dumps({"by": self._random.random(), "a": [1, "x"], "b": self._random.choice((None, 2, "y"))})

    async def _submit(self, process: Process, group: int, documents: dict[bytes, bytes]) -> None:
        prefix, service = keys.without_shard(keys.entity_prefix(group, COLLECTION)), process.ingestion
        rows = [(prefix + uuid, values.pack(0, document)) for uuid, document in documents.items()]
        name = f"tmp-{self._world.now_us}"
        with suppress(ThemisServerError, DiskFull):
            run = await service.tasks.run(lambda workspace: workspace.runs.write(name, [rows]))
            self._runs[run.digest] = documents
            purpose = NewEntities(sum([len(value) for _, value in rows]), FIRST_EPOCH)
            self._told[run.digest] = await service.ingest(group, name, OpenIngest(COLLECTION, run, purpose))
        service.runs.remove(name)

    def _interfere(self, group: int, uuid: bytes) -> None:
        write = Write(WriteOp.PUT, COLLECTION, uuid, self._document())
        commands: list[Command] = [Mutate((write,), 1000, table_epoch=FIRST_EPOCH)]
        if self._random.random() < 0.5:
            self._revision += 1
            wanted = tuple([index for index in CHOICES if self._random.random() < 0.7])
            commands = [SetIndexes(COLLECTION, self._revision, NAMESPACE, wanted)]
            commands += [BackfillIndex(COLLECTION, index.number, 10_000) for index in wanted]
        for node in self._world.nodes.values():
            view = None if node.process is None or node.paused else node.process.driver.views.get(group)
            if node.process is not None and view is not None and view.is_leader and view.rules >= rules.SORTED_RUNS:
                for command in commands:
                    _propose(node.process, group, command)

    def proposing(self, process: Process, command: bytes) -> None:
        """A leader proposes a command. If that ingests a run, check who has it, and then damage some copies."""
        for group, view in process.driver.views.items():
            ticket = load_ticket(process.node.state, group)
            if ticket is None or command != encode_command(IngestRun(ticket.number)):
                continue
            holders = [node for node in self._world.nodes.values() if ticket.file_name in node.state.runs.names()]
            if (
                view.is_leader
                and view.applied == self._world.checks.chronicles[group].last
                and not self._world.operator.changes
            ):
                require(2 * len(holders) > len(view.members.voters), "a majority has a proposed run", ticket)
            # The node with the last intact copy must not be removed for good.
            if "remove" not in self._world.plan.faults and holders and self.happens("damaged_runs", 0.5):
                spared = self._random.choice([node for node in holders if node.id in view.members.voters] or holders)
                for node in holders:
                    self._damage(node, ticket.file_name, keeps_load=node is spared)

    def _damage(self, node: SimulatedNode, name: str, *, keeps_load: bool) -> None:
        if keeps_load and not node.state.bulk_loads().get(name):
            return
        files, kind = node.state.run_files.finished, self._random.choice(("lose", "cut", "flip", "none"))
        self._world.note(node.id, "damage", name, kind, f"keeps the load: {keeps_load}")
        content = files[name]
        at = self._random.randrange(len(content))
        if kind == "lose":
            del files[name]
        elif kind != "none":
            files[name] = content[:at] + (b"" if kind == "cut" else bytes([content[at] ^ 1]) + content[at + 1 :])
        if not keeps_load:
            MemoryEngine.discard_load(node.state, name)  # also without power

    def leftovers(self) -> list[str]:
        """Return the files of tickets that running nodes still have."""
        return [
            f"n{node.id} {name}"
            for node in self._world.nodes.values()
            for name in (*node.state.runs.names(), *node.state.bulk_loads())
            if node.up and name.startswith(FILE_PREFIX)
        ]

    def check(self) -> None:
        """Compare the replicas, and what submitters were told, with the log."""
        ingested: list[bytes] = []
        for group in range(1, self._world.plan.shards + 1):
            expected = self._replay(group, ingested)
            for node in self._world.nodes.values():
                if node.process is not None and group in node.process.driver.groups:
                    _check_replica(node, group, expected)
        for digest, told in self._told.items():
            require(ingested.count(digest) == told, "responses match the log", f"run {digest.hex()} was told {told}")
        require(not self.leftovers(), "runs are cleaned up", self.leftovers)
        self.counts.update(ingested=len(ingested), rejected=list(self._told.values()).count(False))

    def _replay(self, group: int, ingested: list[bytes]) -> dict[bytes, bytes]:
        documents: dict[bytes, bytes] = {}
        for _, payload, results in self._world.checks.chronicles[group].entries:
            for command, result in in_effective_order(decode_entry(payload).commands if payload else (), results):
                if isinstance(command, IngestRun) and isinstance(result, IngestResult) and result.ticket:
                    ingested.append(result.ticket.request.run.digest)
                    documents |= self._runs[ingested[-1]]
                elif isinstance(command, Mutate) and isinstance(result, MutateResult):
                    documents |= {one.uuid: one.document for one in command.writes if one.collection == COLLECTION}
        return documents


def _propose(process: Process, group: int, command: Command) -> None:
    async def propose() -> None:
        with suppress(ThemisServerError, LookupError):
            await process.replicas[group].propose(encode_command(command))

    process.loop.inside(lambda: process.loop.create_task(propose()))


def _check_replica(node: SimulatedNode, group: int, expected: dict[bytes, bytes]) -> None:
    where, stored = f"n{node.id} g{group}", dict(node.state.scan(*keys.entity_range(group, COLLECTION)))
    found = {key[-16:]: values.document_of(value) for key, value in stored.items()}
    require(found == expected, "replicas hold what was written", lambda: f"{where}: {found.items() ^ expected.items()}")
    stats = collection_stats.decode(node.state.get(keys.count(group, COLLECTION)))
    counted = len(stored), sum(map(len, stored.values()))
    require((stats.entities, stats.size_bytes) == counted, "counts match the data", f"{where}: {stats}, not {counted}")
    versions = set(map(values.version_of, stored.values()))
    require(len(versions) == len(stored) and max(versions, default=0) <= stats.version, "versions rise", where)
    require(not wrong_entries(node.state, group, COLLECTION), "indexes match the documents", where)
