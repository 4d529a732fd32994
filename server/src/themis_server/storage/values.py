"""The stored form of an entity: a header, optional sections, and the JSON document.

    format 1    format:1  flags:1=0  key_id:2=0  version:8  document...
    format 2    format:1  flags:1    key_id:2    version:8  [length:1  name...]  [length:4  clear...]  document...

A document is stored as received, so a read returns a slice without parsing. In format 2, each flag adds a section or
describes a transformation of the document. A value without flags is written as format 1.

    NAMED      the name by which the entity was written (UTF-8)
    CLEAR      JSON of the fields that stay readable beside an encrypted document
    DEFLATED   the document is compressed                                  no release writes it yet
    ENCRYPTED  the document is encrypted, after that, with key `key_id`    no release writes it yet

All such values are read through this module. Unknown formats and flags are rejected, so that bytes that are not JSON
never reach a client as a document.
"""

from __future__ import annotations

import struct
from collections.abc import Callable, Iterable
from typing import Final

NAMED: Final = 0x01
CLEAR: Final = 0x02
DEFLATED: Final = 0x04
ENCRYPTED: Final = 0x08

NAME_BYTES_MAX: Final = 254

_PLAIN: Final = 1
_SECTIONED: Final = 2
_KNOWN: Final = NAMED | CLEAR | DEFLATED | ENCRYPTED
HEADER_BYTES: Final = 12
VERSION_AT: Final = 4
_NAME_AT: Final = HEADER_BYTES + 1
_NO_SECTIONS: Final = bytes([_PLAIN, 0])
_ONLY_NAMED: Final = bytes([_SECTIONED, NAMED])
_HEADER: Final = struct.Struct(">BBHQ")
unpack_version: Final[Callable[[bytes], tuple[int]]] = struct.Struct(">4xQ").unpack_from
"""`version_of` in a tuple, without a Python call: for loops over a batch."""


class UnreadableValue(Exception):
    """A stored value is corrupt or in a newer format than this release reads."""


def pack(version: int, document: bytes, name: str = "", replaced: bytes | None = None) -> bytes:
    """Return the stored form of `document` at `version`.

    `name` has at most `NAME_BYTES_MAX` bytes. Without one, the entity keeps that of the `replaced` stored form.
    """
    if not name and (replaced is None or replaced.startswith(_NO_SECTIONS) or not (name := name_of(replaced))):
        return _HEADER.pack(_PLAIN, 0, 0, version) + document
    encoded = name.encode()
    if len(encoded) > NAME_BYTES_MAX:
        raise ValueError(f"a name has at most {NAME_BYTES_MAX} bytes, not {len(encoded)}")
    return b"%b%c%b%b" % (_HEADER.pack(_SECTIONED, NAMED, 0, version), len(encoded), encoded, document)


def pack_unnamed(documents: Iterable[bytes]) -> list[bytes]:
    """Return the stored forms of documents without names, at version 0."""
    return list(map(pack(0, b"").__add__, documents))


def with_versions(rows: Iterable[tuple[bytes, bytes | None]], first: int) -> list[tuple[bytes, bytes | None]]:
    """Give the stored forms in some rows consecutive versions."""
    return [
        (key, value and value[:VERSION_AT] + version.to_bytes(8) + value[HEADER_BYTES:])
        for version, (key, value) in enumerate(rows, first)
    ]


def version_of(value: bytes) -> int:
    """Return the version in the header of a stored entity."""
    return unpack_version(value)[0]


def document_of(value: bytes) -> bytes:
    """Return the JSON of a stored entity; raises `UnreadableValue`."""
    if value[0] == _PLAIN and not value[1]:
        return value[HEADER_BYTES:]
    if value.startswith(_ONLY_NAMED) and (end := _NAME_AT + value[HEADER_BYTES]) <= len(value):
        return value[end:]
    flags, _, document_at = _sections(value)
    if flags & (DEFLATED | ENCRYPTED):
        raise _unreadable(flags)
    return value[document_at:]


def name_of(value: bytes) -> str:
    """Return the name of a stored entity, "" if it has none; raises `UnreadableValue`."""
    if value[0] == _PLAIN and not value[1]:
        return ""
    if value.startswith(_ONLY_NAMED) and (end := _NAME_AT + value[HEADER_BYTES]) <= len(value):
        return value[_NAME_AT:end].decode()
    _, name, _ = _sections(value)
    return name.decode()


def encoded_names(stored: Iterable[bytes]) -> list[bytes]:
    """Return the `name_of` each of some entities in UTF-8."""
    names = []
    for value in stored:
        if value.startswith(_ONLY_NAMED) and (end := _NAME_AT + value[HEADER_BYTES]) <= len(value):
            names.append(value[_NAME_AT:end])
        else:
            names.append(b"" if value.startswith(_NO_SECTIONS) else name_of(value).encode())
    return names


def parse_header(value: bytes) -> tuple[int, str, int]:
    """Return the version, name and document offset without copying; raises `UnreadableValue`."""
    if value[0] == _PLAIN and not value[1]:
        return unpack_version(value)[0], "", HEADER_BYTES
    if value.startswith(_ONLY_NAMED) and (end := _NAME_AT + value[HEADER_BYTES]) <= len(value):
        return unpack_version(value)[0], value[_NAME_AT:end].decode(), end
    flags, name, document_at = _sections(value)
    if flags & (DEFLATED | ENCRYPTED):
        raise _unreadable(flags)
    return unpack_version(value)[0], name.decode(), document_at


def unpack_all(pairs: Iterable[tuple[bytes, bytes]]) -> list[tuple[bytes, str, bytes]]:
    """Return (key, name, document) for each (key, stored form); raises `UnreadableValue`."""
    unpacked = []
    for key, value in pairs:
        if value[0] == _PLAIN and not value[1]:
            name, document_at = "", HEADER_BYTES
        elif value.startswith(_ONLY_NAMED) and (document_at := _NAME_AT + value[HEADER_BYTES]) <= len(value):
            name = value[_NAME_AT:document_at].decode()
        else:
            _, name, document_at = parse_header(value)
        unpacked.append((key, name, value[document_at:]))
    return unpacked


def _unreadable(flags: int) -> UnreadableValue:
    return UnreadableValue(f"a stored document is compressed or encrypted (flags {flags:#04x}), and cannot be read")


def _sections(value: bytes) -> tuple[int, bytes, int]:
    """Return the flags, the name, and where the document begins."""
    flags = value[1]
    if value[0] != _SECTIONED or flags & ~_KNOWN:
        raise UnreadableValue(f"a stored value has unknown format {value[0]} or flags {flags:#04x}")
    at, name = HEADER_BYTES, b""
    if flags & NAMED:
        end = at + 1 + value[at]
        name, at = value[at + 1 : end], end
    if flags & CLEAR:
        at += 4 + int.from_bytes(value[at : at + 4])
    if at > len(value):
        raise UnreadableValue(f"a stored value of {len(value)} bytes is truncated: its sections need {at}")
    return flags, name, at
