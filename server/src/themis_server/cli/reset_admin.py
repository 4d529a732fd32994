"""`themis-server reset-admin`: asks the node of a data directory for a new one-time password of the user `admin`."""

from __future__ import annotations

import argparse
import sys
from pathlib import Path
from typing import Final

from themis_server.cli.output import print_text
from themis_server.cli.sources import load_config
from themis_server.config import ConfigError
from themis_server.polling import poll_blocking
from themis_server.security.admin_files import AdminFiles, password_command
from themis_server.storage.directory import DataDirectoryError, is_encrypted, is_in_use

__all__ = ["run"]

_EXIT_FAILURE: Final = 1
_WAIT_S: Final = 30.0
_POLL_S: Final = 0.05

_NEXT: Final = """\
{state} Read it, and log in to replace it:

    {read_password}
    export THEMIS_TOKEN=$(themis-admin login admin)
"""


def run(arguments: argparse.Namespace) -> int:
    """Leave the request, and wait for a running node to serve it."""
    try:
        config = load_config(arguments).config
        data_path = config.node.data_path
        is_running = is_in_use(data_path)
        read_password = password_command(config, is_encrypted=is_encrypted(data_path))
        files = AdminFiles(data_path)
        request = files.reset_and_enforce if arguments.enforce else files.reset
        request.touch()
        if is_running:
            _await_removal(request)
    except (ConfigError, DataDirectoryError, OSError) as error:
        print(f"themis-server: {error}", file=sys.stderr)
        return _EXIT_FAILURE
    state = (
        "The user admin has a new one-time password."
        if is_running
        else "Start the node: it will give the user admin a new one-time password."
    )
    return print_text(_NEXT.format(state=state, read_password=read_password))


def _await_removal(request: Path) -> None:
    if not poll_blocking(lambda: not request.exists(), _POLL_S, _WAIT_S):
        raise TimeoutError(
            f"the node has not reset the password within {_WAIT_S:.0f} s; its log says why "
            f"(access.admin.reset.waits). It keeps trying until you delete {request}"
        )
