"""systemd integration: ConfigurationDirectory, sd_notify and the watchdog. Other supervisors may use it too."""

from __future__ import annotations

import asyncio
import os
import socket
from contextlib import suppress
from pathlib import Path
from typing import Final

__all__ = ["configuration_file", "notify", "run_watchdog"]

_FILE: Final = "themis.toml"
_PINGS_PER_TIMEOUT: Final = 3


def configuration_file() -> Path | None:
    """Return `themis.toml` of the unit's ConfigurationDirectory, if there is one."""
    directory = os.environ.get("CONFIGURATION_DIRECTORY")
    file = Path(directory) / _FILE if directory else None
    return file if file is not None and file.is_file() else None


def notify(state: str) -> None:
    """Send a state, such as `READY=1`, to a unit with Type=notify."""
    address = os.environ.get("NOTIFY_SOCKET")
    if not address:
        return
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as messages:
        messages.setblocking(False)
        with suppress(OSError):  # no listener, or it is busy: keep serving
            messages.connect("\0" + address[1:] if address.startswith("@") else address)
            messages.send(state.encode())


async def run_watchdog() -> None:
    """Ping the watchdog from the event loop until canceled, if the unit has a WatchdogSec."""
    limit_us = os.environ.get("WATCHDOG_USEC")
    while limit_us:
        notify("WATCHDOG=1")
        await asyncio.sleep(int(limit_us) / 1_000_000 / _PINGS_PER_TIMEOUT)
