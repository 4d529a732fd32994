"""The parts of a document that a find returns."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import pairwise
from typing import Any, Final, NamedTuple

from themis_server.coordinator.document_filters import parse_path
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.query.documents.decoding import SYSTEM_ATTRIBUTES
from themis_server.query.filters.aql import BindParameters
from themis_server.query.functions.objects import project, sliced_at, without_paths

PATHS_MAX: Final = 256
SLICES_MAX: Final = 16


class Projection(NamedTuple):
    """The paths to keep, or None for all; the paths to leave out; and slices as path, start and length."""

    included: list[list[str]] | None
    excluded: list[list[str]]
    slices: list[tuple[list[str], int, int]]

    @property
    def paths(self) -> list[list[str]]:
        """All that it names."""
        return [*(self.included or ()), *self.excluded, *[path for path, _, _ in self.slices]]

    def expression(self, params: BindParameters) -> str:
        """Return the AQL that projects the document `d`."""
        text = "d" if self.included is None else f"KEEP_PATHS(d, {params.bind(self.included)})"
        if self.excluded:
            text = f"UNSET_PATHS({text}, {params.bind(self.excluded)})"
        for arguments in self.slices:
            text = f"SLICE_PATH({text}, {', '.join(map(params.bind, arguments))})"
        return text

    def apply(self, document: Any) -> Any:
        """Return what `expression` gives for a document."""
        if self.included is not None:
            document = project(document, self.included)
        if self.excluded:
            document = without_paths(document, self.excluded)
        for arguments in self.slices:
            document = sliced_at(document, *arguments)
        return document


def parse_fields(fields: Sequence[str]) -> Projection:
    """Parse a list of paths; raises invalid_body."""
    return Projection([["_key"], *[parse_path(text, "/fields") for text in fields]], [], [])


def parse_projection(mapping: Mapping[str, Any]) -> Projection:
    """Parse an object such as `{"password": 0, "log": {"$slice": -5}}`; raises invalid_body."""
    if len(mapping) > PATHS_MAX:
        raise _invalid(f"the projection has {len(mapping)} paths (limit {PATHS_MAX}): name their parents instead")
    included, excluded, slices = list[list[str]](), list[list[str]](), []
    for text, value in mapping.items():
        path = parse_path(text, "/projection")
        if value in (0, 1):
            (included if value else excluded).append(path)
        else:
            slices.append((path, *_slice(text, value)))
    if len(slices) > SLICES_MAX:
        raise _invalid(f"the projection has {len(slices)} slices (limit {SLICES_MAX}): use a query instead")
    sliced = [path for path, _, _ in slices]
    for outer, inner in pairwise(sorted([*included, *excluded, *sliced])):
        if inner[: len(outer)] == outer:
            raise _invalid(f"{'.'.join(inner)!r:.100} lies within {'.'.join(outer)!r:.100}: give only one of them")
    excludes = any([path[0] not in SYSTEM_ATTRIBUTES for path in excluded])
    if excludes and any([path[0] not in SYSTEM_ATTRIBUTES for path in included]):
        raise _invalid("a projection cannot both include and exclude attributes, except for _key, _id and _rev")
    return Projection([["_key"], *included, *sliced] if included and not excludes else None, excluded, slices)


def _slice(path: str, value: Any) -> tuple[int, int]:
    match value:
        case {"$slice": count} if len(value) == 1 and type(count) is int:
            return min(count, 0), abs(count)
        case {"$slice": [start, count]} if len(value) == 1 and type(start) is type(count) is int and count > 0:
            return start, count
    raise _invalid(f'{path!r:.100} needs 1, 0, {{"$slice": count}} or {{"$slice": [start, count]}}, not {value!r:.100}')


def _invalid(detail: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/projection")
