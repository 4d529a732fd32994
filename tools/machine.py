"""Checks the build prerequisites of this machine and suggests the command that installs missing ones.

All checks run before anything is reported, so that everything missing is listed at once.
"""

from __future__ import annotations

import importlib.util
import os
import re
import shutil
import subprocess
import sys
import sysconfig
from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Literal, get_args

from tools import tree

PYTHON_MIN = (3, 11)
RUST_FALLBACK_MIN = (1, 80)
DISK_FREE_MIN_GIB = 4.0
_PROBE_TIMEOUT_S = 20.0

Installer = Literal["apt", "dnf", "brew"]
# What a prerequisite is needed for: everything, the tests after the first tier, one SDK's tests, or an option.
Need = Literal["required", "for tests", "for JavaScript tests", "for Java tests", "optional"]
NEEDS: tuple[Need, ...] = get_args(Need)

_RUSTUP = "curl --proto '=https' --tlsv1.2 -sSf https://sh.rustup.rs | sh -s -- -y && . \"$HOME/.cargo/env\""
# Use this interpreter's version: python3-venv and python3-dev may belong to another.
_PYTHON = f"python{sys.version_info.major}.{sys.version_info.minor}"
# Older distributions ship an outdated Node, so use its npm to install a newer one with n.
_NEW_NODE = "sudo npx --yes n 22"
# Each command installs a suitable version on common systems. Root runs it without sudo.
_PACKAGES: dict[str, dict[Installer, str]] = {
    "venv": {
        "apt": f"sudo apt-get install -y {_PYTHON}-venv",
        "dnf": "sudo dnf install -y python3-pip",
        "brew": "brew install python@3.12",
    },
    "compiler": {
        "apt": "sudo apt-get install -y gcc libc6-dev",
        "dnf": "sudo dnf install -y gcc",
        "brew": "xcode-select --install",
    },
    "libpython": {
        "apt": f"sudo apt-get install -y {_PYTHON}-dev",
        "dnf": f"sudo dnf install -y {_PYTHON}-devel",
        "brew": "brew install python@3.12",
    },
    "git": {"apt": "sudo apt-get install -y git", "dnf": "sudo dnf install -y git", "brew": "brew install git"},
    "node": {
        "apt": f"sudo apt-get install -y nodejs npm && {_NEW_NODE}",
        "dnf": f"sudo dnf install -y nodejs npm && {_NEW_NODE}",
        "brew": "brew install node",
    },
    "jdk": {
        "apt": "sudo apt-get satisfy -y 'openjdk-21-jdk-headless | openjdk-17-jdk-headless'",
        "dnf": "sudo dnf install -y java-21-openjdk-devel || sudo dnf install -y java-25-openjdk-devel",
        # brew keeps it off the PATH.
        "brew": 'brew install openjdk@21 && export PATH="$(brew --prefix openjdk@21)/bin:$PATH"',
    },
    "maven": {
        "apt": "sudo apt-get install -y maven",
        "dnf": "sudo dnf install -y maven",
        "brew": "brew install maven",
    },
    "go": {"apt": "sudo apt-get install -y golang-go", "dnf": "sudo dnf install -y golang", "brew": "brew install go"},
    "chromium": {
        "apt": "sudo apt-get install -y chromium",
        "dnf": "sudo dnf install -y chromium-headless",
        "brew": "brew install --cask chromium",
    },
    "wrk": {"apt": "sudo apt-get install -y wrk", "dnf": "sudo dnf install -y wrk", "brew": "brew install wrk"},
}


@dataclass(frozen=True, slots=True)
class _Tool:
    """A versioned program: its names, its version flag, and the accepted versions (`()` for any)."""

    name: str
    programs: tuple[str, ...]
    flag: str
    oldest: tuple[int, ...]
    purpose: str
    package: str


_TOOLS: tuple[tuple[Need, _Tool], ...] = (
    ("for JavaScript tests", _Tool("Node", ("node",), "--version", (20,), "themis-js", "node")),
    ("for JavaScript tests", _Tool("npm", ("npm",), "--version", (9,), "themis-js", "node")),
    ("for Java tests", _Tool("JDK", ("javac",), "--version", (17,), "themis-java", "jdk")),
    ("for Java tests", _Tool("Maven", ("mvn",), "--version", (3, 6, 3), "themis-java", "maven")),
    ("optional", _Tool("Go", ("go",), "version", (1, 19), "the Go conformance adapter", "go")),
    (
        "optional",
        _Tool("Chromium", ("chromium", "google-chrome"), "--version", (), "browser test", "chromium"),
    ),
    ("optional", _Tool("wrk", ("wrk",), "-v", (), "./themis bench", "wrk")),
)


