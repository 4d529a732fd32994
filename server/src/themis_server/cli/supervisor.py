"""Runs several processes as one service.

The service is ready once all of them are. If one ends before it was ever ready, the others are stopped; later it is
restarted alone. Each reports over a socket as it would to systemd, and stops when that socket closes.
"""

from __future__ import annotations

import asyncio
import os
import signal
import socket
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from typing import Final

from themis_server.cli import systemd
from themis_server.observability.log import get_logger

_RESTART_FIRST_S: Final = 0.5
_RESTART_MAX_S: Final = 30.0
_REMOVED_CHECK_S: Final = 5.0
_log = get_logger(__name__)


class Supervisor:
    """Starts, restarts and stops processes, given their commands by name. None is started while it `is_removed`."""

    def __init__(
        self, commands: Mapping[str, Sequence[str]], is_removed: Callable[[str], bool] = lambda _: False
    ) -> None:
        self._is_removed = is_removed
        self._commands = commands
        self._running: dict[str, asyncio.subprocess.Process] = {}
        self._serving: set[str] = set()
        self._never_ready = set(commands)
        self._stopping = asyncio.Event()
        self._has_failed = False

    def run(self) -> int:
        """Supervise until SIGTERM or SIGINT; return 1 if a process could not start, or did not stop cleanly."""
        asyncio.run(self._supervise())
        return int(self._has_failed)

    async def _supervise(self) -> None:
        loop = asyncio.get_running_loop()
        for number in (signal.SIGTERM, signal.SIGINT):
            loop.add_signal_handler(number, self._stop)
        loop.add_signal_handler(signal.SIGHUP, self._reload)
        watchdog = asyncio.create_task(systemd.run_watchdog())
        await asyncio.gather(*map(self._keep_running, self._commands))
        watchdog.cancel()

    def _stop(self) -> None:
        if not self._stopping.is_set():
            self._stopping.set()
            systemd.notify("STOPPING=1")
            for name in self._running:
                self._signal(name, signal.SIGTERM)

    def _reload(self) -> None:
        for name in self._serving:  # the signal would kill one that has no handler yet
            self._signal(name, signal.SIGHUP)

    def _signal(self, name: str, number: signal.Signals) -> None:
        if (process := self._running[name]).returncode is None:
            with suppress(ProcessLookupError):
                os.kill(process.pid, number)

    async def _keep_running(self, name: str) -> None:
        loop, pause_s = asyncio.get_running_loop(), _RESTART_FIRST_S
        while not self._stopping.is_set():
            if self._is_removed(name):
                await self._leave_out(name)
                continue
            began_s = loop.time()
            code = await self._run_once(name)
            if self._is_removed(name):
                continue
            if self._stopping.is_set():
                self._has_failed |= code not in (0, -signal.SIGTERM)
            elif name in self._never_ready:
                _log.error("process.start.failed", node=name, exit_code=code)
                self._has_failed = True
                self._stop()
            else:
                if loop.time() - began_s > _RESTART_MAX_S:
                    pause_s = _RESTART_FIRST_S
                _log.error("process.exited", node=name, exit_code=code, restart_in_s=pause_s)
                await self._pause(pause_s)
                pause_s = min(2 * pause_s, _RESTART_MAX_S)

    async def _leave_out(self, name: str) -> None:
        _log.warning("process.removed", node=name, why="lower node.processes, or delete its directory to add it again")
        self._stop_waiting_for(name)
        while self._is_removed(name) and not self._stopping.is_set():
            await self._pause(_REMOVED_CHECK_S)

    async def _pause(self, pause_s: float) -> None:
        with suppress(TimeoutError):
            await asyncio.wait_for(self._stopping.wait(), pause_s)

    async def _run_once(self, name: str) -> int:
        ours, theirs = socket.socketpair()
        reader, writer = await asyncio.open_connection(sock=ours)
        with theirs:
            process = self._running[name] = await asyncio.create_subprocess_exec(
                *self._commands[name],
                env={**os.environ, systemd.SUPERVISOR_FD: str(theirs.fileno())},
                pass_fds=[theirs.fileno()],
            )
        _log.info("process.started", node=name, pid=process.pid)
        if self._stopping.is_set():
            self._signal(name, signal.SIGTERM)
        listening = asyncio.create_task(self._listen(name, reader))
        try:
            return await process.wait()
        finally:
            listening.cancel()
            writer.close()
            self._serving.discard(name)
            del self._running[name]

    async def _listen(self, name: str, reader: asyncio.StreamReader) -> None:
        timeout_s = None
        try:
            while state := await asyncio.wait_for(reader.readline(), timeout_s):
                if state == b"READY=1\n":
                    timeout_s = systemd.watchdog_timeout_s()
                    self._serving.add(name)
                    self._stop_waiting_for(name)
        except TimeoutError:
            _log.error("process.unresponsive", node=name, silent_s=timeout_s)
            self._signal(name, signal.SIGKILL)

    def _stop_waiting_for(self, name: str) -> None:
        if self._never_ready == {name}:
            _log.info("machine.ready", processes=len(self._commands))
            systemd.notify("READY=1")
        self._never_ready.discard(name)
