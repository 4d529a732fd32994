"""The single writes of a log entry share their derived rows, and readers cannot tell."""

from random import Random

import pytest

from server.tests.unit.statemachine.harness import NOW_MS, SHARD, MachineHarness, delete, put
from server.tests.unit.statemachine.history.test_history import read
from themis_server.gateway.request.idempotency_keys import pool_id
from themis_server.shard.protocol.history_wire import OfCollection, OfWrite, Search, Summarize, WriteFilter
from themis_server.statemachine import rules
from themis_server.statemachine.commands.command import ActivateRules, Mutate
from themis_server.statemachine.commands.history import WriteLabel
from themis_server.statemachine.commands.pools import KeyOrigin, Pool
from themis_server.statemachine.contents import events
from themis_server.statemachine.history import history_format
from themis_server.statemachine.history.history_format import Segment
from themis_server.statemachine.version import VERSION_MAX
from themis_server.storage import keys
from themis_server.storage.engine import Overlay


def single(write, key=None, origin=KeyOrigin.UNKNOWN, retention_ms=1000):
    label = WriteLabel(b"proposed", NOW_MS, "ann", 1, (write.collection,))
    if key is None:
        return Mutate((write,), 100, label=label, is_single=True)
    pool = Pool(pool_id(origin, "shop"), 200 if origin == KeyOrigin.CALLER else 50)
    return Mutate(
        (write,), 100, key.to_bytes(16), b"f", pool=pool, retention_ms=retention_ms, label=label, is_single=True
    )


def all_events(shard):
    return events.scan(shard.engine, SHARD, 0, VERSION_MAX, 10_000)


@pytest.mark.parametrize("origin", [None, KeyOrigin.UNKNOWN, KeyOrigin.CALLER])
def test_each_of_twenty_puts_in_an_entry_writes_at_most_four_rows_while_its_pool_evicts_and_expires(origin):
    shard, rows = MachineHarness(), []
    for entry in range(30):
        overlay, numbers = Overlay(shard.engine), range(20 * entry, 20 * entry + 20)
        results = shard.apply_into(overlay, *[single(put(n % 40), origin and n, origin) for n in numbers])
        assert all([result.write_id for result in results])
        rows.append((len(overlay.pending) + len(overlay.ranges)) / 20)
        shard.engine.write(overlay)
        shard.now_ms += 200
    assert max(rows) <= (2.3 if origin is None else 3.4)
    assert len(list(shard.engine.scan(b"I", b"J"))) <= 240


@pytest.mark.parametrize("seed", range(2))
def test_readers_find_the_same_however_writes_share_entries(seed):
    chance, together, apart = Random(seed), MachineHarness(), MachineHarness()
    ids = []
    for size in 1, 3, 150, 20:
        writes = [
            chance.choice([put, put, delete])(chance.randrange(9), collection=chance.randint(1, 2)) for _ in range(size)
        ]
        commands = [Mutate((one,), 100) if chance.random() < 0.02 and size == 20 else single(one) for one in writes]
        results = together.entry(*commands)
        assert results == [apart.entry(command)[0] for command in commands]
        ids += [result.write_id for result in results if result.write_id]
        together.now_ms = apart.now_ms = apart.now_ms + 1

    found = all_events(together)
    assert found == all_events(apart)
    assert len(list(together.engine.scan(keys.event(SHARD, 0), keys.event(SHARD + 1, 0)))) < 12 < len(found)
    for at in chance.sample(range(len(found) - 9), 20):
        assert events.get(together.engine, SHARD, found[at][0]) == found[at][1]
        assert events.scan(together.engine, SHARD, found[at][0], found[at + 5][0], 9) == found[at : at + 5]
        assert events.scan(together.engine, SHARD, found[at][0], VERSION_MAX, 9) == found[at : at + 9]
    assert events.get(together.engine, SHARD, found[0][0] + 1) is None

    both = WriteFilter(frozenset({1, 2}))
    assert [one for _, one in read(together, Search(both, VERSION_MAX, 1000)).found] == ids[::-1]
    assert sorted([one.write_id for one in read(together, Summarize(tuple(ids), both)).summaries]) == ids
    middle = found[len(found) // 2][0]
    for query in Search(both, middle, 7), OfCollection(1, middle, b""), *[OfWrite(one, NOW_MS, 0) for one in ids[::9]]:
        assert read(together, query) == read(apart, query)
    for write_id in ids[::9]:
        assert [one.write_id for one in read(together, OfWrite(write_id, NOW_MS, 0)).records] == [write_id]


def test_a_retry_gets_the_id_of_the_first_attempt_also_across_the_upgrade():
    shard = MachineHarness(by_rules=rules.SHARED_ROWS - 1)
    (old,) = shard.entry(single(put(1), 1))
    shard.entry(ActivateRules(rules.SHARED_ROWS))
    first, again, old_again = shard.entry(single(put(1), 2), single(put(1), 2), single(put(1), 1))
    assert (again.replayed, again.write_id) == (True, first.write_id)
    assert (old_again.replayed, old_again.write_id, old.write_id) == (True, b"", b"")
    records = read(shard, OfCollection(1, 0, b"")).records
    assert [one.write_id for one in records] == [b"proposed", first.write_id]


def test_an_id_finds_its_version_where_the_low_bits_wrap():
    wrap = 1 << history_format.ID_VERSION_BITS
    segment = Segment(1, 3 * wrap - 2, 3 * wrap + 2)
    for version in range(segment.first - 1, segment.last + 2):
        found = history_format.single_versions(7, segment, history_format.single_id(7, version))
        assert list(found) == ([version] if segment.first <= version <= segment.last else [])
    assert not history_format.single_versions(8, segment, history_format.single_id(7, segment.first))
