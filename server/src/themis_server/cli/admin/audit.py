"""The subcommands that read and verify the audit log."""

from __future__ import annotations

import argparse
import re
import sys
from collections.abc import Mapping
from typing import Any, Final
from urllib.parse import urlencode

from themis_server._generated.time_arguments import TIME_HELP, parse_time
from themis_server.cli.admin.arguments import Actions, add_api_command
from themis_server.cli.admin.client import Client
from themis_server.cli.admin.output import Column, printable, render, table
from themis_server.cli.output import print_text

_PAGE_MAX: Final = 1000
_FILTERS: Final = ("namespace", "collection", "user", "kind", "operation", "since", "until")


def _field(header: str, name: str, *, wide: bool = False) -> Column:
    return Column(header, lambda row: row.get(name), wide)


def _caller(event: Mapping[str, Any]) -> str | None:
    return f"{event.get('user', '-')} for {event['acting_for']}" if "acting_for" in event else event.get("user")


def _subject(event: Mapping[str, Any]) -> str:
    details = dict(event.get("details", {})) | ({"lacks": event["role"]} if "role" in event else {})
    if "acting_roles" in event:
        details |= {"as": ",".join(event["acting_roles"]), "attributes": event.get("acting_attributes", "{}")}
    message = details.pop("message") if event["kind"] == "notice" and "message" in details else event.get("target")
    parts = [message, *[f"{name}={value}" for name, value in details.items()], *event.get("urns", ())]
    return " ".join(filter(None, parts))


_EVENTS: Final = (
    Column("TIME", lambda event: re.sub(r"\.[0-9]+", "", event["time"])),
    _field("NODE", "node_id", wide=True),
    _field("KIND", "kind"),
    Column("USER", _caller),
    _field("TOKEN", "token_id", wide=True),
    _field("ADDRESS", "address"),
    _field("REQUEST", "request_id", wide=True),
    _field("OPERATION", "operation"),
    _field("NAMESPACE", "namespace"),
    _field("STATUS", "status"),
    Column("WHAT", _subject),
)
_CHAINS: Final = (
    _field("NODE", "node_id"),
    _field("LOG", "log"),
    _field("EVENTS", "events"),
    Column("STATE", lambda chain: "BROKEN" if chain["problems"] else "intact"),
    _field("HEAD", "head"),
)


def add_commands(commands: Actions) -> None:
    """Declare the subcommands."""
    group = commands.add_parser("audit", help="read and verify the audit log", allow_abbrev=False)
    actions = group.add_subparsers(title="commands", metavar="COMMAND", required=True)
    command = add_api_command(actions, "list", "list the events of all nodes, the latest first", list_events)
    command.add_argument("--namespace", metavar="NAME", help="only those of this namespace")
    command.add_argument("--collection", metavar="NAME", help="only those that name this collection")
    command.add_argument("--user", metavar="USER", help="only those of this user")
    command.add_argument(
        "--kind", metavar="KIND", help="administration, login, login_failed, refused, would_refuse, data or notice"
    )
    command.add_argument(
        "--operation", metavar="ID", help="an operation, such as dropCollection, or a part, such as drop"
    )
    command.add_argument("--since", metavar="TIME", type=_time, help=f"only from this time on, {TIME_HELP}")
    command.add_argument("--until", metavar="TIME", type=_time, help="like --since")
    command.add_argument("--limit", metavar="N", type=_limit, default=50, help="how many at most (default: 50)")
    command.add_argument("--page", metavar="PAGE", help="go on where an earlier listing ended")
    command = add_api_command(actions, "verify", "check that no event was edited, removed or reordered", verify)
    command.add_argument(
        "--head", metavar="HEAD", action="append", help="a head printed earlier, which must still be there; repeatable"
    )


def _time(text: str) -> str:
    return parse_time(text).isoformat()


def _limit(text: str) -> int:
    if not re.fullmatch(r"[1-9][0-9]{0,8}", text):
        raise argparse.ArgumentTypeError(f"must be a positive number, not {text!r}")
    return int(text)


def list_events(client: Client, options: argparse.Namespace) -> int:
    """List events; 1 if some may be lacking."""
    filters = {name: value for name in _FILTERS if (value := getattr(options, name)) is not None}
    items: list[Any] = []
    missing, warnings, following = set[str](), set[str](), options.page
    while True:
        query = filters | {"limit": min(options.limit - len(items), _PAGE_MAX)}
        page = client.get("/access/audit?" + urlencode(query | ({} if following is None else {"page": following})))
        items += page["items"]
        missing.update(page["missing"])
        warnings.update(page["warnings"])
        following = page.get("next_page")
        if following is None or len(items) >= options.limit:
            break
    document = {"items": items, "missing": sorted(missing), "warnings": sorted(warnings)}
    document |= {} if following is None else {"next_page": following}
    status = print_text(render(document, options.output, lambda wide: table(items, _EVENTS, wide=wide)))
    notes = [
        *[f"{node_id} did not respond, so its events are lacking" for node_id in sorted(missing)],
        *sorted(warnings),
    ]
    if following is not None and options.output in ("table", "wide"):
        notes.append(f"there are older events: raise --limit, or add --page {following}")
    for note in notes:
        print(printable(note), file=sys.stderr)
    return status or int(bool(missing or warnings))


def verify(client: Client, options: argparse.Namespace) -> int:
    """Verify all chains; 1 unless they are intact."""
    result = client.get(
        "/access/audit/verification" + ("?" + urlencode({"heads": ",".join(options.head)}) if options.head else "")
    )
    lines = [
        f"{chain['node_id']}, {chain['log']}: {label}{text}"
        for chain in result["items"]
        for label, texts in (("", chain["problems"]), ("note: ", chain["notes"]))
        for text in texts
    ]
    lines += [f"{node_id} did not respond, so its log is not verified" for node_id in result["missing"]]
    if any([chain["problems"] for chain in result["items"]]):
        lines.append("the audit log FAILED verification")
    else:
        lines.append("the audit log is intact" if result["intact"] else "the logs of the other nodes are intact")
    text = "\n".join([table(result["items"], _CHAINS, wide=False), *map(printable, lines)])
    return print_text(render(result, options.output, lambda wide: text)) or int(not result["intact"])
