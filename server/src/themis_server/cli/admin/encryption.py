"""The subcommands that report on encryption at rest and rotate keys."""

from __future__ import annotations

import argparse
import math
import sys
from collections.abc import Callable, Iterator, Mapping
from typing import Any, Final, TypeAlias

from themis_server.cli.admin.arguments import Actions, add_api_command
from themis_server.cli.admin.client import Client
from themis_server.cli.admin.output import Column, printable, render, table
from themis_server.cli.admin.quotas import format_size
from themis_server.cli.admin.waiting import poll
from themis_server.cli.output import print_text

_Node: TypeAlias = Mapping[str, Any]

_PATH: Final = "/api/admin/encryption"


def _part(header: str, part: str, cell: Callable[[Any], object]) -> Column:
    return Column(header, lambda node: cell(node[part]) if part in node else None)


_NODE: Final = Column("NODE", lambda node: node["node_id"])
_NODES: Final = (
    _NODE,
    Column("STATE", lambda node: node["state"]),
    _part("COVERAGE", "coverage", lambda coverage: f"{coverage['percent']:g} %"),
    _part("ENCRYPTED", "coverage", lambda coverage: format_size(coverage["encrypted_bytes"])),
    _part("TOTAL", "coverage", lambda coverage: format_size(coverage["total_bytes"])),
    _part("MASTER KEY SINCE", "keys", lambda keys: keys["master_key_since"]),
    _part("RECOVERY KEY", "keys", lambda keys: keys["has_recovery_key"]),
)
_DATA_KEYS: Final = (
    _NODE,
    Column("DATA KEY", lambda key: key["number"]),
    Column("CREATED", lambda key: key["created_at"]),
    Column("FILES", lambda key: key["files"]),
    Column("SIZE", lambda key: format_size(key["size_bytes"])),
)
_OUTCOMES: Final = (
    _NODE,
    Column("OUTCOME", lambda node: node["outcome"]),
    Column("DETAIL", lambda node: node["detail"]),
)


def add_commands(commands: Actions) -> None:
    """Declare the subcommands."""
    group = commands.add_parser("encryption", help="report on encryption at rest, and rotate keys", allow_abbrev=False)
    actions = group.add_subparsers(title="commands", metavar="COMMAND", required=True)
    showing = add_api_command(
        actions, "status", "show how much of each node's disk is encrypted, and by which keys", status
    )
    showing.add_argument("--check", action="store_true", help="exit with 1 unless every node is fully encrypted")
    rotating = add_api_command(actions, "rotate", "replace the master key or the data key, while serving", rotate)
    rotating.add_argument(
        "key",
        choices=("master-key", "data-key"),
        help="master-key: use the last key in each node's key file or command output; data-key: rewrite all files",
    )
    rotating.add_argument("--node", metavar="NODE", help="only on this node (default: on all)")
    for command in (showing, rotating):
        command.add_argument("--wait", action="store_true", help="show progress until the old data keys are retired")
        command.add_argument(
            "--timeout", metavar="SECONDS", type=float, default=math.inf, help="timeout of --wait (default: none)"
        )


def status(client: Client, options: argparse.Namespace) -> int:
    """Show the coverage and the keys; with --check, 1 unless the coverage is full."""
    poll(options, lambda: _pending(client, lambda _: True))
    result = client.get(_PATH)
    failed = print_text(render(result, options.output, lambda wide: _describe(result)))
    if options.check and not result["complete"]:
        names = ", ".join([node["node_id"] for node in result["items"] if node["state"] != "encrypted"])
        print(printable(f"themis-admin: not known to be fully encrypted: {names}"), file=sys.stderr)
        return 1
    return failed


def rotate(client: Client, options: argparse.Namespace) -> int:
    """Rotate a key; 1 unless that succeeded on every node."""
    body = {"kind": options.key.removesuffix("-key")} | ({} if options.node is None else {"node_id": options.node})
    result = client.request("POST", f"{_PATH}/rotate", body)
    failed = print_text(render(result, options.output, lambda wide: table(result["items"], _OUTCOMES, wide=wide)))
    rotated = {node["node_id"] for node in result["items"] if node["outcome"] == "rotated"}
    if options.wait and options.key == "data-key" and rotated:
        poll(options, lambda: _pending(client, rotated.__contains__))
        print(printable(f"the old data key is retired on {', '.join(sorted(rotated))}"), file=sys.stderr)
    return failed or int(not result["complete"])


def _pending(client: Client, is_watched: Callable[[str], bool]) -> str:
    """Describe the nodes that are rotating their data keys, or may be."""
    lines = []
    for node in client.get(_PATH)["items"]:
        progress = node["problem"] if node["state"] == "unreachable" else _progress(node)
        if progress and is_watched(node["node_id"]):
            lines.append(printable(f"{node['node_id']}: {progress}"))
    return "\n".join(lines)


def _progress(node: _Node) -> str:
    rotation = node.get("keys", {}).get("rotation")
    if rotation is None:
        return ""
    doing = f"FAILED, and will try again: {rotation['failure']}" if "failure" in rotation else rotation["activity"]
    return (
        f"{rotation['percent']:g} % under data key {node['keys']['data_keys'][-1]['number']}, "
        f"{format_size(rotation['remaining_bytes'])} in {rotation['remaining_files']} file(s) left; {doing}"
    )


def _describe(result: Mapping[str, Any]) -> str:
    nodes = result["items"]
    encrypted = [node for node in nodes if "keys" in node]
    keys = [key | {"node_id": node["node_id"]} for node in encrypted for key in node["keys"]["data_keys"]]
    notes = [f"{node['node_id']}: {note}" for node in nodes for note in _notes(node)]
    if readable := sorted({file["path"] for node in encrypted for file in node["coverage"]["readable_files"]}):
        notes.append(f"Readable by design: names, sizes and times of files, and {', '.join(readable)}")
    sections = [
        table(nodes, _NODES, wide=False),
        table(keys, _DATA_KEYS, wide=False) if keys else "",
        "\n".join(map(printable, [*notes, *result["warnings"]])),
    ]
    return "\n\n".join(filter(None, sections))


def _notes(node: _Node) -> Iterator[str]:
    yield from filter(None, [node.get("problem"), _progress(node)])
    if node["state"] == "partial":
        files = node["coverage"]["plaintext_files"]
        for file in files:
            yield f"plaintext: {file['path']} ({format_size(file['size_bytes'])}): {file['reason']}"
        if more := node["coverage"]["plaintext_file_count"] - len(files):
            yield f"plaintext: {more} smaller file(s)"
