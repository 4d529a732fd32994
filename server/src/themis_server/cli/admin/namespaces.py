"""The subcommands for namespaces."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Mapping, Sequence
from typing import Any, Final
from urllib.parse import quote, urlencode

from themis_server.cli.admin import conversion, resharding
from themis_server.cli.admin.arguments import Actions, add_api_command, add_wait_flags
from themis_server.cli.admin.client import AdminError, Client, ResponseError
from themis_server.cli.admin.confirmation import add_yes_flag, confirm
from themis_server.cli.admin.output import Column, printable, render, table
from themis_server.cli.admin.resharding_commands import add_moving_command
from themis_server.cli.output import print_text

_PAGE: Final = 100
_COLUMNS: Final = (
    Column("NAMESPACE", lambda row: row["name"]),
    Column("CREATED", lambda row: row["created_at"]),
    Column("AUTO-CREATES COLLECTIONS", lambda row: row["options"]["auto_create_collections"]),
    Column("MANAGED", lambda row: row["options"].get("managed", False)),
    Column("PLACEMENT", lambda row: row.get("placement", "hashed")),
    Column("SHARD", lambda row: row.get("shard")),
)


def add_commands(commands: Actions) -> None:
    """Declare the subcommands."""
    group = commands.add_parser(
        "namespace", help="create, alter, list, move, convert and drop namespaces", allow_abbrev=False
    )
    actions = group.add_subparsers(title="commands", metavar="COMMAND", required=True)
    create = add_api_command(actions, "create", "create a namespace", create_namespace)
    alter = add_api_command(actions, "alter", "change the options of a namespace", alter_namespace)
    for command in (create, alter):
        command.add_argument(
            "--auto-create-collections",
            action=argparse.BooleanOptionalAction,
            help="whether a first write creates its collection (initially: catalog.auto_create_collections)",
        )
        command.add_argument(
            "--managed",
            action=argparse.BooleanOptionalAction,
            help="whether reading or writing an undeclared collection is an error (initially: once a schema file ran)",
        )
    create.add_argument(
        "--placement",
        choices=("hashed", "colocated"),
        help="spread its data over all shards, or keep it on one (default: catalog.default_placement)",
    )
    add_api_command(actions, "list", "list the namespaces that the caller may see", list_namespaces)
    drop = add_yes_flag(
        add_api_command(actions, "drop", "drop a namespace and revoke its grants and tokens", drop_namespace)
    )
    drop.add_argument("--force", action="store_true", help="also drop its collections and their data")
    drop.add_argument("--purge", action="store_true", help="free the space now, also after an earlier drop; no undo")
    for command in (create, alter, drop):
        command.add_argument("namespace", metavar="NAMESPACE", help="namespace name")
    _add_placement(actions)


def _add_placement(actions: Actions) -> None:
    move = add_moving_command(actions, "move", "move a colocated namespace to another shard", resharding.move_namespace)
    move.add_argument("--shard", metavar="SHARD", help="destination")
    move.add_argument(
        "--dedicated",
        action=argparse.BooleanOptionalAction,
        help="reserve the shard for this namespace; without --shard, add one",
    )
    convert = add_api_command(actions, "convert", "change the placement; pauses writes", conversion.convert)
    goal = convert.add_mutually_exclusive_group(required=True)
    goal.add_argument("--placement", choices=("hashed", "colocated"), help="the new placement")
    goal.add_argument("--cancel", action="store_true", help="cancel the running conversion")
    show = add_api_command(actions, "placement", "show the placement and its conversion", conversion.show_placement)
    for command in (move, add_wait_flags(convert), add_wait_flags(show, "wait until the conversion has ended")):
        command.add_argument("namespace", metavar="NAMESPACE", help="namespace name")


def create_namespace(client: Client, options: argparse.Namespace) -> int:
    """Create a namespace."""
    body = {"name": options.namespace}
    if given := _given_options(options):
        body["options"] = given
    if options.placement is not None:
        body["placement"] = options.placement
    created = client.request("POST", "/namespaces", body)
    return _print(created, [created], options)


def alter_namespace(client: Client, options: argparse.Namespace) -> int:
    """Change the options of a namespace."""
    if not (given := _given_options(options)):
        raise AdminError("nothing to change; pass --[no-]auto-create-collections or --[no-]managed")
    altered = client.request("PATCH", f"/namespaces/{quote(options.namespace, safe='')}", {"options": given})
    return _print(altered, [altered], options)


def _given_options(options: argparse.Namespace) -> dict[str, Any]:
    given = {"auto_create_collections": options.auto_create_collections, "managed": options.managed}
    return {name: value for name, value in given.items() if value is not None}


def list_namespaces(client: Client, options: argparse.Namespace) -> int:
    """List the namespaces."""
    page = client.get(f"/namespaces?limit={_PAGE}")
    items = page["items"]
    while "cursor" in page:
        page = client.get("/namespaces?" + urlencode({"limit": _PAGE, "cursor": page["cursor"]}))
        items += page["items"]
    return _print({"items": items}, items, options)


def drop_namespace(client: Client, options: argparse.Namespace) -> int:
    """Drop a namespace."""
    name = options.namespace
    question = f"Drop the namespace {name!r} with {'all its data and ' if options.force else ''}its grants?"
    confirm(options, question + " This cannot be undone." * options.purge)
    try:
        dropped = _drop(client, options, "&purge=true" if options.purge else "&undoable=true")
    except ResponseError as error:
        # A node of release 0.8 lacks the parameter, and retains nothing.
        if options.purge or error.code not in ("history_unavailable", "invalid_parameter"):
            raise
        why = str(error).partition("undone: ")[2] or "the upgrade of the cluster is not finalized"
        print(printable(f"This drop cannot be undone: {why}."), file=sys.stderr)
        confirm(options, "Drop it for good?")
        dropped = _drop(client, options, "")
    text = f"namespace {name} is dropped"
    if "write_id" in dropped and "not_retained" not in dropped:
        text += f". To take that back:\n  themis-admin history undo {name} {dropped['write_id']}"
    return print_text(render(dropped, options.output, lambda wide: text))


def _drop(client: Client, options: argparse.Namespace, parameters: str) -> Any:
    name = options.namespace
    try:
        return client.request(
            "DELETE", f"/namespaces/{quote(name, safe='')}?force={str(options.force).lower()}{parameters}"
        )
    except ResponseError as error:
        if error.code != "namespace_not_empty":
            raise
        raise AdminError(f"namespace {name} has collections; to drop them and their data too, pass --force") from None


def _print(document: Any, rows: Sequence[Mapping[str, Any]], options: argparse.Namespace) -> int:
    text = table(rows, _COLUMNS, wide=False) if rows else "no namespaces"
    return print_text(render(document, options.output, lambda wide: text))
