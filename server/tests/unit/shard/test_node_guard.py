"""The guard of several replicas agrees with the read guard of each."""

from __future__ import annotations

from itertools import combinations
from unittest.mock import Mock

import pytest

from themis_server.clock import ManualClock
from themis_server.replication.membership import NO_MEMBERS, Members
from themis_server.replication.views import GroupView
from themis_server.shard.consistency.read_guard import Level, ReadGrant, ReadRequirement
from themis_server.shard.replica import Replica
from themis_server.shard.replicas import Replicas
from themis_server.storage.ownership import FIRST_EPOCH, Ownership, ShardOwnership

SINCE = {1: FIRST_EPOCH, 2: FIRST_EPOCH}
MOVED, IMPORTING = ShardOwnership(Ownership(2, 9)), ShardOwnership(Ownership(2, FIRST_EPOCH, has_foreign_rows=True))
REPLACEMENTS = [
    {"installs": 1},
    {"installs": 2},
    {"removed": True},
    {"ownership_ahead": IMPORTING},
    {"ownership_ahead": IMPORTING, "ownership": IMPORTING},
    {"ownership_ahead": MOVED, "ownership": MOVED},
]
OTHERS = [{}, {"leads_alone": False}, {"has_unapplied_commits": True}, {"version": 4}, {"members": NO_MEMBERS}]
_UNUSED = Mock()


def update(view: GroupView, fields: dict) -> None:
    for name, value in fields.items():
        setattr(view, name, value)


def leader(group: int, **fields) -> Replica:
    view = GroupView(group)
    update(view, {"members": Members(frozenset({1})), "leads_alone": True, "version": 5, "version_ahead": 6} | fields)
    return Replica(f"s{group}", group, _UNUSED, _UNUSED, view, ManualClock(monotonic_s=100), 1)


def all_serve(replicas: list[Replica], level: Level) -> bool:
    need = ReadRequirement(level, version=5, ranges_since=FIRST_EPOCH)
    return all(isinstance(one.check_read(need, one.capture_start()), ReadGrant) for one in replicas)


def test_it_passes_exactly_if_every_replica_does() -> None:
    for first, second in combinations(REPLACEMENTS + OTHERS, 2):
        replicas = [leader(1, **first), leader(2, **second)]
        guard = Replicas(replicas).guard(SINCE, ())

        assert bool(guard and guard.is_current()) == all_serve(replicas, Level.STRONG)
        assert guard is None or guard.is_current() == all(one.is_current for one in replicas)
        assert bool(guard and guard.has_reached({"s1": 5, "s2": 5})) == all_serve(replicas, Level.EVENTUAL)
        assert guard is None or guard.versions() == {"s1": 6, "s2": 6}


@pytest.mark.parametrize("fields", REPLACEMENTS)
def test_a_change_during_a_read_breaks_only_the_guards_of_its_shard(fields) -> None:
    replicas = Replicas([leader(1), leader(2)])
    both, first = replicas.guard(SINCE, ()), replicas.guard(SINCE, (1,))
    update(replicas.by_group[2].view, fields)

    assert not both.is_intact()
    assert replicas.guard(SINCE, ()) is not both
    assert replicas.guard(SINCE, (1,)) is first


def test_a_guard_follows_the_shard_map_and_the_hosted_replicas() -> None:
    replicas = Replicas([leader(1), leader(2)])
    assert replicas.guard(SINCE, ()).groups == (1, 2)
    assert replicas.guard(SINCE | {2: 9}, ()) is None
    assert replicas.guard(SINCE | {3: 9}, ()) is None

    replicas.add(rebuilt := leader(2))
    assert replicas.guard(SINCE, ()).replicas[1] is rebuilt
    replicas.remove(2)
    assert replicas.guard(SINCE, ()) is None
    assert replicas.guard({1: FIRST_EPOCH}, ()).groups == (1,)
