"""Decides which nulls of a merge patch are stored, instead of removing their attributes.

Removing a required attribute would be refused, and one with a default would get it back with the next write.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any, Final

from themis_server.schema.subschemas import pointer_of
from themis_server.schema.validator import Violation

AttributePath = tuple[str, ...]

NULL_REMOVES: Final = "x-null-removes"
"""If this keyword is true at the top of a schema, patches store no nulls."""


def null_paths(patch: Mapping[str, Any], outer: AttributePath = ()) -> Iterator[AttributePath]:
    """Yield the attributes that a merge patch removes."""
    for name, value in patch.items():
        if value is None:
            yield (*outer, name)
        elif isinstance(value, dict):
            yield from null_paths(value, (*outer, name))


def nulls_to_store(
    removed: Sequence[AttributePath],
    filled: Mapping[str, Any],
    violations: list[Violation],
    validate: Callable[[Sequence[AttributePath]], list[Violation]],
) -> tuple[Sequence[AttributePath], list[Violation]]:
    """Return the removed attributes that the schema needs and allows to be null, and the violations that remain.

    Args:
        removed: the `null_paths` of the patch.
        filled: its result, with all defaults.
        violations: of its result.
        validate: returns the violations if some attributes are null instead.
    """
    known = {(one.pointer, one.rule) for one in violations}
    pointers = {pointer for pointer, _ in known}
    # Within `anyOf`, a missing attribute is reported at an enclosing object.
    needed = [
        path
        for path in removed
        if _has(filled, path) or any(pointer_of(path[:end]) in pointers for end in range(len(path) + 1))
    ]
    for _ in range(2):  # the second time without those that must not be null
        if not needed:
            break
        remaining = validate(needed)
        refused = {one.pointer for one in remaining if (one.pointer, one.rule) not in known}
        if not refused:
            return needed, remaining
        needed = [path for path in needed if pointer_of(path) not in refused]
    return (), violations


def _has(document: Mapping[str, Any], path: AttributePath) -> bool:
    for name in path[:-1]:
        document = document[name]
    return path[-1] in document
