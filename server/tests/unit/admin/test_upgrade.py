"""When an upgrade is finalized, and what `status` recommends."""

from __future__ import annotations

import pytest
from msgspec.structs import replace

from server.tests.unit.metadata.world import node
from themis_server import __version__
from themis_server.admin.upgrade import finalize, recommendations
from themis_server.config import Config, load
from themis_server.errors import ThemisServerError
from themis_server.metadata.topology import releases
from themis_server.metadata.topology.model import NodeReport, Topology, initial
from themis_server.node.membership.upgrade_gate import RELEASE_MIN, may_finalize

HOLDS = NodeReport("n001", "a", holds_upgrade=True)
FINALIZES = NodeReport("n002", "b")


def upgrading(*versions: str) -> Topology:
    nodes = tuple(replace(node(number), version=version) for number, version in enumerate(versions, start=1))
    return replace(initial(nodes[0], 1, 1), nodes=nodes, release=RELEASE_MIN)


def test_finalizing_needs_all_nodes_and_can_be_repeated() -> None:
    with pytest.raises(ThemisServerError, match=r"n002 runs 0\.7\.0; upgrade or remove"):
        finalize(upgrading(__version__, "0.7.0"))

    finalized = finalize(upgrading(__version__, __version__))

    assert finalized.release == releases.common([__version__])
    assert finalize(finalized) is finalized


def test_one_node_holds_the_upgrade_unless_it_skips_a_release() -> None:
    topology, automatic = upgrading(__version__), load(None, {}, {"cluster.auto_finalize": "true"})

    assert may_finalize(automatic, topology, [FINALIZES])
    assert not may_finalize(automatic, topology, [FINALIZES, HOLDS])
    assert not may_finalize(Config(), topology)
    assert may_finalize(Config(), replace(topology, release="0.4"), [HOLDS])


def test_status_names_a_pending_upgrade() -> None:
    topology = upgrading(__version__, __version__)

    (pending,) = recommendations(topology, [HOLDS, FINALIZES])

    assert "themis-admin upgrade finalize" in pending
    assert list(recommendations(topology, [FINALIZES])) == []
    assert list(recommendations(finalize(topology), [HOLDS])) == []