@dataclass(frozen=True, slots=True)
class Finding:
    """The result of one check: what was `found`, whether it is `ok`, and the `remedy` if not."""

    name: str
    needed: str
    found: str
    ok: bool
    need: Need
    remedy: str = ""


def installer() -> Installer | None:
    """Return this machine's package manager, if it is a supported one."""
    known: tuple[tuple[str, Installer], ...] = (("apt-get", "apt"), ("dnf", "dnf"), ("brew", "brew"))
    return next((name for program, name in known if shutil.which(program)), None)


def examine(needs: Collection[Need] = NEEDS) -> list[Finding]:
    """Check the prerequisites for building, running, testing and benchmarking.

    Args:
        needs: The categories to check.
    """
    probes: list[tuple[Need, Callable[[], Finding]]] = [
        ("required", _python),
        ("required", _venv_module),
        ("required", _rust),
        ("required", _compiler),
        ("required", _disk),
        ("for tests", _git),
        ("for tests", _python_library),
        ("for tests", lambda: _cargo_component("rustfmt", "cargo fmt")),
        ("for tests", lambda: _cargo_component("clippy", "cargo clippy")),
    ]
    found = [probe() for need, probe in probes if need in needs]
    return found + [_versioned(tool, need) for need, tool in _TOOLS if need in needs]


def missing(findings: Iterable[Finding], needs: Collection[Need] = NEEDS) -> list[Finding]:
    """Return the failed checks that block `needs`. Optional ones never do."""
    return [finding for finding in findings if not finding.ok and finding.need in needs and finding.need != "optional"]


def table(findings: Iterable[Finding]) -> str:
    """Format the findings as a table."""
    rows = [
        (f.name, f.needed, f.found, "ok" if f.ok else "MISSING" if f.need != "optional" else "-", f.need)
        for f in findings
    ]
    head = ("what", "needed", "found", "", "")
    widths = [max(len(row[i]) for row in (head, *rows)) for i in range(5)]
    return "\n".join(
        "  ".join(cell.ljust(width) for cell, width in zip(row, widths, strict=True)).rstrip() for row in (head, *rows)
    )


def remedies(findings: Iterable[Finding]) -> str:
    """Format one installation command per missing prerequisite."""
    return "\n".join(
        f"  {finding.name}: {finding.found}\n      {finding.remedy}" for finding in findings if not finding.ok
    )


def rust_min() -> tuple[int, ...]:
    """Read the oldest Rust that builds themis-native from its Cargo.toml."""
    manifest = tree.NATIVE / "Cargo.toml"
    if manifest.is_file():
        stated = re.search(r'^rust-version\s*=\s*"([0-9.]+)"', manifest.read_text(encoding="utf-8"), re.MULTILINE)
        if stated:
            return tuple(int(part) for part in stated[1].split("."))
    return RUST_FALLBACK_MIN


def python_is_optimised() -> bool:
    """Whether this Python is an optimised build. The `themis` script uses the same rule."""
    flags = str(sysconfig.get_config_var("CONFIG_ARGS"))
    return sys.base_prefix == "/usr" or "--enable-optimizations" in flags


def _python() -> Finding:
    wanted = ".".join(map(str, PYTHON_MIN))
    # The `themis` script has already rejected older versions; this line is only informative.
    found = ".".join(map(str, sys.version_info[:3]))
    if not python_is_optimised():
        found += ", an unoptimized build, which is slower"
    return Finding("Python", f">= {wanted}", found, sys.version_info[:2] >= PYTHON_MIN, "required")


def _venv_module() -> Finding:
    ok = all(importlib.util.find_spec(name) is not None for name in ("venv", "ensurepip"))
    return Finding(
        "venv", "venv, ensurepip", "present" if ok else "not in this Python", ok, "required", _install("venv")
    )


