"""`python -m tools.package [NAME ...]`: build the packages into dist/, and write their checksums."""

from __future__ import annotations

import argparse
import hashlib
import shutil
import sys
from collections.abc import Sequence
from pathlib import Path

from tools import bootstrap, rocks, sdks, steps
from tools.package import recipes

_SUMS = "SHA256SUMS"


def main(arguments: Sequence[str] | None = None) -> int:
    """Build what is named; returns the exit status."""
    parser = argparse.ArgumentParser(
        prog="./themis package",
        description="Build what users install into dist/, which is emptied first: the server's wheel with the Raft "
        "core in it, themis-rocks for encryption at rest, themis-python, themis-js, and a Maven repository with "
        "themis-java. `sha256sum -c` takes its SHA256SUMS.",
    )
    parser.add_argument("names", metavar="NAME", nargs="*", help=f"{', '.join(recipes.PACKAGES)} (default: all)")
    options = parser.parse_args(arguments)
    names: list[str] = options.names or list(recipes.PACKAGES)
    if unknown := [name for name in names if name not in recipes.PACKAGES]:
        parser.error(f"there is no package {', '.join(unknown)}; there are {', '.join(recipes.PACKAGES)}")
    if not options.names and (why := rocks.obstacle()):
        print(f"themis-rocks is left out. {why}", file=sys.stderr)
        names.remove("encryption")
    try:
        _build([name for name in recipes.PACKAGES if name in names])
    except bootstrap.BootstrapError as error:
        print(f"\n{error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("\nInterrupted.", file=sys.stderr)
        return 130
    for line in write_checksums(recipes.DIST):
        print(line.partition("  ")[2])
    print(f"{_SUMS}\nThey are in {recipes.DIST}.")
    return 0


def _build(names: Sequence[str]) -> None:
    built = [sdk for sdk in sdks.SDKS if sdk in names]
    bootstrap.check_machine(sdks.needs(built))
    if shutil.which("git") is None:
        raise bootstrap.BootstrapError("git says what belongs into a package, and is not installed: ./themis doctor")
    sdks.ensure([sdk for sdk in built if sdk == "javascript"])  # the compiler is an npm package
    if "encryption" in names:
        bootstrap.ensure("encryption")
    shutil.rmtree(recipes.DIST, ignore_errors=True)
    recipes.DIST.mkdir()
    steps.run([recipes.PACKAGES[name]() for name in names], None, bootstrap.environment(), "Packing")


def write_checksums(folder: Path) -> list[str]:
    """Write SHA256SUMS over all files of a folder, as `sha256sum` does, and return its lines."""
    files = sorted(path for path in folder.rglob("*") if path.is_file() and path.name != _SUMS)
    lines = [f"{hashlib.sha256(path.read_bytes()).hexdigest()}  {path.relative_to(folder)}" for path in files]
    (folder / _SUMS).write_text("".join(f"{line}\n" for line in lines), encoding="utf-8")
    return lines


if __name__ == "__main__":
    sys.exit(main())
