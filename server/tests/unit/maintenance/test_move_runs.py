"""Moves by sorted runs, disturbed at each of their steps, against a model and against recomputed index entries."""

import asyncio
import itertools
from collections import Counter

import orjson
import pytest

from server.tests.memory_engine import MemoryLoad
from server.tests.unit.backup.test_moves import Node
from server.tests.unit.inprocess import prefix, urn
from server.tests.unit.moving import move_service, moving
from themis_server.errors import outcome_unknown
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.request.context import BACKGROUND
from themis_server.indexes.secondary import layouts
from themis_server.indexes.secondary.entries import Index
from themis_server.maintenance.moves import mover, service
from themis_server.maintenance.moves.effects import Ingest, Interrupted, ProduceRun, RunSize, StepSize
from themis_server.maintenance.moves.workers import MoveWorkers
from themis_server.metadata.topology import moves
from themis_server.metadata.topology.model import Pace
from themis_server.query.indexing.extractor import EntryExtractor
from themis_server.statemachine import rules
from themis_server.statemachine.commands.command import (
    BackfillIndex,
    DropCollection,
    SetIndexes,
    WriteOp,
    encode_command,
)
from themis_server.statemachine.commands.moves import ImportRun, PurgeRun
from themis_server.statemachine.contents.indexes import IndexMaintainer
from themis_server.statemachine.moves import move_rows
from themis_server.storage import keys, values
from themis_server.storage.hash_ranges import HashRanges
from themis_server.storage.runs.sorting import ExternalSort
from themis_server.storage.runs.workspace import LocalWorkspace
from themis_server.worker.bulk.tasks import WorkerLost

pytestmark = pytest.mark.medium

MOST = ~HashRanges([(0, 1 << 61)])
INDEXES = (Index(1, ("n",)), Index(2, ("_from",), stored=("n",)))


@pytest.fixture(autouse=True)
def ingested(monkeypatch):
    """Make runs small and the views of workers as old as they may be; count the runs by purpose and outcome."""
    counts, views, ingest = Counter(), {}, MoveWorkers.ingest

    async def counted(self, source, group, request):
        is_ingested = await ingest(self, source, group, request)
        counts[type(request.purpose), is_ingested] += 1
        return is_ingested

    monkeypatch.setattr(service, "_STEP", StepSize(8, 1 << 20, RunSize(3, 1 << 20, rows_min=1)))
    monkeypatch.setattr(service, "_POLL_S", 0)
    monkeypatch.setattr(MoveWorkers, "ingest", counted)
    monkeypatch.setattr(LocalWorkspace, "recent_state", lambda self, since_s: views.setdefault(since_s, self.state()))
    return counts


def around_effects(monkeypatch, wrapper):
    perform = service._Run._perform
    monkeypatch.setattr(service._Run, "_perform", lambda run, effect: wrapper(effect, lambda: perform(run, effect)))


async def propose(node, *commands):
    for group, command in itertools.product(range(1, 5), commands):
        await node.replicas.by_group[group].propose(encode_command(command))


async def set_indexes(node, collection, revision, indexes):
    backfills = [BackfillIndex(collection, index.number, 1000) for index in indexes]
    await propose(node, SetIndexes(collection, revision << 20, "app", indexes), *backfills)


async def fill(node):
    await node.change(200)
    collection = (await node.collection(prefix("document", model="document").text)).id
    await set_indexes(node, collection, 1, INDEXES)
    return collection


def check_storage(node, collection):
    for group in range(1, 5):
        stored = move_rows.scan(node.state, group, move_rows.DATA, b"", 9999, 1 << 30).rows
        assert not move_rows.select(~node.replicas.by_group[group].ownership.ranges, stored)
        assert dict(node.state.scan(*keys.entries_range(group, collection))) == {
            keys.index_prefix(group, collection, built.index.number) + entry + key[-16:]: reader.covering_value(row)
            for built in layouts.decode(node.state.get(keys.indexes(group, collection))).built
            for reader in [EntryExtractor(built.index, "app")]
            for key, row in node.state.scan(*keys.entity_range(group, collection))
            for entry in reader.entries(orjson.loads(values.document_of(row)))
        }
        assert node.state.get(keys.move_high_water(group)) is None
    assert not [name for name in node.state.runs.names() if name.startswith("tmp-")]


@pytest.mark.parametrize("run", [RunSize(3, 1 << 20, 1), RunSize(50, 10, 1), RunSize(50, 1 << 20, 5)])
async def test_writes_lost_answers_and_dying_workers_lose_and_leave_nothing(run, ingested, monkeypatch):
    monkeypatch.setattr(service, "_STEP", StepSize(8, 1 << 20, run))
    async with Node(run.rows_min) as node:
        collection, work, ingest = await fill(node), node.ingestion.tasks.run, node.ingestion.ingest

        async def work_among_writes(task, **options):
            await node.change(3)
            if node.chance.random() < 0.1 and not options:
                raise WorkerLost("killed")
            return await work(task, **options)

        async def lose_some_answers(*arguments):
            is_ingested = await ingest(*arguments)
            if node.chance.random() < 0.2:
                raise outcome_unknown("the answer was lost")
            return is_ingested

        node.ingestion.tasks.run, node.ingestion.ingest = work_among_writes, lose_some_answers
        for source, target in ((1, 2), (2, 3), (3, 4), (4, 1)):
            await node.move(source, target, MOST)

            await node.check(node.model)
            check_storage(node, collection)
    assert ingested[ImportRun, True] > 2 < ingested[PurgeRun, True]


