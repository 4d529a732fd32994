"""How the commit of an UPSERT validates its search: by reads without locks, or for a large range by escalation."""

import asyncio

import pytest
import pytest_asyncio

from server.tests.unit.coordinator.database import is_commit
from server.tests.unit.coordinator.query_cluster import five_nodes
from server.tests.unit.coordinator.test_transaction_queries import App
from server.tests.unit.coordinator.writes.test_concurrent_upserts import POLICIES, before_commits, counters, upsert
from server.tests.unit.gateway.feed.test_change_images import set_images
from server.tests.unit.inprocess import SHARDS
from themis_server._generated.names import uuid_of_name
from themis_server._generated.urn import uuid_to_bytes
from themis_server.errors import outcome_unknown
from themis_server.gateway.feed import tail
from themis_server.gateway.transactions.reservations import Reservations
from themis_server.query.execution.upsert import _Examples
from themis_server.query.writes import missed_searches, streamed
from themis_server.query.writes.committed_examples import CommittedExamples
from themis_server.shard.proposals.pending import PendingRequests
from themis_server.shard.reads import feed as feed_reads
from themis_server.statemachine.commands.command import Commit, Prepare
from themis_server.statemachine.transactions.read_validation import ReadValidator

pytestmark = [pytest.mark.medium, pytest.mark.asyncio(loop_scope="module")]

UPSERT = "UPSERT {day: 2, hour: @h} INSERT {_key: @key, day: 2, hour: @h, n: 1} UPDATE {n: OLD.n + 1} IN @@c"


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def app(tmp_path_factory):
    async with five_nodes(tmp_path_factory.mktemp("validation")) as (cluster, nodes):
        yield App(cluster, nodes, None)


def key_in(app, group):
    owner, groups = app.node.gateway.router.owner, app.node.topology.groups
    return next(key for key in map(str, range(99)) if groups[owner(uuid_to_bytes(uuid_of_name(key)))] == group)


def start(app, c, group, hour=1, **options):
    """Start an UPSERT whose insert goes to a shard, on the node of that number."""
    return asyncio.create_task(app.nodes[group].run(UPSERT, c | {"key": key_in(app, group), "h": hour}, **options))


def is_vote(command):
    return isinstance(command, Prepare) and not command.needs_locks


def is_decision(command):
    return isinstance(command, Commit)


class Pause:
    """Holds a node's transaction back before a step."""

    def __init__(self, monkeypatch, node, is_step):
        self.reached, self.over, transact = asyncio.Event(), asyncio.Event(), node.node.shards.transact

        async def paused(commands, *rest):
            if is_step(commands[0][1]):
                self.reached.set()
                await self.over.wait()
            return await transact(commands, *rest)

        monkeypatch.setattr(node.node.shards, "transact", paused)


async def at_first_step(app, monkeypatch, c, group, **options):
    """Return an UPSERT that has searched and has sent nothing yet, with its pause."""
    pause, running = Pause(monkeypatch, app.nodes[group], bool), start(app, c, group, **options)
    await pause.reached.wait()
    return running, pause


def proposals(monkeypatch):
    groups, propose = [], PendingRequests.propose
    monkeypatch.setattr(
        PendingRequests, "propose", lambda one, group, command: groups.append(group) or propose(one, group, command)
    )
    return groups


@pytest.mark.parametrize(("atomic", "entries"), [(False, 2), (True, 2 * SHARDS - 1)])
async def test_only_a_serializable_insert_locks_the_other_shards(app, monkeypatch, atomic, entries):
    c, proposed = await app.bookings(), proposals(monkeypatch)

    await start(app, c, 1, atomic=atomic)

    await app.node.shards.await_intents()
    await app.cluster.until(lambda: len(proposed) >= entries)
    assert (len(proposed), await counters(app, c)) == (entries, [1])


