"""The subcommands for quotas."""

from __future__ import annotations

import argparse
import re
from collections.abc import Mapping, Sequence
from decimal import Decimal
from typing import Any, Final
from urllib.parse import quote

from themis_server.cli.admin.arguments import Actions, Verb, add_api_command
from themis_server.cli.admin.client import AdminError, Client
from themis_server.cli.admin.output import Column, render, table
from themis_server.cli.output import print_text

_NONE: Final = "none"
_PREFIXES: Final = "KMGTP"
_HEADERS: Final = {
    "stored_bytes": "STORED",
    "collections": "COLLECTIONS",
    "requests_per_s": "REQUESTS/S",
    "concurrent_queries": "QUERIES",
}


def add_commands(commands: Actions) -> None:
    """Declare the subcommands."""
    group = commands.add_parser("quota", help="limit what a namespace may use", allow_abbrev=False)
    actions = group.add_subparsers(title="commands", metavar="COMMAND", required=True)

    def for_namespace(name: str, summary: str, verb: Verb) -> argparse.ArgumentParser:
        command = add_api_command(actions, name, summary, verb)
        command.add_argument("namespace", metavar="NAMESPACE", help="namespace name")
        return command

    command = for_namespace("set", "change some limits of a namespace; `none` removes one", set_quota)
    command.add_argument("--stored-bytes", metavar="SIZE", type=parse_size, help="such as 500MB or 1.5GiB")
    command.add_argument("--collections", metavar="N", type=_count, help="number of collections")
    command.add_argument("--requests-per-s", metavar="N", type=_count, help="requests a second, on each node")
    command.add_argument("--concurrent-queries", metavar="N", type=_count, help="queries at once, on each node")
    for_namespace("show", "show the limits and the usage of a namespace", show_quota)
    add_api_command(actions, "list", "list the namespaces that have a quota", list_quotas)
    for_namespace("clear", "remove all limits of a namespace", clear_quota)


def parse_size(text: str) -> int | str:
    """Return the bytes of a size with an optional unit: GB is 10^9, and GiB is 2^30."""
    found = re.fullmatch(r"([0-9]{1,16}(?:\.[0-9]{1,6})?) ?(?:B|([KMGTP])(I?)B)?", text.upper())
    if found is None or ("." in found[1] and not found[2]):
        if text == _NONE:
            return text
        raise argparse.ArgumentTypeError(f"must be bytes, a size such as 500MB or 1.5GiB, or none, not {text!r}")
    power = _PREFIXES.index(found[2]) + 1 if found[2] else 0
    return int(Decimal(found[1]) * (1024 if found[3] else 1000) ** power)


def format_size(size_bytes: int, *, decimal: bool = False) -> str:
    """Return a size in binary or in decimal units."""
    base = 1000 if decimal else 1024
    power = sum([size_bytes >= base**exponent for exponent in range(1, len(_PREFIXES) + 1)])
    unit = f"{_PREFIXES[power - 1]}{'' if decimal else 'i'}B" if power else "B"
    return f"{round(size_bytes / base**power, 2):g} {unit}"


def _count(text: str) -> int | str:
    if text != _NONE and not re.fullmatch(r"[0-9]{1,10}", text):
        raise argparse.ArgumentTypeError(f"must be a whole number or none, not {text!r}")
    return text if text == _NONE else int(text)


def set_quota(client: Client, options: argparse.Namespace) -> int:
    """Change the given limits, and keep the others."""
    given = {name: value for name in _HEADERS if (value := getattr(options, name)) is not None}
    if not given:
        raise AdminError("give a limit: --stored-bytes, --collections, --requests-per-s or --concurrent-queries")
    limits = {name: value for name, value in given.items() if value != _NONE}
    quota = client.request("PUT", _path(options), {**limits, "remove": sorted(given.keys() - limits.keys())})
    return _print(quota, [quota], options)


def show_quota(client: Client, options: argparse.Namespace) -> int:
    """Show a quota."""
    quota = client.get(_path(options))
    return _print(quota, [quota], options)


def list_quotas(client: Client, options: argparse.Namespace) -> int:
    """List the quotas."""
    listing = client.get("/access/quotas")
    return _print(listing, listing["items"], options)


def clear_quota(client: Client, options: argparse.Namespace) -> int:
    """Remove a quota."""
    response = client.request("DELETE", _path(options))
    return print_text(render(response, options.output, lambda wide: f"namespace {options.namespace} has no quota"))


def _path(options: argparse.Namespace) -> str:
    return f"/access/quotas/{quote(options.namespace, safe='')}"


def _column(name: str) -> Column:
    def cell(quota: Mapping[str, Any]) -> str | None:
        usage, limit = quota["usage"].get(name), quota["limits"].get(name)
        # A limit is shown in the kind of unit that it was probably given in.
        decimal = bool(limit) and limit % 1000 == 0 and (limit % (1 << 20) != 0 or limit % 10**9 == 0)
        numbers = [one for one in (usage, limit) if one is not None]
        return " of ".join([format_size(n, decimal=decimal) if name == "stored_bytes" else str(n) for n in numbers])

    return Column(_HEADERS[name], cell)


def _print(document: Any, quotas: Sequence[Mapping[str, Any]], options: argparse.Namespace) -> int:
    columns = [Column("NAMESPACE", lambda quota: quota["namespace"]), *map(_column, _HEADERS)]
    lines = [table(quotas, columns, wide=False) if quotas else "no namespace has a quota"]
    if missing := sorted({name for quota in quotas for name in quota["missing"]}):
        lines.append(f"without what could not be measured: {', '.join(missing)}")
    return print_text(render(document, options.output, lambda wide: "\n".join(lines)))
