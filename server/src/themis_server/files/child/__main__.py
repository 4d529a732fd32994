"""A child process: `python -m themis_server.files.child NODE_PID DOOR MEMORY_BYTES`, its order on standard input."""

from __future__ import annotations

import socket
import sys

import msgspec

from themis.files.writers import WRITERS, Manner
from themis_server.files.child.listing import list_rows
from themis_server.files.child.reading import read
from themis_server.files.messages import ListRows, Order, Told, WriteCsv
from themis_server.worker.fork_server import die_with, lower_priority, raise_oom_score
from themis_server.worker.memory import MemoryLimit, ProcessMemory


def main() -> None:
    """Carry out one order."""
    node, door, memory_bytes_max = map(int, sys.argv[1:])
    die_with(node)
    lower_priority()
    raise_oom_score()
    order = msgspec.json.Decoder(Order).decode(sys.stdin.buffer.readline())
    # A buffer of its own, whatever PYTHONUNBUFFERED says.
    with open(sys.stdout.fileno(), "wb", closefd=False) as out, MemoryLimit(ProcessMemory(), memory_bytes_max):

        def tell(told: Told) -> None:
            out.write(msgspec.json.encode(told) + b"\n")
            out.flush()

        if isinstance(order, WriteCsv):
            rows = map(msgspec.json.decode, sys.stdin.buffer)
            WRITERS["csv"](rows, out, Manner(order.separator, order.decimal, "utf-8-sig"))
        elif isinstance(order, ListRows):
            list_rows(order, socket.socket(fileno=door), out)
        else:
            tell(read(order, socket.socket(fileno=door), tell))


if __name__ == "__main__":
    main()