@pytest.mark.parametrize(("hour", "sees_intents", "expected"), [(1, True, [2]), (2, True, [1, 1]), (1, False, [1, 1])])
async def test_of_two_prepared_inserts_of_one_value_one_commits(app, monkeypatch, hour, sees_intents, expected):
    """The last case plants a fault, to show that the schedule needs the check of intents."""
    c = await app.bookings()
    if not sees_intents:
        monkeypatch.setattr(ReadValidator, "writers_in", lambda *_: set())
    steps = (is_vote, is_decision) if len(expected) > 1 else (is_vote,)
    later = [[Pause(monkeypatch, app.nodes[group], step) for group in (1, 2)] for step in steps]
    one, first = await at_first_step(app, monkeypatch, c, 1)
    other, second = await at_first_step(app, monkeypatch, c, 2, hour=hour)

    for pauses in ([first, second], *later):
        await asyncio.gather(*[pause.reached.wait() for pause in pauses])
        for pause in pauses:
            pause.over.set()

    await asyncio.gather(one, other)
    assert await counters(app, c) == expected


@pytest.mark.parametrize("atomic", [False, True])
async def test_a_validated_insert_keeps_out_a_rival_under_new_leaders(app, monkeypatch, atomic):
    c, decision = await app.bookings(), Pause(monkeypatch, app.nodes[1], is_decision)
    rival, pause = await at_first_step(app, monkeypatch, c, 2, atomic=atomic)
    validated, attempts = start(app, c, 1), app.nodes[2].node.gateway.transaction_service.attempts
    await decision.reached.wait()
    for group in (1, 2):
        await app.cluster.move(group, app.nodes[group + atomic].node)

    retried = attempts["retried"]
    pause.over.set()
    await app.cluster.until(lambda: rival.done() or attempts["retried"] > retried)
    decision.over.set()

    await asyncio.gather(validated, rival)
    assert await counters(app, c) == [2]


@pytest.mark.parametrize("has_images", [False, True])
async def test_inserts_with_claims_and_idempotency_keys_count_once(app, has_images):
    c = await app.bookings()
    await app.unique(c["@c"], "code")
    if has_images:
        await set_images(app, c["@c"])
    text = "UPSERT {day: 2, hour: 1} INSERT {day: 2, hour: 1, n: 1, code: UUID()} UPDATE {n: OLD.n + 1} IN @@c"
    keys = [None, None, *[f"{c['@c']}{name}" for name in "aab"]]

    await asyncio.gather(*[node.run(text, c, idempotency_key=key) for node, key in zip(app.nodes, keys, strict=True)])

    assert await counters(app, c) == [4]


async def test_no_read_waits_for_an_announced_insert(app, monkeypatch):
    c, decision = await app.bookings(), Pause(monkeypatch, app.nodes[1], is_decision)
    running = start(app, c, 1)
    await decision.reached.wait()

    assert await counters(app, c) == []
    assert app.cluster.leader(1).replicas.by_group[1].view.intents
    decision.over.set()
    await running


@pytest.mark.parametrize("is_applied", [True, False])
async def test_a_commit_without_an_answer_leaves_no_intent(app, monkeypatch, is_applied):
    c, shards = await app.bookings(), app.nodes[1].node.shards

    async def lose(commands, *rest, transact=shards.transact):
        if not is_decision(commands[0][1]):
            return await transact(commands, *rest)
        monkeypatch.undo()
        if is_applied:
            await transact(commands, *rest)
        return [outcome_unknown("lost")]

    monkeypatch.setattr(shards, "transact", lose)
    await start(app, c, 1)

    assert not app.cluster.leader(1).replicas.by_group[1].view.intents
    assert await counters(app, c) == [1]


