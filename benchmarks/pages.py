"""The pages that show results. A table is generated between `<!-- benchmark: NAME -->` and `<!-- end benchmark -->`."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Final

from benchmarks import availability_tables, capacity_tables, records, report, tables, target_table, terabyte
from benchmarks.records import ScenarioRecord

WITH_TABLES: Final = ("README.md", "docs/operate/sizing.md", "docs/operate/resharding.md")
_FULL_REPORT: Final = f"{records.FOLDER}/latest.md"
ALL: Final = (*WITH_TABLES, _FULL_REPORT)
TABLES: Final[Mapping[str, Callable[[Mapping[str, ScenarioRecord]], str]]] = {
    "headline": tables.headline,
    "cluster": tables.cluster,
    "losses": tables.losses,
    "scale-out": lambda results: tables.grids(results, "scale-out"),
    "move-impact": lambda results: tables.grids(results, "move-impact"),
    "availability": lambda results: tables.grids(results, "availability"),
    "yearly-availability": availability_tables.yearly,
    "durability": availability_tables.durability,
    "capacity": capacity_tables.measured,
    "growth": capacity_tables.timeline,
    "terabyte": terabyte.estimates,
    "terabyte-errors": terabyte.errors,
    "targets": target_table.render,
}
_START: Final = "<!-- benchmark: "
_END: Final = "<!-- end benchmark -->"
_BLOCK: Final = re.compile(rf"{_START}(\S+) -->.*?{_END}", re.DOTALL)


def render(root: Path, name: str) -> str:
    """Return one of `ALL` with the results that are stored in a tree."""
    results = records.load(root / records.FOLDER)
    if name == _FULL_REPORT:
        overview = report.paragraphs(tables.runs(results), "## Missed targets", tables.missed(results))
        return report.full_report(results.values(), overview)
    return with_tables((root / name).read_text(encoding="utf-8"), results)


def write(root: Path) -> None:
    """Update all pages of a tree."""
    for name in ALL:
        (root / name).write_text(render(root, name), encoding="utf-8")


def with_tables(text: str, results: Mapping[str, ScenarioRecord]) -> str:
    """Fill in the tables of a page; raises `ValueError` if a marker is wrong."""
    names = _BLOCK.findall(text)
    if not len(names) == text.count(_START) == text.count(_END):
        raise ValueError(f"each `{_START}NAME -->` must be followed by one `{_END}`")
    if unknown := [name for name in names if name not in TABLES]:
        raise ValueError(f"unknown benchmark table {', '.join(unknown)}; choose from {', '.join(TABLES)}")
    return _BLOCK.sub(lambda block: f"{_START}{block[1]} -->\n\n{TABLES[block[1]](results)}\n\n{_END}", text)


def without_tables(text: str) -> str:
    """Return the handwritten part of a page."""
    return _BLOCK.sub("", text)