@pytest.mark.parametrize(("threshold", "is_large"), [(3, True), (1000, False)])
async def test_only_a_large_move_ingests_tombstones_for_unindexed_rows(threshold, is_large, ingested, monkeypatch):
    monkeypatch.setattr(service, "_STEP", StepSize(8, 1 << 20, RunSize(3, 1 << 20, 1, large_move_rows=threshold)))
    async with Node() as node:
        await set_indexes(node, collection := await fill(node), 2, ())

        await node.move(1, 2, MOST)

        await node.check(node.model)
        check_storage(node, collection)
    assert ingested[ImportRun, True]
    assert bool(ingested[PurgeRun, True]) == is_large


@pytest.mark.slow
async def test_a_mover_may_die_after_any_effect(ingested, monkeypatch):
    left = 0

    async def die_once(_effect, perform):
        nonlocal left
        result, left = await perform(), left - 1
        if left == 0:
            raise Interrupted("killed")
        return result

    around_effects(monkeypatch, die_once)
    monkeypatch.setattr(service, "_STEP", StepSize(100, 1 << 20, RunSize(100, 1 << 20, rows_min=1)))
    async with Node() as node:
        collection, ranges = await fill(node), node.topology.shard_map.ranges("shard_001")
        for number in itertools.count(1):
            left = number
            await node.move(2 - number % 2, 1 + number % 2, ranges)

            await node.check(node.model)
            check_storage(node, collection)
            if left > 0:
                break
    assert ingested[ImportRun, True] > number < ingested[PurgeRun, True]


@pytest.mark.parametrize("purpose", [ImportRun, PurgeRun])
@pytest.mark.parametrize("change", ["new index", "no indexes", "drop"])
async def test_a_collection_may_change_between_a_run_and_its_ingestion(purpose, change, ingested, monkeypatch):
    async with Node() as node:
        collection = await fill(node)

        async def change_first(effect, perform):
            request = effect.request if isinstance(effect, Ingest) else None
            if request and (type(request.purpose), request.collection) == (purpose, collection):
                if change == "drop":
                    await propose(node, DropCollection(collection))
                else:
                    await set_indexes(node, collection, 2, (*INDEXES, Index(3, ("_to",))) * (change == "new index"))
            return await perform()

        around_effects(monkeypatch, change_first)
        await node.move(1, 2)

        check_storage(node, collection)
        assert bool(ingested[purpose, False]) == (purpose is PurgeRun or change == "drop")
        if change == "drop":
            assert not list(node.state.scan(*keys.entity_range(2, collection)))
        else:
            await node.check(node.model)


@pytest.mark.parametrize("lossy", [MemoryLoad, ExternalSort])
async def test_a_load_that_lacks_a_row_or_an_index_entry_is_not_ingested(lossy, monkeypatch):
    add = lossy.add
    async with Node() as node:
        collection = await fill(node)
        monkeypatch.setattr(lossy, "add", lambda self, rows: add(self, rows[:-1]))  # the sample has the first row

        await node.move(1, 2)

        await node.check(node.model)
        check_storage(node, collection)


async def test_a_run_that_arrives_again_later_is_rejected():
    async with Node() as node:
        collection, runs, late = await fill(node), node.state.runs, {}
        ingest = node.ingestion.ingest

        async def keep(group, name, request):
            runs.link(name, f"late-{len(late)}")
            late[f"late-{len(late)}"] = group, request
            return await ingest(group, name, request)

        async def repeat():
            assert not any([await ingest(group, name, request) for name, (group, request) in late.items()])

        node.ingestion.ingest, node.after_step = keep, repeat
        await node.move(1, 2)
        await node.move(2, 1)

        assert {type(request.purpose) for _, request in late.values()} == {ImportRun, PurgeRun}
        await node.check(node.model)
        check_storage(node, collection)


async def test_a_move_that_began_under_older_rules_copies_by_commands(ingested, monkeypatch):
    async with Node() as node:
        collection, since = await fill(node), rules.SORTED_RUNS

        async def upgrade():
            monkeypatch.setattr(rules, "SORTED_RUNS", since)

        monkeypatch.setattr(rules, "SORTED_RUNS", rules.NEWEST + 1)
        node.after_step = upgrade
        await node.move(1, 2)

        await node.check(node.model)
        check_storage(node, collection)
    assert set(ingested) == {(PurgeRun, True)}