@pytest.mark.parametrize("search", ["prefix", "filter"])
@pytest.mark.parametrize("policy", ["atomic", "streamed"])  # a large transaction locks the collection instead
async def test_a_range_beyond_the_limit_is_escalated(app, monkeypatch, search, policy):
    c, (rows, rest), commits = await app.bookings(), POLICIES[policy], []
    monkeypatch.setattr(missed_searches, "READS_MAX", 2)

    async def overtake(request):
        if is_commit(request):
            commits.append(request.commit)
            if len(commits) == 1:
                await app.put(f"{c['@c']}/r", day=2, hour=1, room=1, n=10)

    output = await app.query(upsert(search, rows, rest), c, writes_max=4, on_request=overtake, seed=int(c["@c"][8:]))

    assert await counters(app, c) == [11, *[1] * (rows - 1)]
    assert not commits[0].reads.collections[0].ranges[0].spans
    assert "Index all searched attributes" in str(output.execution.run.warnings)


@pytest.mark.parametrize("feed", ["whole", "paged", "lost", "ignored"])
async def test_an_unselective_range_is_validated_from_the_feed(app, monkeypatch, feed):
    """The last case plants a fault."""
    c, commits, examined = await app.bookings(), [], []
    await app.batch({f"{c['@c']}/{n}": {"day": 2} for n in range(400)})
    monkeypatch.setattr(missed_searches, "READS_MAX", 2)
    monkeypatch.setattr(_Examples, "of_stored", lambda *args, of=_Examples.of_stored: examined.append(1) or of(*args))
    monkeypatch.setattr(streamed, "BATCH_MAX", 4)
    if feed == "paged":
        monkeypatch.setattr(tail, "_PAGE_BYTES", SHARDS)

    async def overtake(request):
        if not is_commit(request):
            return
        commits.append(request)
        if len(commits) == 6:
            await app.put(f"{c['@c']}/r", day=2, room=40, n=10)
            await app.patch(f"{c['@c']}/7", room=39, n=20)
            await app.patch(f"{c['@c']}/8", room=38)
            await app.patch(f"{c['@c']}/8", room=None)
            if feed == "lost":
                horizons = iter([1 << 62])
                monkeypatch.setattr(feed_reads, "_horizon", lambda _: next(horizons, 0))
            if feed == "ignored":
                monkeypatch.setattr(CommittedExamples, "_advance", lambda _: False)

    text = upsert("prefix", 40)
    await app.query(text, c, writes_max=4, on_request=overtake, seed=int(c["@c"][8:]))

    assert (await counters(app, c) == [*[1] * 38, 21, 11]) == (feed != "ignored")
    assert len(commits) >= 10
    assert len(examined) < 6 * 440


async def test_a_search_gives_up_an_index_that_its_own_inserts_make_unselective(app):
    c = await app.bookings()

    result = await app.nodes[0].run(upsert("prefix", 1200), c)

    stats = result["extra"]["stats"]
    assert 10_000 < stats["documents_scanned"] + stats["documents_looked_up"] < 30_000
    assert await app.plain("RETURN SUM(FOR b IN @@c RETURN b.n)", c) == [1200]


async def test_a_thousand_candidates_keep_the_guarantee(app, monkeypatch):
    c = await app.bookings()
    await app.batch({f"{c['@c']}/{n}": {"day": 2} for n in range(1100)})

    async def overtake(number):
        if number == 1:
            await app.put(f"{c['@c']}/r", day=2, room=1, n=10)

    before_commits(monkeypatch, overtake)
    result = await app.nodes[4].run(upsert("prefix", 2), c)

    assert (await counters(app, c), result["extra"]["warnings"]) == ([11, 1], [])


async def test_generated_keys_do_not_make_a_contender_reserve_whole_collections(app, monkeypatch):
    c, reserved = await app.bookings(), []
    await app.put("log/first")

    async def reserve(self, context, reads, written, conflicts, *rest):
        reserved.append((conflicts, len(written)))

    async def overtake(number):
        if number <= 4:
            await app.patch(f"{c['@c']}/2-10", n=number)

    monkeypatch.setattr(Reservations, "reserve", reserve)
    before_commits(monkeypatch, overtake)
    text = "LET b = DOCUMENT(@@c, '2-10') UPDATE b WITH {n: b.n + 1} IN @@c INSERT {} INTO log"
    await app.nodes[0].run(text, c, prefer_inline=True)

    assert reserved == [(2, 1), (3, 1), (4, 1)]
