"""`python -m tools.docgen [--check]`: renders documentation that is derived from other sources.

This covers the settings and metrics references (from their declarations in the server), the SDK READMEs (from one
template), the Grafana dashboards, the tables of benchmark results and the top package.json. Pages derived from spec/
(HTTP API, errors) are rendered by tools/codegen.
"""

from __future__ import annotations

import argparse
import difflib
import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path

from benchmarks import pages as benchmark_pages
from themis_server import config
from themis_server.observability import definitions
from themis_server.query import reference
from tools import dashboards, limits, postgres_functions, readmes, tree
from tools.package import git_manifest

PAGES: dict[str, Callable[[], str]] = {
    "docs/reference/configuration.md": config.render_reference,
    "docs/reference/metrics.md": definitions.render_reference,
    "docs/reference/aql.md": reference.render_reference,
    "docs/reference/limits.md": limits.render,
    "docs/reference/postgres-functions.md": postgres_functions.render,
    "deploy/grafana/dashboards/themis.json": dashboards.CLUSTER.render,
    "deploy/grafana/dashboards/machines.json": dashboards.MACHINES.render,
    "package.json": git_manifest.render,
    **readmes.PAGES,
    **{name: partial(benchmark_pages.render, tree.ROOT, name) for name in benchmark_pages.ALL},
}
_DIFF_LINES_MAX = 40


def main(arguments: list[str] | None = None, root: Path = tree.ROOT) -> int:
    """Write the pages, or compare them; returns the exit status. `root` is the tree to write into."""
    parser = argparse.ArgumentParser(prog="python -m tools.docgen", description="Render pages.")
    parser.add_argument("--check", action="store_true", help="write nothing; exit 1 with a diff if a page would change")
    check = parser.parse_args(arguments).check
    drifted = 0
    for name, render in PAGES.items():
        path, text = root / name, render()
        found = path.read_text(encoding="utf-8") if path.exists() else ""
        if found == text:
            if not check:
                print(f"unchanged  {name}")
        elif check:
            drifted += 1
            diff = difflib.unified_diff(
                found.splitlines(), text.splitlines(), name, f"{name} (as rendered)", lineterm=""
            )
            print("\n".join(list(diff)[:_DIFF_LINES_MAX]))
        else:
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text, encoding="utf-8")
            print(f"written    {name}")
    if check:
        print(
            f"{drifted} of {len(PAGES)} pages differ from their sources; run python -m tools.docgen"
            if drifted
            else f"{len(PAGES)} pages are up to date"
        )
    return 1 if drifted else 0


if __name__ == "__main__":
    sys.exit(main())
