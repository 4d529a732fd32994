"""Which restore point a time gets after clocks have been wrong."""

import pytest

from server.tests.unit.gateway.history.test_history_reader import write
from server.tests.unit.gateway.history.test_restore_points import RETENTION_S, changed_since, recorder_of
from server.tests.unit.inprocess import InProcess
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.history.point_times import Labeled, dated, present
from themis_server.gateway.history.points import Target
from themis_server.shard.protocol.snapshot_wire import ClockReading, RoundTime
from themis_server.statemachine.history.restore_points import Era

YEAR_S = 365 * 86_400
RESTART = "restart"


class Timeline:
    """Writes 0, 1, 2 and so on to one document, ten seconds apart, and knows the true time after each."""

    def __init__(self, node):
        self.node, self.recorder, self.ahead_s, self.times, self.writes = node, recorder_of(node), 0, [], []

    async def play(self, steps):
        """Each step is a restart, or how many seconds the clock is ahead during a write."""
        clock = self.node.clock
        for step in steps:
            if step == RESTART:
                await self.node.crash()
                self.recorder = recorder_of(self.node)
                continue
            self.set_ahead(step)
            await self.recorder.run_once()
            clock.advance(3)
            self.writes.append(await write(self.node, {"a": {"n": len(self.writes)}}))
            assert await self.recorder.run_once()
            clock.advance(3)
            self.times.append(clock.unix_ms() - step * 1000)
            clock.advance(4)

    def set_ahead(self, ahead_s):
        self.node.clock.set_unix_ms(self.node.clock.unix_ms() + (ahead_s - self.ahead_s) * 1000)
        self.ahead_s = ahead_s

    async def last_write_before(self, target):
        """Return None if the target is refused."""
        try:
            point = (await self.node.gateway.restore_points.reach(target, "app")).point
        except ThemisServerError as error:
            if error.code == ErrorCode.HISTORY_UNAVAILABLE and "--before" in error.detail:
                return None
            raise
        return (await changed_since(self.node, point)).get("a", {"n": len(self.writes) - 1})["n"]

    async def answers(self):
        return [await self.last_write_before(Target(time_ms)) for time_ms in self.times]


@pytest.mark.medium
@pytest.mark.parametrize(
    ("steps", "expected"),
    [
        ([0, 0, 15, 0, 0, 0], [0, 1, None, 3, 4, 5]),
        ([0, 0, YEAR_S, YEAR_S, 0], [0, 1, 2, 3, 4]),
        ([0, 0, -25, -25, 0], [None, None, None, 3, 4]),
        ([600, 600, 0], [0, 1, 2]),
        ([-600, -600, 0], [None, 1, 2]),
        ([0, 0, RESTART, 0, 0], [0, 1, 2, 3]),
        ([0, 0, RESTART, YEAR_S, 0], [0, 1, 2, 3]),
        ([0, 0, RESTART, YEAR_S, RESTART, 0], [0, None, None, 3]),
        ([15, 15, RESTART, 0, 0, 0], [None, None, 2, 3, 4]),
        ([0, 600, 600, RESTART, 0], [0, 1, 2, 3]),
        ([0, RESTART, -600, -600, RESTART, 0], [None, None, 2, 3]),
    ],
    ids=str,
)
async def test_a_time_gets_the_right_point_or_is_refused_and_a_write_id_always_gets_it(steps, expected):
    async with InProcess() as node:
        timeline = Timeline(node)
        await timeline.play(steps)
        assert await timeline.answers() == expected
        for number, write_id in enumerate(timeline.writes[1:]):
            assert await timeline.last_write_before(Target(before=write_id)) == number


async def test_a_correction_counts_before_the_next_point_and_outlasts_a_restart():
    async with InProcess() as node:
        timeline = Timeline(node)
        await timeline.play([600, 600, 600])
        timeline.set_ahead(0)
        assert await timeline.answers() == [0, 1, 2]
        assert await timeline.recorder.run_once()
        assert not await timeline.recorder.run_once()
        node.clock.advance(1000)
        await timeline.play([RESTART, 0])
        assert await timeline.answers() == [None, None, None, 3]


async def test_a_trim_keeps_the_points_that_a_slow_clock_has_made_look_old():
    async with InProcess() as node:
        timeline = Timeline(node)
        await timeline.play([0])
        node.clock.advance(2 * RETENTION_S)
        await timeline.play([-YEAR_S, -YEAR_S, 0])
        await timeline.recorder.trim()
        assert await timeline.last_write_before(Target(timeline.times[2])) == 2


@pytest.mark.parametrize(("aheads_ms", "step_ms"), [((0, 0, 9000), 0), ((-9000, 0, 0), 0), ((9000, 0, 9000), 9000)])
def test_most_clocks_decide_the_time_of_a_round(aheads_ms, step_ms):
    last = RoundTime(Era(1, 1, 0), 100_000, 99_500)
    now = present([ClockReading(101_000 + ahead_ms, last, 1000) for ahead_ms in aheads_ms])
    assert (now.taken_ms, now.era.skew_ms, now.era == last.era) == (101_000 + step_ms, step_ms, not step_ms)


def test_a_node_that_has_restarted_or_missed_rounds_goes_on_from_the_latest_point():
    old, last = RoundTime(Era(1, 1, 0), 50_000, 50_000), RoundTime(Era(1, 7, 30_000), 100_000, 99_500)
    readings = [ClockReading(101_000), ClockReading(101_000, old, 21_000), ClockReading(101_000, last, 1000)]
    assert present(readings) == RoundTime(last.era, 101_000, 99_500)


@pytest.mark.parametrize(
    "points",
    [
        [(1, 10, 0), (2, 20, 7), (2, 30, 0), (2, 40, 7)],
        [(1, 10, 5), (2, 20, 7), (2, 30, 5), (3, 40, 5)],
        [(1, 10, 5), (2, 20, 5), (2, 30, 7), (3, 40, 5)],
    ],
    ids=["with a node of 0.8", "an earlier run goes on", "a later run is brief"],
)
def test_runs_that_take_turns_at_one_state_are_no_sign_of_a_wrong_clock(points):
    labeled = [Labeled(rank, at_s * 1000, Era(run, run, 0), 1, b"") for rank, at_s, run in points]
    found = dated(labeled, RoundTime(Era(9, 50_000, 0), 60_000, 0))
    assert [one.earliest_ms for one in found] == [one.point.label_ms for one in found]
    assert found[0].latest_ms == 10_000
