"""The checks that may refuse a start. They get a dry run of the databases, so a refusal changes no data file."""

from __future__ import annotations

from themis_server.config import Config
from themis_server.errors import StartRefusedError
from themis_server.metadata.catalog import access
from themis_server.metadata.topology import transitions
from themis_server.metadata.topology.fencing import Fence
from themis_server.metadata.topology.model import Topology
from themis_server.node.membership import upgrade_gate
from themis_server.node.membership.peer_port import PeerAuthorizer, PeerPort
from themis_server.node.membership.removed_processes import mark_removed
from themis_server.node.metadata.external_store import check_store_kind, configured_etcd
from themis_server.node.replicas.manager import GroupFactory
from themis_server.node.startup import first_start
from themis_server.node.storage.local_values import DiskMetadataCache
from themis_server.peer.listener import check_address
from themis_server.replication import offline
from themis_server.replication.log import Log
from themis_server.replication.snapshot.recover import recover
from themis_server.security.data_keys import DataKeys
from themis_server.statemachine import meta
from themis_server.storage import file_swap
from themis_server.storage.databases import Databases
from themis_server.storage.directory import DamagedDirectoryError, Identity


def check_start(config: Config, identity: Identity, databases: Databases, keys: DataKeys | None) -> None:
    """Raise what the start of an existing node would, as far as that is known without the cluster."""
    recover(*databases, can_repair=True, is_state_lost=databases.state.is_lost)
    log, local, me = Log(databases.log), DiskMetadataCache(databases.state, databases.log), identity.raft_id
    seen, groups = Fence(local).seen, log.groups()
    check_store_kind(config, seen, groups)
    configured_etcd(config)
    if seen is not None and (why := upgrade_gate.unfinalized(seen)) is not None:
        raise StartRefusedError(f"node {config.node.id!r} cannot start with {config.node.data_dir}: {why}")
    authorizer = PeerAuthorizer(config, identity, seen)
    if config.peer.enabled:
        PeerPort(config, authorizer)
        check_address(config.peer.host, config.peer.port)
    if seen is not None:
        mark_removed(config.node.data_path, seen)
        _check_membership(config, identity, seen)
    factory = GroupFactory(log, databases.state, me, config.raft)
    if seen is None or len(seen.nodes) > 1 or file_swap.is_marked_damaged(databases.state.path):
        factory.recover_all(can_repair=seen is not None, is_state_lost=databases.state.is_lost)
    else:  # a single node applies its whole log before it serves
        for group in groups:
            _, at_end = offline.read(databases.log, databases.state, group, me)
            if group == meta.GROUP:
                mode = meta.read_prefix(at_end, "").get(access.MODE)  # the start reads all of it
                first_start.check_exposure(config, local, access.decode_mode(None if mode is None else mode.value))
    if seen is not None and not groups:
        factory.create_empty(meta.GROUP)  # raises if the state has outlived the whole log
    first_start.prepare_certificate(config, keys)  # last, since it may renew one


def _check_membership(config: Config, identity: Identity, seen: Topology) -> None:
    if identity.instance in seen.removed:
        raise StartRefusedError(transitions.node_removed(identity.node_id).detail)
    entry = seen.node(identity.node_id)
    if entry is not None and entry.instance and entry.instance != identity.instance:
        raise DamagedDirectoryError(
            f"{config.node.data_path / 'node.json'} has the instance {identity.instance!r}, but the databases beside "
            f"it belong to {entry.instance!r}"
        )
    if entry is not None and entry.raft_id != identity.raft_id:
        raise DamagedDirectoryError(
            f"{config.node.data_path / 'node.json'} gives the Raft id {identity.raft_id}, but the databases beside it "
            f"belong to {entry.raft_id}"
        )
