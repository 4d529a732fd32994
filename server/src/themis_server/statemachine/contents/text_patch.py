"""JSON merge patch (RFC 7396) on JSON text, preserving the exact spelling of every member that is not patched."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Sequence
from functools import reduce
from operator import getitem
from typing import Any, Final, TypeAlias

Changes: TypeAlias = "dict[str, Changes | str | None]"
"""A parsed patch, by member name: a dict merges, JSON text replaces, None removes."""

_SPACE: Final = r"[ \t\n\r]*+"
_STRING: Final = r'"[^"\\]*+(?:\\.[^"\\]*+)*+"'
_MEMBER: Final = re.compile(rf'(?:{_SPACE},)?({_SPACE}({_STRING}){_SPACE}:{_SPACE})(?:{_STRING}|[^][{{}}",\s]*+)')
"""Matches the next member. Group 1 is the text before the value, group 2 the name; a scalar value is consumed too."""
_skip: Final = json.JSONDecoder(parse_int=float).raw_decode
"""Finds the end of an array or object. (Python refuses to make an int of thousands of digits.)"""


def splice(document: bytes, patch: bytes, nulls: Iterable[Sequence[str]] = ()) -> bytes:
    """Return `document` with `patch` merged in. Of duplicate members, only the last is kept.

    `nulls` are the paths of members that the patch sets to null instead of removing them.
    """
    text, changes = document.decode(), patch.decode()
    begin = text.index("{")
    parsed: Any = _parse_patch(changes, changes.index("{") + 1)[0]
    for *outer, name in nulls:
        reduce(getitem, outer, parsed)[name] = "null"
    merged, end = _merged(text, begin + 1, parsed)
    return f"{text[:begin]}{merged}{text[end:]}".encode()


def _merged(text: str, at: int, changes: Changes) -> tuple[str, int]:
    """Return the patched object whose first member is at `at`, and its end offset in `text`."""
    # Recursion is bounded: the API enforced the depth limit on both inputs.
    members: dict[str, str] = {}
    while member := _MEMBER.match(text, at):
        begin, value = member.span(1)
        at = member.end()
        name = _name(member[2])
        change = changes.get(name, "")
        if change.__class__ is dict and text[at] == "{":
            merged, at = _merged(text, at + 1, change)
            members[name] = text[begin:value] + merged
            continue
        if text[at] in "{[":
            at = _skip(text, at)[1]
        if change == "":
            members[name] = text[begin:at]
        elif change is not None:
            members[name] = text[begin:value] + _text(change)
    for name, change in changes.items():
        if change is not None and name not in members:
            members[name] = f"{json.dumps(name, ensure_ascii=False)}:{_text(change)}"
    end = text.index("}", at) + 1
    return f"{{{','.join(members.values())}{text[at:end]}", end


def _text(change: Changes | str) -> str:
    """Return the JSON text that a change produces for an absent member."""
    return change if isinstance(change, str) else _merged("}", 0, change)[0]


def _parse_patch(text: str, at: int) -> tuple[Changes, int]:
    """Parse a patch object from its first member on; return it and its end offset."""
    changes: Changes = {}
    while member := _MEMBER.match(text, at):
        value, at = member.end(1), member.end()
        name = _name(member[2])
        if text[at] == "{":
            changes[name], at = _parse_patch(text, at + 1)
            continue
        if text[at] == "[":
            at = _skip(text, at)[1]
        raw = text[value:at]
        changes[name] = None if raw == "null" else raw
    return changes, text.index("}", at) + 1


def _name(text: str) -> str:
    """Decode a member name from its JSON string."""
    name: str = json.loads(text) if "\\" in text else text[1:-1]
    return name
