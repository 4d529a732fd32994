"""`themis-admin certs`: creates a CA and issues certificates. Works on local files only."""

from __future__ import annotations

import argparse
import sys
from datetime import UTC, datetime

from themis_server.cli.output import print_text
from themis_server.security import certificates
from themis_server.security.certificates import CertificateFiles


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