async def test_plain_indexes_get_the_entries_of_usual_and_unusual_values(ingested, monkeypatch):
    interpreted, entries_of = [], IndexMaintainer.entries_of

    def count_interpreted(self, collection, entities):
        interpreted.extend(entities)
        return entries_of(self, collection, entities)

    monkeypatch.setattr(IndexMaintainer, "entries_of", count_interpreted)
    monkeypatch.setattr(service, "_STEP", StepSize(8, 1 << 20, RunSize(100, 1 << 20, rows_min=1)))
    async with Node() as node:
        kinds = itertools.cycle([b"1", b'"a"', b"null", b'{"a":[1]}', b"[1,[2]]"])
        items = [WriteItem(urn(n, "document", model="document"), b'{"n":%b}' % next(kinds)) for n in range(200)]
        await node.batches.write(BACKGROUND, WriteOp.PUT, items, None)
        collection = (await node.collection(prefix("document", model="document").text)).id
        await set_indexes(node, collection, 1, (Index(1, ("n",)), Index(2, ("m", "n"))))
        stored = len(list(node.state.scan(*keys.entity_range(1, collection))))

        await node.move(1, 2)

        check_storage(node, collection)
    assert ingested[ImportRun, True] == 1
    assert 0 < len(interpreted) < stored


async def test_the_next_run_is_written_while_the_last_one_is_ingested(monkeypatch):
    async with Node() as node:
        await fill(node)
        ingest, overlaps = node.ingestion.ingest, Counter()

        async def count_files(group, name, request):
            is_ingested = await ingest(group, name, request)
            written = [one for one in node.state.runs.names() if one.startswith("tmp-move-")]
            overlaps[type(request.purpose), len(written)] += 1
            return is_ingested

        monkeypatch.setattr(service, "_STEP", StepSize(8, 1 << 20, RunSize(1, 1 << 20, rows_min=1)))
        monkeypatch.setattr(mover, "_RUNS_PER_PURGE", 1)
        node.ingestion.ingest = count_files
        await node.move(1, 2)

    assert overlaps[ImportRun, 2] > 0 < overlaps[PurgeRun, 2]
    assert max([files for _, files in overlaps]) == 2


@pytest.mark.parametrize("event", ["new index", "restart", "no workers"])
async def test_a_purge_that_is_disturbed_among_the_index_entries_leaves_none(event, monkeypatch):
    monkeypatch.setattr(service, "_STEP", StepSize(8, 1 << 20, RunSize(1, 1 << 20, rows_min=1)))
    monkeypatch.setattr(mover, "_RUNS_PER_PURGE", 2)
    async with Node() as node:
        collection, sweeps = await fill(node), 0

        async def disturb(effect, perform):
            nonlocal sweeps
            if sweeps == 2 and event == "no workers" and isinstance(effect, ProduceRun):
                return None
            result = await perform()
            purpose = effect.request.purpose if isinstance(effect, Ingest) else None
            if isinstance(purpose, PurgeRun) and purpose.start == purpose.cursor and (sweeps := sweeps + 1) == 2:
                if event == "restart":
                    raise Interrupted("killed")
                if event == "new index":  # its entries sort before those that have been swept
                    await set_indexes(node, collection, 2, (Index(0, ("_to",)), *INDEXES))
            return result

        around_effects(monkeypatch, disturb)
        await node.move(1, 2)

        assert sweeps >= 2
        await node.check(node.model)
        check_storage(node, collection)


@pytest.mark.parametrize(("bytes_per_s", "run_bytes"), [(0, 64 << 20), (2 << 20, 8 << 20), ((1 << 20) - 1, None)])
async def test_a_run_holds_at_most_four_seconds_of_the_rate_limit(bytes_per_s, run_bytes, monkeypatch):
    monkeypatch.undo()
    async with Node() as node:
        _, step = move_service(node, None).pace(0, Pace(bytes_per_s=bytes_per_s), 1.0)

    assert (step.run and step.run.size_bytes) == run_bytes


async def test_a_pause_takes_effect_after_the_current_run_and_every_byte_is_paced(ingested, monkeypatch):
    async with Node() as node, moving(node) as control:
        collection, stopped, paced = await fill(node), asyncio.Event(), []

        async def pause_in_the_first_run(effect, perform):
            if isinstance(effect, Ingest) and not ingested:
                await control.change(lambda topology: moves.set_pace(topology, Pace(paused=True)))
            paced.append(getattr(effect, "sent_bytes", 0))
            try:
                return await perform()
            except service._Superseded:
                stopped.set()
                raise

        around_effects(monkeypatch, pause_in_the_first_run)
        move_id = await control.begin(1, 2)
        await stopped.wait()
        assert ingested == {(ImportRun, True): 1}
        await control.change(lambda topology: moves.set_pace(topology, Pace()))

        assert (await control.ended(move_id)).state == "done"
        assert sum(paced) == move_rows.load_record(node.state, 2).size_bytes
        check_storage(node, collection)
