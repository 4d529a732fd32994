"""Starts the node's child processes: the fork server, bulk workers, helpers, and readers and writers of files.

Each runs a module, which calls `child_setup.attach` first, and talks to the node over one socket.
"""

from __future__ import annotations

import asyncio
import os
import socket
import subprocess
import sys
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import cache
from typing import Final

_SETTINGS_PREFIX: Final = "THEMIS_"
"""The node's settings may contain secrets, so children do not inherit them."""
_INTERPRETER_VARIABLES: Final = ("PYTHONPATH", "PYTHONHOME", "PYTHONPYCACHEPREFIX", "LD_LIBRARY_PATH")
ONE_BLAS_THREAD: Final = {"OPENBLAS_NUM_THREADS": "1", "OMP_NUM_THREADS": "1", "MKL_NUM_THREADS": "1"}
"""Multi-threaded BLAS would use twice the CPU time and leave no core for other requests."""


@cache
def _parent_thread(_pid: int) -> ThreadPoolExecutor:
    """The kernel kills a child when the thread that started it ends, so this one lasts as long as the process."""
    return ThreadPoolExecutor(1, "launcher")


class ChildProcess:
    """A process, and the node's end of its socket."""

    def __init__(
        self,
        module: str,
        *arguments: object,
        environment: Mapping[str, str] | None = None,
        pass_fds: Sequence[int] = (),
        logs: bool = True,
        is_trusted: bool = True,
    ) -> None:
        """Start it from any thread; raises `OSError`.

        `logs`: whether its standard error goes to the node's log. Unless it `is_trusted`, it inherits only the
        variables that Python needs.
        """
        inherited = {
            name: value
            for name, value in os.environ.items()
            if (not name.startswith(_SETTINGS_PREFIX) if is_trusted else name in _INTERPRETER_VARIABLES)
        }
        self._writer: asyncio.StreamWriter | None = None
        self.socket, theirs = socket.socketpair()

        def spawn() -> subprocess.Popen[bytes]:
            return subprocess.Popen(
                [sys.executable, "-P", "-m", module, *map(str, (os.getpid(), theirs.fileno(), *arguments))],
                stdin=subprocess.DEVNULL,
                stdout=subprocess.DEVNULL,
                stderr=None if logs else subprocess.DEVNULL,
                pass_fds=[theirs.fileno(), *pass_fds],
                env={**ONE_BLAS_THREAD, **inherited, **(environment or {})},
                process_group=0,  # only the node should handle Ctrl-C from its terminal
            )

        with theirs:
            try:
                self.process = _parent_thread(os.getpid()).submit(spawn).result()
            except BaseException:
                self.socket.close()
                raise

    @property
    def is_alive(self) -> bool:
        """Whether it has not exited."""
        return self.process.poll() is None

    async def open_streams(self, line_bytes_max: int = 1 << 16) -> tuple[asyncio.StreamReader, asyncio.StreamWriter]:
        """Hand the socket to the event loop. Call it at most once."""
        # The loop closes the socket it is given, at a time of its choosing.
        reader, self._writer = await asyncio.open_unix_connection(sock=self.socket.dup(), limit=line_bytes_max)
        return reader, self._writer

    async def wait(self) -> int:
        """Wait for it to exit; return its exit code, or the negated signal number."""
        return await asyncio.to_thread(self.process.wait)

    async def end(self) -> int:
        """Kill it unless it has exited, close the socket, and return its exit status."""
        self.process.kill()
        self.socket.close()
        if self._writer is not None:
            self._writer.transport.abort()
        return await self.wait()
