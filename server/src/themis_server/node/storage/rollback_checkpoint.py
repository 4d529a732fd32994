"""Checkpoints a single-node cluster's data before an upgrade changes it, so that the upgrade can be rolled back.

A larger cluster can roll back as long as one node still runs the previous release. A single node has no such fallback,
so its first start on a new release creates `before-RELEASE/` in the data directory: a complete data directory made of
hard links to the database files. It takes little space at first, and grows as those files are rewritten.
"""

from __future__ import annotations

import shutil
from pathlib import Path

from themis_server import __version__
from themis_server.metadata.topology import releases
from themis_server.metadata.topology.model import Topology
from themis_server.node.storage.encryption import CHECKPOINT_PREFIX
from themis_server.node.storage.stores import Stores
from themis_server.observability.log import get_logger
from themis_server.portability import sync_path
from themis_server.security.private_files import write_private
from themis_server.storage.directory import DataDirectoryError
from themis_server.storage.errors import EngineError

_PARTIAL = "before.partial"
_IDENTITY = "node.json"
_KEPT_FILES = ("tls", "first-login", "audit")
_log = get_logger(__name__)


def checkpoint_before_upgrade(stores: Stores, seen: Topology | None) -> None:
    """Create the checkpoint if this start upgrades a single-node cluster.

    Args:
        stores: The databases, not yet written to by this release.
        seen: The last topology that the node has seen; None if the node is new.

    Raises:
        DataDirectoryError: the checkpoint failed. Nothing was changed, and the previous release can still be used.
    """
    if seen is None or len(seen.nodes) > 1 or releases.at_least(seen.release, __version__):
        return
    data_path = stores.directory.path
    if stores.began_short:
        _log.warning("upgrade.way_back.skipped", why="the disk is full, and the copy would keep deleted data")
        return
    checkpoint = data_path / f"{CHECKPOINT_PREFIX}{releases.common([__version__])}"
    if checkpoint.exists() and releases.at_least(seen.nodes[0].version, __version__):
        return  # an earlier start of this release was interrupted, and may have changed the data
    try:
        _write_checkpoint(stores, data_path, checkpoint)
    except (EngineError, OSError) as error:
        raise DataDirectoryError(
            f"{data_path} was written by release {seen.release}, and cannot be checkpointed before this release "
            f"changes it: {error}"
        ) from error
    _log.info("upgrade.way_back.kept", path=str(checkpoint), release=seen.release)


def _write_checkpoint(stores: Stores, data_path: Path, checkpoint: Path) -> None:
    partial = data_path / _PARTIAL
    shutil.rmtree(partial, ignore_errors=True)
    partial.mkdir(mode=0o700)
    stores.state.checkpoint(partial / "data")  # state first: the log may be ahead of the state, but not behind it
    stores.log.checkpoint(partial / "raft")
    shutil.copyfile(data_path / _IDENTITY, partial / _IDENTITY)
    sync_path(partial / _IDENTITY)
    if (keyring := stores.keyring) is not None:
        write_private(partial / keyring.path.name, keyring.path.read_bytes())
    _keep_files(data_path, partial)
    sync_path(partial)
    remove_checkpoints(data_path)
    partial.rename(checkpoint)
    sync_path(data_path)


def _keep_files(data_path: Path, partial: Path) -> None:
    """Copy what cannot be rebuilt from the databases: the CA that clients trust, and the audit log."""
    for name in _KEPT_FILES:
        source, target = data_path / name, partial / name
        if source.is_dir():
            shutil.copytree(source, target)
            for file in target.iterdir():
                sync_path(file)
        elif source.exists():
            shutil.copy(source, target)
        else:
            continue
        sync_path(target)


def remove_checkpoints(data_path: Path) -> None:
    """Remove the rollback checkpoints of a data directory, if any, to free their space."""
    for checkpoint in data_path.glob(f"{CHECKPOINT_PREFIX}*"):
        shutil.rmtree(checkpoint, ignore_errors=True)
        _log.info("upgrade.way_back.removed", path=str(checkpoint))
