"""A node with a full or slow disk hands its leaderships to healthy nodes, and accepts them again later."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, cast

import pytest

from themis_server import __version__
from themis_server.metadata.topology.model import NodeReport
from themis_server.node.monitors.health import SLOW_SYNC_S, HealthMonitor
from themis_server.node.replicas.driver_observer import DriverObserver
from themis_server.observability.instruments import Instruments
from themis_server.replication.driver import Driver
from themis_server.replication.thread import DriverThread
from themis_server.replication.views import GroupView
from themis_server.storage.space import DiskSpace

HEALTHY = [NodeReport("node-1", "a"), NodeReport("node-2", "b")]
NO_OTHER_HEALTHY = [NodeReport("node-1", "a"), NodeReport("node-2", "b", health="degraded")]


class _Space:
    is_short = False

    def is_low(self) -> bool:
        return self.is_short


class _Thread:
    def __init__(self) -> None:
        self.told: list[str] = []
        self.views = {group: GroupView(group) for group in (1, 2)}

    def call(self, step: Callable[[Driver], Any]) -> None:
        self.told.append(step.__name__)


class _Node:
    def __init__(self) -> None:
        self.space, self.thread = _Space(), _Thread()
        self.observer = DriverObserver(Instruments(__version__))
        self.health_monitor = HealthMonitor(
            "node-1", cast(DiskSpace, self.space), self.observer, cast(DriverThread, self.thread)
        )


@pytest.fixture
def node() -> _Node:
    return _Node()


def test_a_healthy_node_leads(node: _Node) -> None:
    for _ in range(10):
        node.observer.logged(1, 100, 0.002)
    node.health_monitor.check(HEALTHY)
    assert node.health_monitor.problems() == []
    assert node.thread.told == []


def test_a_full_disk_and_a_slow_one_are_named_and_cost_the_lead(node: _Node) -> None:
    node.space.is_short = True
    assert node.health_monitor.full
    node.health_monitor.check(HEALTHY)
    assert "full" in node.health_monitor.problems()[0]
    for _ in range(5):
        node.observer.logged(1, 100, SLOW_SYNC_S * 2)
    assert "slow" in node.health_monitor.problems()[1]
    node.health_monitor.check(HEALTHY)
    assert node.thread.told == ["hand_over", "hand_over"], "as long as it lasts: it may be elected again"


def test_a_node_restored_from_an_old_copy_reports_the_problem_and_remedy(node: _Node) -> None:
    node.thread.views[2].has_lost_entries = True
    (complaint,) = node.health_monitor.problems()
    assert "it lacks entries that it had acknowledged, in 1 of its groups" in complaint
    assert "`themis-admin remove-node node-1 --force`" in complaint
    node.thread.views[2].has_lost_entries = False
    assert node.health_monitor.problems() == []


def test_a_recovered_node_keeps_its_leaderships(node: _Node) -> None:
    node.space.is_short = True
    node.health_monitor.check(HEALTHY)
    node.space.is_short = False
    node.health_monitor.check(HEALTHY)
    node.health_monitor.check(HEALTHY)
    assert node.thread.told == ["hand_over", "keep_leading"]


def test_leaders_stay_if_no_node_is_healthy(node: _Node) -> None:
    node.space.is_short = True
    node.health_monitor.check(NO_OTHER_HEALTHY)
    node.health_monitor.check([NodeReport("node-1", "a")])
    assert node.thread.told == []


def test_one_slow_sync_is_no_reason(node: _Node) -> None:
    node.observer.logged(1, 100, 5.0)
    for _ in range(9):
        node.observer.logged(1, 100, 0.002)
    assert node.health_monitor.problems() == []


def test_a_disk_that_becomes_slow_is_noticed_after_a_few_syncs(node: _Node) -> None:
    for _ in range(100):
        node.observer.logged(1, 100, 0.002)
    for _ in range(4):
        assert node.health_monitor.problems() == []
        node.observer.logged(1, 100, SLOW_SYNC_S * 2)
    assert "slow" in node.health_monitor.problems()[0]
