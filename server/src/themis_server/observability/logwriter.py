"""Writes log lines from a background thread, so that logging never blocks on the reader.

    any thread --put--> bounded queue --writer thread--> the stream

A stalled reader (a hung log driver, a suspended terminal) would otherwise block the event loop. Lines that do not fit
in the queue or cannot be written are dropped, and one line at the gap reports how many.
"""

from __future__ import annotations

import os
import select
import threading
from collections.abc import Callable
from queue import SimpleQueue
from typing import Final, TextIO

__all__ = ["LogWriter"]

_QUEUED_MAX: Final = 4 << 20
"""The queue limit in characters: about 20,000 typical lines."""


class LogWriter:
    """Accepts lines from any thread and writes them in order."""

    def __init__(self, stream: TextIO, format_dropped: Callable[[int], str], *, queued_max: int = _QUEUED_MAX) -> None:
        """Start the writer thread.

        Args:
            stream: The destination; written through its descriptor if it has one.
            format_dropped: Returns the line that reports a number of dropped lines.
            queued_max: The queue limit in characters.
        """
        self.lost = 0
        """The number of dropped lines."""
        self._stream = stream  # hold a reference, or garbage collection would close it
        self._encoding = getattr(stream, "encoding", None) or "utf-8"
        self._write = _raw_writer(stream, self._encoding)
        self._format_dropped = format_dropped
        self._queued_max = queued_max
        self._lock = threading.RLock()  # the garbage collector may log while it is held
        self._wakeups: SimpleQueue[None] = SimpleQueue()
        self._lines: list[str] = []
        self._size = 0
        self._rejected = 0
        self._torn = False
        """Whether the last line was only partly written."""
        self._flushes: list[threading.Event] = []
        self._wakeup_pending = False
        self._closed = False
        threading.Thread(target=self._run, name="log", daemon=True).start()

    def put(self, line: str, *, force: bool = False) -> None:
        """Queue a line (without its newline); it is dropped if the queue is full, unless `force` is set."""
        with self._lock:
            # After one drop, keep dropping until the queue is drained, so that there is a single gap at its end.
            full = self._rejected or self._size + len(line) > self._queued_max
            if full and self._lines and not force:
                self._rejected += 1
                self.lost += 1
                return
            self._lines.append(line)
            self._size += len(line)
            self._wake()

    def flush(self, timeout_s: float) -> bool:
        """Wait until all queued lines are written; return False on timeout."""
        written = threading.Event()
        with self._lock:
            self._flushes.append(written)
            self._wake()
        return written.wait(timeout_s)

    def close(self) -> None:
        """Stop accepting lines; queued lines are still written."""
        with self._lock:
            self._closed = True
            self._wake()

    def _wake(self) -> None:
        if not self._wakeup_pending:
            self._wakeup_pending = True
            self._wakeups.put(None)

    # The writer thread

    def _run(self) -> None:
        unreported = 0
        closed = False
        while not closed:
            self._wakeups.get()
            with self._lock:
                lines, self._lines = self._lines, []
                flushes, self._flushes = self._flushes, []
                rejected, self._rejected = self._rejected, 0
                self._size, self._wakeup_pending, closed = 0, False, self._closed
            unwritten = self._write_lines(lines)
            with self._lock:
                self.lost += unwritten
            unreported += unwritten + rejected
            if unreported and not self._write_lines([self._format_dropped(unreported)]):
                unreported = 0
            for written in flushes:
                written.set()

    def _write_lines(self, lines: list[str]) -> int:
        """Write lines and return how many could not be written."""
        if not lines:
            return 0
        text = "\n" * self._torn + "\n".join(lines) + "\n"
        data = memoryview(text.encode(self._encoding, "backslashreplace"))
        written = 0
        try:
            while written < len(data):
                written += self._write(data[written:])
        except (OSError, ValueError):  # ValueError: the stream is closed
            out = bytes(data[:written]).decode(self._encoding, "ignore")
            complete = out.count("\n") - (self._torn and written > 0)
            self._torn = not out.endswith("\n") if written else self._torn
            return len(lines) - complete
        self._torn = False
        return 0


def _raw_writer(stream: TextIO, encoding: str) -> Callable[[memoryview], int]:
    """Return a function that writes bytes to a stream and returns the number written.

    It bypasses the stream's buffer if there is a descriptor: the buffer has a lock that the interpreter needs at exit.
    """
    try:
        descriptor = stream.fileno()
    except (OSError, ValueError):

        def write_text(data: memoryview) -> int:
            stream.write(str(data, encoding))
            stream.flush()
            return len(data)

        return write_text

    def write(data: memoryview) -> int:
        try:
            return os.write(descriptor, data)
        except BlockingIOError:  # another user of this end of the pipe made it non-blocking
            writable = select.poll()
            writable.register(descriptor, select.POLLOUT)
            writable.poll()
            return 0

    return write
