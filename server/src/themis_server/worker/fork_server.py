"""The process that workers are forked from: it has one thread and everything imported, so a fork takes half a
millisecond. A node cannot fork: its threads would leave locks behind that nobody opens.

It is told what to do through a socket, in records of a kind and two numbers:

    node -> nursery    fork (with a socket for the new worker)   end
    nursery -> node    born (process id)                         ended (exit status)

Whose end it is: when the node is gone, the socket is closed and the nursery ends; when the nursery is gone, however
that came, the kernel kills its workers.
"""

from __future__ import annotations

import ctypes
import gc
import os
import select
import signal
import socket
import struct
import sys
import traceback
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Final, NamedTuple, NoReturn

RECORD: Final = struct.Struct(">cIi")
FORK: Final = b"F"
KILL: Final = b"E"
STARTED: Final = b"B"
EXITED: Final = b"X"

_NICENESS: Final = 5
"""How much nicer workers are than their node: whoever reads or writes a document does not wait for a scan."""
_TIME_SLICE_NS: Final = 100_000_000
"""How long workers want to keep a core (Linux 6.12): who wants one for less comes first, even while a worker has it."""
_SCHED_ATTR: Final = struct.Struct("=IIQiIQQQ")
"""`struct sched_attr`: its size, policy, flags, niceness, priority, and three times of which the first is the turn."""
_KEEP_POLICY: Final = 0x08
"""Whoever runs the node as a batch, say, means its workers, too."""
_SCHED_SETATTR: Final = {"x86_64": 314, "aarch64": 274}
"""The number of Linux's system call, which the C library has no function for."""
_OOM_SCORE_ADJ: Final = 500
"""By how much sooner the kernel ends a worker than others of its size when memory runs out (-1000 to 1000)."""
_PR_SET_PDEATHSIG: Final = 1
_IGNORED_SIGNALS: Final = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
"""Signals that a terminal or a service manager sends to the whole group of the node: the node decides."""


class Record(NamedTuple):
    """What is said: about which worker, and a process id or an exit status."""

    kind: bytes
    worker: int
    value: int = 0


class ForkServer:
    """Forks workers and ends them."""

    def __init__(self, control: socket.socket, work: Callable[[socket.socket], NoReturn]) -> None:
        """Prepare; `work` is what a worker does with its socket."""
        self._control = control
        self._work = work
        self._woken, self._wake = socket.socketpair()
        self._workers: dict[int, int] = {}
        """From the number of a worker to its process id, until it was reaped: so no signal can meet a stranger."""

    def run(self) -> None:
        """Do what the node says until it is gone."""
        lower_priority()
        for number in _IGNORED_SIGNALS:
            signal.signal(number, signal.SIG_IGN)
        self._wake.setblocking(False)
        signal.signal(signal.SIGCHLD, lambda *_: None)
        signal.set_wakeup_fd(self._wake.fileno(), warn_on_full_buffer=False)
        gc.collect()
        gc.freeze()  # what is here already is shared with the workers as long as nobody writes to it
        there = True
        while there:
            ready, _, _ = select.select([self._control, self._woken], [], [])
            if self._woken in ready:
                self._woken.recv(4096)
                self._reap()
            if self._control in ready:
                there = self._handle_record()
        for pid in self._workers.values():
            os.kill(pid, signal.SIGKILL)

    def _handle_record(self) -> bool:
        """Carry out one record; False if the node is gone."""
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
        nursery = os.getpid()
        pid = os.fork()
        if pid == 0:
            try:
                die_with(nursery)
                raise_oom_score()
                signal.set_wakeup_fd(-1)
                signal.signal(signal.SIGCHLD, signal.SIG_DFL)
                for others in (self._control, self._woken, self._wake):
                    others.close()
                self._work(sock)
            except BaseException:
                traceback.print_exc()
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


def lower_priority() -> None:
    """Let this process, and all that it forks, have what the node leaves of the cores."""
    os.nice(_NICENESS)
    call = _SCHED_SETATTR.get(os.uname().machine)
    if sys.platform == "linux" and call is not None:
        nice = os.getpriority(os.PRIO_PROCESS, 0)
        attributes = _SCHED_ATTR.pack(_SCHED_ATTR.size, 0, _KEEP_POLICY, nice, 0, _TIME_SLICE_NS, 0, 0)
        ctypes.CDLL(None).syscall(call, 0, attributes, 0)  # an older kernel refuses it, or takes the niceness alone


def die_with(parent: int) -> None:
    """Have the kernel kill this process when its parent ends."""
    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(_PR_SET_PDEATHSIG, signal.SIGKILL, 0, 0, 0)
    if os.getppid() != parent:  # it ended before that
        os._exit(0)


def raise_oom_score() -> None:
    """Have the kernel end this process before its node, should the machine run out of memory."""
    with suppress(OSError):
        Path("/proc/self/oom_score_adj").write_text(f"{_OOM_SCORE_ADJ}")
