"""Builds the console's compressed assets and checks whether a build matches the sources."""

from __future__ import annotations

import gzip
import hashlib
import shutil
import sys
from collections.abc import Mapping
from pathlib import Path

from tools import bootstrap, sdks, steps, tree
from tools.steps import BootstrapError, Task

COMMITTED = tree.SERVER / "src" / "themis_server" / "console"
SCRATCH = tree.CACHE / "console"
_DIGEST = "sources.sha256"
_SDK_MODULES = (
    "base/validation.ts",
    "values/exact_json_reader.ts",
    "values/exact_number.ts",
    "values/json.ts",
    "values/time_values.ts",
)
_SETTINGS = ("index.html", "package-lock.json", "tsconfig.json", "vite.config.ts")
_SUFFIXES = (".ts", ".tsx", ".svg", ".css")


def sources() -> tuple[Path, ...]:
    """List the build's inputs. Tests and type declarations do not affect the output."""
    own = (
        path
        for path in (tree.CONSOLE / "src").rglob("*")
        if path.suffix in _SUFFIXES and not path.name.endswith((".test.ts", ".d.ts"))
    )
    borrowed = (tree.JAVASCRIPT / "src" / name for name in _SDK_MODULES)
    return (*sorted(own), *(tree.CONSOLE / name for name in _SETTINGS), *borrowed)


def digest() -> str:
    """Return the digest of the sources, with their names."""
    lines = (f"{hashlib.sha256(path.read_bytes()).hexdigest()} {path.relative_to(tree.ROOT)}\n" for path in sources())
    return hashlib.sha256("".join(lines).encode()).hexdigest()


def is_current(folder: Path) -> bool:
    """Whether a folder was built from the current sources."""
    noted = folder / _DIGEST
    return noted.exists() and noted.read_text(encoding="ascii").strip() == digest()


def install() -> None:
    """Install the locked npm packages, unless they are there; raises `BootstrapError`."""
    _run([])


def formatters() -> list[list[str]]:
    """Return the command that formats the sources, once a build has installed it."""
    command = ["npm", "run", "--silent", "--prefix", str(tree.CONSOLE), "format"]
    return [command] if (tree.CONSOLE / "node_modules").exists() else []


def build() -> dict[str, bytes]:
    """Build the console, and return its files by their names; raises `BootstrapError`."""
    _run([Task("console", "the console (Vite)", (), lambda: [["npm", "run", "build"]], folder=tree.CONSOLE)])
    return {path.name: path.read_bytes() for path in (tree.CONSOLE / "dist").iterdir()}


def _run(tasks: list[Task]) -> None:
    with steps.alone():
        if due := [
            *steps.pending([sdks.npm_packages("console-npm", "the console", tree.CONSOLE)], sdks.stamp()),
            *tasks,
        ]:
            bootstrap.check_machine(sdks.needs(["javascript"]))
            steps.run(due, sdks.stamp(), bootstrap.environment(), "Building the console")


def packed(content: bytes) -> bytes:
    """Compress a file reproducibly."""
    return gzip.compress(content, 9, mtime=0)


def write(folder: Path, files: Mapping[str, bytes]) -> None:
    """Make a folder hold these files and no others."""
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    for name, content in files.items():
        (folder / f"{name}.gz").write_bytes(packed(content))
    (folder / _DIGEST).write_text(f"{digest()}\n", encoding="ascii")


def differing(folder: Path, files: Mapping[str, bytes]) -> list[str]:
    """List the files that are missing, extra or different in a folder."""
    kept = {path.stem: gzip.decompress(path.read_bytes()) for path in folder.glob("*.gz")}
    return sorted(name for name in {*kept, *files} if kept.get(name) != files.get(name))


def node_settings(*, or_older: bool = True) -> dict[str, str]:
    """Return the variables that make a node serve an up-to-date console, building it if necessary.

    If the build fails, fall back to the committed console with `or_older`, or else raise `BootstrapError`.
    """
    if is_current(COMMITTED):
        return {}
    if not is_current(SCRATCH):
        try:
            write(SCRATCH, build())
        except BootstrapError as error:
            if not or_older:
                raise
            print(f"{error}\nNodes serve the committed console, which is older than admin-ui/.", file=sys.stderr)
            return {}
    return {"THEMIS_HTTP_CONSOLE_DIR": str(SCRATCH)}
