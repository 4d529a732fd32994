"""Entry point: `python -m themis_server.files.child NODE_PID CONTROL_FD MEMORY_BYTES`; reads its task from stdin."""

from __future__ import annotations

import socket
import sys
from tempfile import TemporaryFile
from typing import Any

import msgspec

from themis.files import exact_json
from themis.files.writers import WRITERS, WriteOptions
from themis_server.files.child.encrypted import temporary_file
from themis_server.files.child.listing import list_rows
from themis_server.files.child.reading import read
from themis_server.files.messages import ChildMessage, ListRows, Start, WriteCsv
from themis_server.observability.confidential import hide_user_data
from themis_server.portability import die_with, lower_priority, raise_oom_score
from themis_server.security.data_keys import THROWAWAY, DataKeys
from themis_server.worker.memory import MemoryLimit, ProcessMemory


def main() -> None:
    """Run one task."""
    node, control_fd, memory_bytes_max = map(int, sys.argv[1:])
    die_with(node)
    lower_priority()
    raise_oom_score()
    start = msgspec.json.decode(sys.stdin.buffer.readline(), type=Start)
    task, keys = start.task, None if start.key is None else DataKeys({THROWAWAY: start.key})
    if keys is not None:
        hide_user_data()  # standard error is the node's log
    # Use our own buffer, regardless of PYTHONUNBUFFERED.
    with open(sys.stdout.fileno(), "wb", closefd=False) as out, MemoryLimit(ProcessMemory(), memory_bytes_max):

        def send(message: ChildMessage) -> None:
            out.write(msgspec.json.encode(message) + b"\n")
            out.flush()

        def ask(message: ChildMessage) -> Any:
            send(message)
            return msgspec.json.decode(sys.stdin.buffer.readline())

        if isinstance(task, WriteCsv):
            rows = map(exact_json.decode, sys.stdin.buffer)
            options = WriteOptions(task.separator, task.decimal, "utf-8-sig", temporary_file if keys else TemporaryFile)
            WRITERS["csv"](rows, out, options)
        elif isinstance(task, ListRows):
            list_rows(task, socket.socket(fileno=control_fd), out)
        else:
            send(read(task, keys, socket.socket(fileno=control_fd), ask))


if __name__ == "__main__":
    main()
