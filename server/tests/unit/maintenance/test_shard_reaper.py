"""A retired shard is deleted only when its events have expired and no earlier write intent is left."""

from msgspec.structs import replace

from server.tests.unit.gateway.transactions.test_transactions import abandoned, group_of, recover, spread
from server.tests.unit.inprocess import InProcess
from themis_server.gateway.routing.cluster_health import ClusterHealth
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.maintenance.shard_reaper import ShardReaper
from themis_server.shard import replica
from themis_server.shard.background import changefeed


class Changes:
    def __init__(self, view):
        self._view = view

    async def change(self, transition):
        self._view.update(transition(self._view.current))


async def test_events_and_intents_each_keep_a_retired_shard(monkeypatch):
    monkeypatch.setattr(replica, "INTENT_WAIT_S", 0.01)
    for keeps in ("events", "intents"):
        async with InProcess() as node:
            home, other = spread(node, 2)
            await abandoned(node, home, other, commit=True)
            view, group = node.topology, group_of(node, home)
            shards = tuple(
                replace(shard, retired=9) if shard.group == group else shard for shard in view.current.shards
            )
            view.update(replace(view.current, epoch=view.epoch + 1, shards=shards))
            health = ClusterHealth(node.me.node_id, view, lambda _: (node.me.raft_id, 1), dict)
            reaper = ShardReaper(node.shards, health, NodeCalls(None, node.clock), Changes(view), lambda: True)

            for settled in sorted(("events", "intents"), key=keeps.__eq__):
                await reaper.run_once()
                assert view.current.deleted_shards == ()
                if settled == "events":
                    await changefeed.trim([node.replicas.by_group[group]], node.clock.unix_ms() + 1000)
                else:
                    await recover(node)
            await reaper.run_once()
            assert view.current.deleted_shards == (group,)
