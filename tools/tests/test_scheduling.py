"""Parts of the suite overlap, but never so that one disturbs another."""

from __future__ import annotations

import threading

import pytest

from tools.runner.scheduling import Part, Timing, may_start, overlapped
from tools.runner.suite import PARTS

IDLE, TOLERANT, STRICT = (Part(timing.name, "", timing=timing) for timing in Timing)
USES_JAVA = Part("uses", "", ("javascript", "java"), timing=Timing.NONE)
REBUILDS_JAVA = Part("rebuilds", "", ("java",), rebuilds=True)
REBUILDS_JAVASCRIPT = Part("rebuilds", "", ("javascript",), rebuilds=True)


@pytest.mark.parametrize(
    ("part", "running", "expected"),
    [
        (TOLERANT, [TOLERANT, IDLE], True),
        (TOLERANT, [TOLERANT, TOLERANT], False),
        (IDLE, [IDLE, IDLE, IDLE], False),
        (STRICT, [IDLE, IDLE], True),
        (STRICT, [TOLERANT], False),
        (TOLERANT, [STRICT], False),
        (TOLERANT, [Part("busy", "", saturates=True)], True),
        (TOLERANT, [Part("busy", "", saturates=True).unsampled()], False),
        (TOLERANT, [TOLERANT.unsampled()], True),
        (REBUILDS_JAVA, [USES_JAVA], False),
        (USES_JAVA, [REBUILDS_JAVA], False),
        (USES_JAVA, [USES_JAVA], True),
        (REBUILDS_JAVA, [REBUILDS_JAVASCRIPT], True),
    ],
)
def test_who_may_run_beside_whom(part: Part, running: list[Part], expected: bool) -> None:
    assert may_start(part, running) is expected


def test_every_part_runs_once_and_only_when_it_may() -> None:
    running: list[Part] = []
    lock = threading.Lock()

    def run(part: Part) -> str:
        with lock:
            assert may_start(part, running)
            running.append(part)
        threading.Event().wait(0.005)
        with lock:
            running.remove(part)
        return part.name

    assert sorted(overlapped(PARTS, run)) == sorted(part.name for part in PARTS)