def _rust() -> Finding:
    needed = rust_min()
    wanted = f">= {'.'.join(map(str, needed))}"
    for program in ("cargo", "rustc"):
        if shutil.which(program) is None:
            return Finding("Rust", wanted, f"no {program} on the PATH", False, "required", _rust_remedy())
    answer = _ask(("rustc", "--version"))
    version = re.search(r"rustc (\d+)\.(\d+)\.(\d+)", answer)
    if version is None:
        return Finding("Rust", wanted, f"rustc failed: {answer[:60]}", False, "required", _rust_remedy())
    ok = tuple(int(part) for part in version.groups()) >= needed
    remedy = "rustup update stable" if shutil.which("rustup") else _rust_remedy()
    return Finding("Rust", wanted, version[0].removeprefix("rustc "), ok, "required", remedy)


def _rust_remedy() -> str:
    # Debian's and Fedora's own Rust is often older than what PyO3 wants; rustup's is always new enough.
    return "brew install rust" if installer() == "brew" else _RUSTUP


def _compiler() -> Finding:
    found = next((path for name in ("cc", "gcc", "clang") if (path := shutil.which(name))), None)
    return Finding(
        "C compiler",
        "cc, to link Rust",
        found or "none on the PATH",
        found is not None,
        "required",
        _install("compiler"),
    )


def _disk() -> Finding:
    free_gib = shutil.disk_usage(tree.ROOT).free / 2**30
    return Finding(
        "disk space",
        f">= {DISK_FREE_MIN_GIB:.0f} GiB free",
        f"{free_gib:.1f} GiB free",
        free_gib >= DISK_FREE_MIN_GIB,
        "required",
        f"free some space on the disk that holds {tree.ROOT}",
    )


def _git() -> Finding:
    found = shutil.which("git")
    return Finding(
        "git", "to test the tools", found or "none on the PATH", found is not None, "for tests", _install("git")
    )


def _python_library() -> Finding:
    """Find the library that Rust tests link to embed Python. The built extension does not need it."""
    names = [str(sysconfig.get_config_var(key)) for key in ("LDLIBRARY", "LIBRARY")]
    folders = [str(sysconfig.get_config_var(key)) for key in ("LIBDIR", "LIBPL")]
    framework = bool(sysconfig.get_config_var("PYTHONFRAMEWORK"))
    found = next((name for folder in folders for name in names if Path(folder, name).is_file()), None)
    ok = found is not None or framework
    return Finding(
        "libpython", "to link Rust's tests", found or "not found", ok, "for tests", "" if ok else _install("libpython")
    )


def _cargo_component(component: str, command: str) -> Finding:
    answer = _ask((*command.split(), "--version")) if shutil.which("cargo") else ""
    version = re.match(rf"(?:{component}|clippy) (\S+)", answer)
    return Finding(
        component,
        command,
        version[1] if version else "not installed",
        version is not None,
        "for tests",
        f"rustup component add {component}",
    )


def _versioned(tool: _Tool, need: Need) -> Finding:
    oldest = ".".join(map(str, tool.oldest))
    needed = f">= {oldest}, {tool.purpose}" if oldest else tool.purpose
    path = next((path for name in tool.programs if (path := shutil.which(name))), None)
    if path is None:
        return Finding(tool.name, needed, "none on the PATH", False, need, _install(tool.package))
    answer = _ask((path, tool.flag))
    version = re.search(r"\d+(?:\.\d+)+", answer)
    if version is None:
        unfit = bool(tool.oldest)  # the others only have to exist
        return Finding(tool.name, needed, "no version" if unfit else "present", not unfit, need, _install(tool.package))
    ok = tuple(int(part) for part in version[0].split(".")) >= tool.oldest
    return Finding(tool.name, needed, version[0], ok, need, _install(tool.package))


def _ask(command: tuple[str, ...]) -> str:
    """Run a program's version command and return its output, even on failure."""
    try:
        answer = subprocess.run(
            command, capture_output=True, text=True, timeout=_PROBE_TIMEOUT_S, check=False, stdin=subprocess.DEVNULL
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        return str(error)
    return (answer.stdout + answer.stderr).strip()


def _install(thing: str) -> str:
    manager = installer()
    commands = _PACKAGES[thing]
    if manager is None:
        return "with your system's package manager; on Debian: " + commands["apt"]
    return commands[manager] if os.geteuid() else commands[manager].replace("sudo ", "")
