"""`themis-admin history`: declares the subcommands that show and take back recent writes."""

from __future__ import annotations

import argparse

from themis_server.cli.admin import history_copy, history_records, history_undo
from themis_server.cli.admin.arguments import Actions, Verb, add_api_command
from themis_server.cli.admin.confirmation import add_yes_flag
from themis_server.cli.admin.history_fallback import naming_backups
from themis_server.cli.admin.history_targets import add_target_flags, parse_write_id


def add_commands(commands: Actions) -> None:
    """Declare the subcommands."""
    group = commands.add_parser("history", help="list recent writes, and take them back", allow_abbrev=False)
    actions = group.add_subparsers(title="commands", metavar="COMMAND", required=True)

    def add_in_namespace(name: str, summary: str, verb: Verb) -> argparse.ArgumentParser:
        command = add_api_command(actions, name, summary, naming_backups(verb))
        command.add_argument("namespace", metavar="NAMESPACE", help="namespace name")
        return command

    history_records.add_list_flags(add_in_namespace("list", "list the recent writes", history_records.list_writes))
    undo = add_in_namespace(
        "undo", "take back one statement, transaction or drop, and keep later edits", history_undo.undo
    )
    undo.add_argument("write_id", metavar="ID", type=parse_write_id, help="write id, as `list` shows it")
    revert = add_in_namespace("revert", "set a namespace, or a part of it, back to a time", history_undo.revert)
    add_target_flags(revert)
    revert.add_argument("--collection", metavar="NAME", action="append", help="only this collection; repeatable")
    revert.add_argument(
        "--where", metavar="CONDITION", help="only the rows that satisfy this AQL condition on doc now, or did then"
    )
    copy = add_in_namespace("copy", "restore an earlier state beside the live data", history_copy.copy)
    add_target_flags(copy)
    copy.add_argument(
        "--as", dest="new_name", metavar="NAME", required=True, help="name of the new namespace or collection"
    )
    copy.add_argument("--collection", metavar="NAME", help="copy only this collection, within its namespace")
    copy.add_argument("--where", metavar="CONDITION", help="only the rows that satisfied this AQL condition on doc")
    for command in (undo, revert):
        command.add_argument(
            "--dry-run", action="store_true", help="show what it would do; exits with 1 if conflicts would stop it"
        )
        command.add_argument("--skip-conflicts", action="store_true", help="keep what conflicts, and do the rest")
        command.add_argument(
            "--in-batches", action="store_true", help="commit batch by batch, as it must beyond a million documents"
        )
        command.add_argument(
            "--as", dest="new_name", metavar="NAME", help="bring a dropped collection or namespace back under this name"
        )
        add_yes_flag(command)
    purge = add_yes_flag(add_in_namespace("purge", "free the space of a drop or a truncate now", history_records.purge))
    purge.add_argument("write_id", metavar="ID", type=parse_write_id, help="write id, as `list` shows it")
    erase = add_in_namespace("erase", "erase the earlier revisions of a document", history_records.erase)
    history_records.add_erase_arguments(erase)
