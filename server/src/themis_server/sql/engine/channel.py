"""The socket of a SQL process to the node."""

from __future__ import annotations

import os
import pickle
import socket

import msgspec

from themis_server.sql.messages import DESCRIPTORS_MAX, LENGTH, FromProcess, ToProcess


class Channel:
    """Blocks in each call, and ends the process when the node closes the socket."""

    def __init__(self, sock: socket.socket) -> None:
        self._socket = sock
        self._descriptors: list[int] = []

    def receive(self) -> ToProcess:
        """Return the next message."""
        length = 0
        while not length:
            header, descriptors, _, _ = socket.recv_fds(self._socket, LENGTH.size, DESCRIPTORS_MAX, socket.MSG_WAITALL)
            if not header:
                os._exit(0)
            self._descriptors += descriptors
            (length,) = LENGTH.unpack(header)
        message: ToProcess = pickle.loads(self._socket.recv(length, socket.MSG_WAITALL))
        return message

    def take_descriptors(self) -> list[int]:
        """Return those that came before the last message. The caller owns them."""
        descriptors, self._descriptors = self._descriptors, []
        return descriptors

    def send(self, message: FromProcess) -> None:
        """Send a message."""
        data = msgspec.msgpack.encode(message)
        self._socket.sendall(LENGTH.pack(len(data)) + data)
