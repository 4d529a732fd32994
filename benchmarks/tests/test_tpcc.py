"""Each consistency condition notices its damage, and both forms of the transactions do the same."""

import asyncio

import pytest

from benchmarks import servers
from benchmarks.tpcc import conditions, data
from benchmarks.tpcc.inputs import Terminal
from benchmarks.tpcc.themisdb import ThemisSystem
from benchmarks.tpcc.transactions import MIX, NEW_ORDER, Form
from themis import AsyncThemisClient

SCALE = data.Scale(warehouses=2, customers=10, items=20)
TABLES = data.generate(SCALE)


def test_the_initial_rows_are_consistent():
    assert conditions.violations(TABLES, SCALE) == []


@pytest.mark.parametrize(
    ("table", "at", "changes", "violated"),
    [
        ("warehouse", 0, {"ytd": 1}, "1 8"),
        ("district", 0, {"ytd": 1}, "1 9"),
        ("district", 0, {"next_o": 12}, "2"),
        ("new_order", 1, None, "3 5 11"),
        ("new_order", 2, None, "2 5 11"),
        ("order_line", 0, None, "4 6"),
        ("order_line", -1, {"delivered": 1}, "7 10 12"),
        ("orders", -1, {"carrier": 1}, "5 7"),
        ("history", 0, None, "8 9 10"),
        ("customer", 0, {"ytd": 1}, "12"),
        ("customer", 0, {"delivery_count": 1}, "11"),
        ("stock", 0, {"ytd": 1}, "stock"),
    ],
)
def test_a_changed_or_missing_row_violates_its_conditions(table, at, changes, violated):
    rows = list(TABLES[table])
    row = rows.pop(at)
    if changes is not None:
        rows.append(row | changes)

    found = conditions.violations({**TABLES, table: rows}, SCALE)

    assert {line.split()[1].rstrip(":") for line in found} == set(violated.split())


@pytest.mark.slow
def test_scripts_leave_the_same_rows_as_interactive_transactions(tmp_path):
    inputs = [(profile, profile.draw(Terminal(SCALE, 1, seed))) for seed in range(5) for profile in MIX]
    rolled_back = Terminal(SCALE, 1, 0).new_order()
    rolled_back["lines"][-1]["i"] = 0

    async def rows_after(endpoint, system, form):
        async with AsyncThemisClient(endpoint, system.name, 120) as db:
            for profile, entered in [(NEW_ORDER, rolled_back), *inputs]:
                await system.run_transaction(db, form, profile, entered)
            text = "FOR row IN @@table SORT row._key RETURN UNSET(row, '_rev')"
            return {table: list(await db.query(text, {"@table": table})) for table in TABLES}

    left = []
    with servers.themis(tmp_path / "node") as node:
        endpoint = f"http://{servers.HOST}:{node.port}"
        for form, placement in zip(Form, ["hashed", "colocated"], strict=True):
            system = ThemisSystem(endpoint, [], placement, SCALE, 1)
            system.load(TABLES)
            left.append(asyncio.run(rows_after(endpoint, system, form)))
            assert system.violations() == []

    assert left[0] == left[1]
