"""Grafana's dashboard of machines: Prometheus answers its questions, as Grafana asks them, from series of a node."""

from __future__ import annotations

import json
import re
import shutil
import subprocess
import time
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Iterator, Mapping
from typing import Any

import pytest

from server.tests.conformance import SpecClient
from server.tests.process import Fleet
from tools import dashboards, ports
from tools.waiting import wait_for

NOW_S = int(time.time())
TIMES = [1000 * (NOW_S - 15 * at) for at in range(120, -1, -1)]
"""Half an hour, a sample every 15 seconds."""
COUNTERS = {
    "node_disk_io_time_seconds_total": ({"device": "sda"}, 0.25),
    "node_network_receive_bytes_total": ({"device": "eth0"}, 1000.0),
    "node_network_transmit_bytes_total": ({"device": "eth0"}, 500.0),
}
GAUGES = {
    "node_load1": ({}, 0.5, 0.0),
    "node_memory_MemTotal_bytes": ({}, 16e9, 0.0),
    "node_memory_MemAvailable_bytes": ({}, 12e9, 0.0),
    "node_filesystem_size_bytes": ({"fstype": "ext4", "mountpoint": "/"}, 100e9, 0.0),
    "node_filesystem_avail_bytes": ({"fstype": "ext4", "mountpoint": "/"}, 40e9, -1e6),
}
"""Each with what it begins at, and what it grows by in a second."""
WANTED = {"CPU": 0.2, "Memory in use": 0.25, "Disk busy": 0.25, "Load": 0.5, "Machines": 2}


def _series(instance: str) -> Iterator[dict[str, Any]]:
    def one(name: str, labels: dict[str, str], first: float, each_s: float) -> dict[str, Any]:
        tags = {"__name__": name, "job": "node", "instance": instance, **labels}
        return {
            "tags": tags,
            "time": TIMES,
            "values": {"value": [first + 15 * each_s * at for at in range(len(TIMES))]},
        }

    for cpu in "01":
        yield one("node_cpu_seconds_total", {"cpu": cpu, "mode": "idle"}, 100.0, 0.8)
        yield one("node_cpu_seconds_total", {"cpu": cpu, "mode": "user"}, 100.0, 0.2)
    for name, (labels, each_s) in COUNTERS.items():
        yield one(name, labels, 0.0, each_s)
    for name, (labels, first, each_s) in GAUGES.items():
        yield one(name, labels, first, each_s)


@pytest.fixture(scope="module")
def prometheus(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """The address of a Prometheus that has nothing of its own."""
    program = shutil.which("prometheus")
    if program is None:
        pytest.skip("prometheus (Debian: prometheus) is not installed")
    folder = tmp_path_factory.mktemp("prometheus")
    with Fleet(folder / "nodes") as fleet:
        node = fleet.start()
        series = [series for instance in ("a:9100", "b:9100") for series in _series(instance)]
        asked = {"namespace": "metrics", "collection": "prometheus", "series": series}
        SpecClient(node.port).call("appendPoints", asked, expect=200)
        read = f"http://127.0.0.1:{node.port}/api/v1/read?namespace=metrics"
        (folder / "prometheus.yml").write_text(f"remote_read: [{{url: '{read}', read_recent: true}}]\n")
        port = ports.single()
        command = [program, f"--config.file={folder / 'prometheus.yml'}", f"--storage.tsdb.path={folder / 'data'}"]
        with (
            (folder / "log").open("wb") as log,
            subprocess.Popen([*command, f"--web.listen-address=127.0.0.1:{port}"], stdout=log, stderr=log) as process,
        ):
            address = f"http://127.0.0.1:{port}"
            try:
                wait_for(lambda: _is_ready(address), "Prometheus")
                yield address
            finally:
                process.terminate()
        fleet.check_logs()


def _is_ready(address: str) -> bool:
    try:
        with urllib.request.urlopen(f"{address}/-/ready", timeout=5) as answer:
            return bool(answer.status == 200)
    except OSError:
        return False


def _asked(address: str, route: str, expression: str, variables: Mapping[str, str], **more: int) -> list[Any]:
    query = {"query": re.sub(r"\$(\w+)", lambda name: variables[name[1]], expression), **more}
    with urllib.request.urlopen(f"{address}/api/v1/{route}?{urllib.parse.urlencode(query)}", timeout=30) as answer:
        found: list[Any] = json.load(answer)["data"]["result"]
        return found


@pytest.fixture(scope="module")
def variables(prometheus: str) -> dict[str, str]:
    """What Grafana fills the lists above the dashboard with, all of it chosen."""
    found = {"__range": "3600s", "__rate_interval": "1m"}
    for variable in json.loads(dashboards.MACHINES.render())["templating"]["list"][1:]:
        expression = re.fullmatch(r"query_result\((.+)\)", variable["query"]["query"])
        assert expression, "nothing else reaches series that Prometheus reads from elsewhere"
        values = []
        for series in _asked(prometheus, "query", expression[1], found, time=NOW_S):
            labels = ",".join(f'{name}="{value}"' for name, value in series["metric"].items())
            values += re.findall(variable["regex"].strip("/"), f"{{{labels}}} {series['value'][1]} {1000 * NOW_S}")
        found[variable["name"]] = "|".join(sorted(values))
    return found


def test_jobs_and_machines_can_be_chosen(variables: dict[str, str]) -> None:
    assert (variables["job"], variables["instance"]) == ("node", "a:9100|b:9100")


@pytest.mark.parametrize(
    "panel", [panel for _, row in dashboards.MACHINES.rows for panel in row], ids=lambda one: one.title
)
def test_each_panel_has_something_to_show(prometheus: str, variables: dict[str, str], panel: Any) -> None:
    for query in panel.queries:
        found = _asked(prometheus, "query_range", query.expression, variables, start=NOW_S - 600, end=NOW_S, step=60)
        assert found, query.expression
        values = [float(value) for series in found for _, value in series["values"]]
        if panel.title in WANTED:
            assert values == pytest.approx([WANTED[panel.title]] * len(values), rel=0.01)
