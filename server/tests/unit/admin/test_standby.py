"""What the cluster's status says about a primary site and its standby."""

from msgspec.structs import replace

from server.tests.unit.clustered import NAMES, READER, Clustered
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.peer.errors import PeerUnreachable


def two_sites():
    cluster = Clustered()
    *primary, reader = cluster.view.current.nodes
    nodes = (*primary, replace(reader, datacenter="west", is_standby=True))
    cluster.view.update(replace(cluster.view.current, epoch=43, primary="dc1", nodes=nodes))
    return cluster


async def test_a_standby_does_not_report_the_leaders_of_a_lost_site_as_healthy():
    cluster = two_sites()
    cluster.broken |= dict.fromkeys(NAMES[1:], PeerUnreachable("connection refused"))
    assert not any("recover promote" in finding for finding in (await cluster.operations.state()).findings)

    cluster.broken[NAMES[0]] = PeerUnreachable("connection refused")
    cluster.operations._me, cluster.operations._status = READER, cluster.machines[READER].service
    state = await cluster.operations.state()

    assert "recover promote" in state.findings[0]
    assert {state.nodes[name].health for name in NAMES} == set(state.shards.values()) == {"down"}
    assert state.metadata.unwritable_reason
    assert (state.metadata_leader, state.losses) == (None, {})


async def test_nodes_that_wait_for_the_standby_s_confirmation_are_named():
    cluster = two_sites()
    for name in NAMES[1:]:
        cluster.machines[name].service.refusal = lambda: ThemisServerError(ErrorCode.SHUTTING_DOWN, "it was down")

    assert (await cluster.operations.state()).findings[0] == "requests are refused by node-2, node-3: it was down"


async def test_a_shard_with_one_voter_and_a_standby_has_no_single_copy():
    cluster = two_sites()
    with_standby, alone = cluster.view.current.shards
    shards = (replace(with_standby, replicas=alone.replicas[2:]), replace(alone, replicas=alone.replicas[:1]))
    cluster.view.update(replace(cluster.view.current, epoch=44, shards=shards))

    (finding,) = [one for one in (await cluster.operations.state()).findings if "single copy" in one]

    assert finding.startswith("1 shard (shard_002)")
