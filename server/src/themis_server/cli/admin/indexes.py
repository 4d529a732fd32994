"""The subcommands for secondary indexes."""

from __future__ import annotations

import argparse
from collections.abc import Mapping, Sequence
from typing import Any, Final
from urllib.parse import quote

from themis_server.cli.admin.arguments import Actions, add_api_command
from themis_server.cli.admin.client import Client
from themis_server.cli.admin.confirmation import add_yes_flag, confirm
from themis_server.cli.admin.output import Column, render, table
from themis_server.cli.output import print_text


def _state(index: Mapping[str, Any]) -> str:
    if index["state"] != "building":
        return str(index["state"])
    return f"{'paused' if index.get('paused') else 'building'}, {index['progress']:.0%}"


_COLUMNS: Final = (
    Column("INDEX", lambda row: row["name"]),
    Column("TYPE", lambda row: row["type"]),
    Column(
        "FIELDS", lambda row: f"{', '.join(row['fields'])} where {row['where']}" if "where" in row else row["fields"]
    ),
    Column("UNIQUE", lambda row: row.get("unique", False)),
    Column("SCOPE", lambda row: row.get("scope", "local")),
    Column("STATE", _state),
    Column("ERROR", lambda row: row.get("error", {}).get("detail")),
)


def add_commands(commands: Actions) -> None:
    """Declare the subcommands."""
    group = commands.add_parser("index", help="create, list and drop secondary indexes", allow_abbrev=False)
    actions = group.add_subparsers(title="commands", metavar="COMMAND", required=True)
    create = add_api_command(actions, "create", "start to build a persistent index", create_index)
    listing = add_api_command(
        actions, "list", "list the indexes of a collection, with the progress of builds", list_indexes
    )
    drop = add_yes_flag(add_api_command(actions, "drop", "drop an index", drop_index))
    for command in (create, listing, drop):
        command.add_argument("namespace", metavar="NAMESPACE", help="namespace name")
        command.add_argument("collection", metavar="COLLECTION", help="collection name")
    drop.add_argument("index", metavar="INDEX", help="index name")
    create.add_argument(
        "fields",
        metavar="FIELD",
        nargs="+",
        help="an attribute path, such as address.city, or an expression, such as 'LOWER(email)'",
    )
    create.add_argument("--where", metavar="CONDITION", help="index only the documents that satisfy this AQL condition")
    create.add_argument("--name", help="index name (default: made of the fields)")
    create.add_argument(
        "--scope",
        choices=("local", "global"),
        help="global: a lookup by the first field reads one shard, and writes cost more (default: local)",
    )
    create.add_argument("--unique", action="store_true", help="reject duplicate values once it is ready")
    create.add_argument("--sparse", action="store_true", help="skip documents that lack a field")
    create.add_argument("--stored", metavar="FIELD", action="append", help="also store this attribute (repeatable)")


def create_index(client: Client, options: argparse.Namespace) -> int:
    """Create an index, without waiting for its build."""
    given = {
        name: getattr(options, name) for name in ("fields", "name", "scope", "unique", "sparse", "stored", "where")
    }
    created = client.request(
        "POST", _path(options), {name: value for name, value in given.items() if value is not None}
    )
    return _print(created, [created], options)


def list_indexes(client: Client, options: argparse.Namespace) -> int:
    """List the indexes of a collection."""
    found = client.get(_path(options))
    return _print(found, found["items"], options)


def drop_index(client: Client, options: argparse.Namespace) -> int:
    """Drop an index."""
    confirm(options, f"Drop the index {options.index!r} of {options.collection!r}?")
    dropped = client.request("DELETE", f"{_path(options)}/{quote(options.index, safe='')}")
    return print_text(render(dropped, options.output, lambda wide: f"index {options.index} is dropped"))


def _path(options: argparse.Namespace) -> str:
    return f"/namespaces/{quote(options.namespace, safe='')}/collections/{quote(options.collection, safe='')}/indexes"


def _print(document: Any, rows: Sequence[Mapping[str, Any]], options: argparse.Namespace) -> int:
    text = table(rows, _COLUMNS, wide=False) if rows else "no indexes"
    return print_text(render(document, options.output, lambda wide: text))
