"""The subcommands that convert a namespace to another placement."""

from __future__ import annotations

import argparse
from collections.abc import Mapping
from typing import Any, Final
from urllib.parse import quote

from themis_server.cli.admin import waiting
from themis_server.cli.admin.client import Client, ResponseError
from themis_server.cli.admin.output import render
from themis_server.cli.output import print_text

_ACTIVE: Final = ("copying", "indexing", "publishing", "canceling")
_UNAVAILABLE: Final = 503


def convert(client: Client, options: argparse.Namespace) -> int:
    """Start or cancel a conversion. Return 1 if it has ended otherwise than asked."""
    if options.cancel:
        _finish(client, options, client.request("POST", f"{_path(options)}/cancel"))
        return 0
    started = client.request("PUT", _path(options), {"placement": options.placement})
    return int(_finish(client, options, started) in ("failed", "canceled"))


def show_placement(client: Client, options: argparse.Namespace) -> int:
    """Show the placement. Return 1 if the last conversion has failed."""
    return int(_finish(client, options, client.get(_path(options))) == "failed")


def _path(options: argparse.Namespace) -> str:
    return f"/namespaces/{quote(options.namespace, safe='')}/placement"


def _finish(client: Client, options: argparse.Namespace, status: Any) -> str:
    """Print the status, with --wait once the conversion has ended; return its state."""

    def pending() -> str:
        nonlocal status
        try:
            status = client.get(_path(options))
        except ResponseError as error:
            if error.status != _UNAVAILABLE:
                raise
            return error.summary
        return _conversion(status) if status["state"] in _ACTIVE else ""

    waiting.poll(options, pending)
    where = f" in {status['shard']}{' (dedicated)' * status['dedicated']}" if "shard" in status else ""
    lines = [f"{status['namespace']} is {status['placement']}{where}"]
    if status["state"] != "idle":
        lines.append(_conversion(status))
    print_text(render(status, options.output, lambda wide: "\n".join(lines)))
    return str(status["state"])


def _conversion(status: Mapping[str, Any]) -> str:
    text = f"conversion to {status['target']}: {status['state']}"
    if status["total_entities"]:
        text += f", {status['copied_entities']:,} of {status['total_entities']:,} entities copied"
    return f"{text}: {status['error']}" if "error" in status else text
