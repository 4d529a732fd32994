"""Reads the published specifications (spec/released)."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from functools import cache
from pathlib import Path
from typing import Any, Final, TypeAlias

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
_RESPONSES: Final = re.compile(r"^      responses:\n(?:(?:        .*)?\n)*", re.MULTILINE)


@cache
def released_documents(folder: Path) -> dict[int, dict[str, Any]]:
    """Return the document of each release 0.N by N, oldest first, without the responses: they take seconds to parse."""
    paths = {int(path.stem.removeprefix("1.0.0-rc.")): path for path in folder.glob("*.yaml") if path.name != _DRAFT}
    return {
        minor: parse_yaml(_RESPONSES.sub("", path.read_text(encoding="utf-8")), str(path))
        for minor, path in sorted(paths.items())
    }


def released_members(folder: Path) -> ReleasedMembers:
    """Read all snapshots of a folder."""
    members = {name: {frozenset(known)} for name, known in _FIRST_RELEASE.items()}
    for document in released_documents(folder).values():
        for name, schema in document["components"]["schemas"].items():
            if "properties" in schema:
                members.setdefault(name, set()).add(frozenset(schema["properties"]))
    return {name: sorted(found, key=len) for name, found in members.items()}
