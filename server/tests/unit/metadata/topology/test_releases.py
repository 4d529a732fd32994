"""Release compatibility, and the irreversible advance of the cluster release once all nodes are upgraded."""

from __future__ import annotations

import msgspec
import pytest
from msgspec.structs import replace

from server.tests.unit.metadata.topology.test_transitions import refused
from server.tests.unit.metadata.world import node
from themis_server import __version__
from themis_server.errors import ErrorCode
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology import releases, transitions
from themis_server.metadata.topology.fencing import Fence
from themis_server.metadata.topology.model import Node, Topology
from themis_server.statemachine.rules import NEWEST


def of(number: int, release: str) -> Node:
    return replace(node(number), version=release)


def cluster(*running: str) -> Topology:
    first, *others = (of(number, release) for number, release in enumerate(running, start=1))
    made = topologies.initial(first, 2, 1, replicas=3)
    for other in others:
        made = transitions.enter(transitions.admit(made, other), other)
    return made


@pytest.mark.parametrize(
    ("running", "reached"),
    [
        (("0.1.0", "0.1.7"), "0.1"),
        (("0.2.0", "0.1.9", "0.2.3"), "0.1"),
        (("0.10.0", "0.9.1"), "0.9"),
        (("1.0.0", "0.9.0"), "0.9"),
        (("0.2.0", "unknown"), ""),
        ((), ""),
    ],
)
def test_a_cluster_has_reached_what_its_oldest_node_runs(running: tuple[str, ...], reached: str) -> None:
    assert releases.common(running) == reached


@pytest.mark.parametrize(
    ("reached", "release", "taken"),
    [
        ("0.2", "0.2.9", True),
        ("0.2", "0.3.0", True),
        ("0.2", "0.1.9", False),
        ("0.2", "0.4.0", True),
        ("0.9", "0.10.1", True),
        ("1.0", "0.9.0", False),
        ("", "0.1.0", True),
        ("0.2", "a build of one's own", True),
    ],
)
def test_every_later_release_can_read_a_cluster_s_data(reached: str, release: str, taken: bool) -> None:
    why = releases.downgrade_error(reached, release)

    assert (why == "") is taken
    assert taken or (reached in why and release in why)


@pytest.mark.parametrize(
    ("reached", "ours", "theirs", "far"),
    [
        ("0.2", "0.2.0", "0.3.0", ""),
        ("0.2", "0.3.0", "0.2.1", ""),
        ("0.2", "0.2.0", "0.4.0", "0.2"),
        ("0.2", "0.3.0", "0.4.0", "0.2"),  # there may be nodes of 0.2 as well, which 0.4 would not mind
        ("0.2", "0.4.0", "0.4.1", ""),  # all were stopped, and started as 0.4
        ("0.2", "0.4.0", "0.2.0", "0.4.0"),
        ("", "0.2.0", "0.4.0", "0.2.0"),
        ("0.2", "0.2.0", "a build of one's own", ""),
    ],
)
def test_running_nodes_are_of_one_release_or_next_to_what_all_have_reached(
    reached: str, ours: str, theirs: str, far: str
) -> None:
    why = releases.skew_error(reached, ours, theirs)

    assert (why == "") is (far == "")
    assert not far or (theirs in why and f"others run {far};" in why)


def test_shards_use_the_newest_rules_version_that_all_nodes_support() -> None:
    expected = {
        "": 0,
        "0.1": 0,
        "0.2": 1,
        "0.3": 2,
        "0.4": 3,
        "0.5": 4,
        "0.6": 5,
        "0.7": 5,
        "0.8": 6,
        "0.9": 7,
        "1.0": 7,
    }

    assert {reached: releases.rules_version(reached) for reached in expected} == expected
    assert releases.rules_version(__version__) == NEWEST


def test_a_new_cluster_is_at_the_release_of_its_first_node() -> None:
    assert cluster("0.2.1").release == "0.2"


def test_the_release_is_raised_once_the_last_node_has_come_back_with_it() -> None:
    """A node that is down counts with what it ran last: it comes back with its log and its state."""
    known = cluster("0.1.0", "0.1.0", "0.1.0")
    for number in (1, 2):
        known = transitions.enter(known, of(number, "0.2.0"))
        assert transitions.raise_release(known) is known
    known = transitions.enter(known, of(3, "0.2.0"))

    raised = transitions.raise_release(known)

    assert (raised.release, raised.epoch) == ("0.2", known.epoch + 1)
    assert transitions.raise_release(raised) is raised


def test_as_long_as_one_node_is_of_the_release_before_any_may_go_back_to_it() -> None:
    known = cluster("0.1.0", "0.1.0", "0.1.0")
    known = transitions.raise_release(transitions.enter(known, of(1, "0.2.0")))

    back = transitions.enter(known, of(1, "0.1.0"))

    assert [one.version for one in back.nodes] == ["0.1.0"] * 3


def test_a_downgrade_after_a_complete_upgrade_is_rejected_naming_both_releases() -> None:
    known = cluster("0.2.0", "0.2.0", "0.2.0")

    said = refused(ErrorCode.VERSION_UNSUPPORTED, lambda: transitions.enter(known, of(2, "0.1.4")))

    assert "n002" in said
    assert "0.1.4" in said
    assert "0.2" in said


def test_a_member_may_come_back_as_any_later_release_and_a_new_node_must_be_of_one_next_to_the_clusters() -> None:
    known = cluster("0.2.0", "0.2.0")

    assert transitions.enter(known, of(2, "0.4.0")).nodes[1].version == "0.4.0"
    assert "0.4.0" in refused(ErrorCode.VERSION_UNSUPPORTED, lambda: transitions.admit(known, of(3, "0.4.0")))


def test_the_cluster_release_never_decreases() -> None:
    known = replace(cluster("0.2.0"), nodes=(of(1, "0.1.0"),))

    assert transitions.raise_release(known).release == "0.2"


def test_a_topology_without_a_release_is_read_and_updated() -> None:
    stored = msgspec.json.decode(topologies.encode(cluster("0.1.0", "0.1.0")))
    del stored["release"]

    known = topologies.decode(msgspec.json.encode(stored))

    assert known.release == ""
    assert transitions.raise_release(known).release == "0.1"


def test_unknown_topology_fields_are_ignored() -> None:
    known = cluster("0.1.0", "0.1.0")
    stored = msgspec.json.decode(topologies.encode(known))
    stored["later"] = {"a": 1}
    stored["nodes"][0]["later"] = [1]

    assert topologies.decode(msgspec.json.encode(stored)) == known


def test_a_writer_that_omits_the_release_does_not_lower_it() -> None:
    fence = Fence()
    known = cluster("0.2.0", "0.2.0")
    fence.admit(topologies.encode(known))
    written = msgspec.json.decode(topologies.encode(replace(known, epoch=known.epoch + 1)))
    del written["release"]

    shown = fence.admit(msgspec.json.encode(written))

    assert shown is not None
    assert (shown.epoch, shown.release) == (known.epoch + 1, "0.2")
    assert fence.admit(msgspec.json.encode(written)) == shown
