"""What replicating a write costs three drivers, without their state machines and engines."""

from __future__ import annotations

import sys
from collections import Counter
from types import FrameType
from typing import Any

import pytest

from server.tests.unit.replication.harness import succeeded
from server.tests.unit.replication.network import Member, Network, put_command
from themis_server.replication.driver import Work
from themis_server.replication.outcome import Proposal

pytestmark = pytest.mark.medium

WRITES = 10


class Meter:
    """Runs an iteration for each envelope and timer, as the threads of idle nodes do."""

    def __init__(self) -> None:
        self.network = Network((1, 2, 3), {1: (1, 2, 3)})
        self.leader = self.network.leader(1)
        self.network.step(turns=6)
        self.network.step(turns=6)
        self.counts = Counter[str]()

    def iterate(self, member: Member, envelope: tuple[int, bytes] | None = None, **inputs: Any) -> None:
        role = "leader" if member is self.leader else "followers"

        def trace(frame: FrameType, event: str, _argument: object) -> Any:
            frame.f_trace_opcodes = True
            self.counts[role] += event == "opcode"
            name = frame.f_code.co_filename
            return trace if "themis_server/replication/" in name or name == "<string>" else None

        self.counts["wake-ups"] += 1
        before = sys.gettrace()
        sys.settrace(trace)
        try:
            work = Work(**inputs)
            if envelope is not None:
                work.add_envelope(*envelope)
            member.turn(work)
        finally:
            sys.settrace(before)
        sent, member.outbox.envelopes = member.outbox.envelopes, []
        for to, payload in sent:
            self.counts["frames"] += 1
            self.iterate(self.network[to], (member.node_id, payload))


@pytest.mark.parametrize(
    ("is_sparse", "budget"),
    [
        (True, {"frames": 6, "wake-ups": 8, "leader": 4700, "followers": 5550}),
        (False, {"frames": 4, "wake-ups": 5, "leader": 3400, "followers": 3550}),
    ],
    ids=["sparse", "back to back"],
)
def test_a_write_stays_within_its_budget(is_sparse: bool, budget: dict[str, int]) -> None:
    meter = Meter()
    for number in range(WRITES + 1):
        if number == 1:
            meter.counts.clear()
        meter.iterate(meter.leader, proposals={1: [Proposal(put_command(number), number)]})
        assert succeeded(meter.leader.answers[number])
        if is_sparse:
            meter.iterate(meter.leader, notify_commits=True)
            assert all(member.document(1, number) for member in meter.network.members.values())

    counted = {name: count / WRITES for name, count in meter.counts.items()}
    assert (counted["frames"], counted["wake-ups"]) == (budget["frames"], budget["wake-ups"]), counted
    if sys.version_info[:2] != (3, 11):
        pytest.skip("the instructions are those of CPython 3.11")
    for role in ("leader", "followers"):
        assert 0.8 * budget[role] <= counted[role] <= budget[role], counted


def test_a_deferred_acknowledgment_leaves_with_the_next_tick() -> None:
    meter = Meter()
    meter.iterate(meter.leader, proposals={1: [Proposal(put_command(1), 1)]})
    meter.iterate(meter.leader, notify_commits=True)
    group = meter.leader.driver.groups[1]

    for follower in group.others:
        assert group.raft.status().progress[follower].commit < group.raft.commit
        meter.iterate(meter.network[follower], ticks=1)
        assert group.raft.status().progress[follower].commit == group.raft.commit
