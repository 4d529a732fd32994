"""For the tests that run SQL as a caller who is no admin of all namespaces, which needs Landlock and libseccomp."""

from __future__ import annotations

import subprocess
import sys
from functools import cache

import pytest

_PROBE = (
    "import os; from themis_server.sql.engine.sandbox import confine; os.write(1, confine('').encode()); os._exit(0)"
)


@cache
def why_unconfined() -> str:
    """Return why this host cannot confine SQL; empty if it can."""
    return subprocess.run([sys.executable, "-c", _PROBE], capture_output=True, text=True, check=True).stdout


def need_confinement() -> None:
    """Skip the test on a host that cannot confine SQL. One with apt has libseccomp, on which apt depends."""
    if why := why_unconfined():
        pytest.skip(f"NOT TESTED: {why}")
