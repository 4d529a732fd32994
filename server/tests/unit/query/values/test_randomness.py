"""The tokens and keys of a query tell nothing about each other."""

from __future__ import annotations

from collections import Counter
from random import Random
from uuid import UUID

import msgspec
import pytest

from server.tests.unit.query.executors.test_write_executor import counters
from server.tests.unit.query.helpers import commit_policy_of
from themis_server.query.engine import Statement, execute_query
from themis_server.query.values.randomness import SecretRandom

COUNT = 170


def untempered(word: int) -> int:
    word ^= word >> 18
    word ^= word << 15 & 0xEFC60000
    for step in (lambda known: known << 7 & 0x9D2C5680, lambda known: known >> 11):
        known = word
        for _ in range(5):
            known = word ^ step(known)
        word = known
    return word


def predicted(uuids: list[str]) -> int:
    """Count the UUIDs whose first digits follow from earlier ones by the recurrence of the Mersenne Twister."""
    state = [untempered(UUID(one).int >> shift & 0xFFFFFFFF) for one in uuids for shift in (0, 32, 64, 96)]
    pairs = {at: state[at] & 1 << 31 | state[at + 1] & 0x7FFFFFFF for at in range(3, len(state) - 624, 4)}
    return sum([state[at + 624] == state[at + 397] ^ one >> 1 ^ one % 2 * 0x9908B0DF for at, one in pairs.items()])


def test_the_prediction_holds_for_the_generator_of_python() -> None:
    random = Random(1)
    assert predicted([str(UUID(int=random.getrandbits(128), version=4)) for _ in range(COUNT)]) == COUNT - 156


@pytest.mark.parametrize("key", [None, "once"])
@pytest.mark.parametrize("atomic", [False, True])
def test_no_uuid_follows_from_earlier_ones(atomic: bool, key: str | None) -> None:
    text = f"FOR i IN 1..{COUNT} INSERT {{token: UUID()}} INTO log RETURN [NEW.token, NEW._key]"
    statement = Statement(text, idempotency_key=key)
    with commit_policy_of(store := counters(atomic=atomic)):
        found = list(execute_query(statement, store, now_ms=0, random=SecretRandom(1)).rows)
    for uuids in zip(*msgspec.json.decode(msgspec.json.encode(found)), strict=True):
        assert (len(set(uuids)), predicted(list(uuids))) == (COUNT, 0)


def test_values_repeat_by_seed_and_are_evenly_spread() -> None:
    def draws(seed: int) -> list[int]:
        random = SecretRandom(seed)
        return [one for _ in range(2000) for one in (random.getrandbits(3), int(8 * random.random()))]

    assert draws(1) == draws(1) != draws(2)
    assert sorted([one for one, count in Counter(draws(1)).items() if 420 < count < 580]) == list(range(8))
