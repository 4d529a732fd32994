"""Reading all rows of a collection, for its export."""

from __future__ import annotations

import socket
from typing import BinaryIO, Final

import msgspec

from themis import ThemisClient, ThemisError
from themis.files.contents import rows_of
from themis_server.files.child.door import DoorTransport
from themis_server.files.messages import Listed, ListRows

_BLOCK_BYTES: Final = 256 << 10
_encode: Final = msgspec.json.Encoder().encode


def list_rows(order: ListRows, door: socket.socket, out: BinaryIO) -> None:
    """Carry out an order."""
    block, losses = bytearray(), list[str]()

    def flush() -> None:
        if block:
            out.write(_encode(Listed(len(block))) + b"\n" + block)
            block.clear()

    try:
        with ThemisClient("http://localhost", order.namespace, transport=DoorTransport(door), discover=False) as client:
            for row in rows_of(client, order.collection, losses):
                block.extend(_encode(row) + b"\n")
                if len(block) >= _BLOCK_BYTES:
                    flush()
        flush()
        end = Listed(losses=losses)
    except ThemisError as error:
        end = Listed(error=str(error))
    except MemoryError:
        end = Listed(error="reading the collection takes more memory than it may (files.memory_bytes_max)")
    out.write(_encode(end) + b"\n")
