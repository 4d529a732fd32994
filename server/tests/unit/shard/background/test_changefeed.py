"""Change events are trimmed by age, at the same log position on all replicas."""

from __future__ import annotations

import pytest

from server.tests.unit.inprocess import InProcess
from server.tests.unit.inprocess_cluster import NUMBERS, InProcessCluster, leads_all
from server.tests.unit.statemachine.harness import NOW_MS, SHARD, MachineHarness, put
from themis_server.shard.background import changefeed
from themis_server.statemachine import version
from themis_server.statemachine.commands.command import TrimEvents
from themis_server.storage import keys
from themis_server.storage.engine import Reader


def events(engine: Reader, shard: int = SHARD) -> int:
    return len(list(engine.scan(keys.event(shard, 0), keys.event(shard + 1, 0))))


@pytest.mark.parametrize(("oldest_ms", "left"), [(0, 3), (NOW_MS, 3), (NOW_MS + 1, 2), (NOW_MS + 9999, 0)])
def test_events_go_by_the_time_of_their_write_and_nothing_else_does(oldest_ms: int, left: int) -> None:
    fed = MachineHarness()
    for number in range(3):
        fed.now_ms = NOW_MS + 1000 * number
        fed.one(put(number))
    others = {key: value for key, value in fed.content().items() if key[:1] not in (b"F", b"M", b"G")}

    fed.entry(TrimEvents(version.from_unix_ms(oldest_ms)))

    assert events(fed.engine) == left
    assert {key: value for key, value in fed.content().items() if key[:1] not in (b"F", b"M", b"G")} == others


def test_trimming_records_its_horizon_capped_at_the_last_version() -> None:
    fed = MachineHarness()
    _, last = fed.one(put(1))

    fed.entry(TrimEvents(last + 999))
    fed.entry(TrimEvents(last - 5))

    assert int.from_bytes(fed.engine.get(keys.horizon(SHARD)) or b"") == last + 1


async def test_leaders_trim_old_events_on_all_replicas() -> None:
    async with InProcessCluster() as cluster:
        leader = await leads_all(cluster)
        groups = {cluster.group_of(number) for number in NUMBERS}

        for node in cluster.nodes.values():
            await changefeed.trim(node.replicas.by_group.values(), 1 << 45)

        applied = {group: leader.driver.views[group].applied for group in groups}
        for node in cluster.nodes.values():
            await cluster.until(lambda node=node: all(node.driver.views[g].applied >= at for g, at in applied.items()))  # type: ignore[misc]
            assert sum(events(node.state, group) for group in groups) == 0


async def test_where_no_event_is_old_nothing_is_proposed() -> None:
    async with InProcess() as node:
        applied = [view.applied for view in node.driver.views.values()]

        await changefeed.trim(node.replicas.by_group.values(), 1 << 45)

        assert [view.applied for view in node.driver.views.values()] == applied
