"""Runs one seed, or many across several processes."""

from __future__ import annotations

import logging
import time
import traceback
from collections.abc import Iterator
from concurrent.futures import ProcessPoolExecutor
from dataclasses import dataclass
from random import Random
from unittest.mock import patch

from robustness.simulation.invariants import Violation
from robustness.simulation.plan import draw
from robustness.simulation.world import World

_server_log = logging.getLogger("themis_server")
_server_log.addHandler(logging.NullHandler())
_server_log.propagate = False

_SHARE = 5
"""The number of seeds per batch of a process. An early stop waits for the current batches."""


@dataclass(frozen=True)
class Outcome:
    """How the run of one seed ended."""

    seed: int
    broken: str
    """The invariant that did not hold; empty when all did."""
    detail: str
    trace: tuple[str, ...]
    """The trace: its last lines of a failed run, everything when asked for, else nothing."""
    digest: str
    """The hash of the trace, when it was asked for or the run failed."""
    events: int
    acknowledged: int
    reads: int
    faults: int
    changes: int
    """The number of topology changes."""
    installs: int
    """Snapshots that were installed."""
    misplaced: int
    """Writes that came to a shard which the key had left."""
    transactions: int
    """Those whose commit was acknowledged."""
    moves: int
    canceled_moves: int
    ingestions: dict[str, int]
    """What came of sorted runs, and which of their faults struck."""
    history: dict[str, int]
    """How many restore points were checked, and what came of undos and reverts."""


@dataclass
class RunStatistics:
    """The totals of many runs."""

    seeds: int = 0
    events: int = 0
    acknowledged: int = 0
    reads: int = 0
    faults: int = 0
    changes: int = 0
    installs: int = 0
    misplaced: int = 0
    transactions: int = 0
    moves: int = 0
    canceled_moves: int = 0

    def add(self, outcome: Outcome) -> None:
        """Count a run."""
        self.seeds += 1
        self.events += outcome.events
        self.acknowledged += outcome.acknowledged
        self.reads += outcome.reads
        self.faults += outcome.faults
        self.changes += outcome.changes
        self.installs += outcome.installs
        self.misplaced += outcome.misplaced
        self.transactions += outcome.transactions
        self.moves += outcome.moves
        self.canceled_moves += outcome.canceled_moves


def run(
    seed: int,
    *,
    whole_trace: bool = False,
    last_lines: int = 60,
    transactions: bool = True,
    moves: bool = True,
    range_reads: bool = True,
    placement: str = "",
    sorted_runs: bool | None = None,
    history: bool = False,
) -> Outcome:
    """Run one seed.

    Args:
        seed: decides everything.
        whole_trace: return every line of the trace, and its hash, also of a run in which everything held.
        last_lines: how much of the trace of a failed run to return.
        transactions: whether the run may have transactions.
        moves: whether a run with transactions may also move ranges.
        range_reads: whether transactions may validate ranges.
        placement: move ranges on five nodes, with accounts that are placed by this rule.
        sorted_runs: whether sorted runs are ingested; None leaves it to the seed.
        history: take restore points, and undo writes.
    """
    world = World(
        draw(
            seed,
            transactions=transactions,
            moves=moves,
            range_reads=range_reads,
            placement=placement,
            sorted_runs=sorted_runs,
            history=history,
        )
    )
    broken = detail = ""
    try:
        with patch("themis_server.gateway.request.write_tag.urandom", Random(f"{seed} writes").randbytes):
            world.run()
    except Violation as violation:
        broken, detail = violation.invariant, violation.detail
    except Exception:
        # Whatever the code under test raises is a finding, with this seed as its proof.
        broken, detail = "no step fails", traceback.format_exc()
    finally:
        world.close()
    if broken:
        world.note(0, "BROKEN", broken, detail)
    lines: tuple[str, ...] = ()
    if whole_trace or broken:
        lines = tuple(world.trace.lines(None if whole_trace else last_lines))
    return Outcome(
        seed,
        broken,
        detail,
        lines,
        world.trace.digest() if whole_trace or broken else "",
        len(world.trace),
        world.checks.acknowledged,
        world.checks.reads,
        world.faults.count,
        world.operator.changes,
        world.checks.installs,
        world.moving.refused,
        world.bank.commits,
        world.moving.count("done"),
        world.moving.count("canceled"),
        dict(world.ingesting.counts),
        dict(world.recovering.counts),
    )


def run_many(first: int, count: int, jobs: int) -> Iterator[Outcome]:
    """Run `count` seeds from `first` on, on `jobs` processes; yield the outcomes in the order of the seeds."""
    shares = [range(at, min(at + _SHARE, first + count)) for at in range(first, first + count, _SHARE)]
    if jobs == 1:
        for share in shares:
            yield from _share(share)[0]
        return
    with ProcessPoolExecutor(jobs) as pool:
        for outcomes, _ in pool.map(_share, shares):
            yield from outcomes


def _share(seeds: range) -> tuple[list[Outcome], float]:
    started_s = time.process_time()
    return [run(seed) for seed in seeds], time.process_time() - started_s
