"""A node waits while its cluster is more than one release behind it."""

import asyncio

import pytest
from msgspec.structs import replace

from server.tests.unit.metadata.world import node
from themis_server import __version__
from themis_server._generated.operations import OPERATIONS
from themis_server.config import load
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology import releases
from themis_server.node.membership import upgrade_gate

NODES = (replace(node(1), version=__version__), replace(node(2), version="0.4.0"))
SKIPPING = replace(topologies.initial(NODES[0], 2, 1), nodes=NODES, release="0.4")


@pytest.mark.parametrize("release", ["", "0.1", "0.5", "0.7", "0.8", __version__])
def test_it_waits_exactly_where_a_rolling_upgrade_is_impossible(release):
    reason = upgrade_gate.reason(replace(SKIPPING, release=release))
    assert (reason is None) == releases.compatible(release, __version__)


def test_the_reason_names_the_missing_nodes():
    assert "start n002 on it" in upgrade_gate.reason(SKIPPING)


@pytest.mark.parametrize("other", ["0.7.0", "0.8.1", __version__])
def test_an_unfinalized_upgrade_to_the_previous_release_is_not_taken_for_a_skipped_one(other):
    nodes = (replace(node(1), version=other), replace(node(2), version="0.8.0"))
    unfinalized = replace(SKIPPING, nodes=nodes, release="0.7")

    assert "n002, but is not finalized" in upgrade_gate.reason(unfinalized)
    assert not upgrade_gate.may_finalize(load(None, {}, {"cluster.auto_finalize": "true"}), unfinalized)
    assert upgrade_gate.unfinalized(replace(unfinalized, release="0.8")) is None
    assert upgrade_gate.unfinalized(SKIPPING) is None


def test_the_exempt_operations_exist():
    assert upgrade_gate.OPERATIONS.issubset(one.operation_id for one in OPERATIONS)


async def test_a_task_begins_when_the_release_is_reached():
    view, seen = topologies.CurrentTopology(SKIPPING), []

    async def work():
        seen.append(view.current.release)

    running = asyncio.create_task(upgrade_gate.gated(view, {"work": work})["work"]())
    for release in ("0.4", "0.4", __version__):
        await asyncio.sleep(0)
        view.update(replace(SKIPPING, epoch=view.epoch + 1, release=release))
    await running
    assert seen == [__version__]
