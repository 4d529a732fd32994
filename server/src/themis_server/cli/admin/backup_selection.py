"""Which part of a backup `themis-admin backup restore` takes."""

from __future__ import annotations

import argparse
import math
import sys
from collections.abc import Sequence
from contextlib import suppress

from themis_server.backup.errors import BackupError
from themis_server.backup.manifest import BackupId
from themis_server.backup.repository import Repository
from themis_server.backup.selection import Selection, has_dropped, locate
from themis_server.cli.admin.client import AdminError


def selection_of(options: argparse.Namespace) -> Selection:
    """Return what the flags select."""
    selection = Selection(
        collection=options.collection,
        namespace=options.namespace,
        new_name=options.new_name,
        without_expiry=options.without_expiry,
        with_access=options.with_access,
        without_access=options.without_access,
        dropped=options.dropped,
        dropped_until_ms=round(options.to.timestamp() * 1000) if options.dropped and options.to else math.inf,
    )
    if selection.is_everything and (options.dropped or options.new_name is not None):
        raise AdminError(f"{'--dropped' if options.dropped else '--as'} needs --collection or --namespace")
    return selection


def find_selection(
    repository: Repository, history: Sequence[BackupId], chosen: BackupId, selection: Selection
) -> BackupId:
    """Return the backup with the selection, and point out a drop that followed the chosen one."""
    if chosen != history[-1] and not selection.is_everything:
        following = history[history.index(chosen) + 1]
        with suppress(BackupError):  # this restore does not need that backup
            if has_dropped(repository.manifest(following), selection):
                remedy = f"--dropped --backup {following} restores it with its last writes"
                print(f"note: the {selection.title} was dropped before the next backup; {remedy}", file=sys.stderr)
    return locate(repository, history, chosen, selection)
