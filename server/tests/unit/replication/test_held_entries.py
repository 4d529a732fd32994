"""A driver ingests a sorted run exactly once, wherever it is killed, and holds up only its group."""

from __future__ import annotations

from contextlib import ExitStack, closing
from itertools import count
from unittest.mock import MagicMock

import orjson
import pytest

from server.tests.crash_images import crash_image
from server.tests.encryption import encrypting_binding
from server.tests.memory_engine import MemoryEngine
from server.tests.unit.replication.network import Network, put_command
from themis_server.clock import ManualClock
from themis_server.indexes.secondary.entries import Index
from themis_server.replication import offline
from themis_server.replication.driver import Driver, DriverLimits, Work
from themis_server.replication.group import Group, Proposal, RaftTiming
from themis_server.replication.ingestion import Ingestions
from themis_server.replication.log import Log
from themis_server.replication.run_tasks import build_load
from themis_server.replication.snapshot.recover import recover
from themis_server.statemachine import rules
from themis_server.statemachine.commands.command import (
    ActivateRules,
    BackfillIndex,
    DropCollection,
    Mutate,
    SetIndexes,
    SetOwnership,
    SetSchema,
    SetWriteFence,
    Write,
    WriteOp,
    encode_command,
)
from themis_server.statemachine.commands.ingestion import CancelIngest, IngestRun, NewEntities, OpenIngest
from themis_server.statemachine.commands.moves import BeginMove
from themis_server.statemachine.contents import collection_stats
from themis_server.statemachine.contents.indexes import PROVISIONAL
from themis_server.statemachine.data import DataMachine
from themis_server.storage import keys, values
from themis_server.storage.binding import PLAINTEXT
from themis_server.storage.engine import Overlay
from themis_server.storage.ownership import FIRST_EPOCH, Ownership
from themis_server.storage.rocks import RocksEngine, Role
from themis_server.storage.runs.workspace import LocalWorkspace

LOADED, WRITTEN, COLLECTION = 1, 2, 9
"""The second group gets by commands what the first one ingests."""
INDEXES = (Index(1, ("a",)), Index(2, ("a", "b"), stored=("c",)), Index(3, ("b",), sparse=True), Index(4, ("a[*]",)))
AWKWARD = (None, -0.0, 2**63 - 1, 1e300, "", 'é"\0', "x" * 3000, [1, 1, [2]], {"k": 1}, True)
DOCUMENTS = {bytes([n]) * 16: orjson.dumps({"a": a, "b": AWKWARD[-n], "c": n}) for n, a in enumerate(AWKWARD)}
ALL_HASHES = ((0, 2**64 - 1),)


def puts(documents):
    return Mutate(tuple([Write(WriteOp.PUT, COLLECTION, *pair, name="é") for pair in documents.items()]), 1 << 20)


LATER = puts({bytes(16): b'{"a": "later"}'})


def write_run(state):
    prefix = keys.without_shard(keys.entity_prefix(0, COLLECTION))
    rows = [(prefix + uuid, values.pack(0, document, "é")) for uuid, document in DOCUMENTS.items()]
    purpose = NewEntities(sum([len(value) for _, value in rows]), FIRST_EPOCH)
    return OpenIngest(COLLECTION, state.runs.write("tmp-a", [rows]), purpose)


def stage_run(state, ticket):
    state.runs.link("tmp-a", ticket.file_name)
    build_load(ticket, LocalWorkspace(state))


