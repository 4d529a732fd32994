"""The subcommand that lists slow statements."""

from __future__ import annotations

import argparse
import shlex
from collections.abc import Iterator, Mapping
from textwrap import shorten
from typing import Any, Final

from themis_server.cli.admin.arguments import Actions, add_api_command
from themis_server.cli.admin.client import Client
from themis_server.cli.admin.output import Column, printable, render, table
from themis_server.cli.output import print_text

_STATEMENT_WIDTH: Final = 100
_COLUMNS: Final = (
    Column("NAMESPACE", lambda row: row["namespace"]),
    Column("CALLS", lambda row: row["calls"]),
    Column("TOTAL", lambda row: f"{row['total_s']:.3f} s"),
    Column("MEAN", lambda row: f"{row['total_s'] / row['calls']:.3f} s"),
    Column("MAX", lambda row: f"{row['slowest']['running_s']:.3f} s", wide=True),
    Column("ROWS", lambda row: row["rows"], wide=True),
    Column("DOCUMENTS/ROW", lambda row: f"{row['documents_per_row']:,.1f}"),
)


def add_commands(commands: Actions) -> None:
    """Declare the subcommand."""
    add_api_command(commands, "slow-queries", "list slow statements and suggest indexes", list_slow)


def list_slow(client: Client, options: argparse.Namespace) -> int:
    """List the slow statements, and the commands that follow their suggestions."""
    listing = client.get("/query/slow")
    return print_text(render(listing, options.output, lambda wide: _text(listing, wide=wide)))


def _text(listing: Mapping[str, Any], *, wide: bool) -> str:
    if (rows := listing.get("statements")) is None:
        return "this node's release does not group slow queries; list them with -o json"
    text = Column("STATEMENT", lambda row: row["statement"] if wide else shorten(row["statement"], _STATEMENT_WIDTH))
    lines = [table(rows, (*_COLUMNS, text), wide=wide) if rows else "no slow queries"]
    indexes = [
        (row["namespace"], one["collection"], *one["fields"]) for row in rows for one in row["suggested_indexes"]
    ]
    if indexes:
        lines.append("\nsuggested indexes:")
        lines += [printable(f"  themis-admin index create {shlex.join(one)}") for one in dict.fromkeys(indexes)]
    if commands := [one for row in rows for one in _routing_commands(row["namespace"], row.get("suggested_routing"))]:
        lines.append("\nto contact fewer shards:")
        lines += [printable(f"  themis-admin {shlex.join(one)}") for one in dict.fromkeys(commands)]
    if listing["missing"]:
        lines.append(f"\nno response from {', '.join(listing['missing'])}")
    return "\n".join(lines)


def _routing_commands(namespace: str, suggestion: Mapping[str, Any] | None) -> Iterator[tuple[str, ...]]:
    if suggestion is None:
        return
    for one in suggestion["global_indexes"]:
        yield "index", "create", namespace, one["collection"], *one["fields"], "--scope", "global"
    if suggestion["colocation"]:
        yield "namespace", "convert", namespace, "--placement", "colocated"
