"""Compares `themis-server start --processes N` with one process: `python -m benchmarks.processes`.

Both servers hold the same documents in eight shards, and take turns. Requests by key go to the shard's leader, as those
of an SDK do; queries are spread over the processes. The load generator runs on the same cores.
"""

from __future__ import annotations

import argparse
import json
import statistics
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from benchmarks import process
from benchmarks.clusters import Leaders
from benchmarks.load import documents, mixed, preload, requests, wrk
from benchmarks.servers import HOST, ask
from themis import ThemisClient
from themis.placement import TokenTable
from tools import ports
from tools.waiting import wait_for

_SHARDS = 8
_START_TIMEOUT_S = 120.0
_LOOKUP = "FOR p IN people FILTER p.email == @value RETURN p.name"
_SCAN = "FOR p IN people FILTER p.score > @value COLLECT age = p.age WITH COUNT INTO n RETURN [age, n]"


def _query(text: str, value: object) -> bytes:
    body = {"query": text, "params": {"value": value}, "namespace": "bench"}
    return requests.send("POST", "/query/aql", json.dumps(body).encode())


_WORKLOADS: dict[str, tuple[int, Callable[[str, int], bytes]]] = {
    "GET": (48, lambda key, index: mixed.request(mixed.READ, key, index)),
    "scatter: index lookup": (16, lambda key, index: _query(_LOOKUP, f"person.{index}@example.org")),
    "scatter: aggregation": (4, lambda key, index: _query(_SCAN, index / 1000)),
    "PUT": (48, lambda key, index: mixed.request(mixed.WRITE, key, index)),
}
"""The connections of each workload, and its request for a document."""


@dataclass(frozen=True)
class _Machine:
    pid: int
    folder: Path
    documents_by_port: dict[int, list[tuple[str, int]]]

    def measure(self, workload: str, seconds: int, seed: int) -> tuple[float, float]:
        """Return requests per second, and the server's CPU microseconds per request."""
        connections, request = _WORKLOADS[workload]
        targets = [
            wrk.Target(HOST, port, requests.write_file(self.folder / f"{port}", (request(*one) for one in own)))
            for port, own in self.documents_by_port.items()
        ]
        process.wait_until_quiet(self.pid)
        clock = process.CpuClock([self.pid])
        report = wrk.run_spread(targets, max(connections, len(targets)), seconds, seed)
        return report.requests_per_s, clock.elapsed_s() * 1e6 / report.requests


def _balanced_topology(port: int, processes: int, log: Path) -> Any:
    def balanced() -> Any:
        with suppress(OSError):  # it does not listen yet
            topology = json.loads(ask(port, "GET", "/topology")[1])
            led = Counter(shard["leader"] for shard in topology["shards"])
            is_even = None not in led and set(led.values()) == {_SHARDS // processes}
            if is_even and not json.loads(ask(port, "GET", "/api/admin/status")[1])["findings"]:
                return topology
        return None

    what = f"the shards to be spread over {processes} processes"
    return wait_for(balanced, what, _START_TIMEOUT_S, 0.5, details=lambda: log.read_text()[-2000:])


@contextmanager
def _machine(processes: int, keys: Sequence[str]) -> Iterator[_Machine]:
    port = ports.block()
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        command = [sys.executable, "-m", "themis_server", "start", f"--processes={processes}", f"--port={port}"]
        command += ["--set=cluster.auto_split=false"]
        command += [f"--data={folder / 'data'}", f"--set=peer.port={port + 1000}", f"--set=shards.count={_SHARDS}"]
        server = stack.enter_context(subprocess.Popen(command, stderr=stack.enter_context((folder / "log").open("wb"))))
        stack.callback(server.terminate)
        topology = _balanced_topology(port, processes, folder / "log")
        preload.fill(port, keys)
        with ThemisClient([f"http://{HOST}:{port}"], namespace="bench") as db:
            db.create_index("people", ["email"])
        port_of = {node["node_id"]: int(node["endpoint"].rpartition(":")[2]) for node in topology["nodes"]}
        leaders = Leaders(
            TokenTable.from_wire(topology["tokens"]), {s["shard_id"]: s["leader"] for s in topology["shards"]}
        )
        led = {port_of[name]: [(keys[at], at) for at in own] for name, own in leaders.by_node(keys).items()}
        yield _Machine(server.pid, folder, led)


def main() -> None:
    """Print the medians of each workload."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--processes", type=int, choices=(2, 4, 8), default=2)
    parser.add_argument("--documents", type=int, default=20_000)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=int, default=3)
    options = parser.parse_args()
    wrk.require()
    keys = documents.uuids(options.documents)
    with _machine(1, keys) as one, _machine(options.processes, keys) as several:
        print(f"{'':24}{'requests/s':>27}{'CPU us per request':>27}")
        print(f"{'processes':24}" + f"{1:9}{options.processes:9}{'ratio':>9}" * 2)
        for workload in _WORKLOADS:
            for machine in (one, several):
                machine.measure(workload, 1, 0)  # starts the workers and fills the caches
            rounds = [
                [machine.measure(workload, options.seconds, seed + 1) for machine in (one, several)]
                for seed in range(options.rounds)
            ]
            line = f"{workload:24}"
            for figure in (0, 1):
                before, after = (statistics.median(pair[side][figure] for pair in rounds) for side in (0, 1))
                line += f"{before:9,.0f}{after:9,.0f}{after / before:9.2f}"
            print(line, flush=True)


if __name__ == "__main__":
    main()
