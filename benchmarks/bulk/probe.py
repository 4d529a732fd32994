"""`themis-server` under a trace function that counts the calls of Python functions in all threads.

This file is run as a program, also by the interpreter of an earlier release, so it imports nothing from `benchmarks`.
The counters are in the mapped file `PID.counts`, which outlives the node. `PID.names` has a line for each.
"""

from __future__ import annotations

import importlib
import mmap
import os
import sys
import threading
from pathlib import Path
from types import CodeType, FrameType
from typing import Final, TextIO

_COUNTS_BYTES: Final = 1 << 20


class CallCounter:
    """A counter for each function. A comprehension is a call, and so is each resumption of a generator."""

    def __init__(self, counts: mmap.mmap, names: TextIO) -> None:
        self._counts = memoryview(counts).cast("Q")
        self._names = names
        self._lock = threading.Lock()
        self._slots: dict[int, int] = {}
        self._codes: list[CodeType] = []
        """Keeps their ids from being reused."""

    def trace(self, frame: FrameType, _event: str, _argument: object) -> None:
        """Serve as the trace function of a thread."""
        try:
            self._counts[self._slots[id(frame.f_code)]] += 1
        except KeyError:
            self._counts[self._add(frame.f_code)] += 1

    def _add(self, code: CodeType) -> int:
        with self._lock:
            slot = self._slots[id(code)] = len(self._codes)
            self._codes.append(code)
            print(f"{code.co_filename}:{code.co_qualname}", file=self._names, flush=True)
        return slot


def main(folder: Path, arguments: list[str]) -> int:
    """Run `themis-server`, with the counters in a folder."""
    from themis_server import cli

    importlib.import_module("themis_server.main")  # a node that joins must not count its imports
    with (folder / f"{os.getpid()}.counts").open("w+b") as file:
        file.truncate(_COUNTS_BYTES)
        counts = mmap.mmap(file.fileno(), _COUNTS_BYTES)
    counter = CallCounter(counts, (folder / f"{os.getpid()}.names").open("w", encoding="utf-8"))
    threading.settrace(counter.trace)
    sys.settrace(counter.trace)
    return cli.main(arguments)


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]), sys.argv[2:]))
