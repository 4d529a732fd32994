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
# pip's configuration files, in increasing order of precedence.
_PIP_SETTINGS = ("/etc/xdg/pip/pip.conf", "/etc/pip.conf", "~/.pip/pip.conf", "~/.config/pip/pip.conf")
_INDEX_HINT = "Packages come from the index that pip is configured to use, or from the one that UV_DEFAULT_INDEX names."

# How much to install: `lock` needs only the build tools, a node the first four steps, an encrypted node also
# themis-rocks, and the tests everything.
Extent = Literal["build", "run", "encryption", "tests"]


def ensure(extent: Extent = "run", also: Iterable[Need] = ()) -> None:
    """Run the installation steps that are out of date.

    Args:
        extent: How much to install.
        also: Prerequisites of later work, checked now in order to fail early.

    Raises:
        BootstrapError: Something is missing on this machine, or a step failed.
    """
    if not steps.pending(_tasks(extent), STAMP):
        return
    with steps.alone():
        tasks = steps.pending(_tasks(extent), STAMP)  # another ./themis may have done it while we waited
        if not tasks:
            return
        check_machine({"required", *also})
        steps.run(tasks, STAMP, environment(), f"Preparing the tree in {tree.VENV}")


def check_machine(needs: set[Need]) -> None:
    """Check prerequisites. Raise `BootstrapError` listing all missing ones."""
    lacking = machine.missing(machine.examine(needs), needs)
    if lacking:
        raise BootstrapError(
            f"Missing prerequisites ({len(lacking)}):\n{machine.remedies(lacking)}\nThen run the same command again; "
            "`./themis doctor` shows the whole list."
        )


def state() -> str:
    """Summarize the installation state for `doctor`."""
    if not tree.PYTHON.exists():
        return "not installed yet: run ./themis demo or ./themis test"
    names = [task.name for task in steps.pending(_tasks("tests"), STAMP)]
    if not names:
        return "ready"
    if not steps.pending(_tasks("run"), STAMP):
        return "ready to run; ./themis test will install the test dependencies"
    return f"the next run will update: {', '.join(names)}"


BRIEF_JVM = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
"""JVM flags for programs too short-lived to benefit from the optimising compiler."""
BRIEF_JDK_TOOL = tuple(f"-J{flag}" for flag in BRIEF_JVM)
"""The same for javac and javadoc."""


def environment() -> dict[str, str]:
    """Return the environment for subprocesses, with this tree's programs first on the PATH."""
    changed = {
        "PATH": f"{tree.VENV / 'bin'}{os.pathsep}{os.environ.get('PATH', '')}",
        "VIRTUAL_ENV": str(tree.VENV),
        # Disable update checks.
        "PIP_DISABLE_PIP_VERSION_CHECK": "1",
        "VIRTUALENV_NO_PERIODIC_UPDATE": "1",
        "PYRIGHT_PYTHON_IGNORE_WARNINGS": "1",
        "UV_PYTHON_DOWNLOADS": "never",
        "MAVEN_OPTS": os.environ.get("MAVEN_OPTS", " ".join(BRIEF_JVM)),
    }
    return {**os.environ, **_index(), **changed}


def _index() -> dict[str, str]:
    """Pass pip's package index to uv, which ignores pip's settings, unless uv has its own."""
    if {"UV_DEFAULT_INDEX", "UV_INDEX_URL"} & os.environ.keys():
        return {}
    named = os.environ.get("PIP_CONFIG_FILE")
    settings = configparser.ConfigParser(interpolation=None, strict=False)
    with contextlib.suppress(configparser.Error):  # pip runs first and reports the error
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
    """Return the step that installs this tree's packages. It depends only on their metadata."""
    command = [_UV, "pip", "install", "--python", str(tree.PYTHON), "--no-deps", "--no-build-isolation"]
    for package in packages:
        command += ["-e", str(package)]
    return Task(key, name, tuple(package / "pyproject.toml" for package in packages), lambda: [command])


def _venv_command() -> list[str]:
    # Re-create an environment from another location or interpreter, because its scripts have wrong paths.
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
