"""The list-append checker names every anomaly, and agrees with a search through all serial orders."""

from __future__ import annotations

import itertools
import random
from collections import Counter

import msgspec
import pytest

from robustness.checkers import list_append
from robustness.history import NEVER, Append, ReadList, Transaction


def tx(text, outcome="ok", during=(0, 100)):
    """Parse steps such as "x+1 y=2,3 z=": an append and two reads."""
    steps = [
        Append(step[0], int(step[2:])) if step[1] == "+" else ReadList(step[0], elements(step[2:]))
        for step in text.split()
    ]
    return Transaction(0, "test", during[0], NEVER if outcome == "unknown" else during[1], outcome, tuple(steps))


def elements(text):
    return tuple(int(element) for element in text.split(",") if element)


def check(history, final):
    return list_append.check(history, {state[0]: elements(state[2:]) for state in final.split()})


FIRST, SECOND, THIRD = (0, 10), (20, 30), (40, 50)

ANOMALIES = [
    ("G0", [tx("x+1 y+1"), tx("x+2 y+2")], "x=1,2 y=2,1"),
    ("G0", [tx("x+1 x+3"), tx("x+2")], "x=1,2,3"),
    ("G1a", [tx("x+1", "refused")], "x=1"),
    ("G1b G-single", [tx("x+1 x+2"), tx("x=1")], "x=1,2"),
    ("G1c", [tx("x+1 y=1"), tx("y+1 x=1")], "x=1 y=1"),
    ("G1c", [tx("x+1 y+2"), tx("x=1 y+1")], "x=1 y=1,2"),
    ("G-single", [tx("x+1 y+1"), tx("x= y=1")], "x=1 y=1"),
    ("G-single", [tx("x= x+1"), tx("x= x+2")], "x=1,2"),
    ("G-single", [tx("x+1 y+1", "unknown"), tx("x= y=1")], "x=1 y=1"),
    ("G2", [tx("x= y+1"), tx("y= x+1")], "x=1 y=1"),
    ("G2", [tx("x= y+1"), tx("y= x+1", "unknown")], "x=1 y=1"),
    ("G2", [tx("x+1"), tx("y+1"), tx("x=1 y="), tx("x= y=1")], "x=1 y=1"),
    ("G0-realtime", [tx("x+1", during=FIRST), tx("x+2", during=SECOND)], "x=2,1"),
    ("G1c-realtime", [tx("x=1", during=FIRST), tx("x+1", "unknown", SECOND)], "x=1"),
    ("G-single-realtime", [tx("x+1", during=FIRST), tx("y=", during=SECOND), tx("x=", during=THIRD)], "x=1"),
    ("G2-realtime", [tx("x+1", during=FIRST), tx("y=", during=SECOND), tx("y+1 x=")], "x=1 y=1"),
    ("duplicate", [tx("x+1")], "x=1,1"),
    ("garbage", [tx("x+1")], "x=1 y=1"),
    ("lost", [tx("x+1"), tx("x+2")], "x=2"),
    ("lost", [tx("x+1 y+1", "unknown")], "x=1"),
    ("lost", [tx("x+1", "unknown"), tx("x=1")], ""),
    ("incompatible-order", [tx("x+1"), tx("x+2"), tx("x=2")], "x=1,2"),
    ("internal", [tx("x+1 x=")], "x=1"),
    ("internal", [tx("x=1 x+1")], "x=1"),
    ("internal", [tx("x= x=1"), tx("x+1")], "x=1"),
    ("internal G1b", [tx("x+1 x+2")], "x=2,1"),
]


@pytest.mark.parametrize(("names", "history", "final"), ANOMALIES, ids=[case[0] for case in ANOMALIES])
def test_an_anomaly_is_found_and_named(names, history, final):
    verdict = check(history, final)
    assert verdict.result == "fail"
    assert {problem.partition(":")[0] for problem in verdict.problems} == set(names.split()), verdict


