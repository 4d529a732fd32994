"""Packed rows come back exactly, in the order and with the equality of the model-based tester."""

import subprocess
import sys
from random import Random

import msgspec
import pytest

from robustness.model_based.model.values import order_key
from server.tests.unit.query.execution.test_spilling import AWKWARD
from server.tests.unit.query.helpers import ample_space, tight_space
from themis_native import KeySet, Merge, RunBuilder
from themis_server.query.buffers.sorted_runs import SortedRuns

pytestmark = pytest.mark.medium

_EDGES = [sign * (2**bits + step) for sign in (1, -1) for bits in (53, 54, 63, 64, 200) for step in range(-3, 4)]
_DOUBLES = [float(edge) for edge in _EDGES if abs(edge) < 2**65]  # a larger one is no integer of a document
_SCALARS = [*_EDGES, *_DOUBLES, 5e-324, -5e-324, "\0", "\ud800", "\ue000", "\U0010ffff", "y" * 20_000]


def random_value(random, depth=0):
    match random.randrange(5 if depth < 3 else 3):
        case 0:
            return random.choice(AWKWARD)
        case 1:
            return random.choice(_SCALARS)
        case 2:
            return random.choice([None, "a" * random.randrange(20) + random.choice(["", "\0", "é"])])
        case 3:
            return [random_value(random, depth + 1) for _ in range(random.randrange(3))]
    names = random.sample(["", "a", "a\0", "ab", "é"], random.randrange(3))
    return {name: random_value(random, depth + 1) for name in names}


@pytest.mark.parametrize("is_spilled", [False, True])
@pytest.mark.parametrize("descending", [(), (False,), (True,), (False, True), (True, False)])
def test_rows_are_sorted_stably_and_unchanged(descending, is_spilled, tmp_path):
    random = Random(len(descending))
    rows = [(random_value(random), random_value(random), n, (random.randbytes(n % 5),)) for n in range(3000)]
    runs = SortedRuns(ample_space(tmp_path, 1 << 20 if is_spilled else 16 << 20), descending)

    (runs.spill if is_spilled else runs.extend)(rows)

    for at in reversed(range(len(descending))):
        rows.sort(key=lambda row, at=at: order_key(row[at]), reverse=descending[at])
    assert list(map(repr, runs)) == list(map(repr, rows))
    assert runs.count_keys() == len({tuple(map(order_key, row[: len(descending)])) for row in rows})
    assert bool(runs.spilled_bytes) == is_spilled


def test_a_key_set_has_the_equality_of_the_model():
    random, keys, firsts = Random(0), KeySet(), {}
    values = [random_value(random) for _ in range(10_000)]

    assert list(map(keys.add, values)) == [firsts.setdefault(order_key(one), at) == at for at, one in enumerate(values)]
    keys.freeze()
    assert (keys.add("new"), keys.add("new"), keys.add(values[0]), len(keys)) == (True, True, False, len(firsts))


def test_a_key_set_tells_keys_of_one_hash_apart():
    keys, count = KeySet(), 500_000  # about 30 pairs share their 32 bits

    assert [sum(map(keys.add, range(count))) for _ in range(2)] == [count, 0]


@pytest.mark.parametrize("shared", [[1, 2], {"a": 1}, "x" * 1000, msgspec.Raw(b"1")], ids=type)
def test_a_shared_value_is_not_copied_for_each_row(shared, tmp_path):
    runs = SortedRuns(ample_space(tmp_path), (False,))

    runs.extend((-n, [shared]) for n in range(100))

    assert [row[1][0] is shared for row in runs] == [True] * 100


def test_copies_of_a_long_shared_key_are_spilled(tmp_path):
    runs, rows = SortedRuns(tight_space(tmp_path), (False,)), [("x" * 100_000,)] * 10

    runs.extend(rows)

    assert runs.spilled_bytes
    assert list(runs) == rows


def test_the_pieces_of_a_large_group_are_bounded(tmp_path):
    runs = SortedRuns(ample_space(tmp_path, 8 << 20), (False,))
    runs.extend(["key", 1, [n], None] for n in range(5000))

    _, counts, values, _ = zip(*runs.take_groups(), strict=True)

    assert [n for piece in values for n in piece] == list(range(5000))
    assert list(map(len, values)) == list(counts)
    assert 100 < max(counts) < 200


def test_a_merge_holds_one_segment_of_each_run():
    builder, read = RunBuilder([False]), []

    def run_of(numbers):
        builder.fill(zip(numbers), 1 << 20)
        for segment in builder.finish(1, len(numbers)):
            read.append(segment)
            yield segment

    merge = Merge([run_of(numbers) for numbers in (range(0, 50, 2), range(50, 99), range(1, 50, 2))])

    for n in range(99):
        assert len(read) <= n + 3
        assert merge.next_row() == (n,)
    assert merge.next_row() is None


def test_deep_nesting_is_an_error_in_a_key_and_is_kept_in_a_payload(tmp_path):
    runs, deep = SortedRuns(ample_space(tmp_path), (False,)), []
    for _ in range(100_000):
        deep = [deep]
    with pytest.raises(RecursionError):
        KeySet().add(deep)

    runs.extend([(0, deep.pop())])

    ((_, found),) = runs
    for _ in range(99_999):
        (found,) = found
    assert found == []


@pytest.mark.slow
@pytest.mark.parametrize(
    "statement",
    [
        "all(map(KeySet().add, count()))",
        "RunBuilder([False]).fill(([{'a': n}, [str(n)], shared] for n in count()), 1 << 40)",
        "list(iter(Merge([cycle(run)]).next_row, None))",
        "Merge([cycle(run)]).next_group(1, 1 << 40, None)",
    ],
)
def test_the_memory_limit_is_an_error_and_no_abort(statement):
    script = f"""
from itertools import count, cycle
from themis_native import KeySet, Merge, RunBuilder
from themis_server.worker.processes.memory import MemoryLimit, ProcessMemory
builder, shared = RunBuilder([False]), []
builder.fill((["key", 1, [dict(a=(n / 7, str(n), bytes(n)))]] for n in range(99)), 1 << 20)
run = builder.finish(1000, 99)
for mib in range(2, 10):
    try:
        with MemoryLimit(ProcessMemory(), mib << 20):
            {statement}
    except MemoryError:
        print(mib, end="")
"""
    ended = subprocess.run([sys.executable, "-c", script], capture_output=True, text=True, timeout=120, check=False)

    assert (ended.stdout, ended.stderr) == ("23456789", "")
