"""Marks the directories of a machine's removed processes, so that its supervisor need not open a database to know."""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path

from themis_server.config.processes import REMOVED_MARKER, is_removed, stored_processes
from themis_server.ids import PROCESS_LABEL, process_label
from themis_server.metadata.topology.model import Topology
from themis_server.storage.directory import DataDirectoryError, read_identity


def mark_removed(data_path: Path, topology: Topology) -> None:
    """Mark those that `topology` lists as removed: this node's own, or for a first process those inside it."""
    if not topology.removed:
        return
    inside = [data_path / process_label(number) for number in stored_processes(data_path)]
    for path in [data_path] if PROCESS_LABEL.fullmatch(data_path.name) else inside:
        # Without the marker, a start with fewer processes is refused and says what to do.
        with suppress(DataDirectoryError, OSError):
            if not is_removed(path) and read_identity(path).instance in topology.removed:
                (path / REMOVED_MARKER).touch(mode=0o600)
