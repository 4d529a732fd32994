"""The part of a promotion that a standby node does when it restarts, before it opens anything else.

    the source      surveys itself, plans a recovery from its own copies, stores that outcome, and applies it
    each follower   asks the restarted source for the outcome, discards all its copies, and applies it too

The stored outcome is the decision. Until then no copy has changed, and a node that crashes afterwards continues here.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

import msgspec
from tenacity import (
    AsyncRetrying,
    RetryCallState,
    retry_if_exception_type,
    wait_fixed,
)

from themis_server.clock import SystemClock
from themis_server.config import Config
from themis_server.errors import StartRefusedError, ThemisServerError
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.maintenance import partial_transactions
from themis_server.maintenance.partial_transactions import PartialTransaction, ShardEnd
from themis_server.metadata.recovery.quorum_loss import Plan, RecoveryRefused, Survey, make_plan
from themis_server.metadata.stores.local_cache import LocalCache
from themis_server.metadata.topology.fencing import Fence
from themis_server.metadata.topology.model import Node, Topology
from themis_server.node.membership.peer_port import PeerAuthorizer, PeerPort
from themis_server.node.recovery import quorum_loss as recovery
from themis_server.node.recovery.quorum_loss import OpenDirectory
from themis_server.node.storage.local_values import DiskMetadataCache
from themis_server.observability.log import get_logger
from themis_server.replication import offline
from themis_server.statemachine import meta, version
from themis_server.statemachine.commands.command import Entry, decode_entry
from themis_server.storage import ownership
from themis_server.storage.promotion_files import PromotionFiles

OUTCOME: Final = "standby.outcome"
"""The payload is the id of a promotion; the response is its `Outcome`, without the losses."""
_STORED: Final = "promotion"
_ASK_AGAIN_S: Final = 0.2
_log = get_logger(__name__)
_waits = _log.limited(burst=1, interval_s=10.0)


class Promotion(msgspec.Struct, frozen=True):
    """A promotion that has begun. Only the source knows the followers, and how current its replicas were."""

    id: str
    source: Node
    followers: tuple[str, ...] = ()
    complete_ms: dict[int, int] = {}
    """By group: the replica has every write that was acknowledged before this time."""


class Losses(msgspec.Struct, frozen=True):
    """What a promotion has lost; the times are Unix milliseconds."""

    complete_ms: int
    """Every write that was acknowledged before this is kept."""
    newest_ms: int
    partial: tuple[PartialTransaction, ...]
    is_exhaustive: bool
    """Whether no other transaction can be partial."""
    moving: tuple[int, ...]
    """The shards whose keys differ from the token table for good. Only a primary of release 0.7 leaves any."""


class Outcome(msgspec.Struct, frozen=True):
    """How a promotion ended: with a plan, or with a refusal that leaves all nodes unchanged."""

    id: str
    plan: Plan | None = None
    losses: Losses | None = None
    refusal: str = ""


def load_outcome(local: LocalCache) -> Outcome | None:
    """Return the outcome of the last promotion that this node took part in."""
    stored = local.load(_STORED)
    return None if stored is None else msgspec.json.decode(stored, type=Outcome)


def data_groups(topology: Topology) -> set[int]:
    """Return the groups that may hold acknowledged writes: the metadata, and shards that own or hand over keys."""
    owners = topology.owners
    return {meta.GROUP, *_handing_over(topology), *(one.group for one in topology.shards if one.shard_id in owners)}


def _handing_over(topology: Topology) -> set[int]:
    return {group for move in topology.moves if move.state == "committed" for group in (move.source, move.target)}


async def finish_promotion(config: Config) -> None:
    """Do this node's part of a promotion, if it has begun one; raises `StartRefusedError`."""
    pending = PromotionFiles(config.node.data_path).pending
    try:
        if not pending.exists():
            return
    except OSError:  # opening the directory says what is wrong with it
        return
    try:
        promotion = msgspec.json.decode(pending.read_bytes(), type=Promotion)
        with recovery.open_directory(config.node.data_path, config.encryption) as opened:
            local, is_source = DiskMetadataCache(opened.state), promotion.source.node_id == opened.identity.node_id
            outcome = load_outcome(local)
            if outcome is None or outcome.id != promotion.id:
                outcome = _decide(opened, promotion) if is_source else await _fetch(config, opened, promotion)
                local.save(_STORED, msgspec.json.encode(outcome))
            if outcome.plan is not None:
                recovery.apply_promotion(config.node.data_path, opened, outcome.plan, discards_all=not is_source)
            recovery.end_promotion(config.node.data_path)
    except (RecoveryRefused, OSError, msgspec.MsgspecError) as error:
        raise StartRefusedError(f"the promotion in {pending} cannot continue: {error}") from error
    if outcome.plan is None:
        _log.warning("standby.promotion.refused", why=outcome.refusal)
    else:
        _log.warning("standby.promoted", source=promotion.source.node_id, removed=list(outcome.plan.lost))


