"""Offline recovery from quorum loss: surveys a stopped node's data directory and applies a recovery plan to it.

    survey   directory --> Survey                       (on a dry run of the crash recovery)
    apply    1  raft/   write marker P with the plan id, synced: the node cannot start until the plan is applied
             2  data/   apply the logs to the state (`replication.offline`), destroy the discarded replicas
             3  data/   save the new topology and the plan id, synced
             4  raft/   restart the logs and remove P: one write, synced

After a crash at any point the node is either unchanged or accepts only the same plan again.
"""

from __future__ import annotations

import shutil
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from functools import partial
from pathlib import Path
from typing import Final, NamedTuple

from themis_server.admin import join_tokens
from themis_server.clock import SystemClock
from themis_server.config import Encryption
from themis_server.maintenance.constraint_recovery import mark_recovered
from themis_server.metadata.catalog.collection_ids import skip_ids
from themis_server.metadata.recovery.quorum_loss import GroupPlan, Plan, RecoveryRefused, Survey
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology.fencing import NAME as SEEN
from themis_server.metadata.topology.fencing import Fence
from themis_server.metadata.topology.model import KEY, Topology
from themis_server.node.storage.encryption import unlock
from themis_server.node.storage.local_values import DiskMetadataCache
from themis_server.replication import offline
from themis_server.replication.log import Log
from themis_server.replication.offline import LogClosure
from themis_server.replication.snapshot.destroy import destroy
from themis_server.replication.snapshot.recover import recover
from themis_server.security.private_files import sync_directory
from themis_server.statemachine import meta, version
from themis_server.statemachine.commands.command import (
    LeaseEnd,
    MetadataOp,
    MetadataTransaction,
    UnreadableEntry,
    encode_command,
    encode_entry,
)
from themis_server.statemachine.guards import lost_catalog
from themis_server.storage import keys
from themis_server.storage.binding import Binding
from themis_server.storage.databases import Databases, dry_run, open_databases
from themis_server.storage.directory import DERIVED_FOLDERS, DataDirectory, DataDirectoryError, Identity, check_owner
from themis_server.storage.engine import Overlay, Reader
from themis_server.storage.errors import DiskFull, EngineError
from themis_server.storage.promotion_files import PromotionFiles
from themis_server.storage.rocks import RocksEngine

_NO_KEY: Final = Encryption()
_APPLIED: Final = "recovered"

Output = Callable[[str], None]


class OpenDirectory(NamedTuple):
    """The locked data directory of a stopped node."""

    identity: Identity
    log: RocksEngine
    state: RocksEngine

    @property
    def raft_id(self) -> int:
        """The node's Raft id."""
        return self.identity.raft_id


def survey(path: Path, encryption: Encryption = _NO_KEY) -> Survey:
    """Survey the data directory of a stopped node; `encryption` names the key of an encrypted one.

    Raises:
        RecoveryRefused: it is not a data directory, its node is running, a plan is partly applied, or it is damaged.
    """
    with _lock_directory(path, encryption) as (identity, binding), dry_run(path, binding) as databases:
        opened = _recovered(identity, databases)
        pending_plan = opened.log.get(keys.RECOVERY_KEY)
        if pending_plan is not None:
            raise RecoveryRefused(f"plan {pending_plan.decode()} is being applied to {path}: apply it again to resume")
        return survey_directory(opened)


