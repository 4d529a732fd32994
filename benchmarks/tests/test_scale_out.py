"""The scale-out scenario compares the right clusters."""

from benchmarks.figures import Series
from benchmarks.scenarios.scale_out import GOALS, figures


def test_the_largest_cluster_is_compared_with_the_smallest():
    rates = {3: 1000, 6: 9000, 12: 2500}
    found = figures({count: dict.fromkeys(GOALS, Series("", "requests/s", (rate,))) for count, rate in rates.items()})

    assert {one.name: (one.value, one.verdict) for one in found} == {
        "all 28 requests, small data: 12 nodes, relative to 3": (2.5, "met"),
        "all 28 requests, spread data: 12 nodes, relative to 3": (2.5, "met"),
        "6 requests of 24 colocated tenants, spread data: 12 nodes, relative to 3": (2.5, "missed"),
        "get by key, small data: 12 nodes, relative to 3": (2.5, "missed"),
        "get by key, spread data: 12 nodes, relative to 3": (2.5, "missed"),
    }
    assert found[0].grid.rows[0] == ("all 28 requests, small data", "1,000", "9,000", "2,500")
