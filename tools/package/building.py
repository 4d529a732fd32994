"""Builds packages into dist/, and writes their checksums."""

from __future__ import annotations

import hashlib
import shutil
from collections.abc import Mapping, Sequence
from pathlib import Path

from tools import bootstrap, sdks, steps
from tools.package import recipes

SUMS = "SHA256SUMS"


def build(names: Sequence[str], repository_url: str | None = None, variables: Mapping[str, str] | None = None) -> None:
    """Empty dist/ and build the named packages into it; raises `BootstrapError`.

    Args:
        names: Keys of `recipes.PACKAGES`.
        repository_url: The public git repository, for the POM and package.json.
        variables: Additional environment variables of the builds.
    """
    built = [sdk for sdk in sdks.SDKS if sdk in names]
    bootstrap.check_machine(sdks.needs(built))
    sdks.ensure([sdk for sdk in built if sdk == "javascript"])  # the compiler is an npm package
    if "encryption" in names:
        bootstrap.ensure("encryption")
    shutil.rmtree(recipes.DIST, ignore_errors=True)
    recipes.DIST.mkdir()
    tasks = [recipes.PACKAGES[name](repository_url) for name in names]
    steps.run(tasks, None, {**bootstrap.environment(), **(variables or {})}, "Packing")


def write_checksums(folder: Path) -> list[str]:
    """Write SHA256SUMS over all files of a folder, as `sha256sum` does, and return its lines."""
    files = sorted(path for path in folder.rglob("*") if path.is_file() and path.name != SUMS)
    lines = [f"{hashlib.sha256(path.read_bytes()).hexdigest()}  {path.relative_to(folder)}" for path in files]
    (folder / SUMS).write_text("".join(f"{line}\n" for line in lines), encoding="utf-8")
    return lines
