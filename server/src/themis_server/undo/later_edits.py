"""Finds the paths of a document that later writes have changed, even if they have set the old value again."""

from __future__ import annotations

from collections.abc import Container, Iterator, Sequence
from typing import Final, NamedTuple

from themis_server.undo.merge import Differences, Path, differences
from themis_server.undo.write_ids import is_revert, undo_id

_EDITS_MAX: Final = 1000
"""A path with more stays edited, which bounds the memory."""
_UNDOS_ELSEWHERE_MAX: Final = 16
"""So many undos of a write in a row may have skipped a path, and the next is still recognized."""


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
        self._changed = differences(before, after, outermost=True).keys()
        self._holders = {path[:length] for path in self._changed for length in range(len(path))}
        self._edits: dict[Path, list[_Edit]] = {}

    def add(self, write_id: bytes, changed: Differences) -> None:
        """Note the `differences` that the next write has made."""
        for path, (old, new) in changed.items():
            if path in self._holders or any([path[:length] in self._changed for length in range(len(path) + 1)]):
                edits = self._edits.setdefault(path, [])
                if len(edits) <= _EDITS_MAX:
                    edits.append(_Edit(write_id, hash(old), hash(new)))

    def edited(self) -> list[Path]:
        """Return the paths that have an edit which no undo or revert has taken back."""
        return [
            path
            for path, edits in self._edits.items()
            if len(edits) > _EDITS_MAX or edits[0].old != edits[-1].new or _oldest_in_force(edits)
        ]

    def edited_by(self, write_ids: Container[bytes]) -> set[Path]:
        """Return the `edited` paths whose oldest such edit is by one of some writes."""
        return {
            path
            for path, edits in self._edits.items()
            if len(edits) <= _EDITS_MAX and any([edit.write_id in write_ids for edit in edits])
            if _oldest_in_force(edits) in write_ids
        }


def _oldest_in_force(edits: Sequence[_Edit]) -> bytes:
    """Return the first write whose edit neither takes back earlier ones nor has been taken back; empty if none."""
    ids, targets = {one.write_id for one in edits}, dict[tuple[bytes, int], int]()
    for at, edit in enumerate(edits):
        for found in _undos_among(ids, edit.write_id):
            targets.setdefault((found, edit.old), at)
    # An undo or a revert leads back to the state before an earlier edit. A redo leads to the one before the undo.
    at, oldest = len(edits), b""
    while at:
        last = edits[at := at - 1]
        if is_revert(last.write_id):
            start = next((earlier for earlier in reversed(range(at)) if edits[earlier].old == last.new), at)
        else:
            start = targets.get((last.write_id, last.new), at)
        if start < at:
            at = start
        else:
            oldest = last.write_id
    return oldest


def _undos_among(ids: set[bytes], write_id: bytes) -> Iterator[bytes]:
    number, last = 0, _UNDOS_ELSEWHERE_MAX
    while number <= last:
        if (found := undo_id(write_id, number)) in ids:
            yield found
            last = number + 1 + _UNDOS_ELSEWHERE_MAX
        number += 1
