"""The connection flags shared by all `themis` subcommands."""

from __future__ import annotations

import argparse
import os
from typing import Any

from themis import ConfigurationError, ThemisClient, TlsOptions
from themis._api.target import url_options
from themis._core.options import DEFAULT_URL

__all__ = ["add_connection_flags", "client_arguments", "create_client"]


def add_connection_flags(parser: argparse.ArgumentParser, *, takes_keys: bool = False) -> None:
    """Add the flags. With `takes_keys`, the subcommand uses `--key` for document keys, not for the TLS key."""
    group = parser.add_argument_group("connection options", "THEMIS_TOKEN holds the token, if one is needed.")
    group.add_argument(
        "--url",
        "--endpoint",
        metavar="URL",
        action="append",
        help=f"node URL; may be repeated (default: THEMIS_URL or THEMIS_ENDPOINT, else {DEFAULT_URL})",
    )
    group.add_argument(
        "--namespace",
        metavar="NAME",
        help="namespace of the collections (default: that of the URL, else THEMIS_NAMESPACE, else default)",
    )
    group.add_argument("--ca", metavar="FILE", help="CA certificates for https (default: THEMIS_CA, else the system's)")
    group.add_argument("--cert", metavar="FILE", help="client certificate (default: THEMIS_CERT)")
    names = ["--tls-key"] if takes_keys else ["--key", "--tls-key"]
    group.add_argument(
        *names, metavar="FILE", dest="tls_key", help="private key of the client certificate (default: THEMIS_KEY)"
    )


def create_client(options: argparse.Namespace) -> ThemisClient:
    """Create a client from the flags and the environment. Raises ConfigurationError."""
    return ThemisClient(**client_arguments(options))


def client_arguments(options: argparse.Namespace) -> dict[str, Any]:
    """Return the arguments of a blocking or an async client. URLs mean what they do for `connect`."""
    given = {"CA": options.ca, "CERT": options.cert, "KEY": options.tls_key}
    ca, cert, key = (path or os.environ.get(f"THEMIS_{name}") for name, path in given.items())
    if any("@" in url for url in options.url or ()):  # other users can read a command line
        raise ConfigurationError("--url must not contain credentials; set THEMIS_TOKEN, or put them in THEMIS_URL")
    target = url_options(options.url, {})
    return target | {
        "namespace": options.namespace or target.get("namespace") or os.environ.get("THEMIS_NAMESPACE", "default"),
        "max_retries": 3,  # also for failover: a command must report an outage long before its timeout
        "tls": TlsOptions(ca_file=ca, cert_file=cert, key_file=key) if ca or cert or key else None,
    }
