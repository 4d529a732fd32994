"""Opens a node's storage: the data directory, the log and state databases, the entity cache and the disk monitor."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import ExitStack, closing
from dataclasses import dataclass
from typing import TypeAlias

from msgspec.structs import replace

from themis_server.cache.entities import CoherentEngine, EntityCache
from themis_server.clock import Clock
from themis_server.config import Config
from themis_server.node.storage.encryption import unlock, update_recovery_key
from themis_server.node.storage.local_values import DiskMetadataCache, restore_spare_copy
from themis_server.node.storage.lost_state import can_rebuild_state
from themis_server.node.storage.start_room import make_room
from themis_server.observability.instruments import Instruments
from themis_server.observability.log import get_logger
from themis_server.replication.snapshot.recover import recover
from themis_server.security.data_keys import DataKeys
from themis_server.security.keyring import Keyring
from themis_server.storage import keys, watermark
from themis_server.storage.databases import Databases, dry_run, open_databases
from themis_server.storage.directory import (
    ENCRYPTED_FORMAT,
    FORMAT,
    DamagedDirectoryError,
    DataDirectory,
    DataDirectoryError,
    Identity,
)
from themis_server.storage.errors import CorruptionError, EngineError
from themis_server.storage.garbage import GarbageLedger
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.space import DiskSpace
from themis_server.storage.tuning import Role
from themis_server.worker.bulk.pool import BulkPool

StartCheck: TypeAlias = Callable[[Config, Identity, Databases, DataKeys | None], None]

_log = get_logger(__name__)


@dataclass(frozen=True)
class Stores:
    """The opened storage of a node; `close` it last."""

    directory: DataDirectory
    identity: Identity
    log: RocksEngine
    state: RocksEngine
    cache: EntityCache
    coherent: CoherentEngine
    """The state database for writers; it keeps the entity cache coherent."""
    space: DiskSpace
    keyring: Keyring | None
    """None unless the node is encrypted."""
    local: DiskMetadataCache
    bulk: BulkPool
    began_short: bool
    """Whether the start found the disk below its reserve, or too full to recover the databases."""

    @property
    def keys(self) -> DataKeys | None:
        """The data keys of an encrypted node."""
        return None if self.keyring is None else self.keyring.keys

    def recover_snapshots(self) -> None:
        """Complete the installations and removals of replicas that a crash interrupted."""
        recovered = recover(self.log, self.state, can_repair=True, is_state_lost=self.state.is_lost)
        if recovered.installed or recovered.removed or recovered.discarded:
            _log.info(
                "snapshots.recovered",
                installed=list(recovered.installed),
                removed=list(recovered.removed),
                discarded=len(recovered.discarded),
            )

    def close(self, instruments: Instruments) -> None:
        """Sync the state and close everything; errors, such as a full disk, are only logged.

        No data is lost: the log retains every entry until the state that contains it has been synced.
        """
        self.bulk.close()
        instruments.rocksdb.forget("raft")
        instruments.rocksdb.forget("data")
        for step in (self.local.write_spare_copy, self.state.sync, self.state.close, self.log.close):
            try:
                step()
            except EngineError as error:
                _log.warning("storage.close.failed", why=str(error))
        self.directory.close()


def open_stores(
    config: Config,
    clock: Clock,
    instruments: Instruments,
    *,
    max_open_files: int | None = None,
    check: StartCheck | None = None,
    can_repair: bool = False,
) -> Stores:
    """Open a node's directory and databases; raises `DataDirectoryError` or `EngineError`.

    Args:
        config: The node's configuration.
        clock: The clock.
        instruments: Exports the databases' statistics.
        max_open_files: The open file limit of the state; None for the configured one.
        check: Gets a dry run of existing databases. If it raises, no data file has changed.
        can_repair: Whether the caller rebuilds a state that `is_lost` from the peers.
    """
    try:
        with ExitStack() as on_failure:
            directory = on_failure.enter_context(closing(DataDirectory(config.node.data_path)))
            stores = _open(
                directory, config, clock, max_open_files or config.storage.max_open_files, check, can_repair=can_repair
            )
            on_failure.pop_all()
    except (CorruptionError, DamagedDirectoryError) as error:
        raise DamagedDirectoryError(f"{error}\n{_remedy(config)}") from error
    instruments.rocksdb.watch("raft", stores.log.property)
    instruments.rocksdb.watch("data", stores.state.property)
    return stores


def _remedy(config: Config) -> str:
    put_back = "Put the original files back, if you have them."
    restore = "start a node on an empty directory, and restore a backup with `themis-admin backup restore`."
    if not config.peer.enabled:
        return f"{put_back} Otherwise {restore}"
    successor = "" if config.cluster.seeds else " NEW_NAME"
    return (
        f"{put_back} Otherwise rebuild the node from its peers: run `themis-admin replace-node {config.node.id}"
        f"{successor}`, and start it on an empty directory as that command says. "
        f"If it is the only node, {restore}"
    )


def _open(
    directory: DataDirectory,
    config: Config,
    clock: Clock,
    max_open_files: int,
    check: StartCheck | None,
    *,
    can_repair: bool,
) -> Stores:
    keyring, binding = unlock(directory, config.encryption, clock.unix_ms())
    if keyring is not None and keyring.is_recovering:
        _log.warning("encryption.recovery_key.used", why="the configured key is the recovery key, not the master key")
    format_ = FORMAT if keyring is None else ENCRYPTED_FORMAT
    configured = Identity(
        format_,
        config.node.id,
        config.node.cluster,
        config.shards.count,
        config.shards.virtual_nodes,
        has_own_raft_id=bool(config.cluster.seeds),
    )
    identity = directory.identify(configured)
    if identity.virtual_nodes != configured.virtual_nodes:
        _log.warning(
            "config.ignored",
            setting="shards.virtual_nodes",
            configured=configured.virtual_nodes,
            fixed_at_first_start=identity.virtual_nodes,
        )
    storage = replace(config.storage, max_open_files=max_open_files)
    state_damage, began_short = "", False
    if not directory.is_new:
        began_short = make_room(directory.path, binding, storage.disk_reserve_bytes)
        with ExitStack() as opened:
            try:
                databases = opened.enter_context(dry_run(directory.path, binding, storage))
            except CorruptionError as error:
                if not (can_repair and can_rebuild_state(config, directory.path, binding, storage)):
                    raise
                state_damage = str(error)
                databases = opened.enter_context(dry_run(directory.path, binding, storage, is_state_lost=True))
                restore_spare_copy(databases.state, databases.log)
            if databases.log.get(keys.RECOVERY_KEY) is not None:
                raise DataDirectoryError(
                    f"a recovery plan is only partly applied to {directory.path}: run `themis-server recover apply` "
                    "with the same plan to resume"
                )
            if check is not None:
                check(config, identity, databases, binding.keys)
        for database in [directory.path / role.value for role in Role]:
            if watermark.read(database) is None:
                _log.warning(
                    "storage.watermark.missing",
                    path=str(watermark.path_of(database)),
                    why="this start cannot tell whether the log was truncated; expected once after an upgrade to 0.5",
                )
    if keyring is not None:
        update_recovery_key(keyring, config.encryption)
    log, state = open_databases(directory.path, binding, storage, is_state_lost=bool(state_damage))
    if state_damage:
        restore_spare_copy(state, log)
        state.damage.report(state_damage)
    if log.truncated_bytes:
        _log.warning(
            "log.tail.cut", bytes=log.truncated_bytes, why="torn by a power failure; no write in it was acknowledged"
        )
    state.run_files.remove_temporary()
    state.garbage = GarbageLedger(state)
    cache = EntityCache(state, storage.entity_cache_bytes, storage.index_filter_bytes)
    space = DiskSpace(directory.path, storage.disk_reserve_bytes, clock.monotonic_s)
    return Stores(
        directory,
        identity,
        log,
        state,
        cache,
        CoherentEngine(state, cache),
        space,
        keyring,
        DiskMetadataCache(state, log),
        BulkPool(state),
        began_short,
    )
