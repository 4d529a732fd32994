"""Appends to one hash chain. Nothing is ever overwritten: after a restart or a torn line, a new file begins."""

from __future__ import annotations

import threading
from collections import deque
from typing import Final, NamedTuple

from themis_server.admin.audit.files import AuditFiles
from themis_server.admin.audit.records import Record, decode_line, encode_line, notice, time_of
from themis_server.clock import Clock

_FILE_BYTES_MAX: Final = 1 << 20
_FILES_MIN: Final = 8
"""A small log has smaller files, so that a rotation deletes little of it."""


class Head(NamedTuple):
    """The last event of a chain."""

    sequence: int = 0
    hash: str = ""


class Chain:
    """The writing end of a chain. Any thread may append to `queue`; `write` blocks."""

    def __init__(self, files: AuditFiles, bytes_max: int, clock: Clock) -> None:
        self.files = files
        self.queue = deque[Record]()
        self.head = Head()
        self.failure = ""
        """Why the last `write` failed; empty if it did not."""
        self._bytes_max = bytes_max
        self._file_bytes_max = min(_FILE_BYTES_MAX, bytes_max // _FILES_MIN)
        self._clock = clock
        self._lock = threading.Lock()
        self._is_open = False
        self._sizes: dict[int, int] = {}
        """The size of each file, the oldest first."""
        self._number = 1
        """The file to append to."""
        self._unwritten = deque[Record]()
        """Taken from the queue, or notices."""
        self._doomed: list[int] = []
        """Files to delete once the notice of it is written."""

    def write(self) -> None:
        """Write what is queued. On a failure the rest stays for the next call, and `failure` says why."""
        with self._lock:
            try:
                if not self._is_open:
                    self._open()
                if not self.failure:  # otherwise the queue stays full, which bounds the memory
                    self._unwritten.extend([self.queue.popleft() for _ in range(len(self.queue))])
                self._write_all()
                if self.failure:
                    self._unwritten.extend([self.queue.popleft() for _ in range(len(self.queue))])
                    self._write_all()
                self.failure = ""
            except OSError as error:
                self.failure = error.strerror or str(error)

    def reencrypt(self, number: int) -> None:
        """Put a file under the newest data key, with no append or deletion in between; see `AuditFiles.reencrypt`."""
        with self._lock:
            self.files.reencrypt(number)

    def close(self) -> None:
        """Release the open file."""
        with self._lock:
            self.files.close()

    def _open(self) -> None:
        self._sizes = {number: self.files.size(number) for number in self.files.numbers()}
        notices = []
        for number in reversed(self._sizes):
            *lines, torn = self.files.read(number).split(b"\n")
            if torn:
                notices.append(self._torn(number, len(torn)))
            if (last := next(filter(None, map(decode_line, reversed(lines))), None)) is not None:
                self.head = Head(last.sequence, last.hash)
                break
        self._unwritten.extend(reversed(notices))
        self._number = max(self._sizes, default=0) + 1
        self._is_open = True

    def _torn(self, number: int, size: int) -> Record:
        name = self.files.name_of(number)
        return self._notice(f"{name} ends with a torn line of {size} bytes, after a crash or a failed write")

    def _notice(self, message: str, kept_from: int = 0) -> Record:
        return notice(time_of(self._clock.unix_ms()), message, kept_from)

    def _write_all(self) -> None:
        while self._unwritten:
            size = self._sizes.get(self._number, 0)
            if size >= self._file_bytes_max or (size and not self.files.can_continue(self._number)):
                self._number += 1
            if self._number not in self._sizes and not self._doomed:
                self._plan_rotation()
            self._write_some()
            while self._doomed:
                self.files.delete(self._doomed[0])
                del self._sizes[self._doomed.pop(0)]

    def _plan_rotation(self) -> None:
        """Make room for a new file. The notice comes first, so that a crash cannot leave a deletion unexplained."""
        total, doomed = sum(self._sizes.values()), []
        for number, size in self._sizes.items():
            if total + 2 * self._file_bytes_max <= self._bytes_max:  # a file ends with the line that fills it
                break
            doomed.append(number)
            total -= size
        if doomed:
            kept = (self.files.read(number).partition(b"\n")[0] for number in self._sizes if number > doomed[-1])
            first = next(filter(None, map(decode_line, kept)), None)
            kept_from = self.head.sequence + 1 if first is None else first.sequence
            message = f"events before {kept_from} were deleted to stay within audit.log_bytes_max"
            self._unwritten.appendleft(self._notice(message, kept_from))
            self._doomed = doomed

    def _write_some(self) -> None:
        """Write records until the file is full."""
        number, head = self._number, self.head
        size = before = self._sizes.get(number, 0)
        lines: list[tuple[bytes, Head]] = []
        for record in self._unwritten:
            line, digest = encode_line(record, head.sequence + 1, head.hash)
            head, size = Head(head.sequence + 1, digest), size + len(line)
            lines.append((line, head))
            if size >= self._file_bytes_max:
                break
        try:
            self.files.append(number, b"".join([line for line, _ in lines]))
        except OSError:
            size = max(self.files.size(number), before)
            self._advance(lines, size - before)
            raise
        self._advance(lines, size - before)

    def _advance(self, lines: list[tuple[bytes, Head]], written: int) -> None:
        """Account for the bytes of some lines that have reached the file."""
        if written:
            self._sizes[self._number] = self._sizes.get(self._number, 0) + written
        for line, head in lines:
            if written < len(line):
                break
            written -= len(line)
            self.head = head
            self._unwritten.popleft()
        else:
            return
        if written:
            self._unwritten.insert(1, self._torn(self._number, written))  # a rotation's notice stays first
            self._number += 1
