"""The commands that do what a refused or inexact `backup restore` was meant to do."""

from __future__ import annotations

import argparse
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from typing import Any, Final

from themis_server.backup.errors import BackupError
from themis_server.backup.manifest import BackupId
from themis_server.backup.repository import TRANSFERS, Repository
from themis_server.backup.restore_command import KEY_COMMAND_FLAG
from themis_server.backup.selection import Selection, has_dropped
from themis_server.cli.admin.client import AdminError, Client
from themis_server.cli.admin.remedies import command_line, free_name, listed_drops, namespace_path, time_argument

_SEARCHED_MAX: Final = 500
"""How many of the last backups are searched for a drop that was not asked for."""
_NAMESPACES_MAX: Final = 10


class RestoreAdvice:
    """Methods return lines for the operator. They leave out what the cluster or the storage does not confirm."""

    def __init__(self, client: Client, options: argparse.Namespace, selection: Selection) -> None:
        self._client = client
        self._options = options
        self._selection = selection
        namespace, _, collection = (selection.collection or selection.namespace or "").partition("/")
        self._namespace, self._collection = namespace, collection or None
        self._is_latest = options.to is None and options.backup is None

    def from_history(self) -> list[str]:
        """Name the commands of the history that reach the requested time, or take back the last drop."""
        with suppress(AdminError):
            if self._options.to is not None and not self._selection.dropped:
                namespaces = [self._namespace] if self._namespace else self._few_namespaces()
                commands = filter(None, map(self._to_time, namespaces))
                return [f"the history reaches that very time, without a backup: `{one}`" for one in commands]
            if self._is_latest and self._namespace and (command := self._undo()):
                return [f"the history still has the one that was dropped, and brings it back at once: `{command}`"]
        return []

    def _few_namespaces(self) -> list[str]:
        page = self._client.get(f"/namespaces?limit={_NAMESPACES_MAX + 1}")
        return [one["name"] for one in page["items"]] if len(page["items"]) <= _NAMESPACES_MAX else []

    def _preview(self, namespace: str, verb: str, body: dict[str, Any]) -> Any:
        return self._client.request("POST", f"{namespace_path(namespace)}/history/{verb}", body | {"dry_run": True})

    def _to_time(self, namespace: str) -> str | None:
        time, collection, new_name = time_argument(self._options.to), self._collection, self._selection.new_name
        try:
            preview = self._preview(
                namespace, "revert", {"to": time} | ({"collections": [collection]} if collection else {})
            )
        except AdminError:
            return None
        flags = ["--to", time, *(["--collection", collection] if collection else [])]
        if new_name is None:
            return command_line(self._options, "history", "revert", namespace, *flags)
        if not preview.get("restored"):
            return command_line(self._options, "history", "copy", namespace, *flags, "--as", new_name)
        # A copy cannot reach a dropped collection, and a revert of a namespace would change the others.
        return collection and command_line(self._options, "history", "revert", namespace, *flags, "--as", new_name)

    def _undo(self) -> str | None:
        namespace, collection = self._namespace, self._collection
        drops = listed_drops(self._client, namespace, collection)
        drop = next((one for one in drops if (one["operation"] == "drop_namespace") == (collection is None)), None)
        if drop is None or not drop["complete"]:
            return None
        for new_name in dict.fromkeys([self._selection.new_name, self._free_name("dropped")]):
            body = {"write_id": drop["write_id"]} | ({} if new_name is None else {"new_name": new_name})
            preview = self._preview(namespace, "undo", body)
            if preview.get("restored") and not preview["conflict_count"]:
                flags = [] if new_name is None else ["--as", new_name]
                return command_line(self._options, "history", "undo", namespace, drop["write_id"], *flags)
        return None

    def of_dropped(self, repository: Repository, backups: list[BackupId]) -> list[str]:
        """Name the restore of an earlier collection or namespace of the same name. `backups` are oldest first."""
        if self._selection.dropped or not self._namespace or not self._is_latest:
            return []

        def has_it(backup: BackupId) -> bool:
            return has_dropped(repository.manifest(backup), self._selection)

        with suppress(AdminError, BackupError), ThreadPoolExecutor(TRANSFERS) as pool:
            if any(pool.map(has_it, backups[-_SEARCHED_MAX:])):
                command = self._restore("--dropped", "--as", self._free_name("dropped"))
                return [f"an earlier {self._selection.title} was dropped or replaced; to get that one: `{command}`"]
        return []

    def for_taken_name(self, repository: Repository, backups: list[BackupId], chosen: BackupId) -> list[str]:
        """Name the ways to restore although a name is in use. `chosen` is the backup that was to be restored."""
        selection, flags = self._selection, ["--backup", str(chosen), *["--dropped"] * self._selection.dropped]
        lines = self.of_dropped(repository, backups)
        if not lines and not selection.dropped and len(backups) > _SEARCHED_MAX and self._namespace:
            lines.append("if an earlier one of that name was dropped, add --dropped to get that one")
        what = "the dropped one" if selection.dropped else f"what backup {chosen} has"
        if self._namespace:
            with suppress(AdminError):
                lines.append(f"to copy {what}: `{self._restore(*flags, '--as', self._free_name('restored'))}`")
        flags += [] if selection.new_name is None else ["--as", selection.new_name]
        return [*lines, f"to replace the live data with {what}: `{self._restore(*flags, '--overwrite')}`"]

    def _free_name(self, suffix: str) -> str:
        return free_name(self._client, self._namespace, self._collection, suffix)

    def _restore(self, *flags: str) -> str:
        options, words = self._options, list[str]()
        for name in ("collection", "namespace", *["history"] * ("--backup" not in flags)):
            words += [] if (value := getattr(options, name)) is None else [f"--{name}", value]
        words += flags
        for name in ("without_expiry", "with_access", "without_access"):
            words += [f"--{name.replace('_', '-')}"] * getattr(options, name)
        words += [word for file in options.backup_key_file or () for word in ("--backup-key-file", file)]
        command = command_line(options, "backup", "restore", options.destination, *words)
        return f"{command} {KEY_COMMAND_FLAG}" if options.backup_key_command else command
