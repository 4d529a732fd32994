"""Creates `.venv`: the interpreter, locked packages, themis-native and our own packages, each when it has changed."""

from __future__ import annotations

import configparser
import contextlib
import os
import shutil
import subprocess
import sys
from collections.abc import Iterable
from pathlib import Path
from typing import Literal

from tools import machine, rocks, steps, tree
from tools.machine import Need
from tools.steps import BootstrapError, Task

__all__ = ["BootstrapError", "Extent", "check_machine", "ensure", "environment", "state"]

STAMP = tree.VENV / "themis-stamp.json"
_WHEELS = tree.CACHE / "wheels"
_UV = str(tree.VENV / "bin" / "uv")
# What every user's pip reads, the last word last.
_PIP_SETTINGS = ("/etc/xdg/pip/pip.conf", "/etc/pip.conf", "~/.pip/pip.conf", "~/.config/pip/pip.conf")
_INDEX_HINT = "Packages come from the index that pip is configured to use, or from the one that UV_DEFAULT_INDEX names."

# How far to go: `lock` needs the build tools only, a node the first four steps, an encrypted node also
# themis-rocks, the tests all of them.
Extent = Literal["build", "run", "encryption", "tests"]


def ensure(extent: Extent = "run", also: Iterable[Need] = ()) -> None:
    """Make the tree ready, doing only what has not been done.

    Args:
        extent: What it has to be ready for.
        also: What will be needed of the machine afterwards, so that it is asked for before minutes are spent.

    Raises:
        BootstrapError: Something is missing on this machine, or a step failed.
    """
    if not steps.pending(_tasks(extent), STAMP):
        return
    with steps.alone():
        tasks = steps.pending(_tasks(extent), STAMP)  # another ./themis may have done it while we waited
        if not tasks:
            return
        check_machine({"required", *(("for tests",) if extent == "tests" else ()), *also})
        steps.run(tasks, STAMP, environment(), f"Preparing the tree in {tree.VENV}")


def check_machine(needs: set[Need]) -> None:
    """Make sure that the machine has what is needed first; raises `BootstrapError` with all that it lacks."""
    lacking = machine.missing(machine.examine(needs), needs)
    if lacking:
        raise BootstrapError(
            f"This machine lacks {len(lacking)} thing(s) that are needed first:\n{machine.remedies(lacking)}\n"
            "Then run the same command again; `./themis doctor` shows the whole list."
        )


def state() -> str:
    """Say in a few words how ready the tree is, for `doctor`."""
    if not tree.PYTHON.exists():
        return "not installed yet: ./themis demo or ./themis test does it"
    names = [task.name for task in steps.pending(_tasks("tests"), STAMP)]
    if not names:
        return "ready"
    if not steps.pending(_tasks("run"), STAMP):
        return "ready to run; what tests need will be installed by ./themis test"
    return f"to be brought up to date by the next run: {', '.join(names)}"


BRIEF_JVM = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
"""For a Java program that ends before the work of its optimising compiler has paid off."""
BRIEF_JDK_TOOL = tuple(f"-J{flag}" for flag in BRIEF_JVM)
"""The same for javac and javadoc."""


def environment() -> dict[str, str]:
    """Return the environment for what we start: this tree's programs first on the PATH."""
    changed = {
        "PATH": f"{tree.VENV / 'bin'}{os.pathsep}{os.environ.get('PATH', '')}",
        "VIRTUAL_ENV": str(tree.VENV),
        # No check of our tools asks the network for a newer version of itself.
        "PIP_DISABLE_PIP_VERSION_CHECK": "1",
        "VIRTUALENV_NO_PERIODIC_UPDATE": "1",
        "PYRIGHT_PYTHON_IGNORE_WARNINGS": "1",
        "UV_PYTHON_DOWNLOADS": "never",
        "MAVEN_OPTS": os.environ.get("MAVEN_OPTS", " ".join(BRIEF_JVM)),
    }
    return {**os.environ, **_index(), **changed}


def _index() -> dict[str, str]:
    """Name pip's package index to uv, which reads none of pip's settings, unless uv has been given one."""
    if {"UV_DEFAULT_INDEX", "UV_INDEX_URL"} & os.environ.keys():
        return {}
    named = os.environ.get("PIP_CONFIG_FILE")
    settings = configparser.ConfigParser(interpolation=None, strict=False)
    with contextlib.suppress(configparser.Error):  # pip, which comes first, says what is wrong with them
        settings.read([named] if named else [Path(place).expanduser() for place in _PIP_SETTINGS])
    index = os.environ.get("PIP_INDEX_URL") or settings.get("global", "index-url", fallback="")
    return {"UV_DEFAULT_INDEX": index} if index else {}


