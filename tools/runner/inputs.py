"""The files that can change the result of each part. A pass of the full run counts while these stay the same.

Invariant: a file is an input of every part, unless a rule here names all the parts that read it.
"""

from __future__ import annotations

import functools
import hashlib
import re
from collections.abc import Callable, Collection
from pathlib import Path
from typing import Final

from tools import tree
from tools.runner import changes, layout

_NO_INPUT: Final = re.compile(r"\.ci/(full-run\.jsonl|baseline|costs\.json)|(.*/)?CHANGELOG\.md")
_UNIT: Final = (layout.QUICK, "unit")
_FEATURE_TABLE: Final = ("conformance-java", "conformance-javascript", "conformance-python")
_READERS: Final = (
    (r"docs/internals/|(CONTRIBUTING|THREAT_MODEL)\.md|mkdocs\.yml", ("docs",)),
    (r"docs/console/", ("docs", "console-browser")),
    (r"docs/operate/", ("docs", "gen-check", *_UNIT, "integration", "cluster")),
    (r"docs/reference/", ("docs", "gen-check", *_UNIT, "spec", "interop", *_FEATURE_TABLE)),
    (r"docs/|README\.md", ("docs", "gen-check", "unit", "integration", "integrations", "package")),
    (r"admin-ui/", ("console", "console-browser", "gen-check", "unit")),
)
"""The parts that read a file, besides `lint`. The first pattern that matches the start of its path decides."""


def revisions(root: Path) -> Callable[[str], str]:
    """Read the tree, committed or not, and return the function that gives a digest of a part's inputs."""
    paths = {path.relative_to(root).as_posix(): path for path in tree.tracked_files(root)}
    shared = _shared_tests(root, paths)
    files = [
        (f"{tree.digest(path)} {file}", readers(file, shared))
        for file, path in paths.items()
        if not _NO_INPUT.fullmatch(file)
    ]

    @functools.cache
    def revision_of(part: str) -> str:
        listing = "\n".join(line for line, parts in files if parts is None or part in parts)
        return hashlib.sha256(listing.encode()).hexdigest()[:12]

    return revision_of


def readers(file: str, shared_tests: Collection[str] = ()) -> Collection[str] | None:
    """Return the parts that read a file; None stands for all of them."""
    if layout.is_test_file(file) and Path(file).stem not in shared_tests:
        own = layout.part_of(file)
        return {"lint", "unit", *(_UNIT if own == "unit" else [own])}  # `unit` checks where each test file runs
    return next(({"lint", *parts} for pattern, parts in _READERS if re.match(pattern, file)), None)


def _shared_tests(root: Path, files: Collection[str]) -> set[str]:
    """Return the names of the test modules that another module imports, or that tox.ini runs by their path."""
    texts = ((root / file).read_text(encoding="utf-8") for file in files if file.endswith(".py"))
    names = [name for text in texts if "test_" in text for name in changes.imports(text)]
    if "tox.ini" in files:
        names.append((root / "tox.ini").read_text(encoding="utf-8"))
    return set(re.findall(r"\btest_\w+", " ".join(names)))
