"""Split-brain detection from rejected handshakes."""

from __future__ import annotations

from typing import cast

import pytest

from server.tests.unit.metadata.world import node
from themis_server import ids
from themis_server.clock import ManualClock
from themis_server.metadata.stores.local_cache import InMemoryCache
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology.manager import TopologyManager
from themis_server.metadata.topology.model import CurrentTopology
from themis_server.node.membership.removal import MembershipMonitor
from themis_server.peer import Counters, Identity
from themis_server.peer.hello import FailedHandshake, HandshakeValidator, encode_hello

ME = Identity("prod", "a", 1, "1" * 32, 1, "0.1.0", "the id of this cluster")


class SingleNode:
    """A single-node cluster that checks its rejected handshakes every second."""

    def __init__(self, **options) -> None:
        self.clock = ManualClock()
        self.counters = Counters()
        view = CurrentTopology(topologies.initial(node(1), 2, 1))
        self.belonging = MembershipMonitor(
            "a", view, cast(TopologyManager, None), [self.counters], self.clock, **options
        )

    def second(self, *greetings: Identity) -> bool:
        """Advance one second with these handshakes; return whether a split brain is detected."""
        for other in greetings:
            greeting = HandshakeValidator(ME, certificate=None, secured=False, expected=None, admit=None)
            verdict = greeting.validate(encode_hello(other))
            assert isinstance(verdict, FailedHandshake)
            self.counters.count_rejection(verdict.rejection.code)
        self.clock.advance(1)
        return self.belonging.split_brain_reason() is not None


def other(cluster: str) -> Identity:
    return Identity(cluster, "b", ids.raft_id("b"), "2" * 32, 9, "0.1.0", "another id")


@pytest.mark.parametrize(
    ("cluster", "estranged"),
    [("test", False), ("prod", True)],
    ids=["somebody has a wrong address", "others take it for one of theirs"],
)
def test_repeated_handshakes_indicate_split_brain_only_from_a_cluster_of_the_same_name(
    cluster: str, estranged: bool
) -> None:
    alone = SingleNode()

    assert [alone.second(other(cluster)) for _ in range(4)] == [False, *[estranged] * 3]


def test_a_single_handshake_is_not_a_split_brain() -> None:
    alone = SingleNode()

    for _ in range(3):
        assert not alone.second(other("prod"), other("prod"))
        assert not any(alone.second() for _ in range(10))


def test_split_brain_clears_when_the_dialing_stops() -> None:
    alone = SingleNode()
    alone.second(other("prod"))
    alone.second(other("prod"))

    assert all(alone.second() for _ in range(30)), "the others may be starting again"
    assert alone.second(other("prod"))
    quiet = [alone.second() for _ in range(120)]
    assert (quiet[0], quiet[-1]) == (True, False)
    assert not alone.second(other("prod"))


@pytest.mark.parametrize(("dials", "is_refused"), [([], False), ([1], False), ([1, 4], True)])
async def test_an_empty_founder_listens_for_former_peers_before_it_serves(monkeypatch, dials, is_refused) -> None:
    alone, seconds = SingleNode(is_empty=lambda: True), iter(range(1, 10))

    async def sleep(_):
        alone.second(*[other("prod")] * dials.count(next(seconds)))

    monkeypatch.setattr("asyncio.sleep", sleep)
    assert bool(await alone.belonging.await_former_peers()) == is_refused


@pytest.mark.parametrize("is_empty", [True, False])
async def test_a_split_brain_outlasts_a_restart_and_never_clears_on_an_empty_node(is_empty) -> None:
    options = {"local": InMemoryCache(), "is_empty": lambda: is_empty}
    alone = SingleNode(**options)
    alone.second(other("prod"))
    alone.second(other("prod"))

    restarted = SingleNode(**options)
    assert await restarted.belonging.await_former_peers()
    assert [restarted.second() for _ in range(120)][-1] == is_empty
    assert bool(await SingleNode(**options).belonging.await_former_peers()) == is_empty
