"""Reads the members that each schema had in the published specifications (spec/released)."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Final, TypeAlias

from tools.codegen.source import parse_yaml

ReleasedMembers: TypeAlias = Mapping[str, Sequence[frozenset[str]]]
"""By schema name, each distinct set of members that a release had."""

_DRAFT: Final = "1.0.0-rc.1.yaml"
"""It is older than any release."""
_FIRST_RELEASE: Final = {
    "BatchItem": ("urn", "version", "doc", "error"),
    "Health": ("status",),
    "ListedEntity": ("urn", "version", "doc"),
    "Problem": (
        *("type", "title", "status", "detail", "instance", "code", "retryable", "request_id", "parameter", "pointer"),
        *("position", "limit", "version", "owner", "epoch", "retry_after_s", "allowed", "expected", "lag_ms"),
    ),
    "PutItem": ("urn", "doc", "if_match"),
    "Topology": ("epoch", "nodes", "shards", "tokens"),
}
"""Release 0.1 has no snapshot; these are its schemas that differ from the next one's."""


def released_members(folder: Path) -> ReleasedMembers:
    """Read all snapshots of a folder."""
    members = {name: {frozenset(known)} for name, known in _FIRST_RELEASE.items()}
    for path in set(folder.glob("*.yaml")) - {folder / _DRAFT}:
        text = path.read_text(encoding="utf-8")
        components = text[text.index("\ncomponents:\n") :]  # the paths before them take seconds to parse
        for name, schema in parse_yaml(components, str(path))["components"]["schemas"].items():
            if "properties" in schema:
                members.setdefault(name, set()).add(frozenset(schema["properties"]))
    return {name: sorted(found, key=len) for name, found in members.items()}
