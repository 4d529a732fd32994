"""The recorded cost of the tests that start nodes: for each file, the mean duration of a test in seconds."""

from __future__ import annotations

import json
import statistics
from collections import defaultdict
from pathlib import Path
from typing import Final

from tools.runner import reports

FILE: Final = ".ci/costs.json"
_PARTS: Final = ("cluster", "integration")
"""In the other parts, a test's marker tells its cost."""
_COST_MIN_S: Final = 0.1


def load(root: Path) -> dict[str, float]:
    """Return the recorded costs by test file."""
    costs: dict[str, float] = json.loads((root / FILE).read_text(encoding="utf-8")) if (root / FILE).exists() else {}
    return costs


def save(root: Path, folder: Path) -> int:
    """Add the durations in a folder's reports to the record, and return the number of files that they cover."""
    measured = defaultdict(list)
    for test, took_s in reports.durations(path for part in _PARTS for path in folder.glob(f"{part}.xml")):
        measured[test.partition("::")[0]].append(took_s)
    if not measured:
        return 0
    costs = load(root)
    for file, durations in measured.items():
        mean_s = statistics.fmean(durations)
        # A sample has only some tests of a file, so the earlier figure keeps half of the weight.
        costs[file] = max(_COST_MIN_S, round((costs.get(file, mean_s) + mean_s) / 2, 1))
    kept = {file: cost_s for file, cost_s in sorted(costs.items()) if (root / file).is_file()}
    (root / FILE).write_text(f"{json.dumps(kept, indent=0)}\n", encoding="utf-8")
    return len(measured)
