"""Assigns test files to the parts of the suite that share a folder, and unit tests to the first tier.

A new file needs no entry here: its folder decides, and its markers.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path
from typing import Final

QUICK: Final = "quick"
"""The first tier: the smoke tests, and the unit tests of `_QUICK_FOLDERS` that have none of `LATER_MARKERS`."""
SKIP_QUICK_VARIABLE: Final = "TEST_SKIP_QUICK"
"""Tells the part `unit` to leave out what the first tier runs."""
LATER_MARKERS: Final = ("medium", "slow", "full")
SMOKE: Final = "server/tests/smoke/"
_QUICK_FOLDERS: Final = ("server/tests/unit/", "clients/python/tests/")
FOLDERS: Final = ("server/tests", "clients/python/tests", "tools", "benchmarks/tests", "robustness/tests")
"""In the order in which they run."""
_MARKER: Final = rf"mark\.({'|'.join(LATER_MARKERS)})\b"

PATTERNS: Final[Mapping[str, tuple[str, ...]]] = {
    QUICK: (SMOKE,),
    # These assert durations, so no other cluster runs beside them.
    "failover": (r"server/tests/cluster/test_(failover|full_disk)\.py",),
    "cluster": (
        r"server/tests/(cluster|integration/metadata)/",
        r"robustness/tests/test_(\w+_suite|chaos|network|placements|planted|proxy|rounds|second_opinion|undo)\.py",
        r"robustness/tests/test_(clock_jumps|equivalence|model_based|model_based_(scripts|traits)|low_thresholds)\.py",
    ),
    "docs": (r"tools/tests/test_(apidocs|readmes)\.py", r"server/tests/integration/test_documentation\.py"),
    "integration": (
        r"(server/tests/(integration|crash)|clients/python/tests/databases|tools/demo/tests)/",
        r"clients/python/tests/(test_(live|mcp|shell_live)|.*_commands?_live)\.py",
    ),
    "spec": (
        r"tools/tests/test_(codegen|codegen_java|codegen_typescript|spec|specdiff|vectors)\.py",
        r"tools/spec/tests/",
    ),
    "package": (r"tools/(package|release)/tests/",),
    "unit": (r".",),
}
"""A file belongs to the first part with a pattern that matches the start of its path."""


def files_of(part: str, root: Path) -> set[str]:
    """Return the test files of a part, relative to the top of the tree."""
    files = (path.relative_to(root).as_posix() for folder in FOLDERS for path in (root / folder).rglob("test_*.py"))
    return {file for file in files if part_of(file) == part}


def quick_unit_files(root: Path) -> tuple[set[str], set[str]]:
    """Return the files of `unit` that are wholly in the first tier, and those whose tests' markers decide.

    It reads their text, because importing test files is a large share of a run's cost.
    """
    whole: set[str] = set()
    mixed: set[str] = set()
    for file in files_of("unit", root):
        if file.startswith(_QUICK_FOLDERS) and not file.endswith("_live.py"):
            text = (root / file).read_text(encoding="utf-8")
            if not re.search(rf"^pytestmark = .*{_MARKER}", text, re.MULTILINE):
                (mixed if re.search(_MARKER, text) else whole).add(file)
    return whole, mixed


def is_test_file(file: str) -> bool:
    """Whether a path names a test file in one of `FOLDERS`."""
    return file.startswith(tuple(f"{folder}/" for folder in FOLDERS)) and Path(file).match("test_*.py")


def part_of(file: str) -> str:
    """Return the part that a test file belongs to."""
    return next(part for part, patterns in PATTERNS.items() if any(re.match(pattern, file) for pattern in patterns))
