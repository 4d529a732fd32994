"""One chaos round: load, fault, recovery and verdicts. Each round uses its own keys and collections."""

from __future__ import annotations

import asyncio
import contextlib
from collections import Counter
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import Final

import msgspec

from robustness.checkers import (
    Result,
    Verdict,
    load,
    logs,
    worst,
)
from robustness.faults import Fault, FaultContext, blocking
from robustness.history import Recorder, now
from robustness.suites import RoundSetup, Suite
from robustness.suites.keys import KeySuite
from robustness.timeline import FaultInterval, Timeline
from robustness.workloads import loads
from robustness.workloads.callers import NAMESPACE
from themis_server.polling import poll

RECOVERY: Final = "recovery"
_POLL_S: Final = 0.05
_SETTLE_TIMEOUT_S: Final = 60.0
_LONGER_S: Final = 30.0
_MINIMUM: Final = load.MinimumLoad()


@dataclass(frozen=True)
class RoundTiming:
    """How long the parts of a round take, in seconds, and the least load it must have.

    Attributes:
        operations: The load goes on for up to 30 s more, until this many have succeeded.
    """

    warm_s: float = 2.0
    hold_s: float = 6.0
    recover_s: float = 4.0
    pause_s: float = loads.PAUSE_S
    minimum: load.MinimumLoad = _MINIMUM
    operations: int = 0

    @classmethod
    def within(cls, seconds: float, pause_s: float = loads.PAUSE_S) -> RoundTiming:
        """Divide the time of one round."""
        return cls(max(1.0, seconds * 0.15), max(2.0, seconds * 0.5), max(2.0, seconds * 0.35), pause_s)


class Round(msgspec.Struct):
    """The result of a round.

    Attributes:
        fault: Its name.
        begun: When the load began, in ns.
        ended: When it ended.
        outcomes: How many operations were ok, conflict, refused, unknown.
        codes: Why operations were refused or unknown, and how often.
        gaps_s: By shard, the longest time without an acknowledged write.
        verdicts: The checkers' results.
        notes: What the fault did.
        counts: What succeeded, by kind.
    """

    fault: str
    begun: int
    ended: int
    outcomes: dict[str, int]
    codes: dict[str, int]
    gaps_s: dict[str, float]
    verdicts: list[Verdict]
    notes: list[str]
    counts: dict[str, int] = {}

    @property
    def result(self) -> Result:
        """The worst verdict."""
        return worst(self.verdicts)

    @property
    def operations(self) -> int:
        """How many there were."""
        return sum(self.outcomes.values())


async def run(
    fault: Fault,
    context: FaultContext,
    recorder: Recorder,
    timeline: Timeline,
    pace: RoundTiming,
    name: str,
    log_progress: Callable[[str], None] = lambda text: None,
    suite: Callable[[RoundSetup], Suite] = KeySuite,
) -> Round:
    """Inject one fault under load, and check the history.

    Args:
        fault: The fault to inject.
        context: The cluster and its environment.
        recorder: Records the operations, under `name`.
        timeline: Records the fault's beginning and end.
        pace: How long the parts last.
        name: The round's name, unique in the run.
        log_progress: Receives progress messages.
        suite: Creates the clients and checks their history.

    Returns:
        The verdicts. If the cluster does not recover, `recovery` fails.
    """
    recorder.round = name
    cluster = context.cluster
    table = await blocking(cluster.table, NAMESPACE)
    seed = f"{context.rng.random()}"
    work = suite(RoundSetup(cluster, table, recorder, name, seed, pace.pause_s, pace.minimum, pace.operations))
    context.probe = work.probe
    context.notes.clear()
    context.victims.clear()
    logged = {node.id: node.log_size for node in cluster.nodes.values()}
    begun = now()
    problems: list[str] = []
    try:
        log_progress("warming up")
        await work.start()
        await asyncio.sleep(pace.warm_s)
        band = FaultInterval(fault.name, now(), 0, 0)
        timeline.bands.append(band)
        log_progress(fault.about)
        problems += await _attempt("the fault could not be injected", fault.start(context))
        if not problems:
            await asyncio.sleep(pace.hold_s if fault.hold_s is None else fault.hold_s)
        band.healed = now()
        log_progress("reverted")
        problems += await _attempt("the fault could not be reverted", fault.stop(context))
        problems += await _attempt("the cluster did not recover", blocking(cluster.wait_settled, _SETTLE_TIMEOUT_S))
        band.ended = now()
        band.notes = list(context.notes)
        await asyncio.sleep(pace.recover_s)
        await _enough(work)
        problems += await work.finish()
        ended = now()
        log_progress("checking")
        findings = await work.judge(begun, ended)
    finally:
        await work.close()
        cluster.save()
    log_texts = {node.id: node.read_log(logged[node.id]) for node in cluster.nodes.values()}
    recovery = Verdict(RECOVERY, "fail" if problems else "pass", tuple(problems), 1)
    operations = findings.entries
    return Round(
        fault.name,
        begun,
        ended,
        dict(Counter(each.display_outcome for each in operations)),
        dict(
            Counter(each.code for each in operations if each.display_outcome in ("refused", "unknown")).most_common(12)
        ),
        dict(findings.gaps_s),
        [recovery, *findings.verdicts, logs.check(log_texts, fault.expected_errors)],
        [note for note in context.notes if note],
        dict(findings.counts),
    )


async def _enough(work: Suite) -> None:
    """Wait until a round has enough load, up to a timeout."""
    with contextlib.suppress(TimeoutError):
        async with asyncio.timeout(_LONGER_S):
            await poll(work.has_enough, _POLL_S)


async def _attempt(what: str, work: Awaitable[object]) -> list[str]:
    """Run a step. An exception is recorded as a finding and does not end the run."""
    try:
        await work
    except Exception as error:
        return [f"{what}: {type(error).__name__}: {error}"[:600]]
    return []
