"""MEDIAN and PERCENTILE as aggregates give NumPy's results: on one node or several, in memory or on disk."""

from __future__ import annotations

import statistics
from pathlib import Path
from random import Random
from typing import Any

import numpy as np
import pytest

from server.tests.unit.query.helpers import ClusterStore, rows, run_query, tight_space
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.errors import Number, QueryError
from themis_server.query.execution import grouping

_NUMPY_METHODS = {"rank": "inverted_cdf", "interpolation": "weibull", "linear": "linear"}
_CALLS = ", ".join([f'{method} = PERCENTILE(d.x, @percent, "{method}")' for method in _NUMPY_METHODS])
_AGGREGATES = f"AGGREGATE median = MEDIAN(d.x), {_CALLS} RETURN [median, rank, interpolation, linear]"


def documents(count: int) -> list[dict[str, Any]]:
    random = Random(count)
    values = [random.choice([None, random.randrange(-9, 9), random.gauss(0, 1e3)]) for _ in range(count)]
    return [{"_key": f"k{n}", "n": n, "group": min(n % 50, 3), "x": x} for n, x in enumerate(values)]


def expected(members: list[dict[str, Any]], percent: float) -> Any:
    if not (numbers := [one["x"] for one in members if one["x"] is not None]):
        return [None] * 4
    percentiles = [np.percentile(numbers, percent, method=method) for method in _NUMPY_METHODS.values()]
    return pytest.approx([statistics.median(numbers), *percentiles], rel=1e-9)


@pytest.mark.parametrize("percent", [0.1, 37.5, 100])
@pytest.mark.parametrize("spills", [False, True])
@pytest.mark.parametrize("nodes", [1, 3])
def test_groups_have_the_percentiles_of_numpy(
    nodes: int, spills: bool, percent: float, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(grouping, "_PIECE_VALUES", 20)
    store, things = ClusterStore(nodes) if nodes > 1 else MemoryStore(), documents(701)
    store.create("things", things)

    for keys, groups in (("", [things]), ("g = d.group", [[d for d in things if d["group"] == g] for g in range(4)])):
        space = tight_space(tmp_path, 3) if spills else None
        found = run_query(f"FOR d IN things COLLECT {keys} {_AGGREGATES}", store, {"percent": percent}, spill=space)

        assert found.rows == [expected(members, percent) for members in groups]
        assert space is None or space.written_bytes


def test_a_window_has_the_percentiles_of_its_frame() -> None:
    things = documents(80)

    found = rows(f"FOR d IN @things WINDOW {{preceding: 12}} {_AGGREGATES}", things=things, percent=75)

    assert found == [expected(things[max(at - 12, 0) : at + 1], 75) for at in range(80)]


def test_percentages_and_values_count_as_they_are_written() -> None:
    assert rows("FOR n IN 1..1000 COLLECT AGGREGATE p = PERCENTILE(n, 99.9) RETURN p") == [999]
    assert rows("FOR n IN [-1e308, 1.5e308, 1.7e308, 1.7e308] COLLECT AGGREGATE m = MEDIAN(n) RETURN m") == [1.6e308]


def test_no_numbers_give_null_and_other_values_a_warning() -> None:
    assert rows("FOR n IN [] COLLECT AGGREGATE m = MEDIAN(n), p = PERCENTILE(n, 5) RETURN [m, p]") == [[None, None]]
    found = run_query('FOR n IN [1, "2"] COLLECT AGGREGATE m = MEDIAN(n) RETURN m')
    assert (found.rows, len(found.warnings)) == ([None], 1)


@pytest.mark.parametrize(
    ("arguments", "number"),
    [
        ("n", Number.FUNCTION_ARGUMENT_NUMBER_MISMATCH),
        ("n, n", Number.COMPILE_TIME_OPTIONS),
        ("n, 101", Number.FUNCTION_ARGUMENT_TYPE_MISMATCH),
        ('n, 50, "nearest"', Number.FUNCTION_ARGUMENT_TYPE_MISMATCH),
    ],
)
def test_a_percentile_needs_valid_constants(arguments: str, number: Number) -> None:
    with pytest.raises(QueryError) as refused:
        rows(f"FOR n IN 1..3 COLLECT AGGREGATE p = PERCENTILE({arguments}) RETURN p")

    assert refused.value.number == number
