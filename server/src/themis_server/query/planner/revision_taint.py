"""Where a value may hold the placeholder of an uncommitted `_rev`: the domain of the analysis in `revisions`.

The arrays and objects that a query builds are tracked part by part. Of any other value only a `Level` is known.

    [{etag: d._rev, rank: d.rank, d}]    =>    {((0, "etag"), REVISION), ((0, "d"), DOCUMENTS)}
"""

from __future__ import annotations

from collections.abc import Iterable
from enum import IntEnum
from typing import Final


class Level(IntEnum):
    """Where a value of unknown structure may hold a placeholder."""

    NONE = 0
    DOCUMENTS = 1
    """In `_rev`: it is a document, or an array of them."""
    NESTED = 2
    """In the `_rev` of an object at any depth."""
    REVISION = 3
    """Anywhere."""


Selector = str | int | None
"""An attribute, a position in an array, `ANY_ELEMENT` or `ANY_ATTRIBUTE`."""
Taint = frozenset[tuple[tuple[Selector, ...], Level]]
"""The paths of the tainted parts of a value, each with its level."""

ANY_ELEMENT: Final = -1
ANY_ATTRIBUTE: Final = None
CLEAN: Final[Taint] = frozenset()
_PATHS_MAX: Final = 256
"""Each LET can double their number. Beyond this many, the structure is forgotten."""


def opaque(level: Level) -> Taint:
    """Return the taint of a value of unknown structure."""
    return frozenset({((), level)}) if level else CLEAN


def level_of(taint: Taint) -> Level:
    """Return the level of a value as a whole."""
    levels = [
        level if all([isinstance(one, int) for one in path]) else max(level, Level.NESTED) for path, level in taint
    ]
    return max(levels, default=Level.NONE)


def may_be_revision(taint: Taint) -> bool:
    """Whether a value may itself be a string with a placeholder, and not merely contain one."""
    return ((), Level.REVISION) in taint


def union(taints: Iterable[Taint]) -> Taint:
    """Return the taint of a value that is one of several, or has the parts of all."""
    found = CLEAN.union(*taints)
    return found if len(found) <= _PATHS_MAX else opaque(level_of(found))


def nested(taint: Taint, selector: Selector = ANY_ELEMENT) -> Taint:
    """Return the taint of an array or object that holds a value."""
    return frozenset([((selector, *path), level) for path, level in taint])


def any_part(taint: Taint) -> Taint:
    """Return the taint of any element or attribute."""
    return frozenset([(path[1:], level) for path, level in taint])


def element(taint: Taint, position: int) -> Taint:
    """Return the taint of `value[position]`, which also selects from an object."""
    selectors = position, str(position), ANY_ELEMENT, ANY_ATTRIBUTE
    return frozenset([(path[1:], level) for path, level in taint if not path or path[0] in selectors])


def attribute(taint: Taint, name: str) -> Taint:
    """Return the taint of `value[name]`. A name that may be a number also selects from an array."""
    found = set[tuple[tuple[Selector, ...], Level]]()
    for path, level in taint:
        if path:
            if path[0] in (name, ANY_ATTRIBUTE) or (isinstance(path[0], int) and not name.isidentifier()):
                found.add((path[1:], level))
        elif name == "_rev":
            found.add(((), Level.REVISION))
        elif level is not Level.DOCUMENTS:
            found.add(((), level))
    return frozenset(found)


def as_elements(taint: Taint) -> Taint:
    """Return the taint of the elements of an array, or of the value itself if it is none."""
    return frozenset([(path[1:] if path and isinstance(path[0], int) else path, level) for path, level in taint])


def flattened(taint: Taint) -> Taint:
    """Return the taint of the elements of an array that is flattened by any number of levels."""
    found = [any_part(taint)]
    while (inner := as_elements(found[-1])) != found[-1]:
        found.append(inner)
    return union(found)


def projected(taint: Taint, names: Iterable[str], *, keeps: bool) -> Taint:
    """Return the taint of an object with only some attributes, or without them."""
    found, listed = [], set(names)
    for path, level in taint:
        name = path[0] if path else "_rev" if level is Level.DOCUMENTS else ANY_ATTRIBUTE
        if not isinstance(name, str) or (name in listed) is keeps:
            found.append((path, level))
    return frozenset(found)
