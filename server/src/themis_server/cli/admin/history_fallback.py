"""Completes the backup command in a refusal of the history.

The node names only the backup, since an admin of one namespace need not know the destination. This command knows what
was asked for, and looks up the rest with the rights of its caller.
"""

from __future__ import annotations

import argparse
import re
import shlex
from collections.abc import Callable
from contextlib import suppress
from datetime import datetime, timedelta
from typing import Any, Final, NamedTuple

from themis_server.backup.restore_command import KEY_COMMAND_FLAG
from themis_server.cli.admin.client import AdminError, Client, ResponseError
from themis_server.cli.admin.remedies import command_line, exists, free_name, listed_drops, time_argument

_UNKNOWN: Final = "DESTINATION"
_NAMED: Final = re.compile(rf"`themis-admin backup (?P<verb>restore|list) {_UNKNOWN}(?P<flags>[^`]*)`")


class _Source(NamedTuple):
    """Where the scheduled backups are, and the flag for their key as the shell needs it."""

    destination: str = _UNKNOWN
    key_flag: str = ""


def naming_backups(verb: Callable[[Client, argparse.Namespace], int]) -> Callable[[Client, argparse.Namespace], int]:
    """Return a subcommand of `history` whose refusals name whole commands."""

    def run(client: Client, options: argparse.Namespace) -> int:
        try:
            return verb(client, options)
        except AdminError as error:
            if (named := _NAMED.search(message := str(error))) is None:
                raise
            with suppress(AdminError):  # the refusal is the error to report
                if clause := _for_lost_drop(client, options):
                    message = message[: named.start()].rpartition("; ")[0] + clause
                else:
                    message = _completed(client, options, message)
            raise AdminError(message) from None

    return run


def _completed(client: Client, options: argparse.Namespace, message: str) -> str:
    def complete(named: re.Match[str]) -> str:
        flags = named["flags"].split()
        source = _source(client, flags)
        if named["verb"] == "list":
            return f"`{shlex.join(['themis-admin', 'backup', 'list', source.destination])}{source.key_flag}`"
        return _restores(options, source, [[*flags, *part] for part in _parts(client, options)])

    message = _NAMED.sub(complete, message)
    message += "; --overwrite loses all that was written since the backup" * (" --overwrite" in message)
    return message + f"; {_UNKNOWN} is the folder or the bucket of the backups" * (f" {_UNKNOWN}" in message)


def _restores(options: argparse.Namespace, source: _Source, flags: list[list[str]]) -> str:
    lines = [command_line(options, "backup", "restore", source.destination, *one) + source.key_flag for one in flags]
    return f"`{' && '.join(lines)}`"


def _source(client: Client, flags: list[str]) -> _Source:
    """Return the source of the backup that some flags name, or else of the last one."""
    try:
        items: list[Any] = [one for one in client.get("/api/admin/backups")["items"] if "restore_command" in one]
    except ResponseError:  # the caller is no operator
        return _Source()
    if not items:
        return _Source()
    command = next((one for one in items if one["backup_id"] in flags), items[0])["restore_command"]
    _, _, _, destination, *rest = shlex.split(command)
    if "--backup-key-file" in rest:
        return _Source(destination, f" {shlex.join(rest[-2:])}")
    return _Source(destination, f" {KEY_COMMAND_FLAG}" * command.endswith(KEY_COMMAND_FLAG))


def _parts(client: Client, options: argparse.Namespace) -> list[list[str]]:
    """Return the flags of the restores that come closest to a request. Only a whole revert may replace live data."""
    namespace, named = options.namespace, getattr(options, "collection", None)
    is_whole_revert = not hasattr(options, "write_id") and not getattr(options, "where", None)
    parts = []
    for name in named if isinstance(named, list) else [named]:
        if (new_name := getattr(options, "new_name", None)) is None and not is_whole_revert:
            new_name = free_name(client, namespace, name, "before")
        selection = ["--namespace", namespace] if name is None else ["--collection", f"{namespace}/{name}"]
        parts.append([*selection, *(["--overwrite"] if new_name is None else ["--as", new_name])])
    return parts


def _for_lost_drop(client: Client, options: argparse.Namespace) -> str:
    """Return the clause for an undo of a drop, whose last writes only `--dropped` has; "" for any other request."""
    if (write_id := getattr(options, "write_id", None)) is None:
        return ""
    namespace, source = options.namespace, _source(client, [])
    drops = listed_drops(client, namespace)
    ids = [one["write_id"] for one in drops]
    if write_id not in ids or source == _Source():
        return ""
    drop, flags = drops[ids.index(write_id)], ["--dropped"]
    names = [one["collection"] for one in drop["collections"]]
    if later := [
        one for one in drops[: ids.index(write_id)] if any([of["collection"] in names for of in one["collections"]])
    ]:
        flags += ["--to", time_argument(datetime.fromisoformat(later[-1]["time"]) - timedelta(milliseconds=1))]
    parts = []
    for name in [None] if drop["operation"] == "drop_namespace" else names:
        selection = ["--namespace", namespace] if name is None else ["--collection", f"{namespace}/{name}"]
        is_taken = exists(client, namespace, name)
        new_name = options.new_name or (free_name(client, namespace, name, "dropped") if is_taken else None)
        parts.append([*selection, *flags, *([] if new_name is None else ["--as", new_name])])
    return f"; to take it from the backups: {_restores(options, source, parts)}"