def apply(path: Path, plan: Plan, output: Output, encryption: Encryption = _NO_KEY) -> None:
    """Apply a plan to the data directory of a stopped node. Idempotent, also after a crash.

    Args:
        path: The data directory.
        plan: The plan.
        output: Called with each line of output for the operator.
        encryption: Names the key of an encrypted directory.

    Raises:
        RecoveryRefused: as in `survey`, or the plan does not match the directory's current state. Nothing was changed.
    """
    plan.check()
    with _lock_directory(path, encryption) as (identity, binding):
        node_id = identity.node_id
        with dry_run(path, binding) as databases:
            opened = _recovered(identity, databases)
            if not _has_begun(opened, plan):
                if DiskMetadataCache(opened.state).load(_APPLIED) == plan.plan_id.encode():
                    end_promotion(path)
                    output(f"Plan {plan.plan_id} was applied to {node_id} before: there is nothing to do.")
                    return
                _check(opened, plan)
        local_groups = [group for group in plan.groups if node_id in (group.node, *group.discarded)]
        with closing(open_databases(path, binding)) as databases:
            _apply(_recovered(identity, databases), plan, local_groups)
        end_promotion(path)
        for group in local_groups:
            output(f"{group.name}: {_describe_result(group, node_id)}")
        output(f"Plan {plan.plan_id} is applied to {node_id}. Start it when it is applied to every survivor.")


@contextmanager
def open_directory(path: Path, encryption: Encryption) -> Iterator[OpenDirectory]:
    """Lock and open the data directory of a stopped node; raises `RecoveryRefused`."""
    with _lock_directory(path, encryption) as (identity, binding), closing(open_databases(path, binding)) as databases:
        yield _recovered(identity, databases)


def apply_promotion(path: Path, opened: OpenDirectory, plan: Plan, *, discards_all: bool) -> None:
    """Apply the plan of a promotion, which has kept the node from running since it was made. Idempotent.

    With `discards_all`, the node first loses all replicas and the files derived from them. They were not surveyed, and
    may be ahead of the copies that the plan continues with.
    """
    if not _has_begun(opened, plan) and DiskMetadataCache(opened.state).load(_APPLIED) == plan.plan_id.encode():
        return
    if discards_all:
        for group in Log(opened.log).groups():
            _destroy(opened, group)
        for folder in [path / name for name in DERIVED_FOLDERS if (path / name).exists()]:
            shutil.rmtree(folder)
    _apply(opened, plan, [group for group in plan.groups if group.node == opened.identity.node_id])


def end_promotion(path: Path) -> None:
    """Durably end a node's part in a promotion, if it has one. A plan that an operator applies replaces it."""
    PromotionFiles(path).pending.unlink(missing_ok=True)
    sync_directory(path)


def _recovered(identity: Identity, databases: Databases) -> OpenDirectory:
    recover(*databases)
    return OpenDirectory(identity, *databases)


@contextmanager
def _lock_directory(path: Path, encryption: Encryption) -> Iterator[tuple[Identity, Binding]]:
    try:
        check_owner(path)
        with closing(DataDirectory(path)) as directory:
            identity = directory.existing()
            _, binding = unlock(directory, encryption, SystemClock().unix_ms())
            yield identity, binding
    except DiskFull as full:
        raise RecoveryRefused(f"the disk is full: free some space and run the command again ({full})") from full
    except (DataDirectoryError, EngineError, UnreadableEntry) as error:
        raise RecoveryRefused(str(error)) from error


def survey_directory(opened: OpenDirectory) -> Survey:
    """Survey an open directory; raises `RecoveryRefused`."""
    known = Fence(DiskMetadataCache(opened.state)).seen
    copies = []
    for group in Log(opened.log).groups():
        copy, at_end = offline.read(opened.log, opened.state, group, opened.raft_id)
        copies.append(copy)
        if group == meta.GROUP:
            stored = meta.read(at_end, KEY)
            topology = None if stored is None else topologies.decode(stored.value)
            if topology is not None and (known is None or topology.epoch >= known.epoch):
                known = topology
    if known is None:
        raise RecoveryRefused(f"{opened.identity.node_id} has never been in a cluster: there is nothing to survey")
    return Survey(
        cluster=opened.identity.cluster,
        node_id=opened.identity.node_id,
        raft_id=opened.raft_id,
        instance=opened.identity.instance,
        topology=known,
        groups=tuple(copies),
    )


