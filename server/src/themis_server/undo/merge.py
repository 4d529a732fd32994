"""Takes one change out of a document that may have been edited since: a three-way merge of top-level attributes."""

from __future__ import annotations

from typing import Any, Final, Literal, NamedTuple

import msgspec
from msgspec import Raw

from themis_server.storage import exact_json

MergeConflict = Literal["changed", "deleted", "recreated"]

_members: Final = msgspec.json.Decoder(dict[str, Raw]).decode
_encode: Final = msgspec.json.Encoder().encode


class Merged(NamedTuple):
    """A document (JSON, or None for none), in which later edits have won every conflict."""

    document: bytes | None
    conflict: MergeConflict | None = None
    attributes: tuple[str, ...] = ()
    """Those that have `changed` again."""


def without_change(before: bytes | None, after: bytes | None, current: bytes | None) -> Merged:
    """Return `current` without the change from `before` to `after`. Values keep their text."""
    if current == after:
        return Merged(before)
    if before is not None and after is not None and current is not None:
        return _merged(_members(before), _members(after), current)
    if _is_same(current, before) or _is_same(before, after):
        return Merged(current)
    if _is_same(current, after):
        return Merged(before)
    if current is None:
        return Merged(None, "deleted")
    if after is None:
        return Merged(current, "recreated")
    inserted, now = _members(after), _members(current)
    edited = [name for name in inserted | now if not _is_same(inserted.get(name), now.get(name))]
    return Merged(current, "changed", tuple(edited))


def _merged(before: dict[str, Raw], after: dict[str, Raw], current: bytes) -> Merged:
    members, conflicts, is_changed = _members(current), [], False
    for name in before | after:
        old, new, now = before.get(name), after.get(name), members.get(name)
        if old in (new, now):
            continue
        if now == new or (_is_same(now, new) and not _is_same(old, new)):
            is_changed = True
            if old is None:
                del members[name]
            else:
                members[name] = old
        elif not (_is_same(now, old) or _is_same(old, new)):
            conflicts.append(name)
    return Merged(_encode(members) if is_changed else current, "changed" if conflicts else None, tuple(conflicts))


def _is_same(one: bytes | Raw | None, other: bytes | Raw | None) -> bool:
    """Whether two texts have one value. A client that writes a document back may spell it differently."""
    if one is None or other is None:
        return one is other
    return one == other or _is_equal(exact_json.decode(one), exact_json.decode(other))


def _is_equal(one: Any, other: Any) -> bool:
    """Unlike in Python, true is not 1; unlike in AQL, a null is not a missing attribute."""
    if isinstance(one, dict) and isinstance(other, dict):
        return one.keys() == other.keys() and all([_is_equal(value, other[name]) for name, value in one.items()])
    if isinstance(one, list) and isinstance(other, list):
        return len(one) == len(other) and all(map(_is_equal, one, other))
    return isinstance(one, bool) == isinstance(other, bool) and bool(one == other)
