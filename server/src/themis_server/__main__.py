"""`python -m themis_server`, which is how the supervisor starts its processes."""

import sys

from themis_server.cli import main

if __name__ == "__main__":
    sys.exit(main())
