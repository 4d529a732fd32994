"""Generated attributes (times, uuids, sequences), and splicing added attributes into a document's original JSON."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterator, Mapping
from datetime import UTC, datetime
from typing import Any, Final
from uuid import uuid4

import msgspec

from themis_server._generated.names import looks_like_uuid
from themis_server.storage import exact_json

UUID: Final = "uuid"
_SEQUENCE: Final = re.compile(r"sequence:([A-Za-z0-9_][A-Za-z0-9_.-]{0,62})")
_TIMES: Final = {
    "now": ("T", 23, "Z"),
    "now_without_zone": ("T", 23, ""),
    "now_sql": (" ", 19, ""),
    "today": ("T", 10, ""),
}
"""For the time in UTC: what follows the date, how many characters are kept, and what is appended."""
GENERATORS: Final = (*_TIMES, UUID, "sequence:NAME")

_DATE: Final = r"\d{4}-\d\d-\d\d"
_TIMESTAMP: Final = rf"{_DATE}T\d\d:\d\d:\d\d\.\d{{3}}"
_FORMS: Final = {
    "now": re.compile(f"{_TIMESTAMP}Z", re.ASCII),
    "now_without_zone": re.compile(_TIMESTAMP, re.ASCII),
    "now_sql": re.compile(rf"{_DATE} \d\d:\d\d:\d\d", re.ASCII),
    "today": re.compile(_DATE, re.ASCII),
    UUID: re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"),
}
_NUMBER: Final = re.compile(r"0|-?[1-9][0-9]{0,17}")

_SEPARATORS: Final = re.compile(r"[ \t\n\r,:]*")
_read: Final = json.JSONDecoder(parse_int=float).raw_decode
"""Finds the end of a value. (Python refuses to make an int of thousands of digits.)"""
_decode_shallow: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode


def is_generator(kind: str) -> bool:
    """Whether a text is one of `GENERATORS`."""
    return kind in _FORMS or bool(sequence_of(kind))


def sequence_of(kind: str) -> str:
    """Return the name of a generator's sequence; empty if it has none."""
    return match[1] if (match := _SEQUENCE.fullmatch(kind)) and not looks_like_uuid(match[1]) else ""


def generate_value(kind: str, now_ms: int, new_uuid: Callable[[], object]) -> str:
    """Return a value of any generator but a sequence."""
    if kind == UUID:
        return str(new_uuid())
    separator, length, zone = _TIMES[kind]
    return datetime.fromtimestamp(now_ms / 1000, UTC).isoformat(separator, "milliseconds")[:length] + zone


def generate_attributes(kinds: Mapping[str, str], document: Mapping[str, Any], now_ms: int) -> dict[str, str]:
    """Return the generated attributes that a document lacks, other than the numbers of sequences."""
    return {
        name: generate_value(kind, now_ms, uuid4)
        for name, kind in kinds.items()
        if name not in document and kind in _FORMS
    }


def value_in_key(kind: str, text: str) -> str | int | None:
    """Return the value that a part of a row's key spells; None if the generator makes none of that form."""
    if kind in _FORMS:
        return text if _FORMS[kind].fullmatch(text) else None
    return int(text) if _NUMBER.fullmatch(text) else None


def with_values(document: bytes, values: Mapping[str, Any]) -> bytes:
    """Return the JSON of an object with some members set. The values of the others stay byte for byte."""
    return exact_json.encode({**_decode_shallow(document), **values})


def with_additions(document: bytes, parsed: Any, filled: Any) -> bytes:
    """Return JSON with the members that `filled` has beyond `parsed`, at any depth. All else stays byte for byte."""
    if exact_json.encode(parsed) == document:
        return exact_json.encode(filled)
    text, pieces, done = document.decode(), [], 0
    for at, addition in _additions(text, _next(text, 0), parsed, filled):
        pieces += [text[done:at], addition]
        done = at
    return "".join([*pieces, text[done:]]).encode()


def _next(text: str, at: int) -> int:
    skipped = _SEPARATORS.match(text, at)
    return skipped.end() if skipped else at


def _additions(text: str, start: int, old: Any, new: Any) -> Iterator[tuple[int, str]]:
    """Yield in order where the array or object at `start` gets additions, and their text."""
    members: dict[Any, int] = {}  # for a duplicate name, the last one wins
    end = start + 1
    while text[at := _next(text, end)] not in "]}":
        key = len(members)
        if isinstance(old, dict):
            key, at = _read(text, at)
            at = _next(text, at)
        members.pop(key, None)
        members[key], end = at, _read(text, at)[1]
    for key, at in members.items():
        if new[key] is not old[key] and isinstance(old[key], dict | list):
            yield from _additions(text, at, old[key], new[key])
    if len(new) > len(old):
        added = exact_json.encode({name: value for name, value in new.items() if name not in old})
        yield end, ("," if old else "") + added[1:-1].decode()


def extend_patch(patch: Any, before: Any, filled: Any) -> Any:
    """Return a merge patch with the defaults of the objects that it creates.

    Args:
        patch: as it was sent.
        before: what it is applied to.
        filled: the result with all defaults.
    """
    if not isinstance(patch, dict):
        return filled if isinstance(patch, list) else patch
    existing = before if isinstance(before, dict) else {}
    extended = {name: extend_patch(value, existing.get(name), filled.get(name)) for name, value in patch.items()}
    if existing is not before:
        extended.update({name: value for name, value in filled.items() if name not in patch})
    return extended
