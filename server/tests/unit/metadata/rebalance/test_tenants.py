"""Plans with colocated namespaces, judged by what each shard holds after them."""

from __future__ import annotations

import random

import pytest

from themis_server._generated.placement import HASH_MAX
from themis_server.metadata.rebalance.planner import Usage
from themis_server.metadata.rebalance.tenants import Layout, Measurement
from themis_server.storage.hash_ranges import HashRanges
from themis_server.storage.placement import slot_key


class Shards:
    """Four shards with equal ranges, and empty ones."""

    def __init__(self, sizes, hashed_bytes, empty=0):
        width = (HASH_MAX + 1) // 4
        self.owned = {n: HashRanges([(n * width, (n + 1) * width - 1)] if n < 4 else []) for n in range(4 + empty)}
        self.sizes, self.hashed_bytes = dict(enumerate(sizes)), hashed_bytes

    def layout(self):
        hashed = {group: round(self.hashed_bytes * ranges.share) for group, ranges in self.owned.items()}
        usages = [{key: Usage(size, size // 100) for key, size in sizes.items()} for sizes in (hashed, self.sizes)]
        return Layout(self.owned, Measurement(*usages))

    def apply(self, transfers):
        before = dict(self.owned)
        for source, target, ranges in transfers:
            assert not ranges - (before[source] & self.owned[source])  # so the moves may run in any order
            self.owned[source] -= ranges
            self.owned[target] |= ranges

    def tenants(self):
        return [[size for slot, size in self.sizes.items() if slot_key(slot) in one] for one in self.owned.values()]

    def shares(self):
        return [ranges.share for ranges in self.owned.values()]


def is_even(amounts, within=0.1):
    return amounts == pytest.approx([sum(amounts) / len(amounts)] * len(amounts), rel=within)


@pytest.mark.parametrize("hashed_bytes", [0, 10**6, 10**10])
@pytest.mark.parametrize("seed", range(3))
def test_adding_and_removing_shards_balances_tenants_and_hashed_data(seed, hashed_bytes):
    chance = random.Random(seed)
    shards = Shards([int(chance.lognormvariate(12, 1)) for _ in range(300)], hashed_bytes, empty=2)
    layout = shards.layout()
    plan = layout.balance()

    shards.apply(plan)
    assert is_even(list(map(sum, shards.tenants())))
    assert is_even(shards.shares())
    assert is_even(list(map(len, shards.tenants())), 0.5)
    assert sum(map(layout.amount_of, plan)) == pytest.approx((sum(shards.sizes.values()) + hashed_bytes) / 3, rel=0.1)
    assert shards.layout().balance() == []

    shards.apply(shards.layout().evacuate(0))
    assert not shards.owned.pop(0)
    assert is_even(list(map(sum, shards.tenants())))
    assert is_even(shards.shares(), 0.15)


@pytest.mark.parametrize("giants", [1, 2, 3])
def test_oversized_tenants_end_up_alone_and_call_for_no_further_moves(giants):
    shards = Shards([10**10] * giants + [10**6] * 60, 10**8, empty=1)

    shards.apply(shards.layout().balance())

    held = list(zip(shards.tenants(), shards.shares(), strict=True))
    assert [(sizes, share < 0.02) for sizes, share in held if 10**10 in sizes] == [([10**10], True)] * giants
    assert is_even([len(sizes) for sizes, _ in held if 10**10 not in sizes])
    assert shards.layout().balance() == []


@pytest.mark.medium
def test_a_rebalance_of_a_few_uneven_tenants_is_final():
    for seed in range(150):
        chance = random.Random(seed)
        sizes = [int(10 ** chance.uniform(2, 9)) for _ in range(chance.randrange(12))]
        shards = Shards(sizes, chance.choice([0, 10**5, 10**9]), chance.randrange(3))
        shards.apply(shards.layout().balance())
        assert shards.layout().balance() == [], seed


def test_empty_tenants_are_spread_by_number_and_a_split_halves_them():
    shards = Shards([0] * 100, 0, empty=1)
    shards.apply(shards.layout().balance())
    assert list(map(len, shards.tenants())) == [20] * 5

    plan = shards.layout().split(0, 5)
    shards.owned[5] = HashRanges()
    shards.apply(plan)
    assert list(map(len, shards.tenants())) == [10, 20, 20, 20, 20, 10]
