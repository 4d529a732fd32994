"""Takes one change out of a document that may have been edited since: a three-way merge of top-level attributes."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any, Final, Literal, NamedTuple, TypeAlias

import msgspec
from msgspec import Raw

from themis_server.storage import exact_json

MergeConflict = Literal["changed", "deleted", "recreated"]
Attribute: TypeAlias = str | None
EXISTENCE: Final[Attribute] = None
"""The attribute that an insert or a delete changes, beside all others."""

_members: Final = msgspec.json.Decoder(dict[str, Raw]).decode
_encode: Final = msgspec.json.Encoder().encode


class Merged(NamedTuple):
    """A document (JSON, or None for none), in which later edits have won every conflict."""

    document: bytes | None
    conflict: MergeConflict | None = None
    attributes: tuple[str, ...] = ()
    """Those that have `changed` again."""


def without_change(
    before: bytes | None, after: bytes | None, current: bytes | None, edited: Collection[Attribute] = ()
) -> Merged:
    """Return `current` without the change from `before` to `after`. Values keep their text.

    Later writes have changed the `edited` attributes, even where `current` does not show it.
    """
    if current == after and not edited:
        return Merged(before)
    if before is not None and after is not None and current is not None:
        return _merged(_members(before), _members(after), current, edited)
    if _is_same(current, before) or _is_same(before, after):
        return Merged(current)
    if current is None:
        return Merged(before) if after is None and EXISTENCE not in edited else Merged(None, "deleted")
    if after is None:
        return Merged(current, "recreated")
    if names := [name for name in dict.fromkeys([*differences(after, current), *edited]) if name is not None]:
        return Merged(current, "changed", tuple(names))
    return Merged(current, "recreated") if edited else Merged(None)


def differences(one: bytes | None, other: bytes | None) -> dict[Attribute, tuple[bytes | None, bytes | None]]:
    """Return both texts of each attribute that has another value in the other document."""
    old, new = _texts(one), _texts(other)
    pairs = {name: (old.get(name), new.get(name)) for name in old | new}
    return {name: pair for name, pair in pairs.items() if not _is_same(*pair)}


def _texts(document: bytes | None) -> dict[Attribute, bytes]:
    if document is None:
        return {}
    return {EXISTENCE: b"true", **{name: bytes(text) for name, text in _members(document).items()}}


def _merged(before: dict[str, Raw], after: dict[str, Raw], current: bytes, edited: Collection[Attribute]) -> Merged:
    members, conflicts, is_changed = _members(current), [], False
    for name in before | after:
        old, new, now = before.get(name), after.get(name), members.get(name)
        if old in (new, now):
            continue
        is_edited = name in edited or EXISTENCE in edited
        if not is_edited and (now == new or (_is_same(now, new) and not _is_same(old, new))):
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
