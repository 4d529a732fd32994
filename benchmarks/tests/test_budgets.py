"""Every request stays within its budget, and a planted regression does not."""

import shutil
import statistics

import pytest

from benchmarks.budgets import counting, limits
from benchmarks.budgets.counting import CLUSTER, NODE
from benchmarks.budgets.limits import Budgets
from benchmarks.budgets.nodes import Build
from benchmarks.budgets.workloads import FIRST_SEED, SCALE, workloads
from benchmarks.tpcc.inputs import Terminal

BUDGETS = limits.load()
BUDGET = {"instructions": 10_000, "spawned": 100, "seeks": 8.2, "entries": 1}
OTHER_INTERPRETER = f"instructions are budgeted for {BUDGETS.interpreter}, not for {limits.INTERPRETER}"
SLOWER_HANDLERS = """
import asyncio

get, put = EntityHandlers.get, EntityHandlers.put

def spin():
    for _ in range(15):  # about 4% of a GET
        pass

async def spin_in_task():
    spin(), spin(), spin()

def slower_get(self, call):
    spin()
    return get(self, call)

async def slower_put(self, call):
    await asyncio.create_task(spin_in_task())
    await self._entities.write(self._context(principal=call.principal), WriteOp.PUT, *call.urn(), b"{}", None, None)
    return await put(self, call)

EntityHandlers.get, EntityHandlers.put = slower_get, slower_put
"""


def deviations(build, setup, chosen):
    def is_within(name, counts):
        return not any(one.is_excess for one in BUDGETS.deviations(setup.name, name, counts))

    costs = counting.measure(build, setup, chosen, is_within)
    return [one for name, cost in costs for one in BUDGETS.deviations(setup.name, name, cost.counts)]


@pytest.mark.core
@pytest.mark.timeout(1200)
@pytest.mark.parametrize("setup", [NODE, CLUSTER], ids=lambda setup: setup.name)
def test_every_request_is_within_its_budget(setup):
    remedy = f"If this is intended, run `{limits.UPDATE}`, with --reason for an increase."
    assert set(BUDGETS.setups[setup.name]) == {one.name for one in workloads() if setup.has(one)}, remedy

    found = deviations(Build(), setup, workloads())

    assert not any(one.is_failure for one in found), "\n".join([*map(str, found), remedy])
    if setup is NODE and BUDGETS.interpreter != limits.INTERPRETER:
        pytest.skip(f"{OTHER_INTERPRETER}; the other counts have passed")


@pytest.mark.slow
@pytest.mark.skipif(BUDGETS.interpreter != limits.INTERPRETER, reason=OTHER_INTERPRETER)
def test_a_slightly_slower_read_and_a_write_with_a_task_and_a_second_entry_are_found(tmp_path):
    sources = shutil.copytree(Build().sources, tmp_path / "src")
    with (sources / "themis_server/api/handlers/entity.py").open("a") as module:
        module.write(SLOWER_HANDLERS)

    found = deviations(Build(sources=sources), NODE, [one for one in workloads() if one.name in ("GET", "PUT")])

    assert [(one.request, one.column) for one in found if one.is_excess] == [
        ("GET", "instructions"),
        ("PUT", "instructions"),
        ("PUT", "spawned"),
        ("PUT", "entries"),
    ]


@pytest.mark.parametrize(
    ("counts", "expected"),
    [
        ({"instructions": 10_200, "spawned": 300, "seeks": 8.2, "dispatches": 0}, []),
        ({"instructions": 10_201}, [("GET: 10,201.0 instructions, over its budget of 10,000", True)]),
        ({"instructions": 9799}, [("GET: 9,799.0 instructions, lower its budget of 10,000", False)]),
        ({"instructions": 8999}, [("GET: 8,999.0 instructions, lower its budget of 10,000", True)]),
        ({"spawned": 303}, [("GET: 303.0 spawned, over its budget of 100", True)]),
        ({"seeks": 8.4}, [("GET: 8.4 seeks, over its budget of 8.2", True)]),
        ({"seeks": 0}, [("GET: 0.0 seeks, lower its budget of 8.2", True)]),
        ({"dispatches": 0.2}, [("GET: 0.2 dispatches, over its budget of 0", True)]),
    ],
)
def test_counts_are_compared_with_saved_budgets(tmp_path, counts, expected):
    limits.save(Budgets(limits.INTERPRETER, {"node": {"GET": BUDGET}}), tmp_path / "budgets.toml")

    found = limits.load(tmp_path / "budgets.toml").deviations("node", "GET", counts)

    assert [(str(one), one.is_failure) for one in found] == expected


def test_an_update_raises_a_budget_only_with_a_reason_which_it_stores(tmp_path):
    budgets = Budgets(limits.INTERPRETER, {"node": {"GET": {"instructions": 1000, "seeks": 8}, "PUT": {"entries": 1}}})
    dearer = {"node": {"GET": {"instructions": 1010, "seeks": 16}}}

    with pytest.raises(limits.UnexplainedIncreaseError, match=r"GET: 16\.0 seeks, over its budget of 8\n"):
        budgets.updated(dearer, "")
    limits.save(budgets.updated(dearer, 'a "probe"'), tmp_path / "budgets.toml")
    raised = limits.load(tmp_path / "budgets.toml")
    lowered = raised.updated({"node": {"GET": {"instructions": 995, "seeks": 16}, "new": {"seeks": 3}}}, "")

    assert raised.setups == {"node": {"GET": {"instructions": 1000, "seeks": 16}, "PUT": {"entries": 1}}}
    assert lowered.setups["node"]["GET"] == {"instructions": 995, "seeks": 16}
    assert lowered.setups["node"]["new"] == {"seeks": 3}
    assert lowered.reasons == {("node", "GET"): 'a "probe"'}


def test_another_interpreter_is_held_to_all_but_the_instructions():
    doubled = {column: 2 * count for column, count in BUDGET.items()}

    found = Budgets("CPython 2.7", {"node": {"GET": BUDGET}}).deviations("node", "GET", doubled)

    assert [one.column for one in found] == ["seeks", "entries"]


def test_the_counted_transactions_are_of_average_size():
    seeds = range(FIRST_SEED, FIRST_SEED + NODE.inputs)

    assert statistics.mean(len(Terminal(SCALE, 1, seed).new_order()["lines"]) for seed in seeds) == 10
    assert statistics.mean(isinstance(Terminal(SCALE, 1, seed).payment()["customer"], str) for seed in seeds) == 0.6
