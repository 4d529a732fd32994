"""Finds the attributes that later writes have changed, also if they have ended on the value that they began with."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final, NamedTuple

from themis_server.undo.merge import EXISTENCE, Attribute, differences
from themis_server.undo.write_ids import is_revert, undo_id

_EDITS_MAX: Final = 1000
"""An attribute with more stays edited, which bounds the memory."""
_UNDOS_ELSEWHERE_MAX: Final = 16
"""So many undos of a write in a row may have skipped an attribute, and the next is still recognized."""


class _Edit(NamedTuple):
    write_id: bytes
    old: int
    new: int
    """Hashes of the texts."""


class LaterEdits:
    """The edits of one document since a change. Documents are JSON, or None for none."""

    def __init__(self, before: bytes | None, after: bytes | None) -> None:
        self.before = before
        self.after = after
        self._watched = None if before is None else {EXISTENCE, *differences(before, after)}
        self._edits: dict[Attribute, list[_Edit]] = {}

    def add(self, write_id: bytes, changed: dict[Attribute, tuple[bytes | None, bytes | None]]) -> None:
        """Note the `differences` that the next write has made."""
        for name, (old, new) in changed.items():
            if self._watched is None or name in self._watched:
                edits = self._edits.setdefault(name, [])
                if len(edits) <= _EDITS_MAX:
                    edits.append(_Edit(write_id, hash(old), hash(new)))

    def in_force(self) -> list[Attribute]:
        """Return the attributes that have an edit which no undo or revert has taken back."""
        return [name for name, edits in self._edits.items() if not _are_taken_back(edits)]


def _are_taken_back(edits: Sequence[_Edit]) -> bool:
    if len(edits) > _EDITS_MAX or edits[0].old != edits[-1].new:
        return False
    ids, targets = {one.write_id for one in edits}, dict[bytes, int]()
    for at, edit in enumerate(edits):
        for found in _undos_among(ids, edit.write_id):
            targets.setdefault(found, at)
    # An undo or a revert leads back to the state before an earlier edit. A redo leads to the one before the undo.
    end = len(edits)
    while end:
        last = edits[end - 1]
        if is_revert(last.write_id):
            start = next((at for at in reversed(range(end)) if edits[at].old == last.new), end)
        else:
            start = targets.get(last.write_id, end)
        if start >= end:
            return False
        end = start
    return True


def _undos_among(ids: set[bytes], write_id: bytes) -> Iterator[bytes]:
    number, last = 0, _UNDOS_ELSEWHERE_MAX
    while number <= last:
        if (found := undo_id(write_id, number)) in ids:
            yield found
            last = number + 1 + _UNDOS_ELSEWHERE_MAX
        number += 1