class Node:
    """Two groups of one voter, with the test in place of the ingestion service."""

    def __init__(self, log, state):
        self.log, self.state, self.wanted, self.results = log, state, [], []
        recover(log, state)
        groups = [Group(n, 1, [1], DataMachine(n, state), Log(log).recover(n), RaftTiming()) for n in (LOADED, WRITTEN)]
        self.ingestions = Ingestions(
            log, state, MagicMock(), None, lambda _, ticket: self.wanted.append(ticket), 1 << 20
        )
        self.driver = Driver(
            Log(log),
            state,
            groups,
            ManualClock(),
            MagicMock(),
            DriverLimits(),
            None,
            self._free,
            ingestions=self.ingestions,
        )
        self.driver.start()

    def _free(self):
        self.state.full = False

    def propose(self, group, *commands):
        work = Work()
        work.proposals[group] = [Proposal(encode_command(command), None) for command in commands]
        return [result for _, result in self.driver.run_once(work)]

    def stage(self):
        for group in (LOADED, WRITTEN):
            owned = SetOwnership(Ownership(1, FIRST_EPOCH, ALL_HASHES))
            self.propose(group, ActivateRules(rules.NEWEST), owned, SetIndexes(COLLECTION, PROVISIONAL, "app", INDEXES))
        self.propose(WRITTEN, puts(DOCUMENTS), LATER)
        ((ticket, _),) = self.propose(LOADED, write_run(self.state))
        stage_run(self.state, ticket)
        return ticket

    def hold(self):
        ticket = self.stage()
        assert not self.propose(LOADED, LATER, IngestRun(ticket.number), IngestRun(ticket.number))
        return ticket

    def steps(self):
        while self.wanted:
            if (ticket := self.wanted.pop()).file_name not in self.state.bulk_loads():
                build_load(ticket, LocalWorkspace(self.state))
            self.ingestions.begin(ticket, verify=True)
            while self.driver.has_tasks:
                self.results += [result for _, result in self.driver.run_once(Work())]
                yield

    def contents(self, group):
        stats = collection_stats.decode(self.state.get(keys.count(group, COLLECTION)))
        entities = values.unpack_all(self.state.scan(*keys.entity_range(group, COLLECTION)))
        rows = [*entities, *self.state.scan(*keys.entries_range(group, COLLECTION))]
        return stats.entities, stats.size_bytes, [(keys.without_shard(key), *rest) for key, *rest in rows]

    def finish(self):
        list(self.steps())
        assert self.contents(LOADED) == self.contents(WRITTEN)
        assert self.contents(LOADED)[0] == len(DOCUMENTS)


@pytest.fixture
def node():
    return Node(MemoryEngine(), MemoryEngine())


@pytest.fixture(params=["plaintext", "encrypted"])
def on_disk(request):
    binding = PLAINTEXT if request.param == "plaintext" else encrypting_binding()
    with ExitStack() as stack:

        def start(path):
            roles = {"raft": Role.LOG, "data": Role.STATE}
            engines = [
                RocksEngine(path / name, role, binding=binding, has_watermark=True) for name, role in roles.items()
            ]
            return Node(*[stack.enter_context(closing(engine)) for engine in engines])

        yield start


def test_only_its_group_waits_and_a_duplicate_ingests_nothing(node):
    ticket = node.hold()

    assert node.propose(WRITTEN, LATER)
    node.finish()

    assert [result.ticket for result in node.results[1:]] == [ticket, None]


@pytest.mark.medium
def test_a_kill_at_any_step_loses_nothing(on_disk, tmp_path, monkeypatch):
    def at_once(*calls):
        for call in calls:
            yield
            call()

    for module in ("rocks", "rocks_ingestion"):
        monkeypatch.setattr(f"themis_server.storage.{module}.run_in_background", at_once)
    (node := on_disk(tmp_path / "node")).hold()

    images = [crash_image(tmp_path / "node", tmp_path / str(step)) for step, _ in enumerate(node.steps())]

    assert len(images) >= 5
    for image in images:
        on_disk(image).finish()


def test_a_damaged_load_is_built_again(on_disk, tmp_path):
    (node := on_disk(tmp_path)).hold()
    table = next(tmp_path.glob("snapshots/*/*.sst"))
    table.write_bytes(table.read_bytes()[:-100] + bytes(100))

    node.finish()


@pytest.mark.parametrize("step", [1, 2])
def test_it_starts_over_after_a_full_disk(node, step):
    node.hold()

    for number, _ in zip(count(1), node.steps()):
        assert not node.state.full, "the step did not write"
        node.state.full = number == step

    node.finish()