def _decide(opened: OpenDirectory, promotion: Promotion) -> Outcome:
    try:
        survey = recovery.survey_directory(opened)
        plan = _plan(survey, promotion)
    except RecoveryRefused as error:
        return Outcome(promotion.id, refusal=str(error))
    return Outcome(promotion.id, plan, _losses(opened, survey, promotion, plan))


def _plan(survey: Survey, promotion: Promotion) -> Plan:
    topology = survey.topology
    followers = [
        msgspec.structs.replace(survey, node_id=node.node_id, raft_id=node.raft_id, instance=node.instance, groups=())
        for node in topology.nodes
        if node.node_id in promotion.followers
    ]
    lost = {node.node_id for node in topology.nodes} - {survey.node_id, *promotion.followers}
    held, owners = {copy.group for copy in survey.groups}, topology.owners
    unused = [shard.shard_id for shard in topology.shards if shard.group not in held and shard.shard_id not in owners]
    return make_plan([survey, *followers], lost, unused, primary=promotion.source.datacenter)


def _losses(opened: OpenDirectory, survey: Survey, promotion: Promotion, plan: Plan) -> Losses:
    assert plan.topology is not None
    topology = plan.topology
    groups = {shard.group for shard in topology.shards}
    copies = [copy for copy in survey.groups if copy.group in groups]
    written_ms = {copy.group: version.to_unix_ms(copy.last_version) for copy in survey.groups}
    # A version is only the fallback: after a clock error it may lie in the future.
    known_ms = written_ms | promotion.complete_ms
    complete_ms = min(known_ms[group] for group in data_groups(topology) if group in written_ms)
    shards = {}
    for copy in copies:
        entries: list[Entry] = []
        for payload in reversed(offline.payloads(opened.log, copy.group, opened.raft_id, copy.last_index)):
            entries.append(decode_entry(payload))
            if version.to_unix_ms(entries[-1].proposed) < complete_ms - partial_transactions.LOOKBACK_MS:
                break
        _, at_end = offline.read(opened.log, opened.state, copy.group, opened.raft_id)
        shards[copy.group] = ShardEnd(at_end, copy.last_version, max(known_ms[copy.group], complete_ms), entries[::-1])
    return Losses(
        complete_ms,
        max(written_ms.values()),
        tuple(partial_transactions.find(shards, topology.deleted_shards)),
        partial_transactions.is_exhaustive(shards.values()),
        _moving(topology, shards),
    )


def _moving(topology: Topology, shards: Mapping[int, ShardEnd]) -> tuple[int, ...]:
    settled = shards.keys() - _handing_over(topology)
    return tuple(
        shard.group
        for shard in topology.shards
        if shard.group in settled and ownership.load(shards[shard.group].state, shard.group).epoch != shard.ranges_since
    )


async def _fetch(config: Config, opened: OpenDirectory, promotion: Promotion) -> Outcome:
    """Wait for the source, however long: it may have decided, so this node's copies must neither be used nor go."""
    port = PeerPort(config, PeerAuthorizer(config, opened.identity, Fence(DiskMetadataCache(opened.state)).seen))
    calls = NodeCalls(port.calls, SystemClock())

    async def ask() -> Outcome:
        return msgspec.json.decode(await calls.read(promotion.source, OUTCOME, promotion.id.encode()), type=Outcome)

    def check_membership(_: RetryCallState) -> None:
        if port.counters.refused_by_peers.get("removed_node"):
            raise RecoveryRefused("it went ahead without this node, which must join again on an empty directory")
        _waits.warning("standby.promotion.waits", source=promotion.source.node_id)

    port.calls.start()
    try:
        return await AsyncRetrying(
            retry=retry_if_exception_type(ThemisServerError),
            before_sleep=check_membership,
            wait=wait_fixed(_ASK_AGAIN_S),
        )(ask)
    finally:
        port.calls.stop()
