"""A model of 1 TB on twelve nodes, from what one node uses per gigabyte; and its error against the other runs.

docs/operate/sizing.md states the formulas and the assumptions.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final, NamedTuple

from benchmarks import report
from benchmarks.capacity import mails
from benchmarks.figures import number
from benchmarks.records import CapacitySize, ScenarioRecord
from benchmarks.report import NOT_MEASURED
from benchmarks.scenarios import growth
from benchmarks.scenarios.capacity import LOAD, REPLACE, RESTORE
from themis_server.config import Raft

_GIGABYTES, _NODES, _REPLICAS = 1000, 12, 3
_NODE_GIGABYTES: Final = _GIGABYTES * _REPLICAS / _NODES
_LEVEL_1_GIGABYTES: Final = 0.5
_DISK_GIGABYTES_PER_S: Final = 0.5
_NETWORK_GIGABYTES_PER_S: Final = 0.125
_MEMORY_BYTES_PER_DOCUMENT: Final = 17.25
"""Ten bits of a Bloom filter, and 16 bytes of column files."""
_GROWTH_STEPS: Final = {growth.LOAD: RESTORE} | dict.fromkeys((growth.ADD, growth.REPLACE, growth.SHRINK), REPLACE)
"""The step of `capacity` that does the same work as each."""


@dataclass(frozen=True, slots=True)
class _Step:
    """A recorded step. `operation` is the step of `capacity` that it resembles."""

    record: ScenarioRecord
    size: CapacitySize
    operation: str
    cells: Mapping[str, str]

    def __getitem__(self, column: str) -> float:
        return float(self.cells[column].replace(",", ""))

    @property
    def replicas(self) -> int:
        return _REPLICAS if self.size.nodes >= _REPLICAS else 1

    @property
    def node_gigabytes(self) -> float:
        return self.size.megabytes / 1000 * self.replicas / self.size.nodes

    @property
    def gigabytes(self) -> float:
        """What it has written into all replicas."""
        return self["MB"] / 1000 * (1 if self.operation == REPLACE else self.replicas)

    @property
    def busy_cores(self) -> float:
        return self["CPU-s"] / self["s"]

    def cpu_s(self, gigabytes: float, node_gigabytes: float) -> float:
        """Predict the CPU time of the same operation at another size."""
        further = self["CPU-s of compactions"] * (self._depth(node_gigabytes) - 1)
        return (self["CPU-s"] + further) * gigabytes / self.gigabytes

    def written_gigabytes(self, gigabytes: float, node_gigabytes: float) -> float:
        """Predict what it writes to disk."""
        return self["MB written"] / 1000 * self._depth(node_gigabytes) * gigabytes / self.gigabytes

    def _depth(self, node_gigabytes: float) -> float:
        return _levels(node_gigabytes) / _levels(self.node_gigabytes)


class _Task(NamedTuple):
    """What passes through the busiest node, and how many nodes share the sending under their rate limits, if any do."""

    name: str
    operation: str
    gigabytes: float
    senders: int = 0


_TASKS: Final = (
    _Task("load it through the SDK", LOAD, _NODE_GIGABYTES),
    _Task("add a node", REPLACE, _GIGABYTES * _REPLICAS / (_NODES + 1), senders=4),
    _Task("replace a node", REPLACE, _NODE_GIGABYTES, senders=_REPLICAS - 1),
    _Task("restore it", RESTORE, _GIGABYTES, senders=1),
)


def estimates(results: Mapping[str, ScenarioRecord]) -> str:
    """Return the disk, the memory and the hours."""
    steps = list(_steps(results))
    if (load := _reference(steps, LOAD)) is None:
        return "Not derived: this needs the CPU times that `./themis bench capacity` records on one node."
    stored = load["MB on disk"] / load["MB"]
    peak_gib = max(one["peak MiB of a node"] for one in steps if one.record is load.record) / 1024
    growing_gib = _NODE_GIGABYTES * 1e9 / mails.DOCUMENT_BYTES * _MEMORY_BYTES_PER_DOCUMENT / 2**30
    disk = f"{_rounded(_NODE_GIGABYTES * stored)} GB; provision {_rounded(2 * _NODE_GIGABYTES * stored)}"
    rows = [
        ("disk of a node", disk, "", f"{number(stored)} GB per GB", _origin(load)),
        ("memory of a node", f"{_rounded(peak_gib + growing_gib)} GiB", "", f"{number(peak_gib)} GiB", _origin(load)),
        *((task.name, *_duration(task, _reference(steps, task.operation))) for task in _TASKS),
    ]
    return report.table(("1 TB on twelve nodes", "estimate", "limited by", "measured", "in the run of"), rows)


def errors(results: Mapping[str, ScenarioRecord]) -> str:
    """Return how well each recorded step is predicted from another run."""
    steps, rows = list(_steps(results)), list[tuple[str, ...]]()
    for step in steps:
        if reference := _reference([one for one in steps if one.record is not step.record], step.operation):
            cpu_s = reference.cpu_s(step.gigabytes, step.node_gigabytes)
            cores = reference.busy_cores if step.size.nodes == 1 else step.record.machine.cores
            run = f"growth, {step.size.megabytes:,} MB" if step.record.scenario == "growth" else str(step.size)
            compared = (*_error(cpu_s, step["CPU-s"]), *_error(cpu_s / cores, step["s"]))
            rows.append((run, step.cells["step"], f"{reference.size.megabytes:,} MB", *compared))
    head = ("run", "step", "predicted from", "CPU-s measured", "error", "seconds measured", "error")
    return report.table(head, rows) or "Not derived: this needs a second run with CPU times."


def _steps(results: Mapping[str, ScenarioRecord]) -> Iterator[_Step]:
    for name, record in results.items():
        size, operations = CapacitySize.parse(name), {step: step for step in (LOAD, RESTORE, REPLACE)}
        if name == "growth" and record.figures:
            (megabytes,) = [figure.value or 0 for figure in record.figures if figure.name == growth.SIZE]
            size, operations = CapacitySize(growth.NODES, round(megabytes)), _GROWTH_STEPS
        if size is None:
            continue
        for grid in record.grids:
            for row in grid.rows:
                if row[0] in operations and "CPU-s" in grid.head:
                    yield _Step(record, size, operations[row[0]], dict(zip(grid.head, row, strict=True)))


def _reference(steps: Sequence[_Step], operation: str) -> _Step | None:
    """Return the largest run of an operation on one node."""
    alone = [one for one in steps if one.operation == operation and one.size.nodes == 1]
    return max(alone, key=lambda one: one.size, default=None)


def _duration(task: _Task, reference: _Step | None) -> tuple[str, ...]:
    if reference is None:
        return NOT_MEASURED, "", "", ""
    limits_s = {
        "its cores": reference.cpu_s(task.gigabytes, _NODE_GIGABYTES) / reference.busy_cores,
        "its disk": reference.written_gigabytes(task.gigabytes, _NODE_GIGABYTES) / _DISK_GIGABYTES_PER_S,
        "its network": task.gigabytes / _NETWORK_GIGABYTES_PER_S,
    }
    if task.senders:
        limits_s["`raft.snapshot_bytes_per_s`"] = task.gigabytes * 1e9 / task.senders / Raft().snapshot_bytes_per_s
    limit = max(limits_s, key=limits_s.__getitem__)
    measured = (
        f"{number(reference['CPU-s'] / reference.gigabytes)} CPU-s and "
        f"{number(reference['MB written'] / reference['MB'])} GB written per GB, on {reference.busy_cores:.1f} cores"
    )
    return f"{_rounded(limits_s[limit] / 3600)} h", limit, measured, _origin(reference)


def _levels(node_gigabytes: float) -> float:
    return 1 + math.log10(max(node_gigabytes / _LEVEL_1_GIGABYTES, 1))


def _origin(step: _Step) -> str:
    return f"{step.size}, release {report.release(step.record)}"


def _error(predicted: float, measured: float) -> tuple[str, str]:
    return number(measured), f"{predicted / measured - 1:+.0%}"


def _rounded(value: float) -> str:
    return number(float(f"{value:.2g}"))
