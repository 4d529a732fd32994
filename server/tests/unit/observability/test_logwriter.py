"""Logging never blocks on the reader. These tests use real pipes, which a stalled reader leaves full."""

from __future__ import annotations

import io
import os
from collections.abc import Iterator
from typing import TextIO

import pytest

from themis_server.observability.logwriter import LogWriter

PATIENCE_S = 20.0
LINE = "x" * 999
PIPE_BYTES = 1 << 16


class Pipe:
    """A pipe whose reader reads only when told to."""

    def __init__(self) -> None:
        self.reading, writing = os.pipe()
        self.stream: TextIO = os.fdopen(writing, "w")
        self.writers: list[LogWriter] = []

    def read(self, size: int = 1 << 20) -> str:
        return os.read(self.reading, size).decode()

    def read_until(self, end: str) -> str:
        text = ""
        while not text.endswith(end):
            text += self.read()
        return text

    def writer(self, **options: int) -> LogWriter:
        made = LogWriter(self.stream, told, **options)
        self.writers.append(made)
        return made

    def close(self) -> None:
        for writer in self.writers:
            assert writer.flush(PATIENCE_S)
            writer.close()
        self.stream.close()
        os.close(self.reading)


@pytest.fixture
def pipe() -> Iterator[Pipe]:
    made = Pipe()
    yield made
    made.close()


def told(lines: int) -> str:
    return f"{lines} lost"


def test_lines_come_out_in_order_and_a_flush_waits_for_them(pipe: Pipe) -> None:
    writer = pipe.writer()
    for number in range(1000):
        writer.put(str(number))

    assert writer.flush(PATIENCE_S)
    assert pipe.read().split() == [str(number) for number in range(1000)]
    assert writer.lost == 0


def stalled(pipe: Pipe, queued_max: int) -> LogWriter:
    """Return a writer whose thread is held up in the middle of a line."""
    writer = pipe.writer(queued_max=queued_max)
    writer.put("." * 3 * PIPE_BYTES)
    assert pipe.read(1) == "."
    return writer


def test_a_stalled_reader_does_not_block_and_sees_the_dropped_count(pipe: Pipe) -> None:
    writer = stalled(pipe, queued_max=10 * len(LINE))
    for _ in range(1000):
        writer.put(LINE)
    writer.put("short, and in its place behind the others")

    assert not writer.flush(0.01)
    assert writer.lost == 991
    assert pipe.read_until("lost\n").splitlines()[1:] == [LINE] * 10 + ["991 lost"]
    writer.put("again")
    assert pipe.read_until("again\n") == "again\n"


def test_a_forced_line_bypasses_the_queue_limit(pipe: Pipe) -> None:
    writer = stalled(pipe, queued_max=len(LINE))
    for _ in range(3):
        writer.put(LINE)

    writer.put("the end", force=True)

    assert pipe.read_until("lost\n").splitlines()[1:] == [LINE, "the end", "2 lost"]


def test_a_non_blocking_pipe_is_waited_for(pipe: Pipe) -> None:
    os.set_blocking(pipe.stream.fileno(), False)
    writer = pipe.writer()
    lines = 3 * PIPE_BYTES // len(LINE)
    for _ in range(lines):
        writer.put(LINE)
    writer.put("end")

    assert pipe.read_until("end\n").splitlines() == [LINE] * lines + ["end"]
    assert writer.lost == 0


class FullDisk(io.StringIO):
    """Takes what there is room for."""

    room = 5

    def write(self, text: str) -> int:
        if len(text) > self.room:
            raise OSError(28, "No space left on device")
        return super().write(text)


def test_write_failures_are_reported_once_writing_resumes() -> None:
    disk = FullDisk()
    writer = LogWriter(disk, told)
    writer.put("a line")
    assert writer.flush(PATIENCE_S)
    assert (writer.lost, disk.getvalue()) == (1, "")

    disk.room = 100
    assert writer.flush(PATIENCE_S)

    assert (writer.lost, disk.getvalue()) == (1, "1 lost\n")
    writer.close()


def test_a_line_that_was_cut_off_does_not_run_into_the_next(monkeypatch: pytest.MonkeyPatch, pipe: Pipe) -> None:
    room = [6, 0]  # the disk below the descriptor takes so much, then nothing, then everything

    def write(descriptor: int, data: memoryview, real: object = os.write) -> int:
        taken = room.pop(0) if room else len(data)
        if not taken:
            raise OSError(28, "No space left on device")
        assert callable(real)
        return int(real(descriptor, data[:taken]))

    monkeypatch.setattr(os, "write", write)
    writer = pipe.writer()
    with writer._lock:  # both in one go
        writer.put("one")
        writer.put("two")

    assert pipe.read_until("lost\n").splitlines() == ["one", "tw", "1 lost"]
    assert writer.lost == 1
