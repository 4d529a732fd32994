"""The `themis-server` command line.

Exit codes: 0 success, 1 the node did not start or a file was rejected (message on standard error), 2 usage error. The
node's packages are imported only to start it, so that `--help` and `config check` return quickly.
"""

import os
import signal
from collections.abc import Sequence

__all__ = ["main"]


def main(argv: Sequence[str] | None = None) -> int:
    """Run one command; `argv` excludes the program name."""
    if os.getpid() == 1:  # the kernel drops a signal that a container's first process does not handle yet
        signal.signal(signal.SIGTERM, lambda number, _: os._exit(128 + number))
    from themis_server.cli import parser  # not above: `themis-admin` is in this package, and would load it too

    return parser.main(argv)
