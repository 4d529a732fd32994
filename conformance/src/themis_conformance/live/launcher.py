"""Starts an installed `themis-server` on a free port and an empty directory."""

from __future__ import annotations

import asyncio
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Final

from themis_conformance.live.http import Address, NoResponse, exchange, request_bytes

__all__ = ["ServerNotStarted", "installed_server", "started"]

_HOST: Final = "127.0.0.1"
_START_S: Final = 60.0
_PAUSE_S: Final = 0.05
# It finishes what it was asked, for up to 20 s.
_STOP_S: Final = 25.0
_SHOWN_CHARS: Final = 2000


class ServerNotStarted(Exception):
    """The server ended, or was not ready in time; the text has the end of what it said."""


def installed_server() -> str | None:
    """The path of `themis-server`: beside the Python that runs us, or wherever commands are found."""
    return shutil.which("themis-server", path=Path(sys.executable).parent) or shutil.which("themis-server")


@asynccontextmanager
async def started(program: str) -> AsyncIterator[str]:
    """Run a server, whose URL this yields; it and its data are gone afterwards. Raises ServerNotStarted."""
    with tempfile.TemporaryDirectory(prefix="themis-conformance-") as folder:
        with socket.create_server((_HOST, 0)) as probe:
            port: int = probe.getsockname()[1]
        log = Path(folder, "log")
        with log.open("wb") as output:
            process = subprocess.Popen(
                [program, "start", "--data", str(Path(folder, "data")), "--port", str(port)],
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=subprocess.STDOUT,
                # A group of its own: Ctrl-C reaches us alone, and the server is stopped in order.
                start_new_session=True,
            )
        try:
            await _until_ready(process, Address.parse(f"http://{_HOST}:{port}"), log)
            yield f"http://{_HOST}:{port}"
        finally:
            await asyncio.to_thread(_stop, process)


async def _until_ready(process: subprocess.Popen[bytes], address: Address, log: Path) -> None:
    question = request_bytes(address, "GET", "/health/ready", {}, b"")
    deadline = time.monotonic() + _START_S
    while process.poll() is None and time.monotonic() < deadline:
        try:
            if (await exchange(address, question)).status == 200:
                return
        except NoResponse:
            pass  # it does not listen yet
        await asyncio.sleep(_PAUSE_S)
    why = "is not ready" if process.poll() is None else f"ended with status {process.returncode}"
    said = log.read_text("utf-8", "replace")[-_SHOWN_CHARS:]
    raise ServerNotStarted(f"the server that was started to judge on {why}:\n{said}")


def _stop(process: subprocess.Popen[bytes]) -> None:
    process.terminate()
    try:
        process.wait(_STOP_S)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()
