"""The way back of a node that is a cluster by itself: its data as it was before a new release changed it.

A cluster goes back while one of its nodes still runs the release before. A node alone is its own last one, so before
its first start with a new release changes anything it keeps `before-RELEASE/` in its data directory: a data directory
of its own, of hard links to the databases' files. It takes no space at first, and more as they are rewritten.
"""

from __future__ import annotations

import os
import shutil
from pathlib import Path

from themis_server import __version__
from themis_server.metadata import releases
from themis_server.metadata.topology import Topology
from themis_server.node.stores import Stores
from themis_server.observability.log import get_logger
from themis_server.storage.directory import DataDirectoryError
from themis_server.storage.engine import EngineError

_KEPT = "before-"
_PARTIAL = "before.partial"
_IDENTITY = "node.json"
_log = get_logger(__name__)


def keep(stores: Stores, seen: Topology | None) -> None:
    """Keep the data as it is, if this start goes on to a newer release and there is no other node to go back with.

    Args:
        stores: The databases, to which this release has written nothing yet.
        seen: The topology that the node has seen last; None if it is new.

    Raises:
        DirectoryRefused: it cannot be kept. Nothing is changed, and the release before goes on with it.
    """
    if seen is None or len(seen.nodes) > 1 or releases.at_least(seen.release, __version__):
        return
    home = stores.directory.path
    kept = home / f"{_KEPT}{releases.common([__version__])}"
    if kept.exists() and releases.at_least(seen.nodes[0].version, __version__):
        return  # an earlier start of this release was cut off, and has changed something since
    try:
        _keep(stores, home, kept)
    except (EngineError, OSError) as error:
        raise DataDirectoryError(
            f"{home} was written by release {seen.release}, and cannot be kept so before this release changes it: "
            f"{error}"
        ) from error
    _log.info("upgrade.way_back.kept", path=str(kept), release=seen.release)


def _keep(stores: Stores, home: Path, kept: Path) -> None:
    partial = home / _PARTIAL
    shutil.rmtree(partial, ignore_errors=True)
    partial.mkdir(mode=0o700)
    stores.state.checkpoint(partial / "data")  # first: the log may be ahead of the state, and not behind it
    stores.log.checkpoint(partial / "raft")
    shutil.copyfile(home / _IDENTITY, partial / _IDENTITY)
    _sync(partial / _IDENTITY)
    _sync(partial)
    let_go(home)
    partial.rename(kept)
    _sync(home)


def let_go(home: Path) -> None:
    """Remove what was kept in a data directory, if anything was: the way back is given up for the space it takes."""
    for kept in home.glob(f"{_KEPT}*"):
        shutil.rmtree(kept, ignore_errors=True)
        _log.info("upgrade.way_back.removed", path=str(kept))


def _sync(path: Path) -> None:
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)
