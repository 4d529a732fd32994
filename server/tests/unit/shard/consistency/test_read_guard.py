from __future__ import annotations

from dataclasses import dataclass
from math import inf

import pytest

from themis_server.replication.membership import NO_MEMBERS, Members
from themis_server.shard.consistency.read_guard import (
    Level,
    ReadGrant,
    ReadRequirement,
    ReadStart,
    Verdict,
    check_read,
    lag_between,
)
from themis_server.storage.ownership import UNASSIGNED, ShardOwnership

ME = 1
NOW_S = 100.0
VOTER = Members(frozenset({1, 2, 3}))


@dataclass
class View:
    members: Members = VOTER
    leader: int = 2
    is_leader: bool = False
    version: int = 50
    version_ahead: int = 60
    rules: int = 0
    leads_alone: bool = False
    ownership: ShardOwnership = UNASSIGNED
    ownership_ahead: ShardOwnership = UNASSIGNED
    fresh_at_s: float = -inf
    installs: int = 0
    removed: bool = False
    intents: tuple = ()


def judged(view: View, need: ReadRequirement, *, proven: bool = False, fresh_at_s: float = -inf) -> ReadGrant | Verdict:
    return check_read(ME, view, need, ReadStart(view.version, fresh_at_s, view.installs, proven), NOW_S)


STRONG = ReadRequirement()
EVENTUAL = ReadRequirement(Level.EVENTUAL)


def test_a_strong_read_needs_a_barrier_unless_the_leader_is_alone() -> None:
    leader = View(is_leader=True, leader=1)

    assert judged(leader, STRONG) is Verdict.NEEDS_BARRIER
    leader.leads_alone = True
    assert judged(leader, STRONG) == ReadGrant("leader", 0, 60)
    leader.leads_alone = False
    assert judged(leader, STRONG, proven=True) == ReadGrant("leader", 0, 60)


def test_a_sole_voter_needs_a_barrier_for_a_strong_read_that_began_before_a_commit_was_applied() -> None:
    leader = View(is_leader=True, leader=1, leads_alone=True)
    behind = ReadStart(50, -inf, 0, has_unapplied_commits=True)
    confirmed = ReadStart(50, -inf, 0, confirmed=True, has_unapplied_commits=True)

    assert check_read(ME, leader, STRONG, behind, NOW_S) is Verdict.NEEDS_BARRIER
    assert check_read(ME, leader, STRONG, confirmed, NOW_S) == ReadGrant("leader", 0, 60)
    assert check_read(ME, leader, ReadRequirement(Level.BOUNDED, 1), behind, NOW_S) == ReadGrant("leader", 0, 60)


def test_a_strong_read_on_a_deposed_leader_reports_the_age_of_its_barrier() -> None:
    assert judged(View(), STRONG, proven=True, fresh_at_s=99.9) == ReadGrant("follower", 100, 60)


@pytest.mark.parametrize(
    ("fresh_at_s", "proven", "verdict"),
    [
        (99.9, False, ReadGrant("follower", 100, 60)),
        (99.899, False, Verdict.NEEDS_BARRIER),
        (99.899, True, Verdict.TOO_OLD),
        (-inf, False, Verdict.NEEDS_BARRIER),
        (-inf, True, Verdict.TOO_OLD),
    ],
)
def test_a_bounded_read_needs_a_recent_enough_barrier(
    fresh_at_s: float, proven: bool, verdict: ReadGrant | Verdict
) -> None:
    assert judged(View(), ReadRequirement(Level.BOUNDED, 100), proven=proven, fresh_at_s=fresh_at_s) == verdict


def test_a_leader_without_a_lease_reports_the_age_of_its_last_barrier() -> None:
    leader = View(is_leader=True, leader=1)

    assert judged(leader, ReadRequirement(Level.BOUNDED, 100), fresh_at_s=99.95) == ReadGrant("leader", 50, 60)
    assert judged(leader, ReadRequirement(Level.BOUNDED, 10), fresh_at_s=99.95, proven=True) is Verdict.TOO_OLD


def test_an_eventual_read_is_always_served_and_reports_its_lag_if_known() -> None:
    assert judged(View(), EVENTUAL) == ReadGrant("follower", None, 60)
    assert judged(View(), EVENTUAL, fresh_at_s=99.0) == ReadGrant("follower", 1000, 60)
    assert judged(View(leads_alone=True, is_leader=True), EVENTUAL) == ReadGrant("leader", 0, 60)


@pytest.mark.parametrize("level", [Level.BOUNDED, Level.EVENTUAL])
def test_a_session_waits_for_what_it_has_seen(level: Level) -> None:
    def at(version: int, *, proven: bool = False) -> ReadGrant | Verdict:
        return judged(View(), ReadRequirement(level, 1000, version), proven=proven, fresh_at_s=99.9)

    assert isinstance(at(50), ReadGrant)
    assert at(51) is Verdict.NEEDS_BARRIER
    assert at(51, proven=True) is Verdict.UNSEEN


def test_what_was_applied_while_storage_was_read_does_not_count_as_read() -> None:
    view = View(version=70)

    assert (
        check_read(ME, view, ReadRequirement(Level.EVENTUAL, 0, 70), ReadStart(69, -inf, 0), NOW_S)
        is Verdict.NEEDS_BARRIER
    )


@pytest.mark.parametrize(("before", "after"), [(1, 1), (0, 1), (0, 2), (1, 2)])
@pytest.mark.parametrize("need", [STRONG, ReadRequirement(Level.BOUNDED, 1000), EVENTUAL])
def test_a_state_that_a_snapshot_replaces_is_not_read(before: int, after: int, need: ReadRequirement) -> None:
    view = View(is_leader=True, leads_alone=True, installs=after)

    assert check_read(ME, view, need, ReadStart(50, NOW_S, before, True), NOW_S) is Verdict.NO_STATE


def test_a_replica_that_was_removed_answers_nothing() -> None:
    assert judged(View(removed=True), EVENTUAL) is Verdict.NO_STATE


@pytest.mark.parametrize("need", [ReadRequirement(Level.BOUNDED, 1000), EVENTUAL])
def test_a_new_replica_that_was_sent_no_state_yet_answers_nothing(need: ReadRequirement) -> None:
    assert judged(View(members=NO_MEMBERS), need, proven=True, fresh_at_s=NOW_S) is Verdict.NO_STATE


def test_a_learner_reports_its_role() -> None:
    learner = View(members=Members(frozenset({2, 3}), frozenset({1})))

    assert judged(learner, EVENTUAL) == ReadGrant("learner", None, 60)


@pytest.mark.parametrize(("fresh_at_s", "lag_ms"), [(100.0, 0), (101.0, 0), (99.9999, 1), (99.0, 1000), (-inf, None)])
def test_a_lag_is_rounded_up_and_never_negative(fresh_at_s: float, lag_ms: int | None) -> None:
    assert lag_between(fresh_at_s, NOW_S) == lag_ms
