"""Declares `themis-admin backup`."""

from __future__ import annotations

import argparse
from collections.abc import Callable

from themis_server._generated.time_arguments import TIME_HELP, parse_time
from themis_server.cli.admin import backup
from themis_server.cli.admin.arguments import Actions, add_api_command, add_output_flag
from themis_server.cli.admin.backup_choice import GAP_MAX_S
from themis_server.cli.admin.backup_keys import add_key_flags
from themis_server.cli.admin.confirmation import add_yes_flag


def add_commands(commands: Actions) -> None:
    """Declare the subcommands."""
    group = commands.add_parser("backup", help="create, list, verify and restore backups", allow_abbrev=False)
    actions = group.add_subparsers(title="commands", metavar="COMMAND", required=True)

    def add_offline(name: str, summary: str, offline: Callable[[argparse.Namespace], int]) -> argparse.ArgumentParser:
        command = actions.add_parser(name, help=summary, description=summary, allow_abbrev=False)
        add_output_flag(command)
        command.set_defaults(offline=offline)
        return command

    create = add_api_command(actions, "create", "back up the running cluster", backup.create)
    add_api_command(actions, "request", "take the next scheduled backup now; an operator may", backup.request)
    listing = add_offline("list", "list the backups at a destination", backup.list_backups)
    verify = add_offline("verify", "check every file of the backups at a destination", backup.verify)
    restore = add_api_command(actions, "restore", "restore a backup, or resume its restore", backup.restore)
    delete = add_yes_flag(add_offline("delete", "delete a backup, or those of one history", backup.delete))
    doomed = delete.add_mutually_exclusive_group(required=True)
    doomed.add_argument("--backup", metavar="ID", help="delete this backup and those that build on it")
    for flags in (doomed, restore):
        summary = "a history as `list` names it, or the id of its cluster"
        flags.add_argument("--history", metavar="NAME", help=summary)
    for command in (create, listing, verify, restore, delete):
        command.add_argument("destination", metavar="DESTINATION", help="folder on this machine, or s3://BUCKET/PREFIX")
        add_key_flags(command, is_reading=command is not create)
    create.add_argument("--incremental", action="store_true", help="store only the changes since the last backup")
    verify.add_argument("--backup", metavar="ID", help="check only this backup and those that it builds on")
    which = restore.add_mutually_exclusive_group()
    which.add_argument("--backup", metavar="ID", help="restore this backup (default: the last one taken)")
    which.add_argument(
        "--to",
        metavar="TIME",
        type=parse_time,
        help=f"restore the last backup before this time, {TIME_HELP}",
    )
    restore.add_argument(
        "--accept-gap", action="store_true", help=f"accept a backup more than {GAP_MAX_S} s older than --to"
    )
    part = restore.add_mutually_exclusive_group()
    part.add_argument("--collection", metavar="NAMESPACE/NAME", help="restore only this collection")
    part.add_argument("--namespace", metavar="NAME", help="restore only this namespace, with its quota and grants")
    restore.add_argument("--as", dest="new_name", metavar="NAME", help="give that collection or namespace another name")
    restore.add_argument(
        "--dropped", action="store_true", help="take the one that was dropped last, though its name is in use again"
    )
    with_users = restore.add_mutually_exclusive_group()
    with_users.add_argument(
        "--with-access", action="store_true", help="keep grants on all namespaces, even if the cluster has other data"
    )
    with_users.add_argument(
        "--without-access", action="store_true", help="leave out users, grants, tokens and the access mode"
    )
    restore.add_argument(
        "--overwrite", action="store_true", help="replace collections, graphs and saved queries of the same names"
    )
    add_yes_flag(restore)
    restore.add_argument(
        "--without-expiry", action="store_true", help="leave out TTL indexes and the retention of points"
    )
