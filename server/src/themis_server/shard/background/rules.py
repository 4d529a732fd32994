"""Activates a newer rules version in the shards that this node leads, once all nodes support it."""

from __future__ import annotations

import asyncio
from collections.abc import Iterable
from contextlib import suppress

from themis_server.errors import ThemisServerError
from themis_server.metadata.topology import releases
from themis_server.metadata.topology.model import CurrentTopology
from themis_server.observability.log import get_logger
from themis_server.shard.replica import Replica
from themis_server.statemachine.commands.command import ActivateRules, SetOwnership, encode_command
from themis_server.storage.keys import METADATA_GROUP
from themis_server.storage.ownership import FIRST_EPOCH, Ownership

_log = get_logger(__name__)


async def activate(replicas: Iterable[Replica], topology: CurrentTopology) -> None:
    """Activate the newest rules version that all nodes support, and assign hash ranges to shards that have none.

    Failures, such as a full disk or a leader change, are retried on the next run.
    """
    rules = releases.rules_version(topology.current.release)
    led = [replica for replica in replicas if replica.view.is_leader and replica.group != METADATA_GROUP]
    if rules:
        await asyncio.gather(
            *[_activate(replica, rules, topology) for replica in led if _needs_upgrade(replica, rules)]
        )


def _needs_upgrade(replica: Replica, rules: int) -> bool:
    return replica.view.rules < rules or not replica.ownership.is_assigned


async def _activate(replica: Replica, rules: int, topology: CurrentTopology) -> None:
    ranges = tuple(topology.table.ranges(replica.shard_id))
    since = FIRST_EPOCH if (shard := topology.current.shard(replica.shard_id)) is None else shard.ranges_since
    with suppress(ThemisServerError):
        if replica.view.rules < rules:
            await replica.propose(encode_command(ActivateRules(rules)))
            _log.info("shard.rules.begun", shard=replica.shard_id, rules=rules)
        # Revision 1 has no effect if ranges have been assigned in the meantime.
        await replica.propose(encode_command(SetOwnership(Ownership(1, since, ranges))))
