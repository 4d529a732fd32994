"""`themis-admin certs`: creates a CA and issues certificates. Works on local files only."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Callable
from datetime import UTC, datetime
from pathlib import Path

from themis_server.cli.admin.arguments import Actions
from themis_server.cli.output import print_text
from themis_server.security import certificates
from themis_server.security.certificates import CertificateFiles


def add_commands(commands: Actions) -> None:
    """Declare the subcommands."""
    group = commands.add_parser("certs", help="issue certificates for nodes and clients", allow_abbrev=False)
    actions = group.add_subparsers(title="commands", metavar="COMMAND", required=True)

    def add(
        name: str, summary: str, offline: Callable[[argparse.Namespace], int], days: int
    ) -> argparse.ArgumentParser:
        command = actions.add_parser(name, help=summary, description=summary, allow_abbrev=False)
        command.add_argument(
            "--dir", metavar="DIR", type=Path, default=Path("certs"), help="CA directory (default: certs)"
        )
        command.add_argument("--days", metavar="N", type=int, default=days, help=f"validity in days (default: {days})")
        command.set_defaults(offline=offline)
        return command

    ca = add("ca", "create a cluster's certificate authority (CA)", make_ca, certificates.CA_DAYS)
    ca.add_argument(
        "--cluster", metavar="NAME", default="themis", help="cluster name, as in node.cluster (default: themis)"
    )
    node = add("node", "issue a node's certificate", issue_node, certificates.NODE_DAYS)
    node.add_argument("node", metavar="NODE", help="node.id of the node")
    node.add_argument(
        "--host",
        metavar="NAME",
        action="append",
        default=[],
        help="host name or IP address of the node, for HTTPS; repeatable",
    )
    node.add_argument("--into", metavar="DIR", type=Path, help="output directory (default: the CA directory)")
    client = add("client", "issue a client's certificate", issue_client, certificates.NODE_DAYS)
    client.add_argument("name", metavar="NAME", help="client name")
    client.add_argument("--into", metavar="DIR", type=Path, help="output directory (default: the CA directory)")


def make_ca(options: argparse.Namespace) -> int:
    """Create a cluster's certificate authority."""
    made = certificates.make_ca(options.dir, options.cluster, now=datetime.now(UTC), valid_days=options.days)
    key = made.file.with_name("ca-key.pem")
    return print_text(
        f"{made.file}  CA certificate of cluster {made.cluster}: copy it to every node\n"
        f"{key}  CA private key: it can issue node certificates; do not store it on the nodes\n"
    )


def issue_node(options: argparse.Namespace) -> int:
    """Issue a node's certificate."""
    authority = certificates.load_ca(options.dir)
    into = options.into or options.dir
    issued = certificates.issue_node(
        authority, options.node, options.host, into, now=datetime.now(UTC), valid_days=options.days
    )
    if not options.host:
        print(
            "The certificate names no host: it works between nodes, but clients will reject it on the HTTPS port. "
            "To use it for both, pass the node's client-facing address with --host.",
            file=sys.stderr,
        )
    elif options.days > certificates.NODE_DAYS:
        print(
            f"Apple systems will reject it on the HTTPS port: they accept at most {certificates.NODE_DAYS} days.",
            file=sys.stderr,
        )
    return print_text(
        _format_files(issued)
        + f"\n[peer]\ntls_cert = '{issued.certificate}'\ntls_key = '{issued.key}'\ntls_ca = '{issued.ca}'\n"
    )


def issue_client(options: argparse.Namespace) -> int:
    """Issue a client's certificate, for nodes with http.tls_client_ca."""
    authority = certificates.load_ca(options.dir)
    into = options.into or options.dir
    issued = certificates.issue_client(authority, options.name, into, now=datetime.now(UTC), valid_days=options.days)
    return print_text(_format_files(issued))


def _format_files(issued: CertificateFiles) -> str:
    return f"{issued.certificate}  certificate\n{issued.key}  private key\n{issued.ca}  CA certificate\n"
