"""systemd integration: ConfigurationDirectory, sd_notify and the watchdog. Other supervisors may use it too."""

from __future__ import annotations

import asyncio
import os
import socket
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Final

__all__ = ["SUPERVISOR_FD", "configuration_file", "notify", "run_watchdog", "watch_supervisor", "watchdog_timeout_s"]

SUPERVISOR_FD: Final = "THEMISDB_SUPERVISOR_FD"
"""Names the socket of `cli.supervisor`, which stands in for systemd towards its processes."""
_FILE: Final = "themis.toml"
_PINGS_PER_TIMEOUT: Final = 3


def configuration_file() -> Path | None:
    """Return `themis.toml` of the unit's ConfigurationDirectory, if there is one."""
    directory = os.environ.get("CONFIGURATION_DIRECTORY")
    file = Path(directory) / _FILE if directory else None
    return file if file is not None and file.is_file() else None


def notify(state: str) -> None:
    """Send a state, such as `READY=1`, to a unit with Type=notify."""
    if descriptor := os.environ.get(SUPERVISOR_FD):
        with suppress(OSError):  # it is gone, which `watch_supervisor` handles
            os.write(int(descriptor), f"{state}\n".encode())
        return
    address = os.environ.get("NOTIFY_SOCKET")
    if not address:
        return
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as messages:
        messages.setblocking(False)
        with suppress(OSError):  # no listener, or it is busy: keep serving
            messages.connect("\0" + address[1:] if address.startswith("@") else address)
            messages.send(state.encode())


def watch_supervisor(on_exit: Callable[[], None]) -> None:
    """Call a function when the supervisor is gone, if there is one: its successor needs the directory and ports."""
    if SUPERVISOR_FD not in os.environ:
        return
    loop, descriptor = asyncio.get_running_loop(), int(os.environ[SUPERVISOR_FD])
    os.set_inheritable(descriptor, False)
    os.set_blocking(descriptor, False)

    def closed() -> None:
        loop.remove_reader(descriptor)
        on_exit()

    loop.add_reader(descriptor, closed)


def watchdog_timeout_s() -> float | None:
    """Return the unit's WatchdogSec, if it has one."""
    limit_us = os.environ.get("WATCHDOG_USEC")
    return int(limit_us) / 1_000_000 if limit_us else None


async def run_watchdog() -> None:
    """Ping the watchdog from the event loop until canceled, if the unit has a WatchdogSec."""
    while timeout_s := watchdog_timeout_s():
        notify("WATCHDOG=1")
        await asyncio.sleep(timeout_s / _PINGS_PER_TIMEOUT)