def _tasks(extent: Extent) -> list[Task]:
    names = ("build", "runtime", "demo", "dev", "bench")
    build, runtime, demo, dev, bench = (tree.REQUIREMENTS / f"{name}.lock" for name in names)
    install = [_UV, "pip", "install", "--python", str(tree.PYTHON)]
    # The locks are complete, so nothing is resolved; and no build may fetch a backend that no lock names.
    locked = [*install, "--require-hashes", "--no-deps", "--no-build-isolation"]
    environment = Task(
        "venv",
        "virtual environment",
        (build,),
        lambda: [_venv_command(), _pip_command(build)],
        salt=f"{tree.ROOT} {sys.version_info[:2]}",
        resets=True,  # a new environment holds none of the other steps' results
    )
    if extent == "build":
        return [environment]
    tasks = [
        environment,
        Task(
            "packages",
            "locked packages",
            (build, runtime, demo),
            lambda: [[*locked, "--compile-bytecode", "-r", str(runtime), "-r", str(demo)]],
            hint=_INDEX_HINT,
        ),
        Task("native", "themis-native (Rust: a minute)", _native_sources(), _native_commands),
        _editable("ours", "themis-python, themis-server", tree.CLIENT, tree.SERVER),
    ]
    if extent == "tests":
        command = [*locked, "-r", str(dev), "-r", str(bench)]
        tasks.insert(2, Task("dev", "packages for tests", (build, dev, bench), lambda: [command], hint=_INDEX_HINT))
        tasks.append(_editable("conformance", "themis-conformance", tree.CONFORMANCE))
    # Where it cannot be built, the tests that need it are skipped, and say why.
    if extent == "encryption" or (extent == "tests" and rocks.obstacle() is None):
        tasks.append(rocks.task())
    return tasks


def _editable(key: str, name: str, *packages: Path) -> Task:
    """Make the step that installs packages of this tree, which reads nothing of them but what they say they are."""
    command = [_UV, "pip", "install", "--python", str(tree.PYTHON), "--no-deps", "--no-build-isolation"]
    for package in packages:
        command += ["-e", str(package)]
    return Task(key, name, tuple(package / "pyproject.toml" for package in packages), lambda: [command])


def _venv_command() -> list[str]:
    # An environment that was made elsewhere, or by another Python, has wrong paths in every script: make it anew.
    base = str(Path(getattr(sys, "_base_executable", sys.executable)))
    return [base, "-m", "venv", *(["--clear"] if _needs_clearing() else []), str(tree.VENV)]


def _needs_clearing() -> bool:
    if not tree.VENV.exists():
        return False
    probe = "import sys, pip; print(sys.prefix, *sys.version_info[:2])"
    answer = subprocess.run([str(tree.PYTHON), "-c", probe], capture_output=True, text=True, check=False)
    return answer.stdout.split() != [str(tree.VENV), *map(str, sys.version_info[:2])]


def _pip_command(lock: Path) -> list[str]:
    return [str(tree.PYTHON), "-m", "pip", "install", "--quiet", "--require-hashes", "--no-deps", "-r", str(lock)]


def _native_sources() -> tuple[Path, ...]:
    manifests = [tree.NATIVE / name for name in ("Cargo.toml", "Cargo.lock", "pyproject.toml", "build.rs")]
    sources = [path for folder in ("src", "python") for path in (tree.NATIVE / folder).rglob("*")]
    kept = (path for path in (*manifests, *sources) if path.is_file() and path.suffix not in {".so", ".pyc"})
    return tuple(sorted(kept))


def _native_commands() -> list[list[str]]:
    shutil.rmtree(_WHEELS, ignore_errors=True)
    maturin, python, wheels = str(tree.VENV / "bin" / "maturin"), str(tree.PYTHON), str(_WHEELS)
    build = [maturin, "build", "--release", "--locked", "--manifest-path", str(tree.NATIVE / "Cargo.toml")]
    install = [_UV, "pip", "install", "--python", python, "--no-deps", "--no-index", "--reinstall"]
    return [
        [*build, "--interpreter", python, "--out", wheels],
        [*install, "--find-links", wheels, "themis-native"],
    ]