def _has_begun(opened: OpenDirectory, plan: Plan) -> bool:
    pending_plan = opened.log.get(keys.RECOVERY_KEY)
    if pending_plan is not None and pending_plan != plan.plan_id.encode():
        raise RecoveryRefused(
            f"plan {pending_plan.decode()} is being applied to {opened.identity.node_id}, but this is {plan.plan_id}: "
            "apply that one again to resume"
        )
    return pending_plan is not None


def _check(opened: OpenDirectory, plan: Plan) -> None:
    identity = opened.identity
    found = survey_directory(opened)
    if found.topology.cluster != plan.cluster:
        raise RecoveryRefused(
            f"the plan is for cluster {plan.cluster}, but {identity.node_id} belongs to {found.topology.cluster}"
        )
    if identity.node_id in plan.lost:
        raise RecoveryRefused(f"the plan lists {identity.node_id} as lost: it must not be started again")
    survivor = plan.survivor(identity.node_id)
    if survivor is None or survivor.instance != identity.instance:
        raise RecoveryRefused(f"the plan was made without this directory of {identity.node_id}")
    if survivor.surveyed != found.fingerprint:
        raise RecoveryRefused(
            f"{identity.node_id} has run since it was surveyed, and its data has changed: survey all nodes again "
            "and make a new plan"
        )


def _apply(opened: OpenDirectory, plan: Plan, local_groups: list[GroupPlan]) -> None:
    log, state, me = opened.log, opened.state, opened.raft_id
    begun = Overlay(log)
    begun.put(keys.RECOVERY_KEY, plan.plan_id.encode())
    log.write(begun)
    log.sync()

    local = frozenset(Log(log).groups())
    ended = Overlay(log)
    for group in local_groups:
        ending = LogClosure(group.group, group.term, group.last_index)
        if group.node == opened.identity.node_id and group.action == "rebuilt":
            closing = partial(_closing_entry, group=group.group, topology=plan.topology)
            offline.end_state(log, state, ending, me, closing)
            if plan.promoted_revision and group.group != meta.GROUP:
                forgotten = Overlay(state)
                lost_catalog.forget_after(plan.promoted_revision, group.group, forgotten)
                state.write(forgotten)
            offline.end_log(ended, ending, me)
            continue
        if group.group in local:
            _destroy(opened, group.group)
        if group.node == opened.identity.node_id:
            offline.begin_empty(ended, group.group, group.term, me)

    cache = DiskMetadataCache(state)
    if plan.topology is not None:
        cache.save(SEEN, topologies.encode(plan.topology))
    mark_recovered(cache, plan.plan_id, [group.group for group in plan.groups if group.action == "kept"])
    cache.save(_APPLIED, plan.plan_id.encode())
    ended.delete(keys.RECOVERY_KEY)
    log.write(ended)
    log.sync()


def _destroy(opened: OpenDirectory, group: int) -> None:
    for _ in destroy(opened.log, opened.state, group, Log(opened.log).hard_state(group)):
        pass


def _closing_entry(at_end: Reader, group: int, topology: Topology | None) -> bytes:
    """Return a group's closing log entry; the metadata's sets the new topology and removes leases and join tokens."""
    if group != meta.GROUP or topology is None:
        return b""
    counters = skip_ids(lambda key: None if (stored := meta.read(at_end, key)) is None else stored.value)
    ops = [
        MetadataOp(KEY, topologies.encode(topology)),
        *(MetadataOp(key, value) for key, value in counters.items()),
        *(MetadataOp(key, None) for key in meta.read_prefix(at_end, join_tokens.PREFIX)),
    ]
    ends = [encode_command(LeaseEnd(lease.number)) for lease in meta.leases(at_end)]
    now = version.from_unix_ms(SystemClock().unix_ms())
    return encode_entry(now, [*ends, encode_command(MetadataTransaction((), tuple(ops)))])


def _describe_result(group: GroupPlan, node_id: str) -> str:
    if group.node != node_id:
        return f"this copy is discarded; the group continues from {group.node}"
    if group.action == "empty":
        return "restarts empty, without data"
    return f"continues alone with this copy, which ends at entry {group.last_index} of term {group.last_term}"
