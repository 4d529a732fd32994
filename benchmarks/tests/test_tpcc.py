"""The consistency conditions hold for the initial rows, and each notices the damage that it is about."""

import pytest

from benchmarks.tpcc import conditions, data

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
