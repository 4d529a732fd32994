"""Time series on five nodes, of which none has all shards: selection, aggregation and lazy loops."""

from __future__ import annotations

import pytest

from server.tests.cluster.harness import Cluster
from themis import ThemisClient

pytestmark = pytest.mark.slow

DAY_MS = 86_400_000
DEVICES = [f"d{number:03}" for number in range(600)]


def test_series_are_selected_and_read_across_nodes(cluster: Cluster) -> None:
    writer, reader = [ThemisClient([node.endpoint], namespace="plant") for node in cluster.nodes[:2]]
    times = list(range(0, 3 * DAY_MS, 3000))
    with writer, reader:
        for day in range(3):
            points = {"time": [day * DAY_MS] * 600, "device": DEVICES, "volts": [day + n for n in range(600)]}
            writer.append_points("meters", points, tags=["device"])
        writer.append_points("meters", {"time": times, "volts": [1] * len(times)}, tags={"device": "busy"})

        def latest(device: str) -> list[object]:
            return [one.values for one in reader.query_points("meters", tags={"device": device}, aggregates=["last"])]

        for name in ("scanned", "cached", "indexed"):
            assert [latest("d007") for _ in range(3)] == [[{"volts_last": [9]}]] * 3
            assert latest(name) == []
            writer.append_points("meters", {"time": [-1], "volts": [5]}, tags={"device": name})
            assert latest(name) == [{"volts_last": [5]}]
            if name == "cached":
                writer.create_index("meters", ["device"], wait=True)

        (daily,) = reader.query_points("meters", start=0, every="1d", aggregates=["sum"], by=[])
        assert daily.values["volts_sum"] == [len(times) // 3 + 600 * day + sum(range(600)) for day in range(3)]
        assert reader.query("FOR p IN POINTS(meters) LIMIT 2 RETURN p.time") == times[:2]
        assert reader.query("FOR p IN POINTS(meters) FILTER p.volts > 600 RETURN p.device") == ["d599"]


def test_repeated_joins_and_latest_values_see_every_write(cluster: Cluster) -> None:
    writer, reader = [ThemisClient([node.endpoint], namespace="site") for node in cluster.nodes[:2]]
    devices = DEVICES[:20]
    join = "FOR device IN DOCUMENT('sites', 'a').devices FOR p IN POINTS(meters, @start, null, {device}) RETURN p.volts"
    latest = "FOR p IN POINTS(meters, null, null, null, {aggregates: ['last'], by: []}) RETURN UNSET(p, 'time')"
    with writer, reader:
        writer.collection("sites").put("a", {"devices": devices[::-1]})
        for day in range(6):  # the first run of a statement takes a worker, and later ones may not
            points = {"time": [day * DAY_MS] * 20, "device": devices, "volts": [day + n for n in range(20)]}
            writer.append_points("meters", points, tags=["device"])
            writer.append_points("meters", {"time": [-day * DAY_MS], f"f{day}": [day]}, tags={"device": "other"})

            assert reader.query(join, {"start": day * DAY_MS}) == points["volts"][::-1]
            assert reader.query(latest) == [{"volts_last": day + 19} | {f"f{n}_last": n for n in range(day + 1)}]
