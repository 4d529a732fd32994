"""Streams all rows of a collection to the node, for an export."""

from __future__ import annotations

import socket
from typing import BinaryIO, Final

from themis import ThemisClient, ThemisError
from themis_cli import exact_json
from themis_cli.files.collection_rows import read_collection_rows
from themis_server.files.child.transport import SocketPairTransport
from themis_server.files.messages import ListRows, RowBlockHeader

_BLOCK_BYTES: Final = 256 << 10
_encode: Final = exact_json.encode


def list_rows(task: ListRows, control: socket.socket, out: BinaryIO) -> None:
    """Write the rows in blocks, each preceded by a `RowBlockHeader`."""
    block, losses = bytearray(), list[str]()

    def flush() -> None:
        if block:
            out.write(_encode(RowBlockHeader(len(block))) + b"\n" + block)
            block.clear()

    try:
        with ThemisClient(
            "http://localhost", task.namespace, transport=SocketPairTransport(control), discover=False
        ) as client:
            for row in read_collection_rows(client, task.collection, losses):
                block.extend(_encode(row) + b"\n")
                if len(block) >= _BLOCK_BYTES:
                    flush()
        flush()
        end = RowBlockHeader(losses=losses)
    except ThemisError as error:
        end = RowBlockHeader(error=str(error))
    except MemoryError:
        end = RowBlockHeader(error="reading the collection exceeded the memory limit (files.memory_bytes_max)")
    out.write(_encode(end) + b"\n")
