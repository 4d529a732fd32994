"""`themis-server health`: asks the node that runs with this configuration, for supervisors that run a command."""

from __future__ import annotations

import argparse
import http.client
import ipaddress
import json
import ssl
import sys
from typing import Final

from themis_server.cli.output import print_text
from themis_server.cli.sources import load_config
from themis_server.config import ConfigError, Http
from themis_server.security.pem import PemFile, TlsFilesError, load_pair

__all__ = ["run"]

_REFUSED: Final = 1
_TIMEOUT_S: Final = 5.0


def run(arguments: argparse.Namespace) -> int:
    """Print how the node is, and return 0 if it is well."""
    path = "/health/ready" if arguments.ready else "/health/live"
    try:
        config = load_config(arguments).config.http
        if not config.port:
            raise ConfigError(["http.port: is 0, so nobody but the node knows its port"])
        connection = _connection(config)
        try:
            connection.request("GET", path)
            answer = connection.getresponse()
            said = answer.read().decode(errors="replace").strip()
        finally:
            connection.close()
    except (ssl.SSLError, ConnectionResetError, BrokenPipeError) as error:
        if not arguments.ready and config.tls and _is_refusal(error):
            return print_text("the node answers, and does not take its own certificate for a client's\n")
        return _refuse(f"{config.host}:{config.port}: {error}")
    except (ConfigError, TlsFilesError) as refused:
        return _refuse(str(refused))
    except (OSError, http.client.HTTPException) as error:
        return _refuse(f"no answer from {config.host}:{config.port}: {str(error) or type(error).__name__}")
    if answer.status == http.client.OK:
        return print_text(f"{said}\n")
    return _refuse(_detail(said) or f"{path} was answered {answer.status}")


def _connection(config: Http) -> http.client.HTTPConnection:
    host = config.host
    try:
        address = ipaddress.ip_address(host)
        if address.is_unspecified:
            host = "127.0.0.1" if address.version == 4 else "::1"
    except ValueError:
        pass  # a name
    if not config.tls:
        return http.client.HTTPConnection(host, config.port, timeout=_TIMEOUT_S)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    # The port is this machine's own, and nothing secret is said: an old certificate is no reason to restart a node.
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    if config.tls_client_ca:
        load_pair(context, PemFile("http.tls_cert", config.tls_cert), PemFile("http.tls_key", config.tls_key))
    return http.client.HTTPSConnection(host, config.port, timeout=_TIMEOUT_S, context=context)


def _is_refusal(error: OSError) -> bool:
    """Whether the other side has ended TLS: it says why, but that may be lost with the connection."""
    # An end without a word has a class of its own, and a reason only where OpenSSL was reading.
    return not isinstance(error, ssl.SSLError) or isinstance(error, ssl.SSLEOFError) or "ALERT" in (error.reason or "")


def _detail(said: str) -> str:
    try:
        document = json.loads(said)
    except ValueError:
        return ""
    return str(document.get("detail", "")) if isinstance(document, dict) else ""


def _refuse(why: str) -> int:
    print(f"themis-server: {why}", file=sys.stderr)
    return _REFUSED
