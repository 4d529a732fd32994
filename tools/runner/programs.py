"""Installs the system packages that tests need, on CI machines only.

On a developer's machine nothing is installed: a test whose program is missing is skipped and names the program.
"""

from __future__ import annotations

import os
import shutil
import subprocess
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Literal, get_args

Program = Literal["chromium", "etcd", "faketime", "ip", "nft", "promtool", "psql", "strace", "wrk"]
PROGRAMS: tuple[Program, ...] = get_args(Program)
_PACKAGES = {"etcd": "etcd-server", "ip": "iproute2", "nft": "nftables", "promtool": "prometheus", "psql": "postgresql"}
"""Package names that differ from their program's name."""
_TIMEOUT_S = 600


def _is_installed(program: str) -> bool:
    return shutil.which(program) is not None


def find_missing(wanted: Iterable[Program], has: Callable[[str], bool] = _is_installed) -> list[Program]:
    """Return the programs that are not installed."""
    return sorted(program for program in set(wanted) if not has(program))


def install(
    wanted: Iterable[Program] = PROGRAMS,
    environment: Mapping[str, str] = os.environ,
    has: Callable[[str], bool] = _is_installed,
    run: Callable[[Sequence[str]], bool] | None = None,
) -> list[Program]:
    """Install missing programs, if running in CI with permission to use apt.

    Args:
        wanted: The programs.
        environment: The variables to check for `CI=true`.
        has: Whether a program is there.
        run: Runs a command and returns whether it succeeded.

    Returns:
        The programs that are still missing.
    """
    missing = find_missing(wanted, has)
    if not missing or environment.get("CI") != "true" or not has("apt-get") or os.geteuid() != 0:
        return missing
    run = run or _run
    print(f"Installing {', '.join(missing)}, which tests use ...", flush=True)
    packages = ["apt-get", "install", "-y", "-q", "--no-install-recommends"]
    packages += [_PACKAGES.get(program, program) for program in missing]
    if not (run(["apt-get", "update", "-q"]) and run(packages)):
        print("Installation failed; the tests that need these programs will be skipped.", flush=True)
    return find_missing(missing, has)


def _run(command: Sequence[str]) -> bool:
    try:
        done = subprocess.run(command, stdout=subprocess.DEVNULL, timeout=_TIMEOUT_S, check=False)
    except subprocess.TimeoutExpired:
        return False
    return done.returncode == 0