@pytest.mark.parametrize(
    ("history", "final", "committed"),
    [
        ([tx("x= x+1 x=1 y+1"), tx("x=1 x+2 y=1")], "x=1,2 y=1", 2),
        ([tx("x+1", during=(0, 20)), tx("x=", during=(20, 30))], "x=1", 2),
        ([tx("x+1", "unknown", FIRST), tx("x=", during=SECOND), tx("x=1", during=THIRD)], "x=1", 3),
        ([tx("x+1 y=7", "unknown"), tx("x+2 y=8", "refused"), tx("x=")], "", 1),
    ],
    ids=["serial", "touching intervals are concurrent", "unknown commits late", "uncommitted reads do not count"],
)
def test_a_legal_history_passes(history, final, committed):
    verdict = check(history, final)
    assert (verdict.result, verdict.checked) == ("pass", committed), verdict


def test_a_history_without_a_commit_proves_nothing():
    assert check([tx("x+1", "refused"), tx("x+2", "unknown")], "").result == "void"


def test_a_cycle_is_explained_without_the_transactions_in_between():
    history = [tx("x+1", during=FIRST), tx("y+1", during=SECOND), tx("x= y=1", during=THIRD)]
    (problem,) = check(history, "x=1 y=1").problems
    assert [line.strip() for line in problem.splitlines()] == [
        "G-single-realtime: a cycle of 2 transactions",
        "T2 (test, client 0, invoked 40, ok)",
        "rw: precedes T0, which appended 1 to x, which the former did not see",
        "T0 (test, client 0, invoked 0, ok)",
        "rt: precedes T2, which began after the former was acknowledged",
    ]


def execute(order):
    """Run transactions one by one; return them with the results of their reads, and the final lists."""
    lists, done = {"x": (), "y": ()}, []
    for each in order:
        steps = []
        for step in each.steps:
            if isinstance(step, Append):
                lists[step.key] += (step.element,)
            steps.append(step if isinstance(step, Append) else ReadList(step.key, lists[step.key]))
        done.append(msgspec.structs.replace(each, steps=tuple(steps)))
    return done, lists


def has_serial_order(history, final):
    candidates = [each for each in history if each.outcome != "refused"]
    return any(
        all(each in order for each in history if each.ok)
        and not any(later.completed < earlier.invoked for earlier, later in itertools.combinations(order, 2))
        and execute(order) == (list(order), final)
        for length in range(len(candidates) + 1)
        for order in itertools.permutations(candidates, length)
    )


def random_history(rng):
    """Return transactions whose reads, and final lists, are each taken from one of two serial executions."""
    numbers, history = itertools.count(1), []
    for client in range(4):
        steps = [rng.choice("xy") + rng.choice(["=", f"+{next(numbers)}"]) for _ in range(rng.randint(1, 3))]
        outcome = rng.choices(["ok", "unknown", "refused"], [6, 2, 1])[0]
        invoked = rng.randrange(10)
        made = tx(" ".join(steps), outcome, (invoked, invoked + rng.randrange(30)))
        history.append(msgspec.structs.replace(made, client=client))
    applied = [each for each in history if rng.random() < {"ok": 0.98, "unknown": 0.5, "refused": 0.1}[each.outcome]]
    runs = [execute(applied), execute(rng.sample(applied, len(applied)))]
    for client in [each.client for each in applied]:
        versions = [next(each for each in done if each.client == client).steps for done, _ in runs]
        steps = tuple(rng.choices(pair, [5, 1])[0] for pair in zip(*versions, strict=True))
        history[client] = msgspec.structs.replace(history[client], steps=steps)
    return history, {key: rng.choices(runs, [5, 1])[0][1][key] for key in "xy"}


def test_the_checker_fails_exactly_the_histories_that_have_no_serial_order():
    rng, legal = random.Random(1), Counter()
    for _ in range(1500):
        history, final = random_history(rng)
        verdict, is_legal = list_append.check(history, final), has_serial_order(history, final)
        assert (verdict.result != "fail") == is_legal, (history, final, str(verdict))
        legal[is_legal] += 1
    assert min(legal[True], legal[False]) > 300
