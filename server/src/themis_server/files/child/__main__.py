"""The entry point. Its arguments are `CONTROL_FD MEMORY_BYTES`, and the first line from the node is its task."""

from __future__ import annotations

import socket
import warnings
from tempfile import TemporaryFile
from typing import Any

import msgspec

from themis_cli import exact_json
from themis_cli.files.writers import WRITERS, WriteOptions
from themis_server.files.child.encrypted import temporary_file
from themis_server.files.child.listing import list_rows
from themis_server.files.child.reading import read
from themis_server.files.messages import ChildMessage, ListRows, Start, WriteCsv
from themis_server.observability.confidential import hide_user_data
from themis_server.security.data_keys import THROWAWAY, DataKeys
from themis_server.worker.processes.child_setup import attach
from themis_server.worker.processes.memory import MemoryLimit, ProcessMemory


def main() -> None:
    """Run one task."""
    node, (control_fd, memory_bytes_max) = attach()
    warnings.simplefilter("ignore", UserWarning)  # those about workbook styles do not belong in the node's log
    descriptor = node.detach()  # open until the exit, so that the node sees no end before the exit status
    with (
        open(descriptor, "rb", closefd=False) as source,
        open(descriptor, "wb", closefd=False) as out,
        MemoryLimit(ProcessMemory(), int(memory_bytes_max)),
    ):
        start = msgspec.json.decode(source.readline(), type=Start)
        task, keys = start.task, None if start.key is None else DataKeys({THROWAWAY: start.key})
        if keys is not None:
            hide_user_data()  # standard error is the node's log

        def send(message: ChildMessage) -> None:
            out.write(msgspec.json.encode(message) + b"\n")
            out.flush()

        def ask(message: ChildMessage) -> Any:
            send(message)
            return msgspec.json.decode(source.readline())

        if isinstance(task, WriteCsv):
            rows = map(exact_json.decode, source)
            options = WriteOptions(task.separator, task.decimal, "utf-8-sig", temporary_file if keys else TemporaryFile)
            WRITERS["csv"](rows, out, options)
        elif isinstance(task, ListRows):
            list_rows(task, socket.socket(fileno=int(control_fd)), out)
        else:
            send(read(task, keys, socket.socket(fileno=int(control_fd)), ask))


if __name__ == "__main__":
    main()
