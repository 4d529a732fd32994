"""The process that workers are forked from.

It is single-threaded and has everything imported, so a fork takes half a millisecond. The node itself cannot fork:
locks held by its other threads would stay locked in the child. The control socket carries fixed-size records:

    node -> fork server    FORK (with the new worker's socket)   KILL
    fork server -> node    STARTED (process id)                  EXITED (exit status)

When the node exits, the socket closes and the fork server exits. When the fork server exits for any reason, the kernel
kills its workers.
"""

from __future__ import annotations

import gc
import os
import select
import signal
import socket
import struct
import sys
from collections.abc import Callable
from typing import Final, NamedTuple, NoReturn

from themis_server.portability import die_with

RECORD: Final = struct.Struct(">cIi")
FORK: Final = b"F"
KILL: Final = b"E"
STARTED: Final = b"B"
EXITED: Final = b"X"
ENCRYPTED: Final = "--encrypted"
"""The flag that has the fork server load the encrypting binding, which would take each worker milliseconds."""


class Record(NamedTuple):
    """A control message: its kind, the worker's number, and a process id or exit status."""

    kind: bytes
    worker: int
    value: int = 0


class ForkServer:
    """Forks, kills and reaps workers."""

    def __init__(self, control: socket.socket, work: Callable[[socket.socket], NoReturn]) -> None:
        """`work` is the main function of a worker, and receives its socket."""
        self._control = control
        self._work = work
        self._woken, self._wake = socket.socketpair()
        self._workers: dict[int, int] = {}
        """Worker number -> process id, until the process is reaped; so a signal never hits a reused id."""

    def run(self) -> None:
        """Serve the control socket until the node is gone."""
        self._wake.setblocking(False)
        signal.signal(signal.SIGCHLD, lambda *_: None)
        signal.set_wakeup_fd(self._wake.fileno(), warn_on_full_buffer=False)
        gc.collect()
        gc.freeze()  # keeps the collector from touching, and so copying, the pages shared with workers
        is_connected = True
        while is_connected:
            ready, _, _ = select.select([self._control, self._woken], [], [])
            if self._woken in ready:
                self._woken.recv(4096)
                self._reap()
            if self._control in ready:
                is_connected = self._handle_record()
        signal.set_wakeup_fd(-1)  # the workers' SIGCHLD may arrive after the socket is closed
        for pid in self._workers.values():
            os.kill(pid, signal.SIGKILL)

    def _handle_record(self) -> bool:
        """Handle one record; return False if the node is gone."""
        try:
            data, sockets, _, _ = socket.recv_fds(self._control, RECORD.size, 1)
        except ConnectionError:
            return False
        if len(data) < RECORD.size:
            return False
        record = Record(*RECORD.unpack(data))
        if record.kind == FORK:
            self._fork(record.worker, socket.socket(fileno=sockets[0]))
        elif record.kind == KILL and record.worker in self._workers:
            os.kill(self._workers[record.worker], signal.SIGKILL)
        return True

    def _fork(self, worker: int, sock: socket.socket) -> None:
        parent = os.getpid()
        pid = os.fork()
        if pid == 0:
            try:
                die_with(parent)
                signal.set_wakeup_fd(-1)
                signal.signal(signal.SIGCHLD, signal.SIG_DFL)
                for inherited in (self._control, self._woken, self._wake):
                    inherited.close()
                self._work(sock)
            except BaseException as error:
                sys.excepthook(type(error), error, error.__traceback__)
            finally:
                os._exit(1)
        sock.close()
        self._workers[worker] = pid
        self._send(Record(STARTED, worker, pid))

    def _reap(self) -> None:
        for worker, pid in list(self._workers.items()):
            ended, status = os.waitpid(pid, os.WNOHANG)
            if ended:
                del self._workers[worker]
                self._send(Record(EXITED, worker, os.waitstatus_to_exitcode(status)))

    def _send(self, record: Record) -> None:
        try:
            self._control.sendall(RECORD.pack(*record))
        except OSError:
            sys.exit(0)
