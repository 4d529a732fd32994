"""Manages the child processes that read and write files: one per task, killed when no longer needed.

A child that stores rows is a client of its node. It bypasses the HTTP port, which may require a certificate: it creates
a socket pair and passes one end to the node over a private control socket. Its requests have the rights of the
principal for whom it runs.
"""

from __future__ import annotations

import asyncio
import os
import socket
from collections.abc import AsyncIterator, Callable
from contextlib import AsyncExitStack, asynccontextmanager
from pathlib import Path
from typing import Final, NamedTuple

import msgspec

from themis_server.files.messages import ChildTask, Start
from themis_server.files.spool import Spool
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.security.rights import Principal
from themis_server.worker.processes.launcher import ChildProcess

_SDK: Final = Path(__file__).parent.parent / "_sdk"
"""The wheel's bundled copy of themis-python (hatch_build.py). A source tree uses the installed package instead."""
_LINE_BYTES_MAX: Final = 8 << 20


class Child(NamedTuple):
    """A process, with the streams of its socket."""

    process: ChildProcess
    reader: asyncio.StreamReader
    writer: asyncio.StreamWriter


class ChildLauncher:
    """Starts child processes. `admit` serves a socket as a client connection."""

    def __init__(
        self, spool: Spool, memory_bytes_max: int, admit: Callable[[socket.socket, Principal, WriteTag], None]
    ) -> None:
        self._spool = spool
        self._memory_bytes_max = memory_bytes_max
        self._admit = admit

    @asynccontextmanager
    async def running(self, task: ChildTask, principal: Principal) -> AsyncIterator[Child]:
        """Run a task in a process, which is killed on exit from the context. Raises `OSError`."""
        loop = asyncio.get_running_loop()
        async with AsyncExitStack() as stack:
            control, child_control = map(stack.enter_context, socket.socketpair())
            with child_control:
                process = self._spawn(child_control)
            stack.push_async_callback(process.end)
            loop.add_reader(control, self._accept, control, principal, WriteTag.new(principal.user, "import"))
            stack.callback(loop.remove_reader, control)
            reader, writer = await process.open_streams(_LINE_BYTES_MAX)
            writer.write(msgspec.json.encode(Start(task, self._spool.key)) + b"\n")
            yield Child(process, reader, writer)

    def _spawn(self, control: socket.socket) -> ChildProcess:
        # Arrow's own allocator reserves more at once than the memory limit allows.
        environment = {
            "TMPDIR": str(self._spool.ensure_dir()),
            "ARROW_DEFAULT_MEMORY_POOL": "system",
        }
        if _SDK.is_dir():
            environment["PYTHONPATH"] = os.pathsep.join(filter(None, [str(_SDK), os.environ.get("PYTHONPATH")]))
        arguments = (control.fileno(), self._memory_bytes_max)
        return ChildProcess(
            "themis_server.files.child", *arguments, environment=environment, pass_fds=[control.fileno()]
        )

    def _accept(self, control: socket.socket, principal: Principal, write: WriteTag) -> None:
        data, descriptors, _, _ = socket.recv_fds(control, 1, 1)
        if not data:
            asyncio.get_running_loop().remove_reader(control)
        for descriptor in descriptors:
            self._admit(socket.socket(fileno=descriptor), principal, write)
