"""A pytest plugin that restarts pytest in `.venv` if it was started by a Python that lacks the tests' packages."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Generator
from importlib.util import find_spec
from pathlib import Path

import pytest

from tools import tree


@pytest.hookimpl(wrapper=True, tryfirst=True)  # before output is captured
def pytest_load_initial_conftests(early_config: pytest.Config) -> Generator[None, None, None]:
    """Prepare `.venv` and replace this process, before conftest.py fails on an import."""
    if Path(sys.prefix) != tree.VENV and not all(map(find_spec, ("themis", "hypothesis", "xdist"))):
        print(f"{sys.executable} lacks the packages of the tests; using {tree.VENV}.", file=sys.stderr, flush=True)
        if subprocess.run([tree.ROOT / "themis", "test", "--prepare"], check=False).returncode:
            raise pytest.UsageError(f"{tree.VENV} could not be prepared; see above")
        os.execv(tree.PYTHON, [str(tree.PYTHON), "-m", "pytest", *early_config.invocation_params.args])
    return (yield)
