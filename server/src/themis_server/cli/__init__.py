"""The `themis-server` command line.

Exit codes: 0 success, 1 the node did not start or a file was rejected (message on standard error), 2 usage error. The
node's packages are imported only to start it, so that `--help` and `config check` return quickly.
"""

from themis_server.cli.parser import main

__all__ = ["main"]
