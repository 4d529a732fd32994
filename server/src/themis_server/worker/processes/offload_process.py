"""A helper process of `offload`. Its argument is the memory limit in bytes.

It reads pickled calls from the node, and answers each with (result, exception). Both follow their length.
"""

from __future__ import annotations

import pickle
import signal
import struct
from typing import Final

from themis_server.worker.processes.child_setup import attach
from themis_server.worker.processes.memory import MemoryLimit, ProcessMemory

LENGTH: Final = struct.Struct(">I")


def main() -> None:
    """Serve calls until the node is gone."""
    node, (memory_bytes_max,) = attach()
    descriptor = node.detach()  # open until the exit, so that the node sees no end before the exit status
    with (
        open(descriptor, "rb", closefd=False) as requests,
        open(descriptor, "wb", closefd=False) as replies,
        MemoryLimit(ProcessMemory(), int(memory_bytes_max)),
    ):
        while header := requests.read(LENGTH.size):
            reply = _answer(requests.read(*LENGTH.unpack(header)))
            replies.write(LENGTH.pack(len(reply)) + reply)
            replies.flush()


def _answer(request: bytes) -> bytes:
    call, cpu_s_max = pickle.loads(request)
    signal.setitimer(signal.ITIMER_PROF, cpu_s_max)  # its signal ends the process, even within native code
    try:
        return pickle.dumps((call(), None))
    except Exception as error:
        return pickle.dumps((None, error.with_traceback(None)))
    finally:
        signal.setitimer(signal.ITIMER_PROF, 0)


if __name__ == "__main__":
    main()
