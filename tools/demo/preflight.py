"""Checks before the demo starts. They run before `.venv` exists, so they use only the standard library."""

from __future__ import annotations

import contextlib
import errno
import glob
import http.client
import json
import os
import shutil
import socket
from pathlib import Path

from tools import credentials

HOST = "127.0.0.1"
_POSTGRES_PORTS = {8080: range(5432, 5442)}
_ASK_TIMEOUT_S = 2.0
_COMMAND_SHOWN = 200
# The state of a listening socket in proc(5)'s tables of sockets.
_LISTEN = "0A"
# The data takes 360 MB, and more during compaction.
DISK_FREE_MIN_BYTES = 600 << 20


class PreflightError(Exception):
    """The demo cannot run. The message gives the reason and the remedy."""


def require_port(port: int) -> None:
    """Make sure that a node can listen on this port of the loopback interface; raises `PreflightError` if not."""
    with socket.socket(socket.AF_INET, socket.SOCK_STREAM) as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind((HOST, port))
        except OSError as error:
            if error.errno == errno.EADDRINUSE:
                raise PreflightError(
                    f"Port {port} is in use by {_who_answers(port)}{_who_listens(port)}. Stop it, "
                    f"or choose another port: ./themis demo --port {port + 1 if port < 65535 else port - 1}"
                ) from error
            raise PreflightError(f"Port {port} cannot be used: {error.strerror}. Choose another: --port N") from error


def postgres_port(http_port: int) -> int:
    """Return a free port for the PostgreSQL protocol: one of its usual ones if the demo has its own usual port."""
    for port in _POSTGRES_PORTS.get(http_port, ()):
        with contextlib.suppress(OSError), socket.create_server((HOST, port)):
            return port
    with socket.create_server((HOST, 0)) as probe:
        return int(probe.getsockname()[1])


def _who_answers(port: int) -> str:
    try:
        with contextlib.closing(http.client.HTTPConnection(HOST, port, timeout=_ASK_TIMEOUT_S)) as connection:
            connection.request("GET", "/version", headers=credentials.authorization())
            return f"a ThemisDB node (version {json.load(connection.getresponse())['server']})"
    except (OSError, http.client.HTTPException, ValueError, KeyError, TypeError):
        return "another program"


def _who_listens(port: int) -> str:
    """Describe the process that listens on a port, if it is visible."""
    entries = [line.split() for table in glob.glob("/proc/net/tcp*") for line in Path(table).read_text().splitlines()]
    sockets = {f"socket:[{entry[9]}]" for entry in entries if entry[1].endswith(f":{port:04X}") and entry[3] == _LISTEN}
    for descriptor in glob.iglob("/proc/[0-9]*/fd/*"):
        with contextlib.suppress(OSError):  # it has ended, or is another user's
            if os.readlink(descriptor) in sockets:
                home = Path(descriptor).parents[1]
                command = (home / "cmdline").read_text(errors="replace").replace("\0", " ").strip()
                return f", process {home.name} ({command[:_COMMAND_SHOWN]})"
    return ""


def require_space(data: Path) -> None:
    """Make sure that the data fits on the disk; raises `PreflightError` if not."""
    existing = next(folder for folder in (data, *data.parents) if folder.exists())
    free = shutil.disk_usage(existing).free
    if free < DISK_FREE_MIN_BYTES:
        raise PreflightError(
            f"The disk that holds {data} has {free / 2**20:,.0f} MiB left; the demo needs "
            f"{DISK_FREE_MIN_BYTES / 2**20:,.0f}. Free some space or choose another directory: ./themis demo --data DIR"
        )
