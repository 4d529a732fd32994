"""Newer rules begin in the shards that this node leads, as soon as all nodes of the cluster know them."""

from __future__ import annotations

import asyncio
from collections.abc import Iterable
from contextlib import suppress

from themis_server.errors import ThemisServerError
from themis_server.metadata import releases
from themis_server.metadata.topology import TopologyView
from themis_server.observability.log import get_logger
from themis_server.shard.replica import Replica
from themis_server.statemachine.command import ActivateRules, Ownership, SetOwnership, encode_command
from themis_server.storage.keys import METADATA_GROUP

_log = get_logger(__name__)


async def begin(replicas: Iterable[Replica], topology: TopologyView) -> None:
    """Have shards go by the newest rules that all nodes of a topology know, and tell those that are new to them which
    hashes they have.

    What does not work now, because the disk is full or somebody else leads, is left for the next time.
    """
    rules = releases.rules_version(topology.current.release)
    led = [replica for replica in replicas if replica.view.is_leader and replica.group != METADATA_GROUP]
    if rules:
        await asyncio.gather(*[_begin(replica, rules, topology) for replica in led if _lacks(replica, rules)])


def _lacks(replica: Replica, rules: int) -> bool:
    return replica.view.rules < rules or not replica.has_ownership()


async def _begin(replica: Replica, rules: int, topology: TopologyView) -> None:
    ranges = tuple(topology.table.ranges(replica.shard_id))
    with suppress(ThemisServerError):
        if replica.view.rules < rules:
            await replica.propose(encode_command(ActivateRules(rules)))
            _log.info("shard.rules.begun", shard=replica.shard_id, rules=rules)
        # The first revision: it changes nothing where somebody was faster.
        await replica.propose(encode_command(SetOwnership(Ownership(1, topology.table_epoch, ranges))))
