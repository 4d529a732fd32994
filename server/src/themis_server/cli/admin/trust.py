"""`themis-admin trust`: fetches a cluster's CA, and saves it if it has the fingerprint that the node printed."""

from __future__ import annotations

import argparse
import re
from pathlib import Path
from typing import Final

from themis_server.cli.admin.arguments import Actions, add_api_command
from themis_server.cli.admin.client import AdminError, Client, NotFoundError, TlsFiles
from themis_server.cli.admin.output import render
from themis_server.cli.output import print_text
from themis_server.security.default_tls import AUTHORITY_PATH, fingerprint

DEFAULT_FILE: Final = Path("themis-ca.pem")
_BYTES_MAX: Final = 1 << 20


def add_commands(commands: Actions) -> None:
    """Declare the subcommand."""
    summary = f"fetch the cluster's CA into --ca (default: THEMIS_CA, else {DEFAULT_FILE})"
    add_api_command(commands, "trust", summary, None).add_argument(
        "fingerprint", metavar="FINGERPRINT", type=parse_fingerprint, help="as the node printed it: sha256:..."
    )


def parse_fingerprint(text: str) -> str:
    """Return a fingerprint in the form that nodes print."""
    found = re.fullmatch(r"(?:sha256:)?([0-9a-f]{64})", text.lower())
    if found is None:
        raise argparse.ArgumentTypeError(f"must be sha256: and 64 hexadecimal digits, not {text!r}")
    return f"sha256:{found[1]}"


def trust(endpoints: list[str], options: argparse.Namespace) -> int:
    """Save the CA, and check that the node's certificate is from it."""
    if plain := [endpoint for endpoint in endpoints if not endpoint.startswith("https://")]:
        raise AdminError(f"{plain[0]} is not an https URL; give the node's with --url or THEMIS_URL")
    # The fingerprint vouches for the response, so the connection need not; it carries no credentials.
    unverified = Client(endpoints, TlsFiles(verifies=False), options.request_timeout)
    try:
        authority = unverified.download(AUTHORITY_PATH, _BYTES_MAX)
    except NotFoundError as error:
        raise AdminError("the node's certificate is not from its cluster's CA; ask its operator for the CA") from error
    if fingerprint(authority) != options.fingerprint:
        raise AdminError(
            "the CA of this node does not have that fingerprint, so nothing was saved: "
            "it is another cluster, or somebody intercepts the connection"
        )
    file: Path = options.ca or DEFAULT_FILE
    try:
        if not file.exists():
            file.write_bytes(authority)
        elif file.read_bytes() != authority:
            raise AdminError(f"{file} exists and is not this CA; delete it, or name another file in THEMIS_CA or --ca")
    except OSError as error:
        raise AdminError(f"{file} cannot be written: {error.strerror}") from error
    Client(endpoints, TlsFiles(file), options.request_timeout).get("/health/live")
    saved = {"file": str(file.absolute()), "fingerprint": options.fingerprint}
    return print_text(render(saved, options.output, lambda wide: f"the cluster's CA is saved in {saved['file']}"))
