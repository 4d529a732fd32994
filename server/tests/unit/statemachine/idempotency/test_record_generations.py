"""Generations keep every record that a pool must, and not many more."""

import random

import pytest

from server.tests.unit.statemachine.harness import MachineHarness, put
from server.tests.unit.statemachine.idempotency.test_record_pools import HOUR_MS, INDEXED, LIMIT, from_snapshot, send
from themis_server.gateway.request.idempotency_keys import pool_id
from themis_server.statemachine import rules
from themis_server.statemachine.commands.command import ActivateRules, Mutate
from themis_server.statemachine.commands.pools import KeyOrigin, Pool, PoolFull


def stored_records(shard):
    return len(list(shard.engine.scan(b"I", b"J")))


@pytest.mark.medium
@pytest.mark.parametrize("seed", range(3))
def test_replicas_keep_what_a_model_requires_and_agree_with_each_other(seed):
    chance, shard, follower = random.Random(seed), MachineHarness(), MachineHarness()
    pools = [(origin, tenant) for origin in (KeyOrigin.CALLER, KeyOrigin.UNKNOWN) for tenant in "ab"]
    model, seen = {pool: [] for pool in pools}, set()
    for _ in range(800):
        if chance.random() < 0.1:
            follower = from_snapshot(follower)
        follower.now_ms = shard.now_ms = shard.now_ms + (500 if chance.random() < 0.01 else chance.randrange(3))
        number = chance.randrange(60)
        origin, _ = pool = pools[number % len(pools)]
        live = [key for key, until_ms in model[pool] if until_ms > shard.now_ms]
        outcome, on_follower = (send(one, number, *pool, 100) for one in (shard, follower))
        if number in live[-LIMIT:]:
            assert outcome == "replayed"
        elif number in live[-2 * LIMIT :]:
            assert outcome in ("replayed", "applied")
        else:
            assert outcome == ("refused" if origin == KeyOrigin.CALLER and len(live) >= LIMIT else "applied")
        if outcome == "applied":
            model[pool].append((number, shard.now_ms + 100))
        assert (outcome, shard.content()) == (on_follower, follower.content())
        assert stored_records(shard) <= 2 * LIMIT * len(pools) + 2
        seen.add(outcome)
    assert seen == {"applied", "replayed", "refused"}


def test_a_large_pool_of_callers_keys_refuses_at_its_limit_or_a_64th_later():
    shard, pool = MachineHarness(), Pool(pool_id(KeyOrigin.CALLER, "a"), 640)
    commands = [Mutate((put(1),), 100, n.to_bytes(16), b"f", pool=pool, retention_ms=1000) for n in range(700)]
    refusals = [one for one in shard.entry(*commands) if isinstance(one, PoolFull)]
    assert 50 <= len(refusals) <= 60
    shard.now_ms += refusals[0].wait_ms
    assert not isinstance(shard.entry(commands[-1])[0], PoolFull)


def test_a_retry_may_have_another_origin():
    shard = MachineHarness()
    assert [send(shard, 1, origin) for origin in (KeyOrigin.UNKNOWN, KeyOrigin.CALLER)] == ["applied", "replayed"]


def test_records_from_before_the_upgrade_count_and_are_deleted_with_those_of_idle_tenants():
    shard = MachineHarness(by_rules=INDEXED)
    for number in range(LIMIT - 1):
        send(shard, number, KeyOrigin.CALLER)
    shard.entry(ActivateRules(rules.RECORD_GENERATIONS))
    outcomes = [send(shard, number, KeyOrigin.CALLER) for number in (0, LIMIT - 1, LIMIT)]
    assert outcomes == ["replayed", "applied", "refused"]

    shard.now_ms += 24 * HOUR_MS
    for number in 100, 101:
        send(shard, number, KeyOrigin.UNKNOWN, "b")
    assert (stored_records(shard), len(list(shard.engine.scan(b"V", b"W")))) == (2, 1)
