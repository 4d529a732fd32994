"""`themis-server health`: probes the local node, for supervisors with command-based health checks."""

from __future__ import annotations

import argparse
import ipaddress
import json
import ssl
import sys
from typing import Final

from themis_server.cli.output import print_text
from themis_server.cli.sources import load_process_configs
from themis_server.config import ConfigError, Http
from themis_server.config.processes import is_removed
from themis_server.security.pem import PemFile, TlsFilesError, load_pair

__all__ = ["run"]

_EXIT_FAILURE: Final = 1
_TIMEOUT_S: Final = 5.0


def run(arguments: argparse.Namespace) -> int:
    """Print the health of each process and return 0 if all are healthy."""
    try:
        configs = load_process_configs(arguments)
    except ConfigError as problem:
        return _fail(str(problem))
    return max(
        (_probe(one.http, arguments) for one in configs if not is_removed(one.node.data_path)), default=_EXIT_FAILURE
    )


def _probe(config: Http, arguments: argparse.Namespace) -> int:
    import httpx  # not above: a node's start imports this module

    from themis_server.cli.http_client import cause_of, http_client

    path = "/health/ready" if arguments.ready else "/health/live"
    if arguments.caught_up:
        path = "/health/ready?caught_up=true"
    try:
        if not config.port:
            raise ConfigError(["http.port: is 0 (chosen at startup), so the port to probe is unknown"])
        context = _ssl_context(config)
        node = httpx.URL(scheme="https" if context else "http", host=_host(config), port=config.port)
        with http_client(context, _TIMEOUT_S) as http:
            response = http.get(node.join(path))
    except (ConfigError, TlsFilesError) as problem:
        return _fail(str(problem))
    except httpx.TransportError as failure:
        error = cause_of(failure)
        if not isinstance(error, (ssl.SSLError, ConnectionResetError, BrokenPipeError)):
            return _fail(f"no response from {config.host}:{config.port}: {str(error) or type(error).__name__}")
        if path == "/health/live" and context and _is_tls_rejection(error):
            return print_text(
                "the node is responding, but does not accept its own certificate as a client certificate\n"
            )
        return _fail(f"{config.host}:{config.port}: {error}")
    body = response.text.strip()
    if response.status_code == httpx.codes.OK:
        return print_text(f"{body}\n")
    return _fail(_detail(body) or f"{path} returned {response.status_code}")


def _host(config: Http) -> str:
    try:
        address = ipaddress.ip_address(config.host)
    except ValueError:
        return config.host  # a name
    if address.is_unspecified:
        return "127.0.0.1" if address.version == 4 else "::1"
    return config.host


def _ssl_context(config: Http) -> ssl.SSLContext | None:
    if not config.tls and not config.requires_login:
        return None
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    # The port is local and nothing secret is sent; an expired certificate is no reason to restart a node.
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    if config.tls_client_ca:
        load_pair(context, PemFile("http.tls_cert", config.tls_cert), PemFile("http.tls_key", config.tls_key))
    return context


def _is_tls_rejection(error: OSError) -> bool:
    """Return whether the server aborted TLS. It sends an alert, but that may be lost with the connection."""
    # An EOF without an alert has its own class, and a reason only if OpenSSL was reading.
    return not isinstance(error, ssl.SSLError) or isinstance(error, ssl.SSLEOFError) or "ALERT" in (error.reason or "")


def _detail(body: str) -> str:
    try:
        document = json.loads(body)
    except ValueError:
        return ""
    return str(document.get("detail", "")) if isinstance(document, dict) else ""


def _fail(message: str) -> int:
    print(f"themis-server: {message}", file=sys.stderr)
    return _EXIT_FAILURE
