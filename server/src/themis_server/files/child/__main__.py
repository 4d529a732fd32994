"""Entry point: `python -m themis_server.files.child NODE_PID CONTROL_FD MEMORY_BYTES`; reads its task from stdin."""

from __future__ import annotations

import socket
import sys

import msgspec

from themis.files.writers import WRITERS, WriteOptions
from themis_server.files.child.listing import list_rows
from themis_server.files.child.reading import read
from themis_server.files.messages import ChildTask, ImportStatus, ListRows, WriteCsv
from themis_server.worker.fork_server import die_with, lower_priority, raise_oom_score
from themis_server.worker.memory import MemoryLimit, ProcessMemory


def main() -> None:
    """Run one task."""
    node, control_fd, memory_bytes_max = map(int, sys.argv[1:])
    die_with(node)
    lower_priority()
    raise_oom_score()
    task = msgspec.json.Decoder(ChildTask).decode(sys.stdin.buffer.readline())
    # Use our own buffer, regardless of PYTHONUNBUFFERED.
    with open(sys.stdout.fileno(), "wb", closefd=False) as out, MemoryLimit(ProcessMemory(), memory_bytes_max):

        def report(status: ImportStatus) -> None:
            out.write(msgspec.json.encode(status) + b"\n")
            out.flush()

        if isinstance(task, WriteCsv):
            rows = map(msgspec.json.decode, sys.stdin.buffer)
            WRITERS["csv"](rows, out, WriteOptions(task.separator, task.decimal, "utf-8-sig"))
        elif isinstance(task, ListRows):
            list_rows(task, socket.socket(fileno=control_fd), out)
        else:
            report(read(task, socket.socket(fileno=control_fd), report))


if __name__ == "__main__":
    main()
