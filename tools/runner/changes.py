"""Finds the files that a developer has changed. Their slow tests are not sampled."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Final

from tools import tree

BASE_VARIABLE: Final = "TEST_BASE"


def changed_files(root: Path) -> set[str]:
    """Return the files that are not committed, or have changed since the branch left its base.

    The base is the revision in `TEST_BASE`, else the upstream branch, else HEAD. A fresh clone, even a shallow one, and
    a source archive have no changes.

    Raises:
        ValueError: `TEST_BASE` shares no history with HEAD.
    """
    if tree.git(root, "rev-parse", "HEAD") is None:
        return set()
    named = os.environ.get(BASE_VARIABLE)
    base = tree.git(root, "merge-base", "HEAD", named or "@{upstream}")
    if named and base is None:
        raise ValueError(f"{BASE_VARIABLE}={named} shares no history with HEAD; fetch it, or name another revision")
    edited = tree.git(root, "diff", "--name-only", "-z", (base or "HEAD").strip(), "--")
    added = tree.git(root, "ls-files", "--others", "--exclude-standard", "-z")
    return {file for listing in (edited, added) if listing for file in listing.split("\0") if file}
