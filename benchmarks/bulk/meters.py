"""What the nodes of a cluster have used so far, including those that have been killed."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Sequence
from math import inf
from pathlib import Path
from typing import Final, Protocol, TypeAlias

from benchmarks import process
from benchmarks.budgets.nodes import PACKAGE_ROOT, Build, write_program
from benchmarks.capacity import mails
from tools.waiting import wait_for

_METRIC_TOTALS: Final = re.compile(
    r"/observability/\w+\.py:(Distribution\._combine|OperationMetrics\.(requests|errors))"
)
"""An idle node computes these too, in bursts that are too far apart to be subtracted."""
_SERVER: Final = "import sys; from themis_server.cli import main; sys.exit(main())"
_SETTLE_S: Final = 12
"""Longer than the pause between two steps of space reclamation."""
_IDLE_BYTES_MAX: Final = 1 << 20

Usage: TypeAlias = dict[str, float]
"""By function or by process."""


class Meter(Protocol):
    """One kind of cost."""

    program: Path
    """The `themis-server` that the nodes must run."""

    def read(self, pids: Sequence[int]) -> Usage:
        """Return the totals, given the nodes that are running."""
        ...


class CallMeter:
    """Calls of Python functions in the nodes' own processes, where they compete with requests for the GIL."""

    def __init__(self, build: Build, folder: Path) -> None:
        self._folder = folder
        self.program = write_program(build, folder, [str(Path(__file__).with_name("probe.py")), str(folder)])

    def read(self, pids: Sequence[int]) -> Usage:
        """Return the calls by function."""
        calls = defaultdict[str, float](float)
        for names in self._folder.glob("*.names"):
            counts = memoryview(names.with_suffix(".counts").read_bytes()).cast("Q")
            for name, count in zip(names.read_text(encoding="utf-8").splitlines(), counts, strict=False):
                if not _METRIC_TOTALS.search(name):
                    calls[PACKAGE_ROOT.sub("", name)] += count
        return calls


class CpuMeter:
    """The CPU time of the nodes and their workers, without tracing."""

    def __init__(self, build: Build, folder: Path) -> None:
        self._used_us: Usage = {}
        self.program = write_program(build, folder, ["-c", _SERVER])

    def read(self, pids: Sequence[int]) -> Usage:
        """Return the microseconds by node."""
        self._used_us |= {f"process {pid}": process.cpu_s(pid) * 1e6 for pid in pids}
        return dict(self._used_us)


class WriteMeter:
    """What the nodes and their workers write, including the compactions that follow an operation."""

    def __init__(self, build: Build, folder: Path) -> None:
        self._written: dict[int, int] = {}
        self.program = write_program(build, folder, ["-c", _SERVER])

    def read(self, pids: Sequence[int]) -> Usage:
        """Wait until the writes end, and return them by node, in multiples of a document's size."""
        total = -inf

        def is_idle() -> bool:
            nonlocal total
            before, total = total, self._total(pids)
            return total <= before + _IDLE_BYTES_MAX

        wait_for(is_idle, "the writes to end", inf, _SETTLE_S)
        return {f"process {pid}": size / mails.DOCUMENT_BYTES for pid, size in self._written.items()}

    def _total(self, pids: Sequence[int]) -> int:
        self._written |= {pid: process.written_bytes(pid) for pid in pids}
        return sum(self._written.values())
