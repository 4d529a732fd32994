"""Only expiry ends a caller's idempotency record, and a full pool affects no other."""

import random

import pytest

from server.tests.memory_engine import MemoryEngine
from server.tests.unit.statemachine.harness import DOCUMENT_BYTES_MAX, SHARD, MachineHarness, put
from themis_server.gateway.request.idempotency_keys import pool_id
from themis_server.statemachine import rules
from themis_server.statemachine.commands.command import ActivateRules, Mutate
from themis_server.statemachine.commands.pools import KeyOrigin, Pool, PoolFull
from themis_server.statemachine.idempotency import expiry_queue
from themis_server.storage import keys
from themis_server.storage.engine import Overlay

LIMIT, HOUR_MS = 4, 3_600_000
INDEXED = rules.RECORD_GENERATIONS - 1
"""Under these rules plain writes are in the index by expiry, as transactions always are."""


def send(shard, number, origin, tenant="a", kept_ms=24 * HOUR_MS):
    pool = None if origin is None else Pool(pool_id(origin, tenant), LIMIT)
    command = Mutate((put(1),), DOCUMENT_BYTES_MAX, number.to_bytes(16), b"f", shard.now_ms + kept_ms, LIMIT, pool=pool)
    (result,) = shard.entry(command)
    return "refused" if isinstance(result, PoolFull) else "replayed" if result.replayed else "applied"


def from_snapshot(shard):
    engine = MemoryEngine()
    overlay = Overlay(engine)
    for start, end in keys.group_ranges(SHARD):
        for key, value in shard.engine.scan(start, end):
            overlay.put(key, value)
    engine.write(overlay)
    return MachineHarness(engine, by_rules=rules.FIRST)


@pytest.mark.medium
@pytest.mark.parametrize("seed", range(4))
def test_replicas_agree_with_a_model_and_with_each_other(seed, monkeypatch):
    monkeypatch.setattr(expiry_queue, "_PREFETCH", 2)
    rng, shard, follower = random.Random(seed), MachineHarness(by_rules=INDEXED), MachineHarness(by_rules=INDEXED)
    pools = [(origin, tenant) for origin in KeyOrigin for tenant in "ab"]
    model, seen = {pool: {} for pool in pools}, set()
    for _ in range(800):
        if rng.random() < 0.1:
            follower = from_snapshot(follower)
        follower.now_ms = shard.now_ms = shard.now_ms + (500 if rng.random() < 0.01 else rng.randrange(3))
        number, kept_ms = rng.randrange(120), rng.randrange(1, 300)
        origin, _ = pool = pools[number % len(pools)]
        live = model[pool] = {key: until for key, until in model[pool].items() if until > shard.now_ms}
        is_full = origin == KeyOrigin.CALLER and len(live) >= LIMIT
        expected = "replayed" if number in live else "refused" if is_full else "applied"
        if expected == "applied":
            live[number] = shard.now_ms + kept_ms
            if origin != KeyOrigin.SERVER and len(live) > LIMIT:
                del live[min([(until, key) for key, until in live.items()])[1]]
        assert [send(one, number, *pool, kept_ms) for one in (shard, follower)] == [expected] * 2
        assert shard.content() == follower.content()
        seen.add(expected)
    assert seen == {"applied", "replayed", "refused"}


def test_only_generated_keys_expire_after_an_hour():
    shard = MachineHarness(by_rules=INDEXED)
    for origin in KeyOrigin:
        send(shard, origin, origin)
    shard.now_ms += HOUR_MS
    assert [origin for origin in KeyOrigin if send(shard, origin, origin) == "applied"] == [KeyOrigin.GENERATED]


def test_earlier_rules_ignore_pools():
    shard, older = (MachineHarness(by_rules=rules.RECORD_POOLS - 1) for _ in range(2))
    for number in range(3 * LIMIT):
        assert send(shard, number, KeyOrigin.CALLER) == send(older, number, None)
    assert shard.content() == older.content()


def test_records_from_before_the_upgrade_and_of_idle_tenants_stay_until_they_expire():
    shard = MachineHarness(by_rules=rules.RECORD_POOLS - 1)
    for number in range(LIMIT):
        send(shard, number, None)
    shard.entry(ActivateRules(rules.RECORD_POOLS))
    for number in range(100, 150):
        send(shard, number, KeyOrigin(number % len(KeyOrigin)))
    assert {send(shard, number, KeyOrigin.CALLER) for number in range(LIMIT)} == {"replayed"}

    shard.now_ms += 24 * HOUR_MS
    for number in range(200, 250):
        send(shard, number, KeyOrigin.GENERATED, "b")
    kinds = [key[:1] for key in shard.content()]
    assert [kinds.count(kind) for kind in (b"I", b"J", b"V")] == [LIMIT, 0, LIMIT + 1]


def test_a_write_to_a_full_pool_evicts_its_oldest_record_and_one_that_has_expired():
    shard = MachineHarness(by_rules=INDEXED)
    for number in range(LIMIT):
        send(shard, number, KeyOrigin.GENERATED)
        send(shard, 100 + number, KeyOrigin.CALLER, "idle", kept_ms=10)
        shard.now_ms += 1
    shard.now_ms += 10

    send(shard, LIMIT, KeyOrigin.GENERATED)

    kept = [int.from_bytes(key[-16:]) for key in shard.content() if key[:1] == b"I"]
    assert kept == [1, 2, 3, 4, 101, 102, 103]
