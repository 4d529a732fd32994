"""Starts an installed `themis-server` on a free port and an empty directory."""

from __future__ import annotations

import asyncio
import json
import shutil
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

# The server picks its port and logs it. Another process could take a port picked here before the server binds it.
_OPTIONS: Final = ("--port", "0", "--set", "log.format=json", "--set", "log.level=info")
# Several, so that the cases cover routing and batches that span shards.
_SHARDS: Final = ("--set", "shards.count=8")
_READY_EVENT: Final = b'"event":"node.ready"'
_START_S: Final = 60.0
_PAUSE_S: Final = 0.05
# The server drains requests for up to 20 s.
_STOP_S: Final = 25.0
_SHOWN_CHARS: Final = 2000


class ServerNotStarted(Exception):
    """The server exited or was not ready in time. The message includes the end of its log."""


def installed_server() -> str | None:
    """Find `themis-server` next to the current interpreter or on PATH."""
    return shutil.which("themis-server", path=Path(sys.executable).parent) or shutil.which("themis-server")


@asynccontextmanager
async def started(program: str) -> AsyncIterator[str]:
    """Run a temporary server and yield its URL. Raise ServerNotStarted if it does not start."""
    with tempfile.TemporaryDirectory(prefix="themis-conformance-") as folder:
        log = Path(folder, "log")
        with log.open("wb") as output:
            process = subprocess.Popen(
                [program, "start", "--data", str(Path(folder, "data")), *_OPTIONS, *_SHARDS],
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=subprocess.STDOUT,
                # A separate process group keeps Ctrl-C from the server, so that it is shut down cleanly.
                start_new_session=True,
            )
        try:
            yield await _url_when_ready(process, log)
        finally:
            await asyncio.to_thread(_stop, process)


async def _url_when_ready(process: subprocess.Popen[bytes], log: Path) -> str:
    deadline = time.monotonic() + _START_S
    while process.poll() is None and time.monotonic() < deadline:
        if (url := _logged_url(log)) and await _is_ready(Address.parse(url)):
            return url
        await asyncio.sleep(_PAUSE_S)
    why = "is not ready" if process.poll() is None else f"exited with status {process.returncode}"
    message = log.read_text("utf-8", "replace")[-_SHOWN_CHARS:]
    raise ServerNotStarted(f"the test server {why}:\n{message}")


def _logged_url(log: Path) -> str | None:
    complete_lines = log.read_bytes().split(b"\n")[:-1]
    return next((json.loads(line)["endpoint"] for line in complete_lines if _READY_EVENT in line), None)


async def _is_ready(address: Address) -> bool:
    try:
        return (await exchange(address, request_bytes(address, "GET", "/health/ready", {}, b""))).status == 200
    except NoResponse:
        return False


def _stop(process: subprocess.Popen[bytes]) -> None:
    process.terminate()
    try:
        process.wait(_STOP_S)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()
