"""What the undo of a write leaves behind, as the manual states it."""

from __future__ import annotations

from collections.abc import Container, Mapping
from dataclasses import replace
from typing import Any, Final, NamedTuple

from robustness.model_based.model.database import Database
from robustness.model_based.model.draft import Draft, Edits
from robustness.model_based.model.values import Document

_ABSENT: Final = object()


class Change(NamedTuple):
    """A document before and after a write; None if it does not exist."""

    before: Document | None
    after: Document | None


class Undone(NamedTuple):
    """The edits of an undo that skips its conflicts, and the `_id` of each document that has one."""

    edits: Edits
    conflicts: set[str]


def undone(database: Database, changes: Mapping[str, Change], barred: Container[str] = ()) -> Undone:
    """Return the undo of some changes, by `_id`. It fills in nothing, and never cascades.

    The documents in `barred` cannot come back: they are erased, or have expired.
    """
    live, edits, conflicts = Draft(database), dict[str, Document | None](), set[str]()
    for identifier, (before, after) in changes.items():
        current = live.get(identifier)
        wanted, has_conflict = (current, True) if identifier in barred else _set_back(before, after, current)
        if wanted != current:
            edits[identifier] = wanted
        if has_conflict:
            conflicts.add(identifier)
    restricting = database.copy()
    restricting.foreign_keys = [replace(key, on_delete="restrict") for key in database.foreign_keys]
    while violations := Draft(restricting).violations(edits):
        blocked = {one.other if edits.get(one.other, {}) is None else one.subject for one in violations}
        edits = {identifier: document for identifier, document in edits.items() if identifier not in blocked}
        conflicts |= blocked
    return Undone(edits, conflicts)


def _set_back(before: Any, after: Any, current: Any) -> tuple[Any, bool]:
    """Return a value without a change, and whether a later one is in the way. Objects merge by path."""
    if before in (after, current):
        return current, False
    if current == after:
        return before, False
    if not all(isinstance(value, dict) for value in (before, after, current)):
        return current, True
    members = {
        name: _set_back(*[value.get(name, _ABSENT) for value in (before, after, current)])
        for name in {**before, **after, **current}
    }
    merged = {name: value for name, (value, _) in members.items() if value is not _ABSENT}
    return merged, any(has_conflict for _, has_conflict in members.values())
