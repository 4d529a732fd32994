"""Finds the files that differ from the baseline, and the test files that these changes affect.

The baseline is a committed list of the file digests of an earlier tree. So every copy of a tree has the same changes,
with or without history. No test run writes it: it moves only to a revision that CI has already tested.
"""

from __future__ import annotations

import hashlib
import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from pathlib import Path
from typing import Final

from tools import tree

BASELINE_FILE: Final = ".ci/baseline"
_DIGEST_CHARACTERS: Final = 10
_UNIT: Final = "server/tests/unit/"
_MIRRORS: Final = (
    (r"(.*/)?test_[^/]*\.py$", ()),
    (r"(.*/tests/(.*/)?)", (r"\1",)),
    (r"server/src/themis_server/console/", (f"{_UNIT}api/",)),
    (r"server/src/themis_server/query/", (f"{_UNIT}query/", f"{_UNIT}coordinator/")),
    (r"server/src/themis_server/(\w+)/", (rf"{_UNIT}\1/",)),
    (r"server/", (_UNIT,)),
    (r"(benchmarks|clients/python|robustness|tools)/", (r"\1/tests/",)),
    (r"requirements/|conftest\.py", ("",)),
)
"""The folders with the tests of a file. The first pattern that matches the start of its path decides."""
_IMPORT: Final = re.compile(r"^ *(?:import ([\w.]+)|from ([\w.]+) import (\([^)]*\)|.*))", re.MULTILINE)


class BaselineError(Exception):
    """A revision cannot become the baseline."""


def set_baseline(root: Path, revision: str) -> None:
    """Write the digests of a revision's files: one line for each folder.

    Raises:
        BaselineError: There is no such revision, or it has commits that the upstream branch lacks.
    """
    listing = tree.git(root, "ls-tree", "-r", "-z", revision)
    if listing is None:
        raise BaselineError(f"git does not know the revision {revision}. Name the last commit that CI has passed.")
    if tree.git(root, "rev-list", f"@{{upstream}}..{revision}"):
        raise BaselineError(f"{revision} is not in the upstream branch, so CI has not tested it. Name one that is.")
    folders = defaultdict(list)
    for entry in filter(None, listing.split("\0")):
        description, _, file = entry.partition("\t")
        mode, _, blob = description.split()
        if mode.startswith("100") and file != BASELINE_FILE:  # regular files
            folders[_folder(file)].append(_digest(file, blob))
    lines = (f"/{folder}\t{' '.join(digests)}\n" for folder, digests in sorted(folders.items()))
    (root / BASELINE_FILE).write_text("".join(lines), encoding="utf-8")


def changed_files(root: Path) -> set[str]:
    """Return the new and the edited files, and as `FOLDER/` each folder that has only lost files."""
    path = root / BASELINE_FILE
    lines = (line.partition("\t") for line in (path.read_text(encoding="utf-8") if path.exists() else "").splitlines())
    unmatched = {folder.removeprefix("/"): set(digests.split()) for folder, _, digests in lines}
    changed = set()
    for source in set(tree.tracked_files(root)) - {path}:
        file, content = source.relative_to(root).as_posix(), source.read_bytes()
        blob = hashlib.sha1(b"blob %d\0%b" % (len(content), content), usedforsecurity=False).hexdigest()  # as git does
        try:
            unmatched[_folder(file)].remove(_digest(file, blob))
        except KeyError:
            changed.add(file)
    return changed | {folder for folder, digests in unmatched.items() if digests} - set(map(_folder, changed))


def affected_files(root: Path, changed: Collection[str], test_files: Iterable[str]) -> set[str]:
    """Return the test files that have changed, mirror a changed file, import one, or name one by its path."""
    folders = tuple({folder for file in changed for folder in _mirrors(root, file)})
    modules = {_module(file) for file in changed if file.endswith(".py")}
    others = [file for file in changed if not file.endswith((".py", "/")) and "/" in file]

    def uses_a_change(test_file: str) -> bool:
        text = (root / test_file).read_text(encoding="utf-8")
        return not modules.isdisjoint(imports(text)) or any(file in text for file in others)

    return {file for file in test_files if file in changed or file.startswith(folders) or uses_a_change(file)}


def imports(text: str) -> Iterator[str]:
    """Yield the dotted names that a Python source imports."""
    for module, package, names in _IMPORT.findall(text):
        yield module or package
        yield from (f"{package}.{name}" for name in re.findall(r"\w+", names))


def _mirrors(root: Path, file: str) -> list[str]:
    for pattern, templates in _MIRRORS:
        if match := re.match(pattern, file):
            folders = [match.expand(template) for template in templates]
            # Any unit test may be the test of a package that has no folder of its own.
            if all((root / folder).is_dir() for folder in folders):
                return folders
    return []


def _module(file: str) -> str:
    return file.rpartition("/src/")[2].removesuffix(".py").removesuffix("/__init__").replace("/", ".")


def _folder(file: str) -> str:
    return file[: file.rfind("/") + 1]


def _digest(file: str, blob: str) -> str:
    return hashlib.sha256(f"{file} {blob}".encode()).hexdigest()[:_DIGEST_CHARACTERS]