def test_a_sole_voter_needs_barriers_until_it_has_replayed_what_it_acknowledged(node):
    node.hold()
    node.finish()
    node.state.crash()

    restarted = Node(node.log, node.state)

    assert not restarted.driver.views[LOADED].leads_alone
    restarted.finish()
    assert restarted.driver.views[LOADED].leads_alone


@pytest.mark.parametrize(
    "change",
    [
        DropCollection(COLLECTION),
        SetIndexes(COLLECTION, 5, "app", ()),
        SetWriteFence(COLLECTION, 5),
        SetSchema(COLLECTION, 5),
        SetOwnership(Ownership(2, FIRST_EPOCH + 1, ((0, 5),))),
        BeginMove(move=7, ranges=((0, 5),), is_source=True),
        LATER,
        None,
    ],
    ids=lambda change: type(change).__name__,
)
def test_a_change_since_the_ticket_rejects_the_run(node, change):
    ticket = node.stage()
    node.propose(LOADED, change or CancelIngest(ticket.number))

    assert node.propose(LOADED, IngestRun(ticket.number))[0].ticket is None
    assert not node.wanted


def test_a_provisional_index_is_built_anew_if_the_catalog_defines_it_otherwise(node):
    node.hold()
    node.finish()
    node.propose(WRITTEN, SetIndexes(COLLECTION, 4, "app", INDEXES[1:]))

    for group in (LOADED, WRITTEN):
        defined = SetIndexes(COLLECTION, 5, "app", (Index(1, ("c",)), *INDEXES[1:]))
        node.propose(group, defined, BackfillIndex(COLLECTION, 1, 100))

    node.finish()


@pytest.mark.parametrize("has_run", [True, False])
def test_a_recovery_from_quorum_loss_ingests_the_run_or_ends_the_log_before_it(node, has_run):
    ticket = node.hold()
    node.propose(LOADED, LATER)
    if not has_run:
        node.state.runs.remove(ticket.file_name)

    found, _ = offline.read(node.log, node.state, LOADED, 1)
    closure = offline.LogClosure(LOADED, found.term + 1, found.last_index)
    offline.end_state(node.log, node.state, closure, 1, lambda _: b"")
    offline.end_log(write := Overlay(node.log), closure, 1)
    node.log.write(write)

    restarted = Node(node.log, node.state)
    assert restarted.contents(LOADED) == (node.contents(WRITTEN) if has_run else (0, 0, []))
    assert restarted.propose(LOADED, LATER)


@pytest.mark.medium
def test_a_follower_without_the_run_bounds_its_log_and_catches_up_later():
    retain_bytes, document = 10_000, orjson.dumps({"text": "x" * 1000})
    network = Network((1, 2, 3), {LOADED: (1, 2, 3)}, DriverLimits(retain_bytes=retain_bytes))
    leader = network.leader(LOADED)
    prompt, late = [member for member in network.members.values() if member is not leader]

    def commit(command):
        (handle,) = leader.propose(LOADED, command)
        network.run(4)
        return leader.answers.get(handle)

    def supply(member):
        stage_run(member.state, ticket)
        member.ingestions.begin(ticket, verify=True)
        network.until(lambda: not member.ingestions.holds)

    commit(encode_command(ActivateRules(rules.NEWEST)))
    commit(encode_command(SetOwnership(Ownership(1, FIRST_EPOCH, ALL_HASHES))))
    request, *_ = [write_run(member.state) for member in (leader, prompt, late)]
    ticket, _ = commit(encode_command(request))
    commit(encode_command(IngestRun(ticket.number)))
    supply(leader)
    supply(prompt)

    assert all(commit(put_command(number, document)) for number in range(200))

    assert 3 * retain_bytes < sum(len(data) for *_, data in late.driver.groups[LOADED].held) < 5 * retain_bytes
    supply(late)
    network.until(lambda: late.content(LOADED) == leader.content(LOADED))
    assert late.document(LOADED, 199) == document
    assert network.leader(LOADED) is leader
