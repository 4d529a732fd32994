"""`python -m themis_server.worker.offload_process NODE_PID MEMORY_BYTES`: a helper process of `offload`.

It reads pickled calls from its standard input, and answers each with (result, exception). Both follow their length.
"""

from __future__ import annotations

import pickle
import resource
import signal
import struct
import sys
from typing import Final

from themis_server.portability import die_with, lower_priority, raise_oom_score
from themis_server.worker.memory import MemoryLimit, ProcessMemory

LENGTH: Final = struct.Struct(">I")


def main() -> None:
    """Serve calls until the node is gone."""
    node, memory_bytes_max = map(int, sys.argv[1:])
    die_with(node)
    lower_priority()
    raise_oom_score()
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    signal.signal(signal.SIGTERM, signal.SIG_IGN)  # a node that is stopping still finishes its requests
    requests = sys.stdin.buffer
    with open(sys.stdout.fileno(), "wb", closefd=False) as replies, MemoryLimit(ProcessMemory(), memory_bytes_max):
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
