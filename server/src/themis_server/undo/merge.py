"""Takes one change out of a document that may have been edited since: a three-way merge of objects, by path.

Arrays are merged whole, and so is an object that the change has added, removed or replaced by another type.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import Any, Final, Literal, NamedTuple, TypeAlias

import msgspec
from msgspec import Raw

from themis_server.storage import exact_json

MergeConflict = Literal["changed", "deleted", "recreated"]
Path: TypeAlias = tuple[str, ...]
Differences: TypeAlias = dict[Path, tuple[bytes | None, bytes | None]]
ROOT: Final[Path] = ()
"""The path that an insert or a delete changes."""

_Text: TypeAlias = bytes | Raw | None
_DEPTH_MAX: Final = 32
"""Deeper objects are merged whole, since each level parses its text again."""
_OBJECT: Final = b"{}"
_decode: Final = msgspec.json.Decoder(dict[str, Raw]).decode
_encode: Final = msgspec.json.Encoder().encode


class Merged(NamedTuple):
    """A document (JSON, or None for none), in which later edits have won every conflict."""

    document: bytes | None
    conflict: MergeConflict | None = None
    paths: tuple[Path, ...] = ()
    """Those that have `changed` again."""


def without_change(
    before: bytes | None,
    after: bytes | None,
    current: bytes | None,
    edited: Collection[Path] = (),
    undone: Collection[Path] = (),
) -> Merged:
    """Return `current` without the change from `before` to `after`. Values keep their text.

    Later writes have changed the `edited` paths, even where `current` does not show it. Among those, an earlier undo
    has set back the `undone` ones, so whatever they hold now stays, and is no conflict.
    """
    if current == after and not edited:
        return Merged(before)
    if undone and all([path in undone for path in differences(before, after, outermost=True)]):
        return Merged(current)
    if before is not None and after is not None and current is not None:
        merge = _Merge(edited, undone)
        document = merge.value(ROOT, before, after, current, is_cut_off=False)
        assert document is not None
        return Merged(bytes(document), "changed" if merge.conflicts else None, tuple(merge.conflicts))
    if _is_same(current, before) or _is_same(before, after):
        return Merged(current)
    if current is None:
        return Merged(before) if after is None and ROOT not in edited else Merged(None, "deleted")
    if after is None:
        return Merged(current, "recreated")
    paths = dict.fromkeys(filter(None, [*differences(after, current), *edited]))
    if outermost := tuple([path for path in paths if path[:-1] not in paths]):
        return Merged(current, "changed", outermost)
    return Merged(current, "recreated") if edited else Merged(None)


def differences(one: bytes | None, other: bytes | None, *, outermost: bool = False) -> Differences:
    """Return both texts at each path where two documents differ; with `outermost`, only at those within no other.

    An object counts as empty, beside its members.
    """
    found: Differences = {}
    pending: list[tuple[Path, _Text, _Text]] = [] if one == other else [(ROOT, one, other)]
    for path, old, new in pending:  # it grows meanwhile
        before, after = _members(path, old), _members(path, new)
        if before is None or after is None:
            if before is after and _is_same(old, new):
                continue
            found[path] = _own_text(old, before), _own_text(new, after)
            if outermost or before is after:
                continue
        pending += _differing_members(path, before or {}, after or {})
    return found


def format_path(path: Path) -> str:
    """Return a path as AQL spells it."""
    return ".".join([f"`{name}`" if "." in name or not name else name for name in path])


def _members(path: Path, text: _Text) -> dict[str, Raw] | None:
    """Return the members of an object; None for a value that is merged whole."""
    if text is None or (path and (len(path) > _DEPTH_MAX or memoryview(text)[0] != _OBJECT[0])):
        return None
    return _decode(text)


def _differing_members(path: Path, old: dict[str, Raw], new: dict[str, Raw]) -> list[tuple[Path, _Text, _Text]]:
    return [((*path, name), old.get(name), new.get(name)) for name in old | new if old.get(name) != new.get(name)]


def _own_text(text: _Text, members: dict[str, Raw] | None) -> bytes | None:
    return _OBJECT if members is not None else None if text is None else bytes(text)


class _Merge:
    """The merge of three documents that all exist."""

    def __init__(self, edited: Collection[Path], undone: Collection[Path]) -> None:
        self._edited = set(edited)
        self._touched = {path[:length] for path in edited for length in range(len(path) + 1)}
        """The edited paths, and the objects that hold them."""
        self._undone = undone
        self.conflicts: list[Path] = []

    def value(self, path: Path, old: _Text, new: _Text, now: _Text, *, is_cut_off: bool) -> _Text:
        """Return what a path is to hold. `is_cut_off`: a later write has removed an object that held it."""
        if old in (new, now) or path in self._undone:
            return now
        is_untouched = not is_cut_off and path not in self._touched
        if is_untouched and now == new:
            return old
        before, after = _members(path, old), _members(path, new)
        if before is None or after is None:
            if is_untouched and _is_same(now, new) and not _is_same(old, new):
                return old
            if not (_is_same(now, old) or _is_same(old, new)):
                self.conflicts.append(path)
            return now
        members = _members(path, now)
        is_cut_off |= members is None or path in self._edited
        members, is_changed = members or {}, False
        for inner, old_member, new_member in _differing_members(path, before, after):
            kept = members.get(name := inner[-1])
            if (merged := self.value(inner, old_member, new_member, kept, is_cut_off=is_cut_off)) is kept:
                continue
            is_changed = True
            if merged is None:
                del members[name]
            else:
                members[name] = Raw(merged)
        return Raw(_encode(members)) if is_changed else now


def _is_same(one: _Text, other: _Text) -> bool:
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
