"""Child processes that read and write files: one for each order, killed when nobody wants it any more.

A child that stores rows is a client of its node. It does not go through the port, which may want a certificate: it
makes a pair of sockets and hands one of them in through its door, a socket that only it has.
"""

from __future__ import annotations

import asyncio
import os
import socket
import subprocess
import sys
from collections.abc import AsyncIterator, Callable
from contextlib import AsyncExitStack, asynccontextmanager
from pathlib import Path
from typing import Final, NamedTuple

import msgspec

from themis_server.files.messages import Order
from themis_server.files.spool import Spool
from themis_server.worker.pool import child_environment

_SDK: Final = Path(__file__).parent.parent / "_sdk"
"""The wheel's own copy of themis-python (hatch_build.py). A source tree has none, and the package installed."""
_LINE_BYTES_MAX: Final = 8 << 20


class Child(NamedTuple):
    """A process, with its standard output and input."""

    process: subprocess.Popen[bytes]
    reader: asyncio.StreamReader
    writer: asyncio.StreamWriter

    async def status(self) -> int:
        """Wait for its end; return its exit code, or the negative number of a signal."""
        return await asyncio.to_thread(self.process.wait)


class Children:
    """Starts them. `admit` serves a socket as if a client had connected."""

    def __init__(self, spool: Spool, memory_bytes_max: int, admit: Callable[[socket.socket], None]) -> None:
        self._spool = spool
        self._memory_bytes_max = memory_bytes_max
        self._admit = admit

    @asynccontextmanager
    async def running(self, order: Order) -> AsyncIterator[Child]:
        """Have a process carry out an order; afterwards it is gone. Raises `OSError`."""
        loop = asyncio.get_running_loop()
        async with AsyncExitStack() as stack:
            line, its_line = map(stack.enter_context, socket.socketpair())
            door, its_door = map(stack.enter_context, socket.socketpair())
            with its_line, its_door:
                process = self._spawn(its_line, its_door)
            stack.push_async_callback(asyncio.to_thread, process.wait)
            stack.callback(process.kill)
            loop.add_reader(door, self._let_in, door)
            stack.callback(loop.remove_reader, door)
            # The loop closes a socket that it is given, in its own time.
            reader, writer = await asyncio.open_unix_connection(sock=line.dup(), limit=_LINE_BYTES_MAX)
            stack.callback(writer.transport.abort)
            writer.write(msgspec.json.encode(order) + b"\n")
            yield Child(process, reader, writer)

    def _spawn(self, line: socket.socket, door: socket.socket) -> subprocess.Popen[bytes]:
        # Arrow's own allocator sets aside more at once than the process may have.
        environment = child_environment() | {"TMPDIR": str(self._spool.made()), "ARROW_DEFAULT_MEMORY_POOL": "system"}
        if _SDK.is_dir():
            environment["PYTHONPATH"] = os.pathsep.join(filter(None, [str(_SDK), environment.get("PYTHONPATH")]))
        numbers = (os.getpid(), door.fileno(), self._memory_bytes_max)
        return subprocess.Popen(
            # What libraries remark on the styles of a workbook is nothing for the node's log.
            [sys.executable, "-P", "-W", "ignore::UserWarning", "-m", "themis_server.files.child", *map(str, numbers)],
            stdin=line.fileno(),
            stdout=line.fileno(),
            pass_fds=[door.fileno()],
            env=environment,
            process_group=0,  # Ctrl-C at the node's terminal is for the node to act on
        )

    def _let_in(self, door: socket.socket) -> None:
        knock, descriptors, _, _ = socket.recv_fds(door, 1, 1)
        if not knock:
            asyncio.get_running_loop().remove_reader(door)
        for descriptor in descriptors:
            self._admit(socket.socket(fileno=descriptor))
