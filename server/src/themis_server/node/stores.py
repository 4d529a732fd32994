"""Opens a node's storage: the data directory, the log and state databases, the entity cache and the disk monitor."""

from __future__ import annotations

from dataclasses import dataclass

from themis_server.cache.entities import CoherentEngine, EntityCache
from themis_server.clock import Clock
from themis_server.config import Config
from themis_server.node.encryption import unlock
from themis_server.observability.instruments import Instruments
from themis_server.observability.log import get_logger
from themis_server.security.data_keys import DataKeys
from themis_server.security.keyring import Keyring
from themis_server.storage import keys
from themis_server.storage.directory import ENCRYPTED_FORMAT, FORMAT, DataDirectory, DataDirectoryError, Identity
from themis_server.storage.engine import Engine, EngineError, Overlay
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.space import DiskSpace
from themis_server.storage.tuning import Role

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

    @property
    def keys(self) -> DataKeys | None:
        """The data keys of an encrypted node."""
        return None if self.keyring is None else self.keyring.keys

    def close(self, instruments: Instruments) -> None:
        """Sync the state and close everything; errors, such as a full disk, are only logged.

        No data is lost: the log retains every entry until the state that contains it has been synced.
        """
        instruments.rocksdb.forget("raft")
        instruments.rocksdb.forget("data")
        for step in (self.state.sync, self.state.close, self.log.close):
            try:
                step()
            except EngineError as error:
                _log.warning("storage.close.failed", why=str(error))
        self.directory.close()


def open_stores(config: Config, clock: Clock, instruments: Instruments, *, max_open_files: int | None = None) -> Stores:
    """Open a node's directory and databases; raises `DataDirectoryError` or `EngineError`.

    Args:
        config: The node's configuration.
        clock: The clock.
        instruments: Exports the databases' statistics.
        max_open_files: The open file limit of each database; None for the configured one.
    """
    max_open_files = max_open_files or config.storage.max_open_files
    directory = DataDirectory(config.node.data_path)
    try:
        keyring, binding = unlock(directory, config.encryption, clock.unix_ms())
    except DataDirectoryError:
        directory.close()
        raise
    if keyring is not None and keyring.is_recovering:
        _log.warning("encryption.recovery_key.used", why="the configured key is the recovery key, not the master key")
    format_ = FORMAT if keyring is None else ENCRYPTED_FORMAT
    configured = Identity(
        format_, config.node.id, config.node.cluster, config.shards.count, config.shards.virtual_nodes
    )
    identity = directory.identify(configured)
    for name, setting in (("shards", "count"), ("virtual_nodes", "virtual_nodes")):
        if getattr(identity, name) != getattr(configured, name):
            _log.warning(
                "config.ignored",
                setting=f"shards.{setting}",
                configured=getattr(configured, name),
                fixed_at_first_start=getattr(identity, name),
            )
    storage = config.storage
    log = RocksEngine(
        directory.path / "raft",
        Role.LOG,
        write_buffer_bytes=storage.write_buffer_bytes,
        max_open_files=max_open_files,
        binding=binding,
    )
    if log.truncated_bytes:
        _log.warning(
            "log.tail.cut", bytes=log.truncated_bytes, why="torn by a power failure; no write in it was acknowledged"
        )
    if log.get(keys.RECOVERY_KEY) is not None:
        log.close()
        directory.close()
        raise DataDirectoryError(
            f"a recovery plan is only partly applied to {directory.path}: run `themis-server recover apply` "
            "with the same plan to resume"
        )
    state = RocksEngine(
        directory.path / "data",
        Role.STATE,
        block_cache_bytes=storage.block_cache_bytes,
        write_buffer_bytes=storage.write_buffer_bytes,
        max_open_files=max_open_files,
        binding=binding,
    )
    cache = EntityCache(state, storage.entity_cache_bytes, storage.index_filter_bytes)
    instruments.rocksdb.watch("raft", log.property)
    instruments.rocksdb.watch("data", state.property)
    space = DiskSpace(directory.path, storage.disk_reserve_bytes, clock.monotonic_s)
    return Stores(directory, identity, log, state, cache, CoherentEngine(state, cache), space, keyring)


class DiskMetadataCache:
    """A `metadata.local_cache.LocalCache` in the node's state database.

    Every save is synced: fencing depends on it surviving a power failure.
    """

    def __init__(self, engine: Engine) -> None:
        self._engine = engine

    def load(self, name: str) -> bytes | None:
        """Return what was saved under a name, None if nothing was."""
        return self._engine.get(_key(name))

    def save(self, name: str, data: bytes) -> None:
        """Durably replace a value."""
        overlay = Overlay(self._engine)
        overlay.put(_key(name), data)
        self._engine.write(overlay)
        self._engine.sync()


def _key(name: str) -> bytes:
    return keys.TOPOLOGY_KEY + name.encode()
