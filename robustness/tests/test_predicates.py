"""The predicate checker names each anomaly, and is compared with a search over all serial orders."""

import itertools
import random

import pytest

from robustness.checkers import predicates
from robustness.history import NEVER, ReadRange, Transaction, WriteRow


def ran(invoked, completed, *steps, outcome="ok"):
    return Transaction(0, "test", invoked, NEVER if outcome == "unknown" else completed, outcome, steps)


def read(*values, low=0, high=10):
    return ReadRange("scan", low, high, values)


A, B, NO_A, NO_B = WriteRow("a", 1), WriteRow("b", 2), WriteRow("a", None), WriteRow("b", None)
BOTH = {"a": 1, "b": 2}
HISTORIES = {
    "double booking": ("G2", BOTH, [ran(0, 9, read(), A), ran(0, 9, read(), B)]),
    "disjoint ranges": ("", BOTH, [ran(0, 9, read(high=2), A), ran(0, 9, read(low=2), B)]),
    "both go off call": ("G2", {}, [ran(0, 1, A, B), ran(2, 9, read(1, 2), NO_A), ran(2, 9, read(1, 2), NO_B)]),
    "phantom": ("G-single", {"a": 1}, [ran(0, 9, read(), read(1)), ran(0, 9, A)]),
    "half a delete": ("G-single", {}, [ran(0, 1, A, B), ran(2, 9, NO_A, NO_B), ran(2, 9, read(2))]),
    "moving row missed": (
        "G-single-realtime",
        {"a": 3},
        [ran(0, 1, A), ran(2, 9, WriteRow("a", 3)), ran(2, 9, read())],
    ),
    "stale read": ("G-single-realtime", {}, [ran(0, 1, A), ran(2, 3, NO_A), ran(4, 5, read(1))]),
    "circular flow": ("G1c", BOTH, [ran(0, 9, read(2), A), ran(0, 9, read(1), B)]),
    "aborted read": ("G1", {}, [ran(0, 9, A, outcome="refused"), ran(0, 9, read(1))]),
    "intermediate read": ("G1", {"a": 30}, [ran(0, 9, A, WriteRow("a", 30)), ran(0, 9, read(1))]),
    "repeated row": ("G1", {"a": 1}, [ran(0, 1, A), ran(2, 3, read(1, 1))]),
    "own insert missed": ("internal", {"a": 1}, [ran(0, 1, A, read())]),
    "own delete missed": ("internal", {}, [ran(0, 1, A), ran(2, 3, NO_A, read(1))]),
    "lost write": ("final-state", {}, [ran(0, 1, A)]),
    "unknown, in part": ("final-state", {"a": 1}, [ran(0, 1, A, B, outcome="unknown")]),
    "unknown, committed": ("G2", BOTH, [ran(0, 9, read(), A), ran(0, 9, read(), B, outcome="unknown")]),
    "unknown, aborted": ("", {"a": 1}, [ran(0, 9, read(), A), ran(0, 9, read(), B, outcome="unknown")]),
}


@pytest.mark.parametrize(("anomaly", "final", "history"), HISTORIES.values(), ids=HISTORIES)
def test_each_anomaly_is_named(anomaly, final, history):
    found = predicates.check(history, final)

    assert [problem.partition(":")[0] for problem in found.problems] == anomaly.split()
    assert found.passed == (not anomaly)


def matching(state, low, high):
    return tuple(sorted(value for value in state.values() if value is not None and low <= value < high))


def history_with_stale_reads(rng):
    states, history, busy_until = [{}], [], dict.fromkeys("abc", -99)
    for at, value in enumerate(rng.sample(range(20), 5)):
        invoked, completed = 10 * at - rng.randrange(15), 10 * at + rng.randrange(15)
        low, key, state = rng.randrange(10), rng.choice("abc"), dict(states[-1])
        steps = [read(*matching(rng.choice(states[-2:]), low, low + 10), low=low, high=low + 10)]
        if busy_until[key] < invoked:
            busy_until[key], state[key] = completed, rng.choice((value, value, None))
            steps.append(WriteRow(key, state[key]))
        states.append(state)
        history.append(ran(invoked, completed, *steps))
    return history, {key: value for key, value in states[-1].items() if value is not None}


def is_valid_order(order):
    state = {}
    for step in [step for each in order for step in each.steps]:
        if isinstance(step, WriteRow):
            state[step.key] = step.value
        elif step.values != matching(state, step.low, step.high):
            return False
    return not any(later.completed < earlier.invoked for earlier, later in itertools.combinations(order, 2))


def test_verdicts_agree_with_a_search_over_all_serial_orders():
    cases = [history_with_stale_reads(random.Random(seed)) for seed in range(200)]
    expected = [any(map(is_valid_order, itertools.permutations(history))) for history, _ in cases]

    assert [predicates.check(*case).passed for case in cases] == expected
    assert 20 < sum(expected) < 180
