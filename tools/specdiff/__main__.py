"""`python -m tools.specdiff [OLD NEW]`: exit 1 if NEW breaks programs written against OLD."""

from __future__ import annotations

import argparse
import json
import sys
from pathlib import Path
from typing import Any, Final

from tools import previous
from tools.codegen.bundle import bundle
from tools.codegen.errors import load_errors
from tools.codegen.source import SpecError, load_yaml
from tools.specdiff.compare import breaking_changes

SPEC = Path(__file__).resolve().parents[2] / "spec"
_RELEASED: Final = "server/src/themis_server/_generated/openapi.json"
"""In the archive of a release."""
INTENDED: Final[frozenset[str]] = frozenset()
"""The breaks since the previous release, as this command prints them. Each has its upgrade step in the changelog."""


def load_document(path: Path) -> dict[str, Any]:
    """Read a bundled document, or openapi.yaml together with the errors.yaml beside it. Raises `SpecError`."""
    document = json.loads(path.read_bytes()) if path.suffix == ".json" else load_yaml(path)
    if not isinstance(document, dict) or "paths" not in document:
        raise SpecError(f"{path} is not an OpenAPI document")
    if "x-themis-every-operation" in document:
        return bundle(document, load_errors(path.with_name("errors.yaml")))
    return document


def main(arguments: list[str] | None = None, spec: Path = SPEC) -> int:
    """Run the command; returns the exit status: 0 nothing breaks, 1 something does, 2 the documents cannot be read."""
    parser = argparse.ArgumentParser(prog="python -m tools.specdiff", description="Detect breaking API changes.")
    parser.add_argument(
        "documents", nargs="*", type=Path, metavar="OLD NEW", help="default: the previous release and openapi.yaml"
    )
    options = parser.parse_args(arguments)
    if len(options.documents) not in (0, 2):
        parser.error("give two documents, or none")
    try:
        old, new = options.documents or (previous.sources() / _RELEASED, spec / "openapi.yaml")
        found = [line for line in breaking_changes(load_document(old), load_document(new)) if line not in INTENDED]
    except (SpecError, OSError, json.JSONDecodeError, previous.PreviousError) as error:
        print(f"specdiff: {error}", file=sys.stderr)
        return 2
    for line in found:
        print(f"breaks     {line}")
    verdict = f"{len(found)} breaking changes" if found else "compatible"
    print(f"{old.name if options.documents else f'release {previous.PREVIOUS}'} -> {new.name}: {verdict}")
    return 1 if found else 0


if __name__ == "__main__":
    raise SystemExit(main())
