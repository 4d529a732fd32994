"""Regenerates requirements/*.lock from requirements/*.in: `./themis lock [--upgrade]`.

A lock file holds versions and hashes but no index URL, which comes from the machine's pip and uv configuration. One
lock file serves every platform and Python 3.11 or newer.
"""

from __future__ import annotations

import re
import subprocess
from pathlib import Path

from tools import bootstrap, tree

_OURS = (
    "langchain-themisdb",
    "llama-index-vector-stores-themisdb",
    "themis-conformance",
    "themis-python",
    "themis-server",
)
_HEADER = "# Written by `./themis lock` from {source}; do not edit.\n"
_ADDRESS = re.compile(r"\w+://")


class LockError(Exception):
    """A lock file could not be written."""


def relock(*, upgrade: bool) -> list[Path]:
    """Resolve every `.in` file and write its lock.

    Args:
        upgrade: Take the newest versions; else keep the locked versions where possible.

    Returns:
        The locks written.

    Raises:
        LockError: Resolution failed, or a lock file contains a URL.
    """
    runtime = ["--constraint", "requirements/runtime.lock"]
    without_ours = [part for name in _OURS for part in ("--no-emit-package", name)]
    return [
        _compile("build", [], upgrade=upgrade),
        _compile("rocks", ["--constraint", "requirements/build.lock"], upgrade=upgrade),
        _compile("runtime", without_ours, upgrade=upgrade),
        _compile("demo", ["--no-deps"], upgrade=upgrade),
        _compile("integrations", without_ours, upgrade=upgrade),
        _compile("generators", [], upgrade=upgrade),
        _compile("bench", runtime, upgrade=upgrade),
        _compile("dev", [*without_ours, *runtime], upgrade=upgrade),
        _compile("drivers", ["--constraint", "requirements/dev.lock"], upgrade=upgrade),
        _compile("image", [*without_ours, *runtime, "--constraint", "requirements/dev.lock"], upgrade=upgrade),
    ]


def _compile(name: str, extra: list[str], *, upgrade: bool) -> Path:
    source, lock = (tree.REQUIREMENTS / f"{name}.{ending}" for ending in ("in", "lock"))
    command = [str(tree.VENV / "bin" / "uv"), "pip", "compile", "--quiet", "--universal", "--python-version", "3.11"]
    command += [
        "--generate-hashes",
        "--no-header",
        "--no-emit-index-url",
        "--no-emit-find-links",
        "--no-emit-build-options",
    ]
    command += ["--upgrade"] if upgrade else []
    command += [*extra, "--output-file", str(lock.relative_to(tree.ROOT)), str(source.relative_to(tree.ROOT))]
    answer = subprocess.run(
        command, cwd=tree.ROOT, env=bootstrap.environment(), capture_output=True, text=True, check=False
    )
    if answer.returncode != 0:
        raise LockError(f"{source.name} does not resolve:\n{answer.stderr.strip()}")
    text = lock.read_text(encoding="utf-8")
    if _ADDRESS.search(text):
        raise LockError(f"{lock.name} must not contain download URLs")
    lock.write_text(_HEADER.format(source=source.name) + text, encoding="utf-8")
    return lock
